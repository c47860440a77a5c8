import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import type { CommandRunner } from './commands.js';
import { GoneConnectionCleaner, StaleFlowCleaner } from './conntrack.js';
import { createDirtyRecords, NetworkRecordIndex } from './records.js';
import { changesOf, endpointRecord } from '../testing/network.js';

/**
 * Creates a kernel with these TCP connections. `ran` contains the commands. Each command takes a turn of the event
 * loop.
 */
function kernel(flows: readonly { responder: string; port: number; state?: string }[]) {
  const ran: string[] = [];
  const listed = flows.map(
    ({ responder, port, state = 'ESTABLISHED' }) =>
      `tcp 6 300 ${state} src=10.0.1.9 dst=10.0.1.2 sport=${port} dport=80 src=${responder} dst=10.0.1.9 sport=80 dport=${port} mark=0 use=1`,
  );
  const run = async (argv: readonly string[]) => {
    const line = argv.join(' ');
    ran.push(line);
    await Promise.resolve();
    return { code: 0, stdout: line.startsWith('conntrack -L -p tcp') ? listed.join('\n') : '', stderr: '' };
  };
  return { ran, commands: { run } };
}
const addresses = (count: number): string[] => Array.from({ length: count }, (_, i) => `10.0.1.${20 + i}`);

test('forgetting: lists the connections of each address, or all connections if there are many addresses', async () => {
  const { ran, commands } = kernel([
    { responder: '10.0.1.21', port: 1000 },
    { responder: '10.0.1.21', port: 1001, state: 'TIME_WAIT' },
    { responder: '10.0.1.99', port: 1002 },
  ]);
  const forgotten = 'conntrack -D -p tcp -s 10.0.1.9 --sport 1000 -d 10.0.1.2 --dport 80 --reply-src 10.0.1.21';
  const forgetting = new GoneConnectionCleaner({ commands, log: silentLog, isEnded: () => true });
  forgetting.enqueue(['10.0.1.20']);
  forgetting.enqueue(['10.0.1.20', '10.0.1.21']);
  while (!ran.includes('conntrack -L -p sctp --reply-src 10.0.1.21')) await Promise.resolve();
  forgetting.enqueue(addresses(9));
  await forgetting.stop();
  assert.deepEqual(
    ran.splice(0),
    [
      'conntrack -L -p tcp --reply-src 10.0.1.20',
      forgotten,
      'conntrack -L -p tcp --reply-src 10.0.1.21',
      forgotten,
      'conntrack -L -p sctp --reply-src 10.0.1.20',
      'conntrack -L -p sctp --reply-src 10.0.1.21',
    ],
    'what was not begun when it is stopped is left',
  );

  const many = new GoneConnectionCleaner({ commands, log: silentLog, isEnded: () => true });
  many.enqueue(addresses(10));
  while (!ran.includes('conntrack -L -p sctp')) await Promise.resolve();
  await many.stop();
  assert.deepEqual(ran, ['conntrack -L -p tcp', forgotten, 'conntrack -L -p sctp']);
});

test('forgetting: lists IPv6 connections separately', async () => {
  const { ran, commands } = kernel([]);
  const many = new GoneConnectionCleaner({ commands, log: silentLog, isEnded: () => true });
  many.enqueue([...addresses(10), 'fd00::5']);
  while (!ran.includes('conntrack -L -p sctp -f ipv6')) await Promise.resolve();
  await many.stop();
  assert.deepEqual(ran.slice(0, 2), ['conntrack -L -p tcp', 'conntrack -L -p tcp -f ipv6']);
});

test('forgetting: leaves an address alone that is in use again', async () => {
  const { ran, commands } = kernel([]);
  let isEnded = true;
  const forgetting = new GoneConnectionCleaner({ commands, log: silentLog, isEnded: () => isEnded });
  forgetting.enqueue(addresses(2));
  isEnded = false;
  forgetting.enqueue(addresses(1));
  for (let turns = 0; turns < 20; turns++) await Promise.resolve();
  assert.deepEqual(ran, []);
  await forgetting.stop();
});

test('forgetting: removes no more connections in a pass than the limit', async () => {
  const { ran, commands } = kernel(
    Array.from({ length: limits.network_forgotten_max + 5 }, (_, i) => ({ responder: '10.0.1.20', port: 1024 + i })),
  );
  const forgetting = new GoneConnectionCleaner({ commands, log: silentLog, isEnded: () => true });
  forgetting.enqueue(addresses(4));
  while (!ran.includes('conntrack -L -p sctp')) await Promise.resolve();
  await forgetting.stop();
  assert.equal(ran.filter((line) => line.startsWith('conntrack -D')).length, limits.network_forgotten_max);
});

/** Returns the stale flows after the backend 10.0.1.12 has ended. */
function afterBackendEnded(commands: CommandRunner): StaleFlowCleaner {
  const [before] = changesOf({ update_endpoints: [endpointRecord('t1', 'web', 'a', '10.0.1.12')] }).update_endpoints;
  const flows = new StaleFlowCleaner(commands, new NetworkRecordIndex());
  flows.recordChanges({ ...createDirtyRecords(), endpoints: new Map([['t1/a', { before, after: undefined }]]) });
  return flows;
}

test('stale flows: stay due while the kernel has old entries; too many at once are an error', async () => {
  const flow = (port: number): string =>
    `udp 17 20 src=10.0.1.9 dst=10.0.1.2 sport=7 dport=${port} src=10.0.1.12 dst=10.0.1.9 sport=${port} dport=7 mark=0 use=1`;
  let listed = [flow(1)];
  let forgotten = 0;
  const run = (argv: readonly string[]) => {
    if (argv[1] === '-D') forgotten++;
    return Promise.resolve({ code: 0, stdout: argv[1] === '-L' ? listed.join('\n') : '', stderr: '' });
  };
  const flows = afterBackendEnded({ run });
  await flows.deleteStale([], { areEntriesCurrent: false });
  listed = Array.from({ length: limits.network_forgotten_max + 1 }, (_, i) => flow(i));
  await assert.rejects(flows.deleteStale([], { areEntriesCurrent: true }), { code: 'LIMIT_REACHED' });
  assert.equal(forgotten, 1 + limits.network_forgotten_max);
  listed = [flow(1)];
  await flows.deleteStale([], { areEntriesCurrent: true });
  await flows.deleteStale([], { areEntriesCurrent: true });
  assert.equal(forgotten, 2 + limits.network_forgotten_max);
});

test('stale flows: one command removes the flows of all clients of a backend', async () => {
  const flow = (port: number, responder: string): string =>
    `udp 17 20 src=10.0.1.9 dst=10.0.1.2 sport=${port} dport=53 src=${responder} dst=10.0.1.9 sport=53 dport=${port} mark=0 use=1`;
  const clients = Array.from({ length: 2 * limits.network_forgotten_max }, (_, i) => flow(i, '10.0.1.12'));
  const listed = [...clients, flow(9, '10.0.1.13')].join('\n');
  const ran: string[] = [];
  const run = (argv: readonly string[]) => {
    if (argv[1] === '-D') ran.push(argv.join(' '));
    return Promise.resolve({ code: 0, stdout: argv[1] === '-L' ? listed : '', stderr: '' });
  };
  const flows = afterBackendEnded({ run });
  await flows.deleteStale([], { areEntriesCurrent: true });
  assert.deepEqual(ran, ['conntrack -D -p udp -d 10.0.1.2 --dport 53 --reply-src 10.0.1.12']);
});

import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { MINUTE } from '../../lib/clock.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { PublishedPortInput } from '../../proto/gen/swarm/v1/PublishedPort.js';
import { createDiskDatabase } from '../database.js';
import { changesOf, node, WEB } from '../testing/network.js';

const publish = (protocol: 'tcp' | 'udp', published_port: number, host_ip = ''): PublishedPortInput => ({
  key: [protocol, published_port, host_ip].filter(Boolean).join('/'),
  ...{ service_id: 'web', protocol, published_port, target_port: 80, host_ip },
});

async function startNode(t: TestContext) {
  const { host, clock, open, stateDir } = node(t);
  let sockets: string[] = [];
  const run = host.run.bind(host);
  host.run = (argv, input) =>
    argv[0] === 'ss' ? Promise.resolve({ code: 0, stdout: sockets.join('\n'), stderr: '' }) : run(argv, input);
  const callbacks = { ownsListener: ({ program }: PortListener) => program === 'haproxy' };
  let networks = await open(callbacks);
  return {
    stateDir,
    /** Each socket is "PROTOCOL ADDRESS:PORT PROGRAM". */
    listen: (...listeners: string[]): void => {
      sockets = listeners.map((each) => each.replace(/ (\S+) (\S+)/, ' LISTEN 0 1 $1 *:* users:(("$2",pid=1,fd=3))'));
    },
    receive: async (kind: 'full' | 'increment', ...update_ports: PublishedPortInput[]): Promise<void> => {
      networks.update(changesOf({ ...(kind === 'full' && WEB), update_ports }), kind);
      await networks.waitUntilSettled();
    },
    pass: async (minutes: number): Promise<void> => {
      await networks.check();
      await clock.advance(minutes * MINUTE);
      await networks.check();
    },
    restart: async (whileStopped?: () => Promise<void>): Promise<void> => {
      await networks.close();
      await whileStopped?.();
      networks = await open(callbacks);
      await networks.check();
    },
    listKept: (): string[] =>
      (['own_ports', 'own_ports_at'] as const).flatMap((set) => host.table.elements(set).map(([key]) => key)),
    listFaults: (): string[] => networks.faults.map(({ text }) => text).filter((text) => text.startsWith('port')),
  };
}

test('a program keeps a port that was published while its node was down, and the node says so', async (t) => {
  const { listen, receive, pass, restart, listKept, listFaults } = await startNode(t);
  listen('udp 127.0.0.1:514 rsyslogd', 'tcp 127.0.0.1:5432 postgres');
  await receive('full', publish('tcp', 80), publish('udp', 514), publish('tcp', 5432, '192.168.0.100'));
  assert.deepEqual(listKept(), ['127.0.0.1 . udp . 514']);

  listen('tcp 0.0.0.0:80 nginx');
  await pass(1);
  assert.deepEqual(listKept(), ['tcp . 80'], 'it has started after swarmd');
  assert.match(listFaults().join(), /^port 80\/tcp is in use by nginx, so the service [^,]*$/);
  listen();
  await pass(1);
  assert.deepEqual([listKept(), listFaults()], [[], []]);
  listen('tcp 0.0.0.0:80 nginx');
  await restart();
  assert.deepEqual(listKept(), ['tcp . 80'], 'it has only restarted');

  listen();
  await pass(6);
  listen('tcp 0.0.0.0:80 nginx');
  await pass(1);
  assert.deepEqual(listKept(), [], 'it has given the port up');
});

test('a service keeps a port that it has, also after a restart, except from an SSH server', async (t) => {
  const { listen, receive, pass, restart, listKept, listFaults } = await startNode(t);
  await receive('full');
  listen('tcp 0.0.0.0:80 haproxy');
  await receive('increment', publish('tcp', 80), publish('tcp', 22));
  assert.deepEqual(listKept(), [], "the swarm's own proxy is no such program");
  listen('tcp 0.0.0.0:80 nginx', 'tcp 0.0.0.0:22 sshd');
  await pass(1);
  assert.deepEqual([listKept(), listFaults()], [['tcp . 22'], []]);
  await restart();
  assert.deepEqual(listKept(), ['tcp . 22']);
});

test('a service keeps the port that it has taken from a program under 0.25.0', async (t) => {
  const { listen, receive, restart, listKept, stateDir } = await startNode(t);
  listen('tcp 0.0.0.0:80 nginx');
  await receive('full', publish('tcp', 80));
  assert.deepEqual(listKept(), ['tcp . 80']);
  await restart(async () => {
    const database = createDiskDatabase(join(stateDir, 'networks'));
    await database.open();
    await database.batch([{ type: 'del', key: 'settled-ports' }]);
    await database.close();
  });
  assert.deepEqual(listKept(), []);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, SystemClock } from '../../lib/clock.js';
import { runInSlices } from '../../lib/slices.js';
import { storeWith } from '../../manager/testing/store.js';
import type { ClusterSpecInput } from '../../proto/gen/swarm/v1/ClusterSpec.js';
import { makeCluster, makeNode } from '../../proto/objects.js';
import { FAULT_CODES } from '../node/faults.js';
import { NO_SAMPLES } from './problem.js';
import { buildHealthReport } from './report.js';
import { computeAlertTimes } from './times.js';

type Input = Parameters<typeof makeNode>[0];

/** The nodes are called h1, h2 and so on. */
const health = (...inputs: Input[]) => healthWith({}, inputs);
async function healthWith(spec: ClusterSpecInput, inputs: Input[]) {
  const nodes = inputs.map((input, at) => {
    const id = `h${at + 1}`;
    const object = makeNode({ id, spec: { name: id }, status: { state: 'ready' }, ...input });
    return { action: 'create', kind: 'node', object } as const;
  });
  const clock = new SimClock();
  const cluster = makeCluster({ id: 'c', spec });
  const { view } = await storeWith(clock, [{ action: 'create', kind: 'cluster', object: cluster }, ...nodes]);
  const facts = { view, now: clock.now(), times: computeAlertTimes(undefined), samples: NO_SAMPLES };
  const { troubles, notes } = await runInSlices(buildHealthReport(facts), new SystemClock());
  return {
    troubles,
    rules: troubles.map(({ problems }) => problems.map(({ rule }) => rule).join()),
    notes: notes.join(),
  };
}
const faulty = (...codes: string[]): Input => ({
  description: { faults: codes.map((code) => ({ code, text: 'it hurts', advice: `Cure ${code}` })) },
});

test('host faults: each is a problem while its node is up, also one that this version does not know', async () => {
  for (const code of FAULT_CODES.filter((each) => each !== 'degraded'))
    assert.deepEqual((await health(faulty(code))).rules, [code]);
  assert.deepEqual((await health(faulty('newer'))).rules, ['host_check_failed']);
  assert.deepEqual((await health({ description: { network_problem: 'no nft' } })).rules, ['network_failed']);
  assert.deepEqual((await health({ ...faulty('network_failed'), status: { state: 'down' } })).rules, ['node_down']);
  const { rules, notes } = await health(faulty('degraded'), { description: { encryption_problem: 'never had wg' } });
  assert.deepEqual(rules, []);
  assert.match(notes, /On h1, it hurts. Cure degraded/);
});

test('blocked proxies are one trouble for each command that opens them', async () => {
  const blocked = (advice: string): Input => ({
    description: { proxy: { state: 'serving', obstacle: { cause: 'it blocks TCP 80', advice } } },
  });
  const { rules, troubles } = await health(blocked('Run ufw'), blocked('Run firewall-cmd'), blocked('Run ufw'));
  assert.deepEqual(rules.sort(), ['proxy_blocked', 'proxy_blocked,proxy_blocked']);
  assert.deepEqual(troubles.map(({ advice }) => advice.replace(/\.$/, '')).sort(), ['Run firewall-cmd', 'Run ufw']);
});

test('a proxy that only some visitors reach is a note', async () => {
  const obstacle = { cause: 'ufw blocks TCP 80, except at eth1', advice: 'Run ufw', may_be_intended: true };
  const limited: Input = { description: { proxy: { state: 'serving', obstacle } } };
  const { rules, notes } = await health(limited, limited);
  assert.deepEqual(rules, []);
  assert.match(notes, /On h1.*h2, ufw blocks TCP 80, except at eth1. Run ufw/);
});

test('host faults: a flush on two hosts is one trouble, with the networks that fail there', async () => {
  const { rules } = await health(faulty('engine_rules_missing'), faulty('engine_rules_missing', 'network_failed'));
  assert.deepEqual(rules, ['engine_rules_missing,engine_rules_missing,network_failed']);
});

test('host faults: a known cause of a broken path replaces the advice to open a port', async () => {
  const peer = { description: { paths: { broken: [{ node_id: 'h2', port: 4790, mtu: 1400 }] } } };
  for (const code of ['route_diverted', 'firewall_refused']) {
    const { troubles, rules } = await health(peer, faulty(code));
    assert.deepEqual([rules, troubles[0]?.advice], [[`${code},path_broken`], `Cure ${code}`]);
  }
});

test('host faults: a fault explains neither a different fault of another node, nor a narrow path', async () => {
  const failing = (text: string): Input => ({ description: { faults: [{ code: 'daemon_failing', text }] } });
  const { rules } = await health(failing('no metrics'), failing('outdated files'));
  assert.deepEqual(rules, ['daemon_failing', 'daemon_failing']);
  const narrow = { description: { paths: { broken: [{ node_id: 'h2', port: 4790, mtu: 1400, carried: 1200 }] } } };
  assert.deepEqual((await health(narrow, faulty('firewall_refused'))).rules.sort(), [
    'firewall_refused',
    'path_broken',
  ]);
});

test('a refused clone is a problem', async () => {
  const status = { state: 'ready', reason_code: 'copied', message: 'not alone' } as const;
  assert.deepEqual((await health({ status })).rules, ['node_copied']);
});

test('a tunnel that has left for another interface is a note, and one through NAT is none', async () => {
  const peer = { description: { data_path_addr: '100.64.0.2', encryption: { addresses: ['10.0.0.2', '100.64.0.2'] } } };
  const notesAt = async (addr: string): Promise<string> =>
    (await health({ description: { encryption: { detours: [{ node_id: 'h2', addr }] } } }, peer)).notes;
  assert.match(await notesAt('10.0.0.2'), /reach h2 at 10.0.0.2 instead of 100.64.0.2.* open on the data path/);
  assert.doesNotMatch(await notesAt('203.0.113.9'), /Tunnels/);
});

test('host faults: a node that lacks the required encryption is a problem, unless it is the only one', async () => {
  const unable: Input = { description: { encryption: { state: 'unable', problem: 'install wireguard-tools' } } };
  const able: Input = { description: { encryption: { state: 'ready' } } };
  const { troubles } = await healthWith({ network_encryption: 'required' }, [able, unable]);
  assert.deepEqual(
    troubles.map(({ title, problems }) => [title, problems[0]?.detail]),
    [['node h2 cannot encrypt', 'install wireguard-tools']],
  );
  assert.deepEqual((await healthWith({ network_encryption: 'required' }, [unable])).rules, []);
  assert.deepEqual((await healthWith({ network_encryption: 'off' }, [able, unable])).rules, []);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { HOUR, MINUTE, SimClock, type Clock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { changesOf } from '../../testing/network.js';
import { NetworkPathMonitor } from './monitor.js';
import { isPathNeeded, type PeerPath } from './plan.js';
import type { PathProbe, PathProbeResult } from './probe.js';

function pathTo(id: string, more: Partial<PeerPath> = {}): PeerPath {
  const [peer] = changesOf({ update_peers: [{ node_id: id, addr: '192.0.2.1', ingress_address: id }] }).update_peers;
  return {
    key: id,
    peer: must(peer, 'a peer'),
    encrypted: false,
    port: 4789,
    mtu: 1450,
    networkIds: ['net'],
    via: 'overlay',
    from: '',
    isFallback: false,
    ...more,
  };
}

/** Each peer answers one probe a second, as Linux does. */
function monitorOf(paths: PeerPath[], peers = paths.length) {
  const clock = new SimClock();
  const world = {
    paths,
    passes: (_: PathProbe): boolean => true,
    result: 'answered' as PathProbeResult,
    delay: 1,
    /** By how much the monitor's timers are late. */
    stall: 0,
    sent: [] as PathProbe[],
    avoided: [] as string[],
    reports: 0,
  };
  const answeredAt = new Map<string, number>();
  const stalling: Clock = {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    after: (ms, fn) => clock.after(ms + world.stall, fn),
  };
  const monitor = new NetworkPathMonitor({
    plan: () => world.paths,
    countPeers: () => peers,
    send: (probe, onResult) => {
      world.sent.push(probe);
      if (!world.passes(probe) || clock.now() - (answeredAt.get(probe.to) ?? -Infinity) < 1_000) return () => undefined;
      answeredAt.set(probe.to, clock.now());
      return clock.after(world.delay, () => onResult(world.result));
    },
    onAvoid: (avoided) => (world.avoided = avoided.map(({ key }) => key)),
    onStatus: () => world.reports++,
    clock: stalling,
    random: new SeededRandom(1),
    log: silentLog,
  });
  monitor.invalidate();
  const broken = () => monitor.status?.broken.map(({ node_id, carried }) => `${node_id} ${carried}`) ?? [];
  return { monitor, clock, world, broken };
}

test('paths: a change of encryption does not make a broken path look healthy', async () => {
  const { monitor, clock, world, broken } = monitorOf([pathTo('a')]);
  world.passes = () => false;
  await clock.advance(MINUTE);
  world.paths = [pathTo('a', { key: 'a with a key', encrypted: true })];
  monitor.invalidate();
  await clock.advance(5_000);
  assert.deepEqual(broken(), ['a 0']);
  world.passes = () => true;
  await clock.advance(15_000);
  assert.deepEqual(broken(), []);
});

test('paths: a blocked path is reported and avoided within 18 s, once, and until it heals', async () => {
  const { monitor, clock, world, broken } = monitorOf([pathTo('a'), pathTo('b')]);
  await clock.advance(1_300);
  world.passes = ({ to }) => to !== 'b';
  await clock.advance(18_000);
  assert.deepEqual([broken(), world.avoided, monitor.status?.reaches_nobody], [['b 0'], ['b'], false]);
  await clock.advance(10 * MINUTE);
  world.passes = () => true;
  await clock.advance(9_000);
  assert.deepEqual([monitor.status, world.avoided, world.reports], [undefined, [], 2]);
});

test('paths: a path that loses large packets is reported with the size that arrives', async () => {
  for (const most of [526, 1230, 1449]) {
    const { clock, world, broken } = monitorOf([pathTo('a')]);
    await clock.advance(MINUTE);
    world.passes = ({ size }) => size <= most;
    await clock.advance(MINUTE);
    assert.deepEqual([broken(), world.reports], [[`a ${most - (most % 10)}`], 1]);
    world.passes = () => false;
    await clock.advance(MINUTE);
    assert.deepEqual(broken(), ['a 0']);
  }
});

test('paths: loss, slow answers, a stalled process and probes that cannot be sent raise no alarm', async () => {
  const random = new SeededRandom(2);
  for (const fault of [
    { passes: () => random.int(100) >= 10 },
    { delay: 4_000 },
    { stall: MINUTE, delay: MINUTE + 2_000 },
    { result: 'unsent' },
  ]) {
    const { clock, world } = monitorOf([pathTo('a'), pathTo('b')]);
    Object.assign(world, fault);
    await clock.advance(HOUR);
    assert.equal(world.reports, 0, Object.keys(fault).join());
  }
});

test('paths: a new peer has 20 s to set up its end, and one that is gone is forgotten', async () => {
  const { monitor, clock, world, broken } = monitorOf([pathTo('a')]);
  world.passes = () => false;
  await clock.advance(20_000);
  assert.deepEqual(broken(), []);
  await clock.advance(8_000);
  assert.deepEqual([broken(), monitor.status?.reaches_nobody], [['a 0'], true]);
  world.paths = [];
  monitor.invalidate();
  await clock.advance(2_000);
  assert.deepEqual([monitor.status, world.avoided], [undefined, []]);
});

test('paths: one that no task needs is not reported, and one that may only lack ICMP is not avoided', async () => {
  const { clock, world, broken } = monitorOf([pathTo('a', { networkIds: [] }), pathTo('b', { via: 'underlay' })]);
  world.passes = () => false;
  await clock.advance(MINUTE);
  assert.deepEqual([broken(), world.avoided], [['b 0'], []]);
});

test('paths: with 1,000 peers, probes and reports stay within their bounds', async () => {
  const { clock, world, broken } = monitorOf(Array.from({ length: 1_000 }, (_, i) => pathTo(`n${i}`)));
  await clock.advance(10 * MINUTE);
  assert.equal(world.sent.length, 120 * 16);
  assert.equal(new Set(world.sent.splice(0).map(({ to }) => to)).size, 1_000);
  world.passes = ({ size }) => size < 1_000;
  await clock.advance(10 * MINUTE);
  assert.ok(world.sent.length <= 120 * 3 * (16 + 4 * 32));
  assert.ok(world.reports <= 6);
  assert.equal(broken().length, 16);
});

test('paths: a node that 1,000 others need gets as few probes as it sends', async () => {
  const { clock, world } = monitorOf([pathTo('database')], 1_000);
  await clock.advance(HOUR);
  assert.ok(Math.abs(world.sent.length - (720 * 16) / 1_000) < 1);
});

test('paths: a test ends at once if all answer, and else within 14 s', async () => {
  const { monitor, clock, world } = monitorOf([pathTo('a'), pathTo('b'), pathTo('c')]);
  const resultAfter = async (ms: number): Promise<string[]> => {
    const tested = monitor.test(isPathNeeded);
    await clock.advance(ms);
    return (await tested).map(({ result }) => `${result.node_id} ${result.carried}`).sort();
  };
  assert.deepEqual(await resultAfter(1), ['a 1450', 'b 1450', 'c 1450']);
  world.passes = ({ to, size }) => to === 'a' || (to === 'b' && size <= 1_230);
  assert.deepEqual(await resultAfter(14_000), ['a 1450', 'b 1230', 'c 0']);
});

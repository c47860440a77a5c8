import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, SimClock } from '../../../lib/clock.js';
import { LAST_RELEASE } from '../../../lib/version.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import type { HostProbeResult } from '../../../proto/rpc/host-probe.js';
import { createEmptyTables } from '../../store/kinds.js';
import { computeHeartbeatPeriod } from '../sessions/timing.js';
import { FailureDetector, type SilenceReport } from './failure-detector.js';

/** Nodes n0, n1, …, of which n0 is a manager. */
function setUp(count: number, { delay = 0, probe = 'silent' }: { delay?: number; probe?: HostProbeResult } = {}) {
  const [clock, view] = [new SimClock(0), createEmptyTables()];
  const hosts = { probe, probes: 0 };
  const put = (i: number, more: Parameters<typeof makeNode>[0] = {}): void => {
    const manager_status = i === 0 ? { addr: '10.0.0.1:2377' } : null;
    view
      .getWritableTable('node')
      .put(makeNode({ id: `n${i}`, status: { state: 'ready', addr: '10.0.0.2' }, manager_status, ...more }));
  };
  for (let i = 0; i < count; i++) put(i);
  const suspicions: string[] = [];
  const evictions: { id: string; at: number; isHostUp: boolean }[] = [];
  const gone: string[] = [];
  const detector = new FailureDetector({
    view,
    clock,
    port: 2377,
    probeHost: () => (hosts.probes++, Promise.resolve(hosts.probe)),
    delay: () => delay,
    period: () => computeHeartbeatPeriod(view),
    countLateSessions: () => 0,
    onSuspect: (id, reason) => suspicions.push(`${id} ${reason} ${clock.monotonic()}`),
    onFailed: () => undefined,
    onEvict: (id, { isHostUp }) => {
      evictions.push({ id, at: clock.monotonic() / 1000, isHostUp });
      put(Number(id.slice(1)), { status: { state: 'down', addr: '10.0.0.2' } });
    },
    onHostGone: (id) => gone.push(id),
    onReconnectEnd: () => undefined,
  });
  /** Silences the workers n1 to n`last`. */
  const silence = (last: number, report: SilenceReport): void => {
    for (let i = 1; i <= last; i++) detector.reportSilence(`n${i}`, report);
  };
  const times = (): number[] => evictions.map(({ at }) => at);
  return { clock, view, detector, hosts, put, silence, suspicions, evictions, times, gone };
}
const HUNG: SilenceReport = { cause: 'unexplained', host: 'up', duration: 2_500, isConnected: true };
const DEAD: SilenceReport = { cause: 'unexplained', host: 'gone', duration: 2_500 };

// The node, its cause, what probes find, and the seconds until it is down: with punctual managers, and 2 s late.
for (const [id, cause, probe, punctual, late] of [
  ['n1', 'unexplained', 'silent', 2.5, 130],
  ['n1', 'unexplained', 'closed', 15, 300],
  ['n1', 'unexplained', 'unknown', 15, 300],
  ['n1', 'reconnecting', 'silent', 7, 220],
  ['n1', 'reconnecting', 'closed', 15, 300],
  ['n1', 'restarting', 'silent', 17.5, 430],
  ['n1', 'stopped', 'closed', 2.5, 6.5],
  ['n0', 'reconnecting', 'silent', 2.5, 6.5],
  ['n0', 'reconnecting', 'open', 15, 300],
  ['n0', 'reconnecting', 'closed', 15, 15],
] as const)
  test(`failure detector: a ${id === 'n0' ? 'manager' : 'worker'} that is ${cause}, with a ${probe} port`, async () => {
    const measure = async (delay: number): Promise<number[]> => {
      const { clock, detector, times } = setUp(5, { delay, probe });
      detector.reportSilence(id, { cause });
      await clock.advance(600_000);
      return times();
    };
    assert.deepEqual([await measure(0), await measure(2_000)], [[punctual], [late]]);
  });

test('failure detector: a node that returns in time costs no probe and no suspicion', async () => {
  const { clock, detector, hosts, silence, suspicions } = setUp(5);
  silence(1, { cause: 'reconnecting' });
  await clock.advance(1_500);
  assert.equal(detector.reportHeartbeat('n1'), false);
  await clock.advance(60_000);
  assert.deepEqual([hosts.probes, suspicions, clock.next()], [0, [], undefined]);
});

test('failure detector: a host that has answered and then dies does not get the time of a hung daemon', async () => {
  const { clock, hosts, silence, suspicions, evictions } = setUp(5, { probe: 'closed' });
  silence(1, { cause: 'unexplained' });
  await clock.advance(5_000);
  hosts.probe = 'silent';
  await clock.advance(3_000);
  assert.deepEqual([suspicions, evictions], [['n1 busy 2500'], [{ id: 'n1', at: 6.75, isHostUp: false }]]);
});

test('failure detector: the host of an evicted node may be away for a few seconds', async () => {
  const { clock, hosts, silence, evictions, gone } = setUp(5, { probe: 'closed' });
  const pass = async (probe: HostProbeResult, ms: number): Promise<string[]> => {
    hosts.probe = probe;
    await clock.advance(ms);
    return gone;
  };
  silence(1, { ...HUNG, isConnected: false });
  await pass('closed', 600_000);
  assert.deepEqual(evictions, [{ id: 'n1', at: 12.5, isHostUp: true }]);
  assert.deepEqual(await pass('silent', 10_000), []);
  assert.deepEqual(await pass('closed', 60_000), []);
  assert.deepEqual(await pass('silent', 17_000), ['n1']);
});

test('failure detector: a host whose firewall drops the probes counts as up for five minutes', async () => {
  const { clock, silence, gone } = setUp(5);
  silence(1, { cause: 'unexplained', host: 'up' });
  await clock.advance(300_000);
  assert.deepEqual(gone, []);
  await clock.advance(20_000);
  assert.deepEqual(gone, ['n1']);
});

test('failure detector: a host that is switched off after its daemon was stopped does not count as up', async () => {
  const { clock, hosts, silence, suspicions, evictions } = setUp(5, { probe: 'closed' });
  silence(1, { cause: 'restarting', host: 'up' });
  await clock.advance(100);
  hosts.probe = 'silent';
  await clock.advance(20_000);
  assert.deepEqual(suspicions, ['n1 unreachable 2500']);
  assert.deepEqual(evictions, [{ id: 'n1', at: 17.5, isHostUp: false }]);
});

test('eviction: hung daemons are given up one in ten seconds, and delay no dead host', async () => {
  const { clock, detector, silence, evictions } = setUp(9);
  silence(3, HUNG);
  await clock.advance(13_000);
  detector.reportSilence('n8', DEAD);
  await clock.advance(60_000);
  assert.deepEqual(
    evictions.map(({ id, at }) => `${id} ${at}`),
    ['n1 12.5', 'n8 13', 'n2 22.5', 'n3 32.5'],
  );
});

test('eviction: while most nodes are silent, none whose host answers is evicted, unless it is drained', async () => {
  for (const count of [3, 100]) {
    const { clock, put, silence, suspicions, evictions } = setUp(count);
    const silent = Math.floor(count / 2) + 1;
    silence(silent, HUNG);
    await clock.advance(600_000);
    assert.deepEqual([evictions, suspicions.length], [[], silent]);
    put(2, { spec: { availability: 'drain' } });
    await clock.advance(250);
    assert.equal(evictions[0]?.id, 'n2');
  }
});

test('eviction: a few dead hosts go at once, and many or most at a limited rate', async () => {
  const measure = async (count: number, dead: number): Promise<number[]> => {
    const { clock, silence, times } = setUp(count);
    silence(dead, DEAD);
    await clock.advance(1_000_000);
    assert.equal(times().length, dead);
    return times();
  };
  assert.deepEqual(await measure(5, 2), [0, 0]);
  assert.deepEqual(await measure(5, 4), [0, 10, 20, 20.25]);
  assert.deepEqual((await measure(100, 30)).slice(0, 3), [10, 10.75, 11.25]);
  assert.deepEqual((await measure(100, 90)).slice(0, 3), [10, 15.25, 20.25]);
  const inFirstSecond = (await measure(1_000, 300)).filter((at, _, [first = 0]) => at < first + 1).length;
  assert.ok(inFirstSecond >= 15 && inFirstSecond <= 20, `${inFirstSecond} of 1,000`);
});

const TOO_OLD = { description: { feature_level: LAST_RELEASE.level - 1 } };

test('failure detector: a node that is too old keeps its tasks, until it is drained or its host is gone', async () => {
  for (const probe of ['closed', 'silent'] as const) {
    const { clock, hosts, put, silence, suspicions, evictions } = setUp(9, { probe });
    for (const i of [1, 2]) put(i, TOO_OLD);
    silence(2, { cause: 'reconnecting' });
    await clock.advance(600_000);
    assert.deepEqual([suspicions, evictions], [['n1 too_old 0', 'n2 too_old 0'], []]);
    put(1, { ...TOO_OLD, spec: { availability: 'drain' } });
    hosts.probe = 'silent';
    await clock.advance(60_000);
    assert.deepEqual(
      evictions.map(({ id }) => id),
      probe === 'closed' ? ['n1', 'n2'] : ['n1'],
    );
  }
});

test('failure detector: after a restore, a node that is too old keeps its tasks only if its host answers', async () => {
  for (const probe of ['closed', 'silent'] as const) {
    const { clock, view, put, silence, evictions } = setUp(5, { probe });
    view.getWritableTable('cluster').put(makeCluster({ id: 'c', recovered_at: formatRfc3339(clock.now()) }));
    put(1, TOO_OLD);
    silence(1, { cause: 'reconnecting' });
    await clock.advance(60_000);
    assert.equal(evictions.length, probe === 'silent' ? 1 : 0);
  }
});

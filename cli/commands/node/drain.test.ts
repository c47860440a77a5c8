import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { SystemClock, type Cancel, type Millis } from '../../../lib/clock.js';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import type { TaskInput } from '../../../proto/gen/swarm/v1/Task.js';
import { makeNode, makeTask } from '../../../proto/objects.js';
import { formatDrainProgress } from '../../../model/convergence/drain.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

/** Fires timers at once, and advances by ten seconds each time. */
class LeapingClock extends SystemClock {
  #now = 0;
  override monotonic(): Millis {
    return this.#now;
  }
  override after(_ms: Millis, fn: () => void): Cancel {
    return super.after(0, () => {
      this.#now += 10_000;
      fn();
    });
  }
}

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'ready' }, description: { hostname: 'host-2' } }));
  fake.tasks.clear();
});
afterEach(() => fake.stop());

const task = (id: string, more: TaskInput = {}) =>
  makeTask({
    service_id: 'web-id',
    service_name: 'web',
    slot: 1,
    node_id: 'n2',
    desired_state: 'running',
    status: { state: 'running' },
    ...more,
    id,
  });
const STOPPED = { desired_state: 'shutdown', status: { state: 'shutdown' } } as const;
const sentSpec = () =>
  (fake.sent('UpdateNode').at(-1) as { spec: { availability: string; drain_deadline: string } }).spec;
const sentTime = () => (fake.sent('UpdateNode').at(-1) as { drain_time?: number }).drain_time;
const until = async (isTrue: () => boolean): Promise<void> => {
  while (!isTrue()) await new Promise((resolve) => setImmediate(resolve));
};

test('node update --availability drain returns at once; --deadline limits how long tasks may keep running', async () => {
  assert.equal((await fake.swarm(['node', 'update', '--availability', 'drain', 'n2'])).code, 0);
  assert.deepEqual([sentSpec().availability, sentSpec().drain_deadline], ['drain', '']);
  await fake.swarm(['node', 'update', '--availability', 'drain', '--deadline', '5m', 'n2']);
  assert.equal(sentSpec().drain_deadline, '2026-01-01T12:05:00.000Z');
  assert.equal(sentTime(), 300e9, 'for managers to count by their own clock');
  await fake.swarm(['node', 'update', '--label-add', 'a=b', 'n2']);
  assert.equal(sentSpec().drain_deadline, '2026-01-01T12:05:00.000Z', 'another change leaves it');
  assert.equal(sentTime(), undefined);
  await fake.swarm(['node', 'update', '--availability', 'drain', 'n2']);
  assert.equal(sentSpec().drain_deadline, '', 'a new drain is a drain without it');
  await fake.swarm(['node', 'update', '--deadline', '1m', 'n2']);
  await fake.swarm(['node', 'update', '--availability', 'active', 'n2']);
  assert.deepEqual([sentSpec().availability, sentSpec().drain_deadline], ['active', '']);
});

test('a drain warns of tasks that leave their local volumes behind', async () => {
  const volume = (source: string, options = {}) =>
    ({ type: 'volume', source, target: `/${source}`, ...options }) as const;
  const mounting = (...mounts: MountInput[]): TaskInput => ({ spec: { container_spec: { mounts } } });
  const local = { volume_options: { driver_config: { name: 'local' } } };
  const nfs = { volume_options: { driver_config: { options: { type: 'nfs', device: ':/data' } } } };
  const shared = { volume_options: { driver_config: { name: 'rexray' } } };
  for (const one of [
    task('t1', mounting(volume('data', local), volume('media'), volume('cache'))),
    task('t2', { slot: 2, ...mounting(volume('data')) }),
    task('t3', { slot: 3, ...mounting(volume('far', nfs), volume('wide', shared), volume('')) }),
    task('t4', { slot: 0, ...mounting(volume('data')) }),
    task('t5', { slot: 5, desired_state: 'shutdown', ...mounting(volume('data')) }),
    task('t7', { slot: 7, ...mounting(volume('node-{{.Task.Slot}}'), volume('{{index .Task.Slot 9}}')) }),
    task('t6', { slot: 6, ...mounting({ type: 'bind', source: '/srv', target: '/srv' }) }),
  ])
    fake.tasks.set(one.id, one);
  assert.deepEqual(await fake.swarm(['node', 'update', '--availability', 'drain', 'n2']), {
    code: 0,
    out: 'n2\n',
    err: 'Warning: local volumes stay on host-2, so these tasks start with empty ones if they move to another node: web.1 (data, media); web.2 (data); web.7 (node-7, {{index .Task.Slot 9}}). "swarm volume cp" copies volumes\n',
  });
  assert.equal((await fake.swarm(['node', 'update', '--availability', 'active', 'n2'])).err, '');
});

test('--wait and --deadline are refused unless the node is drained', async () => {
  for (const args of [['--wait'], ['--deadline', '5m'], ['--availability', 'pause', '--wait']]) {
    const { code, err } = await fake.swarm(['node', 'update', ...args, 'n2']);
    assert.equal(code, 1);
    assert.match(err, /works only if the node's availability is drain/);
  }
  const { err } = await fake.swarm(['node', 'update', '--availability', 'drain', '--deadline', 'soon', 'n2']);
  assert.match(err, /invalid --deadline "soon": a duration/);
  assert.deepEqual(fake.sent('UpdateNode'), []);
});

test('--wait shows the remaining tasks until none is left', async () => {
  fake.tasks.set('t1', task('t1'));
  fake.tasks.set('elsewhere', task('elsewhere', { node_id: 'n1', slot: 2 }));
  const waiting = fake.swarm(['node', 'update', '--availability', 'drain', '--wait', 'n2']);
  await until(() => fake.sent('ListTasks').length > 3);
  fake.tasks.set('t2', task('t2', { node_id: 'n1', replaces: 't1', status: { state: 'preparing' } }));
  const after = fake.sent('ListTasks').length + 4;
  await until(() => fake.sent('ListTasks').length > after);
  fake.tasks.set('t1', task('t1', { ...STOPPED, updated_at: '2026-01-01T12:00:00Z' }));
  fake.tasks.set('t2', task('t2', { node_id: 'n1', replaces: 't1' }));
  const { code, out, err } = await waiting;
  assert.deepEqual([code, out], [0, 'n2\n']);
  assert.match(err, /^web: 1 task left\n {2}web\.1: its replacement on .+ is preparing\nn2: no task is left\n$/);
});

const CRASHED = { node_id: 'n1', crashes: 2, status: { state: 'failed', container_status: { exit_code: 3 } } } as const;
const blocked: readonly [old: TaskInput, next: TaskInput, reason: string][] = [
  [
    {},
    { node_id: '', status: { state: 'pending', err: 'no suitable node' } },
    'stays there, and no other node can take it: no suitable node',
  ],
  [{}, CRASHED, 'stays there, and its replacement fails: exit code 3'],
  [STOPPED, CRASHED, 'has stopped, and its replacement fails: exit code 3'],
  [STOPPED, { move_failure: 'exit code 3' }, 'stays there, and its replacement could not run: exit code 3'],
];
for (const [old, next, reason] of blocked)
  test(`--wait ends with 1 if a task ${reason}`, async () => {
    const clock = new LeapingClock();
    fake.tasks.set('t1', task('t1'));
    fake.onRequest = () => {
      if (clock.monotonic() > 3_600_000) fake.interrupt();
      if (fake.sent('UpdateNode').length > 0) fake.tasks.set('t1', task('t1', old)).set('t2', task('t2', next));
    };
    const { code, err } = await fake.swarm(['node', 'update', '--availability', 'drain', '--wait', 'n2'], { clock });
    assert.equal(code, 1);
    assert.ok(err.includes(`cannot finish: web.1 ${reason}. `), err);
  });

test('--deadline 0s, added to a drain, waits for the tasks that can move, but not for ever', async () => {
  const force = ['node', 'update', '--availability', 'drain', '--deadline', '0s', 'n2'];
  /** Returns when the deadline was sent. web.1 has moved after `moveTime`, and db.1 can go nowhere. */
  const measure = async (moveTime: Millis, availability: 'active' | 'drain', ...flags: string[]): Promise<Millis> => {
    const clock = new LeapingClock();
    const db = { service_id: 'db-id', service_name: 'db' };
    fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'ready' }, spec: { availability } }));
    fake.tasks.set('t1', task('t1')).set('t2', task('t2', { node_id: 'n1', status: { state: 'starting' } }));
    fake.tasks.set('d1', task('d1', db));
    fake.tasks.set('d2', task('d2', { ...db, node_id: '', status: { state: 'pending', err: 'no suitable node' } }));
    fake.onRequest = () => {
      if (clock.monotonic() >= moveTime) fake.tasks.set('t1', task('t1', STOPPED));
    };
    const { code, err } = await fake.swarm([...force, ...flags], { clock });
    assert.deepEqual([code, sentTime()], [0, 0]);
    assert.equal(/^Waiting for the tasks that can move: (web\.1[,.] )+To stop/.test(err), clock.monotonic() > 0, err);
    return clock.monotonic();
  };
  assert.equal(await measure(30_000, 'drain'), 30_000);
  assert.equal(await measure(Infinity, 'drain'), 120_000);
  assert.equal(await measure(Infinity, 'drain', '--detach'), 0);
  assert.equal(await measure(Infinity, 'active'), 0);
});

test('--wait --deadline gives tasks their grace period to stop', async () => {
  const minute = 60e9;
  const clock = new LeapingClock();
  fake.tasks.set('t1', task('t1', { spec: { container_spec: { stop_grace_period: 2 * minute } } }));
  fake.onRequest = () => {
    if (clock.monotonic() > 110_000) fake.tasks.set('t1', task('t1', { status: { state: 'shutdown' } }));
  };
  const argv = ['node', 'update', '--availability', 'drain', '--wait', '--deadline', '1s', 'n2'];
  assert.equal((await fake.swarm(argv, { clock })).code, 0);
  fake.onRequest = () => undefined;
  fake.tasks.set('t1', task('t1'));
  const { code, err } = await fake.swarm(argv, { clock });
  assert.equal(code, 1);
  assert.match(err, /its deadline has passed, with 1 tasks left/);
});

test('--wait ends with Ctrl-C, when the node is made active again, and when it goes down', async () => {
  fake.tasks.set('t1', task('t1'));
  const wait = async (meanwhile: () => void) => {
    const before = fake.sent('ListTasks').length;
    const waiting = fake.swarm(['node', 'update', '--availability', 'drain', '--wait', 'n2']);
    await until(() => fake.sent('ListTasks').length > before + 2);
    meanwhile();
    return waiting;
  };
  const interrupted = await wait(() => fake.interrupt());
  assert.equal(interrupted.code, 130);
  assert.match(interrupted.err, /continuing in background/);
  const active = await wait(() => fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'ready' } })));
  assert.equal(active.code, 1);
  assert.match(active.err, /stopped waiting for node .*: it is no longer drained, with 1 tasks? left/);
  const down = await wait(() =>
    fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'down' }, spec: { availability: 'drain' } })),
  );
  assert.equal(down.code, 1);
  assert.match(down.err, /it is down/);
});

test('the progress of a drain explains why a task has not left', () => {
  const node = (drain_deadline = '') => makeNode({ id: 'n2', spec: { availability: 'drain', drain_deadline } });
  const lines = (next: TaskInput, deadline = '') =>
    formatDrainProgress(
      node(deadline),
      [task('t1'), task('t2', { node_id: '', replaces: 't1', ...next })],
      (id) => `host of ${id}`,
    );
  const reason = (next: TaskInput, deadline = '') => lines(next, deadline)[1];
  assert.deepEqual(
    formatDrainProgress(node(), [task('t1'), task('t2', { slot: 2 })], (id) => id),
    ['web: 2 tasks left'],
  );
  const refused = { status: { state: 'pending', err: 'no suitable node' } } as const;
  assert.equal(reason(refused), '  web.1: no other place for it: no suitable node');
  assert.equal(
    reason(refused, '2026-01-01T12:05:00.000Z'),
    '  web.1: no other place for it: no suitable node; it runs here until 2026-01-01T12:05:00.000Z',
  );
  assert.equal(reason({ status: { state: 'pending' } }), '  web.1: its replacement is being placed');
  assert.equal(
    reason({ node_id: 'n1', status: { state: 'starting' } }),
    '  web.1: its replacement on host of n1 is starting',
  );
  assert.equal(
    reason({ node_id: 'n1', status: { state: 'failed', err: 'exit 1' } }),
    '  web.1: its replacement failed: exit 1',
  );
  assert.equal(
    reason({ status: { state: 'new', message: 'waiting for service db to be healthy' } }),
    '  web.1: its replacement is waiting for service db to be healthy',
  );
  const stopping = [task('t1', { desired_state: 'shutdown' }), task('t2', { node_id: 'n1', replaces: 't1' })];
  assert.deepEqual(
    formatDrainProgress(node(), stopping, (id) => id),
    ['web: 1 task left', '  web.1: is being stopped'],
  );
});

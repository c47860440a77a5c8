/**
 * Tests the loops on a store, with virtual time and simulated agents. No test here calls a decision function directly.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { holdsAddresses } from '../../../model/network/needs.js';
import { makeCluster } from '../../../proto/objects.js';
import { Allocator } from '../../routes/allocator/allocator.js';
import { World } from '../../testing/orchestrator.js';
import { bytesOf } from '../../testing/store.js';
import { NO_TRAFFIC } from '../../testing/unused-dependencies.js';
import { Orchestrator, DEBOUNCE_MS } from './orchestrator.js';
import { TaskReaper } from './task-reaper.js';

function loopsOf(w: World, seed = 9) {
  const options = {
    store: w.store,
    clock: w.clock,
    random: new SeededRandom(seed),
    log: silentLog,
    onFatal: (error: unknown): void => {
      throw error;
    },
  };
  return [new Orchestrator({ ...options, ...NO_TRAFFIC }), new Allocator(options), new TaskReaper(options)];
}

/** Creates a cluster with running loops. */
async function running(): Promise<{ w: World; stop: () => Promise<unknown> }> {
  const w = new World();
  await w.addNode('n1');
  await w.addNode('n2');
  const loops = loopsOf(w);
  for (const loop of loops) loop.start();
  return { w, stop: () => Promise.all(loops.map((loop) => loop.stop())) };
}

/** Runs loops and agents together for `ms` of virtual time, in steps of 100 ms. */
async function live(w: World, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 100) {
    await w.clock.advance(100);
    await w.work();
  }
  await w.clock.advance(DEBOUNCE_MS);
}
const summary = (w: World): string[] =>
  w
    .tasks('web')
    .map((task) => `${task.slot} ${task.desired_state} ${task.status.state}`)
    .sort();

test('create, scale, fail, update, remove: the tasks follow', async () => {
  const { w, stop } = await running();
  await w.addService('web', { mode: { replicated: { replicas: 2 } } });
  await live(w, 1_000);
  assert.deepEqual(summary(w), ['1 running running', '2 running running']);

  await w.setService('web', { mode: { replicated: { replicas: 1 } } });
  await live(w, 1_000);
  assert.deepEqual(summary(w), ['1 running running'], 'the reaper deletes what was scaled away');

  await w.report(w.tasks('web')[0]!, 'failed');
  await live(w, 4_900);
  assert.deepEqual(summary(w), ['1 ready ready', '1 shutdown failed']);
  await live(w, 1_000);
  assert.deepEqual(summary(w), ['1 running running', '1 shutdown failed']);

  await w.setService('web', { task_template: { container_spec: { image: 'v2' } } });
  await live(w, 2_000);
  assert.equal(w.service('web').update_status?.state, 'updating');
  await live(w, 6_000);
  assert.equal(w.service('web').update_status?.state, 'completed');
  assert.deepEqual(
    w.wanted('web').map((task) => task.spec.container_spec.image),
    ['v2'],
  );

  await w.removeService('web');
  await live(w, 1_000);
  assert.deepEqual(summary(w), []);
  await stop();
});

test('start first: an old task stops once the new one runs, even if the service now has to wait for another one', async () => {
  const { w, stop } = await running();
  const template = (image: string) => ({ task_template: { container_spec: { image } } });
  await w.addService('web', { update_config: { order: 'start_first' }, ...template('v1') });
  await live(w, 10_000);
  await w.setService('web', template('v2'));
  await live(w, 200);
  await w.setService('web', { depends_on: [{ service: 'db' }] });
  await live(w, 20_000);
  assert.deepEqual(
    w.wanted('web').map(({ spec }) => spec.container_spec.image),
    ['v2'],
  );
  await stop();
});

test('tasks follow when nodes join, drain, go down and are removed', async () => {
  const { w, stop } = await running();
  await w.addService('agent', { mode: { global: {} } });
  await w.addService('web', { mode: { replicated: { replicas: 2 } } });
  await live(w, 1_000);
  await w.addNode('n3');
  await live(w, 1_000);
  const places = (id: string): string[] =>
    w
      .wanted(id)
      .map((task) => task.node_id)
      .sort();
  assert.deepEqual(places('agent'), ['n1', 'n2', 'n3']);

  await w.setNode('n1', { spec: { availability: 'drain' } });
  await live(w, 15_000);
  assert.deepEqual(places('agent'), ['n2', 'n3']);
  assert.ok(!places('web').includes('n1'));
  assertEvery(w.wanted('web'), (task) => task.status.state === 'running');

  await w.setNode('n2', { status: { state: 'down' } });
  await live(w, 1_000);
  assert.deepEqual(places('web'), ['n3', 'n3']);
  assert.ok([...w.store.view.tasks.byNode('n2')].length > 0, 'a node that is down may come back: its tasks are kept');
  await w.write({ action: 'remove', kind: 'node', object: w.store.view.nodes.get('n2')! });
  await live(w, 1_000);
  assert.deepEqual([...w.store.view.tasks.byNode('n2')], []);
  await stop();
});

test('a task whose node was lost or drained before the task arrived runs on another one', async () => {
  for (const change of ['down', 'drain', 'remove'] as const) {
    const { w, stop } = await running();
    await w.addService('web', {});
    await w.clock.advance(DEBOUNCE_MS);
    const [task] = w.tasks('web');
    assert.ok(task?.status.state === 'pending');
    if (change === 'down') await w.setNode('n2', { status: { state: 'down' } });
    else if (change === 'drain') await w.setNode('n2', { spec: { availability: 'drain' } });
    else await w.write({ action: 'remove', kind: 'node', object: w.store.view.nodes.get('n2')! });
    await w.clock.advance(DEBOUNCE_MS);
    // The scheduler had proposed this before. Raft keeps the order in which the two proposals arrived.
    await w.report({ ...task, node_id: 'n2' }, 'assigned');
    await live(w, 2_000);
    assert.deepEqual(
      w.wanted('web').map(({ node_id, status }) => [node_id, status.state]),
      [['n1', 'running']],
      change,
    );
    await stop();
  }
});

test('a new leader continues where the last one stopped', async () => {
  const { w, stop } = await running();
  await w.addService('web', { mode: { replicated: { replicas: 3 } }, update_config: { parallelism: 1 } });
  await live(w, 1_000);
  await w.setService('web', { task_template: { container_spec: { image: 'v2' } } });
  await live(w, 300);
  await w.report(w.tasks('web')[0]!, 'failed');
  await w.clock.advance(DEBOUNCE_MS);
  await stop();
  const before = bytesOf(w.store);
  await w.clock.advance(3_000);
  assert.deepEqual(bytesOf(w.store), before, 'nothing is written after stop');

  const next = loopsOf(w, 10);
  for (const loop of next) loop.start();
  await live(w, 15_000);
  assert.equal(w.service('web').update_status?.state, 'completed');
  assert.deepEqual(
    w.wanted('web').map((task) => [task.spec.container_spec.image, task.status.state]),
    Array(3).fill(['v2', 'running']),
  );
  await Promise.all(next.map((loop) => loop.stop()));
});

test('changes that do not fit in one transaction follow in the next', async () => {
  const { w, stop } = await running();
  const replicas = limits.transaction_changes_max + 50;
  await w.addService('web', { mode: { replicated: { replicas } } });
  await w.clock.advance(DEBOUNCE_MS);
  assert.equal(w.tasks('web').length, replicas);
  await w.removeService('web');
  await w.clock.advance(DEBOUNCE_MS);
  assert.equal(w.tasks('web').length, 0, 'tasks that no node has seen are deleted at once');
  await stop();
});

test('a task in a network is pending after two writes, without any wait', async () => {
  const { w, stop } = await running();
  await w.addNetwork('net');
  await live(w, 1_000);
  await w.clock.advance(DEBOUNCE_MS);
  const states: string[] = [];
  w.store.watch(({ events }) => {
    for (const event of events) if (event.kind === 'task') states.push(event.object.status.state);
  });
  await w.addService('web', { task_template: { networks: [{ target: 'net' }] } });
  await w.clock.advance(0);
  assert.deepEqual(states, ['new', 'pending']);
  await stop();
});

test('tasks with networks: created, scaled beyond the available addresses, updated, drained, removed', async () => {
  const { w, stop } = await running();
  await w.addNetwork('ingress');
  await w.addNetwork('net', 29);
  const publish = { endpoint_spec: { ports: [{ target_port: 80 }] } };
  const inNet = (image: string) => ({ task_template: { container_spec: { image }, networks: [{ target: 'net' }] } });
  await w.addService('web', { mode: { replicated: { replicas: 2 } }, ...publish, ...inNet('v1') });
  await live(w, 1_000);
  assert.deepEqual(summary(w), ['1 running running', '2 running running']);
  const withAddresses = (): number => w.tasks('web').filter(holdsAddresses).length;

  await w.setService('web', { mode: { replicated: { replicas: 5 } } });
  await live(w, 1_000);
  const last = w.tasks('web').find((task) => task.status.state === 'new');
  assert.match(last?.status.err ?? '', /^network net: 5 of 5 addresses in use\./);
  assert.equal(withAddresses(), 4, 'one address is the service’s');

  await w.setService('web', { mode: { replicated: { replicas: 4 } }, ...inNet('v2') });
  await live(w, 40_000);
  assert.equal(w.service('web').update_status?.state, 'completed');
  await w.setNode('n1', { spec: { availability: 'drain' } });
  await live(w, 20_000);
  assert.deepEqual(
    w.wanted('web').map((task) => [task.node_id, task.status.state, task.spec.container_spec.image]),
    Array(4).fill(['n2', 'running', 'v2']),
    'one is stopped for the next, where there is no address for both',
  );

  await w.setService('web', { endpoint_spec: { ports: [{ target_port: 80, published_port: 8080 }] } });
  await live(w, 1_000);
  assert.equal(w.service('web').update_status, null, 'a port of the mesh needs no new tasks');
  await w.removeService('web');
  await live(w, 1_000);
  assert.equal(withAddresses(), 0);
  await stop();
});

test('a lower history limit deletes tasks at once', async () => {
  const { w, stop } = await running();
  const cluster = makeCluster({ id: 'c', spec: { task_history_retention_limit: 5 } });
  await w.write({ action: 'create', kind: 'cluster', object: cluster });
  await w.addService('web', { task_template: { restart_policy: { delay: 0 } } });
  for (let i = 0; i < 7; i++) {
    await live(w, 1_000);
    await w.report(w.wanted('web')[0]!, 'failed');
  }
  await live(w, 1_000);
  assert.equal(w.tasks('web').length, 5);
  const object = { ...w.store.view.cluster()!, spec: { ...cluster.spec, task_history_retention_limit: 2 } };
  await w.write({ action: 'update', kind: 'cluster', object });
  await live(w, 100);
  assert.equal(w.tasks('web').length, 2);
  await stop();
});

test('a progress report that changes no decision triggers none', async () => {
  const { w, stop } = await running();
  await w.addService('web', { mode: { replicated: { replicas: 1 } } });
  await w.clock.advance(DEBOUNCE_MS);
  const byService = w.store.view.tasks.byService.bind(w.store.view.tasks);
  let looks = 0;
  w.store.view.tasks.byService = (id) => {
    looks++;
    return byService(id);
  };
  for (let i = 0; i < 5; i++) {
    await w.work();
    await w.clock.advance(DEBOUNCE_MS);
  }
  assert.equal([...byService('web')][0]?.status.state, 'running');
  assert.equal(looks, 0);
  await stop();
});

test('a waiting service is decided again when its dependencies appear or become healthy, or nodes return', async () => {
  const { w, stop } = await running();
  const depends_on = [{ service: 'db', condition: 'healthy' as const, required: true }];
  await w.addService('web', { depends_on });
  await live(w, 500);
  assert.deepEqual(summary(w), ['1 running new']);
  await w.addService('db', { mode: { global: {} } });
  for (const id of ['n1', 'n2']) await w.setNode(id, { status: { state: 'unknown' } });
  await live(w, 2_000);
  assert.deepEqual(summary(w), ['1 running new']);
  for (const id of ['n1', 'n2']) await w.setNode(id, { status: { state: 'ready' } });
  await live(w, 2_000);
  assert.deepEqual(summary(w), ['1 running running']);
  await stop();
});

test('a job is done slot by slot, and its history stays within the limit, run after run', async () => {
  const { w, stop } = await running();
  const cluster = makeCluster({ id: 'c', spec: { task_history_retention_limit: 2 } });
  await w.write({ action: 'create', kind: 'cluster', object: cluster });
  await w.addService('web', { mode: { replicated_job: { max_concurrent: 1, total_completions: 2 } } });
  await live(w, 2_000);
  assert.deepEqual(summary(w), ['1 complete complete', '2 complete complete']);
  for (let run = 1; run <= 3; run++) {
    await w.setService('web', { task_template: { force_update: run } });
    await live(w, 2_000);
  }
  assert.deepEqual(summary(w), Array(2).fill(['1 complete complete', '2 complete complete']).flat().sort());
  await w.removeService('web');
  await live(w, 500);
  assert.deepEqual(summary(w), []);
  await stop();
});

test('a task bound to a node that is down waits for it, or for another node that begins to fit', async () => {
  const { w, stop } = await running();
  const labels = { zone: 'a' };
  w.fitsNode = (_, id) => w.store.view.nodes.get(id)?.spec.labels['zone'] === 'a';
  await w.setNode('n1', { spec: { labels } });
  const placement = { constraints: ['node.labels.zone==a'] };
  await w.addService('web', { mode: { replicated: { replicas: 1 } }, task_template: { placement } });
  await live(w, 1_000);
  const place = () => w.wanted('web').map(({ id, node_id, status }) => [id, node_id, status.unheard]);
  const [[id] = []] = place();
  await w.setNode('n1', { status: { state: 'down' } });
  await live(w, 1_000);
  assert.deepEqual(place(), [[id, 'n1', true]]);
  await w.setNode('n2', { spec: { labels } });
  await live(w, 1_000);
  const [[next, node] = [], ...more] = place();
  assert.deepEqual([next !== id, node, more], [true, 'n2', []]);
  await stop();
});

test('a node that returns stops the tasks that were replaced while it was down', async () => {
  const { w, stop } = await running();
  await w.addService('web', { mode: { replicated: { replicas: 4 } } });
  await live(w, 1_000);
  await w.setNode('n1', { status: { state: 'down' } });
  await live(w, 1_000);
  await w.setNode('n1', { status: { state: 'ready' } });
  await live(w, 1_000);
  const serving = w.tasks('web').filter((task) => task.status.state === 'running');
  assert.deepEqual(serving.map((task) => [task.slot, task.node_id]).sort(), [
    [1, 'n2'],
    [2, 'n2'],
    [3, 'n2'],
    [4, 'n2'],
  ]);
  await stop();
});

for (const mode of [{ replicated: { replicas: 1 } }, { replicated_job: {} }]) {
  test(`a task that failed for good stays so when its node is removed, also for the next leader: ${Object.keys(mode)[0]}`, async () => {
    const { w, stop } = await running();
    w.fails = () => true;
    await w.addService('web', { mode, task_template: { restart_policy: { max_attempts: 1, delay: 0 } } });
    await live(w, 2_000);
    const ended = summary(w);
    assert.deepEqual(ended, ['1 shutdown failed', '1 shutdown failed']);
    for (const { node_id } of w.tasks('web')) {
      const object = w.store.view.nodes.get(node_id);
      if (object) await w.write({ action: 'remove', kind: 'node', object });
    }
    await w.addNode('n3');
    await live(w, 500);
    await stop();
    const next = loopsOf(w, 10);
    for (const loop of next) loop.start();
    await live(w, 2_000);
    assert.deepEqual(summary(w), ended);
    await w.removeService('web');
    await live(w, 500);
    assert.deepEqual(summary(w), []);
    await Promise.all(next.map((loop) => loop.stop()));
  });
}

for (const failure_action of ['pause', 'rollback'] as const) {
  test(`an update counts all its failures, however few tasks are kept as history: ${failure_action}`, async () => {
    const { w, stop } = await running();
    const cluster = makeCluster({ id: 'c', spec: { task_history_retention_limit: 0 } });
    await w.write({ action: 'create', kind: 'cluster', object: cluster });
    await w.addService('web', {
      mode: { replicated: { replicas: 4 } },
      task_template: { container_spec: { image: 'v1' } },
      update_config: { parallelism: 1, max_failure_ratio: 0.5, failure_action },
    });
    await live(w, 12_000);
    w.fails = (task) => task.spec.container_spec.image === 'v2';
    await w.setService('web', { task_template: { container_spec: { image: 'v2' } } });
    await live(w, 60_000);
    assert.equal(w.service('web').update_status?.state, failure_action === 'pause' ? 'paused' : 'rollback_completed');
    const serving = w.wanted('web').map((task) => [task.spec.container_spec.image, task.status.state]);
    assert.deepEqual(serving, Array(4).fill(['v1', 'running']));
    if (failure_action === 'rollback') assert.equal(w.tasks('web').length, 4, 'then the limit holds again');
    await stop();
  });
}

test('after several quick updates, a rollback still returns to the last version that ran well, whatever the history limit', async () => {
  const { w, stop } = await running();
  const cluster = makeCluster({ id: 'c', spec: { task_history_retention_limit: 0 } });
  await w.write({ action: 'create', kind: 'cluster', object: cluster });
  const setImage = (image: string) => w.setService('web', { task_template: { container_spec: { image } } });
  await w.addService('web', { task_template: { container_spec: { image: 'v1' } } });
  await live(w, 30_000);
  for (const image of ['v2', 'v3', 'v4', 'v5']) {
    await setImage(image);
    assert.equal(w.service('web').previous_spec?.task_template.container_spec.image, 'v1', image);
    await live(w, 2_000);
  }
  await live(w, 30_000);
  await setImage('v6');
  assert.equal(w.service('web').previous_spec?.task_template.container_spec.image, 'v5');
  await live(w, 30_000);
  assert.equal(w.tasks('web').length, 1, 'then the limit holds again');
  await stop();
});

test('a restart does not wait for other services, even if the history is too short to contain the task before', async () => {
  const { w, stop } = await running();
  const object = makeCluster({ id: 'c', spec: { task_history_retention_limit: 1 } });
  await w.write({ action: 'create', kind: 'cluster', object });
  await w.addNetwork('net');
  await w.addService('db', {});
  await w.addService('web', {
    depends_on: [{ service: 'db', condition: 'healthy', required: true }],
    task_template: { networks: [{ target: 'net' }] },
  });
  await live(w, 15_000);
  assert.deepEqual(summary(w), ['1 running running']);
  await w.removeService('db');
  await w.report(w.wanted('web')[0]!, 'failed');
  await live(w, 10_000);
  assert.deepEqual(summary(w), ['1 running running']);
  await stop();
});

test('a drain gives up a successor that has failed as often as its policy allows, however many attempts that are', async () => {
  const { w, stop } = await running();
  const restart_policy = { max_attempts: 5, delay: 1e9 };
  await w.addService('web', { task_template: { restart_policy } });
  await live(w, 15_000);
  w.fails = (task) => task.replaces !== '';
  const [old] = w.wanted('web');
  await w.setNode(old!.node_id, { spec: { availability: 'drain' } });
  await live(w, 30_000);
  assert.deepEqual(
    w.wanted('web').map(({ id, move_failure }) => [id, move_failure]),
    [[old!.id, 'a task has failed']],
  );
  await stop();
});

import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskState } from '../../../proto/types.js';
import { World } from '../../testing/orchestrator.js';

const ONE = { mode: { replicated: { replicas: 1 } } };
const UNHEALTHY = { description: { faults: [{ code: 'runtime_unavailable' }] } };

/** Returns when the service's newest task has reached `state` on n1, the only node. */
async function reach(w: World, state: TaskState): Promise<void> {
  do {
    await w.decide();
    await w.work();
  } while (w.tasks('s').at(-1)?.status.state !== state);
}
async function setUp(spec: ServiceSpecInput, state: TaskState = 'starting'): Promise<World> {
  const w = new World();
  await w.addNode('n1');
  await w.addService('s', spec);
  await reach(w, state);
  return w;
}
/** No time passes, and nothing happens on n1. */
async function breakRuntime(w: World): Promise<void> {
  await w.setNode('n1', UNHEALTHY);
  w.fitsNode = (_, nodeId) => nodeId !== 'n1';
  for (let round = 0; round < 10; round++) {
    await w.decide();
    await w.work(1, (task) => task.node_id !== 'n1');
  }
}
const listTasks = (w: World): string[] =>
  w.tasks('s').map(({ node_id, desired_state, status }) => `${node_id} ${desired_state} ${status.state}`);

test('unhealthy nodes: a task that has not run goes elsewhere at once, whatever its restart policy', async () => {
  const w = await setUp({ ...ONE, task_template: { restart_policy: { condition: 'none' } } });
  await w.addNode('n2');
  await breakRuntime(w);
  assert.deepEqual(listTasks(w), ['n1 shutdown starting', 'n2 running running']);
  assert.equal(w.tasks('s')[0]?.status.err, 'its node cannot start containers');
});

for (const order of ['start_first', 'stop_first'] as const)
  test(`unhealthy nodes: an update with ${order} continues elsewhere, and has no failure`, async () => {
    const w = await setUp({ ...ONE, update_config: { order, parallelism: 1, failure_action: 'rollback' } }, 'running');
    await w.setService('s', { task_template: { container_spec: { image: 'new' } } });
    await reach(w, 'starting');
    await w.addNode('n2');
    await breakRuntime(w);
    assert.deepEqual(listTasks(w).slice(1), ['n1 shutdown starting', 'n2 running running']);
    await w.setNode('n1', { description: {} });
    await w.settle();
    assert.equal(w.service('s').update_status?.message, 'update completed');
  });

test('unhealthy nodes: a task stays until another node can take it', async () => {
  const w = await setUp(ONE);
  await w.addNode('n2', UNHEALTHY);
  await breakRuntime(w);
  assert.deepEqual(listTasks(w), ['n1 running starting']);
  assert.notEqual((await w.decide()).wakeAt, undefined);
  await w.setNode('n2', { description: {} });
  await breakRuntime(w);
  assert.deepEqual(listTasks(w), ['n1 shutdown starting', 'n2 running running']);
});

const withMount = (type: 'volume' | 'bind', source: string): ServiceSpecInput => ({
  ...ONE,
  task_template: { container_spec: { mounts: [{ type, source, target: '/data' }] } },
});
const staying: [string, ServiceSpecInput, TaskState][] = [
  ['that runs', ONE, 'running'],
  ['of a global service', { mode: { global: {} } }, 'starting'],
  ['that writes to a volume', withMount('volume', 'data'), 'starting'],
  ['that writes to a host folder', withMount('bind', '/srv/data'), 'starting'],
];
for (const [name, spec, state] of staying)
  test(`unhealthy nodes: a task ${name} stays`, async () => {
    const w = await setUp(spec, state);
    await w.addNode('n2');
    await breakRuntime(w);
    assert.equal(listTasks(w)[0], `n1 running ${state}`);
  });

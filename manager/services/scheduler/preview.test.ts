import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeServiceSpec, makeService, makeTask } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { MemoryStore } from '../../store/memory-store.js';
import { bytesOf, storeWith } from '../../testing/store.js';
import { simulateChanges } from './preview.js';

const clock = new SimClock();

const spec = (name: string, input: ServiceSpecInput = {}): ServiceSpec => makeServiceSpec({ name, ...input });
const replicas = (count: number): ServiceSpecInput => ({ mode: { replicated: { replicas: count } } });
const image = (name: string, cpus = 0): ServiceSpecInput => ({
  task_template: { container_spec: { image: name }, resources: { reservations: { nano_cpus: cpus * 1e9 } } },
});

/** Creates two nodes with 4 processors each, and a service whose tasks all run. */
async function running(stored: ServiceSpec, nodes = ['n1', 'n2']): Promise<MemoryStore> {
  const store = await storeWith(
    clock,
    ['n1', 'n2'].map((id) => {
      const description = { hostname: id, resources: { nano_cpus: 4e9 } };
      return { action: 'create', kind: 'node', object: makeNode({ id, status: { state: 'ready' }, description }) };
    }),
  );
  await store.update(() => [
    { action: 'create', kind: 'service', object: makeService({ id: stored.name, spec: stored }) },
  ]);
  const { spec_version, job_status } = must(store.view.services.get(stored.name), stored.name);
  await store.update(() =>
    nodes.map((node_id, at) => ({
      action: 'create',
      kind: 'task',
      object: makeTask({
        id: `${stored.name}.${at + 1}`,
        service_id: stored.name,
        slot: stored.mode.global || stored.mode.global_job ? 0 : at + 1,
        node_id,
        spec: stored.task_template,
        spec_version,
        job_iteration: job_status?.job_iteration ?? null,
        desired_state: 'running',
        status: { state: 'running' },
      }),
    })),
  );
  return store;
}

const nothing = {
  created_tasks: 0,
  restarted_task_ids: [] as string[],
  moved_task_ids: [] as string[],
  stopped_tasks: 0,
  unplaced_tasks: 0,
  unplaced_reason: '',
  stopped_first_tasks: 0,
};

function previewed(store: MemoryStore, specs: ServiceSpec[], remove_services: string[] = []) {
  const before = bytesOf(store);
  const first = runToCompletion(simulateChanges(store.view, { specs, remove_services }, clock.now()));
  assert.deepEqual(
    runToCompletion(simulateChanges(store.view, { specs, remove_services }, clock.now())),
    first,
    'the same question again',
  );
  assert.deepEqual(bytesOf(store), before, 'nothing is changed');
  return first.services;
}

const web = spec('web', { ...replicas(2), ...image('a', 2) });

test('preview: an unchanged service keeps its tasks', async () => {
  assert.deepEqual(previewed(await running(web), [web]), [{ ...nothing, name: 'web' }]);
});

test('preview: a new service gets tasks, with a reason for those that do not fit', async () => {
  const found = previewed(await running(web), [spec('db', { ...replicas(3), ...image('b', 2) })]);
  const unplaced_reason = 'no suitable node (insufficient resources on 2 nodes)';
  assert.deepEqual(found, [{ ...nothing, name: 'db', created_tasks: 3, unplaced_tasks: 1, unplaced_reason }]);
});

test('preview: a change of the template restarts the running tasks, and their successors can use their room', async () => {
  const changed = spec('web', { ...replicas(2), ...image('b', 4) });
  const restarted_task_ids = ['web.1', 'web.2'];
  assert.deepEqual(previewed(await running(web), [changed]), [
    { ...nothing, name: 'web', created_tasks: 2, restarted_task_ids },
  ]);
});

test('preview: a change of labels restarts nothing', async () => {
  const changed = spec('web', { ...replicas(2), ...image('a', 2), labels: { a: 'b' } });
  assert.deepEqual(previewed(await running(web), [changed]), [{ ...nothing, name: 'web' }]);
});

test('preview: constraints restart only the tasks on nodes that do not meet them', async () => {
  const { container_spec, resources } = web.task_template;
  const task_template = { container_spec, resources, placement: { constraints: ['node.hostname==n1'] } };
  const found = previewed(await running(web), [spec('web', { ...replicas(2), task_template })]);
  const [restarted_task_ids, moved_task_ids] = [['web.2'], ['web.2']];
  assert.deepEqual(found, [{ ...nothing, name: 'web', created_tasks: 1, restarted_task_ids, moved_task_ids }]);
});

test('preview: scaling creates and stops tasks, and restarts none', async () => {
  const store = await running(web);
  const scaled = (count: number) => previewed(store, [spec('web', { ...replicas(count), ...image('a', 2) })]);
  assert.deepEqual(scaled(1), [{ ...nothing, name: 'web', stopped_tasks: 1 }]);
  assert.deepEqual(scaled(4), [{ ...nothing, name: 'web', created_tasks: 2 }]);
  assert.equal(scaled(5)[0]?.unplaced_tasks, 1);
});

test('preview: removed services free their room for new ones, and unknown names are ignored', async () => {
  const db = spec('db', { ...replicas(2), ...image('b', 4) });
  assert.deepEqual(previewed(await running(web), [db], ['web', 'none']), [
    { ...nothing, name: 'db', created_tasks: 2 },
    { ...nothing, name: 'web', stopped_tasks: 2 },
  ]);
});

test('preview: a global service gets tasks on the nodes that meet its constraints, and leaves the others', async () => {
  const everywhere = spec('agent', { mode: { global: {} }, ...image('a') });
  const task_template = { ...everywhere.task_template, placement: { constraints: ['node.hostname==n2'] } };
  const moved = spec('agent', { mode: { global: {} }, task_template });
  assert.deepEqual(previewed(await running(web), [everywhere]), [{ ...nothing, name: 'agent', created_tasks: 2 }]);
  const store = await running(everywhere, ['n1']);
  assert.deepEqual(previewed(store, [everywhere]), [{ ...nothing, name: 'agent', created_tasks: 1 }]);
  assert.deepEqual(previewed(store, [moved]), [{ ...nothing, name: 'agent', created_tasks: 1, stopped_tasks: 1 }]);
});

test('preview: a global service keeps its task on a node that is down', async () => {
  const everywhere = spec('agent', { mode: { global: {} }, ...image('a') });
  const store = await running(everywhere);
  const node = must(store.view.nodes.get('n2'), 'n2');
  await store.update(() => [
    { action: 'update', kind: 'node', object: { ...node, status: { ...node.status, state: 'down' } } },
  ]);
  const next = spec('agent', { mode: { global: {} }, ...image('b') });
  assert.deepEqual(previewed(store, [next]), [
    { ...nothing, name: 'agent', created_tasks: 1, restarted_task_ids: ['agent.1'] },
  ]);
});

test('preview: a job with a schedule starts nothing at once, unless it is forced', async () => {
  const mode = { replicated_job: { max_concurrent: 2, total_completions: 5 } };
  const job = spec('job', { mode, schedule: '@daily', ...image('a', 4) });
  assert.deepEqual(previewed(await running(spec('other')), [job]), [{ ...nothing, name: 'job' }]);
  const forced = { ...job, task_template: { ...job.task_template, force_update: 1 } };
  const [answer] = previewed(await running(job), [forced]);
  assert.equal(answer?.created_tasks, 5);
});

test('preview: a changed job runs again: all its tasks count as created, but only some are placed at once', async () => {
  const mode = { replicated_job: { max_concurrent: 2, total_completions: 5 } };
  const job = spec('job', { mode, ...image('a', 4) });
  assert.deepEqual(previewed(await running(job), [job]), [{ ...nothing, name: 'job' }]);
  const again = spec('job', { mode, ...image('b', 4) });
  assert.deepEqual(previewed(await running(job), [again]), [
    { ...nothing, name: 'job', created_tasks: 5, restarted_task_ids: ['job.1', 'job.2'] },
  ]);
});

test('preview: with start first, it counts the old tasks that occupy their successors’ place', async () => {
  const update_config = { order: 'start_first' } as const;
  const inTheWay = async (stored: ServiceSpec, to: ServiceSpec): Promise<number | undefined> =>
    previewed(await running(stored), [to])[0]?.stopped_first_tasks;
  const large = { ...replicas(2), update_config };
  assert.equal(await inTheWay(web, spec('web', { ...large, ...image('b', 2) })), 0, 'there is room for both');
  assert.equal(await inTheWay(web, spec('web', { ...large, ...image('b', 3) })), 2);
  const agent = { mode: { global: {} }, update_config };
  const before = spec('agent', { ...agent, ...image('a', 3) });
  assert.equal(await inTheWay(before, spec('agent', { ...agent, ...image('b', 3) })), 2);
});

test('preview: replicas beyond the limit are counted, and have no place if others have none', async () => {
  const store = await running(web);
  const beside = spec('full', { ...replicas(1_000_000), ...image('b', 2) });
  const specs = [spec('free', replicas(1_000_000)), spec('few', { ...replicas(5), ...image('b', 5) })];
  const counts = (wanted: ServiceSpec[]) =>
    runToCompletion(simulateChanges(store.view, { specs: wanted, remove_services: [] }, 0)).services.map(
      ({ created_tasks, unplaced_tasks }) => [created_tasks, unplaced_tasks],
    );
  assert.deepEqual(counts([beside]), [[1_000_000, 999_998]]);
  assert.deepEqual(counts(specs), [
    [1_000_000, 0],
    [5, 5],
  ]);
});

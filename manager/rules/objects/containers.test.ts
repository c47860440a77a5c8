import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import type { TaskInput } from '../../../proto/gen/swarm/v1/Task.js';
import { makeCluster, makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { findContainer, listContainers, explainVolumeCopyDenial } from './containers.js';

const digits = (first: string): string => first.padEnd(64, '0');
const task = (id: string, container: string, more: TaskInput = {}): TaskInput => ({
  id,
  service_id: 'web-id',
  service_name: 'web',
  slot: 1,
  node_id: 'n1',
  status: { state: 'running', container_status: { container_id: container && digits(container) } },
  ...more,
});
const ended = (container: string): NonNullable<TaskInput['status']> => ({
  state: 'failed',
  container_status: { container_id: digits(container) },
});

async function viewOf(tasks: TaskInput[], { labels = {}, execOff = false } = {}) {
  const store = await storeWith(new SimClock(0), [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', spec: { exec_off: execOff } }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', description: { hostname: 'h1' } }) },
    { action: 'create', kind: 'service', object: makeService({ id: 'web-id', spec: { name: 'web', labels } }) },
    { action: 'create', kind: 'service', object: makeService({ id: 'agent-id', spec: { name: 'agent' } }) },
    ...tasks.map((input) => ({ action: 'create', kind: 'task', object: makeTask(input) }) as const),
  ]);
  return store.view;
}

test('containers: a container is found by its id, the beginning of its id, its name, or its task', async () => {
  const view = await viewOf([
    task('t1', 'abc', { status: ended('abc') }),
    task('t2', 'def'),
    task('t3', '123', { slot: 2 }),
    task('t4', '', { slot: 3 }),
  ]);
  const found = Object.fromEntries(
    [digits('def'), digits('def').slice(0, 12), 'web.1.t1', 'web.1.t2', 't3', 'web.1', 'web.2'].map((ref) => [
      ref.slice(0, 13),
      findContainer(view, ref)?.taskId,
    ]),
  );
  assert.deepEqual(found, {
    [digits('def').slice(0, 13)]: 't2',
    [digits('def').slice(0, 12)]: 't2',
    'web.1.t1': 't1',
    'web.1.t2': 't2',
    t3: 't3',
    'web.1': 't2',
    'web.2': 't3',
  });
  for (const ref of ['', 'd', digits('def').slice(0, 11), 'web', 'web.3', 'web.4', 't4', 'constructor'])
    assert.equal(findContainer(view, ref), undefined, ref);
  assert.deepEqual(findContainer(view, 't2'), {
    ...{ id: digits('def'), task: 'web.1', taskId: 't2' },
    ...{ nodeId: 'n1', node: 'h1', refusalReason: undefined },
  });
});

test('containers: a service means its running containers', async () => {
  const view = await viewOf([
    task('t1', 'a', { status: ended('a') }),
    task('t2', 'b'),
    task('t3', 'c', { slot: 2 }),
    task('t5', 'd', { service_id: 'agent-id', service_name: 'agent', slot: 0 }),
  ]);
  const tasks = (...refs: string[]) => runToCompletion(listContainers(view, refs)).map((container) => container.task);
  assert.deepEqual(tasks('web'), ['web.1', 'web.2']);
  assert.deepEqual(tasks('web', 'web.2', 't5'), ['web.1', 'web.2', 'agent.h1']);
  assert.deepEqual(tasks(), ['web.1', 'web.2', 'agent.h1']);
  assert.throws(() => tasks('nothing'), /service, task or container nothing not found/);
});

test('containers: a service without a healthy task means those that are not healthy yet', async () => {
  const starting = (container: string) => ({ ...ended(container), state: 'starting' as const });
  const tasks = [task('t1', 'a', { status: ended('a') }), task('t2', 'b', { status: starting('b') })];
  const ids = async (...more: TaskInput[]) =>
    runToCompletion(listContainers(await viewOf([...tasks, ...more]), ['web'])).map(({ taskId }) => taskId);
  assert.deepEqual(await ids(), ['t2']);
  assert.deepEqual(await ids(task('t3', 'c', { slot: 2 })), ['t3']);
  assert.equal(findContainer(await viewOf(tasks), 'web')?.taskId, 't2');
});

test('containers: after the loss of a node, a task is found where its successor runs', async () => {
  const lost = task('t1', 'a', { desired_state: 'shutdown' });
  const moved = task('t2', 'b', { node_id: 'n2' });
  const starting = task('t3', '', { slot: 2, status: { state: 'starting' } });
  const view = await viewOf([lost, moved, starting]);
  assert.equal(findContainer(view, 'web.1')?.taskId, 't2');
  assert.equal(findContainer(view, 't1')?.taskId, 't1', 'it may still be meant');
  const found = (...refs: string[]) => runToCompletion(listContainers(view, refs)).map(({ taskId }) => taskId);
  assert.deepEqual([found('web'), found(), found('web.2')], [['t2'], ['t2'], []]);
});

test('containers: the swarm and a service can forbid access', async () => {
  const closed = async (options: object) =>
    findContainer(await viewOf([task('t1', 'a')], options), 't1')?.refusalReason;
  assert.equal(await closed({}), undefined);
  assert.equal(await closed({ labels: { 'swarm.exec': 'on' } }), undefined);
  assert.match((await closed({ labels: { 'swarm.exec': 'off' } })) ?? '', /the label swarm\.exec=off/);
  assert.match((await closed({ labels: { 'swarm.exec': 'OFF' } })) ?? '', /the label swarm\.exec=off/);
  assert.match((await closed({ execOff: true })) ?? '', /swarm update --exec=on/);
});

test('containers: the swarm and a service can forbid access to volumes too', async () => {
  const mounts = ['data', 'db-{{.Task.Slot}}'].map(
    (source) => ({ type: 'volume', source, target: `/${source}` }) as const,
  );
  const closed = async (labels: Record<string, string>, execOff = false, name = 'data') => {
    const service = makeService({
      id: 's',
      spec: { name: 'db', labels, task_template: { container_spec: { mounts } } },
    });
    const store = await storeWith(new SimClock(0), [
      { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', spec: { exec_off: execOff } }) },
      { action: 'create', kind: 'service', object: service },
      { action: 'create', kind: 'node', object: makeNode({ id: 'n', description: { hostname: 'h' } }) },
      {
        action: 'create',
        kind: 'task',
        object: makeTask({ id: 't', service_id: 's', slot: 2, node_id: 'n', spec: { container_spec: { mounts } } }),
      },
    ]);
    return explainVolumeCopyDenial(store.view, name);
  };
  const off = { 'swarm.exec': 'off' };
  assert.deepEqual([await closed({}), await closed(off, false, 'other')], [undefined, undefined]);
  assert.equal(await closed(off), 'the label swarm.exec=off of service db forbids it');
  assert.match((await closed({}, true, 'other')) ?? '', /swarm update --exec=on/);
  const each = [await closed(off, false, 'db-2'), await closed(off, false, 'db-3'), await closed({}, false, 'db-2')];
  assert.deepEqual(
    each,
    ['the label swarm.exec=off of service db forbids it', undefined, undefined],
    'a template names db-2',
  );
});

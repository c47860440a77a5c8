import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import type { TaskInput } from '../../../proto/gen/swarm/v1/Task.js';
import { makeService, makeTask } from '../../../proto/objects.js';
import type { Task, TaskState } from '../../../proto/types.js';
import { storeWith } from '../../testing/store.js';
import { TaskApi } from './tasks.js';

test('tasks: those that need no replacement after a change of their service count as up to date', async () => {
  const template = (image: string) => ({ container_spec: { image } });
  const spec = { name: 'web', task_template: template('web:1') };
  const service = makeService({ id: 'web', spec, spec_version: { index: 7 } });
  const made = (id: string, image: string, index: number) =>
    makeTask({ id, service_id: 'web', spec: template(image), spec_version: { index } });
  const store = await storeWith(new SimClock(), [
    { action: 'create', kind: 'service', object: service },
    { action: 'create', kind: 'task', object: made('scaled', 'web:1', 3) },
    { action: 'create', kind: 'task', object: made('updated', 'web:0', 2) },
  ]);
  const listed = (value: string) =>
    [...new TaskApi(store).list({ filters: { '_up-to-date': { values: [value] } } })].map(({ id }) => id);
  assert.deepEqual([listed('true'), listed('false')], [['scaled'], ['updated']]);
});

test('tasks: an explanation of a service is about its task that most needs one', async () => {
  const made = (id: string, slot: number, state: TaskState, input: TaskInput = {}) =>
    makeTask({
      id,
      service_id: 'web',
      service_name: 'web',
      slot,
      desired_state: 'running',
      status: { state },
      ...input,
    });
  const store = await storeWith(new SimClock(), [
    { action: 'create', kind: 'service', object: makeService({ id: 'web', spec: { name: 'web' } }) },
    {
      action: 'create',
      kind: 'service',
      object: makeService({ id: 'g', spec: { name: 'all', mode: { global: {} } } }),
    },
    ...[
      { name: 'fresh', schedule: '' },
      { name: 'idle', mode: { replicated: { replicas: 0 } }, schedule: '' },
      { name: 'nightly', mode: { replicated_job: {} }, schedule: '0 3 * * *' },
    ].map((spec) => {
      const schedule_status = spec.schedule ? { schedule: spec.schedule, settled: '2026-12-22T03:00:00.000Z' } : null;
      const object = makeService({ id: spec.name, spec, schedule_status });
      return { action: 'create', kind: 'service', object } as const;
    }),
    { action: 'create', kind: 'task', object: made('one', 1, 'running') },
  ]);
  const tasks = new TaskApi(store);
  const asked = (): string => tasks.findTaskToExplain('web', 0).id;
  const add = (task: Task) => store.update(() => [{ action: 'create', kind: 'task', object: task }]);
  assert.equal(asked(), 'one');
  await add(made('ended', 2, 'failed', { desired_state: 'shutdown' }));
  assert.equal(asked(), 'ended');
  await add(made('waiting', 3, 'pending'));
  assert.equal(asked(), 'waiting');
  assert.equal(tasks.findTaskToExplain('web.1', 0).id, 'one');
  const { id, service_id, status } = tasks.findTaskToExplain('all', 0);
  assert.deepEqual([id, service_id, status.state], ['', 'g', 'pending'], 'no node has one');
  for (const [ref, message] of [
    ['none', 'task none not found'],
    ['fresh', 'service fresh has no tasks: they are about to be made'],
    ['idle', 'service idle has no tasks: it is scaled to 0'],
    ['nightly', 'service nightly has no tasks: it runs next at 2026-12-23T03:00:00.000Z'],
  ] as const)
    assert.throws(() => tasks.findTaskToExplain(ref, 0), { message });
});

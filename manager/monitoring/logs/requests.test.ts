import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import type { TaskInput } from '../../../proto/gen/swarm/v1/Task.js';
import { makeService, makeTask } from '../../../proto/objects.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import type { LogBroker, LogSelector } from './merged-logs.js';
import { serveLogs } from './requests.js';

const task = (id: string, more: TaskInput): StoreChange => {
  const object = makeTask({ id, service_id: 'web', service_name: 'web', slot: 1, desired_state: 'running', ...more });
  return { action: 'create', kind: 'task', object };
};

test('service logs: a task’s name refers to the task with log lines, even while its successor waits for a node', async () => {
  const service: StoreChange = {
    action: 'create',
    kind: 'service',
    object: makeService({ id: 'web', spec: { name: 'web' } }),
  };
  const old = task('old', { node_id: 'n1', status: { state: 'running', container_status: { container_id: 'c1' } } });
  const store = await storeWith(new SimClock(), [service, old, task('new', { status: { state: 'pending' } })]);
  const asked: LogSelector[] = [];
  const send: LogBroker['stream'] = (selector) => Promise.resolve(void asked.push(selector));
  const options = { follow: false, tail: -1, since: '', stdout: true, stderr: true };
  for (const ref of ['web.1', 'new', 'web'])
    await serveLogs(
      { store, logs: { stream: send } },
      { ref, stack: null, options },
      { write: () => true, onDrain: () => undefined },
      new AbortController().signal,
      { kind: 'local' },
    );
  assert.deepEqual(asked, [{ taskId: 'old' }, { taskId: 'new' }, { serviceId: 'web' }]);
});

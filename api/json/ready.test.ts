import assert from 'node:assert/strict';
import test from 'node:test';
import { parseServiceSpec, withStoredExtensions } from '../../model/json/service-spec.js';
import { createTaskConverter } from '../../model/json/task.js';
import { makeServiceSpec, makeTask } from '../../proto/objects.js';

test("x-ready: an update by Docker's clients keeps the check, unless it names another", () => {
  const stored = makeServiceSpec({ task_template: { ready: { path: '/up', port: 80 } } });
  const updated = (TaskTemplate: object) =>
    makeServiceSpec(withStoredExtensions(parseServiceSpec({ TaskTemplate }), stored)).task_template.ready;
  assert.deepEqual(updated({ ContainerSpec: { Image: 'v2' } }), stored.task_template.ready);
  assert.equal(updated({ Ready: { Path: '/other' } })?.path, '/other');
});

test("x-ready: Docker's clients do not take a task that is not ready for running", () => {
  const stateOf = (not_ready: boolean) =>
    (createTaskConverter([])(makeTask({ status: { state: 'running', not_ready } })) as { Status: { State: string } })
      .Status.State;
  assert.deepEqual([stateOf(false), stateOf(true)], ['running', 'starting']);
});

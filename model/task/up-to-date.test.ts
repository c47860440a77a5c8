import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { makeService, makeTask } from '../../proto/objects.js';
import type { Service } from '../../proto/types.js';
import { evaluateConvergence } from '../convergence/converge.js';
import { createObservedState } from '../convergence/observed.js';
import { isUpToDate } from './up-to-date.js';

const serviceWith = (spec: ServiceSpecInput): Service =>
  makeService({ id: 's', spec_version: { index: 2 }, spec: { mode: { replicated: { replicas: 1 } }, ...spec } });
const earlierTask = ({ spec }: Service, more: TaskInput) => ({
  ...makeTask({ slot: 1, spec_version: { index: 1 }, desired_state: 'running', status: { state: 'running' }, ...more }),
  spec: spec.task_template,
});

test('a service that has a route in place of its published port has converged with the tasks that it had', () => {
  const service = serviceWith({ routes: [{ host: 'a.internal', port: 80 }] });
  const task = earlierTask(service, { ports: [{ target_port: 80, published_port: 8080, publish_mode: 'ingress' }] });
  const seen = { ...createObservedState(), synced: true };
  seen.services.set('s', service);
  seen.tasks.set('s', new Map([['t', task]]));
  assert.equal(isUpToDate(task, service, seen.nodes), true);
  assert.equal(evaluateConvergence(seen, 's').phase, 'converged');
});

test('tasks of one version are judged by the routed ports that each has', () => {
  const service = serviceWith({ routes: [{ host: 'a.internal', port: 81 }] });
  const tasks = [[80], [80, 81]].map((route_ports) => earlierTask(service, { route_ports }));
  assert.deepEqual(
    tasks.map((task) => isUpToDate(task, service, new Map())),
    [false, true],
  );
});

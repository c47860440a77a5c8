import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { validateSpecWithoutReferences } from './service-spec.js';

const checked = (more: ServiceSpecInput) =>
  makeServiceSpec({
    name: 'web',
    mode: { replicated: { replicas: 1 } },
    task_template: { container_spec: { image: 'app' }, ready: { path: '/up' } },
    ...more,
  });
const PORTS: ServiceSpecInput = {
  endpoint_spec: { ports: [{ target_port: 80 }, { target_port: 53, protocol: 'udp' }] },
};

test('x-ready: managers need a port for a path, and refuse the check for jobs', () => {
  validateSpecWithoutReferences(checked(PORTS));
  assert.throws(() => validateSpecWithoutReferences(checked({})), /readiness check .*: give the port/);
  assert.throws(
    () => validateSpecWithoutReferences(checked({ ...PORTS, mode: { replicated_job: {} } })),
    /a job has no readiness/,
  );
});

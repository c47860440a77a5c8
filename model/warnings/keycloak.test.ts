import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { warnings } from './testing/cluster.js';

function upgrade(tag: string, settings: ServiceSpecInput): Promise<string> {
  const keycloak = (version: string) =>
    makeServiceSpec({
      mode: { replicated: { replicas: 1 } },
      task_template: { container_spec: { image: `quay.io/keycloak/keycloak:${version}` } },
      ...settings,
    });
  return warnings(keycloak(tag), { before: keycloak('26.1.0@sha256:a') });
}

test('Keycloak: a minor upgrade that overlaps gets a warning, until its advice is taken', async () => {
  const startFirst = { update_config: { order: 'start_first' } } as const;
  assert.match(await upgrade('26.2', startFirst), /Use the update order stop-first$/);
  assert.equal(await upgrade('26.1.4', startFirst), '');
  assert.equal(await upgrade('26.2', {}), '');
  const pair = { mode: { replicated: { replicas: 2 } } };
  assert.match(await upgrade('26.2', pair), /Use the update parallelism 0$/);
  assert.equal(await upgrade('26.2', { ...pair, update_config: { parallelism: 0 } }), '');
});

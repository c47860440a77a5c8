import assert from 'node:assert/strict';
import test from 'node:test';
import { PRE_DEPLOY_LABEL } from '../../../model/labels.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { World } from '../../testing/orchestrator.js';

const NAMES = ['web-pre-deploy', 'web', 'worker', 'mailer'];
const version = (image: string, force_update = 0): ServiceSpecInput => ({
  task_template: { container_spec: { image }, restart_policy: { condition: 'none' }, force_update },
});
const after = (service: string, condition: 'started' | 'completed' = 'started'): ServiceSpecInput => ({
  mode: { replicated: { replicas: 1 } },
  depends_on: [{ service, condition, required: true }],
});
const imagesOf = (w: World): string[] =>
  NAMES.slice(1).flatMap((name) => w.wanted(name).map(({ spec }) => spec.container_spec.image));

/** Runs version 1 of all, and gives these services version 2, whose migration fails. */
async function afterFailedMigration(changed: readonly string[]): Promise<World> {
  const w = new World();
  await w.addNode('n1');
  await w.createCluster();
  const job = { mode: { replicated_job: {} }, labels: { [PRE_DEPLOY_LABEL]: 'web' } };
  await w.addService('web-pre-deploy', { ...version('v1'), ...job });
  await w.addService('web', { ...version('v1'), ...after('web-pre-deploy', 'completed') });
  await w.addService('worker', { ...version('v1'), ...after('web') });
  await w.addService('mailer', { ...version('v1'), ...after('worker') });
  await w.settle();
  w.fails = ({ service_id, spec }) => service_id === 'web-pre-deploy' && spec.container_spec.image === 'v2';
  for (const name of changed) await w.setService(name, version('v2'));
  await w.settle();
  return w;
}

test('services that depend on another, also through a third, wait for its migration', async () => {
  const w = await afterFailedMigration(NAMES);
  assert.deepEqual(imagesOf(w), ['v1', 'v1', 'v1']);
  assert.equal(
    w.service('mailer').update_status?.message,
    'update waits for service web-pre-deploy to be completed (it has failed)',
  );
  w.fails = () => false;
  await w.setService('web-pre-deploy', version('v2', 1));
  await w.settle();
  assert.deepEqual(imagesOf(w), ['v2', 'v2', 'v2']);
});

test('a version that is already at work can be restarted while the migration of another service has failed', async () => {
  const w = await afterFailedMigration(['web-pre-deploy', 'web']);
  await w.setService('worker', version('v1', 1));
  await w.settle();
  assert.equal(w.wanted('worker')[0]?.spec.force_update, 1);
});

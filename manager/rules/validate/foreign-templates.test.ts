import assert from 'node:assert/strict';
import test from 'node:test';
import { makeCluster } from '../../../proto/objects.js';
import { ServiceApi } from '../../services/requests/services.js';
import { World } from '../../testing/orchestrator.js';

async function createAt(feature_level: number, value: string) {
  const world = new World();
  await world.write({ action: 'create', kind: 'cluster', object: makeCluster({ id: 'cluster', feature_level }) });
  const task_template = { container_spec: { image: 'app', env: [`FORMAT=${value}`] } };
  return new ServiceApi(world).create({ spec: { name: 'web', task_template } });
}

test('the template of another program is stored only when all managers know that it is text', async () => {
  await assert.rejects(createAt(11, '{{ year }}'), { code: 'FEATURE_UNAVAILABLE' });
  await createAt(11, '{{.Task.Slot}}');
  const { spec } = await createAt(12, '{{ year }}');
  assert.deepEqual(spec.task_template.container_spec.env, ['FORMAT={{ year }}']);
});

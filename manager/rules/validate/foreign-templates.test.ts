import assert from 'node:assert/strict';
import test from 'node:test';
import { ServiceApi } from '../../services/requests/services.js';
import { World } from '../../testing/orchestrator.js';

test('the template of another program is stored as text', async () => {
  const task_template = { container_spec: { image: 'app', env: ['FORMAT={{ year }}'] } };
  const { spec } = await new ServiceApi(new World()).create({ spec: { name: 'web', task_template } });
  assert.deepEqual(spec.task_template.container_spec.env, ['FORMAT={{ year }}']);
});

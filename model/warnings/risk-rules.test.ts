import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import { STACK_LABEL } from '../labels.js';
import { collectRiskQuestions } from './risk-rules.js';
import { accessTo } from './testing/cluster.js';

test('risks: the nodes are asked about images and about Compose at the same time', async () => {
  const access = accessTo({});
  const asked: string[] = [];
  const { promise: answer, resolve } = Promise.withResolvers<void>();
  const cluster: typeof access.cluster = {
    ...access.cluster,
    findImageVolumes: () => (asked.push('images'), answer.then(() => ({ images: [] }))),
    findComposeProjects: () => (asked.push('compose'), answer.then(() => ({ projects: [], existing_volumes: [] }))),
  };
  const task_template = { container_spec: { image: 'postgres:17' } };
  const spec = makeServiceSpec({ name: 'shop_db', labels: { [STACK_LABEL]: 'shop' }, task_template });
  const questions = collectRiskQuestions(
    { services: [{ spec, before: null }], isDeploy: true },
    { ...access, cluster },
  );
  await new Promise(setImmediate);
  assert.deepEqual(asked.toSorted(), ['compose', 'images']);
  resolve();
  await questions;
});

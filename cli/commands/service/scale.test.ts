import assert from 'node:assert/strict';
import test from 'node:test';
import type { ConsentFields } from '../../../model/questions/consent.js';
import { createQuestion, createQuestionError } from '../../../model/questions/question.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

test('service scale: a question names its service once, and the flag that it advises answers it', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const task_template = { container_spec: { image: 'db:1' } };
  fake.put(makeServiceSpec({ name: 'db', task_template, mode: { replicated: { replicas: 0 } } }));
  fake.onRequest = (method) => {
    const request = fake.sent('UpdateService').at(-1) as ConsentFields | undefined;
    if (method === 'UpdateService' && !request?.accepted?.values.includes('OLDER_DATA'))
      throw createQuestionError([createQuestion('OLDER_DATA', ['db'], 'db: it would get older data')]);
  };
  const refused = await fake.swarm(['service', 'scale', '--detach', 'db=1']);
  assert.match(refused.err, /^Error: db: it would get older data\. .* --accept older-data=db@\w+$/m);
  const accepted = await fake.swarm(['service', 'scale', '--detach', '--accept-older-data', 'db=1']);
  assert.deepEqual([refused.code, accepted.code, accepted.out], [1, 0, 'db scaled to 1\n']);
});

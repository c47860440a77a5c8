import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { makeReadyCheck } from '../../../proto/blank.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

async function start(t: TestContext) {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  return { fake, service: (line: string) => fake.swarm(['service', ...line.split(' ')]) };
}

test('--ready-…: each flag changes its own setting, and inspect shows those in force', async (t) => {
  const { fake, service } = await start(t);
  const sent = (method: string) =>
    makeServiceSpec((fake.sent(method).at(-1) as { spec: object }).spec).task_template.ready;
  await service('create -d --name web -p 80:8000 --ready-path /up --ready-retries 5 --ready-start-period 1m nginx:1');
  assert.deepEqual(sent('CreateService'), makeReadyCheck({ path: '/up', retries: 5, start_period: 60e9 }));
  const { out } = await service('inspect --pretty web');
  assert.match(out, /^Ready Check:\n Path:\t+\/up\n Port:\t+8000\n Interval:\t2s\n Timeout:\t5s\n Retries:\t5\n/m);
  await service('update -d --ready-cmd check web');
  assert.deepEqual(
    sent('UpdateService'),
    makeReadyCheck({ command: ['sh', '-c', 'check'], retries: 5, start_period: 60e9 }),
  );
  await service('update -d --no-ready web');
  assert.equal(sent('UpdateService'), null);
  assert.match((await service('update --no-ready --ready-port 1 web')).err, /--no-ready conflicts with/);
  assert.match((await service('update --ready-cmd a --ready-path /b web')).err, /--ready-cmd conflicts with/);
});

test('service ps says which tasks are not ready and why, and that none is', async (t) => {
  const { fake, service } = await start(t);
  const err = 'not ready: GET on port 80 answered 503: no database';
  fake.runs = () => ({ status: { state: 'running', not_ready: true, reason_code: 'not_ready', err } });
  await service('create -d --name web --replicas 2 nginx:1');
  const all = await service('ps web');
  assert.match(all.out, /web\.1 .* Not ready/);
  assert.equal(
    all.err,
    `Warning: web.1 (and 1 more) is ${err}\nWarning: no task of web is ready, so it gets no connections\n`,
  );
  assert.doesNotMatch((await service('ps --filter name=web.1 web')).err, /no task/);
});

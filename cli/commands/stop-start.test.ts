import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { STACK_LABEL } from '../../model/labels.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { FakeSwarm } from '../testing/fake-swarm.js';

/** web depends on db. */
async function shop(t: TestContext): Promise<FakeSwarm> {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const common = { labels: { [STACK_LABEL]: 'shop' }, mode: { replicated: { replicas: 1 } } };
  fake.put(makeServiceSpec({ ...common, name: 'shop_db' }));
  fake.put(makeServiceSpec({ ...common, name: 'shop_web', depends_on: [{ service: 'shop_db' }] }));
  return fake;
}

test('stack stop and start send one request each, with dependents first and last', async (t) => {
  const fake = await shop(t);
  assert.equal((await fake.swarm(['stack', 'stop', '-d', 'shop'])).out, 'shop_web\nshop_db\n');
  assert.match((await fake.swarm(['stack', 'ls'])).out, /^shop +2 \(stopped\)$/m);
  await fake.swarm(['stack', 'start', '-d', 'shop']);
  const [db, web] = fake.services.keys();
  assert.deepEqual(fake.sent('SetStopped'), [
    { refs: [web, db], stopped: true },
    { refs: [db, web], stopped: false },
  ]);
});

test('service stop changes nothing if a name is wrong', async (t) => {
  const fake = await shop(t);
  const { code, err } = await fake.swarm(['service', 'stop', 'shop_web', 'shop_bd']);
  assert.deepEqual([code, fake.sent('SetStopped')], [1, []]);
  assert.match(err, /service shop_bd not found/);
});

test('lists, inspect and the plan of a deploy say that a service is stopped', async (t) => {
  const fake = await shop(t);
  await fake.swarm(['service', 'stop', '-d', 'shop_db']);
  assert.match((await fake.swarm(['service', 'ls'])).out, /shop_db .* \(stopped\)/);
  assert.match((await fake.swarm(['stack', 'ls'])).out, /^shop +2 \(1 stopped\)$/m);
  assert.match((await fake.swarm(['service', 'inspect', '--pretty', 'shop_db'])).out, /^Stopped:\tyes/m);
  const note = 'shop_db is stopped. Use "swarm service start shop_db" to start it.';
  assert.equal((await fake.swarm(['stack', 'ps', 'shop'])).err, `${note}\n`);
  assert.equal((await fake.swarm(['stack', 'ps', '-q', 'shop'])).err, '');
  const readStdin = () => Promise.resolve('services: {db: {image: db}, web: {image: web}}');
  const { out } = await fake.swarm(['stack', 'plan', '-c', '-', 'shop'], { readStdin });
  assert.ok(out.includes(`Warning: ${note} A deploy only stores the changes\n`), out);
});

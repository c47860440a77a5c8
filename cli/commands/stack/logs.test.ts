import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceLogsRequest } from '../../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

async function shop(t: TestContext) {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const add = (name: string) => {
    const spec = { name: `shop_${name}`, labels: { [STACK_LABEL]: 'shop' }, mode: { replicated: { replicas: 1 } } };
    const { id } = fake.put(makeServiceSpec(spec));
    return (timestamp: string) => ({ task_id: `t1${id}`, node_id: 'n1', timestamp, data: Buffer.from(timestamp) });
  };
  const [db, worker] = [add('db'), add('worker')];
  fake.logs = [{ lines: [worker('2'), worker('3')] }, { lines: [db('1')] }];
  return { fake, add };
}

test('stack logs sorts the lines of all services, under short names that are aligned, also with --follow', async (t) => {
  const { fake } = await shop(t);
  const out = 'db.1@host-1     | 1\nworker.1@host-1 | 2\nworker.1@host-1 | 3\n';
  for (const flags of [[], ['-f']])
    assert.deepEqual(await fake.swarm(['stack', 'logs', '--no-task-ids', ...flags, 'shop']), { code: 0, out, err: '' });
});

test('stack logs gives each service a colour on a terminal, and raw lines none', async (t) => {
  const { fake } = await shop(t);
  const { out } = await fake.swarm(['stack', 'logs', '--no-task-ids', 'shop'], { hasColours: true });
  const worker = '\x1b[33mworker.1@host-1 |\x1b[0m';
  assert.equal(out, `\x1b[36mdb.1@host-1     |\x1b[0m 1\n${worker} 2\n${worker} 3\n`);
  assert.equal((await fake.swarm(['stack', 'logs', '--raw', 'shop'], { hasColours: true })).out, '1\n2\n3\n');
});

test('stack logs names a service that was added since it began', async (t) => {
  const { fake, add } = await shop(t);
  fake.onRequest = (method) => {
    if (method === 'ListNodes') fake.logs.push({ lines: [add('indexer')('4')] });
  };
  const { out } = await fake.swarm(['stack', 'logs', '-f', '--no-task-ids', 'shop']);
  assert.match(out, /^indexer\.1@host-1 \| 4$/m);
});

test('stack logs takes short and full names of services, and suggests one for a wrong name', async (t) => {
  const { fake } = await shop(t);
  await fake.swarm(['stack', 'logs', 'shop', 'db', 'shop_worker']);
  const [request] = fake.sent('ServiceLogs') as ServiceLogsRequest[];
  assert.deepEqual(request?.stack, { name: 'shop', service_names: ['shop_db', 'shop_worker'] });
  const wrong = await fake.swarm(['stack', 'logs', 'shop', 'wroker']);
  assert.equal(wrong.code, 1);
  assert.equal(wrong.err, 'Error: service shop_wroker not found: did you mean "worker"?\n');
  assert.match((await fake.swarm(['stack', 'logs', 'shpo'])).err, /nothing found in stack: shpo.*shop/s);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { TaskInput } from '../../../../proto/gen/swarm/v1/Task.js';
import { makeNode, makeTask } from '../../../../proto/objects.js';
import { listComposeNames, listStableDnsNames } from './stable-names.js';

const node = makeNode({ id: 'n1', description: { hostname: 'h1.example', platform: { os: 'linux' } } });
const named = (hostname: string, { slot = 2, aliases = [] as string[] } = {}) => {
  const spec = { container_spec: { hostname }, networks: [{ target: 'back', aliases }, { target: 'front' }] };
  return listStableDnsNames(makeTask({ id: 't1', service_name: 'shop_db', slot, node_id: 'n1', spec }), 'back', node);
};

test("lasting names: those of the service with the number or node of the task, and the task's own hostname", () => {
  assert.deepEqual(named(''), ['2.tasks.shop_db']);
  assert.deepEqual(named('', { aliases: ['db', 'postgres.shop'] }), [
    '2.tasks.shop_db',
    '2.tasks.db',
    '2.tasks.postgres.shop',
  ]);
  assert.deepEqual(named('es0{{.Task.Slot}}'), ['es02', '2.tasks.shop_db']);
  assert.deepEqual(named('{{ .Node.Hostname }}-{{ .Task.Slot }}'), ['h1.example-2', '2.tasks.shop_db']);
  assert.deepEqual(named('x-{{.Task.Slot}}', { slot: 0 }), ['x-n1', 'h1.example.tasks.shop_db']);
});

test('lasting names: a hostname that may mean something else elsewhere is not a name of the task', () => {
  for (const hostname of ['mail.example.com', '{{.Node.Hostname}}', 'a {{.Task.Slot}}', '{{.Task.Slot.x}}'])
    assert.deepEqual(named(hostname), ['2.tasks.shop_db'], hostname);
});

test("lasting names: the first replicas of a stack's service have the names of Compose's containers", () => {
  const status = { container_status: { container_id: '0123456789abcdef' } };
  const common = { service_name: 'shop_web_v2', service_labels: { [STACK_LABEL]: 'shop' }, slot: 2, status };
  const list = (task: TaskInput) => listComposeNames(makeTask({ ...common, ...task }));
  assert.deepEqual(list({}), ['shop-web_v2-2', '0123456789ab']);
  for (const task of [{ status: {} }, { default_hostname: 'a' }, { spec: { container_spec: { hostname: 'a' } } }])
    assert.deepEqual(list(task), ['shop-web_v2-2']);
  for (const task of [{ slot: 0 }, { slot: 17 }, { service_labels: {} }]) assert.deepEqual(list(task), []);
});

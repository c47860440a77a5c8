import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode, makeTask } from '../../../../proto/objects.js';
import { listStableDnsNames } from './stable-names.js';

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

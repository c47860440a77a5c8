import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTimelineEntry } from '../../manager/monitoring/timeline/entry.js';
import { makeService } from '../../proto/objects.js';
import { listPrecedingChanges, buildFailureContext } from './preceding-changes.js';
import type { TimelineNote } from './types.js';

const { spec } = makeService({
  spec: {
    depends_on: [{ service: 'shop_db' }],
    task_template: { container_spec: { secrets: [{ secret_name: 'key' }], configs: [{ config_name: 'conf' }] } },
  },
});
const around = buildFailureContext({ service: 'shop_web', stack: 'shop', node: 'h2' }, spec);

const update = (name: string, stack = 'shop'): TimelineNote => ({
  type: 'service.updated',
  subject: { kind: 'service', name },
  service: name,
  stack,
});
const down = (name: string, affected: string[] = []): TimelineNote => ({
  type: 'node.down',
  subject: { kind: 'node', name },
  node: name,
  affected,
});
const entriesOf = (notes: TimelineNote[]) =>
  notes.map((note, index) => makeTimelineEntry({ ...note, key: String(100 + index) }));

test('changes before: the nearest relation comes first, although others are later', () => {
  const entries = entriesOf([
    update('shop_web'),
    { type: 'secret.created', subject: { kind: 'secret', name: 'key' } },
    { type: 'config.updated', subject: { kind: 'config', name: 'conf' } },
    update('shop_db'),
    down('h4', ['shop_db', 'shop']),
    down('h2'),
    down('h3', ['shop_web', 'shop']),
    update('shop_mail'),
    update('blog', ''),
    { type: 'secret.created', subject: { kind: 'secret', name: 'conf' } },
    down('h5'),
  ]);
  assert.deepEqual(
    listPrecedingChanges('200', around, entries).map(({ relation, entry }) => `${relation} ${entry.subject?.name}`),
    [
      'service shop_web',
      'payload conf',
      'payload key',
      'dependency h4',
      'dependency shop_db',
      'node h3',
      'node h2',
      'stack shop_mail',
      'other h5',
      'other conf',
      'other blog',
    ],
  );
});

test('changes before: only the last three of a relation, each once, and none that came after the failure', () => {
  const entries = entriesOf(Array.from({ length: 7 }, () => update('shop_web')));
  const keys = listPrecedingChanges('105', around, [...entries, ...entries]).map(({ entry }) => entry.key);
  assert.deepEqual(keys, ['104', '103', '102']);
});

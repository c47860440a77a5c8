import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec, makeVolume } from '../../proto/objects.js';
import { STACK_LABEL } from '../labels.js';
import { planStackVolumeRemoval } from './own-volumes.js';

const user = (stack: string, source: string, isExternal = false) => {
  const labels = { [STACK_LABEL]: stack };
  const mounts = [{ type: 'volume', source, target: '/data', volume_options: isExternal ? null : { labels } } as const];
  return makeServiceSpec({ name: `${stack}_db`, labels, task_template: { container_spec: { mounts } } });
};

test('a stack takes all copies of its volumes along, but none that is external or that another stack has', () => {
  const { copies, kept } = planStackVolumeRemoval('pr', {
    specs: [
      ...['db', 'used', 'theirs', 'guarded', 'manual', 'held'].map((name) => user('pr', name)),
      user('pr', 'guarded', true),
    ],
    live: [user('shop', 'used', true)],
    held: new Map([['held', 'blog']]),
    found: [
      { nodeId: 'n1', name: 'manual', stack: undefined },
      ...['db', 'old', 'used', 'guarded', 'held'].map((name) => ({ nodeId: 'n1', name, stack: 'pr' })),
      { nodeId: 'n1', name: 'theirs', stack: 'shop' },
      { nodeId: 'n1', name: 'pr_manual', stack: undefined },
    ],
    records: [makeVolume({ name: 'db', node_id: 'n1', copies: [{ node_id: 'n2' }] })],
  });
  assert.deepEqual(
    copies.map(({ nodeId, name }) => `${nodeId}:${name}`),
    ['n2:db', 'n1:db', 'n1:old'],
  );
  assert.match(
    kept.join(),
    /stack blog .*manual stays.*theirs stays, since stack shop .*used stays, since service shop_db/,
  );
});

test('a volume without a label stays if its record has another creator', () => {
  const found = [{ nodeId: 'n1', name: 'shop_db_data', stack: undefined }];
  const records = [makeVolume({ name: 'shop_db_data', node_id: 'n1', creator: 'shop_db' })];
  assert.deepEqual(
    planStackVolumeRemoval('shop', {
      specs: [user('shop', 'shop_db_data')],
      live: [],
      held: new Map(),
      found,
      records,
    }),
    {
      copies: [],
      kept: ['Volume shop_db_data stays, since stack shop_db has created it.'],
    },
  );
});

test("a stack takes the anonymous volumes that its slots keep along, also a former service's", () => {
  const keep = (name: string, service: string, copies: { node_id: string; name: string }[] = []) =>
    makeVolume({ name, node_id: 'n1', copies, anonymous: { service, slot: 1, target: '/data' } });
  const withName = (name: string, stack = 'pr') => ({ ...user(stack, 'unused'), name });
  const { copies, kept } = planStackVolumeRemoval('pr', {
    specs: ['pr_old', 'pr_db', 'pr_x_db'].map((name) => withName(name)),
    live: [withName('pr_db'), withName('pr_x_db', 'pr_x'), withName('shop_db', 'shop')],
    held: new Map(),
    found: [],
    records: [
      keep('a', 'pr_db', [{ node_id: 'n2', name: 'aside' }]),
      keep('b', 'pr_old'),
      keep('c', 'pr_x_db'),
      keep('d', 'shop_db'),
    ],
  });
  assert.deepEqual(
    copies.map(({ nodeId, name }) => `${nodeId}:${name}`),
    ['n2:aside', 'n1:a', 'n1:b'],
  );
  assert.deepEqual(kept, ['Volume /data of pr_x_db.1 stays, since service pr_x_db uses it.']);
});

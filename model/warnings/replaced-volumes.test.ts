import assert from 'node:assert/strict';
import test from 'node:test';
import { db, named, record, warnings } from './testing/cluster.js';

const STARTS_EMPTY = /^db: its new volume order at \/data starts empty.* stays in the volume orders on h1\. /;
const volumes = [record('orders')];

test('a renamed volume is left to the managers, which ask about it', async () => {
  const [before, next] = [db([named('orders')]), db([named('order')])];
  assert.equal(await warnings(next, { before, volumes }), '');
});

test('one that is mounted read-only is reported, unless the new volume has data or the old one stays', async () => {
  const reading = (source: string, target?: string) => ({ ...named(source, target), read_only: true });
  const setting = { before: db([reading('orders')]), volumes };
  assert.match(await warnings(db([reading('order')]), setting), STARTS_EMPTY);
  assert.equal(await warnings(db([reading('order')]), { ...setting, volumes: [...volumes, record('order')] }), '');
  assert.equal(await warnings(db([reading('order'), reading('orders', '/old')]), setting), '');
});

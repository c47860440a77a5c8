import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeEngine } from '../testing/volume-engine.js';
import { readMark } from './marks.js';

test('marks: a volume that was removed and made again is not the one with the mark', async (t) => {
  const engine = new FakeEngine(t);
  const { work } = engine.copies;
  engine.make('db', { table: 'rows' });
  assert.deepEqual(await work.mark('db', 'a'), { mark: 'a' });
  await work.check('db', { mustExist: true, mark: 'a' });
  assert.deepEqual(engine.content('db'), ['table: rows']);

  await work.engine.remove('db');
  assert.equal(await work.mark('db', 'a'), undefined);
  engine.make('db', { table: 'other rows' });
  await assert.rejects(work.check('db', { mustExist: true, mark: 'a' }), { code: 'VOLUME_MISSING' });
  await work.check('db', { mustExist: true });
});

test('marks: a request that names another mark than the present one changes nothing', async (t) => {
  const engine = new FakeEngine(t);
  const { work } = engine.copies;
  engine.make('db', {});
  const results = await Promise.all([work.mark('db', 'a', ''), work.mark('db', 'b', ''), work.mark('db', '', 'b')]);
  assert.deepEqual(results, [{ mark: 'a' }, { mark: 'a' }, { mark: 'a' }]);
  assert.deepEqual(await work.mark('db', '', 'a'), { mark: '' });
});

test('marks: a node cannot tell if only the engine reaches the volume', () => {
  const volume = { Name: 'db', Driver: 'local', Mountpoint: '/no/such/db/_data', Labels: null, Options: null };
  assert.deepEqual(readMark(volume), {});
});

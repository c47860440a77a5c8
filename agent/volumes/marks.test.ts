import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { FakeEngine } from '../testing/volume-engine.js';
import { readMark } from './marks.js';

test('marks: a volume that was removed and made again is not the one with the mark', async (t) => {
  const engine = new FakeEngine(t);
  const { volumeGuard } = engine.copies;
  engine.make('db', { table: 'rows' });
  assert.deepEqual(await volumeGuard.mark('db', 'a'), { mark: 'a' });
  await volumeGuard.check('db', { mustExist: true, mark: 'a' });
  assert.deepEqual(engine.content('db'), ['table: rows']);

  await volumeGuard.engine.remove('db');
  assert.equal(await volumeGuard.mark('db', 'a'), undefined);
  engine.make('db', { table: 'other rows' });
  await assert.rejects(volumeGuard.check('db', { mustExist: true, mark: 'a' }), { code: 'VOLUME_MISSING' });
  await volumeGuard.check('db', { mustExist: true });
});

test('marks: a request that names another mark than the present one changes nothing', async (t) => {
  const engine = new FakeEngine(t);
  const { volumeGuard } = engine.copies;
  engine.make('db', {});
  const results = await Promise.all([
    volumeGuard.mark('db', 'a', ''),
    volumeGuard.mark('db', 'b', ''),
    volumeGuard.mark('db', '', 'b'),
  ]);
  assert.deepEqual(results, [{ mark: 'a' }, { mark: 'a' }, { mark: 'a' }]);
  assert.deepEqual(await volumeGuard.mark('db', '', 'a'), { mark: '' });
});

test('marks: a node cannot tell if only the engine reaches the volume', () => {
  const volume = { Name: 'db', Driver: 'local', Mountpoint: '/no/such/db/_data', Labels: null, Options: null };
  assert.deepEqual(readMark(volume), {});
});

const NOTICE = { node: 'h2', mark: 'b', since: '2026-01-02T03:04:05.000Z', settled_at: '' };

test('notices: a replaced copy keeps one until it is marked again', async (t) => {
  const engine = new FakeEngine(t);
  const { volumeGuard } = engine.copies;
  engine.make('db', { table: 'rows' });
  await volumeGuard.mark('db', 'a');
  assert.deepEqual(await volumeGuard.mark('db', 'a', 'a', NOTICE), { mark: 'a', notice: NOTICE });
  assert.deepEqual(await volumeGuard.mark('db', '', 'a', NOTICE), { mark: '', notice: NOTICE });
  assert.deepEqual(await volumeGuard.mark('db', 'a', 'a'), { mark: '', notice: NOTICE });
  assert.deepEqual(engine.content('db'), ['table: rows']);

  assert.deepEqual(await volumeGuard.mark('db', 'c'), { mark: 'c' });
  assert.deepEqual(await volumeGuard.mark('db', '', '', NOTICE), { mark: 'c' });
});

test('notices: a damaged one still counts, and one that cannot be written does not keep the mark', async (t) => {
  const engine = new FakeEngine(t);
  const { volumeGuard } = engine.copies;
  engine.make('db', {});
  const volume = (await volumeGuard.engine.findVolume('db'))!;
  const path = join(dirname(volume.Mountpoint), 'swarm-replaced');
  await volumeGuard.mark('db', 'a');
  await mkdir(`${path}.new`);
  await assert.rejects(volumeGuard.mark('db', '', 'a', NOTICE), { code: 'FILE_UNWRITABLE' });
  assert.deepEqual(readMark(volume), { mark: '' });

  await writeFile(path, '{"node":');
  assert.deepEqual(readMark(volume).notice, { node: '', mark: '', since: '', settled_at: '' });
});

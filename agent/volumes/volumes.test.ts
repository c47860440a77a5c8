import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test from 'node:test';
import { FakeEngine } from '../testing/volume-engine.js';
import { fillWithOddFiles, wholeOf } from '../testing/volume-files.js';
import { ensureReplaceable } from './adoption.js';

test('volumes: a copy contains everything that the volume does', { skip: process.getuid?.() !== 0 }, async (t) => {
  const engine = new FakeEngine(t);
  engine.make('db', {});
  const folder = engine.folder('db');
  await fillWithOddFiles(folder);
  assert.match(wholeOf(folder).toString('latin1'), /SCHILY.acl.access=.*SCHILY.xattr.security.capability=/s);
  await engine.receive('copy', Readable.from([await engine.send('db')]));
  assert.ok(wholeOf(engine.folder('copy')).equals(wholeOf(folder)));
  assert.ok(statSync(join(engine.folder('copy'), 'sparse')).blocks < 1000, 'holes are not filled');
  engine.make('empty', {});
  await engine.receive('copy2', Readable.from([await engine.send('empty')]));
  assert.deepEqual(engine.content('copy2'), []);
  assert.deepEqual([engine.volumes(), engine.containers.size], [['copy', 'copy2', 'db', 'empty'], 0]);
});

test(
  'volumes: archives contain the users of containers, even if the engine remaps them',
  { skip: process.getuid?.() !== 0 },
  async (t) => {
    const engine = new FakeEngine(t, '231072.100000');
    engine.make('db', { table: 'row' });
    chownSync(engine.folder('db'), 231_072, 100_000);
    chownSync(join(engine.folder('db'), 'table'), 231_072 + 999, 100_998);
    const list = execFileSync('tar', ['tvf', '-', '--numeric-owner'], { input: await engine.send('db') }).toString();
    assert.match(list, /^d\S+ 0\/0 .*\n-\S+ 999\/998 /);
  },
);

test('volumes: one on a device is not replaced, and the refusal has no value of its options', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('db', {});
  engine.driverOptions.set('db', { device: 'ana:hunter2@nas:/db' });
  const refusal = { code: 'VOLUME_ELSEWHERE', message: /^(?!.*hunter2)/ };
  await assert.rejects(engine.receive('db', Readable.from([]), { replace: true }), refusal);
  await assert.rejects(ensureReplaceable(engine.copies.volumeGuard.engine, 'db'), refusal);
});

test('volumes: the old data stays until the new data is complete, or if the client stops waiting', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('old', { table: 'old' });
  engine.make('new', { table: 'new' });
  const archive = await engine.send('new');
  const copy = (bytes: Buffer, options = {}) =>
    engine.receive('old', Readable.from([bytes]), { replace: true, ...options });
  await assert.rejects(copy(archive.subarray(0, 1024)), /the archive was cut short/);
  await assert.rejects(copy(archive, { isAwaited: () => false }), { code: 'CANCELLED' });
  await assert.rejects(engine.receive('old', Readable.from([archive])), /already exists on that node.*--replace/);
  const dying = async function* (): AsyncGenerator<Buffer> {
    yield archive.subarray(0, 1024);
    engine.running.set('old', ['psql']);
    await Promise.resolve();
    yield archive.subarray(1024);
  };
  await assert.rejects(engine.receive('old', Readable.from(dying()), { replace: true }), /containers: psql/);
  engine.running.clear();
  assert.deepEqual([engine.content('old'), engine.volumes()], [['table: old'], ['new', 'old']]);
  await copy(archive);
  assert.deepEqual([engine.content('old'), engine.volumes()], [['table: new'], ['new', 'old']]);
});

test('volumes: a name that no volume can have is refused before the archive is read', async (t) => {
  const engine = new FakeEngine(t);
  for (const name of ['a/b', '..', '-a', 'a b', 'a'.repeat(256)]) {
    const archive = Readable.from([Buffer.alloc(1024)]);
    await assert.rejects(engine.receive(name, archive), { code: 'INVALID_FIELD' });
    assert.deepEqual([archive.readableDidRead, engine.volumes()], [false, []]);
  }
});

test('volumes: of two copies to a new volume, the later one is refused', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('a', { table: 'a' });
  const archive = await engine.send('a');
  const first = engine.receive(
    'db',
    Readable.from(
      (async function* () {
        yield archive.subarray(0, 1024);
        await assert.rejects(engine.receive('db', Readable.from([archive])), { code: 'VOLUME_AWAITED' });
        yield archive.subarray(1024);
      })(),
    ),
  );
  await first;
  assert.deepEqual([engine.content('db'), engine.volumes()], [['table: a'], ['a', 'db']]);
  await engine.receive('db', Readable.from([archive]), { replace: true });
});

test('volumes: if a container starts at the last moment, the old data is kept, and the answer names both', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('db', { table: 'old' });
  engine.make('new', { table: 'new' });
  const archive = await engine.send('new');
  // The container was about to start when the engine listed the users of the volume.
  engine.running.get = () => (engine.content('db')[0] === 'table: new' ? ['db.1'] : []);
  const { late } = await engine.receive('db', Readable.from([archive]), { replace: true });
  assert.equal(late?.users, 'db.1');
  assert.deepEqual([engine.content('db'), engine.content(late.old)], [['table: new'], ['table: old']]);
});

for (const way of ['tar', 'the engine'])
  test(`volumes: if a container starts while ${way} reads its volume, the archive is useless and says so`, async (t) => {
    const engine = new FakeEngine(t);
    engine.make('db', { table: 'row' });
    if (way === 'the engine') engine.options.push('name=rootless');
    engine.containers.set = (id, labels) => {
      engine.running.set('db', ['db.1']);
      return Map.prototype.set.call(engine.containers, id, labels) as Map<string, Record<string, string>>;
    };
    const [useless, live] = [await engine.send('db'), await engine.send('db', true)];
    engine.options.length = 0;
    await assert.rejects(
      engine.receive('copy', Readable.from([useless])),
      /'db' is in use by the following containers: db.1/,
    );
    await engine.receive('copy', Readable.from([live]));
    assert.deepEqual(engine.content('copy'), ['table: row']);
  });

test('volumes: if a copy ended with the node, its remains are removed and the old data is restored', async (t) => {
  const engine = new FakeEngine(t);
  const labels = (half: string, target: string) => ({
    'com.docker.swarm.half-volume': half,
    'com.docker.swarm.copied-volume': target,
  });
  engine.make('half', { table: 'new' });
  engine.make('db', { table: 'old' });
  renameSync(engine.folder('db'), `${engine.folder('db')}.aside`); // between two steps of an exchange
  engine.make('half2', { table: 'new' });
  engine.make('made', {});
  engine.leave('c1', labels('half', 'db'));
  engine.leave('c2', labels('half2', 'made'));
  engine.leave('c3', labels('', ''));
  await engine.removeLeft();
  assert.deepEqual([engine.volumes(), engine.content('db'), engine.containers.size], [['db'], ['table: old'], 0]);
});

test('volumes: a task whose image has the labels of a copy is not taken for its remains', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('db', { table: 'row' });
  const ofImage = { 'com.docker.swarm.half-volume': 'db', 'com.docker.swarm.copied-volume': '' };
  engine.leave('c1', { ...ofImage, 'com.docker.swarm.task.id': 't1' });
  await engine.removeLeft();
  assert.deepEqual([engine.volumes(), engine.containers.size], [['db'], 1]);
});

test('volumes: if the engine fails while remains are removed, the next attempt finds them', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('db', { table: 'half' });
  engine.leave('c1', { 'com.docker.swarm.half-volume': 'db', 'com.docker.swarm.copied-volume': '' });
  const ask = engine.fetch.bind(engine);
  let isGone = false;
  engine.fetch = (method, url, question) => {
    isGone ||= method === 'DELETE' && url.startsWith('/volumes/');
    return isGone ? Promise.reject(new Error('the engine has gone')) : ask(method, url, question);
  };
  await engine.removeLeft();
  assert.deepEqual([engine.volumes(), engine.containers.size], [['db'], 1]);
  engine.fetch = ask;
  await engine.removeLeft();
  assert.deepEqual([engine.volumes(), engine.containers.size], [[], 0]);
});

test('volumes: after a power failure with the new data already in place, the next exchange works', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('half', {});
  engine.make('db', { table: 'old' });
  renameSync(engine.folder('db'), `${engine.folder('db')}.aside`);
  engine.make('db', { table: 'new' });
  engine.leave('c1', { 'com.docker.swarm.half-volume': 'half', 'com.docker.swarm.copied-volume': 'db' });
  await engine.removeLeft();
  assert.deepEqual([engine.volumes(), engine.content('db')], [['db'], ['table: new']]);
  assert.deepEqual(readdirSync(join(engine.folder('db'), '..')), ['_data']);
  await engine.receive('db', Readable.from([await engine.send('db')]), { replace: true });
  assert.deepEqual(engine.content('db'), ['table: new']);
});

test('volumes: the old data is restored if the disk fails after the exchange', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('db', { table: 'old' });
  engine.make('new', { table: 'new' });
  const archive = await engine.send('new');
  const programs = join(engine.root, 'programs');
  mkdirSync(programs);
  const script = '#!/bin/sh\ncase $2 in */db/_data) echo "Input/output error" >&2; exit 1;; esac\n';
  writeFileSync(join(programs, 'sync'), script, { mode: 0o755 });
  const { PATH = '' } = process.env;
  t.after(() => (process.env['PATH'] = PATH));
  process.env['PATH'] = `${programs}:${PATH}`;
  await assert.rejects(engine.receive('db', Readable.from([archive]), { replace: true }), /Input\/output error/);
  assert.deepEqual([engine.volumes(), engine.content('db')], [['db', 'new'], ['table: old']]);
});

test('volumes: one that must exist is refused if the engine lacks it, and is not created', async (t) => {
  const engine = new FakeEngine(t);
  engine.make('db', {});
  const { volumeGuard } = engine.copies;
  await volumeGuard.check('db', { mustExist: true });
  await volumeGuard.check('new');
  await assert.rejects(volumeGuard.check('pruned', { mustExist: true }), { code: 'VOLUME_MISSING' });
  assert.deepEqual(engine.volumes(), ['db']);
});

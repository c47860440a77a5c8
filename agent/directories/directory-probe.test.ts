import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { chmod, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { SimClock } from '../../lib/clock.js';
import { FileProbe } from './directory-probe.js';

/** Returns a time between the birth of all files so far and that of any later one, by the file system's clock. */
async function waitForNextFileTime(folder: string): Promise<number> {
  const readTime = async (): Promise<number> => {
    await chmod(folder, 0o700);
    return (await stat(folder)).ctimeMs;
  };
  const since = Math.ceil(await readTime()) + 1;
  while ((await readTime()) <= since + 1);
  return since;
}

/** The folder's name has characters that a shell would interpret. `since` is after its files were made. */
async function setUp(t: TestContext, files: string[], volume: Partial<EngineVolume> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'probe $(x) *-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const file of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), 'text');
  }
  for (const file of files)
    for (let path = join(folder, file); path !== tmpdir(); path = dirname(path)) utimesSync(path, 1, 1);
  const since = await waitForNextFileTime(folder);
  const clock = new SimClock();
  await clock.advance(Math.max(0, since - clock.now()));
  const findVolume = (name: string) =>
    Promise.resolve(name === 'data' ? ({ Driver: 'local', Mountpoint: folder, ...volume } as EngineVolume) : undefined);
  const probe = new FileProbe({ findVolume, seesEngineFiles: () => Promise.resolve(true), clock });
  const inspect = (location: object = {}, time = since) =>
    probe.inspect({ volume: 'data', path: '/', device: '', data_folder: '', ...location }, time);
  return { folder, inspect };
}

function addWithOldTimes(folder: string, name: string): void {
  writeFileSync(join(folder, name), 'text');
  for (const path of [join(folder, name), folder]) utimesSync(path, 1, 1);
}

test('directory probe: a changed, new or deleted file is a change, and a new mode is none', async (t) => {
  const changes: [(folder: string) => void, boolean][] = [
    [(folder) => chmodSync(join(folder, 'css/site.css'), 0o600), false],
    [(folder) => writeFileSync(join(folder, 'css/site.css'), 'other'), true],
    [(folder) => writeFileSync(join(folder, 'css/empty'), ''), true],
    [(folder) => rmSync(join(folder, 'css/site.css')), true],
    [(folder) => addWithOldTimes(folder, 'copied'), true],
  ];
  for (const [change, mayHaveChanged] of changes) {
    const { folder, inspect } = await setUp(t, ['css/site.css']);
    change(folder);
    for (const location of [{}, { volume: '', path: folder }, { volume: 'bound', device: folder }])
      assert.deepEqual(await inspect(location), { mayHaveChanged, database: '' });
  }
});

test('directory probe: a database is found in its usual or its chosen folder, and not further down', async (t) => {
  const find = async (file: string, data_folder = '') =>
    (await (await setUp(t, [file])).inspect({ data_folder })).database;
  assert.deepEqual(
    await Promise.all([find('PG_VERSION'), find('18/docker/PG_VERSION'), find('ibdata1'), find('data/WiredTiger')]),
    ['PostgreSQL', 'PostgreSQL', 'MySQL', 'MongoDB'],
  );
  assert.deepEqual(await Promise.all(['aria_log_control', 'node.lock', 'dump.rdb'].map((file) => find(file))), [
    'MySQL',
    'Elasticsearch',
    '',
  ]);
  assert.deepEqual([await find('v2/PG_VERSION', '/v2'), await find('shop/PG_VERSION')], ['PostgreSQL', '']);
});

test('directory probe: a SQLite file is found by its name and its content, but not in a cache', async (t) => {
  const find = async (file: string, content = 'SQLite format 3\0 and pages') => {
    const { folder, inspect } = await setUp(t, ['Thumbs.db', file]);
    writeFileSync(join(folder, file), content);
    return [(await inspect()).hasDatabaseFile, (await inspect({}, Number.MAX_SAFE_INTEGER)).hasDatabaseFile];
  };
  for (const file of ['database.sqlite', 'data/app.db']) assert.deepEqual(await find(file), [true, true], file);
  assert.deepEqual(await find('cache/pages.db'), [undefined, undefined]);
  assert.deepEqual(await find('upload.db', 'only a name'), [undefined, undefined]);
});

test('directory probe: what it cannot tell counts as changed', async (t) => {
  const { inspect } = await setUp(t, ['file']);
  const unknown = { mayHaveChanged: true, database: undefined };
  assert.deepEqual([await inspect({ volume: 'gone' }), await inspect({ path: '/gone' })], [unknown, unknown]);
  assert.equal((await inspect({}, Number.MAX_SAFE_INTEGER)).mayHaveChanged, true, 'the clock has gone back');
  assert.deepEqual(await (await setUp(t, ['file'], { Options: { type: 'nfs' } })).inspect(), unknown);
});

test('directory probe: a lookup of links that fails says nothing of the paths', async () => {
  const seesEngineFiles = () => Promise.reject(new Error('spawn sh EAGAIN'));
  const probe = new FileProbe({ findVolume: () => Promise.resolve(undefined), seesEngineFiles, clock: new SimClock() });
  assert.deepEqual(await probe.resolveLinks(['/srv/db']), new Map());
  assert.deepEqual(await probe.listUnresponsive(['/srv/db']), []);
});

/** Volumes with the files that real images bring, copy and write. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import type { AnonymousMount } from '../../proto/gen/swarm/v1/AnonymousMount.js';
import { makeTask } from '../../proto/objects.js';
import { scanContent, UNKNOWN_LIFETIME } from './anonymous-content.js';
import { AnonymousWriteWatcher, createAnonymousVolumeProbe, type AnonymousVolumeProbe } from './anonymous-watch.js';

const SQLITE = 'SQLite format 3\0 and its pages';
/** Seconds after the container's start at which files were modified. */
const [BUILT, AT_START, SOON, LATER] = [-86_400, 0.1, 5, 3600];
const START: Millis = Date.now() - 7200_000;

type Files = Record<string, number | [time: number, text: string]>;

function makeVolume(t: TestContext, files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'anonymous-content-'));
  t.after(() => rmSync(folder, { recursive: true }));
  addFiles(folder, files);
  return folder;
}

function addFiles(folder: string, files: Files): void {
  for (const [name, file] of Object.entries(files)) {
    const [time, text] = typeof file === 'number' ? [file, 'text'] : file;
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    utimesSync(path, START / 1000 + time, START / 1000 + time);
  }
}

/** All files were created after this start, as when an entrypoint copies them. */
const LIFETIME = { createdAt: START - 500, startedAt: START };

const WORDPRESS: Files = {
  'index.php': BUILT,
  'license.txt': BUILT,
  'wp-includes/images/media/video.png': BUILT,
  'wp-content/themes/twenty/fonts/a.woff2': BUILT,
  'wp-config.php': AT_START,
  '.htaccess': AT_START,
};
const MATOMO: Files = {
  'matomo.php': BUILT,
  'lang/en.json': BUILT,
  'tmp/templates_c/0a/page.php': LATER,
  'tmp/assets/merged.css': LATER,
};

const CASES: [name: string, target: string, files: Files, content: string | undefined][] = [
  ['nothing', '/srv', {}, undefined],
  ['WordPress', '/var/www/html', WORDPRESS, 'cache'],
  ['WordPress with cached pages', '/var/www/html', { ...WORDPRESS, 'wp-content/cache/a.gz': LATER }, 'cache'],
  ['WordPress with an upload', '/var/www/html', { ...WORDPRESS, 'wp-content/uploads/1/a.jpg': AT_START }, 'files'],
  ['WordPress with a plugin', '/var/www/html', { ...WORDPRESS, 'wp-content/plugins/shop/a.php': LATER }, 'files'],
  ['Matomo', '/var/www/html', MATOMO, 'cache'],
  ['Matomo after its installer', '/var/www/html', { ...MATOMO, 'config/config.ini.php': LATER }, 'files'],
  ['code that was copied without its times', '/app', { 'a.php': AT_START, 'logo.png': AT_START + 0.2 }, 'cache'],
  ['code and one cache file', '/var/www/html', { 'index.php': BUILT, 'page.cache': SOON }, 'cache'],
  ['code and a picture', '/var/www/html', { 'index.php': BUILT, 'pictures/a.jpg': SOON }, 'files'],
  [
    'Laravel',
    '/var/www',
    { 'a.php': BUILT, 'storage/framework/views/b.php': LATER, 'storage/logs/c.log': SOON },
    'cache',
  ],
  ['the JVM', '/tmp', { 'hsperfdata_root/1': AT_START, 'tomcat.8080/work/upload_1': LATER }, 'cache'],
  ['Rails', '/rails', { 'app.rb': BUILT, 'tmp/pids/server.pid': SOON, 'log/production.log': LATER }, 'cache'],
  ['Node.js', '/app/node_modules', { 'a/index.js': BUILT, '.vite/deps.json': LATER }, 'cache'],
  ['Next.js', '/app/.next', { 'server/app/page.rsc': LATER }, 'cache'],
  ['uploads', '/app/uploads', { 'index.html': BUILT, 'a.pdf': AT_START }, 'files'],
  ['files that were put there with their times', '/srv/papers', { 'a.pdf': BUILT }, 'files'],
  ['SQLite', '/app', { 'app.db': [SOON, SQLITE] }, 'store'],
  ['SQLite at a path for caches', '/tmp', { 'state/x': [SOON, SQLITE] }, 'store'],
  ['LevelDB', '/srv', { 'index/MANIFEST-000002': SOON }, 'store'],
  ['code and SQLite', '/app', { 'server.js': BUILT, 'app.db': [AT_START, SQLITE] }, 'store_with_code'],
  ['code and an unchanged SQLite file of the image', '/app', { 'a.js': BUILT, 'geo.db': [BUILT, SQLITE] }, 'cache'],
];

for (const [name, target, files, content] of CASES)
  test(`the content of an anonymous volume: ${name}`, async (t) => {
    assert.equal(await scanContent({ folder: makeVolume(t, files), target }, LIFETIME, () => false), content);
  });

test('the content of a volume with an unknown past includes what earlier tasks have written', async (t) => {
  const scan = (files: Files) =>
    scanContent({ folder: makeVolume(t, files), target: '/app' }, UNKNOWN_LIFETIME, () => false);
  assert.equal(await scan({ 'app.db': [BUILT, SQLITE] }), 'store');
  assert.equal(await scan({ ...WORDPRESS, 'wp-content/uploads/a.jpg': BUILT }), 'files');
  assert.equal(await scan({ ...WORDPRESS, 'wp-content/cache/a.gz': LATER }), 'cache');
});

test('in a volume with an unknown past, code that came long after its creation hides no earlier upload', async (t) => {
  const scan = (files: Files) =>
    scanContent({ folder: makeVolume(t, files), target: '/var/www/html' }, UNKNOWN_LIFETIME, () => false);
  const created = (Date.now() - START) / 1000;
  const upload = { 'sites/default/files/photo.jpg': created + LATER };
  assert.equal(await scan({ ...WORDPRESS, ...upload, 'sites/default/files/all.css': created + 2 * LATER }), 'files');
  assert.equal(await scan({ ...WORDPRESS, 'wp-content/plugins/shop/shop.php': created + LATER }), 'files');
  assert.equal(await scan({ ...WORDPRESS, 'wp-config.php': created + SOON }), 'cache');
});

/** Returns a function that lets the watcher scan for a while, and returns its reports since the last call. */
function watch(t: TestContext, folder: string, target: string, image: string, slot?: Partial<AnonymousMount>) {
  const clock = new SimClock(0);
  const volume = { name: 'a', folder, target };
  const onDisk = createAnonymousVolumeProbe({ find: () => Promise.resolve(undefined) });
  let scan: Promise<unknown> | undefined;
  const probe: AnonymousVolumeProbe = {
    inspect: () => Promise.resolve({ ...LIFETIME, anonymous: slot ? [] : [volume], adopted: slot ? [volume] : [] }),
    findContent: (...args) => (scan = onDisk.findContent(...args)),
  };
  const task = makeTask({
    spec: { container_spec: { image } },
    anonymous_volumes: slot ? [{ ...volume, ...slot }] : [],
  });
  const reports: unknown[] = [];
  const onWritten = ([first]: AnonymousMount[]): void => void reports.push(first?.content);
  const watcher = new AnonymousWriteWatcher(
    { probe, clock, log: silentLog },
    { getTask: () => task, written: [], onWritten },
  );
  watcher.start('id');
  t.after(() => watcher.stop());
  return async (): Promise<unknown[]> => {
    await clock.advance(scan ? limits.seed_watch_ms : limits.seed_watch_ms / 5);
    await scan;
    await clock.advance(0);
    return reports.splice(0);
  };
}

test('a cache becomes a store when a database appears in it, and a passing file makes it no data', async (t) => {
  const folder = makeVolume(t, { 'cache/page': SOON });
  const next = watch(t, folder, '/app', 'app:1');
  assert.deepEqual(await next(), ['cache']);
  addFiles(folder, { 'export.csv': LATER });
  assert.deepEqual(await next(), []);
  rmSync(join(folder, 'export.csv'));
  assert.deepEqual(await next(), []);
  addFiles(folder, { 'app.db': [LATER, SQLITE] });
  assert.deepEqual(await next(), ['store']);
});

test('Redis has a snapshot from its start, and a store once it has an append-only file', async (t) => {
  const folder = makeVolume(t, {});
  const next = watch(t, folder, '/data', 'redis:7');
  assert.deepEqual(await next(), ['snapshot']);
  addFiles(folder, { 'dump.rdb': SOON });
  assert.deepEqual(await next(), []);
  addFiles(folder, { 'appendonlydir/a.aof': SOON });
  assert.deepEqual(await next(), ['store']);
});

test("an earlier task's uploads still count, and a volume of 0.25.0 is reported until the managers know it", async (t) => {
  assert.deepEqual(await watch(t, makeVolume(t, {}), '/app', 'app:1', { content: 'files' })(), ['files']);
  const next = watch(t, makeVolume(t, { 'app.db': [BUILT, SQLITE] }), '/app', 'app:1', {});
  await next();
  assert.deepEqual(await next(), ['store']);
});

// Tier: promises
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import { FakeEngine } from '../testing/volume-engine.js';
import { withoutSync } from '../testing/volume-files.js';

withoutSync(process.env);

type Data = 'old' | 'new';

/**
 * All requests of `swarm volume cp --replace` to an engine whose volumes only it can reach. If the power fails before
 * or during a request, the next start leaves this data in the volume "db". "During" means that the engine has done half
 * of the request, or all without an answer. The moment after a request is the one before the next.
 */
const STEPS: readonly [request: string, before: Data, during: Data][] = [
  // Looks for what earlier copies have left, and whether the volume may be replaced.
  ['GET /containers/json com.docker.swarm.half-volume', 'old', 'old'],
  ['GET /volumes com.docker.swarm.unfilled-volume', 'old', 'old'],
  ['GET /volumes/db', 'old', 'old'],
  ['GET /containers/json db', 'old', 'old'],
  // Fills the new volume "copy", which its placeholder mounts and calls useless.
  ['POST /images/create', 'old', 'old'],
  ['POST /containers/create copy', 'old', 'old'],
  ['POST /volumes/create copy', 'old', 'old'],
  ['GET /info', 'old', 'old'],
  ['PUT archive to /volume of copy', 'old', 'old'],
  ['PUT archive to / of copy', 'old', 'old'],
  ['GET /volumes/db', 'old', 'old'],
  ['GET /containers/json db', 'old', 'old'],
  ['GET /containers/json db', 'old', 'old'],
  // The new name of holder1 calls the copy complete. From here on, each start fills "db" again.
  ['POST /containers/holder1/rename', 'old', 'new'],
  ['GET /containers/json db', 'new', 'new'],
  ['DELETE /volumes/db', 'new', 'new'],
  ['POST /volumes/create db', 'new', 'new'],
  ['POST /containers/create db', 'new', 'new'],
  ['GET archive of copy', 'new', 'new'],
  ['PUT archive to /volume of db', 'new', 'new'],
  ['PUT archive to / of db', 'new', 'new'],
  ['DELETE /containers/holder2', 'new', 'new'],
  ['GET /containers/json db', 'new', 'new'],
  // The copy is useless again. holder3 says so while holder1 no longer does.
  ['POST /containers/holder1/rename', 'new', 'new'],
  ['POST /containers/create', 'new', 'new'],
  ['DELETE /containers/holder1', 'new', 'new'],
  ['DELETE /volumes/copy', 'new', 'new'],
  ['DELETE /containers/holder3', 'new', 'new'],
  ['DELETE /images/i1', 'new', 'new'],
  ['GET /volumes/db', 'new', 'new'],
];
const FIRST_LOSS = STEPS.findIndex(([request]) => request === 'DELETE /volumes/db');

const files = (data: string) => ({ index: data, table: data });
const content = (data: string): string[] => [`index: ${data}`, `table: ${data}`];

function archiveOf(t: TestContext, data: string): Buffer {
  const folder = mkdtempSync(join(tmpdir(), 'volume-work-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [file, text] of Object.entries(files(data))) writeFileSync(join(folder, file), text);
  return execFileSync('tar', ['c', '-C', folder, '.']);
}

/** Replaces the volume "db" while the engine has this failure. Returns the error of the copy. */
async function copied(
  t: TestContext,
  archive: Buffer,
  { way = 'the engine', ...failure }: Partial<FakeEngine['failure']> & { way?: string } = {},
) {
  const engine = new FakeEngine(t);
  if (way === 'the engine') engine.options.push('name=rootless');
  engine.make('db', files('old'));
  Object.assign(engine.failure, failure);
  const [result] = await Promise.allSettled([engine.receive('db', Readable.from([archive]), { replace: true })]);
  return { engine, error: result.status === 'rejected' ? (result.reason as Error) : undefined };
}

/** Starts the engine and swarmd. Returns what swarmd logs as errors. */
async function restart(engine: FakeEngine, failure: Partial<FakeEngine['failure']> = {}): Promise<string[]> {
  engine.requests.length = 0;
  Object.assign(engine.failure, { after: Infinity, outage: Infinity, isTorn: false }, failure);
  const errors: string[] = [];
  const log = { ...silentLog, info: () => undefined, error: (line: unknown) => void errors.push(String(line)) };
  engine.newSwarmd({ log });
  await engine.removeLeft();
  return errors;
}

const stateOf = (engine: FakeEngine) => ({
  volumes: engine.volumes(),
  db: engine.volumes().includes('db') ? engine.content('db') : [],
  containers: engine.containers.size,
});
const whole = (data: string) => ({ volumes: ['db'], db: content(data), containers: 0 });

/** Returns the volume that the error of a copy names. */
const copyIn = (error: Error | undefined): string => /copy-\w+/.exec(error?.message ?? '')?.[0] ?? '';

test('volumes: whenever the power fails during a copy through the engine, the next start leaves all old data or all new', async (t) => {
  const archive = archiveOf(t, 'new');
  const { engine } = await copied(t, archive);
  assert.deepEqual(
    engine.requests,
    STEPS.map(([request]) => request),
  );
  for (const [after, [request, ...data]] of STEPS.entries())
    for (const isTorn of [false, true]) {
      const { engine } = await copied(t, archive, { after, isTorn });
      assert.deepEqual(await restart(engine), []);
      const where = `${isTorn ? 'during' : 'before'} ${request} (${after})`;
      assert.deepEqual(stateOf(engine), whole(data[Number(isTorn)] ?? ''), where);
    }
});

test('volumes: the power can fail again whenever a start finishes a copy', async (t) => {
  const archive = archiveOf(t, 'new');
  for (let after = 0, isDone = false; !isDone; after++)
    for (const isTorn of [false, true]) {
      const { engine } = await copied(t, archive, { after: FIRST_LOSS, isTorn: true });
      const [result] = await Promise.allSettled([restart(engine, { after, isTorn })]);
      isDone = result.status === 'fulfilled' && engine.requests.length <= after;
      assert.deepEqual(await restart(engine), []);
      assert.deepEqual(stateOf(engine), whole('new'), `${isTorn ? 'during' : 'before'} request ${after}`);
    }
});

test('volumes: if the engine fails for a moment, no start finds half of the data in the volume', async (t) => {
  const archive = archiveOf(t, 'new');
  for (let after = FIRST_LOSS; after < STEPS.length; after++)
    for (const outage of [1, 2, 3, 4]) {
      const { engine, error } = await copied(t, archive, { after, outage, isTorn: true });
      const where = `${outage} requests from ${STEPS[after]?.[0]}`;
      assert.deepEqual(await restart(engine), [], where);
      if (engine.volumes().includes('db')) assert.deepEqual(engine.content('db'), content('new'), where);
      else assert.deepEqual(engine.content(copyIn(error)), content('new'), where);
    }
});

test('volumes: whenever the power fails during a copy by tar, the next start leaves all old data or all new', async (t) => {
  const archive = archiveOf(t, 'new');
  const { engine } = await copied(t, archive, { way: 'tar' });
  const results: string[] = [];
  for (const [after, request] of engine.requests.entries())
    for (const isTorn of [false, true]) {
      const { engine } = await copied(t, archive, { way: 'tar', after, isTorn });
      await restart(engine);
      const [file = ''] = engine.content('db');
      const data = file.replace('index: ', '');
      assert.deepEqual(stateOf(engine), whole(data), `${isTorn ? 'during' : 'before'} ${request}`);
      results.push(data);
    }
  assert.deepEqual([...new Set(results)], ['old', 'new']);
  assert.deepEqual(results, results.toSorted().reverse(), 'no old data after new');
});

/** Stops the engine before it reads the new data from its first volume. `reached` resolves when it gets there. */
function pausedAtRefill(engine: FakeEngine) {
  const open = engine.open.bind(engine);
  const { promise: gone, resolve: go } = Promise.withResolvers<void>();
  const reached = new Promise<void>((resolve) => {
    engine.open = async (...question) => {
      resolve();
      await gone;
      return open(...question);
    };
  });
  return { reached, go };
}

for (const when of ['a copy', 'the start after a copy'])
  test(`volumes: while ${when} fills a volume again, tasks and copies wait for this volume only`, async (t) => {
    const archive = archiveOf(t, 'new');
    const isLeft = when !== 'a copy';
    const { engine } = await copied(t, archive, { after: isLeft ? FIRST_LOSS : 0, isTorn: true });
    engine.failure.after = Infinity;
    engine.make('other', files('old'));
    const { reached, go } = pausedAtRefill(engine);
    const { volumeGuard } = engine.newSwarmd();
    const copy = isLeft
      ? volumeGuard.removeLeftovers()
      : engine.receive('db', Readable.from([archive]), { replace: true });
    await reached;
    if (isLeft) await copy; // the start does not wait for the data
    await volumeGuard.removeLeftovers(); // as after a restart of the engine
    const awaited = { code: 'VOLUME_AWAITED' };
    await assert.rejects(volumeGuard.check('db'), awaited);
    await assert.rejects(engine.send('db', true), awaited);
    await assert.rejects(engine.receive('db', Readable.from([archive]), { replace: true }), awaited);
    await volumeGuard.check('other');
    go();
    await Promise.all([copy, volumeGuard.recoveryDone]);
    await volumeGuard.check('db');
    assert.deepEqual(stateOf(engine), { ...whole('new'), volumes: ['db', 'other'] });
  });

test('volumes: a copy succeeds although a task that waits for the volume already has a container', async (t) => {
  const archive = archiveOf(t, 'new');
  const { engine } = await copied(t, archive, { after: 0 });
  engine.failure.after = Infinity;
  const { reached, go } = pausedAtRefill(engine);
  const copy = engine.receive('db', Readable.from([archive]), { replace: true });
  await reached;
  engine.leave('db.1', { 'com.docker.swarm.task.id': 't1' });
  engine.mounts.set('db.1', 'db');
  go();
  await copy;
  assert.deepEqual(stateOf(engine), { ...whole('new'), containers: 1 });
});

test('volumes: a copy that is closed leaves the rest to its successor', async (t) => {
  const archive = archiveOf(t, 'new');
  const { engine } = await copied(t, archive, { after: 0 });
  engine.failure.after = Infinity;
  const { reached, go } = pausedAtRefill(engine);
  const copy = engine.receive('db', Readable.from([archive]), { replace: true });
  await reached;
  engine.copies.close();
  engine.newSwarmd();
  await engine.copies.volumeGuard.removeLeftovers();
  go();
  const [closed] = await Promise.allSettled([copy, engine.copies.volumeGuard.recoveryDone]);
  assert.equal(closed.status, 'rejected');
  assert.deepEqual(stateOf(engine), whole('new'));
});

test('volumes: a volume is not sent if a copy has removed its data since the request', async (t) => {
  const archive = archiveOf(t, 'new');
  const { engine } = await copied(t, archive, { after: 0 });
  engine.failure.after = Infinity;
  const { reached, go } = pausedAtRefill(engine);
  let copy: Promise<unknown> | undefined;
  const ask = engine.fetch.bind(engine);
  engine.fetch = async (method, url, question) => {
    if (url.startsWith('/containers/create') && !copy) {
      copy = engine.receive('db', Readable.from([archive]), { replace: true });
      await reached;
    }
    return ask(method, url, question);
  };
  await assert.rejects(engine.send('db'), { code: 'VOLUME_AWAITED' });
  go();
  await copy;
  assert.deepEqual(stateOf(engine), whole('new'));
});

test('volumes: if only the engine is restarted during a copy, tasks wait until the volume has all data', async (t) => {
  const archive = archiveOf(t, 'new');
  for (const [after, [request]] of STEPS.entries()) {
    const { engine } = await copied(t, archive, { after, isTorn: true });
    engine.failure.after = Infinity;
    const { volumeGuard } = engine.copies;
    const [asked] = await Promise.allSettled([volumeGuard.check('db')]); // a task wants to start
    await volumeGuard.recoveryDone;
    if (asked.status === 'rejected') await volumeGuard.check('db');
    const [file = ''] = engine.content('db');
    assert.deepEqual(engine.content('db'), content(file.replace('index: ', '')), request);
  }
});

/** Makes an engine refuse to create this volume. Returns a function that ends this. */
function withoutRoomFor(engine: FakeEngine, volume: string): () => void {
  const ask = engine.fetch.bind(engine);
  engine.fetch = async (method, url, question) => {
    const isRefused = url === '/volumes/create' && JSON.stringify(question?.body ?? {}).includes(`"Name":"${volume}"`);
    if (!isRefused) return ask(method, url, question);
    return { status: 500, rawHeaders: [], bytes: Buffer.from('{"message":"no space left on device"}') };
  };
  return () => (engine.fetch = ask);
}

for (const when of ['a copy', 'the start after a copy'])
  test(`volumes: if ${when} cannot fill its volume, tasks wait, and "volume cp" brings the data back`, async (t) => {
    const archive = archiveOf(t, 'new');
    const { engine } = await copied(t, archive, { after: when === 'a copy' ? 0 : FIRST_LOSS, isTorn: true });
    const makeRoom = withoutRoomFor(engine, 'db');
    let errors = await restart(engine);
    if (when === 'a copy') {
      const log = { ...silentLog, error: (line: unknown) => void (errors = [String(line)]) };
      engine.newSwarmd({ log });
      const copy = engine.receive('db', Readable.from([archive]), { replace: true });
      await assert.rejects(copy, { code: 'VOLUME_NOT_FILLED' });
    }
    const [copy = '', ...marks] = engine.volumes();
    const lacking = `a copy into the volume db did not finish: .*: no space left on device. The complete data is in the volume ${copy}. Run "swarm volume cp --replace NODE:${copy} NODE:db" `;
    assert.match(errors.join(), new RegExp(`^${lacking}`));
    assert.deepEqual([marks, engine.content(copy), engine.containers.size], [['db.unfilled'], content('new'), 0]);
    makeRoom();
    for (const isStarted of [false, true]) {
      if (isStarted) assert.deepEqual(await restart(engine), []);
      await assert.rejects(engine.copies.volumeGuard.check('db'), { code: 'VOLUME_UNFILLED', message: errors[0] });
      await assert.rejects(engine.send('db'), { code: 'VOLUME_UNFILLED' });
    }
    const cut = Readable.from([archive.subarray(0, 1024)]);
    await assert.rejects(engine.receive('db', cut), /damaged or incomplete/);
    await assert.rejects(engine.copies.volumeGuard.check('db'), { code: 'VOLUME_UNFILLED' });
    await engine.receive('db', Readable.from([await engine.send(copy)]), { replace: true });
    await engine.copies.volumeGuard.check('db');
    assert.deepEqual(stateOf(engine), { ...whole('new'), volumes: [copy, 'db'] });
  });

test('volumes: tasks may use a volume without its data once somebody has removed the mark', async (t) => {
  const { engine } = await copied(t, archiveOf(t, 'new'), { after: FIRST_LOSS, isTorn: true });
  withoutRoomFor(engine, 'db');
  await restart(engine);
  await engine.fetch('DELETE', '/volumes/db.unfilled');
  await engine.copies.volumeGuard.check('db');
  assert.deepEqual(await restart(engine), []);
  await engine.copies.volumeGuard.check('db');
});

test('volumes: if there is no room for the mark either, tasks wait until a later attempt succeeds', async (t) => {
  const { engine } = await copied(t, archiveOf(t, 'new'), { after: FIRST_LOSS, isTorn: true });
  const makeRoom = [withoutRoomFor(engine, 'db'), withoutRoomFor(engine, 'db.unfilled')];
  await restart(engine);
  await assert.rejects(engine.copies.volumeGuard.check('db'), { code: 'VOLUME_AWAITED' });
  await engine.copies.volumeGuard.recoveryDone;
  for (const make of makeRoom.reverse()) make();
  await assert.rejects(engine.copies.volumeGuard.check('db'), { code: 'VOLUME_AWAITED' }); // this begins the attempt
  await engine.copies.volumeGuard.recoveryDone;
  await engine.copies.volumeGuard.check('db');
  assert.deepEqual(stateOf(engine), whole('new'));
});

test('volumes: a start does not replace a volume that a container uses', async (t) => {
  const { engine } = await copied(t, archiveOf(t, 'new'), { after: FIRST_LOSS, isTorn: true });
  const [copy = ''] = engine.volumes();
  engine.make('db', files('later'));
  engine.running.set('db', ['psql']);
  const [line = ''] = await restart(engine);
  assert.match(
    line,
    /^a copy into the volume db did not finish: volume 'db' is in use by the following containers: psql\. /,
  );
  assert.deepEqual([engine.content('db'), engine.content(copy)], [content('later'), content('new')]);
  await assert.rejects(engine.copies.volumeGuard.check('db'), { code: 'VOLUME_UNFILLED' });

  engine.running.clear();
  engine.leave('db.1', { 'com.docker.swarm.task.id': 't1' });
  engine.mounts.set('db.1', 'db');
  engine.ended.add('db.1'); // only kept for its logs
  const cut = Readable.from([(await engine.send(copy)).subarray(0, 1024)]);
  await assert.rejects(engine.receive('db', cut, { replace: true }), /damaged or incomplete/);
  assert.deepEqual(engine.content('db'), content('later'), 'it stays until all of the new data has arrived');
  await engine.receive('db', Readable.from([await engine.send(copy)]), { replace: true });
  assert.deepEqual(engine.content('db'), content('new'));
  await engine.copies.volumeGuard.check('db');
});

test('volumes: if the disk does not answer, the copy fails with the reason, and others can begin', async (t) => {
  const archive = archiveOf(t, 'new');
  const { engine } = await copied(t, archive, { after: 0 });
  engine.failure.after = Infinity;
  const folder = mkdtempSync(join(tmpdir(), 'slow-sync-'));
  writeFileSync(join(folder, 'sync'), '#!/bin/sh\nexec sleep 1000\n', { mode: 0o755 });
  const { PATH = '' } = process.env;
  t.after(() => {
    process.env['PATH'] = PATH;
    rmSync(folder, { recursive: true });
  });
  process.env['PATH'] = `${folder}:${PATH}`;
  const clock = new SystemClock();
  const after = clock.after.bind(clock);
  clock.after = (ms, fn) => after(ms === limits.disk_flush_ms ? 0 : ms, fn);
  engine.newSwarmd({ clock });
  const copy = () => engine.receive('db', Readable.from([archive]), { replace: true });
  await assert.rejects(copy(), /sync has not finished within 60 minutes\. Check the disks and the network mounts/);
  assert.deepEqual(stateOf(engine), whole('old'));
  process.env['PATH'] = PATH;
  clock.after = after;
  await copy();
  assert.deepEqual(stateOf(engine), whole('new'));
});

test('volumes: if a container starts while its volume is filled, the copy is kept, and the error names it', async (t) => {
  const engine = new FakeEngine(t);
  engine.options.push('name=rootless');
  const open = engine.open.bind(engine);
  engine.open = (...question) => {
    engine.running.set('db', ['db.1']);
    return open(...question);
  };
  const error = await engine.receive('db', Readable.from([archiveOf(t, 'new')])).then(
    () => undefined,
    (reason: unknown) => reason as Error,
  );
  assert.match(
    error?.message ?? '',
    /in use by the following containers: db\.1\. All of the new data is in the volume/,
  );
  assert.deepEqual([engine.content(copyIn(error)), engine.containers.size], [content('new'), 0]);
});

test('volumes: a container that cannot be removed does not keep other volumes from their data', async (t) => {
  const { engine } = await copied(t, archiveOf(t, 'new'), { after: FIRST_LOSS, isTorn: true });
  engine.leave('stuck', { 'com.docker.swarm.half-volume': '' });
  const ask = engine.fetch.bind(engine);
  engine.fetch = async (method, url, question) => {
    if (method !== 'DELETE' || !url.includes('/stuck')) return ask(method, url, question);
    return { status: 500, rawHeaders: [], bytes: Buffer.from('{"message":"device or resource busy"}') };
  };
  assert.deepEqual(await restart(engine), []);
  assert.deepEqual(engine.content('db'), content('new'));
});

import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SERVICE_NAME_LABEL, TASK_LABEL } from '../../engine/labels.js';
import { formatRfc3339, SimClock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import { makeTask } from '../../proto/objects.js';
import { VolumeRetainer } from './retained-volumes.js';

const HOUR: Millis = 3600_000;

interface Ended {
  /** What it does in its volumes, by their targets. Each has the file "default" from the image. */
  work: Record<string, (folder: string) => void>;
  life?: Millis;
  labels?: Record<string, string>;
  /** A volume that it mounts by name. */
  adopts?: string;
  /** Whether that is a cache of its predecessor. */
  isReused?: boolean;
}

const nothing = (): void => undefined;
const writes = (folder: string): void => writeFileSync(join(folder, 'row'), 'data');

/** An engine whose volumes are real folders. The virtual time is ahead of all files, unless a task has touched them. */
async function node(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'kept-volumes-'));
  const clock = new SimClock(Date.now() + HOUR);
  const disk = { size: 100, free: 50 };
  const folderOf = (name: string): string => join(root, name, '_data');
  const names = (): string[] => readdirSync(root).sort();
  const removeVolume = (name: string): void => rmSync(join(root, name), { recursive: true, force: true });
  let container: object | undefined;
  let made = 0;
  const engine = {
    client: { find: <Answer>() => Promise.resolve(container as Answer) },
    listContainers: () => Promise.resolve([]),
    listLocalVolumes: () =>
      Promise.resolve(
        names().map((Name) => ({ Name, Mountpoint: folderOf(Name), Driver: 'local', Labels: null, Options: null })),
      ),
    removeUnused: (name: string) => Promise.resolve(removeVolume(name)),
  };
  const start = (): VolumeRetainer => new VolumeRetainer({ engine, disk: () => disk, clock, log: silentLog });
  const kept = start();
  t.after(() => {
    kept.close();
    rmSync(root, { recursive: true });
  });

  /** Runs a task and removes its container. Returns the names of its volumes. */
  async function run({ work, life = 1000, labels = {}, adopts, isReused }: Ended): Promise<string[]> {
    const reused_volumes = adopts && isReused ? [{ name: adopts, target: '/tmp' }] : [];
    const startedAt = clock.now();
    const own = Object.entries(work).map(([Destination, act]) => {
      const Name = String(++made).padStart(64, '0');
      const Source = folderOf(Name);
      mkdirSync(Source, { recursive: true });
      writeFileSync(join(Source, 'default'), 'from the image');
      act(Source);
      for (const file of readdirSync(Source).filter((name) => name !== 'default'))
        utimesSync(join(Source, file), new Date(), new Date(startedAt + 1));
      return { Name, Source, Destination };
    });
    const named = adopts === undefined ? [] : [{ Name: adopts, Source: folderOf(adopts), Destination: '/old' }];
    await clock.advance(life);
    container = {
      Name: '/db.1.task',
      Created: formatRfc3339(startedAt - 100),
      State: { Running: false, StartedAt: formatRfc3339(startedAt), FinishedAt: formatRfc3339(clock.now()) },
      Config: { Labels: { [TASK_LABEL]: 'task', [SERVICE_NAME_LABEL]: 'db' } },
      HostConfig: { Mounts: named.map(({ Name }) => ({ Source: Name })) },
      Mounts: [...own, ...named].map((mount) => ({ ...mount, Type: 'volume', Driver: 'local' })),
    };
    await kept.withRetention('id', makeTask({ service_labels: labels, reused_volumes }), ({ keepVolumes }) => {
      if (!keepVolumes) for (const { Name } of own) removeVolume(Name);
      return Promise.resolve();
    });
    await kept.sweep();
    return own.map(({ Name }) => Name);
  }
  return { run, names, clock, disk, kept, start, folderOf };
}

test('only a volume that the task has written to outlasts its container', async (t) => {
  const { run, names } = await node(t);
  const [written] = await run({
    labels: { 'swarm.cache-volumes': '/other, /cache/' },
    work: {
      '/data': writes,
      '/cache': writes,
      '/untouched': nothing,
      '/owned': (folder) => chmodSync(join(folder, 'default'), 0o600),
      '/mount-point': (folder) => writeFileSync(join(folder, 'app.conf'), ''),
    },
  });
  assert.deepEqual(names(), [written]);
  await run({ work: { '/data': nothing } });
  assert.deepEqual(names(), [written]);
});

test('a volume with a mark outlasts its container and its retention, even on a full disk', async (t) => {
  const { run, names, clock, disk, kept, folderOf } = await node(t);
  const mark = (folder: string): void => writeFileSync(join(folder, '..', 'swarm-mark'), 'm\n');
  const [early = ''] = await run({ work: { '/data': mark, '/untouched': nothing } });
  const [late = ''] = await run({ work: { '/data': writes } });
  mark(folderOf(late));
  disk.free = 0;
  await clock.advance(limits.anonymous_kept_ms);
  await kept.sweep();
  assert.deepEqual(names(), [early, late]);
});

test('it is removed when its time is over, also after a restart of swarmd', async (t) => {
  const { run, names, clock, kept, start } = await node(t);
  const written = await run({ work: { '/data': writes } });
  kept.close();
  const sweepAfter = async (time: Millis): Promise<void> => {
    await clock.advance(time);
    const next = start();
    await next.sweep();
    next.close();
  };
  await sweepAfter(limits.anonymous_kept_ms - HOUR);
  assert.deepEqual(names(), written);
  await sweepAfter(HOUR);
  assert.deepEqual(names(), []);
});

test('a crash loop leaves few volumes, and does not displace that of the task before it', async (t) => {
  const { run, names } = await node(t);
  const [precious = ''] = await run({ work: { '/data': writes }, life: HOUR });
  let latest = '';
  for (let crash = 0; crash < 10; crash++) [latest = ''] = await run({ work: { '/data': writes } });
  assert.equal(names().length, limits.anonymous_kept_per_slot_max);
  assert.ok(names().includes(precious) && names().includes(latest));
});

test("a nearly full disk costs the kept volumes, but not others' anonymous ones", async (t) => {
  const { run, names, disk, kept, folderOf } = await node(t);
  const foreign = 'f'.repeat(64);
  mkdirSync(folderOf(foreign), { recursive: true });
  await run({ work: { '/data': writes } });
  disk.free = 9;
  await kept.sweep();
  assert.deepEqual(names(), [foreign]);
});

test('a kept volume that a task has mounted by its name is never removed', async (t) => {
  const { run, names, clock, kept } = await node(t);
  const [adopts = ''] = await run({ work: { '/data': writes } });
  await run({ work: {}, adopts });
  await clock.advance(2 * limits.anonymous_kept_ms);
  await kept.sweep();
  assert.deepEqual(names(), [adopts]);
});

test("a reused cache is retained from its last task's end on", async (t) => {
  const { run, names, clock, kept } = await node(t);
  const [adopts = ''] = await run({ work: { '/tmp': writes } });
  await run({ work: {}, adopts, isReused: true, life: limits.anonymous_kept_ms - HOUR });
  await clock.advance(2 * HOUR);
  await kept.sweep();
  assert.deepEqual(names(), [adopts]);
  await clock.advance(limits.anonymous_kept_ms);
  await kept.sweep();
  assert.deepEqual(names(), []);
});

test('a volume with a damaged record stays, and the others are still removed', async (t) => {
  const { run, names, clock, kept, folderOf } = await node(t);
  const damages = ['{"slot":\n', '{}\n', 'null\n', '{"isWanted":true}\n'];
  const damaged = await run({ work: Object.fromEntries(damages.map((_, at) => [`/data${at}`, writes])) });
  await run({ work: { '/other': writes } });
  for (const [at, name] of damaged.entries()) writeFileSync(join(folderOf(name), '../swarm-kept'), damages[at] ?? '');
  await clock.advance(limits.anonymous_kept_ms + HOUR);
  await kept.sweep();
  assert.deepEqual(names(), damaged);
});

test('a damaged record does not make a container take its volumes with it', async (t) => {
  const { run, names } = await node(t);
  const damage = (folder: string): void => writeFileSync(join(folder, '../swarm-kept'), '{"slot":\n');
  const volumes = await run({ work: { '/shared': damage, '/data': writes } });
  assert.deepEqual(names(), volumes);
});

// Tier: promises
/** The two rules, on a real folder: what a task has written stays, and an edit arrives or is named. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import * as fc from 'fast-check';
import { SystemClock } from '../../lib/clock.js';
import { SystemRandom } from '../../lib/random.js';
import { readFileset, type Fileset } from '../../model/project/fileset.js';
import { filesetOf, type Tree } from '../../model/project/testing/filesets.js';
import type { NodeCallContext } from '../server/calls.js';
import { writeMark } from '../volumes/marks.js';
import { createSurveyHandlers } from '../volumes/survey.js';
import type { VolumeGuard } from '../volumes/volume-guard.js';
import { SeededVolumeManager, type VolumeSeed } from './seeded-volumes.js';

const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
/** Each first fill flushes its whole file system. */
const FAST_DISK = fs.existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

function treeOf(top: string, folder = ''): Record<string, string> {
  const entries = fs.readdirSync(join(top, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return Object.entries(treeOf(top, path));
    const place = join(top, path);
    return [[path, entry.isSymbolicLink() ? `-> ${fs.readlinkSync(place)}` : fs.readFileSync(place, 'utf8')] as const];
  });
  return Object.fromEntries(entries);
}

function rig(t: TestContext) {
  const outside = fs.mkdtempSync(join(FAST_DISK, 'swarm-seed-'));
  t.after(() => fs.rmSync(outside, { recursive: true, force: true }));
  const top = join(outside, '_data');
  fs.mkdirSync(top);
  const volume = { Name: 'v', Driver: 'local', Mountpoint: top, Labels: null, Options: null };
  const marks: string[] = [];
  const work = {
    engine: { findVolume: () => Promise.resolve(volume) },
    mark: (_: string, mark: string, replaces?: string) => {
      marks.push(mark);
      return writeMark(volume, mark, replaces);
    },
  } as object as VolumeGuard;
  const volumes = new SeededVolumeManager(work, { clock: new SystemClock(), random: new SystemRandom() });
  const context = {} as NodeCallContext;
  const seedOf = (tree: Tree): VolumeSeed => {
    const { digest, pack } = filesetOf(tree);
    return { digest, isData: false, isFirst: false, time: undefined, read: (use) => readFileset(pack(), digest, use) };
  };
  return {
    ...{ top, outside, marks, volumes, volume, seedOf, context },
    survey: createSurveyHandlers(work, new SystemClock(), (found) => volumes.isWritten(found)),
    files: () => treeOf(top),
    isWritten: () => volumes.isWritten(volume),
    /** As a task does. */
    write: (path: string, text: string) => {
      fs.mkdirSync(dirname(join(top, path)), { recursive: true });
      fs.writeFileSync(join(top, path), text);
    },
    /** Returns the conflicts that the plan has named. */
    deploy: async (tree: Tree): Promise<string[]> => {
      const { conflicts } = await volumes.calls['project-merge-preview'](
        { name: 'v', manifest: filesetOf(tree).text },
        context,
      );
      await volumes.reserve(volume, seedOf(tree));
      await volumes.merge(volume, seedOf(tree), { getOwner: () => Promise.resolve(owner) });
      return conflicts.map(({ path, cause }) => `${path} ${cause}`);
    },
  };
}

test('seed: edits arrive, and a rollback takes them back', async (t) => {
  const { deploy, files, isWritten } = rig(t);
  const first = { a: '1', 'd/b': '1', 'gone/c': '1', l: '-> a', x: 'a file' };
  const second = { a: '2', 'd/b': '1', 'new/e': '2', l: '-> d', 'x/y': 'in a folder' };
  for (const tree of [first, second, first]) {
    assert.deepEqual(await deploy(tree), []);
    assert.deepEqual(files(), tree);
    assert.equal(await isWritten(), false);
  }
});

test('seed: what a task has written stays, and each plan names the edit until it is resolved', async (t) => {
  const { deploy, files, write, top } = rig(t);
  await deploy({ both: '1', user: '1', task: '1', deleted: '1', dropped: '1' });
  for (const path of ['both', 'task', 'own', 'taken', 'dropped']) write(path, 'task');
  fs.rmSync(join(top, 'deleted'));
  const edited = { both: '2', user: '2', task: '1', deleted: '2', taken: '2' };
  assert.deepEqual(await deploy(edited), ['both written', 'deleted deleted', 'dropped written', 'taken written']);
  assert.deepEqual(files(), { both: 'task', user: '2', task: 'task', own: 'task', taken: 'task', dropped: 'task' });
  write('both', '2');
  assert.deepEqual(await deploy(edited), ['deleted deleted', 'taken written']);
  await deploy({ ...edited, both: '3' });
  assert.equal(files()['both'], '3');
});

test("seed: a fetched file stays the task's, until a user puts the project's version there", async (t) => {
  const { deploy, files, write } = rig(t);
  await deploy({ conf: '1' });
  for (const path of ['conf', 'up/photo']) write(path, 'task');
  assert.deepEqual(await deploy({ conf: 'task', 'up/photo': 'task' }), []);
  assert.deepEqual(await deploy({ conf: '1', up: 'a file' }), ['conf written', 'up written', 'up/photo written']);
  assert.deepEqual(files(), { conf: 'task', 'up/photo': 'task' });
  write('conf', '1');
  assert.deepEqual(await deploy({ conf: '2' }), []);
  assert.deepEqual(files(), { conf: '2', 'up/photo': 'task' });
});

test('seed: a merge that was cut short is no write, and can be taken back', async (t) => {
  const { deploy, files, volumes, volume, seedOf, isWritten } = rig(t);
  const first = { a: '1', gone: '1', z: '1' };
  await deploy(first);
  const seed = seedOf({ a: '2', b: '2', z: '2' });
  async function* torn({ files }: Fileset) {
    for await (const file of files) yield file.path === 'z' ? assert.fail('the disk is full') : file;
  }
  const read: VolumeSeed['read'] = (use) => seed.read((fileset) => use({ ...fileset, files: torn(fileset) }));
  await assert.rejects(volumes.merge(volume, { ...seed, read }, {}), /full/);
  assert.deepEqual([files(), await isWritten()], [{ a: '2', b: '2', z: '1' }, false]);
  await volumes.merge(volume, seedOf(first), {});
  assert.deepEqual(files(), first);
});

test('seed: the first version of a stack deletes only from a folder without data', async (t) => {
  for (const hasData of [false, true]) {
    const { deploy, files, write, volumes, volume, seedOf } = rig(t);
    await deploy({ a: '1', key: '1' });
    if (hasData) write('own', 'task');
    await volumes.merge(volume, { ...seedOf({ a: '2' }), isFirst: true }, {});
    await deploy({ a: '3' });
    assert.deepEqual(files(), { a: '3', ...(hasData && { key: '1', own: 'task' }) });
  }
});

test('seed: a file that a running task mounts by itself stays the same file', async (t) => {
  const { deploy, top, volumes, volume, seedOf } = rig(t);
  await deploy({ conf: 'the first' });
  const mounted = fs.openSync(join(top, 'conf'), 'r');
  t.after(() => fs.closeSync(mounted));
  await volumes.merge(volume, seedOf({ conf: 'next' }), { mounted: new Set(['conf']) });
  assert.equal(fs.readFileSync(mounted, 'utf8'), 'next');
});

test('seed: the files of two databases of an unknown kind are never mixed', async (t) => {
  const { deploy, files, write } = rig(t);
  await deploy({ 'db/HEAD': '1', 'db/1.seg': '\0a', 'logo.png': '\0a' });
  write('db/2.seg', '\0production');
  const conflicts = await deploy({ 'db/HEAD': '3', 'db/3.seg': '\0laptop', 'logo.png': '\0b' });
  assert.deepEqual(conflicts, ['db/1.seg data', 'db/3.seg data', 'db/HEAD data']);
  assert.deepEqual(files(), { 'db/HEAD': '1', 'db/1.seg': '\0a', 'db/2.seg': '\0production', 'logo.png': '\0b' });
});

test('seed: a new upload does not block the rollback of a deletion', async (t) => {
  const { deploy, files, write } = rig(t);
  await deploy({ index: '1', old: '\0old' });
  await deploy({ index: '2' });
  write('new', '\0new');
  assert.deepEqual(await deploy({ index: '1', old: '\0old' }), []);
  assert.deepEqual(files(), { index: '1', old: '\0old', new: '\0new' });
});

test("seed: a version without files takes a folder's first files back, but not those of a removed stack", async (t) => {
  for (const isFirst of [false, true]) {
    const { deploy, files, volumes, volume, seedOf } = rig(t);
    await deploy({ plugin: '1' });
    await volumes.merge(volume, { ...seedOf({}), isData: true, isFirst }, {});
    assert.deepEqual(files(), isFirst ? { plugin: '1' } : {});
  }
});

test('seed: a link that a task has made leads no write and no read out of the volume', async (t) => {
  const { deploy, top, outside } = rig(t);
  fs.mkdirSync(join(outside, 'host'));
  for (const name of ['a', 'b']) fs.writeFileSync(join(outside, 'host', name), '1');
  await deploy({ 'd/a': '1', 'd/b': '1', f: '1' });
  for (const name of ['d', 'f']) fs.rmSync(join(top, name), { recursive: true });
  fs.symlinkSync('../host', join(top, 'd'));
  fs.symlinkSync('../host/a', join(top, 'f'));
  fs.symlinkSync('../host/b', join(top, '.swarm-draft'));
  assert.deepEqual(await deploy({ 'd/a': '2', 'd/new': '2', f: '2', g: '2' }), [
    'd/a deleted',
    'd/new written',
    'f written',
  ]);
  assert.deepEqual(treeOf(join(outside, 'host')), { a: '1', b: '1' });
});

test('seed: only content counts as a write, and the first one marks the volume', async (t) => {
  const { deploy, isWritten, write, top, marks } = rig(t);
  await deploy({ a: '1' });
  fs.chmodSync(join(top, 'a'), 0o600);
  fs.mkdirSync(join(top, 'mount-point'));
  write('a', '1');
  assert.equal(await isWritten(), false);
  write('a', '2');
  assert.deepEqual([await isWritten(), await isWritten(), marks.length], [true, true, 1]);

  const other = rig(t);
  await other.deploy({ a: '1', b: '1' });
  fs.rmSync(join(other.top, 'b'));
  assert.equal(await other.isWritten(), true);
});

test('seed: writes from before a copy lost its mark do not mark the copy again, but later ones do', async (t) => {
  for (const when of ['before', 'after']) {
    const { deploy, write, survey, context } = rig(t);
    await deploy({});
    await survey['volume-mark']({ name: 'v', mark: 'true' }, context);
    if (when === 'before') write('rows', '1');
    await survey['volume-mark']({ name: 'v', mark: '', replaces: 'true' }, context);
    if (when === 'after') write('rows', '1');
    const [[, finding] = []] = (await survey['volume-survey']({ names: ['v'], unread: ['v'] }, context)).found;
    assert.deepEqual([finding?.empty, finding?.mark !== ''], [false, when === 'after'], when);
  }
});

test('seed: data that has come without a record is taken as it is, and later edits arrive', async (t) => {
  const { deploy, files, write, top, outside } = rig(t);
  await deploy({ a: 'long ago' });
  fs.renameSync(top, join(outside, 'old'));
  write('a', '1');
  write('b', 'task');
  assert.deepEqual(await deploy({ a: '1', b: '1', installer: '1' }), ['b written', 'installer deleted']);
  assert.deepEqual(files(), { a: '1', b: 'task' });
  await deploy({ a: '2', b: '1', installer: '1' });
  assert.deepEqual(files(), { a: '2', b: 'task' });
});

test('seed: a first fill that was cut short is done again', async (t) => {
  const { deploy, files, write, volumes, volume, seedOf, isWritten } = rig(t);
  await volumes.reserve(volume, seedOf({ a: 'whole', b: 'whole' }));
  write('a', 'wh');
  assert.equal(await isWritten(), false);
  assert.deepEqual(await deploy({ a: 'whole', b: 'whole' }), []);
  assert.deepEqual(files(), { a: 'whole', b: 'whole' });
});

test('seed: after any writes and deploys, no write is lost, and each edit has arrived or was named', async (t) => {
  const path = fc.constantFrom('a', 'b', 'a/x', 'a/y', 'b/x/deep');
  const isTree = (tree: Tree) =>
    Object.keys(tree).every((one) => !Object.keys(tree).some((other) => other.startsWith(`${one}/`)));
  const tree: fc.Arbitrary<Tree> = fc
    .dictionary(path, fc.constantFrom('1', '2', '\0one', '\0two', '-> b'), { noNullPrototype: true })
    .filter(isTree);
  const round = fc.record({
    tree,
    writes: fc.array(fc.tuple(path, fc.constantFrom('task', '\0task')), { maxLength: 2 }),
  });
  await fc.assert(
    fc.property(fc.array(round, { minLength: 2, maxLength: 5 }), async (rounds) => {
      const { deploy, files, write, top } = rig(t);
      let [before, written]: [Tree, Tree] = [{}, {}];
      let pending: unknown[] = [];
      for (const { tree, writes } of rounds) {
        const named = (await deploy(tree)).map((conflict) => conflict.split(' ')[0]);
        const found = files();
        for (const [at, text] of Object.entries(written)) assert.equal(found[at], text, `the task's ${at}`);
        for (const at of Object.keys({ ...before, ...tree })) {
          // An edit that never arrived may be taken back.
          const isWithdrawn = pending.includes(at) && at in written;
          if (before[at] === tree[at] || named.includes(at) || isWithdrawn) continue;
          assert.equal(found[at], tree[at], `the project's ${at}`);
        }
        pending = named;
        for (const [at, text] of writes) {
          const isBlocked = Object.keys(files()).some((other) => at.startsWith(`${other}/`));
          const present = isBlocked ? undefined : fs.lstatSync(join(top, at), { throwIfNoEntry: false });
          if (isBlocked || (present && !present.isFile())) continue;
          write(at, text);
          written = { ...written, [at]: text };
        }
        before = tree;
      }
    }),
    { seed: 83, numRuns: 150 },
  );
});

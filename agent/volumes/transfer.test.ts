/** The two sides of a move, with real files and a real tar. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { tarOf, type Packed } from '../../engine/testing/archives.js';
import { BulkThrottle, setBulkThrottle } from '../../lib/bulk-throttle.js';
import { SimClock, SystemClock } from '../../lib/clock.js';
import { silentLog as log } from '../../lib/log.js';
import { FakeEngine } from '../testing/volume-engine.js';
import { fillWithOddFiles, wholeOf, withoutSync } from '../testing/volume-files.js';
import { createReceiverHandlers } from './receiver.js';
import { VolumeSender } from './sender.js';
import { StagingVolumeManager } from './staging.js';

withoutSync(process.env);

const asRoot = { skip: process.getuid?.() !== 0 };
const names = { volume: 'db', staging: 'db.incoming-1' };

/** Decides whether the changes of a test count as long ago, or as just now. */
class ShiftedClock extends SystemClock {
  shift = 3600_000;
  override now(): number {
    return super.now() + this.shift;
  }
}

/** `users`: see FakeEngine. */
async function opened(t: TestContext, script: string, users: { from?: string; to?: string } = {}) {
  const [from, to, clock] = [new FakeEngine(t, users.from), new FakeEngine(t, users.to), new ShiftedClock()];
  const [sender, staging] = [
    new VolumeSender(from.copies.volumeGuard, clock),
    new StagingVolumeManager(to.copies.volumeGuard, { clock, log }),
  ];
  t.after(() => [sender, staging].forEach((each) => each.close()));
  const calls = { ...sender.calls, ...createReceiverHandlers(staging, to.copies.volumeGuard.engine, clock) };
  const context = (upload: Buffer[] = [], downloaded: Buffer[] = []) => ({
    signal: new AbortController().signal,
    progress: () => undefined,
    upload: Readable.from(upload, { objectMode: false }),
    download: (piece: Buffer) => Promise.resolve(void downloaded.push(piece)),
  });
  const [source, copy] = [from.folder('db'), to.folder(names.staging)];
  const change = (lines: string): void => void execFileSync('bash', ['-ec', lines], { cwd: source });
  from.make('db', {});
  change(script);
  const { root } = await calls['transfer-open'](names, context());
  const receive = (upload: Buffer[], last = false) => calls['transfer-receive']({ ...names, last }, context(upload));
  /** `meanwhile` runs between the scan and the copy. */
  const pass = async (last = false, meanwhile = (): void => undefined) => {
    const { files } = await calls['transfer-scan']({ ...names, last }, context());
    meanwhile();
    const pieces: Buffer[] = [];
    const sent = await calls['transfer-send']({ ...names, root }, context([], pieces));
    return { files, isSame: sent.digest === (await receive(pieces, last)).digest };
  };
  const finish = async (): Promise<number> => {
    const { files, isSame } = await pass(true);
    assert.ok(isSame);
    assert.equal(wholeOf(copy).toString('latin1'), wholeOf(source).toString('latin1'));
    return files;
  };
  return { from, to, clock, source, copy, change, receive, pass, finish };
}

test('transfer: the copy has everything that the volume has', asRoot, async (t) => {
  const { source, copy, pass, finish } = await opened(t, 'chown 70:71 .');
  await fillWithOddFiles(source);
  await pass();
  assert.equal(await finish(), 0);
  assert.ok(statSync(join(copy, 'sparse')).blocks < 1000, 'holes are not filled');
});

test('transfer: a pass carries only changes: new content, removals, new names and new kinds', async (t) => {
  const { change, pass, finish } = await opened(
    t,
    `mkdir -p gone/deep folder to-file a a.b; ln -s a to-folder; for i in $(seq -f %0250g 300); do : >a/$i; done
     for name in same-size gone/deep/f folder/f renamed to-file/f to-link to-folder2 a.b/f mode; do echo 1 >$name; done`,
  );
  assert.equal((await pass()).files, 309);
  change(`cp -p same-size time; echo 2 >same-size; touch -r time same-size; rm time; chmod 600 mode
          rm -r gone to-file to-link to-folder to-folder2 a/*7; mv folder folder2; mv renamed a/renamed
          echo 3 >to-file; ln -s a to-link; mkdir to-folder to-folder2; echo 4 >to-folder/f`);
  assert.equal((await pass()).files, 6);
  change('rm -r to-folder; mv a.b b');
  assert.equal(await finish(), 1);
});

test('transfer: passes are throttled, except the last one, for which the tasks are stopped', async (t) => {
  const { change, pass, finish } = await opened(t, 'echo 1 >file');
  const meter = { readOwnTime: () => 0, readHostTimes: () => ({ cores: 1, busy: 0, idle: 0 }) };
  const throttle = new BulkThrottle(new SimClock(), meter);
  const { mock } = t.mock.method(throttle, 'pauseIfDue');
  setBulkThrottle(throttle);
  t.after(() => setBulkThrottle(undefined));
  await pass();
  assert.notEqual(mock.callCount(), 0);
  mock.resetCalls();
  change('echo 2 >file');
  assert.deepEqual([await finish(), mock.callCount()], [1, 0]);
});

test('transfer: a file that has changed just before a scan is sent again, since its times may hide a change', async (t) => {
  const { clock, pass } = await opened(t, 'echo 1 >file');
  clock.shift = -3600_000;
  await pass();
  clock.shift = 3600_000;
  assert.deepEqual([(await pass()).files, (await pass()).files], [1, 0]);
});

test('transfer: hard links stay links, also if only the folder of one name is renamed', async (t) => {
  const { change, copy, pass, finish } = await opened(t, 'mkdir a; echo 1 >one; ln one a/two; echo 2 >other');
  await pass();
  change('mv a b');
  assert.equal(await finish(), 2);
  assert.equal(statSync(join(copy, 'one')).nlink, 2);
});

test('transfer: files may vanish or change their kind during a pass', async (t) => {
  const { change, pass, finish } = await opened(t, 'mkdir d; touch d/f gone to-folder to-link');
  await pass(false, () => change('rm -r d gone to-*; mkdir to-folder; ln -s /etc to-link'));
  await finish();
});

test('transfer: a folder that is away for the time of a pass leaves a copy that is known to differ', async (t) => {
  const { change, pass } = await opened(t, 'mkdir d; echo 1 >d/f');
  await pass(false, () => change('mv d away'));
  change('mv away d');
  assert.equal((await pass(true)).isSame, false);
});

test('transfer: the last pass is refused while a container with the volume runs, before or after it', async (t) => {
  const { from, pass } = await opened(t, 'echo 1 >file');
  const start = (): void => void from.running.set('db', ['mine']);
  await pass();
  await assert.rejects(pass(true, start), { code: 'IN_USE', message: /mine/ });
  await assert.rejects(pass(true, assert.fail), { code: 'IN_USE' });
});

test('transfer: users of containers stay the same if the engines remap them in different ways', asRoot, async (t) => {
  const { copy, pass } = await opened(t, 'touch file; chown -R 100070:200071 .', {
    from: '100000.200000',
    to: '300000.400000',
  });
  await pass();
  await pass(true);
  const owners = [copy, join(copy, 'file')].map((path) => `${statSync(path).uid}:${statSync(path).gid}`);
  assert.deepEqual(owners, ['300070:400071', '300070:400071']);
});

test('transfer: a folder that only the engine can reach is refused', async (t) => {
  const { from, pass } = await opened(t, '');
  from.options.push('name=rootless');
  await assert.rejects(pass(), { code: 'MOVE_UNREACHABLE', message: /swarm volume cp/ });
});

async function uploadOf(removed: string[], ...entries: Packed[]): Promise<Buffer[]> {
  const archive = await tarOf(entries.map((entry) => ({ ...entry, content: entry.type ? '' : 'new' })));
  return [Buffer.from([...removed, ''].map((path) => `${path}\0`).join('')), archive];
}

test('transfer: an upload may end after its archive', async (t) => {
  const { copy, receive } = await opened(t, '');
  await receive([...(await uploadOf([], { name: 'file' })), Buffer.alloc(2 ** 22)]);
  assert.deepEqual(readdirSync(copy), ['file']);
});

test('transfer: nothing that the other node sends changes a file outside of the staging volume', async (t) => {
  const link = (linkname: string): Packed => ({ name: 'out', type: 'symlink', linkname });
  const relative = '../../other/_data';
  const cases = (absolute: string): [removed: string[], ...Packed[]][][] => [
    [[[`./${relative}/file`]]],
    [[[`${absolute}/file`]]],
    [[[], { name: `${relative}/file` }]],
    [[[], { name: `${absolute}/file` }]],
    ...[relative, absolute].flatMap((target): [string[], ...Packed[]][][] => [
      [[[], link(target), { name: 'out/file' }]],
      [
        [[], link(target)],
        [[], { name: 'out/file' }],
      ],
      [[[], link(target)], [['./out/file']]],
      [
        [[], link(target)],
        [[], { name: 'in', type: 'link', linkname: 'out/file' }],
      ],
    ]),
  ];
  for (const at of cases('').keys()) {
    const { to, receive } = await opened(t, '');
    to.make('other', { file: 'old' });
    const other = to.folder('other');
    for (const [removed, ...entries] of cases(other)[at] ?? [])
      await Promise.allSettled([receive(await uploadOf(removed, ...entries))]);
    const file = join(other, 'file');
    assert.ok(existsSync(file), `case ${at}`);
    assert.deepEqual([readdirSync(other), readFileSync(file, 'utf8'), statSync(file).nlink], [['file'], 'old', 1]);
  }
});

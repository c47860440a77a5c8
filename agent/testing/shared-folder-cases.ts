/** The cases of shared-folders/guard.test.ts. Run this in a mount namespace, with an empty folder as its argument. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { SystemClock, type Cancel } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { makeTask } from '../../proto/objects.js';
import { limitHostAccess, SharedFolderGuard } from '../shared-folders/guard.js';
import { toHostPath } from '../shared-folders/pins.js';

const TOP = must(process.argv[2], 'a folder');
const TASK_ID = 'a'.repeat(25);
const LINK_REFUSED = { code: 'SHARED_PATH_UNUSABLE', message: /is a symbolic link/ };

function mountTmpfs(folder: string): void {
  fs.mkdirSync(folder, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '--make-shared', 'tmpfs', folder]);
}
mountTmpfs(TOP);

/** A host with the shared folder "share", and the folder "outside". Each file has the name of its folder. */
async function setUp() {
  const host = fs.mkdtempSync(join(TOP, 'host-'));
  const at = (path: string): string => join(host, path);
  for (const folder of ['share/films', 'outside']) {
    fs.mkdirSync(at(folder), { recursive: true });
    fs.writeFileSync(at(`${folder}/file`), folder);
  }
  const options = { stateDir: at('state'), tasksDir: at('run/swarm/tasks'), clock: new SystemClock(), log: silentLog };
  const createGuard = () => new SharedFolderGuard({ ...options, seesEngineFiles: () => Promise.resolve(true) });
  const guard = createGuard();
  await guard.setFolders([at('share')]);
  /** Returns the source that the engine would get. */
  const mount = async (path: string, more: MountInput = {}, shares: string[] | null = [`path:${at('share')}`]) => {
    const container_spec = { mounts: [{ type: 'bind' as const, source: at(path), target: '/x', ...more }] };
    const task = makeTask({ id: TASK_ID, spec: { container_spec }, confinement: shares && { shares } });
    const { mounts } = await guard.secure(task, task.spec.container_spec, at('engine/root'));
    return must(mounts[0], 'a mount').source;
  };
  return { at, guard, createGuard, mount };
}

const read = (...path: string[]): string => fs.readFileSync(join(...path), 'utf8');

void test('a pin keeps its folder or file when a link takes the place', async () => {
  for (const [path, file] of [
    ['share/films', 'file'],
    ['share/films/file', ''],
  ] as const) {
    const { at, mount } = await setUp();
    const source = await mount(path);
    assert.equal(toHostPath(source), at(path));
    fs.renameSync(at('share/films'), at('share/moved'));
    fs.symlinkSync(at('outside'), at('share/films'));
    assert.equal(read(source, file), 'share/films');
    await assert.rejects(mount(path), LINK_REFUSED);
    assert.equal(fs.existsSync(source), false);
  }
});

void test("a user who deletes all that is named like the swarm's folders deletes no shared file", async () => {
  const { at, mount } = await setUp();
  await mount('share/films');
  spawnSync('sh', ['-c', 'rm -rf "$0"*', at('run/swarm')]);
  assert.equal(read(at('share/films/file')), 'share/films');
});

void test('a folder and a link that change places all the time never give the outside', async (t) => {
  const { at, mount } = await setUp();
  fs.symlinkSync(at('outside'), at('share/other'));
  const swap = (): void => {
    fs.renameSync(at('share/films'), at('share/spare'));
    fs.renameSync(at('share/other'), at('share/films'));
    fs.renameSync(at('share/spare'), at('share/other'));
  };
  const clock = new SystemClock();
  let cancel: Cancel;
  const keepSwapping = (): void => {
    swap();
    cancel = clock.after(1, keepSwapping);
  };
  keepSwapping();
  t.after(() => cancel());
  for (let pinned = 0; pinned < 10;) {
    const source = await mount('share/films').catch((error: unknown) =>
      assert.ok(hasCode(error, 'SHARED_PATH_UNUSABLE')),
    );
    if (source === undefined) continue;
    assert.equal(read(source, 'file'), 'share/films');
    pinned++;
  }
});

void test('missing folders are created only in a writable share, and not behind a link', async () => {
  const { at, mount } = await setUp();
  const creating = { bind_options: { create_mountpoint: true } };
  fs.writeFileSync(join(await mount('share/new/deep', creating), 'file'), 'written');
  assert.equal(read(at('share/new/deep/file')), 'written');
  fs.symlinkSync(at('outside'), at('share/link'));
  await assert.rejects(mount('share/link/new', creating), LINK_REFUSED);
  await assert.rejects(
    mount('share/other', { ...creating, read_only: true }, [`path:${at('share')}:ro`]),
    /does not exist/,
  );
  assert.deepEqual([fs.readdirSync(at('outside')), fs.existsSync(at('share/other'))], [['file'], false]);
});

void test("a read-only pin covers the disks below it, and its end leaves the host's mounts and files", async () => {
  const { at, guard, mount } = await setUp();
  mountTmpfs(at('share/disk 2'));
  const source = await mount('share', { read_only: true });
  assert.throws(() => fs.writeFileSync(join(source, 'disk 2/file'), ''), { code: 'EROFS' });
  fs.writeFileSync(at('share/disk 2/file'), 'on the disk');
  assert.equal(read(source, 'disk 2/file'), 'on the disk');
  await mount('share', { bind_options: { propagation: 'rshared' } });
  await guard.pins.sweep(new Set([TASK_ID]));
  assert.equal(read(source, 'films/file'), 'share/films');
  await guard.pins.sweep(new Set());
  assert.deepEqual(fs.readdirSync(at('run')), []);
  assert.deepEqual([read(at('share/disk 2/file')), read(at('share/films/file'))], ['on the disk', 'share/films']);
});

void test('a confined task gets no pipe, and no folder of the engine or of swarmd', async () => {
  const { at, mount } = await setUp();
  execFileSync('mkfifo', [at('share/pipe')]);
  await assert.rejects(mount('share/pipe'), /neither a file nor a folder/);
  fs.mkdirSync(at('share/docker/volumes'), { recursive: true });
  fs.mkdirSync(dirname(at('engine/root')));
  fs.symlinkSync(at('share/docker'), at('engine/root'));
  for (const path of ['share', 'share/docker/volumes', 'state/agent'])
    await assert.rejects(mount(path), /keeps its own files/);
});

void test("an administrator's task follows links, but none in a shared folder", async () => {
  const { at, mount, createGuard } = await setUp();
  fs.symlinkSync(at('outside'), at('elsewhere'));
  fs.symlinkSync(at('share'), at('media'));
  fs.symlinkSync(at('outside'), at('share/link'));
  for (const path of ['elsewhere', 'share']) assert.equal(await mount(path, {}, null), at(path));
  const source = await mount('media/films', {}, null);
  assert.deepEqual([toHostPath(source), source === at('share/films')], [at('share/films'), false]);
  for (const path of ['share/link', 'media/link/file']) await assert.rejects(mount(path, {}, null), LINK_REFUSED);
  const restarted = createGuard();
  await restarted.load();
  assert.deepEqual(restarted.folders, [at('share')]);
});

void test('a confined task reads the time zone only, and makes no device nodes in a shared folder', () => {
  const limit = (source: string) => {
    const mounts = [{ type: 'bind' as const, source, target: '/x', bind_options: { create_mountpoint: true } }];
    return limitHostAccess(
      makeTask({ spec: { container_spec: { mounts, capability_add: ['mknod'] } } }).spec.container_spec,
    );
  };
  const [zone, folder] = [limit('/etc/timezone'), limit('/srv/app')];
  assert.deepEqual([zone.mounts[0]?.read_only, zone.mounts[0]?.bind_options, zone.capability_drop], [true, null, []]);
  assert.deepEqual(
    [folder.mounts[0]?.read_only, folder.capability_add, folder.capability_drop],
    [false, [], ['CAP_MKNOD']],
  );
});

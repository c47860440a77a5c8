import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import type { VolumeEngine } from '../volumes/engine.js';
import type { StagingVolumeManager } from '../volumes/staging.js';
import { FolderBackupService } from './calls.js';
import { readPlan, revertReplacement } from './replace.js';

/** A host with a filled staging volume. `mounted`: the paths that a container can write to. */
function createHost(t: TestContext, files: Record<string, string>, mounted: string[] = []) {
  const root = mkdtempSync('/tmp/host-folders-');
  t.after(() => rmSync(root, { recursive: true }));
  const at = (path: string): string => join(root, path);
  for (const [path, text] of Object.entries({ ...files, 'containers/none': '', 'staging/_data/note': 'restored' })) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  }
  const Mounts = mounted.map((path) => ({ Type: 'bind', Source: at(path), RW: true }));
  const engine = {
    client: { find: () => Promise.resolve({ DockerRootDir: root }) },
    listSharedFolders: () => [at('shared')],
    listLocalVolumes: () => Promise.resolve([]),
    listContainers: () => Promise.resolve([{ Id: 'c', Names: ['/web'], Labels: {}, Mounts }]),
  } as unknown as VolumeEngine;
  const staging = {
    resume: (_: object, use: (volume: object) => Promise<unknown>) => use({ Mountpoint: at('staging/_data') }),
    removeInBackground: () => undefined,
  } as unknown as StagingVolumeManager;
  const { calls } = new FolderBackupService(staging, engine, new SystemClock());
  const context = { signal: t.signal } as Parameters<(typeof calls)['folder-adopt']>[1];
  const toRequest = (path: string, options = {}) => ({
    ...{ volume: 'v', staging: 'new', path: at(path), isFile: false, keepsExisting: false },
    ...options,
  });
  return {
    at,
    read: (path: string): string => readFileSync(path.startsWith('/') ? path : at(path), 'utf8'),
    check: async (path: string) => calls['folder-check']({ path: at(path) }, context),
    stage: async (path: string) => calls['folder-stage'](toRequest(path), context),
    adopt: async (path: string, options = {}) =>
      (await calls['folder-adopt'](toRequest(path, options), context)).setAside,
  };
}

test('a restore follows the link of a user, and a link among the present files leads it nowhere', async (t) => {
  const host = createHost(t, { 'disk/data/later': 'later', secret: 'secret' });
  symlinkSync(host.at('disk/data'), host.at('data'));
  symlinkSync(host.at('secret'), host.at('data/note'));
  const aside = await host.adopt('data');
  assert.deepEqual(readdirSync(host.at('data')), ['note']);
  assert.deepEqual(['disk/data/note', `${aside}/later`, 'secret'].map(host.read), ['restored', 'later', 'secret']);
});

test('a path is neither read nor replaced through a link that a container can change', async (t) => {
  const host = createHost(t, { 'shop/page': '', 'other/key': 'secret' }, ['shop']);
  symlinkSync(host.at('other'), host.at('shop/uploads'));
  for (const call of [host.check, host.stage, host.adopt])
    await assert.rejects(call('shop/uploads'), /the container web can change the link/);
  assert.deepEqual(readdirSync(host.at('other')), ['key']);
});

test('a link in a shared folder is refused although its container is gone', async (t) => {
  const host = createHost(t, { 'shared/page': '', 'other/key': 'secret' });
  symlinkSync(host.at('other'), host.at('shared/uploads'));
  for (const call of [host.check, host.stage, host.adopt])
    await assert.rejects(call('shared/uploads'), /is a symbolic link in a shared folder/);
  assert.deepEqual(readdirSync(host.at('other')), ['key']);
});

test('a folder is not replaced while a container can write to a part of it', async (t) => {
  const host = createHost(t, { 'data/db/rows': 'later' }, ['data/db']);
  await assert.rejects(host.adopt('data'), { code: 'IN_USE' });
  assert.equal(host.read('data/db/rows'), 'later');
});

test('a file is restored as a file, and settings only where they are missing', async (t) => {
  const host = createHost(t, { title: 'later' });
  assert.equal(await host.adopt('title', { isFile: true, keepsExisting: true }), '');
  assert.equal(host.read('title'), 'later');
  const aside = await host.adopt('title', { isFile: true });
  assert.deepEqual(['title', aside].map(host.read), ['restored', 'later']);
});

test('a replacement that a crash has interrupted is undone', async (t) => {
  const host = createHost(t, { 'data/second': 'two' });
  await host.stage('data');
  const { outgoing } = (await readPlan(host.at('staging/_data')))!;
  mkdirSync(outgoing);
  writeFileSync(join(outgoing, 'first'), 'one');
  await revertReplacement(host.at('staging/_data'));
  assert.deepEqual(readdirSync(host.at('data')), ['first', 'second']);
  assert.deepEqual(readdirSync(host.at('.')), ['containers', 'data', 'staging']);
});

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { DaemonIo } from '../../system-service.js';
import { packPackage, unpackPackage, readPackageFolder, type PackageFiles } from '../archive.js';
import { PROGRAMS } from '../release.js';
import { fakeNode } from '../testing/fake-nodejs.js';
import { findInstallPrefix, InstalledVersions } from './versions.js';

/** Each program of these packages consists of what it prints. */
const packageOf = (build: string): PackageFiles =>
  new Map([
    ['package.json', Buffer.from('{"files":["dist/bundle"]}')],
    ...Object.values(PROGRAMS).map((main) => [main, Buffer.from(build)] as const),
  ]);
const run: DaemonIo['runHelper'] = (program, [, main = '']) => {
  const output = program === 'sync' ? '' : readFileSync(main, 'utf8');
  return Promise.resolve({ code: output.includes('Error') ? 1 : 0, output });
};

function setUp(t: TestContext) {
  const prefix = mkdtempSync(join(tmpdir(), 'versions with space-'));
  t.after(() => rmSync(prefix, { recursive: true }));
  const versions = new InstalledVersions(prefix, run);
  const installed = (): string => readFileSync(join(versions.bin, 'swarm'), 'utf8');
  return { prefix, versions, installed, kept: () => readdirSync(versions.root) };
}

test('a version lies beside the installed one until it is installed, and the one before it stays', async (t) => {
  const { prefix, versions, installed, kept } = setUp(t);
  for (const build of ['0.1.0', '0.2.0']) await versions.install(await versions.add(packageOf(build)));
  await versions.add(packageOf('0.3.0+abc'));
  assert.equal(installed(), '0.2.0');
  await versions.install('0.3.0+abc');
  await versions.install('0.3.0+abc');
  assert.equal(installed(), '0.3.0+abc');
  assert.deepEqual(kept(), ['0.2.0', '0.3.0+abc']);
  assert.equal(findInstallPrefix(join(versions.root, '0.2.0', PROGRAMS.swarmd)), prefix);
});

test('the folder that npm has installed becomes the version before', async (t) => {
  const { prefix, versions, installed, kept } = setUp(t);
  const ofNpm = join(prefix, 'lib/node_modules/swarm-ts');
  mkdirSync(join(ofNpm, '..'), { recursive: true });
  renameSync(join(versions.root, await versions.add(packageOf('0.1.0'))), ofNpm);
  assert.deepEqual([...(await versions.listFolders())], [['0.1.0', ofNpm]]);
  await versions.install(await versions.add(packageOf('0.7.0')));
  assert.equal(installed(), '0.7.0');
  assert.deepEqual(kept(), ['0.1.0', '0.7.0']);
  assert.deepEqual(
    await unpackPackage(await packPackage(readPackageFolder(join(versions.root, '0.1.0'))), ''),
    packageOf('0.1.0'),
  );
});

test('a package that does not start, or whose version is a path, leaves nothing behind', async (t) => {
  const { versions, kept } = setUp(t);
  await assert.rejects(versions.add(packageOf('code\nSyntaxError: oh\n at x')), /does not start \(SyntaxError: oh\)/);
  await assert.rejects(versions.add(packageOf('1.0.0/../../x')), { code: 'PACKAGE_INVALID' });
  assert.deepEqual(kept(), []);
  assert.ok(!existsSync(versions.bin));
});

test('another program of the same name is not replaced', async (t) => {
  const { versions, installed } = setUp(t);
  mkdirSync(versions.bin);
  writeFileSync(join(versions.bin, 'swarm'), 'other');
  await assert.rejects(versions.install(await versions.add(packageOf('0.7.0'))), /bin\/swarm is another program/);
  assert.equal(installed(), 'other');
});

test('an archive is refused if it is cut off, is another package, or leads out of its folder', async () => {
  const files = packageOf('0.7.0');
  await assert.rejects(
    unpackPackage((await packPackage(files)).subarray(0, -20), 'a.tgz'),
    /a.tgz is not a valid .* does not unpack/,
  );
  await assert.rejects(
    unpackPackage(await packPackage(new Map([...files].slice(0, 1))), ''),
    /it lacks dist\/bundle\/cli/,
  );
  await assert.rejects(
    unpackPackage(await packPackage(new Map([...files, ['../x', Buffer.alloc(1)]])), ''),
    /leads out/,
  );
});

test('each version keeps the Node.js that it came with, and its programs start with that', async (t) => {
  const { prefix, versions } = setUp(t);
  const sent = join(prefix, 'sent');
  const add = (build: string, node: string): Promise<string> => {
    rmSync(sent, { force: true });
    writeFileSync(sent, fakeNode(node), { mode: 0o755 });
    return versions.add(packageOf(build), sent);
  };
  const nodes = (): string => ['swarm', 'swarmd'].map((name) => execFileSync(join(versions.bin, name))).join('');
  await versions.install(await add('0.1.0', '22.0.0'));
  await add('0.2.0', '24.0.0');
  assert.equal(nodes(), 'v22.0.0\nv22.0.0\n');
  await versions.install('0.2.0');
  assert.equal(nodes(), 'v24.0.0\nv24.0.0\n');
  await versions.install('0.1.0');
  assert.equal(nodes(), 'v22.0.0\nv22.0.0\n');
  assert.deepEqual(
    readPackageFolder(join(versions.root, '0.1.0')),
    packageOf('0.1.0'),
    'other hosts get only the package',
  );
});

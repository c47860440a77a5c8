// Tier: promises
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { readPackageFolder } from '../../../cli/hosts/archive.js';
import { PROGRAMS } from '../../../cli/hosts/release.js';
import { VERSION } from '../../../lib/version.js';
import { CHECKOUT } from '../../lab/programs.js';
import { must } from '../../lab/run.js';

const NOBODY = 65534;
const AS_ROOT = { skip: process.getuid?.() !== 0 && 'needs root' };

/** Replaces an entry by a valid one for the same source, whose code prints "planted". */
const PLANT = `const [chunk, entry] = process.argv.slice(1);
const source = fs.readFileSync(chunk);
const code = new vm.Script('(function () { console.log("planted") })'.padEnd(source.length)).createCachedData();
const checksum = Buffer.alloc(4);
checksum.writeUInt32BE(zlib.crc32(code, zlib.crc32(source)));
fs.writeFileSync(entry, Buffer.concat([checksum, code]));`;

async function node(args: readonly string[], uid = 0): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, {
    uid,
    gid: uid,
    cwd: '/',
    env: {},
  });
  return (stdout + stderr).trim();
}

const below = (folder: string): string[] => fs.readdirSync(folder).map((name) => join(folder, name));
const ofCommand = (folder: string): string =>
  below(folder).find((path) => /\/swarm-[^/]+$/.test(path)) ?? assert.fail(`${folder} has nothing of swarm`);

/** Installs this checkout's bundle into a folder of its own. */
function install(t: TestContext) {
  const top = fs.mkdtempSync(join(tmpdir(), 'code-cache-'));
  t.after(() => fs.rmSync(top, { recursive: true }));
  fs.chmodSync(top, 0o755);
  for (const path of ['package.json', 'dist/bundle'])
    fs.cpSync(join(CHECKOUT, path), join(top, path), { recursive: true });
  const [cache, chunks] = [join(top, 'dist/code-cache'), join(top, 'dist/bundle/shared')];
  const entry = (): string => ofCommand(ofCommand(cache));
  return {
    top,
    cache,
    chunks,
    entry,
    version: (uid = 0, flags: string[] = []) => node([...flags, join(top, PROGRAMS.swarm), '--version'], uid),
    plant: () => node(['-e', PLANT, ofCommand(chunks), entry()]),
    writeTimes: () => below(cache).flatMap((folder) => below(folder).map((path) => fs.statSync(path).mtimeMs)),
  };
}

test('code cache: concurrent starts fill it once, no package has it, and old variants go', AS_ROOT, async (t) => {
  const { top, cache, version, writeTimes } = install(t);
  const packed = readPackageFolder(top);
  const daemon = () => node([join(top, PROGRAMS.swarmd), '--version']);
  assert.equal(new Set(await Promise.all([daemon(), version(), version(), version(), version()])).size, 1);
  assert.equal(below(cache).length, 2);
  const written = writeTimes();
  await Promise.all([daemon(), version()]);
  assert.deepEqual(writeTimes(), written);
  assert.deepEqual(readPackageFolder(top), packed);

  for (const mib of [100, 200, 300, 400]) await version(0, [`--max-old-space-size=${mib}`]);
  assert.deepEqual(
    fs
      .readdirSync(cache)
      .map((name) => name.split('-')[0])
      .sort(),
    ['swarm', 'swarm', 'swarm', 'swarmd'],
  );
});

test('code cache: damaged, read-only and stale entries are harmless', AS_ROOT, async (t) => {
  const { top, chunks, entry, version } = install(t);
  const build = await version();
  const intact = fs.readFileSync(entry());
  for (const damaged of [Buffer.alloc(0), intact.subarray(0, 500), Buffer.from(intact).fill(0xff, 100)]) {
    fs.writeFileSync(entry(), damaged);
    assert.equal(await version(), build);
    assert.notDeepEqual(fs.readFileSync(entry()), damaged);
  }

  fs.truncateSync(entry(), 500);
  const readOnly = ['unshare', '--mount', 'sh', '-c', 'mount --bind -o ro "$0" "$0" && exec env -i "$@"', top];
  assert.equal((await must([...readOnly, process.execPath, join(top, PROGRAMS.swarm), '--version'])).trim(), build);
  assert.equal(fs.statSync(entry()).size, 500);

  const ofSameLength = VERSION.replace(/\d/g, '9');
  for (const path of below(chunks))
    fs.writeFileSync(path, fs.readFileSync(path, 'utf8').replaceAll(VERSION, ofSameLength));
  assert.equal(await version(), build.replace(VERSION, ofSameLength));
});

test('code cache: root runs no entry that another user could have written', AS_ROOT, async (t) => {
  const { top, cache, entry, version, plant } = install(t);
  const build = await version();
  await plant();
  assert.deepEqual([await version(), await version(NOBODY)], ['planted', 'planted'], 'all users trust root');
  const [saved, elsewhere] = [join(top, 'saved'), join(top, 'elsewhere')];
  fs.cpSync(cache, saved, { recursive: true });

  const flaws: Record<string, (path: string) => void> = {
    'belongs to another user': (path) => fs.chownSync(path, NOBODY, NOBODY),
    'is writable by its group': (path) => fs.chmodSync(path, 0o775),
    'is writable by all': (path) => fs.chmodSync(path, 0o757),
    'is a link': (path) => {
      fs.renameSync(path, elsewhere);
      fs.symlinkSync(elsewhere, path);
    },
  };
  for (const path of [entry(), dirname(entry()), cache]) {
    for (const [flaw, cause] of Object.entries(flaws)) {
      cause(path);
      assert.equal(await version(), build, `${path} ${flaw}`);
      for (const each of [cache, elsewhere]) fs.rmSync(each, { recursive: true, force: true });
      fs.cpSync(saved, cache, { recursive: true });
    }
  }
  assert.equal(await version(), 'planted', 'only the flaws have kept the entry from running');
});

test("code cache: in a user's installation, root neither writes nor reads it", AS_ROOT, async (t) => {
  const { top, cache, version, plant } = install(t);
  await must(['chown', '-R', String(NOBODY), top]);
  const build = await version();
  assert.equal(fs.existsSync(cache), false);
  await version(NOBODY);
  await plant();
  assert.deepEqual([await version(), await version(NOBODY)], [build, 'planted']);
});

test('code cache: stack traces name functions and files, also after the installation has moved', AS_ROOT, async (t) => {
  const { top } = install(t);
  const tracer = join(top, 'tracer.cjs');
  fs.writeFileSync(tracer, 'process.stdout.write = () => console.error(new Error().stack);');
  const trace = (dist: string) => node(['--require', tracer, join(top, dist, 'bundle/cli/main.js'), '--version']);
  const uncached = await trace('dist');
  assert.match(uncached, /writeOut \(.*\/dist\/bundle\/shared\/[\w-]+\.js:\d+:\d+\)/);
  assert.equal(await trace('dist'), uncached);
  fs.renameSync(join(top, 'dist'), join(top, 'moved'));
  assert.equal(await trace('moved'), uncached.replaceAll('/dist/', '/moved/'));
});

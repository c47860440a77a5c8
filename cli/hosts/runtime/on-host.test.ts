/** The scripts run in a real sh, on a host that is a folder. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { RUNTIME_FILE } from '../../../host/runtime-file.js';
import { SimClock } from '../../../lib/clock.js';
import { fakeNode, folderFor, publish } from '../testing/fake-nodejs.js';
import { HostRuntime, type RootScriptRunner } from './on-host.js';
import { NodejsProvider } from './supply.js';

const TOOLS = ['readlink', 'head', 'mkdir', 'rm', 'gzip', 'sha256sum', 'chmod', 'sync', 'mv'];

function setUp(t: TestContext) {
  const root = folderFor(t);
  const [bin, sent] = [join(root, 'bin'), join(root, 'sent/node')];
  const put = (path: string, text: string | Buffer): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
    return join(root, path);
  };
  const says = (program: string, text: string): string => put(`bin/${program}`, `#!/bin/sh\necho '${text}'`);
  says('uname', 'Linux x86_64');
  says('getconf', 'glibc 2.36');
  symlinkSync(put('version/bin/swarm', ''), join(bin, 'swarm'));
  for (const tool of TOOLS) symlinkSync(execFileSync('which', [tool], { encoding: 'utf8' }).trim(), join(bin, tool));

  const link = { uploads: 0, cutAfter: Infinity };
  const run: RootScriptRunner = (script, input, args) => {
    if (input.length > 0) link.uploads++;
    const options = { input: input.slice(0, link.cutAfter), env: { PATH: bin }, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', script, 'sh', ...args], options);
    return status === 0 ? Promise.resolve(stdout) : Promise.reject(new Error(stderr));
  };
  /** A command that runs with this version of Node.js. */
  const command = (version: string, SWARM_NODEJS = '', program = fakeNode(version)): HostRuntime => {
    const own = { version, platform: 'linux-x64', path: put('laptop/node', program) };
    const io = { clock: new SimClock(), cwd: root, env: { SWARM_NODEJS }, err: () => undefined };
    return new HostRuntime('h1', run, new NodejsProvider(io, { pinned: {}, origin: 'off', local: own }), sent);
  };
  return { sent, put, says, link, command };
}

test('a host keeps to its own Node.js from 26 on, and one that is older stays untouched', async (t) => {
  const { sent, put, command } = setUp(t);
  const own = put('bin/node', fakeNode('26.0.0'));
  const first = command('26.1.0');
  assert.deepEqual(
    [await first.findNeeded(), await first.provideForNewVersion(), await first.provideForInstaller()],
    [undefined, undefined, own],
  );

  put('bin/node', fakeNode('24.9.0'));
  const second = command('26.1.0');
  assert.equal((await second.findNeeded())?.description, 'Node.js 26.1.0 (from this machine)');
  assert.ok(!existsSync(dirname(sent)), 'the plan changes nothing');
  assert.equal(await second.provideForInstaller(), sent);
  assert.deepEqual([readFileSync(sent), readFileSync(own)], [fakeNode('26.1.0'), fakeNode('24.9.0')]);
});

test('an upload that breaks leaves nothing, and one that has arrived is not repeated', async (t) => {
  const { sent, link, command } = setUp(t);
  for (link.cutAfter of [0, 30]) {
    await assert.rejects(command('26.1.0').provideForNewVersion(), /has not arrived whole/);
    assert.deepEqual(readdirSync(dirname(sent)), []);
  }
  Object.assign(link, { cutAfter: Infinity, uploads: 0 });
  for (let runs = 0; runs < 2; runs++) assert.equal(await command('26.1.0').provideForNewVersion(), sent);
  assert.equal(link.uploads, 1);
});

test('a Node.js that does not run on the host says why, and replaces none', async (t) => {
  const { sent, command } = setUp(t);
  await command('26.1.0').provideForNewVersion();
  const broken = Buffer.from('#!/bin/sh\necho libatomic.so.1 is missing >&2; exit 127');
  await assert.rejects(
    command('28.1.0', '', broken).provideForNewVersion(),
    /28.1.0 does not run here: libatomic.so.1.*Install the package/,
  );
  assert.deepEqual(readFileSync(sent), fakeNode('26.1.0'));
});

test('ours is replaced by a newer one or a named one, while the installer runs with the old', async (t) => {
  const { sent, put, says, command } = setUp(t);
  const ours = put(`version/${RUNTIME_FILE}`, fakeNode('26.2.0'));
  put('bin/node', fakeNode('28.0.0'));
  for (const version of ['26.1.0', '26.2.0']) assert.equal(await command(version).provideForNewVersion(), ours);
  const newer = command('26.10.0');
  assert.deepEqual([await newer.provideForNewVersion(), await newer.provideForInstaller()], [sent, ours]);
  const { name, data } = await publish('26.1.0', 'linux-x64');
  assert.match(
    (await command('26.10.0', put(name, data)).findNeeded())?.description ?? '',
    /^Node.js 26.1.0 \(from .*tar.gz\)$/,
  );
  says('uname', 'Linux aarch64');
  assert.equal(await command('26.10.0').provideForNewVersion(), ours);
});

test('ours is replaced if it is too old, even if the host has a newer one of its own', async (t) => {
  const { sent, put, command } = setUp(t);
  put(`version/${RUNTIME_FILE}`, fakeNode('24.2.0'));
  assert.equal(await command('26.1.0').provideForInstaller(), sent);
  put('bin/node', fakeNode('26.0.0'));
  assert.equal(await command('26.1.0').provideForNewVersion(), sent);
});

test('a host for which there is none is told what to do', async (t) => {
  const { says, put, command } = setUp(t);
  const refused = (why: RegExp): Promise<void> =>
    assert.rejects(command('26.1.0').findNeeded(), { code: 'NO_RUNTIME', message: why });
  says('getconf', 'glibc 2.17');
  await refused(/none for glibc 2.17. Install Node.js 26 or later from its distribution/);
  put('bin/getconf', '#!/bin/sh\nexit 1');
  says('ldd', 'musl libc (x86_64)');
  await refused(/none for a system without glibc/);
  says('ldd', 'ldd (GNU libc) 2.28');
  says('uname', 'Linux aarch64');
  await refused(/node-v26.\*-linux-arm64.tar.gz: .* is "off". \$SWARM_NODEJS/);
  says('uname', 'Linux armv7l');
  await refused(/none for Linux armv7l/);
});

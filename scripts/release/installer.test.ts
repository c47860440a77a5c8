import assert from 'node:assert/strict';
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { findArchives, PLATFORMS } from '../../cli/hosts/runtime/archives.js';
import { folderFor, publish } from '../../cli/hosts/testing/fake-nodejs.js';
import { writeRelease } from './archives.js';

const NOBODY = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {};

/** A user without root, and a forge on loopback. The `node` of each archive prints its release and its platform. */
async function laptop(t: TestContext) {
  const [home, files] = [folderFor(t), folderFor(t)];
  chmodSync(home, 0o777);
  const forge = { send: (response: ServerResponse, data: Buffer): unknown => response.end(data) };
  const server = createServer(({ url = '' }, response) => {
    if (url.startsWith('/us/swarm-ts/releases/download/v'))
      response.writeHead(302, { location: `/${basename(url)}` }).end();
    else forge.send(response, readFileSync(join(files, url)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const repository = `http://127.0.0.1:${(server.address() as AddressInfo).port}/us/swarm-ts`;
  const release = async (version: string, exitCode = 0): Promise<string> => {
    for (const platform of PLATFORMS) {
      const node = Buffer.from(`#!/bin/sh\necho ${version} ${platform}; exit ${exitCode}`);
      const { name, data } = await publish('26.1.0', platform, node);
      writeFileSync(join(files, name), data);
    }
    await writeRelease(files, {
      version,
      repository,
      files: new Map(),
      packages: [],
      runtimes: findArchives(files, {}),
    });
    return readFileSync(join(files, 'install.sh'), 'utf8');
  };
  const options = { ...NOBODY, cwd: home, env: { HOME: home, PATH: '/usr/bin:/bin' } };
  const install = (script: string, [system, machine] = ['Linux', 'x86_64']): Promise<string> =>
    new Promise((resolve, reject) => {
      const { stdin } = execFile('sh', options, (error, out, err) => (error ? reject(new Error(err)) : resolve(out)));
      stdin?.end(`uname() { [ $1 = -s ] && echo ${system} || echo ${machine}; }\n${script}`);
    });
  const swarm = (): string => execFileSync(join(home, '.local/bin/swarm'), { encoding: 'utf8' }).trim();
  return {
    home,
    forge,
    options,
    release,
    install,
    swarm,
    kept: () => readdirSync(join(home, '.local/share/swarm-ts')),
  };
}

test('install.sh: it picks the archive of the platform, and says how to get the command into PATH', async (t) => {
  const { options, release, install, swarm } = await laptop(t);
  const script = await release('1.0.0');
  const advice = /export PATH.*/.exec(await install(script))?.[0];
  assert.equal(execFileSync('sh', ['-c', `${advice}; swarm`], options).toString(), '1.0.0 linux-x64\n');
  await install(script, ['Linux', 'aarch64']);
  assert.equal(swarm(), '1.0.0 linux-arm64');
  await install(script, ['Darwin', 'arm64']);
  assert.equal(swarm(), '1.0.0 darwin-arm64');
  await assert.rejects(install(script, ['Linux', 'armv7l']), /no archive for linux-armv7l. With Node.js/);
});

test('install.sh: a cut download, a wrong checksum or a runtime that does not run keeps the former version', async (t) => {
  const { forge, release, install, swarm, kept } = await laptop(t);
  await install(await release('1.0.0'));
  await assert.rejects(install(await release('2.0.0', 127)), /does not run on this system/);
  const [script, { send }] = [await release('2.0.0'), forge];
  forge.send = (response, data) =>
    response.writeHead(200, { 'content-length': data.length }).write(data.subarray(0, 100), () => response.destroy());
  await assert.rejects(install(script), /the download has failed/);
  forge.send = (response, data) => response.end(Buffer.concat([data, Buffer.alloc(1)]));
  await assert.rejects(install(script), /has the SHA-256 \w{64}, not \w{64}/);
  assert.deepEqual([swarm(), kept()], ['1.0.0 linux-x64', ['swarm-ts-1.0.0-linux-x64']]);

  forge.send = send;
  for (const _ of ['once', 'again']) await install(script);
  assert.deepEqual([swarm(), kept().length], ['2.0.0 linux-x64', existsSync('/var/lib/swarm') ? 2 : 1]);
});

for (const program of ['/usr/bin/wget', '/bin/busybox']) {
  const skip = !existsSync(program) && `${program} is missing`;
  test(`install.sh: without curl, ${basename(program)} downloads, or says why it cannot`, { skip }, async (t) => {
    const { home, forge, options, release, install, swarm } = await laptop(t);
    mkdirSync((options.env.PATH = join(home, 'tools')));
    for (const name of readdirSync('/usr/bin').filter((one) => !['curl', 'wget'].includes(one)))
      symlinkSync(join('/usr/bin', name), join(options.env.PATH, name));
    symlinkSync(program, join(options.env.PATH, 'wget'));
    const script = await release('1.0.0');
    assert.match(await install(script), /^Downloading http:\/\/127/);
    assert.equal(swarm(), '1.0.0 linux-x64');
    forge.send = (response) => response.writeHead(404).end();
    await assert.rejects(install(script), /404:? Not Found/);
  });
}

test('install.sh: a script that is cut at any line does nothing', async (t) => {
  const { home, options, release } = await laptop(t);
  const lines = (await release('1.0.0')).trimEnd().split('\n');
  for (const count of lines.keys()) {
    spawnSync('sh', { ...options, input: lines.slice(0, count).join('\n') });
    assert.deepEqual(readdirSync(home), [], `${count} lines`);
  }
});

test('install.sh: it leaves a swarm alone that npm or a user has installed', async (t) => {
  const { home, release, install, swarm } = await laptop(t);
  mkdirSync(join(home, '.local/bin'), { recursive: true });
  writeFileSync(join(home, '.local/bin/swarm'), '#!/bin/sh\necho other', { mode: 0o755 });
  await assert.rejects(install(await release('1.0.0')), /was installed in another way/);
  assert.equal(swarm(), 'other');
});

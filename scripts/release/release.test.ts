import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { PROGRAMS } from '../../cli/hosts/release.js';
import { findArchives } from '../../cli/hosts/runtime/archives.js';
import { NodejsMirror, LATEST_CHECKSUMS_PATH } from '../../cli/hosts/runtime/mirror.js';
import { folderFor, listOf, publish, serveMirror } from '../../cli/hosts/testing/fake-nodejs.js';
import { VERSION } from '../../lib/version.js';
import { ROOT } from '../tidy/project.js';
import { writeRelease } from './archives.js';
import { buildReleaseNotes } from './notes.js';
import { signedChecksums, withPins } from './pins.js';
import { IO } from './script.js';

test('a release has an archive for each platform that it is given, which runs anywhere through a link', async (t) => {
  const cwd = folderFor(t);
  const echo = Buffer.from(`#!/bin/sh\nprintf '%s\\n' "$@"`);
  for (const { name, data } of [await publish('26.1.0', 'linux-x64', echo), await publish('26.1.0', 'darwin-arm64')])
    writeFileSync(join(cwd, name), data);
  const contents = {
    version: '1.2.3',
    repository: '',
    packages: [{ name: '@grpc/grpc-js', version: '1.0.0', license: 'MIT' }],
    files: new Map([[PROGRAMS.swarm, Buffer.from('')]]),
    runtimes: findArchives(cwd, {}),
  };
  const top = 'swarm-ts-1.2.3-linux-x64';
  const names = [
    'swarm-ts-1.2.3.tgz',
    `${top}.tar.gz`,
    'swarm-ts-1.2.3-darwin-arm64.tar.gz',
    'install.sh',
    'sbom.cdx.json',
  ];
  assert.deepEqual(await writeRelease(cwd, contents), [...names, 'SHA256SUMS']);
  const run = (program: string, ...args: string[]): string => execFileSync(program, args, { cwd, encoding: 'utf8' });
  assert.equal(run('sha256sum', '--check', 'SHA256SUMS'), names.map((name) => `${name}: OK\n`).join(''));
  await writeRelease(join(cwd, 'again'), contents);
  assert.equal(run('cat', 'again/SHA256SUMS'), run('cat', 'SHA256SUMS'));
  assert.deepEqual(run('cat', 'sbom.cdx.json').match(/pkg:[^"]+/g), [
    'pkg:npm/%40grpc/grpc-js@1.0.0',
    'pkg:generic/node@26.1.0',
  ]);

  run('tar', '-xf', `${top}.tar.gz`);
  symlinkSync(`${top}/bin/swarm`, join(cwd, 'link'));
  assert.equal(run('./link', 'a b', '*'), `--\n${join(cwd, top, PROGRAMS.swarm)}\na b\n*\n`);
  assert.equal(run('cat', `${top}/runtime/LICENSE`), 'the licence of Node.js');
});

test('the notes are those of this version, with links into its tag', () => {
  const changelog =
    '# Changelog\n\n## 2.0.0\n\n- A [guide](docs/a.md), and\n  [more](https://b.test).\n\n## 1.0.0\n\n- Old.\n';
  const last = buildReleaseNotes(changelog, '2.0.0', 'https://a.test/us').split('\n').at(-2);
  assert.equal(last, '- A [guide](https://a.test/us/blob/v2.0.0/docs/a.md), and [more](https://b.test).');
  assert.match(buildReleaseNotes('\n## 2.0.0\n[a](#b)', '2.0.0', 'us'), /\[a]\(us\/blob\/v2\.0\.0\/CHANGELOG\.md#b\)/);
  assert.throws(() => buildReleaseNotes(changelog, '2.0.1', ''), /has no section "2.0.1"/);
  assert.match(buildReleaseNotes(readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8'), VERSION, ''), /^- /m);
});

const skip = spawnSync('gpg', ['--version']).status !== 0 && 'gpg is not installed';

test('checksums are pinned only from a list that a key of the keyring has signed', { skip }, async (t) => {
  const home = folderFor(t);
  const gpg = (args: string[], input = ''): Buffer =>
    execFileSync('gpg', ['--homedir', home, '--batch', '--quiet', '--passphrase', '', ...args], { input });
  const archive = await publish('26.1.0', 'linux-arm64');
  const list = `${listOf([archive])}${archive.sum}  node-v26.1.0-aix-ppc64.tar.gz\n`;
  for (const name of ['maker', 'stranger']) gpg(['--quick-generate-key', name, 'ed25519']);
  const [good, foreign] = ['maker', 'stranger'].map((name) => gpg(['--local-user', name, '--detach-sign'], list));
  const keyring = join(home, 'keys.gpg');
  writeFileSync(keyring, gpg(['--export', 'maker']));
  execFileSync('gpgconf', ['--homedir', home, '--kill', 'gpg-agent']);

  const files = new Map<string, Buffer | string | undefined>();
  const mirror = new NodejsMirror((await serveMirror(t, files)).url, { ...IO, env: {} });
  const pin = (text: string, signature: Buffer | undefined) => {
    files.set(LATEST_CHECKSUMS_PATH, text).set(`${LATEST_CHECKSUMS_PATH}.sig`, signature);
    return signedChecksums(mirror, LATEST_CHECKSUMS_PATH, keyring);
  };
  await assert.rejects(pin(list, foreign), /does not accept the signature/);
  await assert.rejects(pin(list.replaceAll('26.1.0', '26.2.0'), good), /does not accept the signature/);

  const source = readFileSync(join(ROOT, 'dist/cli/hosts/runtime/pinned.js'), 'utf8');
  writeFileSync(join(home, 'pinned.mjs'), withPins(withPins(source, { older: '00' }), await pin(list, good)));
  const { PINNED } = (await import(join(home, 'pinned.mjs'))) as { PINNED: unknown };
  assert.deepEqual(PINNED, { [archive.name]: archive.sum });
});

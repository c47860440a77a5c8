import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { SimClock } from '../../../lib/clock.js';
import { fakeNode, folderFor, listOf, publish, serveMirror } from '../testing/fake-nodejs.js';
import type { NodejsPlatform } from './archives.js';
import { LATEST_CHECKSUMS_PATH } from './mirror.js';
import { NodejsProvider, type NodejsSources } from './supply.js';

const [X64, ARM] = [await publish('26.1.0', 'linux-x64'), await publish('26.1.0', 'linux-arm64', Buffer.from('arm'))];
const PINS = { [X64.name]: X64.sum, [ARM.name]: ARM.sum };

async function setUp(t: TestContext) {
  const home = folderFor(t);
  const files = new Map<string, Buffer | string | undefined>([X64, ARM].map(({ path, data }) => [path, data]));
  const mirror = await serveMirror(t, files);
  const clock = new SimClock();
  const said: string[] = [];
  const own = { version: '28.2.0', platform: 'linux-x64', path: join(home, 'node') };
  writeFileSync(own.path, 'own');
  const supply = (sources: Partial<NodejsSources>, SWARM_NODEJS = ''): NodejsProvider =>
    new NodejsProvider(
      { clock, cwd: home, env: { HOME: home, SWARM_NODEJS }, err: (text) => void said.push(String(text)) },
      { pinned: {}, origin: mirror.url, local: undefined, ...sources },
    );
  return { ...mirror, home, files, clock, supply, said, own };
}

async function programOf(supply: NodejsProvider, platform: NodejsPlatform): Promise<string> {
  return gunzipSync((await supply.provide(platform)).gzipped).toString();
}

test('a pinned archive is downloaded once for all hosts and commands, and again if its copy is damaged', async (t) => {
  const { supply, asked, home } = await setUp(t);
  const first = supply({ pinned: PINS });
  const programs = [first, first].map((each) => programOf(each, 'linux-arm64'));
  assert.deepEqual(await Promise.all(programs), ['arm', 'arm']);
  assert.equal(await programOf(supply({ pinned: PINS }), 'linux-arm64'), 'arm');
  assert.deepEqual(asked, [ARM.path]);
  writeFileSync(join(home, '.cache/swarm/nodejs', ARM.name), X64.data);
  assert.equal(await programOf(supply({ pinned: PINS }), 'linux-arm64'), 'arm');
});

test('an archive that differs from its pin is refused from every source, whatever the mirror lists', async (t) => {
  const { supply, files, url, home } = await setUp(t);
  const other = await publish('26.1.0', 'linux-x64', Buffer.from('changed'));
  files.set(X64.path, other.data).set(LATEST_CHECKSUMS_PATH, listOf([other]));
  writeFileSync(join(home, X64.name), other.data);
  for (const named of ['', url, X64.name])
    await assert.rejects(programOf(supply({ pinned: PINS }, named), 'linux-x64'), new RegExp(`must be ${X64.sum}`));
  assert.deepEqual(readdirSync(join(home, '.cache/swarm/nodejs')), []);
});

test('without pins, hosts get the newest Node.js 26, whatever runs the command', async (t) => {
  const { supply, files, asked, own } = await setUp(t);
  files.set(LATEST_CHECKSUMS_PATH, listOf([X64, ARM]));
  const ofMac = supply({});
  assert.equal(await programOf(ofMac, 'linux-arm64'), 'arm');
  for (const each of [ofMac, supply({ local: own })])
    assert.equal(await programOf(each, 'linux-x64'), fakeNode('26.1.0').toString());
  assert.deepEqual(asked, [LATEST_CHECKSUMS_PATH, ARM.path, X64.path, LATEST_CHECKSUMS_PATH]);
});

test('nothing is downloaded if the pinned release runs the command, or if downloads are off', async (t) => {
  const { supply, asked, said, own } = await setUp(t);
  assert.equal(await programOf(supply({ local: { ...own, version: '26.1.0' }, pinned: PINS }), 'linux-x64'), 'own');
  assert.equal(await programOf(supply({ local: own, origin: 'OFF' }), 'linux-x64'), 'own');
  assert.deepEqual([asked, said], [[], []]);
});

test("after a failed download, this machine's Node.js serves its own platform, with one warning", async (t) => {
  const { supply, files, said, own, server, url } = await setUp(t);
  const fallsBack = async (why: RegExp): Promise<void> => {
    const command = supply({ local: own });
    for (let host = 0; host < 2; host++) assert.equal(await programOf(command, 'linux-x64'), 'own');
    const [warning = '', ...more] = said.splice(0).filter((line) => line.startsWith('Warning'));
    assert.match(warning, why);
    assert.deepEqual(more, []);
    await assert.rejects(programOf(command, 'linux-arm64'), why);
    await assert.rejects(programOf(supply({ local: own }, url), 'linux-x64'), why, 'a named source has no fallback');
  };
  files.set(LATEST_CHECKSUMS_PATH, '<h1>Log in to the Wi-Fi</h1>');
  await fallsBack(/it has none for linux/);
  files
    .set(LATEST_CHECKSUMS_PATH, listOf([X64, ARM]))
    .set(X64.path, 'changed')
    .set(ARM.path, 'changed');
  await fallsBack(/its SHA-256 is/);
  server.on('connection', (socket) => socket.resetAndDestroy());
  await fallsBack(/ECONNRESET|EPIPE|hang up/);
});

test('an upgrade downloads only a newer release, and without a download keeps the major version', async (t) => {
  const { supply, files, asked, said, own } = await setUp(t);
  const after = async (installed: string) => (await supply({ local: own }).findUpdate('linux-x64', installed))?.version;
  assert.deepEqual([await after('26.0.0'), await after('28.1.0')], [undefined, '28.2.0']);
  assert.match(said.join(), /^Warning: going on without the newest Node.js: .*404/);
  files.set(LATEST_CHECKSUMS_PATH, listOf([X64]));
  assert.equal(await after('26.1.0'), undefined);
  assert.ok(!asked.includes(X64.path));
  assert.deepEqual([await after('22.9.0'), await after('28.1.0')], ['26.1.0', '28.2.0']);
});

test('without pins, a mirror that the user names is checked against its own list', async (t) => {
  const { supply, files, url } = await setUp(t);
  await assert.rejects(programOf(supply({}, url), 'linux-arm64'), /SHASUMS256.txt: the server answers with status 404/);
  files.set(LATEST_CHECKSUMS_PATH, listOf([X64, ARM]).replaceAll('\n', '\r\n')).set(X64.path, X64.data.subarray(0, -9));
  assert.equal(await programOf(supply({}, ` ${url}/ `), 'linux-arm64'), 'arm');
  await assert.rejects(programOf(supply({}, url), 'linux-x64'), /its SHA-256 is/);
});

test('a mirror that is silent, is gone, or has a login in its URL is named as the cause', async (t) => {
  const { supply, files, url, clock, server } = await setUp(t);
  files.set(ARM.path, undefined);
  const silent = assert.rejects(programOf(supply({ pinned: PINS }), 'linux-arm64'), /nothing has arrived for 60 s/);
  await once(server, 'request');
  await clock.advance(60_000);
  await silent;
  server.close().closeAllConnections();
  await assert.rejects(programOf(supply({ pinned: PINS }), 'linux-x64'), /linux-x64.tar.gz: .*ECONN/);
  await assert.rejects(programOf(supply({}, url.replace('//', '//ana:secret@')), 'linux-x64'), ({ message }: Error) => {
    return /has a login/.test(message) && !message.includes('secret');
  });
});

test('a folder gives its newest archive for each platform, also one of xz', async (t) => {
  const { supply, home } = await setUp(t);
  for (const { name, data } of [X64, await publish('26.10.0', 'linux-x64'), await publish('26.9.0', 'linux-x64')])
    writeFileSync(join(home, name), data);
  writeFileSync(join(home, ARM.name.replace(/gz$/, 'xz')), execFileSync('xz', { input: gunzipSync(ARM.data) }));
  assert.equal((await supply({}, '.').provide('linux-x64')).version, '26.10.0');
  assert.equal(await programOf(supply({}, home), 'linux-arm64'), 'arm');
});

test('a file that is missing, renamed, cut off, too old or for another processor is refused', async (t) => {
  const { supply, home } = await setUp(t);
  const old = await publish('24.1.0', 'linux-x64');
  const refused = async (name: string, data: Buffer, why: RegExp): Promise<void> => {
    writeFileSync(join(home, name), data);
    await assert.rejects(programOf(supply({}, name), 'linux-x64'), why);
  };
  await assert.rejects(programOf(supply({}, 'nothing'), 'linux-x64'), /nothing.*no such file or folder/);
  await refused('node.tar.gz', X64.data, /must have the name that nodejs.org gives it/);
  await refused(X64.name, X64.data.subarray(0, 60), /does not unpack \(\S/);
  await refused(old.name, old.data, /too old, and 26 or later is needed/);
  await refused(ARM.name, ARM.data, /has none for linux-x64/);
});

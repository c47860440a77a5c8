import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { imageArchive, inPieces, tarOf, type Packed } from '../testing/archives.js';
import { computeContentDigest } from './content-digest.js';

const APP: Packed = { name: 'app/run', content: 'echo 1', mode: 0o755 };
const LINK: Packed = { name: 'run', type: 'symlink', linkname: 'app/run' };
const SETTINGS = { Cmd: ['/run'], Env: ['A=1', 'B=2'], Labels: { a: '1', b: '2' } };
const CONFIG = { os: 'linux', architecture: 'amd64', config: SETTINGS };

async function digestOf(layers: readonly (Packed[] | Buffer)[], config: object = {}): Promise<string> {
  const bytes = await Promise.all(layers.map(async (layer) => (Buffer.isBuffer(layer) ? layer : tarOf(layer))));
  return computeContentDigest(inPieces(await imageArchive('web:1', { ...CONFIG, ...config }, bytes)));
}

test('content digest: times, the builder and compression do not count', async () => {
  const later = [
    { ...APP, mtime: new Date(1e12), uname: 'root', pax: { mtime: '1000000000.5', atime: '1' } },
    { ...LINK, mtime: new Date(1e12) },
  ];
  const config = {
    ...{ created: '2026-01-01T00:00:00Z', history: [{ created_by: 'COPY' }], container: 'ab', docker_version: '20.10' },
    config: { ...SETTINGS, Labels: { b: '2', a: '1' }, Image: 'sha256:ab', Hostname: '', Tty: false, Volumes: null },
  };
  const first = await digestOf([[APP, LINK]]);
  assert.equal(await digestOf([later], config), first);
  assert.equal(await digestOf([gzipSync(await tarOf(later))], config), first);
});

test('content digest: every other change of a file or a setting counts', async () => {
  const files: Packed[][][] = [
    [[APP, LINK]],
    ...[
      { content: 'echo 2' },
      { name: 'app/rum' },
      { name: `${'long/'.repeat(30)}run` },
      { name: `${'lang/'.repeat(30)}run` },
      { name: 'é'.repeat(200) },
      { mode: 0o4755 },
      { uid: 1 },
      { gid: 1 },
      { pax: { uid: '3000000' } },
      { pax: { 'SCHILY.xattr.security.capability': 'a' } },
      { pax: { 'SCHILY.xattr.security.capability': 'b' } },
    ].map((change) => [[{ ...APP, ...change }, LINK]]),
    [[APP, { ...LINK, linkname: 'app' }]],
    [[APP, { ...LINK, type: 'link' }]],
    [[APP, LINK], [{ name: 'app/.wh.run' }]],
    [[{ name: 'app/.wh.run' }], [APP, LINK]],
    ...[1, 2].map((devminor): Packed[][] => [[{ name: 'null', type: 'character-device', devminor }]]),
  ];
  const settings = [
    { Cmd: ['/run', ''] },
    { Env: ['B=2', 'A=1'] },
    { Labels: { ...SETTINGS.Labels, c: '' } },
    { ExposedPorts: { '80/tcp': {} } },
    { StopTimeout: 0 },
    { OfTheFuture: true },
  ];
  const configs = [{ architecture: 'arm64' }, ...settings.map((change) => ({ config: { ...SETTINGS, ...change } }))];
  const digests = await Promise.all([
    ...files.map((layers) => digestOf(layers)),
    ...configs.map((config) => digestOf([[APP, LINK]], config)),
  ]);
  assert.equal(new Set(digests).size, digests.length);
});

test('content digest: a layer that cannot be read counts with its exact bytes', async () => {
  const damaged = async (last: string): Promise<Buffer> =>
    Buffer.concat([(await tarOf([APP])).subarray(0, 1024), Buffer.alloc(100_000, 'x'), Buffer.from(last)]);
  const [a, b] = [await damaged('a'), await damaged('b')];
  const layers = [a, b, gzipSync(a), gzipSync(b), Buffer.from('zstd a'), Buffer.from('zstd b')];
  const digests = await Promise.all(layers.map((layer) => digestOf([layer, [LINK]])));
  assert.equal(new Set(digests).size, digests.length);
  assert.equal(await digestOf([a, [{ ...LINK, mtime: new Date(1e12) }]]), digests[0]);
});

import assert from 'node:assert/strict';
import { PassThrough, Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { test } from 'node:test';
import { extract } from 'tar-stream';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readTarEntries } from '../archives/tar-entries.js';
import { inPieces, tarOf, type Packed } from '../testing/archives.js';
import { restrictArchiveImageNames } from './confined-archive.js';

const OWN = 'swarm.internal/shop/web:1';
const OTHER = 'postgres:17';
const [A, B, C] = ['a'.repeat(64), 'b'.repeat(64), 'c'.repeat(64)];
const [CONFIG, LAYER] = [`blobs/sha256/${A}`, `blobs/sha256/${B}`];
const PARTS: Packed[] = [
  { name: CONFIG, content: '{}' },
  { name: LAYER, content: 'layer' },
];
const IMAGE = { Config: CONFIG, RepoTags: [OWN], Layers: [LAYER] };
const manifest = (...images: unknown[]): Packed => ({ name: 'manifest.json', content: JSON.stringify(images) });

function checkName(name: string): void {
  if (name !== OWN) throw swarmError('USAGE', { why: `not yours: ${name}` });
}

/** Returns each entry of the new archive as its type, name and content. */
async function confined(entries: Packed[]): Promise<string[]> {
  const archive = await buffer(restrictArchiveImageNames(inPieces(await tarOf(entries)), checkName));
  const found: string[] = [];
  for await (const entry of extract().end(archive))
    found.push(`${entry.header.type} ${entry.header.name} ${await text(entry)}`);
  return found;
}

async function assertRefused(archive: Packed[] | Buffer, message: RegExp): Promise<void> {
  const source = inPieces(Buffer.isBuffer(archive) ? archive : await tarOf(archive));
  let sent = '';
  await assert.rejects(
    async () => {
      for await (const piece of restrictArchiveImageNames(source, checkName)) sent += String(piece);
    },
    { name: 'SwarmError', message },
  );
  assert.doesNotMatch(sent, /manifest\.json/);
}

test('of an archive of Docker 25 or containerd, only the blobs and the checked fields remain', async () => {
  const foreign = { [`sha256:${B}`]: { urls: ['https://example.com/layer'] } };
  const entries = await confined([
    { name: 'blobs/', type: 'directory' },
    manifest({ ...IMAGE, repotags: [OTHER], Parent: `sha256:${C}`, LayerSources: foreign }),
    ...PARTS,
    { name: 'index.json', content: OTHER },
    { name: 'oci-layout', content: '{}' },
    { name: 'repositories', content: OTHER },
    { name: `${CONFIG}/../../../index.json`, content: OTHER },
    { name: `${C}.json`, pax: { path: 'index.json' }, content: OTHER },
    { name: 'manifest.json', type: 'symlink', linkname: LAYER },
  ]);
  assert.deepEqual(entries, [
    `file ${CONFIG} {}`,
    `file ${LAYER} layer`,
    `file manifest.json [${JSON.stringify(IMAGE)}]`,
  ]);
});

test('in an archive of Docker 20.10, a link between layers becomes the name of its target', async () => {
  const image = { Config: `${C}.json`, RepoTags: [OWN], Layers: [`${B}/layer.tar`, `${B}/layer.tar`] };
  const entries = await confined([
    { name: `${A}/layer.tar`, type: 'symlink', linkname: `../${B}/layer.tar` },
    { name: `${B}/VERSION`, content: '1.0' },
    { name: `${B}/json`, content: '{}' },
    { name: `${B}/layer.tar`, content: 'layer' },
    { name: `${C}.json`, content: '{}' },
    manifest({ ...image, Layers: [`${B}/layer.tar`, `${A}/layer.tar`] }),
  ]);
  assert.deepEqual(entries, [
    `file ${B}/layer.tar layer`,
    `file ${C}.json {}`,
    `file manifest.json [${JSON.stringify(image)}]`,
  ]);
});

test('every name of every image is checked, and an image needs one', async () => {
  await assertRefused([manifest({ ...IMAGE, RepoTags: [OWN, OTHER] }), ...PARTS], /not yours: postgres/);
  await assertRefused([manifest(IMAGE, { ...IMAGE, RepoTags: [OTHER] }), ...PARTS], /not yours: postgres/);
  await assertRefused([manifest(IMAGE), ...PARTS, manifest({ ...IMAGE, RepoTags: [OTHER] })], /not yours: postgres/);
  await assertRefused([...PARTS, manifest({ ...IMAGE, RepoTags: null })], /has no name/);
});

test('a manifest must be a short list of images whose files are in the archive', async () => {
  await assertRefused(PARTS, /has no manifest/);
  for (const images of [[], [null], [{ ...IMAGE, RepoTags: OWN }], [{ ...IMAGE, Layers: [1] }]])
    await assertRefused([...PARTS, manifest(...images)], /no list of images/);
  await assertRefused([{ name: 'manifest.json', content: '[' }], /no list of images/);
  await assertRefused([...PARTS, manifest({ ...IMAGE, Layers: ['../../etc/shadow'] })], /a file that it lacks/);
  await assertRefused([manifest(' '.repeat(limits.image_manifest_bytes_max))], /too long/);
});

test('a layer is one file, or a link to one', async () => {
  await assertRefused([{ name: LAYER, type: 'symlink', linkname: '/etc/shadow' }], /neither a file nor a link/);
  await assertRefused([{ name: LAYER, type: 'link', linkname: 'index.json' }], /neither a file nor a link/);
  await assertRefused([{ name: LAYER, type: 'character-device' }], /neither a file nor a link/);
  await assertRefused([...PARTS, ...PARTS], /twice/);
  const circle: Packed = { name: LAYER, type: 'symlink', linkname: B };
  await assertRefused([{ name: CONFIG }, circle, manifest(IMAGE)], /a file that it lacks/);
});

test('damaged and endless archives are refused', async () => {
  await assertRefused(Buffer.alloc(2000, 'x'), /no tar file/);
  await assertRefused((await tarOf([{ name: LAYER, content: 'x'.repeat(2000) }])).subarray(0, 1000), /cut short/);
  await assertRefused([{ name: LAYER, pax: { size: '-512' } }], /invalid number/);
  await assertRefused([{ name: LAYER, pax: { comment: 'x'.repeat(limits.tar_header_bytes_max) } }], /too long/);
  await assertRefused(Array<Packed>(limits.image_archive_files_max + 1).fill({ name: 'x' }), /too many files/);
});

test('a layer of 8 GiB keeps its size, and is read no faster than the engine takes it', async () => {
  const size = 8 * 2 ** 30;
  const head = (await tarOf([{ name: LAYER, pax: { size: String(size) } }])).subarray(0, -1024);
  const piece = Buffer.alloc(65_536);
  let pieces = 0;
  const endless = function* (): Generator<Buffer> {
    for (yield head; ; pieces++) yield piece;
  };
  const source = Readable.from(endless(), { objectMode: false });
  for await (const entry of readTarEntries(restrictArchiveImageNames(source, checkName))) {
    assert.equal(entry.size, size);
    for (let turn = 0; turn < 100; turn++) await new Promise(setImmediate);
    break;
  }
  assert.ok(pieces < 20, `${pieces} pieces were read`);
});

test('the source stays open after a refusal, and its own error is passed on', async () => {
  const open = new PassThrough();
  open.write(Buffer.alloc(512, 'x'));
  await assert.rejects(text(restrictArchiveImageNames(open, checkName)), /no tar file/);
  assert.equal(open.destroyed, false);
  const broken = new PassThrough();
  const result = text(restrictArchiveImageNames(broken, checkName));
  broken.destroy(new Error('the caller has left'));
  await assert.rejects(result, /the caller has left/);
});

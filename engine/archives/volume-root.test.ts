import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { gzipSync } from 'node:zlib';
import { BLOCK_BYTES, FIELDS, computeChecksum } from './tar-header.js';
import { openArchive } from './volume-root.js';

/** Returns the archive in pieces, as it may arrive over a network. */
const inPieces = (archive: Buffer, size: number): Readable =>
  Readable.from(
    Array.from({ length: Math.ceil(archive.length / size) }, (_, i) => archive.subarray(i * size, (i + 1) * size)),
    { objectMode: false },
  );
const list = (archive: Buffer): string =>
  execFileSync('tar', ['tvf', '-', '--numeric-owner'], { input: archive }).toString();

test('volume archives: the folder’s own entry is found, however the archive was made and arrives', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'volume-root-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'data'));
  writeFileSync(join(folder, 'data', 'table'), 'row');
  chmodSync(folder, 0o750);
  const pack = (...args: string[]): Buffer => execFileSync('tar', ['c', '-C', folder, ...args], { maxBuffer: 2 ** 24 });
  const owners = ['--owner=999', '--group=34567890']; // too large for a header
  for (const format of ['--format=pax', '--format=ustar', '--format=gnu']) {
    const archive = pack(format, ...(format === '--format=pax' ? owners : ['--owner=999', '--group=998']), '.');
    for (const [sent, size] of [
      [archive, 7],
      [archive, 65_536],
      [gzipSync(archive), 100],
    ] as const) {
      const { plain, root } = await openArchive(inPieces(sent, size), 'volume');
      assert.ok(root);
      assert.match(list(root), /^drwxr-x--- 999\/(34567890|998) .* volume\/\n$/, format);
      assert.deepEqual(await buffer(plain), archive);
    }
  }
  // Like archives of `git archive`, which begin with attributes of all entries.
  const comment = await openArchive(inPieces(pack('--format=pax', '--pax-option=comment=x', '.'), 512), 'volume');
  assert.match(list(comment.root ?? Buffer.alloc(0)), /^drwxr-x--- .* volume\/\n$/);
  for (const format of ['--format=pax', '--format=v7']) {
    const { plain, root, folder } = await openArchive(inPieces(pack(format, 'data'), 512), 'volume');
    assert.deepEqual({ root, folder }, { root: undefined, folder: 'data/' });
    assert.match(list(await buffer(plain)), /data\/table/);
  }
});

test('volume archives: one that is cut short is reported as incomplete', async () => {
  const cut = gzipSync('text'.repeat(1000)).subarray(0, 30);
  await assert.rejects(openArchive(inPieces(cut, 100), 'volume'), /damaged or incomplete \(unexpected end of file\)/);
});

test('volume archives: other files are refused', async () => {
  for (const text of ['', 'x', 'text'.repeat(1000), gzipSync('text')])
    await assert.rejects(openArchive(inPieces(Buffer.from(text), 100), 'volume'), { code: 'ARCHIVE_UNREADABLE' });
});

test('volume archives: one that was cut between two files fails as well', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'volume-root-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const archive = execFileSync('tar', ['c', '-C', folder, '.']);
  const { plain } = await openArchive(inPieces(archive.subarray(0, 512), 100), 'volume');
  await assert.rejects(buffer(plain), /cut short/);
});

test('volume archives: an extended header with an invalid size is refused', async () => {
  for (const size of ['zzz', '-1000', '9']) {
    const header = Buffer.alloc(BLOCK_BYTES);
    header.write('PaxHeaders/x');
    header.write(size, FIELDS.size.at);
    header.write('x', FIELDS.type.at);
    header.write(computeChecksum(header).toString(8), FIELDS.sum.at);
    await assert.rejects(openArchive(inPieces(header, 100), 'volume'), {
      code: 'ARCHIVE_UNREADABLE',
      message: /invalid number/,
    });
  }
});

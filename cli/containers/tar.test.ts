import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { computeArchiveSize, packEntry, type LocalTarEntry } from './tar.js';

const FILE: LocalTarEntry = { name: 'file', type: 'file', size: 0, mode: 0o640, uid: 1, gid: 2, mtime: new Date(0) };
/** More than the headers and the end of any archive here. */
const ROOM = 8 * 1024;

/** Returns what GNU tar lists of the entry's archive. The content is a hole in a file, so it needs no space. */
async function listed(t: TestContext, entry: LocalTarEntry): Promise<string> {
  const zeros = new Readable({ read: () => void zeros.push(Buffer.alloc(ROOM)) });
  let head = Buffer.alloc(0);
  for await (const part of packEntry(entry, entry.size > 0 ? zeros : undefined) as AsyncIterable<Buffer>) {
    head = Buffer.concat([head, part]);
    if (head.length > ROOM) break;
  }
  const folder = mkdtempSync(join(tmpdir(), 'tar-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const archive = join(folder, 'archive.tar');
  writeFileSync(archive, head);
  truncateSync(archive, entry.size + ROOM);
  const args = ['-tvf', archive, '--numeric-owner', '--utc', '--full-time', '--quoting-style=literal'];
  return execFileSync('tar', args, { encoding: 'utf8' }).trim().replace(/ +/g, ' ');
}

test('tar: a file of 8 GiB or more keeps its size', async (t) => {
  for (const size of [2 ** 31, 2 ** 32 + 1, 2 ** 33 - 1, 2 ** 33, 2 ** 36 + 5])
    assert.equal(await listed(t, { ...FILE, size }), `-rw-r----- 1/2 ${size} 1970-01-01 00:00:00 file`);
});

test('tar: times before 1970 and after 2038 are kept', async (t) => {
  for (const time of ['1969-12-31 23:59:59', '1901-01-01 00:00:00', '2038-01-19 03:14:08', '2300-01-01 00:00:00'])
    assert.equal(await listed(t, { ...FILE, mtime: new Date(`${time}Z`) }), `-rw-r----- 1/2 0 ${time} file`);
});

test('tar: a file without any permission gets none', async (t) => {
  assert.match(await listed(t, { ...FILE, mode: 0 }), /^-{10} /);
  assert.match(await listed(t, { ...FILE, type: 'directory', mode: 0 }), /^d-{9} /);
});

test('tar: large ids, long names and long targets of links are kept', async (t) => {
  const [name, linkname] = ['ä'.repeat(127), 'x/'.repeat(500)];
  assert.equal(
    await listed(t, { ...FILE, type: 'symlink', name, linkname, uid: 2 ** 32 - 2, gid: 2 ** 18 }),
    `lrw-r----- 4294967294/262144 0 1970-01-01 00:00:00 ${name} -> ${linkname}`,
  );
});

test('tar: the size of an archive is only predicted if it has a plain header', async () => {
  assert.equal(computeArchiveSize(FILE), (await buffer(packEntry(FILE))).length);
  for (const more of [{ size: 2 ** 33 }, { mtime: new Date(-1000) }, { uid: 2 ** 18 }, { name: 'ä' }])
    assert.equal(computeArchiveSize({ ...FILE, ...more }), undefined);
});

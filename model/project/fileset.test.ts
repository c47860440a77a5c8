import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import test from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { readFileset, verifyFileset } from './fileset.js';
import { parseManifest } from './manifest.js';
import { filesetOf } from './testing/filesets.js';
import { formatProjectVolumeName } from './volume-name.js';

const DAMAGED = { code: 'FILESET_DAMAGED' };
const HASH = 'a'.repeat(64);

test('fileset: a reader gets the files that it asks for, and may skip others', async () => {
  const { digest, pack } = filesetOf({ a: 'skipped', 'b/grüße\n.txt': 'x'.repeat(300_000), empty: '', link: '-> a' });
  const read = await readFileset(pack(), digest, async ({ files }) => {
    const sizes: Record<string, number> = {};
    for await (const { path, content } of files) if (path !== 'a') sizes[path] = (await text(content)).length;
    return sizes;
  });
  assert.deepEqual(read, { 'b/grüße\n.txt': 300_000, empty: 0 });
});

test('fileset: other bytes than those of its digest are refused', async () => {
  const { digest, pack } = filesetOf({ a: 'one', b: 'two' });
  const packed = await buffer(pack());
  const plain = gunzipSync(packed).toString();
  const verify = (bytes: Buffer) => verifyFileset(Readable.from([bytes]), digest);
  await verify(packed);
  for (const changed of [
    plain.replace('onetwo', 'onetwO'),
    plain.slice(0, -1),
    `${plain}!`,
    plain.replace('"a"', '"c"'),
    '',
  ])
    await assert.rejects(verify(gzipSync(changed)), DAMAGED, changed);
  await assert.rejects(verify(packed.subarray(0, -10)), DAMAGED);
  await assert.rejects(verify(Buffer.from(plain)), DAMAGED);
});

test('manifest: no path leads out of the top folder or through a link, and no file gets the rights of its owner', () => {
  const top = ['', 'folder', 0o755];
  const file = (path: string, mode = 0o644, size = 1) => [path, 'file', mode, size, HASH, false];
  assert.equal(parseManifest(JSON.stringify([top, ['d', 'folder', 0o1777], file('d/a')])).size, 3);
  const refused = [
    [top, file('../a')],
    [top, ['..', 'folder', 0o755], file('../a')],
    [top, file('/a')],
    [top, file('d/a')],
    [top, ['d', 'link', '/etc'], file('d/a')],
    [top, file('a'), file('a')],
    [top, file('a\0')],
    [top, file('a', 0o4755)],
    [top, file('a', 0o644, 2 ** 40)],
    [['', 'link', '/']],
    [],
  ];
  for (const rows of refused) assert.throws(() => parseManifest(JSON.stringify(rows)), DAMAGED, JSON.stringify(rows));
});

test('volume name: it never changes, and no two paths share one', () => {
  const names = (...paths: string[]) => paths.map((path) => formatProjectVolumeName('shop', path));
  assert.deepEqual(names('.', './data', './db/data', './my-app.conf', '../shared', './my files'), [
    'shop_project',
    'shop_project.data',
    'shop_project.db--data',
    'shop_project.my-app.conf',
    'shop_project...--shared',
    'shop_project.my_files---f8701d7c',
  ]);
  const alike = names('./a/b', './a--b', './a-/b', './a/-b', './a b', './a_b', './aäb', `./${'a'.repeat(200)}`);
  assert.equal(new Set(alike).size, alike.length);
  for (const name of alike) assert.match(name, /^\w[\w.-]{1,120}$/);
});

import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { pack } from 'tar-stream';
import { tarOf } from '../testing/archives.js';
import { readTar } from './read-tar.js';

async function sizesIn(archive: Buffer): Promise<Record<string, number | undefined>> {
  const sizes: Record<string, number | undefined> = {};
  for await (const { name, data } of readTar(archive)) sizes[name] = data?.length;
  return sizes;
}

test('readTar: only files have data, also after a folder whose header gives a size', async () => {
  const packing = pack();
  packing.entry({ name: 'folder', type: 'directory', size: 4096 });
  packing.entry({ name: 'link', type: 'symlink', linkname: 'large' });
  packing.entry({ name: 'empty' }, '');
  packing.entry({ name: 'large' }, Buffer.alloc(100_000));
  packing.finalize();
  assert.deepEqual(await sizesIn(await buffer(packing)), {
    folder: undefined,
    link: undefined,
    empty: 0,
    large: 100_000,
  });
});

test('readTar: an archive that ends within a header, a file or its padding is refused', async () => {
  const archive = await tarOf([{ name: 'large', content: Buffer.alloc(100_000) }]);
  for (const length of [1, 511, 512, 513, 1024, 51_200, 100_512, 100_513])
    await assert.rejects(sizesIn(archive.subarray(0, length)), /Unexpected end of data/, `${length} bytes`);
});

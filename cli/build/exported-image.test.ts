import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { afterEach, beforeEach } from 'node:test';
import { imageArchive, inPieces, tarOf } from '../../engine/testing/archives.js';
import { must } from '../../lib/assert.js';
import { limits } from '../../lib/limits.js';
import { ExportedImage, withExportTools } from './exported-image.js';
import { LayerCache } from './layer-cache.js';

const layerOf = (content: string): Promise<Buffer> => tarOf([{ name: 'file', content }]);
const [BASE, FIRST, SECOND] = await Promise.all([layerOf('x'.repeat(3e6)), layerOf('1'), layerOf('2')]);
const SETTINGS = { architecture: 'amd64', config: { Cmd: ['serve'] } };

let home: string;
beforeEach(() => void (home = mkdtempSync(join(tmpdir(), 'layers-'))));
afterEach(() => rmSync(home, { recursive: true }));

/** One command. It also returns how often the engine has exported the image, and the sizes of what was kept. */
function command<Result>(layers: Buffer[], work: (image: ExportedImage) => Promise<Result>, HOME = home) {
  return withExportTools({ HOME }, async (tools) => {
    const added = test.mock.method(tools.spool, 'add');
    const archive = test.mock.fn(async () => inPieces(await imageArchive('web:1', SETTINGS, layers), 70_000));
    const result = await work(new ExportedImage(tools, archive));
    const kept = await Promise.all(added.mock.calls.map(async ({ result }) => (await result)?.size));
    return { result, exports: archive.mock.callCount(), hasReadBase: kept.includes(BASE.length) };
  });
}
const digest = (image: ExportedImage): Promise<string> => image.computeDigest();
const layer = (index: number) => async (image: ExportedImage) => {
  await image.computeDigest();
  const id = must((await image.readConfig()).layers[index], 'a layer');
  return buffer(must((await image.readLayers([id])).get(id), 'its file').read());
};

test('an image keeps the digest that 0.8.2 gave it, also when its base is not read again', async () => {
  const result = '8d6c6fbf34e055b1ddd0771f8cbe6f109e2d1cf85d638499cf28b890ec5ff5fa';
  assert.deepEqual(await command([BASE, SECOND], digest, '/proc/nowhere'), { result, exports: 1, hasReadBase: true });
  await command([BASE, FIRST], digest);
  assert.deepEqual(await command([BASE, SECOND], digest), { result, exports: 1, hasReadBase: false });
});

test('one export names the image and gives its new layers, and only an old layer takes another', async () => {
  assert.deepEqual(await command([BASE, FIRST], layer(0)), { result: BASE, exports: 1, hasReadBase: true });
  assert.deepEqual(await command([BASE, SECOND], layer(1)), { result: SECOND, exports: 1, hasReadBase: false });
  assert.deepEqual(await command([BASE, SECOND], layer(0)), { result: BASE, exports: 2, hasReadBase: true });
});

test('a damaged cache changes no name', async () => {
  const first = await command([BASE, FIRST], digest);
  const path = join(home, '.cache/swarm/layers-1');
  const whole = readFileSync(path, 'utf8');
  for (const text of ['', '\0\xff', whole.slice(0, 100), whole.replace(/(?<=^files\S+ )..../gm, '0000')]) {
    writeFileSync(path, text);
    assert.deepEqual(await command([BASE, FIRST], digest), first);
  }
});

test('a full cache forgets what was used longest ago', async () => {
  const cache = await LayerCache.open({ XDG_CACHE_HOME: home });
  for (let key = 0; key <= limits.layer_cache_entries_max; key++) cache.set('id', String(key), 'known');
  cache.get('id', '0');
  await cache.save();
  const next = await LayerCache.open({ XDG_CACHE_HOME: home });
  assert.deepEqual([next.get('id', '0'), next.get('id', '1'), next.get('id', '2')], ['known', undefined, 'known']);
});

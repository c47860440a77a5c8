import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { inPieces, tarOf } from '../../../engine/testing/archives.js';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { LayerStore, LAYER_RANKS } from './layer-store.js';

const MB = 1e6;

async function layerOf(bytes: number) {
  const tar = await tarOf([{ name: 'file', content: randomBytes(bytes) }]);
  return { id: `sha256:${createHash('sha256').update(tar).digest('hex')}`, gzipped: gzipSync(tar, { level: 1 }) };
}
type Layer = Awaited<ReturnType<typeof layerOf>>;

/** The disk has 60 MB, so the store may take 6. */
function setUp(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-layers-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const clock = new SimClock();
  const disk = { size: 60 * MB, others: 0 };
  const files = (): string[] => readdirSync(folder).map((file) => join(folder, file));
  const used = (): number => files().reduce((sum, file) => sum + statSync(file).size, 0);
  const open = () => {
    const space = () => ({ size: disk.size, free: disk.size - disk.others - used() });
    const store = new LayerStore({ folder, clock, log: silentLog, space });
    store.start();
    const add = ({ id, gzipped }: Layer, stack = 'shop') =>
      store.add(stack, inPieces(gzipped, 100_000), (found) => found === id);
    const has = (...layers: Layer[]) => layers.map(({ id }) => store.find('shop', id) !== undefined);
    const read = ({ id }: Layer) => buffer(store.read(store.find('shop', id) ?? assert.fail()));
    return { store, add, has, read };
  };
  return { folder, clock, disk, files, open, ...open() };
}

test('layer store: a layer outlives the process and belongs to its stack, and an unfinished one goes', async (t) => {
  const { store, add, open, folder, files } = setUp(t);
  const [layer, foreign] = [await layerOf(1000), await layerOf(1000)];
  await add(layer);
  await add(foreign, 'bank');
  store.stop();
  writeFileSync(join(folder, 'draft-7'), 'half');
  const { has, read } = open();
  assert.deepEqual(has(layer, foreign), [true, false]);
  assert.deepEqual(await read(layer), layer.gzipped);
  assert.equal(files().length, 2);
});

test('layer store: what is cut off, has a tail or has another digest leaves no file', async (t) => {
  const { add, files } = setUp(t);
  const [{ id, gzipped }, other] = [await layerOf(1000), await layerOf(1000)];
  for (const damaged of [gzipped.subarray(0, -4), Buffer.concat([gzipped, Buffer.alloc(9)])])
    await assert.rejects(add({ id, gzipped: damaged }), { code: 'ARCHIVE_UNREADABLE' });
  assert.equal(await add({ id, gzipped: other.gzipped }), other.id);
  assert.deepEqual(files(), []);
});

test('layer store: a damaged file is never read to its end, and the layer is asked for again', async (t) => {
  const { add, has, read, files } = setUp(t);
  const layer = await layerOf(1000);
  await add(layer);
  truncateSync(files()[0] ?? '', 500);
  await assert.rejects(read(layer), { code: 'LAYER_MISSING' });
  assert.deepEqual([has(layer), files()], [[false], []]);
});

test('layer store: the layer used longest ago gives way, but none of a deploy that is under way', async (t) => {
  const { add, has, clock } = setUp(t);
  const [a, b, c] = [await layerOf(2 * MB), await layerOf(2 * MB), await layerOf(2 * MB)];
  await add(a);
  await add(b);
  await assert.rejects(add(c), { code: 'LAYERS_NO_ROOM' });
  await clock.advance(1000);
  has(a);
  await clock.advance(limits.layers_in_use_ms + 1);
  await add(c);
  assert.deepEqual(has(a, b, c), [true, false, true]);
});

test('layer store: it gives room back when others fill the disk, and when a layer rests for long', async (t) => {
  const { add, clock, disk, files } = setUp(t);
  await add(await layerOf(2 * MB));
  await add(await layerOf(2 * MB));
  disk.others = 51 * MB;
  await clock.advance(limits.layers_clean_ms);
  assert.equal(files().length, 1);
  clock.adjust(limits.layers_keep_ms);
  await clock.advance(limits.layers_clean_ms);
  assert.deepEqual([files(), clock.next()], [[], undefined]);
});

test('layer store: needed layers do not expire, and those of services give way to no upload', async (t) => {
  const { store, clock, add } = setUp(t);
  const [running, earlier, unneeded] = [await layerOf(2 * MB), await layerOf(2 * MB), await layerOf(1000)];
  const kept = () => [running, earlier, unneeded].map(({ id }) => store.has('shop', id));
  for (const layer of [running, earlier, unneeded]) await add(layer);
  store.pin([
    { stack: 'shop', id: running.id, rank: LAYER_RANKS.service },
    { stack: 'shop', id: earlier.id, rank: LAYER_RANKS.revision },
  ]);
  await clock.advance(limits.layers_keep_ms + 2 * limits.layers_clean_ms);
  assert.deepEqual(kept(), [true, true, false]);
  await assert.rejects(add(await layerOf(5 * MB)), { code: 'LAYERS_NO_ROOM' });
  assert.deepEqual(kept(), [true, false, false]);
});

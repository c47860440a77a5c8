/** Engines that answer as real ones seldom do. e2e/scenarios/remote/layer-protocol.e2e.ts has the real ones. */
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { computeContentDigest } from '../../../engine/images/content-digest.js';
import { imageArchive, tarOf } from '../../../engine/testing/archives.js';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog as log } from '../../../lib/log.js';
import { formatBuiltRepository, toContentTag } from '../../../model/image/built.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { TransferPacer } from '../../access/tunnels/pacer.js';
import { createPullEngines } from '../pulls/engines.js';
import { ImageCache } from './cache.js';
import { ImageCatalog } from './catalog.js';
import { createImageEngines } from './engines.js';
import { LayerStore } from './layer-store.js';
import { LayerSupply } from './supply.js';

const build = { platform: { os: '', architecture: '', variant: '' }, isDefault: true, isPacked: false };
const COPY = { image: 'web', build, kind: 'manager', from: 'm', to: 'w' } as const;
const BASE_BYTES = 100_000;

/** One server stands for all nodes, and the target has the lower of two layers. `loads`: the answers to loads. */
async function setUp(t: TestContext, { free = 1e11, loads = [] as string[] } = {}) {
  const layers = [
    await tarOf([{ name: 'base', content: randomBytes(BASE_BYTES) }]),
    await tarOf([{ name: 'top', content: '1' }]),
  ];
  const archive = await imageArchive('web:latest', {}, layers);
  const ids = layers.map((layer) => `sha256:${createHash('sha256').update(layer).digest('hex')}`);
  const inspected = JSON.stringify({ Id: 'one', RootFS: { Layers: ids } });
  const answers: Record<string, string | Buffer> = {
    '/images/web:latest/json': inspected,
    '/images/docker.io/library/web:latest/json': inspected,
    '/images/web:latest/get': archive,
    '/images/one/get': archive,
  };
  const uploads: Buffer[] = [];
  const server = createServer((request, response) => {
    const path = decodeURIComponent(request.url?.replace(/^\/v[\d.]+|\?.*/g, '') ?? '');
    void buffer(request).then((body) => {
      if (body.length > 0) uploads.push(body);
      const answer = path === '/images/load' ? (loads.shift() ?? '{}') : answers[path];
      response.writeHead(answer === undefined ? 404 : 200).end(answer);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const folder = mkdtempSync(join(tmpdir(), 'swarm-layers-'));
  t.after(() => {
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  const { port } = server.address() as AddressInfo;
  const noted: string[] = [];
  const layersFolder = join(folder, 'layers');
  const start = () => {
    const clock = new SimClock();
    const layers = new LayerStore({ folder: layersFolder, clock, log, space: () => ({ size: 1e11, free }) });
    const catalog = new ImageCatalog({ folder: join(folder, 'images'), clock, log });
    for (const part of [layers, catalog]) part.start();
    const supply = new LayerSupply({
      dial: () => Promise.resolve(connect(port, '127.0.0.1')),
      callNode: () => Promise.resolve({ present: 1, image: 'older', partial: [] }),
      ...{ layers, catalog, nodeId: 'm', log, pacer: new TransferPacer(clock) },
    });
    const pulled = createPullEngines(supply, () => undefined);
    return { ...createImageEngines(new ImageCache(supply), ({ images }) => noted.push(...images)), pulled };
  };
  const hadBase = (): boolean[] => uploads.map(({ length }) => length > BASE_BYTES);
  return { engines: start(), start, layersFolder, layers, inspected, answers, archive, uploads, hadBase, noted };
}

test('image engines: a node gets the layers that it lacks, and all if its engine refuses that', async (t) => {
  const { engines, hadBase, noted } = await setUp(t, { loads: ['{}', '{"error":"no such file"}'] });
  await engines.copy(COPY, t.signal);
  assert.deepEqual(hadBase(), [false]);
  await engines.copy(COPY, t.signal);
  assert.deepEqual(hadBase(), [false, false, true]);
  assert.deepEqual(noted, ['web', 'web']);
});

test('image engines: a manager without room for layers copies the image whole', async (t) => {
  const { engines, uploads, archive } = await setUp(t, { free: 0 });
  await engines.copy(COPY, t.signal);
  assert.deepEqual(uploads, [archive]);
});

test('image engines: a copy counts only if the image is there afterwards', async (t) => {
  const full = '{"stream":"Error unpacking image web:latest: no space left\\n"}';
  const { engines, answers, noted } = await setUp(t, { loads: [full, full] });
  await assert.rejects(engines.copy(COPY, t.signal), /no space left/);
  delete answers['/images/docker.io/library/web:latest/json'];
  await assert.rejects(engines.copy(COPY, t.signal), { code: 'IMAGE_NOT_FOUND' });
  assert.deepEqual(noted, []);
});

test('image engines: an answer that is too long is refused', async (t) => {
  const { engines, answers } = await setUp(t);
  answers['/images/web/json'] = ' '.repeat(limits.image_answer_bytes_max) + '{}';
  assert.deepEqual(await engines.inspect('w', ['db'], t.signal), ['missing']);
  await assert.rejects(engines.inspect('w', ['web'], t.signal), { code: 'ENGINE_REFUSED' });
});

test('image engines: the cache supplies an image that no engine has, also after a restart', async (t) => {
  const { engines, start, answers, uploads } = await setUp(t);
  await engines.copy(COPY, t.signal);
  for (const path of ['/images/web:latest/get', '/images/one/get']) delete answers[path];
  const restarted = start();
  assert.deepEqual(restarted.getCached('web').builds, [build]);
  await restarted.copy({ ...COPY, kind: 'cache', from: '' }, t.signal);
  assert.equal(uploads.length, 2);
});

test('image engines: of a pushed image, a worker supplies only the layers that the manager has recorded', async (t) => {
  const { engines, answers, layers, layersFolder, uploads } = await setUp(t);
  const fromWorker = () => engines.copy({ ...COPY, kind: 'worker' }, t.signal);
  await assert.rejects(fromWorker(), { code: 'IMAGE_NOT_FOUND' });
  await engines.copy(COPY, t.signal);
  rmSync(layersFolder, { recursive: true });
  assert.deepEqual(engines.getCached('web'), { builds: [], canVerify: true });
  answers['/images/web:latest/get'] = await imageArchive('web:latest', {}, [await tarOf([{ name: 'x', content: '' }])]);
  await assert.rejects(fromWorker(), { code: 'LAYER_MISSING' });
  answers['/images/web:latest/get'] = await imageArchive('planted:1', { Cmd: ['planted'] }, layers);
  await fromWorker();
  assert.deepEqual(
    uploads.map((upload) => upload.includes('planted')),
    [false, false],
  );
});

test('image engines: a worker supplies a build only if its content matches its name', async (t) => {
  const { engines, answers, archive, layers, inspected, uploads } = await setUp(t);
  const image = `${formatBuiltRepository('shop', 'web')}:${toContentTag(await computeContentDigest(Readable.from([archive])))}`;
  const fromWorker = () => engines.copy({ ...COPY, image, kind: 'worker' }, t.signal);
  answers[`/images/${image}/json`] = inspected;
  answers[`/images/${image}/get`] = await imageArchive(image, { Cmd: ['planted'] }, layers);
  await assert.rejects(fromWorker(), { code: 'IMAGE_NOT_AS_NAMED' });
  assert.deepEqual([uploads, engines.getCached(image).builds], [[], []]);
  answers[`/images/${image}/get`] = archive;
  await fromWorker();
  assert.equal(uploads.length, 1);
});

const PULLED = `web@sha256:${'1'.repeat(64)}`;

test('image engines: under a digest, a worker supplies only what a manager has pulled', async (t) => {
  const {
    engines: { pulled },
    answers,
    archive,
    layers,
    inspected,
    uploads,
  } = await setUp(t);
  answers[`/images/${toImageCopyName(PULLED)}/json`] = inspected;
  const from = await pulled.find('w', PULLED, t.signal);
  assert.ok(from);
  const accepted = await pulled.listConfigDigests({ ...from, isIdOfConfig: false }, t.signal);
  const copyOf = (sent: Buffer): Promise<void> => {
    answers['/images/one/get'] = sent;
    return pulled.copy({ image: PULLED, from, build, accepted, to: 'w2' }, t.signal);
  };
  const otherLayer = Buffer.from(archive);
  otherLayer.write('planted', BASE_BYTES / 2);
  await assert.rejects(copyOf(otherLayer), { code: 'LAYER_MISSING' });
  await assert.rejects(copyOf(await imageArchive('web', { Cmd: ['planted'] }, layers)), { code: 'IMAGE_NOT_AS_NAMED' });
  await copyOf(await imageArchive('planted:1', {}, layers));
  assert.deepEqual(
    uploads.map((upload) => upload.includes('planted')),
    [false],
  );
});

test('image engines: without room for layers, a pulled image travels whole, but never from a worker', async (t) => {
  const {
    engines: { pulled },
    answers,
    inspected,
    uploads,
  } = await setUp(t, { free: 0 });
  answers[`/images/${toImageCopyName(PULLED)}/json`] = inspected;
  const from = await pulled.find('m', PULLED, t.signal);
  assert.ok(from);
  const copy = { image: PULLED, from, build, to: 'w' };
  await assert.rejects(pulled.copy({ ...copy, accepted: ['one'] }, t.signal), { code: 'LAYERS_NO_ROOM' });
  await pulled.copy({ ...copy, accepted: 'any' }, t.signal);
  assert.deepEqual(
    uploads.map((upload) => upload.includes(toImageCopyName(PULLED))),
    [true],
  );
});

test('image engines: an incomplete image does not hide its copy', async (t) => {
  const { engines, answers, inspected } = await setUp(t);
  answers[`/images/${PULLED}/json`] = JSON.stringify({ Id: 'two', Manifests: [{ Available: false, ImageData: {} }] });
  assert.equal(await engines.pulled.find('w', PULLED, t.signal), undefined);
  answers[`/images/${toImageCopyName(PULLED)}/json`] = inspected;
  assert.equal((await engines.pulled.find('w', PULLED, t.signal))?.name, toImageCopyName(PULLED));
});

test('image engines: the copy of an image without a digest keeps its tag', async (t) => {
  const { engines, uploads } = await setUp(t);
  const from = await engines.pulled.find('m', 'web:latest', t.signal);
  assert.ok(from);
  await engines.pulled.copy({ image: 'web:latest', from, build, accepted: 'any', to: 'w' }, t.signal);
  assert.ok(uploads[0]?.includes('docker.io/library/web:latest'));
});

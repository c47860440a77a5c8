/** Engines that answer as real ones seldom do. e2e/scenarios/remote/layer-protocol.e2e.ts has the real ones. */
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { imageArchive, tarOf } from '../../engine/testing/archives.js';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog as log } from '../../lib/log.js';
import { imageEngines } from './engines.js';
import { LayerStore } from './layer-store.js';
import { LayerSupply } from './supply.js';

const build = { platform: { os: 'linux', architecture: 'amd64', variant: '' }, isDefault: true, isPacked: false };
const COPY = { image: 'web', build, from: 'm', to: 'w' };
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
  const supply = new LayerSupply({
    dial: () => Promise.resolve(connect(port, '127.0.0.1')),
    callNode: () => Promise.resolve({ present: 1, image: 'older' }),
    layers: new LayerStore({ folder, clock: new SimClock(), log, space: () => ({ size: 1e11, free }) }),
    nodeId: 'm',
    log,
  });
  const noted: string[] = [];
  const engines = imageEngines(supply, ({ images }) => noted.push(...images));
  const hadBase = (): boolean[] => uploads.map(({ length }) => length > BASE_BYTES);
  return { engines, answers, archive, uploads, hadBase, noted };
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

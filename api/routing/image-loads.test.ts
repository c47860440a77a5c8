import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { parseRequestTarget } from '../../engine/http/target.js';
import { computeContentDigest } from '../../engine/images/content-digest.js';
import { EngineProxy } from '../../engine/proxy/proxy.js';
import { imageArchive, inPieces, tarOf } from '../../engine/testing/archives.js';
import { SystemClock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { callAs } from '../../manager/testing/roles.js';
import { toContentTag, computeMultiPlatformTag } from '../../model/image/built.js';
import { forwardNonAdminLoad, forwardAdminLoad } from './image-loads.js';

const REPOSITORY = 'swarm.internal/shop/web';
const REFUSED = /does not match the content/;
const SETTINGS = { config: { User: 'app' } };
const layerOf = (text: string): Promise<Buffer> => tarOf([{ name: 'run', content: text.repeat(100_000) }]);
const [CLEAN, OTHER] = [await layerOf('a'), await layerOf('b')];
const NAME = `${REPOSITORY}:${toContentTag(await computeContentDigest(inPieces(await imageArchive('a:1', SETTINGS, [CLEAN]))))}`;

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** `whole`: the archives that the engine has got to their end. */
async function setUp(t: TestContext, role: 'deploy' | 'admin') {
  const [whole, recorded]: [Buffer[], string[][]] = [[], []];
  const at = await serve(t, (request, response) => {
    if (request.method === 'GET') return void response.end('{"ApiVersion":"1.41","MinAPIVersion":"1.12"}');
    buffer(request).then(
      (archive) => response.end(String(whole.push(archive))),
      () => undefined,
    );
  });
  const engine = new EngineProxy(`tcp://${at}`, new SystemClock());
  const call = callAs('deploy');
  const holder = call.caller.kind === 'user' ? call.caller.holder : assert.fail();
  const holders = () => ({ checkImageName: () => undefined });
  const front = await serve(t, (request, response) => {
    const asked = { request, target: parseRequestTarget(request.url ?? ''), call };
    const load = { incoming: asked, response, engine, record: (images: string[]) => recorded.push(images) };
    const loading =
      role === 'admin'
        ? forwardAdminLoad(load, { path: '/images/load', isForAgent: false })
        : forwardNonAdminLoad(load, holder, holders);
    loading.catch((error: unknown) => response.end(getErrorMessage(error)));
  });
  const load = async (archive: Buffer, query = ''): Promise<string> =>
    (await fetch(`http://${front}/images/load${query}`, { method: 'POST', body: new Uint8Array(archive) })).text();
  return { load, whole, recorded };
}

test('loads: the name of a built image is what earlier versions have given it', () => {
  assert.equal(NAME, `${REPOSITORY}:099a8a270d9d6309580a`);
});

for (const role of ['deploy', 'admin'] as const)
  test(`loads: ${role} gets a built name only for its content, and the load is recorded`, async (t) => {
    const { load, whole, recorded } = await setUp(t, role);
    const variants = `${NAME},${REPOSITORY}:${'0'.repeat(20)}`;
    const multi = `${REPOSITORY}:${computeMultiPlatformTag(variants)}`;
    assert.match(await load(await imageArchive(NAME, SETTINGS, [OTHER])), REFUSED);
    assert.match(await load(await imageArchive(NAME, {}, [CLEAN])), REFUSED);
    assert.match(await load(await imageArchive(multi, SETTINGS, [OTHER]), `?variants=${variants}`), REFUSED);
    assert.deepEqual([whole, recorded], [[], []]);
    assert.equal(await load(await imageArchive(NAME, SETTINGS, [CLEAN])), '1');
    assert.equal(await load(await imageArchive(multi, SETTINGS, [CLEAN]), `?variants=${variants}`), '2');
    assert.deepEqual(recorded, [[NAME], [multi]]);
  });

test('loads: only an administrator may send names that prove nothing, and archives that we cannot read', async (t) => {
  const [ci, admin] = [await setUp(t, 'deploy'), await setUp(t, 'admin')];
  const named = (tag: string) => imageArchive(`${REPOSITORY}:${tag}`, SETTINGS, [CLEAN]);
  const archives = [
    await named('latest'),
    await named(computeMultiPlatformTag('a,b')),
    gzipSync(await named('latest')),
  ];
  for (const archive of archives) for (const { load } of [ci, admin]) await load(archive);
  assert.deepEqual([ci.whole, admin.whole], [[], archives]);
  assert.equal(admin.recorded.length, archives.length);
});

test('loads: an archive in which an engine would find other content than we do is refused', async (t) => {
  const { load } = await setUp(t, 'deploy');
  const idOf = (layer: Buffer): string => `sha256:${createHash('sha256').update(layer).digest('hex')}`;
  const written = (fields: string, layer = CLEAN, id = idOf(layer)): Promise<Buffer> => {
    const [Config, file] = [`${'c'.repeat(64)}.json`, `${'1'.repeat(64)}.tar`];
    return tarOf([
      { name: file, content: layer },
      { name: Config, content: `{${fields},"rootfs":{"diff_ids":["${id}"]}}` },
      { name: 'manifest.json', content: JSON.stringify([{ Config, RepoTags: [NAME], Layers: [file] }]) },
    ]);
  };
  const fields = '"config":{"User":"app"}';
  const pathHeader = (await tarOf([{ name: 'run', pax: { path: 'run' } }])).subarray(0, 1024);
  for (const archive of [
    await written(fields, CLEAN, idOf(OTHER)), // the engine may have that layer already
    await written(`"config":{"Cmd":["other"]},${fields}`),
    await written('"config":{"User":"app","user":""}'),
    await written(fields, Buffer.concat([pathHeader, pathHeader, CLEAN])),
  ])
    assert.match(await load(archive), REFUSED);
  assert.equal(await load(await written(fields)), '1');
  assert.equal(await load(await written(fields, gzipSync(CLEAN), idOf(CLEAN))), '2');
});

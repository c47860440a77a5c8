import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { SimClock, sleep } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { summarizeImageConfig } from '../../../model/image/config.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreChange } from '../../store/types.js';
import { apiWith } from '../../testing/api.js';
import { storeWith } from '../../testing/store.js';
import { ImageInspector } from './inspector.js';
import { listRegistryOrigins } from './registry-client.js';

const LOGIN = Buffer.from('{"username":"me","password":"secret"}').toString('base64url');
const SETTINGS = { reachesHubDirectly: false, usesProxy: false, insecureRegistries: ['127.0.0.0/8', 'lab:5000'] };

async function listen(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts a registry that wants a token, and redirects blobs to a storage. It has an image for several platforms. */
async function setUp(t: TestContext) {
  const documents = new Map<string, string>();
  const add = (document: object): string => {
    const digest = `sha256:${createHash('sha256').update(JSON.stringify(document)).digest('hex')}`;
    documents.set(digest, JSON.stringify(document));
    return digest;
  };
  const config = add({ config: { Env: ['KEY=private', 'PGDATA=/pg/18', 'PG_MAJOR=18'], Volumes: { '/pg': {} } } });
  const linux = { digest: add({ config: { digest: config } }), platform: { os: 'linux' } };
  const index = add({ manifests: [{ digest: config, platform: { os: 'unknown' } }, linux] });
  const seen = { manifests: 0, byStorage: [] as unknown[], onToken: (): boolean => true };
  const storage = await listen(t, ({ url = '', headers }, response) => {
    seen.byStorage.push(headers.authorization);
    response.end(documents.get(url.slice(1)));
  });
  const host: string = await listen(t, ({ url = '', headers: { authorization } }, response) => {
    const [, kind, digest = ''] = /^\/v2\/team\/db\/(\w+)\/(.*)/.exec(url) ?? [];
    if (url === '/token?service=lab&scope=repository%3Ateam%2Fdb%3Apull') {
      if (seen.onToken())
        response.writeHead(authorization === `Basic ${btoa('me:secret')}` ? 200 : 401).end('{"token":"t"}');
    } else if (authorization !== 'Bearer t')
      response.writeHead(401, { 'WWW-Authenticate': `Bearer realm="http://${host}/token",service="lab"` }).end();
    else if (kind === 'blobs') response.writeHead(307, { Location: `http://${storage}/${digest}` }).end();
    else response.end(documents.get(digest), () => seen.manifests++);
  });
  const clock = new SimClock();
  const inspector = new ImageInspector({
    ...{ clock, store: await storeWith(clock, []), log: silentLog },
    callNode: () => assert.fail('there is no node'),
    registry: { getSettings: () => Promise.resolve(SETTINGS) },
  });
  const image = `${host}/team/db:latest@${index}`;
  const inspect = async (registry_auth = LOGIN) => {
    const request = { images: [image], lookups: [{ image, registry_auth, services: [] }] };
    return (await inspector.inspect(request, new AbortController().signal)).images;
  };
  return { inspect, image, seen, documents, config, clock };
}

test('inspector: an image that no node has is read from its registry, once', async (t) => {
  const { inspect, image, seen } = await setUp(t);
  assert.deepEqual(await inspect(''), []);
  const expected = {
    ...summarizeImageConfig(image, {}),
    targets: ['/pg'],
    postgres_data: '/pg/18',
    postgres_major: 18,
  };
  assert.deepEqual([await inspect(), await inspect()], [[expected], [expected]]);
  assert.deepEqual([seen.manifests, seen.byStorage], [2, [undefined]]);
});

test('inspector: other content, too much of it, and silence leave the image unknown', async (t) => {
  const { inspect, documents, config, seen, clock } = await setUp(t);
  for (const text of ['{"config":{}}', ' '.repeat(limits.image_manifest_bytes_max + 1)]) {
    documents.set(config, text);
    assert.deepEqual(await inspect(), []);
  }
  seen.onToken = () => (void clock.advance(limits.hub_lookup_ms), false);
  assert.deepEqual(await inspect(), []);
});

test('inspector: a registry is contacted only in a way that the engine would', () => {
  assert.deepEqual(listRegistryOrigins('lab:5000/db', SETTINGS), ['https://lab:5000', 'http://lab:5000']);
  assert.deepEqual(listRegistryOrigins('lab:5001/db', SETTINGS), ['https://lab:5001']);
  assert.deepEqual(listRegistryOrigins('lab:5000/db', { ...SETTINGS, usesProxy: true }), []);
  assert.deepEqual(listRegistryOrigins('postgres', SETTINGS), []);
});

test('inspector: a configuration with fields of other types declares nothing', () => {
  const odd = {
    Volumes: ['/a'],
    Env: [1, 'PG_MAJOR=1e9'],
    StopSignal: 9,
    Healthcheck: { Test: 'x', StartPeriod: 0.5 },
  };
  for (const config of [odd, null, 'text'])
    assert.deepEqual(summarizeImageConfig('a', config), summarizeImageConfig('a', {}));
});

const NODES = 50;
const CALL_MS = 100;

/** A task of "db:1" runs on h7. `disks` has the images of each node. */
async function setUpLargeSwarm(disks: Record<string, string[]>) {
  const clock = new SimClock();
  const nodes = Array.from({ length: NODES }, (_, index): StoreChange => {
    return { action: 'create', kind: 'node', object: makeNode({ id: `h${index}`, status: { state: 'ready' } }) };
  });
  const task = makeTask({
    id: 't',
    service_id: 'db',
    node_id: 'h7',
    spec: { container_spec: { image: 'db:1' } },
    status: { state: 'running' },
  });
  const asked: string[] = [];
  const callNode = async (node: string, _: string, { images }: { images: string[] }) => {
    asked.push(node);
    const present = images.filter((image) => disks[node]?.includes(image));
    await sleep(clock, CALL_MS);
    if (images.includes('no name')) throw swarmError('INTERNAL', { detail: 'invalid reference format' });
    return { images: present.map((image) => summarizeImageConfig(image, {})) };
  };
  const store = await storeWith(clock, [
    ...nodes,
    { action: 'create', kind: 'service', object: makeService({ id: 'db', spec: { name: 'db' } }) },
    { action: 'create', kind: 'task', object: task },
  ]);
  const api = apiWith({ clock, store, random: new SeededRandom(1), callNode: callNode as CallNode });
  const find = async (image: string, signal = new AbortController().signal): Promise<string[]> => {
    const found = await api.findImageVolumes({ images: [image], lookups: [] }, { caller: { kind: 'local' }, signal });
    return found.images.map((summary) => summary.image);
  };
  return { clock, asked, find };
}

test('inspector: a large swarm is searched only if the node that runs the image does not have it', async () => {
  for (const [holder, calls] of Object.entries({ h7: 1, h30: 1 + NODES })) {
    const { clock, asked, find } = await setUpLargeSwarm({ [holder]: ['db:1'] });
    const found = find('db:1');
    await clock.advance(limits.findings_ms);
    assert.deepEqual([await found, asked.length], [['db:1'], calls]);
  }
});

test('inspector: requests that arise during a search share the next one, and cannot spoil it', async () => {
  const disks: Record<string, string[]> = { h20: ['db:3'] };
  const { clock, asked, find } = await setUpLargeSwarm(disks);
  const first = find('db:2');
  await clock.advance(CALL_MS / 2);
  assert.equal(asked.length, 16);
  disks[asked[0]!] = ['db:2'];
  const caller = new AbortController();
  const cancelled = assert.rejects(find('db:4', caller.signal));
  const later = ['db:2', 'db:3', 'no name'].map((image) => find(image));
  await clock.advance(1);
  caller.abort();
  await clock.advance(limits.findings_ms);
  await cancelled;
  assert.deepEqual(await Promise.all([first, ...later]), [[], ['db:2'], ['db:3'], []]);
  assert.equal(asked.length, 2 * NODES);
});

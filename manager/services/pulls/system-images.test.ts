import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { listPlatformImages } from '../../../engine/images/platforms.js';
import { HOUR, MINUTE, SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { findGrantedImageStack } from '../../../model/image/built.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { DEFAULT_PROXY_IMAGE } from '../../../model/route/settings.js';
import { parseRoute } from '../../../model/route/syntax.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import { makeBackupTarget, makeCluster, makeNetwork, makeNode, makeService } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { listNeededBuiltImages } from '../images/cleaner.js';
import type { PullEngines } from './engines.js';
import { ProxyImageRelay } from './proxy-relay.js';
import { withResticImage } from './restic-image.js';
import { ImageSources } from './sources.js';
import { SystemImageKeeper } from './system-images.js';

const DIGEST = `sha256:${'1'.repeat(64)}`;
const [PROXY_PIN, RESTIC_PIN] = [`${DEFAULT_PROXY_IMAGE}@${DIGEST}`, `${DEFAULT_RESTIC_IMAGE}@${DIGEST}`];
const target = makeBackupTarget({ id: 't', spec: { name: 'vault' } });

/** A swarm with the manager m1, a route and a backup target. */
async function setUp(t: TestContext, { isOn = true, feature_level = FEATURE_LEVEL } = {}) {
  const clock = new SimClock();
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', feature_level }) },
    { action: 'create', kind: 'network', object: makeNetwork({ id: 'n', spec: { name: 'ingress', ingress: true } }) },
  ]);
  const write = async (change: StoreChange): Promise<void> => {
    await store.update(() => [change]);
    await clock.advance(MINUTE);
  };
  /** The content of images, by "NODE NAME". */
  const held = new Map<string, string>();
  const registry = {
    isOn,
    digest: DIGEST,
    distribution: (image: string) =>
      registry.isOn
        ? Promise.resolve({ digest: registry.digest, platforms: [] })
        : Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail: 'connection refused' })),
  };
  const builds = listPlatformImages({ Os: 'linux', Architecture: 'amd64' });
  const engines: PullEngines = {
    find: (nodeId, image) => {
      const name = [image, toImageCopyName(image)].find((each) => held.has(`${nodeId} ${each}`)) ?? '';
      const imageId = held.get(`${nodeId} ${name}`);
      return Promise.resolve(
        imageId && imageId !== 'incomplete'
          ? { nodeId, name, imageId, isIdOfConfig: true, builds, layers: [], bytes: 1 }
          : undefined,
      );
    },
    hasName: (nodeId, image) => Promise.resolve(held.has(`${nodeId} ${image}`)),
    listConfigDigests: ({ imageId }) => Promise.resolve([imageId]),
    copy: ({ image, from, accepted, to }) =>
      accepted === 'any' || accepted.includes(from.imageId)
        ? Promise.resolve(
            void held.set(`${to} ${getImageDigest(image) ? toImageCopyName(image) : image}`, from.imageId),
          )
        : Promise.reject(new Error('other content')),
  };
  const callNode = (async (id: string, name: string, request: object) => {
    if (name === 'target-check') return { warnings: [(request as { target: { image: string } }).target.image] };
    const { image, tagAs } = request as { image: string; tagAs?: string };
    await registry.distribution(image);
    for (const each of [image, tagAs ?? image]) held.set(`${id} ${each}`, 'true');
    return {};
  }) as CallNode;
  const base = { store, clock, random: new SeededRandom(1), log: silentLog, onFatal: assert.ifError, engines };
  const options = { ...base, registry, sources: new ImageSources({ ...base, callNode }) };
  for (const loop of [new SystemImageKeeper(options), new ProxyImageRelay(options)]) {
    loop.start();
    t.after(() => loop.stop());
  }
  const join = (id: string, state: 'serving' | 'failed' = 'serving', level = feature_level) => {
    const proxy = { state, problem: state === 'failed' ? 'no image' : '', image: DEFAULT_PROXY_IMAGE };
    const platform = { os: 'linux', architecture: 'x86_64' };
    const description = { hostname: id, platform, tunnels: true, feature_level: level, proxy };
    const role = id.startsWith('m') && { spec: { role: 'manager' as const }, manager_status: {} };
    const object = makeNode({ id, status: { state: 'ready' }, description, ...role });
    return write({ action: 'create', kind: 'node', object });
  };
  await join('m1');
  const routes = [parseRoute('shop.test:80')];
  await write({ action: 'create', kind: 'service', object: makeService({ id: 's', spec: { name: 'web', routes } }) });
  await write({ action: 'create', kind: 'backup_target', object: target });
  /** Returns the image with which the node runs restic. */
  const runRestic = async (id: string): Promise<string | undefined> => {
    const call = withResticImage(options.sources, callNode);
    const { signal } = new AbortController();
    const { warnings } = await call(id, 'target-check', { target: target.spec, create: false }, { signal });
    return warnings[0] === '' ? DEFAULT_RESTIC_IMAGE : warnings[0];
  };
  const listPins = () => store.view.cluster()?.system_images.map(({ pin }) => pin);
  return { clock, store, engines, held, registry, join, runRestic, listPins };
}

test('system images: each is pinned once its registry answers, and the pin does not follow its tag', async (t) => {
  const { clock, registry, listPins } = await setUp(t, { isOn: false });
  assert.deepEqual(listPins(), []);
  registry.isOn = true;
  await clock.advance(HOUR);
  registry.digest = `sha256:${'2'.repeat(64)}`;
  await clock.advance(HOUR);
  assert.deepEqual(listPins()?.sort(), [PROXY_PIN, RESTIC_PIN]);
});

test('system images: nothing is stored beside older managers', async (t) => {
  assert.deepEqual((await setUp(t, { feature_level: 20 })).listPins(), []);
});

test('system images: without the registry, new nodes get copies, which no role below admin may load', async (t) => {
  const { store, held, registry, join, runRestic } = await setUp(t);
  registry.isOn = false;
  await join('w1', 'failed');
  assert.equal(held.get(`w1 ${toImageCopyName(PROXY_PIN)}`), 'true');
  assert.equal(await runRestic('w1'), toImageCopyName(RESTIC_PIN));
  await join('m2');
  assert.equal(held.get(`m2 ${toImageCopyName(RESTIC_PIN)}`), 'true');
  assert.deepEqual(listNeededBuiltImages(store.view).sort(), [PROXY_PIN, RESTIC_PIN].map(toImageCopyName).sort());
  assert.equal(findGrantedImageStack(['*', 'pulled.images'], toImageCopyName(PROXY_PIN)), undefined);
});

test('system images: a worker supplies only the true image, and a node keeps an image that was pushed', async (t) => {
  const { held, registry, join, runRestic } = await setUp(t);
  registry.isOn = false;
  held.clear();
  held.set(`w1 ${PROXY_PIN}`, 'false').set(`w2 ${PROXY_PIN}`, 'true').set(`w3 ${DEFAULT_RESTIC_IMAGE}`, 'pushed');
  for (const id of ['w1', 'w2']) await join(id);
  await join('w3', 'failed');
  assert.equal(held.get(`w3 ${toImageCopyName(PROXY_PIN)}`), 'true');
  assert.equal(await runRestic('w3'), DEFAULT_RESTIC_IMAGE);
});

test('system images: a pulled pin survives a prune of the images without a tag', async (t) => {
  const { held, registry, join, runRestic } = await setUp(t);
  await join('w1');
  await runRestic('w1');
  for (const key of held.keys()) if (key.includes('@')) held.delete(key);
  registry.isOn = false;
  assert.equal(await runRestic('w1'), toImageCopyName(RESTIC_PIN));
  assert.ok(held.has(`m1 ${toImageCopyName(PROXY_PIN)}`));
});

test('system images: an older node pulls the tag, since it would leave a pin without one', async (t) => {
  const { join, runRestic } = await setUp(t);
  await join('w1', 'serving', 20);
  assert.equal(await runRestic('w1'), DEFAULT_RESTIC_IMAGE);
});

test("system images: without a pin, new nodes get a manager's image, and never a worker's", async (t) => {
  const { clock, held, join, runRestic } = await setUp(t, { isOn: false });
  const images = [DEFAULT_PROXY_IMAGE, DEFAULT_RESTIC_IMAGE];
  const listHeld = () => images.map((image) => held.get(`w2 ${image}`));
  for (const image of images) held.set(`w1 ${image}`, 'false');
  await join('w1');
  await join('w2', 'failed');
  await runRestic('w2');
  assert.deepEqual(listHeld(), [undefined, undefined]);
  for (const image of images) held.set(`m1 ${image}`, 'pushed');
  await clock.advance(5 * MINUTE);
  assert.equal(await runRestic('w2'), DEFAULT_RESTIC_IMAGE);
  assert.deepEqual(listHeld(), ['pushed', 'pushed']);
});

test('system images: no call waits for a registry if the node has the image in part, or does not say', async (t) => {
  const { engines, held, registry, join, runRestic } = await setUp(t);
  await join('w1');
  const { mock } = t.mock.method(registry, 'distribution');
  held.set(`w1 ${DEFAULT_RESTIC_IMAGE}`, 'incomplete');
  assert.equal(await runRestic('w1'), toImageCopyName(RESTIC_PIN));
  engines.find = () => Promise.reject(new Error('the engine does not answer'));
  assert.equal(await runRestic('w1'), DEFAULT_RESTIC_IMAGE);
  assert.equal(mock.callCount(), 0);
});

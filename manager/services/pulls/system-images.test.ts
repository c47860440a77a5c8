import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { listPlatformImages } from '../../../engine/images/platforms.js';
import { must } from '../../../lib/assert.js';
import { DAY, HOUR, MINUTE, SECOND, SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { buildSystemImageNotes, describeRenewals } from '../../../model/health/system-images.js';
import { findGrantedImageStack } from '../../../model/image/built.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { DEFAULT_PROXY_IMAGE } from '../../../model/route/settings.js';
import { parseRoute } from '../../../model/route/syntax.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import type { ProxyRecord } from '../../../proto/gen/swarm/v1/ProxyRecord.js';
import type { ProxyStatus } from '../../../proto/gen/swarm/v1/ProxyStatus.js';
import { makeBackupTarget, makeCluster, makeNetwork, makeNode, makeService } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { buildProxyRecord } from '../../cluster/sessions/networks/route-records.js';
import type { LeaderLoop, StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { listNeededBuiltImages } from '../images/cleaner.js';
import type { PullEngines } from './engines.js';
import { ProxyImageRelay } from './proxy-relay.js';
import { SystemImageRenewer } from './renewer.js';
import { withResticImage } from './restic-image.js';
import { ImageSources } from './sources.js';
import { requestRenewals } from './system-image-writes.js';
import { SystemImageKeeper } from './system-images.js';

const DIGEST = `sha256:${'1'.repeat(64)}`;
const [PROXY_PIN, RESTIC_PIN] = [`${DEFAULT_PROXY_IMAGE}@${DIGEST}`, `${DEFAULT_RESTIC_IMAGE}@${DIGEST}`];
const NEW_DIGEST = `sha256:${'2'.repeat(64)}`;
const [NEW_PROXY_PIN, NEW_RESTIC_PIN] = [
  `${DEFAULT_PROXY_IMAGE}@${NEW_DIGEST}`,
  `${DEFAULT_RESTIC_IMAGE}@${NEW_DIGEST}`,
];
const target = makeBackupTarget({ id: 't', spec: { name: 'vault' } });

/** A swarm with the manager m1, a route and a backup target. */
async function setUp(t: TestContext, { isOn = true } = {}) {
  const clock = new SimClock();
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }) },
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
  let loops: LeaderLoop[] = [];
  const stopLoops = () => Promise.all(loops.map((loop) => loop.stop()));
  const changeLeader = async (): Promise<void> => {
    await stopLoops();
    loops = [new SystemImageKeeper(options), new SystemImageRenewer(options), new ProxyImageRelay(options)];
    for (const loop of loops) loop.start();
  };
  await changeLeader();
  t.after(stopLoops);
  const join = (id: string, state: 'serving' | 'failed' = 'serving') => {
    const proxy = {
      state,
      problem: state === 'failed' ? 'no image' : '',
      image: DEFAULT_PROXY_IMAGE,
      version: '3.2.11',
    };
    const platform = { os: 'linux', architecture: 'x86_64' };
    const description = { hostname: id, platform, feature_level: FEATURE_LEVEL, proxy };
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
  const updateNode = (id: string, change: (node: Node) => Node) =>
    store.update((view) => [{ action: 'update', kind: 'node', object: change(must(view.nodes.get(id), id)) }]);
  const reportProxy = (id: string, status: Partial<ProxyStatus>) =>
    updateNode(id, (node) => {
      const description = must(node.description, 'its description');
      return {
        ...node,
        description: { ...description, proxy: { ...must(description.proxy, 'its proxy'), ...status } },
      };
    });
  const setState = (id: string, state: Node['status']['state']) =>
    updateNode(id, (node) => ({ ...node, status: { ...node.status, state } }));
  /** Returns the nodes that are told to run the new image of the proxy. */
  const listToldNodes = (): string[] => {
    const { image, node_images } = buildProxyRecord(store.view).value as ProxyRecord;
    return [...store.view.nodes.values()]
      .map(({ id }) => id)
      .filter((id) => (node_images[id] ?? image) === NEW_PROXY_PIN)
      .sort();
  };
  /** Moves the tags, and asks for a renewal. */
  const renew = async (): Promise<void> => {
    registry.digest = NEW_DIGEST;
    await requestRenewals(store);
    await clock.advance(SECOND);
  };
  /** Lets the node's proxy serve with the new image, for long enough. */
  const replaceProxy = async (id: string): Promise<void> => {
    await reportProxy(id, { image: NEW_PROXY_PIN, version: '3.2.22' });
    await clock.advance(10 * SECOND);
  };
  const listNotes = (): string[] => buildSystemImageNotes(store.view);
  return {
    ...{ clock, store, engines, held, registry, write, join, runRestic, listPins, listNotes },
    ...{ changeLeader, reportProxy, setState, listToldNodes, renew, replaceProxy },
  };
}

test('system images: each is pinned once its registry answers, and the pin does not follow its tag', async (t) => {
  const { clock, registry, listPins } = await setUp(t, { isOn: false });
  assert.deepEqual(listPins(), []);
  registry.isOn = true;
  await clock.advance(HOUR);
  registry.digest = NEW_DIGEST;
  await clock.advance(HOUR);
  assert.deepEqual(listPins()?.sort(), [PROXY_PIN, RESTIC_PIN]);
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

test('system images: a moved tag is noted with the running version, after one query a day by any leader', async (t) => {
  const { clock, registry, changeLeader, listNotes } = await setUp(t);
  const { mock } = t.mock.method(registry, 'distribution');
  registry.digest = NEW_DIGEST;
  await clock.advance(DAY / 2);
  await changeLeader();
  await clock.advance(HOUR);
  assert.deepEqual([mock.callCount(), listNotes()], [0, []]);
  await clock.advance(DAY / 2);
  assert.equal(mock.callCount(), 2);
  const [proxy = '', restic = ''] = listNotes();
  assert.match(proxy, /haproxy:3.2 has moved.* run HAProxy 3.2.11\. .*swarm update --renew-images/);
  assert.match(restic, /restic\S+ has moved.* use sha256:1{12}\./);
  registry.isOn = false;
  await clock.advance(DAY);
  assert.deepEqual([mock.callCount(), listNotes()], [4, [proxy, restic]]);
});

test('system images: no tag is checked or renewed for an image that is unused, or given by digest', async (t) => {
  const { clock, store, registry, write, listNotes } = await setUp(t);
  const cluster = must(store.view.cluster(), 'the cluster');
  const object = makeCluster({ ...cluster, spec: { ...cluster.spec, proxy: { image: PROXY_PIN } } });
  await write({ action: 'update', kind: 'cluster', object });
  await write({
    action: 'remove',
    kind: 'backup_target',
    object: must(store.view.backupTargets.get('t'), 'the target'),
  });
  const { mock } = t.mock.method(registry, 'distribution');
  registry.digest = NEW_DIGEST;
  assert.deepEqual(await requestRenewals(store), { renewing: [], skipped: [PROXY_PIN] });
  await clock.advance(2 * DAY);
  assert.deepEqual([mock.callCount(), listNotes()], [0, []]);
});

test('renewal: a node gets the image before its turn, which comes when the last proxy has served', async (t) => {
  const it = await setUp(t);
  await it.join('w1');
  await it.renew();
  assert.deepEqual(it.listToldNodes(), ['m1']);
  assert.deepEqual(describeRenewals(it.store.view), ['haproxy:3.2 is being renewed: replacing the proxy of node m1']);
  for (const state of ['serving', 'starting', 'serving'] as const) {
    await it.reportProxy('m1', { image: NEW_PROXY_PIN, state });
    await it.clock.advance(4 * SECOND);
    assert.deepEqual(it.listToldNodes(), ['m1']);
  }
  await it.changeLeader();
  await it.replaceProxy('m1');
  assert.deepEqual([it.listToldNodes(), it.held.has(`w1 ${NEW_PROXY_PIN}`)], [['m1', 'w1'], true]);
  assert.deepEqual(it.listPins()?.sort(), [PROXY_PIN, NEW_RESTIC_PIN]);
  assert.ok(listNeededBuiltImages(it.store.view).includes(toImageCopyName(NEW_PROXY_PIN)));
  await it.replaceProxy('w1');
  assert.deepEqual([it.listPins()?.sort(), it.listNotes()], [[NEW_PROXY_PIN, NEW_RESTIC_PIN], []]);
});

test("renewal: afterwards, a node's own image under the tag is no longer used", async (t) => {
  const { held, join, renew, runRestic } = await setUp(t);
  held.set(`w1 ${DEFAULT_RESTIC_IMAGE}`, 'old');
  await join('w1');
  await renew();
  assert.equal(await runRestic('w1'), NEW_RESTIC_PIN);
});

test('renewal: nodes that are down, go down or have no working proxy block nothing, and come last', async (t) => {
  const it = await setUp(t);
  for (const id of ['w1', 'w2', 'w4']) await it.join(id);
  await it.join('w3', 'failed');
  await it.setState('w1', 'down');
  await it.renew();
  await it.replaceProxy('m1');
  assert.deepEqual(it.listToldNodes(), ['m1', 'w2']);
  await it.setState('w2', 'down');
  await it.clock.advance(SECOND);
  assert.deepEqual(it.listToldNodes(), ['m1', 'w4']);
  await it.replaceProxy('w4');
  assert.deepEqual(it.listToldNodes(), ['m1', 'w1', 'w2', 'w3', 'w4']);
});

for (const [fault, status, reason] of [
  ['does not start', { problem: 'unknown keyword' }, 'unknown keyword'],
  ['crashes', { image: NEW_PROXY_PIN, state: 'failed', problem: 'it has exited' }, 'it has exited'],
  ['refuses commands', { image: NEW_PROXY_PIN, problem: 'unknown command' }, 'unknown command'],
  ['never serves', {}, 'its proxy has not become healthy in time'],
] as const)
  test(`renewal: an image that ${fault} stops it, and the next renewal continues`, async (t) => {
    const it = await setUp(t);
    for (const id of ['w1', 'w2']) await it.join(id);
    await it.renew();
    await it.replaceProxy('m1');
    await it.reportProxy('w1', status);
    await it.clock.advance(HOUR);
    assert.deepEqual([it.listToldNodes(), it.listPins()?.includes(PROXY_PIN)], [['m1'], true]);
    assert.match(it.listNotes().join(), new RegExp(`stopped: .* node w1 \\(${reason}\\).* 3.2.11, 3.2.22`));
    await it.reportProxy('w1', { image: DEFAULT_PROXY_IMAGE, state: 'serving', problem: '' });
    await it.renew();
    assert.deepEqual(it.listToldNodes(), ['m1', 'w1']);
  });

test('renewal: a problem that a proxy had before is not blamed on the new image', async (t) => {
  const { reportProxy, renew, replaceProxy, listPins } = await setUp(t);
  await reportProxy('m1', { problem: 'a certificate is invalid' });
  await renew();
  await replaceProxy('m1');
  assert.ok(listPins()?.includes(NEW_PROXY_PIN));
});

import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { listPlatformImages } from '../../../engine/images/platforms.js';
import { HOUR, MINUTE, SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeCluster, makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { listNeededBuiltImages } from '../images/cleaner.js';
import type { PullEngines } from './engines.js';
import { PullRecorder } from './recorder.js';
import { PullRelay } from './relay.js';
import { ImageSources } from './sources.js';
import { SpareImageKeeper } from './spares.js';

const DIGEST = `sha256:${'1'.repeat(64)}`;
const IMAGE = `shop.example/web:1@${DIGEST}`;
const LOGIN = Buffer.from('{"username":"ci","password":"token"}').toString('base64url');
const builds = listPlatformImages({ Os: 'linux', Architecture: 'amd64' });

/** The manager m1 and the workers w1 to w3, of which w1 has the image. `full`: the nodes without room. */
async function setUp(t: TestContext, full: string[] = []) {
  const clock = new SimClock();
  const feature_level = FEATURE_LEVEL;
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', feature_level }) },
  ]);
  const write = async (change: StoreChange): Promise<void> => {
    await store.update(() => [change]);
    await clock.advance(MINUTE);
  };
  for (const id of ['m1', 'w1', 'w2', 'w3']) {
    const description = {
      hostname: id,
      platform: { os: 'linux', architecture: 'x86_64' },
      feature_level,
    };
    const role = id === 'm1' && { spec: { role: 'manager' as const }, manager_status: {} };
    await write({
      action: 'create',
      kind: 'node',
      object: makeNode({ id, status: { state: 'ready' }, description, ...role }),
    });
  }
  /** What each node has under the name of the image. */
  const held = new Map([['w1', 'true']]);
  const registry = {
    isOn: true,
    distribution: (image: string, login: string) =>
      image !== IMAGE || (registry.isOn && login === LOGIN)
        ? Promise.resolve({ digest: DIGEST, platforms: [] })
        : Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail: 'unauthorized' })),
  };
  const engines: PullEngines = {
    find: (nodeId, image) => {
      const imageId = image === IMAGE && held.get(nodeId);
      return Promise.resolve(
        imageId ? { nodeId, name: image, imageId, isIdOfConfig: true, builds, layers: [], bytes: 1 } : undefined,
      );
    },
    hasName: (nodeId) => Promise.resolve(held.has(nodeId)),
    listConfigDigests: ({ imageId }) => Promise.resolve([imageId]),
    copy: ({ from, accepted, to }) =>
      accepted === 'any' || accepted.includes(from.imageId)
        ? Promise.resolve(void held.set(to, from.imageId))
        : Promise.reject(new Error('other content')),
  };
  const callNode = (async (id: string, name: string, request: object) => {
    const { image, login } = request as { image: string; login: string };
    if (name === 'image-room') return { fits: !full.includes(id) };
    await registry.distribution(image, login);
    held.set(id, 'true');
    return {};
  }) as CallNode;
  const base = {
    store,
    clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal: assert.ifError,
    engines,
    callNode,
  };
  const options = { ...base, registry, sources: new ImageSources(base) };
  for (const loop of [new PullRecorder(options), new SpareImageKeeper(options), new PullRelay(options)]) {
    loop.start();
    t.after(() => loop.stop());
  }
  const deploy = (name: string, { login = LOGIN, image = IMAGE, constraints = [] as string[] } = {}) => {
    const task_template = {
      container_spec: { image, pull_options: { registry_auth: login } },
      placement: { constraints },
    };
    const labels = { [STACK_LABEL]: name.replace(/_.*/, '') };
    const spec = { name, labels, task_template, mode: { replicated: { replicas: 1 } } };
    const old = store.view.services.get(name);
    return write({
      action: old ? 'update' : 'create',
      kind: 'service',
      object: makeService({ ...old, id: name, spec }),
    });
  };
  /** Returns what the node has after the pull of a task has failed there. */
  const failPull = async (service_id: string, node_id: string): Promise<string | undefined> => {
    const id = `${service_id}.${node_id}`;
    const spec = { container_spec: { image: IMAGE } };
    const status = { state: 'preparing', reason_code: 'awaits_image' } as const;
    const object = makeTask({ id, service_id, node_id, spec, status, desired_state: 'running', expects_image: true });
    await write({ action: 'create', kind: 'task', object });
    assert.equal(store.view.tasks.get(id)?.expects_image, held.has(node_id), 'no task waits in vain');
    return held.get(node_id);
  };
  return { clock, store, write, engines, held, registry, deploy, failPull, holders: () => [...held.keys()].sort() };
}

test('pulls: a manager pulls a private image too, and supplies it when the login has expired', async (t) => {
  const { store, held, registry, deploy, failPull, holders } = await setUp(t);
  await deploy('shop_web');
  assert.deepEqual(holders(), ['m1', 'w1']);
  registry.isOn = false;
  held.delete('w1');
  assert.equal(await failPull('shop_web', 'w3'), 'true');
  assert.deepEqual(listNeededBuiltImages(store.view), [toImageCopyName(IMAGE)]);
});

test('pulls: a spare that was pruned returns without the registry', async (t) => {
  const { clock, held, registry, deploy, holders } = await setUp(t);
  await deploy('shop_web');
  registry.isOn = false;
  held.delete('m1');
  await clock.advance(HOUR);
  assert.deepEqual(holders(), ['m1', 'w1']);
});

test('pulls: a spare needs room and a node that may run it, and workers alone prove no content', async (t) => {
  const { deploy, failPull, holders } = await setUp(t, ['m1']);
  await deploy('shop_web', { constraints: ['node.hostname!=w2'] });
  assert.deepEqual(holders(), ['w1', 'w3']);
  assert.equal(await failPull('shop_web', 'w2'), undefined);
});

test('pulls: a worker with other content does not hide the true image', async (t) => {
  const { held, deploy, failPull } = await setUp(t);
  await deploy('shop_web');
  held.set('w1', 'other').set('w2', 'true').delete('m1');
  assert.equal(await failPull('shop_web', 'w3'), 'true');
});

test('pulls: another stack gets no copy, even if its own registry has shown the same digest', async (t) => {
  const { registry, deploy, failPull } = await setUp(t);
  await deploy('shop_web');
  await deploy('blog_web', { login: '', image: `blog.example/web:1@${DIGEST}` });
  await deploy('blog_web', { login: '' });
  assert.equal(await failPull('blog_web', 'w2'), undefined);
  registry.isOn = false;
  await deploy('shop_job', { login: '' });
  assert.equal(await failPull('shop_job', 'w2'), 'true');
});

test('pulls: a refused login is not tried again within the hour, but a new login is tried at once', async (t) => {
  const { clock, registry, deploy, holders } = await setUp(t);
  const { mock } = t.mock.method(registry, 'distribution');
  await deploy('shop_web', { login: Buffer.from('{"password":"expired"}').toString('base64url') });
  await clock.advance(HOUR / 2);
  assert.equal(mock.callCount(), 1);
  await deploy('shop_web');
  assert.deepEqual(holders(), ['m1', 'w1']);
});

test("pulls: a manager's failed pull is repeated before a CI job's login ends", async (t) => {
  const { clock, registry, deploy, held } = await setUp(t);
  await clock.advance(MINUTE); // the survey of a new leader would also repeat the pull
  const { mock } = t.mock.method(registry, 'distribution');
  mock.mockImplementationOnce(() => Promise.reject(new Error('502 Bad Gateway')), 1);
  await deploy('shop_web');
  assert.ok(held.has('m1'));
});

test('pulls: an image gets its spare although the manager cannot export it', async (t) => {
  const { engines, held, deploy, holders } = await setUp(t);
  held.set('m1', 'true').delete('w1');
  engines.listConfigDigests = () => Promise.reject(new Error('content digest not found'));
  await deploy('shop_web');
  assert.deepEqual(holders(), ['m1', 'w1']);
});

test('pulls: no node is asked about a public image until a manager runs it', async (t) => {
  const { store, write, engines, held, registry, deploy } = await setUp(t);
  registry.distribution = () => Promise.resolve({ digest: DIGEST, platforms: [] });
  const { mock } = t.mock.method(engines, 'find');
  const runOn = async (id: string): Promise<void> => {
    const task = makeTask({ id, node_id: id, service_id: 'shop_web', spec: { container_spec: { image: IMAGE } } });
    await write({ action: 'create', kind: 'task', object: task });
    held.set(id, 'true');
    const status = { state: 'running', container_status: {} } as const;
    await write({ action: 'update', kind: 'task', object: makeTask({ ...store.view.tasks.get(id), status }) });
  };
  await deploy('shop_web', { login: '' });
  await runOn('w1');
  assert.equal(mock.callCount(), 0);
  await runOn('m1');
  assert.deepEqual(store.view.services.get('shop_web')?.pulled_images[0]?.configs, ['true']);
});

test('pulls: a node that cannot load the image does not get it from every holder in turn', async (t) => {
  const { store, write, engines, held, deploy, failPull } = await setUp(t);
  await deploy('shop_web');
  await write({ action: 'create', kind: 'node', object: makeNode({ ...store.view.nodes.get('w3'), id: 'w4' }) });
  held.set('w2', 'true').set('w3', 'true');
  const { mock } = t.mock.method(engines, 'copy', () => Promise.reject(new Error('no space left on device')));
  await failPull('shop_web', 'w4');
  assert.equal(mock.callCount(), 3);
});

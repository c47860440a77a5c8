import assert from 'node:assert/strict';
import { once } from 'node:events';
import test, { type TestContext } from 'node:test';
import { listPlatformImages } from '../../../engine/images/platforms.js';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { runToCompletion } from '../../../lib/slices.js';
import { NO_SAMPLES } from '../../../model/health/problem.js';
import { runHealthRules } from '../../../model/health/rules.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import { makeNode, makeServiceSpec } from '../../../proto/objects.js';
import type { Node, Task } from '../../../proto/types.js';
import { storeWith } from '../../testing/store.js';
import { NO_TRAFFIC } from '../../testing/unused-dependencies.js';
import { Orchestrator } from '../orchestrator/orchestrator.js';
import { ServiceApi } from '../requests/services.js';
import { simulateChanges } from '../scheduler/preview.js';
import { Scheduler } from '../scheduler/scheduler.js';
import type { CachedImageInfo, ImageFinding } from './decide.js';
import { ImageDistributor } from './distributor.js';
import type { ImageEngines } from './engines.js';

const IMAGE = 'web:7';
const SECOND = 1_000;
const COPYING = 5 * SECOND;

const built = (Architecture = 'amd64', created = 0, isPacked = false): ImageFinding => ({
  created,
  builds: listPlatformImages({ Os: 'linux', Architecture }).map((build) => ({ ...build, isPacked })),
});

/** The nodes with an ARM processor, and what they emulate. "mute" does not say. */
const ARM: Record<string, { architectures: string[] } | null> = {
  pi: { architectures: [] },
  qemu: { architectures: ['amd64'] },
  mute: null,
};

/** `images`: the nodes, with what their engines have. Names that begin with "m" are managers. */
async function setUp(t: TestContext, images: Record<string, ImageFinding>) {
  const clock = new SimClock();
  const random = new SeededRandom(1);
  const store = await storeWith(clock, []);
  const copies: string[] = [];
  /** Errors of copies, by the node that receives them. */
  const errors: Record<string, string> = {};
  const wait = (ms: number, signal: AbortSignal): Promise<void> =>
    new Promise((resolve, reject) => {
      clock.after(ms, resolve);
      once(signal, 'abort').then(() => reject(new Error('aborted')), reject);
    });
  const cached: CachedImageInfo = { builds: [], canVerify: false };
  const engines: ImageEngines = {
    getCached: () => cached,
    async inspect(id, names, signal) {
      // The nodes answer one after another.
      await wait(images[id] === 'no answer' ? 1e9 : 1 + Object.keys(images).indexOf(id), signal);
      return names.map(() => must(images[id], id));
    },
    async copy({ kind, from, to }, signal) {
      copies.push(`${from || kind}>${to}`);
      await wait(COPYING, signal);
      if (errors[to]) throw new Error(errors[to]);
      if (from === 'liar') throw new Error('it is another image');
      images[to] = kind === 'cache' ? built() : must(images[from], from);
    },
  };
  const join = async (id: string, finding: ImageFinding = 'missing'): Promise<void> => {
    images[id] = finding;
    const isManager = id.startsWith('m');
    const platform = { os: 'linux', architecture: id in ARM ? 'aarch64' : 'x86_64' };
    const emulation = id in ARM ? (ARM[id] ?? null) : { architectures: [] };
    const object = makeNode({
      ...{ id, status: { state: 'ready' }, description: { hostname: id, platform, emulation } },
      ...(isManager && { spec: { role: 'manager' }, manager_status: {} }),
    });
    await store.update(() => [{ action: 'create', kind: 'node', object }]);
  };
  for (const [id, finding] of Object.entries(images)) await join(id, finding);

  const options = { store, clock, random, log: silentLog, onFatal: assert.ifError };
  const distributor = new ImageDistributor({ ...options, engines });
  const loops = [new Orchestrator({ ...options, ...NO_TRAFFIC }), new Scheduler(options), distributor];
  for (const loop of loops) loop.start();
  t.after(() => Promise.all(loops.map((loop) => loop.stop())));

  const services = new ServiceApi(options);
  const spec = (replicas: number | 'global', constraints: string[] = []) =>
    makeServiceSpec({
      name: 'web',
      mode: replicas === 'global' ? { global: {} } : { replicated: { replicas } },
      task_template: { container_spec: { image: IMAGE, never_pull: true }, placement: { constraints } },
    });
  const create = async (...of: Parameters<typeof spec>): Promise<void> => {
    await services.create({ spec: spec(...of) });
    await clock.advance(SECOND);
  };
  const node = (id: string): Node => must(store.view.nodes.get(id), id);
  const put = (id: string, change: Partial<Node>) =>
    store.update(() => [{ action: 'update', kind: 'node', object: { ...node(id), ...change } }]);
  const tasks = (): Task[] => [...store.view.tasks.values()];
  /** Returns the nodes that were given a task. */
  const placed = (): string[] =>
    tasks()
      .flatMap((it) => (it.status.state === 'assigned' ? [it.node_id] : []))
      .sort();
  const obstacle = (id: string): string => node(id).images[0]?.obstacle ?? 'unchecked';
  const cluster = { clock, store, services, distributor, spec, create, join, node, put, tasks, placed, obstacle };
  return { ...cluster, images, copies, errors, cached };
}

test('images: tasks spread over the nodes that can run the image, and are never refused in between', async (t) => {
  const { store, create, placed, obstacle, copies } = await setUp(t, { m: built(), w: built(), pi: built() });
  const refusals: string[] = [];
  store.watch(({ events }) => {
    for (const { kind, object } of events) if (kind === 'task' && object.status.err) refusals.push(object.status.err);
  });
  await create(4);
  assert.deepEqual([placed(), refusals, copies], [['m', 'm', 'w', 'w'], [], []]);
  assert.equal(obstacle('pi'), 'the image is for linux/amd64, but the node is linux/aarch64');
});

test('images: a node that joins gets the image from a manager, and its task after that', async (t) => {
  const { clock, create, join, placed, obstacle, copies } = await setUp(t, { m: built() });
  await create('global');
  await join('w');
  await join('pi');
  await clock.advance(SECOND);
  assert.deepEqual([placed(), obstacle('w')], [['m'], 'the image is being copied to the node']);
  await clock.advance(COPYING);
  assert.deepEqual([placed(), copies], [['m', 'w'], ['m>w']]);
  assert.match(obstacle('pi'), /is for linux\/amd64/);
});

test('images: a node that was down is asked again when it returns', async (t) => {
  const { clock, create, node, put, images, copies } = await setUp(t, { m: built(), w: built() });
  await create(1);
  await put('w', { status: { ...node('w').status, state: 'down' } });
  images['w'] = 'missing';
  await clock.advance(3_600 * SECOND);
  assert.deepEqual(copies, []);
  await put('w', { status: { ...node('w').status, state: 'ready' } });
  await clock.advance(SECOND);
  assert.deepEqual(copies, ['m>w']);
});

test('images: a worker is no source of what cannot be verified, but an image that a user brings is noticed', async (t) => {
  const { clock, create, placed, obstacle, images, copies } = await setUp(t, {
    m: 'missing',
    v: 'missing',
    w: built(),
  });
  await create('global');
  await clock.advance(60 * SECOND);
  assert.deepEqual([placed(), copies], [['w'], []]);
  assert.match(obstacle('v'), /no manager can supply it: use "swarm image push"/);
  images['m'] = built();
  await clock.advance(20 * SECOND);
  assert.deepEqual([placed(), copies], [['m', 'v', 'w'], ['m>v']]);
});

test("images: managers and nodes that may run the service get the newest build, but a node's own one stays", async (t) => {
  const managers = { m1: built('amd64', 1), m2: built('amd64', 2), m3: 'missing' } as const;
  const { clock, create, copies } = await setUp(t, { ...managers, fits: 'missing', other: 'missing' });
  await create(1, ['node.hostname==fits']);
  await clock.advance(60 * SECOND);
  assert.deepEqual(copies, ['m2>m3', 'm2>fits']);
});

test('images: only a few copies run at once, and a loop that stops ends them', async (t) => {
  const workers = Object.fromEntries([...'abcdefghi'].map((id) => [id, 'missing' as const]));
  const { clock, create, distributor, copies } = await setUp(t, { m: built(), ...workers });
  await create(1);
  assert.equal(copies.length, limits.image_copies_max);
  await clock.advance(COPYING);
  assert.deepEqual(
    copies,
    [...'abcdefgh'].map((id) => `m>${id}`),
  );
  await distributor.stop();
});

test('images: an image that cannot be unpacked keeps tasks away, and is copied again less and less often', async (t) => {
  const packed = built('amd64', 0, true);
  const { clock, create, placed, obstacle, errors, copies } = await setUp(t, { m: built(), w: packed });
  errors['w'] = 'no space left';
  await create('global');
  await clock.advance(3_600 * SECOND);
  assert.deepEqual([placed(), copies.length], [['m'], 9]);
  assert.match(obstacle('w'), /has failed.*no space left/);
  errors['w'] = '';
  await clock.advance(3_600 * SECOND);
  assert.deepEqual([placed(), copies.length], [['m', 'w'], 10]);
});

test('images: a node that rejects a task is asked again', async (t) => {
  const { clock, store, create, tasks, images, copies } = await setUp(t, { m: built(), w: built() });
  await create('global');
  images['w'] = 'missing';
  const task = must(
    tasks().find(({ node_id }) => node_id === 'w'),
    'its task',
  );
  const object: Task = { ...task, status: { ...task.status, state: 'rejected' } };
  await store.update(() => [{ action: 'update', kind: 'task', object }]);
  await clock.advance(SECOND);
  assert.deepEqual(copies, ['m>w']);
});

test('images: tasks may try a node that does not answer', async (t) => {
  const { clock, create, placed } = await setUp(t, { m: built(), w: 'no answer' });
  await create('global');
  await clock.advance(limits.image_inspect_ms);
  assert.deepEqual(placed(), ['m', 'w']);
});

test('images: if no node has the image, tasks are placed, so that they fail and say why', async (t) => {
  const { create, placed } = await setUp(t, { m: 'missing', w: 'missing' });
  await create(2);
  assert.deepEqual(placed(), ['m', 'w']);
});

test('images: records end with their service', async (t) => {
  const { clock, services, create, obstacle } = await setUp(t, { m: built() });
  await create(1);
  assert.equal(obstacle('m'), '');
  await services.remove({ ref: 'web' });
  await clock.advance(SECOND);
  assert.equal(obstacle('m'), 'unchecked');
});

test('images: a plan expects that nodes can run an image that was not checked yet', async (t) => {
  const { store, spec } = await setUp(t, { m: built() });
  assert.equal(
    runToCompletion(simulateChanges(store.view, { specs: [spec(2)], remove_services: [] }, 0)).services[0]
      ?.unplaced_tasks,
    0,
  );
});

test('images: a node that has the image gets tasks if it emulates it, or does not say', async (t) => {
  const packed = built('amd64', 0, true); // containerd unpacks only native builds when it loads them
  const { create, placed, copies } = await setUp(t, { m: built(), qemu: packed, mute: packed, pi: packed });
  await create('global');
  assert.deepEqual([placed(), copies], [['m', 'mute', 'qemu'], []]);
});

test('images: a node gets a copy for its emulator, also when that is installed later', async (t) => {
  const cluster = await setUp(t, { m: built(), qemu: 'missing', mute: 'missing', pi: 'missing' });
  const { clock, create, node, put, placed, obstacle, copies } = cluster;
  await create('global');
  await clock.advance(2 * COPYING);
  assert.deepEqual([placed(), copies], [['m', 'qemu'], ['m>qemu']]);
  assert.match(obstacle('mute'), /is for linux\/amd64/);
  await put('pi', { description: { ...must(node('pi').description, 'pi'), emulation: { architectures: ['amd64'] } } });
  await clock.advance(2 * COPYING);
  assert.deepEqual(placed(), ['m', 'pi', 'qemu']);
});

test('images: a native build is copied rather than a later one that needs the emulator', async (t) => {
  const { create, copies } = await setUp(t, { m1: built('amd64', 2), m2: built('arm64', 1), qemu: 'missing' });
  await create('global');
  assert.deepEqual(
    copies.filter((copy) => copy.endsWith('qemu')),
    ['m2>qemu'],
  );
});

test('images: nodes that were all pruned get the image from the cache, before any task needs it', async (t) => {
  const { clock, create, images, copies, cached } = await setUp(t, { m: built(), w: built() });
  await create(0);
  cached.builds = listPlatformImages({ Os: 'linux', Architecture: 'amd64' });
  Object.assign(images, { m: 'missing', w: 'missing' });
  await clock.advance(310 * SECOND);
  assert.deepEqual(copies, ['cache>m', 'cache>w']);
});

test('images: a pruned manager tries one worker after the other', async (t) => {
  const { clock, create, images, copies, cached } = await setUp(t, { m: built(), liar: built('amd64', 9), w: built() });
  await create(0);
  cached.canVerify = true;
  images['m'] = 'missing';
  await clock.advance(1_000 * SECOND);
  assert.deepEqual(copies, ['liar>m', 'w>m']);
});

test('images: a task that finds its image pruned waits only if there is a source', async (t) => {
  for (const hasSource of [true, false]) {
    const { clock, store, create, images, copies, tasks } = await setUp(t, { m: built(), w: built() });
    await create(1, ['node.role==worker']);
    Object.assign(images, { w: 'missing' }, hasSource ? {} : { m: 'missing' });
    const task = must(tasks()[0], 'the task');
    const object: Task = { ...task, status: { ...task.status, state: 'preparing', err: 'the image was removed' } };
    await store.update(() => [{ action: 'update', kind: 'task', object }]);
    await clock.advance(SECOND);
    assert.deepEqual([copies, tasks()[0]?.expects_image], [hasSource ? ['m>w'] : [], hasSource]);
  }
});

test('images: one without any source is a problem before a task needs it, until it is back', async (t) => {
  const { clock, store, create, images } = await setUp(t, { m: built() });
  const advice = (): string[] => {
    const facts = { view: store.view, now: clock.now(), times: computeAlertTimes(undefined), samples: NO_SAMPLES };
    return runToCompletion(runHealthRules(facts)).problems.flatMap(({ subject, advice }) =>
      subject.kind === 'service' ? advice : [],
    );
  };
  await create(0);
  images['m'] = 'missing';
  await clock.advance(310 * SECOND);
  assert.deepEqual(advice(), ['Use "swarm image push web:7" on a machine that has it']);
  images['m'] = built();
  await clock.advance(20 * SECOND);
  assert.deepEqual(advice(), []);
});

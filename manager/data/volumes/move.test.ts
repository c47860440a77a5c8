import assert from 'node:assert/strict';
import test from 'node:test';
import { sleep } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { NodeCallRequest } from '../../../model/volume/calls/calls.js';
import { limits } from '../../../lib/limits.js';
import { assertEvery } from '../../../lib/testing/every.js';
import type { NodeInput } from '../../../proto/gen/swarm/v1/Node.js';
import type { TaskSpecInput } from '../../../proto/gen/swarm/v1/TaskSpec.js';
import { makeNode, makeService } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { NO_PULLS } from '../../testing/unused-dependencies.js';
import { VolumeStore } from '../../testing/volumes.js';
import { moveVolume } from './move-requests.js';
import { createMoveProcedure } from './move.js';
import { VolumeOperationLoop } from './operations.js';
import { VolumeApi } from './requests.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';

const MIB = 2 ** 20;

/** The service "db" runs on h1 with the volume "data". Nodes answer at once, but copy only 100 MiB a second. */
class World {
  readonly store: VolumeStore;
  /** Such as "h1 transfer-scan last". */
  readonly calls: string[] = [];
  /** The MiB that each scan finds. The last number repeats. */
  changes = [1000, 1];
  /** The last request of each call. */
  readonly requests = new Map<string, object>();
  answers: Record<string, object> = {};
  /** Runs before each call. */
  before: (call: string) => Promise<void> | void = () => undefined;
  readonly loop: VolumeOperationLoop;
  #found = 0;

  private constructor(store: VolumeStore) {
    this.store = store;
    this.loop = new VolumeOperationLoop({
      ...store.options,
      procedures: { move: createMoveProcedure(this.#call, NO_PULLS.pullOrCopy) },
    });
    this.loop.start();
  }
  static async open(volumes = ['data'], template: TaskSpecInput = {}): Promise<World> {
    const world = new World(await VolumeStore.open());
    for (const id of ['h1', 'h2', 'h3']) await world.setNode(id);
    await world.run('db', volumes, template);
    return world;
  }
  async run(name: string, volumes: string[], template: TaskSpecInput = {}, node_id = 'h1'): Promise<void> {
    const { store } = this;
    const mounts = volumes.map((source) => ({ type: 'volume' as const, source, target: `/${source}` }));
    const task_template = { container_spec: { image: `${name}:1`, mounts }, ...template };
    const object = makeService({ ...store.view.services.get(name), id: name, spec: { name, task_template } });
    await store.write({ action: store.view.services.get(name) ? 'update' : 'create', kind: 'service', object });
    await store.addTask(name, node_id);
    for (const id of volumes) {
      const services = [...new Set([...(store.view.volumes.get(id)?.services ?? []), name])];
      await store.putVolume({ id, name: id, services, node_id, has_data: true, in_use: true });
    }
  }
  setNode(id: string, { description, ...more }: NodeInput = {}): Promise<void> {
    const facts = { hostname: id, feature_level: FEATURE_LEVEL, resources: { memory_bytes: 1000 }, ...description };
    const { version } = this.store.view.nodes.get(id)!;
    const object = makeNode({ id, version, status: { state: 'ready' }, description: facts, ...more });
    return this.store.write({ action: 'update', kind: 'node', object });
  }
  request(node = 'h2', { ref = 'data', max_pause = 0, force = false } = {}) {
    return moveVolume(this.store.options, { ref, node, max_pause, force });
  }
  cancel(ref = 'data') {
    return new VolumeApi({ ...this.store.options, callNode: this.#call }).cancel(ref);
  }
  /** Stops held tasks as the orchestrator does, until the move has ended. Returns its result. */
  async result(): Promise<string> {
    const { store } = this;
    while (store.volume().operation) {
      await store.clock.advance(100);
      for (const { name, hold } of store.view.volumes.values())
        for (const { id, status } of [...store.view.tasks.byVolume(name)])
          if (hold && status.state === 'running') await store.endTask(id);
    }
    await store.clock.advance(100);
    const { state, message } = store.volume().history.at(-1)!;
    return `${state}: ${message}`;
  }
  async move(...args: Parameters<World['request']>): Promise<string> {
    await this.request(...args);
    return this.result();
  }
  get isRunning(): boolean {
    return this.store.view.tasks.get('t1')?.status.state === 'running';
  }

  readonly #call = (async (
    node: string,
    name: string,
    request: { last?: boolean },
    { signal }: { signal: AbortSignal },
  ) => {
    const call = `${node} ${name}${request.last ? ' last' : ''}`;
    this.calls.push(call);
    this.requests.set(call, request);
    await this.before(call);
    if (name === 'transfer-scan') this.#found = (this.changes.length > 1 ? this.changes.shift() : this.changes[0])!;
    if (name === 'transfer-send') await sleep(this.store.clock, 10 * this.#found, signal);
    const scan = { bytes: this.#found * MIB, files: 1, others: 1 };
    return {
      ...scan,
      root: {},
      freeBytes: 2000 * MIB,
      digest: 'same',
      labels: {},
      setAside: '',
      ...this.answers[call],
    };
  }) as CallNode;
}

const STEPS = [
  'h2 image-prepare',
  'h2 transfer-open',
  'h1 transfer-scan',
  'h1 transfer-send',
  'h2 transfer-receive',
  'h1 transfer-scan',
  'h1 transfer-scan last',
  'h1 transfer-send',
  'h2 transfer-receive last',
  'h2 staging-adopt',
];
const CLEAN_UP = ['h2 staging-discard', 'h1 transfer-close'];
const FIRST_IN_PAUSE = STEPS.indexOf('h1 transfer-scan last');

test('move: the task runs until the last pass, and the old copy is stale after it', async () => {
  const world = await World.open();
  const running: boolean[] = [];
  world.before = () => void running.push(world.isRunning);
  assert.equal(await world.move(), 'succeeded: moved to h2. The copy on h1 is stale');
  assert.deepEqual(world.calls, [...STEPS, 'h1 volume-mark', ...CLEAN_UP]);
  assert.equal(running.indexOf(false), FIRST_IN_PAUSE);
  assert.deepEqual(world.store.records(), ['data on h2 for db; stale on h1']);
  assert.equal(Math.round(world.store.volume().history[0]!.progress!.expected_pause / 1e7), 101);
  await assert.rejects(world.request(), { code: 'MOVE_NEEDLESS' });
});

test('move: passes continue while the changes shrink and take long', async () => {
  const cases = [
    [[1000, 400, 100, 10], 3],
    [[1000, 400, 390, 10], 2],
    [[1, 400, 10], 2],
    [[1900, 1400, 1000, 700, 500, 350, 250, 150], limits.move_passes_max],
  ] as const;
  for (const [changes, passes] of cases) {
    const world = await World.open();
    world.changes = [...changes];
    assert.match(await world.move(), /^succeeded/);
    assert.equal(world.calls.filter((call) => call === 'h2 transfer-receive').length, passes, changes.join());
  }
});

test('move: after a failure or a cancel at any step, the old copy is true and free, and the move can run again', async () => {
  for (const [at, step] of STEPS.entries())
    for (const how of ['failed', 'cancelled']) {
      const world = await World.open();
      world.before = async () => {
        if (world.calls.length !== at + 1) return;
        if (how === 'failed') throw swarmError('TAR_FAILED', { detail: 'No space left on device' });
        await world.cancel();
      };
      const cause =
        how === 'failed' ? `node ${step.slice(0, 2)}: tar failed: No space left on device` : 'a user has cancelled it';
      assert.equal(await world.move(), `${how}: ${cause}`, step);
      const adopted = step === 'h2 staging-adopt' ? '; stale on h2' : '';
      assert.deepEqual([world.store.records(), world.store.volume().hold], [[`data on h1 for db${adopted}`], null]);
      assert.equal(world.isRunning, at < FIRST_IN_PAUSE, step);
      assertEvery(CLEAN_UP, (call) => world.calls.includes(call));
      assert.match(await world.move(), /^succeeded/);
      assert.deepEqual(world.store.records(), ['data on h2 for db; stale on h1']);
    }
});

test('move: the old copy gets its notice before the commit, and a node that cannot write it stops nothing', async () => {
  const world = await World.open();
  await world.store.putVolume({ mark: 'a' });
  let nodeAtNotice = '';
  world.before = () => {
    if (world.calls.at(-1) !== 'h1 volume-mark') return;
    nodeAtNotice = world.store.volume().node_id;
    throw swarmError('FILE_UNWRITABLE', { path: 'swarm-replaced', detail: 'No space left on device' });
  };
  assert.match(await world.move(), /^succeeded/);
  const { mark, replaces, notice } = world.requests.get('h1 volume-mark') as NodeCallRequest<'volume-mark'>;
  assert.deepEqual([nodeAtNotice, mark, replaces, notice?.node], ['h1', 'a', 'a', 'h2']);
});

test('move: a new leader begins it again at any step', async () => {
  for (const at of STEPS.keys()) {
    const world = await World.open();
    world.before = async () => {
      if (world.calls.length !== at + 1) return;
      await world.loop.stop();
      world.loop.start();
    };
    assert.match(await world.move(), /^succeeded/);
    const { generation, history } = world.store.volume();
    assert.deepEqual(
      [world.store.records(), generation, history[0]?.attempts],
      [['data on h2 for db; stale on h1'], 1, 2],
    );
  }
});

test('move: too little space, too long a pause and a new constraint end it before the task stops', async () => {
  const full = await World.open();
  full.changes = [3000];
  assert.match(await full.move(), /^failed: the data takes 2.93 GiB, and the disk of h2 can spare only 1.95 GiB/);
  const busy = await World.open();
  busy.changes = [1000];
  assert.match(await busy.move('h2', { max_pause: 5e9 }), /^failed: .* for about 1\d s, and --max-pause allows 5 s/);
  const pinned = await World.open();
  pinned.before = (call) => (call === 'h1 transfer-send' ? pinned.store.putService('db', { on: 'h1' }) : undefined);
  assert.match(await pinned.move(), /^failed: .*the service db cannot run there: .*node.hostname ?== ?h1/);
  assert.deepEqual([full.isRunning, busy.isRunning, pinned.isRunning], [true, true, true]);
});

test('move: a copy that differs, or a last pass that is too slow, is not adopted', async () => {
  const different = await World.open();
  different.answers['h2 transfer-receive last'] = { digest: 'other' };
  assert.match(await different.move(), /^failed: the copy of the volume data differs/);
  const slow = await World.open();
  slow.changes = [1000, 1, 1000];
  assert.match(
    await slow.move('h2', { max_pause: 5e9 }),
    /^failed: .* exceeded the maximum pause of 5 s.* a longer --max-pause/,
  );
  for (const { calls, store } of [different, slow])
    assert.deepEqual([calls.includes('h2 staging-adopt'), store.records()], [false, ['data on h1 for db']]);
});

test('move: data that the new node had is kept, and stays split if it was', async () => {
  const world = await World.open();
  await world.store.putVolume({ copies: [{ node_id: 'h2', state: 'split' }] });
  world.answers['h2 staging-adopt'] = { setAside: 'data.old-1' };
  assert.match(await world.move(), /What h2 had before is now in data.old-1$/);
  const copies = world.store.volume().copies.map(({ node_id, state, name }) => [node_id, state, name].join());
  assert.deepEqual(copies, ['h1,stale,', 'h2,split,data.old-1']);
});

test('move: what the old node reports reaches the store and the new node only if it is harmless', async () => {
  const world = await World.open();
  world.answers['h1 transfer-scan last'] = { bytes: -1.5, files: 'many', others: null };
  world.answers['h1 transfer-send'] = { labels: { shop: 'yes', 'com.docker.swarm.unfilled-volume': 'other' } };
  assert.match(await world.move(), /^succeeded/);
  assert.equal(world.store.volume().history[0]?.progress?.total_bytes, 0);
  assert.deepEqual((world.requests.get('h2 staging-adopt') as { labels: object }).labels, { shop: 'yes' });
});

test('move: volumes that tasks need together are held, moved and cancelled together', async () => {
  const world = await World.open(['data', 'logs']);
  await world.run('shipper', ['logs', 'positions']);
  await world.run('other', ['apart']);
  const seen = new Set<string>();
  world.store.store.watch(() => {
    const group = ['data', 'logs', 'positions'].map((id) => world.store.volume(id));
    seen.add(
      group.map(({ node_id, hold, operation }) => `${node_id}${hold ? ' held' : operation ? ' moving' : ''}`).join(),
    );
  });
  await world.request();
  await world.cancel('positions');
  assert.match(await world.move(), /^succeeded: moved to h2, together with logs, positions/);
  assert.deepEqual(
    [...seen],
    ['h1 moving', 'h1', 'h1 held', 'h2'].map((state) => [state, state, state].join()),
  );
  const states = [...world.store.view.tasks.values()].map(
    ({ service_name, status }) => `${service_name} ${status.state}`,
  );
  assert.deepEqual(
    [states, world.store.volume('apart').node_id],
    [['db shutdown', 'shipper shutdown', 'other running'], 'h1'],
  );
});

test('move: it fails rather than leave behind a volume that a deploy has added meanwhile', async () => {
  const world = await World.open();
  world.before = (call) => (call === 'h1 transfer-send' ? world.run('db', ['data', 'logs']) : undefined);
  assert.match(await world.move(), /^failed: .*have begun to use the volume logs too/);
});

test('move: a request that cannot succeed is refused with the reason, and stores nothing', async () => {
  const cases: [prepare: (world: World) => Promise<unknown>, reason: RegExp][] = [
    [({ store }) => store.putService('db', { on: 'h1' }), /h2 cannot take it: the service db cannot run there: .*h1/],
    [(world) => world.run('job', ['data'], { placement: { constraints: ['node.id==h1'] } }), /service job cannot/],
    [(world) => world.run('big', ['data'], { resources: { reservations: { memory_bytes: 2000 } } }), /big .*memory/],
    [({ store }) => store.setNode('h2', 'down'), /h2 cannot take it: it is down/],
    [(world) => world.setNode('h2', { spec: { availability: 'drain' } }), /its availability is drain/],
    [
      (world) => world.setNode('h2', { status: { state: 'ready', reason_code: 'busy', message: 'it is busy' } }),
      /h2 cannot take it: it does not answer/,
    ],
    [({ store }) => store.setNode('h1', 'down'), /its data is on h1, which is down/],
    [({ store }) => store.putVolume({ id: 'data@h2', node_id: 'h2' }), /separate data in a volume data, as data@h2/],
    [({ store }) => store.putVolume({ has_driver: true }), /it has a driver or options/],
    [({ store }) => store.putVolume({ has_data: false }), /it has no data/],
    [({ store }) => store.putVolume({ services: [] }), /each of which uses the copy of its own node/],
    [({ store }) => store.putService('db', { labels: { 'swarm.exec': 'off' } }), /swarm.exec=off of service db/],
  ];
  for (const [prepare, reason] of cases) {
    const world = await World.open();
    await prepare(world);
    await assert.rejects(world.request(), reason);
    assert.equal(world.store.volume().operation, null);
  }
});

test('move: without a node it takes one with room, and counts the tasks that other moves bring', async () => {
  const large = { resources: { reservations: { memory_bytes: 600 } } };
  const world = await World.open(['data'], large);
  for (const name of ['second', 'third']) await world.run(name, [name], large);
  const { operation } = await world.request('');
  assert.deepEqual([operation?.node_id, (await world.request('', { ref: 'second' })).operation?.node_id], ['h2', 'h3']);
  await assert.rejects(
    world.request('', { ref: 'third' }),
    /no node can take it: h2 \(.*memory.*"swarm volume cancel data" stops\), h3 \(/,
  );
  assert.equal((await world.request('h2')).operation?.id, operation?.id, 'the same request joins the move');
  await assert.rejects(world.request('h3'), { code: 'VOLUME_BUSY' });
});

test('move: without a node it keeps the volumes of the replicas of a removed service apart', async () => {
  const world = await World.open();
  await world.run('other', ['other'], {}, 'h3');
  for (const [id, node_id] of Object.entries({ 'kv-1': 'h1', 'kv-2': 'h2' }))
    await world.store.putVolume({ id, name: id, services: ['kv'], node_id, has_data: true, in_use: false });
  assert.equal((await world.request('', { ref: 'kv-1' })).operation?.node_id, 'h3');
});

test('move: the data of a replica without a task counts towards the limit of its node', async () => {
  const world = await World.open();
  const mounts = [{ type: 'volume' as const, source: 'kv-{{.Task.Slot}}', target: '/data' }];
  const task_template = { container_spec: { image: 'kv:1', mounts }, placement: { max_replicas: 1 } };
  const spec = { name: 'kv', mode: { replicated: { replicas: 2 } }, task_template };
  await world.store.write({
    action: 'create',
    kind: 'service',
    object: makeService({ id: 'kv', spec, stopped: true }),
  });
  for (const [id, node_id] of Object.entries({ 'kv-1': 'h2', 'kv-2': 'h1' }))
    await world.store.putVolume({ id, name: id, services: ['kv'], node_id, has_data: true, in_use: true });
  await assert.rejects(world.request('h2', { ref: 'kv-2' }), /max replicas per node is 1, and it has kv-1$/);
  assert.equal((await world.request('', { ref: 'kv-2' })).operation?.node_id, 'h3');
});

/** The services db on h1 and peer on h3 are one quorum group. */
async function openGroup(): Promise<World> {
  const world = await World.open();
  await world.run('peer', ['other'], {}, 'h3');
  for (const service of [...world.store.view.services.values()]) {
    const spec = { ...service.spec, mode: { replicated: { replicas: 1 } }, quorum: { group: 'g' } };
    await world.store.write({ action: 'update', kind: 'service', object: makeService({ ...service, spec }) });
  }
  await world.store.clock.advance(limits.member_unchecked_ms);
  return world;
}

test('move: waits for a quorum member that goes down meanwhile, until it is forced', async () => {
  const world = await openGroup();
  await world.request();
  await world.store.setNode('h3', 'down');
  await world.store.clock.advance(60_000);
  const { hold, operation } = world.store.volume();
  assert.equal(hold, null);
  assert.match(operation?.progress?.step ?? '', /^waiting for quorum member peer\.1, which is down\. .* --force$/);
  await world.request('h2', { force: true });
  assert.match(await world.result(), /^succeeded/);
});

test('move: gives up if a quorum member stays down', async () => {
  const world = await openGroup();
  await world.request();
  await world.store.setNode('h3', 'down');
  await world.store.clock.advance(limits.member_wait_ms);
  assert.match(await world.result(), /^failed: .* for quorum member peer\.1, which is down/);
  assert.ok(world.isRunning);
});

test('move: of two quorum members whose volumes move at once, only one is held', async () => {
  const world = await openGroup();
  world.changes = [1];
  await Promise.all([world.request(), world.request('h2', { ref: 'other' })]);
  await world.store.clock.advance(30_000);
  assert.equal([...world.store.view.volumes.values()].filter(({ hold }) => hold).length, 1);
});

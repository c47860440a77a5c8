import assert from 'node:assert/strict';
import test from 'node:test';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { TASK_LABEL } from '../../engine/labels.js';
import { swarmError } from '../../lib/errors.js';
import { SeededRandom } from '../../lib/random.js';
import { STACK_LABEL } from '../../model/labels.js';
import { makeMount } from '../../proto/blank.js';
import { VolumeDriverReconciler } from './driver-options.js';
import type { VolumeUserContainer } from './engine.js';

type Options = Record<string, string>;
const folder = (device: string): Options => ({ type: 'none', o: 'bind', device });
const mountOf = (options: Options, name = '') =>
  makeMount({ type: 'volume', source: 'data', target: '/d', volume_options: { driver_config: { name, options } } });

/** An engine that has the volume "data". */
function setUp(Options: Options | null, Driver = 'local', seed = 1) {
  const data: EngineVolume = { Name: 'data', Driver, Options, Labels: null, Mountpoint: '' };
  const volumes = new Map([['data', data]]);
  const users = new Map<string, VolumeUserContainer & { volume: string }>();
  const usersOf = (name = '') => [...users.values()].filter(({ volume }) => volume === name);
  const remove = (name: string): Promise<void> =>
    usersOf(name).length > 0
      ? Promise.reject(swarmError('ENGINE_REFUSED', { action: 'DELETE', detail: 'volume is in use' }))
      : Promise.resolve(void volumes.delete(name));
  const create = ({ Name = '', Labels = {}, Driver = 'local', DriverOpts = {} }): Promise<EngineVolume> => {
    const volume = volumes.getOrInsertComputed(Name, () => ({
      Name,
      Labels,
      Driver,
      Options: DriverOpts,
      Mountpoint: '',
    }));
    return Promise.resolve(volume);
  };
  const engine: ConstructorParameters<typeof VolumeDriverReconciler>[0] = {
    findVolume: (name) => Promise.resolve(volumes.get(name)),
    listLocalVolumes: ({ label = '' } = {}) => {
      const has = ({ Labels }: EngineVolume) => Object.entries(Labels ?? {}).some((pair) => pair.join('=') === label);
      return Promise.resolve([...volumes.values()].filter(has));
    },
    create,
    remove,
    removeUnused: (name) => (usersOf(name).length > 0 ? Promise.resolve() : remove(name)),
    listContainers: ({ volume }) => Promise.resolve(usersOf(volume)),
    removePlaceholder: (id) => Promise.resolve(void users.delete(id)),
  };
  const drivers = new VolumeDriverReconciler(engine, new SeededRandom(seed));
  const put = (Id: string, State: string, volume = 'data', Labels: Options = { [TASK_LABEL]: Id }): void =>
    void users.set(Id, { Id, State, Labels, volume, Names: [`/web.1.${Id}`], ImageID: '' });
  /** Creates the container of a task, and returns the device that it gets. */
  const prepare = async (task: string, options: Options): Promise<string | undefined> => {
    const { source, volume_options: own } = await drivers.resolveMount(mountOf(options));
    put(task, 'created', source);
    return (await create({ Name: source, Labels: own?.labels, DriverOpts: options })).Options?.['device'];
  };
  return { drivers, volumes, users, put, prepare };
}

test('a volume of a device that only ended tasks have used is created again with the new options', async () => {
  const { volumes, users, put, prepare } = setUp(folder('/a'));
  put('old', 'exited');
  assert.deepEqual(await Promise.all([prepare('t1', folder('/b')), prepare('t2', folder('/b'))]), ['/b', '/b']);
  assert.deepEqual([[...volumes.keys()], [...users.keys()]], [['data'], ['t1', 't2']]);
});

test('a tmpfs of the same stack is created again on disk, once no container uses it', async () => {
  const tmpfs = { type: 'tmpfs', device: 'tmpfs' };
  const { drivers, volumes, put } = setUp(tmpfs);
  volumes.get('data')!.Labels = { [STACK_LABEL]: 'shop' };
  await drivers.replaceTmpfs(mountOf({}), 'blog');
  put('old', 'running');
  await assert.rejects(drivers.replaceTmpfs(mountOf({}), 'shop'), /web\.1\.old\. .* stop its services first/);
  assert.deepEqual(volumes.get('data')?.Options, tmpfs);
  put('old', 'exited');
  await drivers.replaceTmpfs(mountOf({}), 'shop');
  assert.deepEqual(volumes.get('data')?.Options, {});
});

test('replicas on one node get the new options one by one, and the volume itself after the last', async () => {
  const { drivers, volumes, users, put, prepare } = setUp(folder('/a'));
  for (const old of ['old1', 'old2']) put(old, 'running');
  for (const slot of [1, 2]) {
    assert.equal(await prepare(`new${slot}`, folder('/b')), '/b');
    assert.equal(volumes.get('data')?.Options?.['device'], '/a');
    put(`old${slot}`, 'exited');
    await drivers.beforeStart(mountOf(folder('/b')), `new${slot}`);
  }
  assert.equal(volumes.get('data')?.Options?.['device'], '/b');
  users.clear();
  await prepare('later', folder('/b'));
  assert.deepEqual([...volumes.keys()], ['data'], 'the stand-in goes when nothing uses it');
});

test("a container that is about to start, or is no task's, is never removed", async () => {
  for (const [state, labels] of [
    ['created', undefined],
    ['exited', {}],
  ] as const) {
    const { users, put, prepare } = setUp(folder('/a'));
    put('other', state, 'data', labels);
    assert.equal(await prepare('new', folder('/b')), '/b');
    assert.ok(users.has('other'));
  }
});

test('a container that has got the old options after all does not start', async () => {
  const { drivers, put } = setUp(folder('/a'));
  put('new', 'created');
  await assert.rejects(drivers.beforeStart(mountOf(folder('/b')), 'new'), { code: 'VOLUME_DIFFERS' });
});

test("a volume with data in the engine's folder or in a plugin stays, and the task is refused", async () => {
  const cases: [Options | null, string, string][] = [
    [null, 'local', 'driver local and no options'],
    [{ size: '1g' }, 'local', 'driver local and the option size'],
    [{ device: '/a' }, 'sshfs', 'driver sshfs and the option device'],
  ];
  for (const [options, driver, present] of cases) {
    const { drivers, volumes } = setUp(options, driver);
    const before = volumes.get('data');
    const message = new RegExp(`has ${present} on this node, but .* options device, o, type.*--force NODE:data"$`);
    await assert.rejects(drivers.resolveMount(mountOf(folder('/b'))), { code: 'VOLUME_DIFFERS', message });
    assert.equal(volumes.get('data'), before);
  }
});

test('a volume in use gets no stand-in if that would have other data', async () => {
  const { drivers, put } = setUp(folder('/a'));
  put('old', 'running');
  for (const mount of [mountOf({ type: 'tmpfs', device: 'tmpfs' }), mountOf({}, 'sshfs')])
    await assert.rejects(drivers.resolveMount(mount), { message: /while containers use it: web\.1\.old\./ });
});

test('a refusal names options by their keys, and says whose values differ', async () => {
  const wanted = { size: '1g', o: 'username=ana,password=hunter,,2' };
  const { drivers } = setUp({ size: '1g', o: 'username=bob' });
  const message = /has driver local and the options o, size on .* the options o, size, with another value for o\. It/;
  await assert.rejects(drivers.resolveMount(mountOf(wanted)), { message });
});

test('the name of a stand-in confirms no guess of its options', async () => {
  const nameOn = async (seed: number): Promise<string> => {
    const { drivers, put } = setUp(folder('/a'), 'local', seed);
    put('old', 'running');
    return (await drivers.resolveMount(mountOf(folder('/b')))).source;
  };
  assert.notEqual(await nameOn(1), await nameOn(2));
});

test('a mount takes the volume as it is if it names nothing that is known to differ', async () => {
  const cases = [
    [setUp(folder('/a')), mountOf(folder('/a'), 'local')],
    [setUp(folder('/a')), mountOf({})],
    [setUp(folder('/a')), mountOf({}, 'local')],
    [setUp(null, 'rexray/ebs:latest'), mountOf({ size: '5' }, 'rexray/ebs')],
  ] as const;
  for (const [{ drivers, volumes }, mount] of cases) {
    const before = volumes.get('data');
    assert.equal(await drivers.resolveMount(mount), mount);
    assert.equal(volumes.get('data'), before);
  }
});

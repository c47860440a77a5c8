import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { formatRfc3339, MINUTE } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { formatFolderRecordName } from '../../../model/volume/host-folder.js';
import { getCodec } from '../../../proto/messages.js';
import type { StackDefinition } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { restoreNodes } from '../../data/backups/node-restore.js';
import { decideRestore } from '../../data/backups/requests.js';
import { HostPathSurveyor } from '../../data/host-paths/surveyor.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { StoreChange } from '../../store/types.js';
import { buildTestHealth } from '../../testing/health.js';
import { mounting } from '../../testing/host-path-cluster.js';
import type { SpecOverrides } from '../../testing/volume-cluster.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const DATA = '/srv/shop/data';
const FOLDER = formatFolderRecordName(DATA);

/** On h3, shop_a has only a folder of its project, and the other services have a volume. Their sets have "first". */
async function open(others: string[] = [], overrides: SpecOverrides = {}): Promise<DefaultWorld> {
  const world = await DefaultWorld.open({});
  const callNode = (node: string, _: string, { paths }: { paths: string[] }) =>
    Promise.resolve({
      found: paths.map((each) => ({
        content: world.nodes.data.has(`${node}:${formatFolderRecordName(each)}`) ? 'files' : 'missing',
        shared: false,
      })),
    });
  new HostPathSurveyor({ ...world.cluster.options, callNode: callNode as CallNode }).start();
  world.nodes.data.set(`h3:${FOLDER}`, 'first');
  const settings = { labels: { [STACK_LABEL]: 'shop' }, ...overrides };
  const deploy = (constraints: string[]) =>
    world.cluster.deployAll({
      shop_a: mounting([DATA], settings),
      ...Object.fromEntries(others.map((name) => [name, mounting([name], { ...settings, constraints })])),
    });
  await deploy(['node.hostname==h3']);
  await world.pass(MINUTE);
  await deploy([]);
  const definition = { id: 'shop.1', stack: 'shop', files: { folder: '/srv/shop' } };
  const object = getCodec<object, StackDefinition>('StackDefinition').canonical(definition);
  await world.cluster.change({ action: 'create', kind: 'stack_definition', object });
  await world.write('first');
  await world.pass(3 * MINUTE);
  return world;
}

const readError = ({ cluster }: DefaultWorld, service = 'shop_a'): string =>
  cluster.tasks(service).findLast(({ status }) => status.err !== '')?.status.err ?? '';

function readServed({ cluster, nodes }: DefaultWorld, service = 'shop_a'): string | undefined {
  const task = cluster.tasks(service).find(({ status, node_id }) => status.state === 'running' && node_id !== 'h3');
  return nodes.data.get(`${task?.node_id}:${service === 'shop_a' ? FOLDER : service}`);
}

async function removeNode(world: DefaultWorld): Promise<void> {
  const { cluster } = world;
  await cluster.change(
    ...[...cluster.view.tasks.byNode('h3')].map((object): StoreChange => ({ action: 'remove', kind: 'task', object })),
    { action: 'remove', kind: 'node', object: cluster.view.nodes.get('h3')! },
  );
  await world.pass(5 * MINUTE);
}

async function restore(world: DefaultWorld, refs = ['h3']) {
  const response = await restoreNodes(world.cluster.options, { refs, dry_run: false, replace: true });
  await world.pass(MINUTE);
  return response;
}

/** A later set has "second". Then h3 is lost, and the managers go back to their state from before that set. */
async function restoreManagers(world: DefaultWorld): Promise<void> {
  const { cluster, sets } = world;
  const { view } = cluster;
  const [volumes, held, record] = [[...view.volumes.values()], [...view.heldRepositories.values()], sets.record()];
  await world.pass(10 * MINUTE);
  world.nodes.data.set(`h3:${FOLDER}`, 'second');
  await world.write('second');
  await sets.backUp();
  await world.pass(2 * MINUTE);
  await sets.answer(Promise.all(sets.loops.map((loop) => loop.stop())));
  await cluster.setDown('h3');
  await cluster.change(
    ...volumes.map((volume) =>
      buildVolumeUpdate({
        ...volume,
        ...(!volume.host_folder && { survey: 'after_recovery', awaited_nodes: ['h3'] }),
        version: view.volumes.get(volume.id)!.version,
      }),
    ),
    ...held.map((old): StoreChange => {
      const object = { ...old, version: view.heldRepositories.get(old.id)!.version };
      return { action: 'update', kind: 'held_repository', object };
    }),
    { action: 'update', kind: 'stack_backup', object: { ...record, version: sets.record().version } },
    {
      action: 'update',
      kind: 'cluster',
      object: { ...view.cluster()!, recovered_at: formatRfc3339(cluster.clock.now()) },
    },
  );
  for (const loop of sets.loops) loop.start();
  await world.pass(MINUTE / 2);
}

test('a service with only a folder is offered its restore, also once its node is removed', async () => {
  const world = await open();
  await world.cluster.setDown('h3');
  await world.pass(5 * MINUTE);
  const whileDown = readError(world);
  await removeNode(world);
  const [trouble] = buildTestHealth(world.cluster).troubles;
  assert.match(trouble!.advice, /^Restore folder \/srv\/shop\/data with "swarm node restore", which gives up/);
  assert.deepEqual(trouble!.node_restore?.node_ids, ['h3']);
  assert.match(whileDown, /bring the node back, or restore its last backup with "swarm node restore h3"/);
  assert.match(
    readError(world),
    /was removed\. To end the wait, restore its last backup with "swarm node restore"\. To begin without that data, create the folder on a node$/,
  );
  await restore(world, []);
  assert.equal(readServed(world), 'first');
});

test('the restore of a folder is not offered while its holder is down, or if its task would still wait', async () => {
  const world = await open();
  const readAdvice = () => buildTestHealth(world.cluster).troubles.map(({ advice }) => advice);
  const [holder = ''] = world.status(FOLDER).holder_ids;
  await world.cluster.setDown('h3');
  await removeNode(world);
  await world.cluster.setDown(holder);
  await world.pass(MINUTE);
  assert.match(
    readError(world),
    /To end the wait, bring back h\d, which has the backup of \/srv\/shop\/data\. To begin without that data, create the folder on a node$/,
  );
  await world.cluster.setUp(holder);
  await world.deploy({ a: '' }, mounting([DATA, '/srv/absent:ro']));
  await world.pass(MINUTE);
  assert.match(readAdvice().join(), /rules out a restore \(shop_a would still wait: .*\/srv\/absent\)/);
});

test('a task whose folder is gone from its node names the restore', async () => {
  const world = await open();
  const { cluster } = world;
  world.nodes.data.delete(`h3:${FOLDER}`);
  await world.pass(6 * MINUTE);
  const task = cluster.tasks('shop_a').at(-1)!;
  await cluster.change({
    action: 'update',
    kind: 'task',
    object: { ...task, status: { ...task.status, state: 'failed' } },
  });
  await world.pass(MINUTE);
  const [, ref = ''] =
    /Mount its disk, or restore its last backup with "swarm volume restore (\S+)"/.exec(readError(world)) ?? [];
  const request = { ref, node: '', test: false, replace: true, alone: false };
  const moment = { view: cluster.view, now: cluster.clock.now() };
  await cluster.change(buildVolumeUpdate(decideRestore(moment, request, { id: 'r', backup: makeBackupChoice() })));
  await world.pass(MINUTE);
  assert.equal(world.nodes.data.get(`h3:${FOLDER}`), 'first');
  assert.equal(cluster.tasks('shop_a').at(-1)?.status.state, 'running');
});

test('after a restore of the managers, each advice restores a lost node before it removes it', async () => {
  const world = await open(['shop_b']);
  await restoreManagers(world);
  const { troubles } = buildTestHealth(world.cluster);
  assert.ok(troubles.some(({ title }) => title === 'volume shop_b waits for nodes that may have its data'));
  assert.deepEqual(
    troubles.map(({ advice }) => advice.match(/"swarm [^"]+"/g)),
    troubles.map(() => ['"swarm node restore h3"', '"swarm node rm h3"']),
  );
  assert.doesNotMatch(readError(world, 'shop_b'), /node rm/);
  await restore(world);
  await removeNode(world);
  assert.deepEqual([readServed(world), readServed(world, 'shop_b')], ['second', 'second']);
});

test('after a restore of the managers, no removal is advised before a node with backups counts as down', async () => {
  const world = await open(['shop_b']);
  await restoreManagers(world);
  const node = world.cluster.view.nodes.get('h3')!;
  const object = { ...node, status: { ...node.status, state: 'unknown' as const } };
  await world.cluster.change({ action: 'update', kind: 'node', object });
  const { advice } = buildTestHealth(world.cluster).troubles.find(({ title }) => title.includes('waits for nodes'))!;
  assert.match(advice, /gone for good, wait until .* down/);
  assert.doesNotMatch(advice, /node rm/);
});

test('after a restore of the managers, the cost of a restore is that of the backups on the holder', async () => {
  const world = await open(['shop_b', 'shop_c']);
  await restoreManagers(world);
  const { volumes } = await restore(world);
  assert.deepEqual(
    volumes.map(({ loss }) => loss),
    Array(3).fill('2 minutes of writes'),
  );
});

test('after a restore of the managers, the volumes of one set count as of one moment', async () => {
  for (const overrides of [{}, { stack_backup: { target: 'vault' } }]) {
    const world = await open(['shop_b', 'shop_c'], overrides);
    await world.sets.backUp();
    await restoreManagers(world);
    await restore(world);
    const results = [FOLDER, 'shop_b', 'shop_c'].map((id) =>
      world.cluster.volume(id).history.findLast(({ kind }) => kind === 'restore')!,
    );
    assert.deepEqual(
      results.map(({ state, message }) => [state, /The data in .*/.exec(message)?.[0]]),
      Array(3).fill(['succeeded', undefined]),
    );
  }
});

test('after a restore of the managers, the cost of a restore from a target is an upper bound', async () => {
  const world = await open([], { stack_backup: { target: 'vault' } });
  await world.sets.backUp();
  await restoreManagers(world);
  assert.match((await restore(world)).volumes[0]!.loss, /^at most \d+ minutes of writes$/);
  assert.equal(readServed(world), 'second');
});

test('the plans of restores name an anonymous volume by its path and its task', async () => {
  const world = await DefaultWorld.open({ a: 'h3' });
  const anonymous = { service: 'shop_a', slot: 1, target: '/srv/anon' };
  await world.cluster.change(buildVolumeUpdate({ ...world.cluster.volume('shop_a'), anonymous }));
  await world.turns('first');
  const { steps } = await world.sets.beginRestore({ dry_run: true });
  assert.equal(steps.find(({ kind }) => kind === 'volume')?.name, '/srv/anon of shop_a.1');
  await world.cluster.setDown('h3');
  await world.pass(5 * MINUTE);
  assert.match(buildTestHealth(world.cluster).troubles[0]!.advice, /restore volume \/srv\/anon of shop_a\.1 with/);
});

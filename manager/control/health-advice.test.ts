import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { runToCompletion } from '../../lib/slices.js';
import type { ClusterCall } from '../../model/cluster-api.js';
import { CONVERTS_DATA_LABEL, STACK_LABEL } from '../../model/labels.js';
import { isTaskUp } from '../../model/service/canary.js';
import type { VolumeInput } from '../../proto/gen/swarm/v1/Volume.js';
import { makeNode, makeVolume } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import type { StoreChange } from '../store/types.js';
import { AlertWorld } from '../testing/alerts.js';
import { apiWith } from '../testing/api.js';
import { shop } from '../testing/deploys.js';
import { createTestTrialRunner } from '../testing/health.js';
import { VolumeCluster, type SpecOverrides } from '../testing/volume-cluster.js';

const MINUTE = 60_000;
const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };
const getHealth = (world: AlertWorld) => world.api().getHealth({}, call);
const mounts = [{ type: 'volume' as const, source: 'data', target: '/data' }];
/** Its images keep the format of the data, so a rollback can help. */
function db(image: string) {
  const spec = shop('db', image, { task_template: { container_spec: { mounts } } });
  return { ...spec, labels: { ...spec.labels, [CONVERTS_DATA_LABEL]: 'false' } };
}

/** This world places tasks at random, but the store keeps them with their data. */
async function startOnOneNode(): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  world.fitsNode = (_, nodeId) => nodeId === 'n1';
  return world;
}

/** The image of db changes, and half an hour later its volume. Then the task of `victim` fails. */
async function failAfter(change: (now: string) => VolumeInput, { victim = 'db', deploysLater = false } = {}) {
  const world = await startOnOneNode();
  for (const tag of ['1', '2']) await world.deploy([db(`db:${tag}`), shop('app', `app:${tag}`)]);
  await world.clock.advance(29 * MINUTE);
  const record = { id: 'data', name: 'data', node_id: 'n1', services: ['db'], has_data: true, in_use: true };
  const object = makeVolume({ ...record, ...change(formatRfc3339(world.clock.now())) });
  await world.write({ action: 'create', kind: 'volume', object });
  await world.clock.advance(MINUTE);
  if (deploysLater) await world.deploy([db('db:3'), shop('app', 'app:2')]);
  await world.fail(world.wanted(world.named(victim).id)[0]!, { err: 'panic' });
  return (await getHealth(world)).troubles[0]!;
}
const after = (kind: 'restore' | 'move' | 'backup') => (now: string) =>
  ({
    history: [{ kind, state: 'succeeded', requested_at: now, ended_at: now }],
    copies: [{ node_id: 'n1', name: 'data.old-1', since: now }],
  }) satisfies VolumeInput;

test('advice: after a restore, status names it and the data that was set aside, and no rollback', async () => {
  for (const victim of ['db', 'app']) {
    const { before, advice, way_back } = await failAfter(after('restore'), { victim });
    assert.match(before, / before, volume data was restored from a backup$/);
    assert.match(advice, /kept in n1:data\.old-1\. .*"swarm volume cp --replace n1:data\.old-1 n1:data"/);
    assert.doesNotMatch(advice, /rollback/);
    assert.equal(way_back, null);
  }
});

test('advice: the latest of a deploy, a move, a choice and a copy is named, but no backup', async () => {
  assert.match((await failAfter(after('move'))).before, /volume data was moved/);
  assert.match((await failAfter((at) => ({ replacement: { kind: 'copy', at } }))).before, /"volume cp"/);
  const chosen = await failAfter((at) => ({ replacement: { at }, copies: [{ node_id: 'n2', since: at }] }));
  assert.match(
    chosen.advice,
    /kept in n2:data\. To return to it without the later writes, use "swarm volume use data n2"$/,
  );
  for (const { before, advice } of [
    await failAfter(after('backup')),
    await failAfter(after('move'), { victim: 'app' }),
    await failAfter(after('restore'), { deploysLater: true }),
  ]) {
    assert.match(before, /changed its image/);
    assert.match(advice, /stack rollback/);
  }
});

const chooseCopy = (world: AlertWorld): Promise<void> => {
  const at = formatRfc3339(world.clock.now());
  const record = { id: 'data', name: 'data', node_id: 'n1', services: ['db'], has_data: true, in_use: true };
  const object = makeVolume({ ...record, replacement: { at }, copies: [{ node_id: 'n2', since: at }] });
  return world.write({ action: 'create', kind: 'volume', object });
};
async function failDatabase(world: AlertWorld) {
  await world.fail(world.wanted(world.named('db').id)[0]!, { err: 'panic' });
  return (await getHealth(world)).troubles[0]!;
}

for (const [when, runTime] of [
  ['at once', 1_000],
  ['after it has run well', MINUTE],
] as const)
  test(`advice: other data is not blamed if the version has never run on the former data, and fails ${when}`, async () => {
    const world = await startOnOneNode();
    await world.deploy([db('db:1')]);
    await world.begin([db('db:2')]);
    await world.clock.advance(2_000);
    await chooseCopy(world);
    await world.until(() => world.serving.join() === 'db:2');
    await world.pass(runTime);
    const { before, advice } = await failDatabase(world);
    assert.match(before, /changed its image/);
    assert.doesNotMatch(advice, /volume use/);
  });

test("advice: no return to a copy is offered on a node that lacks the service's host folder", async () => {
  for (const shared of [false, true]) {
    const world = await startOnOneNode();
    const withFolder = [...mounts, { type: 'bind' as const, source: '/srv/up', target: '/up' }];
    await world.deploy([shop('db', 'db:1', { task_template: { container_spec: { mounts: withFolder } } })]);
    await world.pass(MINUTE);
    for (const id of ['n1', 'n2']) {
      const host_paths = [{ path: '/srv/up', content: shared || id === 'n1' ? 'files' : 'missing', shared } as const];
      const object = makeNode({ ...world.store.view.nodes.get(id), host_paths });
      await world.write({ action: 'update', kind: 'node', object });
    }
    await chooseCopy(world);
    const { advice } = await failDatabase(world);
    assert.match(advice, shared ? /"swarm volume use data n2"$/ : /kept in n2:data$/);
  }
});

test('advice: an update whose new task has had no place for a minute is a problem, until its rollback', async () => {
  const world = await AlertWorld.start();
  const app = (image: string) => shop('app', image, { update_config: { order: 'start_first', parallelism: 1 } });
  await world.deploy([app('app:1')]);
  await world.stacks.deploy(world.request([app('app:huge')]), 'ana');
  await world.tick(1_000);
  await world.tick(50_000);
  assert.deepEqual((await getHealth(world)).troubles, []);
  await world.tick(15_000);
  const [trouble] = (await getHealth(world)).troubles;
  assert.match(trouble?.problems[0]?.text ?? '', /^the update of app cannot finish: .*no suitable node/);
  assert.match(trouble?.advice ?? '', /"swarm task why app\.1".*"swarm stack rollback shop 1"/);
  await world.deploy([app('app:1')]);
  assert.deepEqual((await getHealth(world)).troubles, []);
});

test('advice: an update that waits for a failed member is a problem, and no move is recommended', async () => {
  const c = await VolumeCluster.start();
  const member = (name: string, more: SpecOverrides = {}) =>
    c.deploy(name, { mounts: [name], labels: { [STACK_LABEL]: 's' }, quorum: { group: 'store' }, ...more });
  for (const name of ['a', 'b', 'c']) await member(name);
  await c.settle(MINUTE);
  const explain = () => runToCompletion(createTestTrialRunner(c)([{ kind: 'volume move', volumeId: 'a' }])).refusal;
  assert.equal(explain(), undefined);
  await member('c', { constraints: ['node.hostname==nowhere'] });
  await c.change(...c.tasks('c').filter(isTaskUp).map(failTask));
  await member('a', { image: 'app:2' });
  await c.settle(MINUTE + 1_000);
  const texts = (await askCluster(c)).troubles.flatMap(({ problems }) => problems.map(({ text }) => text));
  assert.match(texts.join('\n'), /the update of a cannot finish: it waits for quorum member c/);
  assert.match(explain() ?? '', /would wait for quorum member c/);
});

const failTask = (task: Task): StoreChange => ({
  action: 'update',
  kind: 'task',
  object: { ...task, status: { ...task.status, state: 'failed' } },
});

const askCluster = ({ store, clock, options: { random } }: VolumeCluster) =>
  apiWith({ store, clock, random }).getHealth({}, call);

test('advice: status recommends the move of a drained volume only if a node can take it', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('db', { cpus: 2 });
  await c.setSpec('h1', { availability: 'drain', drain_deadline: formatRfc3339(c.clock.now()) });
  await c.settle(MINUTE);
  const advice = async () => (await askCluster(c)).troubles.map((trouble) => trouble.advice).join('\n');
  assert.match(await advice(), /"swarm volume move data"/);
  await c.deploy('ballast', { mounts: [], cpus: 2, mode: { replicated: { replicas: 2 } } });
  assert.match(await advice(), /active h1"\. Cannot move the volume data: no node can take it: [^"]+$/);
});

test('advice: replicas on one node get a hint while a rebalance would spread them, and are no problem', async () => {
  const c = await VolumeCluster.start();
  for (const id of ['h2', 'h3']) await c.setSpec(id, { availability: 'drain' });
  await c.deploy('web', { mounts: [], mode: { replicated: { replicas: 2 } } });
  const hints = async () => (await askCluster(c)).notes.filter((note) => note.includes('rebalance'));
  assert.deepEqual(await hints(), []);
  await c.setSpec('h2', { availability: 'active' });
  assert.deepEqual(await hints(), [
    'all replicas of web run on one node. To spread them, use "swarm service rebalance web"',
  ]);
  assert.deepEqual((await askCluster(c)).troubles, []);
});

test('advice: no rollback is offered to a version that no node can run any more', async () => {
  const world = await AlertWorld.start();
  const app = (image: string, constraints: string[]) =>
    shop('app', image, { task_template: { placement: { constraints } } });
  await world.deploy([app('app:1', ['node.id==n1'])]);
  await world.deploy([app('app:2', [])]);
  await world.fail(world.wanted(world.named('app').id)[0]!, { err: 'panic' });
  const findTrouble = async () => (await getHealth(world)).troubles[0]!;
  assert.match((await findTrouble()).advice, /"swarm stack rollback shop 1"$/);
  const object = makeNode({ ...world.store.view.nodes.get('n1'), spec: { availability: 'pause' } });
  await world.write({ action: 'update', kind: 'node', object });
  const { advice, way_back } = await findTrouble();
  assert.match(advice, /A rollback would not help: app would still wait: no suitable node[^"]*$/);
  assert.equal(way_back, null);
});

test('advice: status names the bind mount whose file system hangs, without waiting for a timeout', async () => {
  const c = await VolumeCluster.start();
  c.starts = () => false;
  await c.deploy('app', { mounts: [] });
  const task = c.task('app');
  const err = 'the file system of /mnt/nas does not respond on its node';
  const status = { ...task.status, err, reason_code: 'path_unresponsive' };
  await c.change({ action: 'update', kind: 'task', object: { ...task, status } });
  const [trouble] = (await askCluster(c)).troubles;
  assert.equal(trouble?.problems[0]?.text, `app runs 0 of 1 task: ${err}`);
  assert.match(trouble.advice, /^Bring that file system back/);
});

test('advice: a crash is blamed on a service at 0 replicas only if that had tasks which others may need', async () => {
  const scaled = (name: string, image: string, replicas: number) =>
    shop(name, image, { mode: { replicated: { replicas } } });
  for (const [image, replicas, isBlamed] of [
    ['app:1', [0, 0], false],
    ['tool:1', [0, 0], false],
    ['app:1', [1, 0], false],
    ['db:1', [1, 0], true],
  ] as const) {
    const world = await AlertWorld.start();
    await world.deploy([shop('web', 'app:1'), scaled('other', image, replicas[0])]);
    await world.pass(MINUTE);
    const other = scaled('other', image, replicas[1]);
    await world.deploy([shop('web', 'app:1'), { ...other, labels: { ...other.labels, release: '2' } }]);
    world.fails = () => true;
    await world.report(world.wanted(world.named('web').id)[0]!, 'failed');
    await world.pass(MINUTE);
    const told = JSON.stringify((await getHealth(world)).troubles);
    assert.match(told, /web/);
    assert.deepEqual([/other is scaled to 0/.test(told), /scale other=1/.test(told)], [isBlamed, isBlamed], told);
  }
});

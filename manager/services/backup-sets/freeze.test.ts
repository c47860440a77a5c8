import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { MINUTE, parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { listStackBackupProblems } from '../../../model/stack/backup-health.js';
import type { Task } from '../../../proto/types.js';
import { prepareVirtualTime, SetWorld } from './testing/set-world.js';

before(() => prepareVirtualTime());

const FREQUENT = { target: 'vault', method: 'freeze', schedule: '*/5 * * * *' } as const;

const countSets = ({ nodes }: SetWorld) => nodes.good('c/_stack.shop').length;
const listProblems = (world: SetWorld) =>
  listStackBackupProblems(
    world.record(),
    [...world.cluster.view.services.byStack('shop')],
    world.cluster.clock.now(),
    undefined,
  );

test('the volumes of a set are frozen on all nodes before any is thawed, and the set restores', async () => {
  const world = await SetWorld.open({ method: 'freeze' });
  assert.notEqual(world.cluster.volume('shop_a').node_id, world.cluster.volume('shop_b').node_id);
  let delay = 0;
  world.nodes.before = (name) => (name === 'freeze-copy' ? (delay += 20_000) : undefined);
  assert.match(await world.backUp(), /^succeeded: stored the backup set \w+ in vault, with 10B in 2 volumes$/);
  const { events } = world.nodes.freezer;
  assert.deepEqual(
    events.map(({ type }) => type),
    ['freeze', 'freeze', 'thaw', 'thaw'],
  );
  assert.equal(events.at(-1)?.at, events[0]?.at, 'no node is frozen while it waits for a slow one');
  assert.equal(world.record().history.at(-1)?.paused, 0);
  world.write('later');
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  assert.deepEqual(world.serving(), ['app:1 first', 'app:1 first']);
});

test('if one node gives up, the other thaws, and the stack has no failed backup', async () => {
  const world = await SetWorld.open({ method: 'freeze' });
  await world.backUp();
  world.write('later');
  const { freezer } = world.nodes;
  freezer.events.length = 0;
  freezer.onFrozen = () => {
    if (freezer.events.length === 2) throw swarmError('FREEZE_OVERTIME', { limit: '2s' });
  };
  assert.match(await world.backUp(), /^failed: .*the freeze ended after 2s/);
  assert.deepEqual(freezer.events.map(({ type }) => type).sort(), ['freeze', 'freeze', 'thaw', 'thaw']);
  assert.deepEqual([countSets(world), listProblems(world)], [1, []]);
  assert.match(world.record().status.given_up, /the freeze ended/);
});

test('if one node is disturbed, all nodes freeze again', async () => {
  const world = await SetWorld.open({ method: 'freeze' });
  const { freezer } = world.nodes;
  freezer.onFrozen = () => {
    if (freezer.events.length === 2) throw swarmError('FREEZE_DISTURBED', { name: 'a', why: 'a check has written' });
  };
  assert.match(await world.backUp(), /^succeeded/);
  assert.deepEqual(
    freezer.events.slice(4).map(({ type }) => type),
    ['freeze', 'freeze', 'thaw', 'thaw'],
  );
});

test('a scheduled set is made only if the data or the stack has changed', async () => {
  const world = await SetWorld.open(FREQUENT);
  const countFreezes = () => world.nodes.requests('freeze-copy').length;
  await world.cluster.settle(21 * MINUTE);
  assert.match(await world.result(), /^succeeded: nothing has changed since the backup set \w+ in vault$/);
  assert.deepEqual([countSets(world), countFreezes(), world.nodes.requests('backup-store').length], [1, 2, 3]);
  assert.ok(world.cluster.clock.now() - parseTime(world.record().status.last_good_at) <= 5 * MINUTE);

  await world.deploy({ stack_backup: FREQUENT, image: 'app:2' });
  await world.cluster.settle(15 * MINUTE);
  assert.deepEqual([countSets(world), countFreezes()], [2, 2]);

  world.nodes.data.set(`${world.cluster.volume('shop_a').node_id}:shop_a`, 'later');
  await world.cluster.settle(15 * MINUTE);
  assert.deepEqual([countSets(world), countFreezes()], [3, 4]);
  assert.deepEqual([world.nodes.good('c/shop_a').at(-1), world.nodes.good('c/shop_b').length], ['later', 3]);
});

test("a user's set of an unchanged stack is the last one, unless it accepts a change or the target has lost that", async () => {
  const world = await SetWorld.open({ method: 'freeze', schedule: '@never' });
  await world.backUp();
  const { last_snapshot: id } = world.record().status;
  assert.equal(await world.backUp(), `succeeded: nothing has changed since the backup set ${id} in vault`);
  assert.deepEqual([countSets(world), world.record().history.at(-1)?.set.id], [1, id]);
  assert.match(await world.backUp(true), /^succeeded: stored the backup set/);
  world.nodes.repositories.get('c/shop_b')?.pop();
  assert.match(await world.backUp(), /^succeeded: stored the backup set/);
});

test("a set's archive is sent again after it has met a lock, which the node may then remove", async () => {
  const world = await SetWorld.open({ method: 'freeze' });
  world.nodes.before = (_name, request) => {
    if (!('isRepeatable' in request) || !request.isRepeatable) return undefined;
    throw swarmError('REPOSITORY_LOCKED', { address: 'vault', holder: 'another restic', advice: 'Try again' });
  };
  assert.match(await world.backUp(), /^succeeded: stored the backup set/);
  assert.equal(countSets(world), 1);
});

test('a volume is frozen while the writers of a volume with "stop" are stopped, even if it seemed unchanged', async () => {
  const world = await SetWorld.open({ method: 'freeze' });
  const stack_backup = { target: 'vault', method: 'freeze' } as const;
  const { labels } = world.cluster.view.services.byName('shop_a')!.spec;
  const volumes = [{ source: 'shop_a', backup: { target: 'vault', method: 'stop' as const } }];
  await world.cluster.deploy('shop_a', { labels, stack_backup, mounts: ['shop_a'], volumes });
  await world.backUp();
  const writers: number[] = [];
  world.nodes.freezer.onFrozen = () => void writers.push(world.serving().length);
  let refreshes = 0;
  world.nodes.before = (name) => void (name === 'freeze-refresh' && ++refreshes === 2 && world.write('later'));
  assert.match(await world.backUp(), /^succeeded/);
  assert.deepEqual([writers, world.nodes.good('c/shop_b').at(-1)], [[1], 'later']);
});

test('while other writers are stopped, a disturbed freeze is repeated only once, and at once', async () => {
  const world = await SetWorld.open({ method: 'freeze' });
  await world.deploy({
    stack_backup: { target: 'vault', method: 'freeze' },
    volumes: [{ source: 'shop_a', backup: { target: 'vault', method: 'stop' } }],
  });
  const { freezer } = world.nodes;
  freezer.onFrozen = () => {
    throw swarmError('FREEZE_DISTURBED', { name: 'b', why: 'a check has written' });
  };
  world.nodes.before = () => 100;
  assert.match(await world.backUp(), /^failed: .*a check has written/);
  assert.equal(freezer.events.length, 4);
  assert.ok(freezer.events[2]!.at - freezer.events[1]!.at < 1000);
});

test("scheduled sets that outlast their interval leave a gap for a user's set", async () => {
  const world = await SetWorld.open(FREQUENT);
  world.nodes.before = (name) => (name === 'freeze-refresh' ? 6 * MINUTE : undefined);
  await world.cluster.settle(8 * MINUTE);
  assert.equal(world.api.previewBackup('shop').volumes.length, 2);
  await assert.rejects(world.beginBackup(), { code: 'SCHEDULED_BACKUP_RUNNING', message: /swarm stack cancel shop/ });
  const { id } = world.record().operation!;
  await world.until(() => world.record().operation?.id !== id);
  await world.cluster.settle(5000);
  assert.equal((await world.beginBackup()).operation?.automatic, false);
});

test('scheduled sets leave the volume of a lost node free for its automatic restore', async () => {
  const world = await SetWorld.open(FREQUENT);
  const { cluster } = world;
  await cluster.settle(7 * MINUTE);
  await cluster.setDown(cluster.volume('shop_a').node_id);
  const { history } = cluster.volume('shop_a');
  await cluster.settle(20 * MINUTE);
  assert.deepEqual(
    listProblems(world).map(({ publicCause }) => publicCause),
    ['it lacks shop_a'],
  );
  assert.deepEqual([cluster.volume('shop_a').operation, cluster.volume('shop_a').history], [null, history]);
});

/** Both services run Redis, which has "confirmed" only in memory. The one in shop_b may refuse to save. */
async function openRedis(obstacle: string): Promise<SetWorld> {
  const world = await SetWorld.openEmpty();
  const { cluster, nodes } = world;
  await world.deploy({ image: 'redis:7', stack_backup: { target: 'vault', method: 'freeze' } });
  world.write('at the start');
  const save = ({ node_id, service_name }: Task): void =>
    void nodes.data.set(`${node_id}:${service_name}`, 'confirmed');
  nodes.more['backup-save-memory'] = ({ containerId }) => {
    const task = cluster.view.tasks.get(containerId)!;
    if (obstacle !== '' && task.service_name === 'shop_b') return { obstacle };
    save(task);
    return { obstacle: '' };
  };
  cluster.stops = (task) => {
    save(task);
    return true;
  };
  return world;
}
const listTaskIds = ({ cluster }: SetWorld): string[] => ['shop_a', 'shop_b'].map((name) => cluster.task(name).id);

test('Redis saves before a freeze, goes on running, and its backup counts from the request', async () => {
  const world = await openRedis('');
  const [tasks, began] = [listTaskIds(world), world.cluster.clock.now()];
  world.nodes.before = (name) => (name === 'freeze-refresh' ? MINUTE : undefined);
  assert.match(await world.backUp(), /^succeeded/);
  assert.deepEqual([world.nodes.good('c/shop_a'), world.nodes.good('c/shop_b')], [['confirmed'], ['confirmed']]);
  assert.deepEqual(listTaskIds(world), tasks);
  const { last_good_at, write_gap } = world.cluster.volume('shop_a').backup_status;
  assert.deepEqual([parseTime(last_good_at) - began < MINUTE, write_gap], [true, null]);
  assert.equal(world.record().history.at(-1)?.set.time, last_good_at, 'so does the set');
});

test('a Redis that cannot save is stopped for its backup, and the others are not', async () => {
  const world = await openRedis('it refuses BGSAVE');
  const [a, b] = listTaskIds(world);
  assert.match(await world.backUp(), /^succeeded/);
  assert.deepEqual([world.nodes.good('c/shop_a'), world.nodes.good('c/shop_b')], [['confirmed'], ['confirmed']]);
  assert.deepEqual([listTaskIds(world)[0] === a, listTaskIds(world)[1] === b], [true, false]);
  assert.match(world.record().history.at(-1)!.warnings.join(), /shop_b was stopped so that Redis saves .* BGSAVE/);
});

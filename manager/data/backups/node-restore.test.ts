import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, MINUTE } from '../../../lib/clock.js';
import type { RestoreNodesRequest } from '../../../proto/gen/swarm/v1/RestoreNodesRequest.js';
import { restoreNodes } from './node-restore.js';
import type { BackupWorld } from './testing/backup-world.js';
import { backedUp, fetchHealth, setHostReachable } from './testing/losses.js';

const BACKED_UP = { backup: { target: 'vault', method: 'live' } } as const;

const request = (world: BackupWorld, overrides: Partial<RestoreNodesRequest> = {}) =>
  restoreNodes(world.cluster.options, { refs: ['h1'], dry_run: false, replace: false, ...overrides });
const listData = ({ nodes }: BackupWorld, node: string): string[] =>
  [...nodes.data].filter(([key]) => key.startsWith(`${node}:`)).map(([key, text]) => `${key.slice(3)} ${text}`);

async function loseHost(policies: Parameters<typeof backedUp>[0] = { data: BACKED_UP, logs: BACKED_UP }) {
  const world = await backedUp(policies, 10 * MINUTE);
  await setHostReachable(world, false);
  await world.pass(HOUR);
  return world;
}

test('node restore: status offers one command, whose cost ends at the loss, and nothing restores by itself', async () => {
  const world = await loseHost();
  const [trouble] = fetchHealth(world).troubles;
  assert.match(
    trouble!.advice,
    /gone for good, restore 2 volumes with "swarm node restore h1", which gives up 10 minutes of writes, then use "swarm node rm h1"$/,
  );
  assert.deepEqual([trouble!.node_restore, world.runsOn], [{ node_ids: ['h1'], stacks: [] }, '']);
});

test('node restore: the volumes of a task get one node, also with a new leader', async () => {
  const world = await loseHost();
  const plan = await request(world, { dry_run: true });
  await world.pass(MINUTE);
  assert.deepEqual([plan.volumes.map(({ loss }) => loss), world.runsOn], [Array(2).fill('10 minutes of writes'), '']);
  await request(world);
  await world.changeLeader();
  await world.pass(MINUTE);
  assert.deepEqual(listData(world, world.runsOn).sort(), ['data rows', 'logs rows']);
  assert.notEqual(world.runsOn, 'h1');
  assert.deepEqual((await request(world)).volumes, []);
});

test('node restore: status asks which copy to keep only once the host has returned', async () => {
  const world = await loseHost();
  const listTitles = (): string[] => fetchHealth(world).troubles.map(({ title }) => title);
  await request(world);
  await world.pass(MINUTE);
  assert.deepEqual(listTitles(), ['node h1 is down']);
  await world.cluster.setNode('h1', 'ready');
  assert.deepEqual(listTitles().sort(), ['volume data is split', 'volume logs is split']);
});

test('node restore: a volume without a backup is named, and holds up no other', async () => {
  const world = await loseHost({ data: BACKED_UP, logs: {} });
  assert.match(
    fetchHealth(world).troubles[0]!.advice,
    /restore volume data with .* --empty logs" \(volume logs has no/,
  );
  assert.match((await request(world)).skipped.join(), /^the volume logs is not restored\..*volume use --empty logs"$/);
  await world.pass(MINUTE);
  assert.match(world.result(), /^succeeded/);
});

test('node restore: a node that is up is refused, and one whose host answers needs consent', async () => {
  const world = await backedUp({ data: BACKED_UP });
  await assert.rejects(request(world), { code: 'NODE_NOT_LOST' });
  await assert.rejects(request(world, { refs: [] }), /Name the node/);
  const [task] = world.cluster.view.tasks.values();
  await world.cluster.write({
    action: 'create',
    kind: 'task',
    object: { ...task!, id: 'old', desired_state: 'shutdown' },
  });
  await setHostReachable(world, true);
  assert.equal(fetchHealth(world).troubles[0]!.node_restore, null);
  assert.match((await request(world, { dry_run: true })).writers.join(), /may still write to the volume data on h1/);
  await assert.rejects(request(world), { code: 'TASK_MAY_WRITE' });
  assert.equal((await request(world, { replace: true })).volumes.length, 1);
});

test('node restore: the data of a removed node needs no name', async () => {
  const world = await loseHost();
  await world.cluster.write({ action: 'remove', kind: 'node', object: world.cluster.view.nodes.get('h1')! });
  await request(world, { refs: [] });
  await world.pass(MINUTE);
  assert.deepEqual(listData(world, world.runsOn).sort(), ['data rows', 'logs rows']);
});

test('node restore: it takes the backup whose age it has named, and not a later suspect one', async () => {
  const world = await backedUp({ data: BACKED_UP });
  world.nodes.data.set('h1:data', '');
  await world.backUp();
  assert.notEqual(world.cluster.volume().backup_status.suspect, null);
  await setHostReachable(world, false);
  const { warnings } = await request(world);
  await world.pass(MINUTE);
  assert.deepEqual(listData(world, world.runsOn), ['data rows']);
  assert.match(
    warnings.join(),
    /data also has a newer backup of .* suspect.*"swarm volume restore --snapshot \w+ data"/,
  );
});

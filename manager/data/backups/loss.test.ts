import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, MINUTE } from '../../../lib/clock.js';
import { markStale, withTrueCopy } from '../../../model/volume/copies.js';
import type { RebootInput } from '../../../proto/gen/swarm/v1/Reboot.js';
import type { VolumePolicyInput } from '../../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeNode, makeTask } from '../../../proto/objects.js';
import { createNodeDownError } from '../../rules/volumes/waits.js';
import { BackupWorld } from './testing/backup-world.js';

const RESTORE: VolumePolicyInput = { on_loss: 'restore', backup: { target: 'vault', method: 'live' } };

/** Returns a world whose volumes have backups, and whose node h1 has just gone down. */
async function lost(policies: Record<string, VolumePolicyInput> = { data: RESTORE }): Promise<BackupWorld> {
  const world = await BackupWorld.open();
  await world.deploy(policies);
  for (const [name, { backup }] of Object.entries(policies)) if (backup) await world.backUp(name);
  await world.cluster.setNode('h1', 'down');
  return world;
}
const failureOf = ({ cluster }: BackupWorld): string => cluster.volume().backup_status.restore_failure;

test('loss: after ten minutes the volume is restored elsewhere, and the old copy is split', async () => {
  const world = await lost();
  await world.pass(10 * MINUTE - 1000);
  assert.equal(world.cluster.volume().operation, null);
  await world.pass(10_000);
  await world.cluster.setNode('h1', 'ready');
  assert.deepEqual([world.cluster.records(), world.runsOn], [['data on h2 for db; split on h1'], 'h2']);
  assert.equal(world.nodes.data.get('h1:data'), 'rows');
});

test('loss: the ten minutes begin when the host stops answering, since its task keeps its clients until then', async () => {
  const world = await lost();
  const setReachable = (host_reachable: boolean) => {
    const node = world.cluster.view.nodes.get('h1')!;
    return world.cluster.write({
      action: 'update',
      kind: 'node',
      object: { ...node, status: { ...node.status, host_reachable } },
    });
  };
  await setReachable(true);
  const stranded = makeTask({
    id: 'stranded',
    service_id: 'db',
    slot: 9,
    node_id: 'h1',
    desired_state: 'running',
    status: { state: 'running' },
  });
  await world.cluster.write({ action: 'create', kind: 'task', object: stranded });
  await world.pass(HOUR);
  await setReachable(false);
  await world.pass(9 * MINUTE);
  assert.deepEqual(world.cluster.records(), ['data on h1 for db']);
  await world.pass(3 * MINUTE);
  assert.equal(world.runsOn, 'h2');
});

test('loss: a node that was removed counts as lost', async () => {
  const world = await lost();
  await world.cluster.write({ action: 'remove', kind: 'node', object: world.cluster.view.nodes.get('h1')! });
  await world.pass(11 * MINUTE);
  assert.deepEqual(world.cluster.records(), ['data on h2 for db']);
});

test('loss: "wait" restores nothing', async () => {
  const world = await lost({ data: { ...RESTORE, on_loss: 'wait' } });
  await world.pass(HOUR);
  assert.deepEqual(world.cluster.records(), ['data on h1 for db']);
});

test('loss: the time begins again when the node returns, and with each leader, as after a power cut', async () => {
  const world = await lost();
  await world.pass(9 * MINUTE);
  await world.cluster.setNode('h1', 'ready');
  await world.cluster.setNode('h1', 'down');
  await world.pass(9 * MINUTE);
  await world.changeLeader(5 * HOUR);
  await world.pass(9 * MINUTE);
  assert.deepEqual(
    world.nodes.requests('backup-list').filter(({ withSuspect }) => withSuspect),
    [],
  );
  await world.pass(2 * MINUTE);
  assert.equal(world.runsOn, 'h2');
});

test('loss: a node that returns at any step before the commit keeps the true copy', async () => {
  for (const at of [500, 1500, 2500]) {
    const world = await lost();
    await world.pass(10 * MINUTE + at);
    await world.cluster.setNode('h1', 'ready');
    await world.pass(MINUTE);
    assert.match(world.result(), /h1 is back/);
    const copy = at > 2000 ? '; stale on h2' : '';
    assert.deepEqual(
      [world.cluster.records(), world.runsOn, failureOf(world)],
      [[`data on h1 for db${copy}`], 'h1', ''],
    );
  }
});

test('loss: without a good backup the task waits, and the record has the reason', async () => {
  const world = await BackupWorld.withDatabase({}, { on_loss: 'restore' });
  await world.cluster.setNode('h1', 'down');
  await world.pass(11 * MINUTE);
  assert.deepEqual([failureOf(world), world.runsOn], ['cannot restore the volume data: it has no good backup', '']);
  assert.match(
    createNodeDownError(world.cluster.view, world.cluster.volume()).err,
    /not restored automatically .*no good backup/,
  );
  await world.cluster.setNode('h1', 'ready');
  assert.deepEqual([failureOf(world), world.runsOn], ['', 'h1']);
});

test('loss: without a node it waits for one', async () => {
  const world = await lost();
  for (const node of ['h2', 'h3']) await world.cluster.setNode(node, 'down');
  await world.pass(11 * MINUTE);
  assert.match(failureOf(world), /no node can take it \(h1 is down, h2 is down, h3 is down\)/);
  await world.cluster.setNode('h3', 'ready');
  await world.pass(MINUTE);
  assert.equal(world.runsOn, 'h3');
});

test('loss: while the target is down, it is tried again with pauses', async () => {
  const world = await lost();
  world.nodes.fail('backup-list');
  await world.pass(50 * MINUTE);
  assert.equal(world.nodes.requests('backup-list').filter(({ withSuspect }) => withSuspect).length, 5);
  assert.equal(failureOf(world), 'cannot reach vault: the target is down');
  world.nodes.heal();
  await world.pass(15 * MINUTE);
  assert.deepEqual([world.runsOn, failureOf(world)], ['h2', '']);
});

test('loss: data that a user has abandoned by restoring an older backup does not return', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live' }, { on_loss: 'restore' });
  await world.backUp();
  world.nodes.data.set('h1:data', 'ruined rows');
  await world.backUp();
  await world.restore({ replace: true, backup: { snapshot: 'aaaaaaa1' } });
  await world.cluster.setNode('h1', 'down');
  await world.pass(11 * MINUTE);
  assert.equal(world.nodes.data.get('h2:data'), 'rows');
});

test('loss: the volumes of a task end on one node, even if the old one returns when only the first has left', async () => {
  const world = await lost({ data: RESTORE, logs: RESTORE });
  world.nodes.before = (name, request) =>
    name === 'backup-restore' && JSON.stringify(request).includes('logs') ? MINUTE : undefined;
  await world.pass(10.5 * MINUTE);
  await world.cluster.setNode('h1', 'ready');
  await world.pass(MINUTE);
  assert.deepEqual(world.cluster.records(), ['data on h2 for db; split on h1', 'logs on h2 for db; split on h1']);
});

test('loss: nothing is restored if another volume of the task must wait for the node', async () => {
  const world = await lost({ data: RESTORE, logs: { on_loss: 'wait' } });
  await world.pass(11 * MINUTE);
  assert.match(failureOf(world), /its tasks also need logs, which has on-loss "wait"$/);
  assert.equal(world.cluster.volume().node_id, 'h1');
});

test('loss: a user can go back to the old copies one by one, and none is restored again', async () => {
  const world = await lost({ data: RESTORE, logs: RESTORE });
  await world.pass(11 * MINUTE);
  await world.cluster.setNode('h1', 'ready');
  await world.cluster.putVolume(
    withTrueCopy(world.cluster.volume(), { nodeId: 'h1', oldCopy: markStale(''), now: '' }),
  );
  await world.pass(HOUR);
  assert.deepEqual(world.cluster.records(), ['data on h1 for db; stale on h2', 'logs on h2 for db; split on h1']);
});

test('loss: the time of a planned reboot does not count', async () => {
  const world = await BackupWorld.withDatabase({ method: 'live' }, { on_loss: 'restore' });
  await world.backUp();
  const plan = (reboot: RebootInput | null): Promise<void> =>
    world.cluster.write({
      action: 'update',
      kind: 'node',
      object: makeNode({ ...world.cluster.view.nodes.get('h1'), reboot }),
    });
  await plan({ state: 'prepared' });
  await world.cluster.setNode('h1', 'down');
  await world.pass(HOUR);
  await plan(null);
  await world.pass(9 * MINUTE);
  assert.deepEqual(world.cluster.records(), ['data on h1 for db']);
  await world.pass(3 * MINUTE);
  assert.equal(world.runsOn, 'h2');
});

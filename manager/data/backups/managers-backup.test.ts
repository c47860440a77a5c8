import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, MINUTE } from '../../../lib/clock.js';
import { listManagersBackupProblems } from '../../../model/volume/backup-health.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import { BackupWorld } from './testing/backup-world.js';

async function scheduled(prepare?: (world: BackupWorld) => void): Promise<BackupWorld> {
  const world = await BackupWorld.open();
  prepare?.(world);
  const old = world.cluster.view.backupTargets.get('v')!;
  const spec = { ...old.spec, managers_schedule: '@daily', managers_keep: { last: 2 } };
  await world.cluster.write({ action: 'update', kind: 'backup_target', object: makeBackupTarget({ ...old, spec }) });
  await world.pass(10_000);
  return world;
}
const problemsOf = ({ targets, cluster }: BackupWorld): string[] =>
  listManagersBackupProblems(targets.get('vault'), cluster.clock.now()).map(({ kind }) => kind);

test("managers' backup: it is made at once and then at each scheduled time, only on the leader's node", async () => {
  const world = await scheduled();
  assert.deepEqual(world.nodes.good('c/_managers'), ['upload']);
  await world.changeLeader();
  await world.pass(DAY);
  assert.deepEqual(
    world.nodes.requests('backup-store').map(({ create }) => create),
    [true, false],
  );
  assert.deepEqual([...new Set(world.nodes.calls.map(({ node }) => node))], ['h3']);
  assert.deepEqual([world.nodes.requests('backup-confirm')[1]?.keep.last, problemsOf(world)], [2, []]);
});

test("managers' backup: a failure shows, and is tried three more times before the next scheduled run", async () => {
  const world = await scheduled(({ nodes }) => nodes.fail('backup-store'));
  await world.pass(DAY - MINUTE);
  assert.deepEqual([world.nodes.requests('backup-store').length, problemsOf(world)], [4, ['failed']]);
  world.nodes.heal();
  await world.pass(2 * MINUTE);
  assert.deepEqual(problemsOf(world), []);
});

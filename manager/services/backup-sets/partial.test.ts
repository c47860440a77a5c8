import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { formatRfc3339, MINUTE } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { listStackBackupProblems } from '../../../model/stack/backup-health.js';
import { markSplit, withCopy } from '../../../model/volume/copies.js';
import { makeBackupSet } from '../../../proto/stack-backup-objects.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { listSparedSets } from './retention.js';
import { prepareVirtualTime, SetWorld } from './testing/set-world.js';

before(() => prepareVirtualTime());

const PARTIAL = /^succeeded: stored the backup set \w+ in vault, with \w+ in 1 volume, but it lacks shop_b$/;

const listProblems = (world: SetWorld) =>
  listStackBackupProblems(
    world.record(),
    [...world.cluster.view.services.byStack('shop')],
    world.cluster.clock.now(),
    undefined,
  );
const listMissing = async (world: SetWorld): Promise<string[]> =>
  (await world.answer(world.api.list({ stack: 'shop', target: '' }, NEVER))).sets.map(({ missing_volumes }) =>
    missing_volumes.map(({ id }) => id).join(),
  );

function splitVolume({ cluster }: SetWorld, id = 'shop_b'): Promise<void> {
  const volume = cluster.volume(id);
  const node_id = volume.node_id === 'h3' ? 'h2' : 'h3';
  const since = formatRfc3339(cluster.clock.now());
  return cluster.change(buildVolumeUpdate(withCopy(volume, { node_id, since, ...markSplit('forked') })));
}
const endSplit = ({ cluster }: SetWorld): Promise<void> =>
  cluster.change(buildVolumeUpdate({ ...cluster.volume('shop_b'), copies: [] }));

/** The stack has a complete set with "first", and now has "later". shop_b is split. */
async function openSplit(policy: Parameters<typeof SetWorld.open>[0] = {}): Promise<SetWorld> {
  const world = await SetWorld.open(policy);
  assert.match(await world.backUp(), /2 volumes$/);
  world.write('later');
  await splitVolume(world);
  return world;
}

test('a doubtful volume is left out at once, and the set says so until a complete one follows', async () => {
  const world = await openSplit();
  const [good, startedAt] = [world.record().status.last_snapshot, world.cluster.clock.now()];
  assert.match(world.api.previewBackup('shop').missing_volumes[0]?.reason ?? '', /it was split/);
  assert.match(await world.backUp(), PARTIAL);
  assert.ok(world.cluster.clock.now() - startedAt < MINUTE);
  assert.deepEqual([world.nodes.good('c/shop_a'), world.nodes.good('c/shop_b')], [['first', 'later'], ['first']]);
  assert.deepEqual([await listMissing(world), world.record().status.last_snapshot], [['', 'shop_b'], good]);
  assert.equal(world.record().history.at(-1)?.suspect, true, 'an older command must not exit with 0');
  const [problem, ...others] = listProblems(world);
  assert.deepEqual([problem?.kind, problem?.publicCause, others], ['partial', 'it lacks shop_b', []]);
  assert.match(problem!.text, /swarm volume use shop_b NODE/);
  await endSplit(world);
  assert.match(await world.backUp(), /2 volumes$/);
  assert.deepEqual(listProblems(world), []);
});

test('a set without any sound volume fails', async () => {
  const world = await openSplit();
  await splitVolume(world, 'shop_a');
  await assert.rejects(world.beginBackup(), { code: 'BACKUP_IMPOSSIBLE' });
});

test('a new cluster restores a partial set only with consent, and takes the earlier backup of what it lacks', async () => {
  const old = await openSplit({ keep: { last: 1 } });
  const complete = old.record().status.last_snapshot;
  for (let count = 0; count < 3; count++) assert.match(await old.backUp(), PARTIAL);
  assert.deepEqual(await listMissing(old), ['', 'shop_b']);
  const world = await SetWorld.openEmpty('new');
  for (const [name, snapshots] of old.nodes.repositories) world.nodes.repositories.set(name, snapshots);
  await assert.rejects(world.beginRestore(), {
    code: 'SET_PARTIAL',
    message: new RegExp(`lacks the volume shop_b, which gets its backup of .*--allow-partial.*--set ${complete}$`),
  });
  const { warnings } = await world.beginRestore({ allow_partial: true });
  assert.match(warnings.join(), /lacks the volume shop_b/);
  assert.match(await world.result(), /^succeeded: .* That set lacks shop_b$/);
  assert.deepEqual(world.serving().sort(), ['app:1 first', 'app:1 later']);
});

test('a volume that fails in its first pass is left out, and a restore says that it may start empty', async () => {
  const world = await SetWorld.open();
  world.nodes.before = (name, request) => {
    if (name === 'backup-store' && JSON.stringify(request).includes('"volume":"shop_b"'))
      throw swarmError('BACKUP_COMMAND_FAILED', { role: 'before', how: 'has exited with 1' });
  };
  assert.match(await world.backUp(), PARTIAL);
  assert.equal(world.cluster.volume('shop_b').history.at(-1)?.state, 'failed');
  assert.deepEqual([world.record().status.last_good_at, world.serving().length], ['', 2]);
  await assert.rejects(world.beginRestore(), /no earlier backup either.* starts empty.*There is no complete set/);
  const { warnings } = await world.beginRestore({ test: true, dry_run: true });
  assert.match(warnings.join(), /lacks the volume shop_b/);
});

test('a scheduled partial set is repeated when its volume is sound again, and not before', async () => {
  const world = await openSplit({ schedule: '0 * * * *' });
  while (!world.record().partial_set) await world.cluster.settle(MINUTE);
  await world.result();
  await world.cluster.settle(10 * MINUTE);
  assert.deepEqual(await listMissing(world), ['', 'shop_b']);
  await endSplit(world);
  await world.cluster.settle(limits.backup_gap_ms);
  assert.match(await world.result(), /2 volumes$/);
  assert.deepEqual(await listMissing(world), ['', 'shop_b', '']);
});

test('a split that x-on-loss has allowed blocks nothing', async () => {
  const world = await SetWorld.open();
  await world.deploy({ volumes: [{ source: 'shop_b', on_loss: 'empty' }] });
  await world.backUp();
  await splitVolume(world);
  assert.match(await world.backUp(), /2 volumes$/);
});

test('partial sets keep the last complete set, and the last one with each volume that they lack', () => {
  const sets = ['', '', 'a', 'b', 'a b', '', ''].map((missing, index) =>
    makeBackupSet({ id: `${index}`, missing_volumes: (missing.match(/\w/g) ?? []).map((id) => ({ id })) }),
  );
  assert.deepEqual(
    listSparedSets(sets, undefined, 0)
      .map(({ id }) => id)
      .sort(),
    ['1', '2', '3'],
  );
  assert.deepEqual(listSparedSets(sets.slice(-2), undefined, 0), []);
});

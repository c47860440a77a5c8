/** Backups and restores of a clustered store, whose members have the volumes kv-1 to kv-3. */
import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { IDLE_COMMAND } from '../../../model/volume/calls/backup.js';
import { waysWithout } from '../../../model/volume/doubts.js';
import { policyWarnings } from '../../../model/warnings/volume-settings.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import { withAnswerToLoss } from '../../data/backups/loss.js';
import { BackupApi } from '../../data/backups/requests.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import { awaitsVolume } from '../../rules/volumes/waits.js';
import { specOf, type SpecOverrides } from '../../testing/volume-cluster.js';
import { setStopped } from '../requests/stop-start.js';
import { prepareVirtualTime, SetWorld } from './testing/set-world.js';

before(() => prepareVirtualTime());

const NAMES = ['kv-1', 'kv-2', 'kv-3'];
const SOURCE = 'kv-{{.Task.Slot}}';
const DUMP: BackupPolicyInput = { target: 'vault', method: 'dump', dump: ['dump'], load: ['load'], load_offline: true };
const STACK = { labels: { [STACK_LABEL]: 'shop' }, stack_backup: { target: 'vault' } };

const makeReplicas = (backup: BackupPolicyInput, more: SpecOverrides = {}): Record<string, SpecOverrides> => ({
  kv: {
    ...{ ...STACK, mounts: [SOURCE], mode: { replicated: { replicas: 3 } } },
    volumes: [{ source: SOURCE, backup, on_loss: 'restore' }],
    ...more,
  },
});
const makeSeparateServices = (backup: BackupPolicyInput): Record<string, SpecOverrides> =>
  Object.fromEntries(
    NAMES.map((source) => [
      source,
      { ...STACK, mounts: [source], quorum: { group: 'kv' }, volumes: [{ source, backup }] },
    ]),
  );

async function openBackedUp(services: Record<string, SpecOverrides>, defaults = '0.21'): Promise<SetWorld> {
  const world = await SetWorld.openEmpty();
  const stored = world.cluster.view.cluster()!;
  await world.cluster.change({
    action: 'update',
    kind: 'cluster',
    object: { ...stored, spec: { ...stored.spec, defaults } },
  });
  await world.cluster.deployAll(services);
  await world.cluster.settle(MINUTE);
  assert.match(await world.backUp(), /^succeeded/);
  return world;
}
const countRestoredSnapshots = ({ nodes }: SetWorld): number =>
  new Set(nodes.requests('backup-restore').map(({ backup }) => backup.snapshot)).size;
function restoreMember(world: SetWorld, options: { alone?: boolean; test?: boolean } = {}) {
  const request = { ref: 'kv-1', node: '', backup: null, test: false, replace: true, alone: false, before_revision: 0 };
  const api = new BackupApi({ ...world.cluster.options, callNode: world.nodes.call });
  return world.answer(api.restore({ ...request, ...options }, NEVER));
}
async function loseMember({ cluster }: SetWorld, name: string): Promise<void> {
  await cluster.setDown(cluster.volume(name).node_id);
  await cluster.settle(MINUTE);
}
const answerLoss = ({ cluster }: SetWorld) =>
  withAnswerToLoss({ view: cluster.view, now: cluster.clock.now(), newId: () => 'op' }, cluster.volume('kv-1'));

for (const [shape, make] of Object.entries({ replicas: makeReplicas, 'separate services': makeSeparateServices }))
  test(`${shape}: with same_dump, a set stops no member, and restores all from one dump`, async () => {
    const world = await openBackedUp(make({ ...DUMP, same_dump: true }));
    assert.equal(world.cluster.view.tasks.size, 3);
    await world.beginRestore();
    assert.match(await world.result(), /^succeeded/);
    assert.equal(countRestoredSnapshots(world), 1);
    const commands = world.nodes
      .requests('backup-restore')
      .map(({ loader }) => loader?.task.spec.container_spec.command);
    assert.deepEqual(commands, [IDLE_COMMAND, IDLE_COMMAND, IDLE_COMMAND]);
    await assert.rejects(restoreMember(world), { code: 'RESTORE_LONE_MEMBER' });
  });

test('without same_dump, each member gets its own dump, since it may be a shard', async () => {
  const world = await openBackedUp(makeReplicas(DUMP));
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  assert.equal(countRestoredSnapshots(world), 3);
});

test('one member is restored only on demand, as a test, or while all are stopped', async () => {
  const world = await openBackedUp(makeReplicas(DUMP));
  await assert.rejects(restoreMember(world), {
    code: 'RESTORE_LONE_MEMBER',
    message: /"swarm stack restore shop".*--alone/,
  });
  await setStopped(world.cluster.options, { refs: ['kv'], stopped: true });
  assert.equal((await restoreMember(world)).operation?.kind, 'restore');
  for (const options of [{ alone: true }, { test: true }])
    assert.ok((await restoreMember(await openBackedUp(makeReplicas(DUMP)), options)).operation);
});

test('a lost member waits, and the advice is recovery from its peers, or a whole restore once most are lost', async () => {
  const world = await openBackedUp(makeReplicas(DUMP));
  const { cluster } = world;
  await loseMember(world, 'kv-1');
  const { operation, backup_status } = answerLoss(world);
  assert.equal(operation, null);
  assert.match(backup_status.restore_failure, /one member of kv/);
  const { err } = awaitsVolume(cluster.view, cluster.volume('kv-1'));
  assert.match(err, /not restored automatically.*recover from its peers with "swarm volume use --empty kv-1"$/);
  assert.doesNotMatch(err, /swarm volume restore/);
  await loseMember(world, 'kv-2');
  assert.deepEqual(waysWithout(cluster.volume('kv-1'), cluster.view), [
    'restore all members of kv together with "swarm stack restore shop"',
  ]);
});

test('shards, and replicas in a swarm with older defaults, are restored one by one', async () => {
  const shards = await openBackedUp(makeReplicas(DUMP, { quorum: { disabled: true } }));
  for (const world of [shards, await openBackedUp(makeReplicas(DUMP), '0.19')]) {
    await loseMember(world, 'kv-1');
    assert.equal(answerLoss(world).operation?.kind, 'restore');
    assert.equal((await restoreMember(world)).operation?.kind, 'restore');
  }
});

test('dumps of members get a warning, unless they are the same one or the members are independent', () => {
  const warn = (...args: Parameters<typeof makeReplicas>): string[] =>
    policyWarnings(specOf('kv', makeReplicas(...args)['kv']));
  assert.match(warn(DUMP).join(), /^kv: each member is restored from its own dump/);
  assert.deepEqual([...warn({ ...DUMP, same_dump: true }), ...warn(DUMP, { quorum: { disabled: true } })], []);
});

/** Backups and restores of a clustered store, whose members have the volumes kv-1 to kv-3. */
import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { MINUTE, formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { servesAsMember } from '../../../model/disruption/availability.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { IDLE_COMMAND } from '../../../model/volume/calls/backup.js';
import { listDataAtRisk } from '../../../model/health/data-at-risk.js';
import { listNodeLossSteps } from '../../../model/health/remedies.js';
import { listRecoveryOptions } from '../../../model/volume/doubts.js';
import { listVolumePolicyWarnings } from '../../../model/warnings/volume-settings.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import { makeTask } from '../../../proto/objects.js';
import { withLossOperation } from '../../data/backups/loss.js';
import { BackupApi } from '../../data/backups/requests.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import { moveVolume, previewMove } from '../../data/volumes/move-requests.js';
import { withOperation } from '../../rules/volumes/operation.js';
import { createNodeDownError } from '../../rules/volumes/waits.js';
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

async function openBackedUp(services: Record<string, SpecOverrides>): Promise<SetWorld> {
  const world = await SetWorld.openEmpty();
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
  withLossOperation(
    { view: cluster.view, now: cluster.clock.now(), newId: () => 'op' },
    cluster.volume('kv-1'),
    cluster.clock.now(),
  );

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
  const world = await openBackedUp(makeReplicas({ ...DUMP, same_dump: true }));
  const { cluster } = world;
  await loseMember(world, 'kv-1');
  const { operation, backup_status } = answerLoss(world);
  assert.equal(operation, null);
  assert.match(backup_status.restore_failure, /one member of kv/);
  const { err } = createNodeDownError(cluster.view, cluster.volume('kv-1'));
  assert.match(err, /not restored automatically.*recover from its peers with "swarm volume use --empty kv-1"$/);
  assert.doesNotMatch(err, /swarm volume restore/);
  await loseMember(world, 'kv-2');
  assert.deepEqual(listRecoveryOptions(cluster.volume('kv-1'), cluster.view), [
    'restore all members of kv together with "swarm stack restore shop"',
  ]);
});

test('the loss of a host costs a declared member nothing, as long as most members would keep their data', async () => {
  const listProtections = ({ cluster }: SetWorld) => listDataAtRisk(cluster).map(({ protection }) => protection);
  const world = await openBackedUp(makeReplicas(DUMP, { quorum: { group: 'kv' } }));
  assert.deepEqual(listProtections(world), ['peers', 'peers', 'peers']);
  await loseMember(world, 'kv-1');
  assert.deepEqual(listProtections(world), ['backup', 'backup']);

  assert.deepEqual(listProtections(await openBackedUp(makeReplicas(DUMP))), ['backup', 'backup', 'backup']);

  const crowded = await openBackedUp(makeSeparateServices(DUMP));
  const object = { ...crowded.cluster.volume('kv-2'), node_id: crowded.cluster.volume('kv-1').node_id };
  await crowded.cluster.write({ action: 'update', kind: 'volume', object });
  assert.deepEqual(listProtections(crowded), ['backup', 'backup', 'peers']);
});

const adviseOnLoss = ({ cluster: { view, clock } }: SetWorld, nodeId: string): string =>
  listNodeLossSteps([nodeId], { view, now: clock.now() }).before.join();

test('where membership is a guess, the advice has the restore of one volume, in the form that is accepted', async () => {
  const waiting = makeReplicas(DUMP, { volumes: [{ source: SOURCE, backup: DUMP, on_loss: 'wait' }] });
  const world = await openBackedUp(waiting);
  await loseMember(world, 'kv-1');
  const advice = adviseOnLoss(world, world.cluster.volume('kv-1').node_id);
  assert.ok(advice.includes('"swarm volume restore --alone kv-1"'), advice);
  assert.match(advice, /^if the replicas of kv are independent, restore .*one clustered store, .*from its peers/);
  assert.equal((await restoreMember(world, { alone: true })).operation?.kind, 'restore');
});

test('without a majority, the advice needs no peers, and no backup set that does not exist', async () => {
  for (const [backup, advice] of [
    [null, /^bring back hosts .* from a surviving member by the disaster recovery of its program/],
    [DUMP, /^stop all members of kv with "swarm service stop kv", and restore each/],
  ] as const) {
    const world = await SetWorld.openEmpty();
    const { cluster } = world;
    const volumes = [{ source: SOURCE, backup }];
    await cluster.deployAll(makeReplicas(DUMP, { stack_backup: null, quorum: { group: 'kv' }, volumes }));
    await cluster.settle(MINUTE);
    await loseMember(world, 'kv-1');
    await loseMember(world, 'kv-2');
    const volume = cluster.volume('kv-1');
    const last_good_at = backup ? formatRfc3339(cluster.clock.now()) : '';
    const backedUp = { ...volume, backup_status: { ...volume.backup_status, last_good_at } };
    assert.match(listRecoveryOptions(backedUp, cluster.view).join(), advice);
  }
});

test('a move that is refused says what a forced drain risks, if a peer is down', async () => {
  const world = await openBackedUp(makeSeparateServices(DUMP));
  const { cluster } = world;
  const placement = { constraints: [`node.id==${cluster.volume('kv-2').node_id}`] };
  const service = cluster.view.services.byName('kv-2')!;
  const task_template = { ...service.spec.task_template, placement: makeTask({ spec: { placement } }).spec.placement };
  await cluster.change({
    action: 'update',
    kind: 'service',
    object: { ...service, spec: { ...service.spec, task_template } },
  });
  await cluster.settle(MINUTE);
  const request = { ref: 'kv-2', node: '', max_pause: 0, force: false };
  const preview = () => previewMove({ view: cluster.view, now: cluster.clock.now() }, request);
  assert.throws(preview, { code: 'MOVE_REFUSED', message: /^(?!.*quorum)/ });
  await loseMember(world, 'kv-1');
  const refusal = { code: 'MOVE_REFUSED', message: /risks the quorum: .* kv-1\.1, which is down$/ };
  assert.throws(preview, refusal);
  await assert.rejects(moveVolume(cluster.options, request), refusal);
});

const SCHEDULED: BackupPolicyInput = { target: 'vault', method: 'stop', schedule: '@hourly' };
const OWN_SCHEDULES = {
  replicas: makeReplicas(SCHEDULED, { stack_backup: null, quorum: { group: 'kv' } }),
  'separate services': Object.fromEntries(
    Object.entries(makeSeparateServices(SCHEDULED)).map(([name, spec]) => [name, { ...spec, stack_backup: null }]),
  ),
};

/** Returns when the backups of the volumes have ended that were due together. */
async function runOwnSchedules({ cluster }: SetWorld, names: readonly string[], step = 2_000): Promise<void> {
  for (const name of names) {
    const input = { id: `op-${name}`, kind: 'backup', automatic: true } as const;
    const moment = { view: cluster.view, now: cluster.clock.now() };
    const object = withOperation(moment, cluster.volume(name), 'scheduled backup', input);
    await cluster.store.update(() => [{ action: 'update', kind: 'volume', object }]);
  }
  while (names.some((name) => cluster.volume(name).operation)) await cluster.settle(step);
}

for (const [shape, services] of Object.entries(OWN_SCHEDULES))
  test(`${shape}: the volumes' own scheduled backups stop one member at a time, and none while one is down`, async () => {
    const world = await SetWorld.openEmpty();
    const { cluster } = world;
    await cluster.deployAll(services);
    await cluster.settle(MINUTE);
    for (const name of NAMES) world.nodes.data.set(`${cluster.volume(name).node_id}:${name}`, 'rows');
    const countServing = () =>
      [...cluster.view.tasks.values()].filter((task) => servesAsMember(task, cluster.view)).length;
    let fewest = NAMES.length;
    cluster.store.watch(() => void (fewest = Math.min(fewest, countServing())));
    const getResult = (name: string) => cluster.volume(name).history.at(-1);
    await runOwnSchedules(world, NAMES);
    assert.deepEqual(
      NAMES.map((name) => getResult(name)?.state),
      ['succeeded', 'succeeded', 'succeeded'],
    );
    assert.equal(fewest, 2);
    await loseMember(world, 'kv-1');
    await runOwnSchedules(world, ['kv-2'], limits.member_wait_ms / 4);
    assert.match(getResult('kv-2')?.message ?? '', /^cannot back up .* quorum member kv(-1)?\.1, which is down/);
    assert.equal(fewest, 2);
  });

test('shards are restored one by one', async () => {
  const world = await openBackedUp(makeReplicas(DUMP, { quorum: { disabled: true } }));
  await loseMember(world, 'kv-1');
  assert.equal(answerLoss(world).operation?.kind, 'restore');
  assert.match(
    adviseOnLoss(world, world.cluster.volume('kv-1').node_id),
    /^restore volume kv-1 with "swarm node restore /,
  );
  assert.equal((await restoreMember(world)).operation?.kind, 'restore');
});

test('dumps of members get a warning, unless they are the same one or the members are independent', () => {
  const warn = (...args: Parameters<typeof makeReplicas>): string[] =>
    listVolumePolicyWarnings(specOf('kv', makeReplicas(...args)['kv']));
  assert.match(warn(DUMP).join(), /^kv: each member is restored from its own dump/);
  assert.deepEqual([...warn({ ...DUMP, same_dump: true }), ...warn(DUMP, { quorum: { disabled: true } })], []);
});

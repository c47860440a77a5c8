/** The settings of `x-on-loss: restore`, and what `swarm status` and alerts say about a loss. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, HOUR, MINUTE, millisToNanos } from '../../../lib/clock.js';
import { describeDataAtRisk } from '../../../lib/data-at-risk-text.js';
import type { VolumePolicyInput } from '../../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeServiceSpec, makeVolume } from '../../../proto/objects.js';
import { checkVolumePolicies } from '../../rules/validate/volumes.js';
import { backedUp, fetchHealth, restoring, setHostReachable } from './testing/losses.js';

test('loss: the restore begins after the longest wait of the volumes that a task needs', async () => {
  for (const [wait, policies] of [
    [3 * MINUTE, { data: restoring(3 * MINUTE) }],
    [20 * MINUTE, { data: restoring(3 * MINUTE), files: restoring(20 * MINUTE) }],
  ] as const) {
    const world = await backedUp(policies);
    await world.cluster.setNode('h1', 'down');
    await world.pass(wait - 1000);
    assert.deepEqual([world.cluster.volume().node_id, world.cluster.volume().operation], ['h1', null]);
    await world.pass(10_000);
    assert.equal(world.runsOn, 'h2');
  }
});

test('loss: the wait does not count towards the age of the backup', async () => {
  const world = await backedUp({ data: restoring(HOUR, 15 * MINUTE) }, 14 * MINUTE);
  await world.cluster.setNode('h1', 'down');
  await world.pass(HOUR + MINUTE);
  assert.equal(world.runsOn, 'h2');
});

test('loss: a backup that is too old restores none of the volumes, and the user learns why and what to do', async () => {
  const world = await backedUp({ data: restoring(3 * MINUTE), files: restoring(3 * MINUTE, HOUR) }, 5 * HOUR);
  await world.cluster.setNode('h1', 'down');
  await world.pass(HOUR);
  assert.deepEqual(world.cluster.records(), ['data on h1 for db', 'files on h1 for db']);
  const [trouble] = fetchHealth(world).troubles;
  assert.match(
    trouble?.problems.map(({ text }) => text).join('\n') ?? '',
    /files was not restored .*: the last backup of files was 5 hours old at the loss, and "max_age" .* is 1h/,
  );
  assert.match(trouble?.advice ?? '', /"swarm node restore h1"/);

  const service = world.cluster.view.services.get('db')!;
  const volumes = service.spec.volumes.map((policy) => ({ ...policy, restore_max_age: millisToNanos(6 * HOUR) }));
  await world.cluster.write({
    action: 'update',
    kind: 'service',
    object: { ...service, spec: { ...service.spec, volumes } },
  });
  await world.pass(MINUTE);
  assert.equal(world.runsOn, 'h2');
  assert.equal(world.cluster.volume().backup_status.is_too_old, false);
});

test('loss: while the address answers, nothing is restored, status names the way on, and the backup ages', async () => {
  const world = await backedUp({ data: restoring(3 * MINUTE, HOUR) });
  await setHostReachable(world, true);
  await world.cluster.addTask('db', 'h1', { slot: 9, desired_state: 'shutdown' });
  await world.pass(3 * HOUR);
  assert.deepEqual(world.cluster.records(), ['data on h1 for db']);
  assert.match(fetchHealth(world).troubles[0]?.advice ?? '', /while 192\.0\.2\.1 answers\. .*"swarm node rm h1"$/);
  await setHostReachable(world, false);
  await world.pass(3 * MINUTE + 1000);
  assert.match(world.cluster.volume().backup_status.restore_failure, /was 3 hours old/);
});

test('status: says when the automatic restore begins, instead of advising one by hand', async () => {
  const world = await backedUp({ data: restoring(3 * MINUTE), files: restoring(20 * MINUTE) });
  const getAdvice = (): string => fetchHealth(world).troubles[0]?.advice ?? '';
  await setHostReachable(world, false);
  await world.pass(5 * MINUTE);
  assert.match(
    getAdvice(),
    /wait for the automatic restore of volume data \(it begins in 15 minutes at the earliest\)/,
  );
  assert.doesNotMatch(getAdvice(), /swarm (volume|node) restore/);
  await world.changeLeader();
  await world.pass(16 * MINUTE);
  assert.match(getAdvice(), /\(it begins within 20 minutes\)/);
});

test('status: promises no automatic restore that will be refused', async () => {
  for (const files of [restoring(0, HOUR), { on_loss: 'wait' } as const]) {
    const world = await backedUp({ data: restoring(0), files }, 2 * HOUR);
    await setHostReachable(world, false);
    await world.pass(2 * MINUTE);
    const advice = fetchHealth(world).troubles[0]?.advice ?? '';
    assert.match(advice, /"swarm node restore h1"/);
    assert.doesNotMatch(advice, /automatic/);
  }
});

test('loss: the managers refuse a wait below three minutes, and settings without "restore"', () => {
  const task_template = { container_spec: { mounts: [{ type: 'volume' as const, source: 'data', target: '/data' }] } };
  const check = (policy: VolumePolicyInput) => () =>
    checkVolumePolicies(makeServiceSpec({ name: 'db', task_template, volumes: [{ source: 'data', ...policy }] }));
  check(restoring(3 * MINUTE, HOUR))();
  assert.throws(check(restoring(3 * MINUTE - 1)), /at least 3m/);
  assert.throws(check({ ...restoring(HOUR), on_loss: 'wait' }), /need on-loss "restore"/);
});

test('status: says what the loss of its host would cost each volume, the worst first', async () => {
  const policy = restoring(0);
  const world = await backedUp({ early: policy, late: policy, bare: {}, wal: policy, paired: {} }, 5 * HOUR);
  const { cluster } = world;
  const { backup_status, history } = cluster.volume('early');
  await world.backUp('late');
  await world.pass(4 * MINUTE);
  const [wal, paired] = [cluster.volume('wal'), cluster.volume('paired')];
  const time = formatRfc3339(cluster.clock.now());
  const archive = { has_base: true, restorable_from: time, stored_until: time };
  const standby = { generation: paired.generation, node_id: 'h2', phase: 'in_sync' } as const;
  const edited = [
    makeVolume({ ...wal, backup_status: { ...wal.backup_status, archive } }),
    makeVolume({ ...paired, standby }),
    makeVolume({ ...cluster.volume('early'), backup_status, history }),
  ];
  await world.cluster.store.update(() => edited.map((object) => ({ action: 'update', kind: 'volume', object })));
  assert.deepEqual(describeDataAtRisk(fetchHealth(world).data_at_risk, cluster.clock.now()), [
    'everything (no backup): bare',
    '5 hours of writes (backup off site): early',
    '4 minutes of writes (backup off site): late',
    'under a minute of writes (WAL archive off site): wal',
    'nothing (synchronous standby): paired',
  ]);
  const { risks } = fetchHealth(world);
  assert.match(risks.join('\n'), /^1 volume has no backup[^\n]*\nno worker can take the place[^\n]*$/);
  assert.doesNotMatch(risks.join(), /bare/, 'it is listed once');
});

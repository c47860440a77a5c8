import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, MINUTE, parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { listVolumeBackupProblems } from '../../../model/volume/backup-health.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import type { NodeInput } from '../../../proto/gen/swarm/v1/Node.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeService } from '../../../proto/objects.js';
import { BackupWorld } from './testing/backup-world.js';

const FREQUENT = { schedule: '*/5 * * * *' };

const open = (policy: BackupPolicyInput = {}) => BackupWorld.withDatabase({ method: 'freeze', ...policy });
const listProblems = ({ cluster }: BackupWorld) => listVolumeBackupProblems(cluster.volume(), cluster.clock.now());
const count = ({ nodes }: BackupWorld) => [nodes.requests('freeze-copy').length, nodes.requests('backup-store').length];

function exceedLimit({ nodes }: BackupWorld): void {
  nodes.before = (name) => {
    if (name === 'freeze-copy') throw swarmError('FREEZE_OVERTIME', { limit: '2s' });
  };
}
async function updateService({ cluster }: BackupWorld, change: ServiceSpecInput): Promise<void> {
  const stored = cluster.view.services.byName('db')!;
  const object = makeService({ ...stored, spec: { ...stored.spec, ...change } });
  await cluster.write({ action: 'update', kind: 'service', object });
}
async function updateNode({ cluster }: BackupWorld, change: NodeInput): Promise<void> {
  await cluster.write({
    action: 'update',
    kind: 'node',
    object: makeNode({ ...cluster.view.nodes.get('h1'), ...change }),
  });
}

test('freeze: the backup has the files of the freeze, no task stops, and the preview learns the pause', async () => {
  const world = await open();
  assert.deepEqual(world.backups.previewBackup('data').volumes[0]?.freeze, {
    copy_bytes: 0,
    expected_pause: 0,
    max_pause: 2e9,
  });
  world.nodes.before = (name) => void world.nodes.data.set('h1:data', name);
  assert.equal(await world.backUp(), 'succeeded: stored the backup aaaaaaa1 in vault');
  assert.deepEqual([world.nodes.good(), world.holds], [['freeze-copy'], 0]);
  const { volumes, downtimes } = world.backups.previewBackup('data');
  assert.deepEqual([volumes[0]?.freeze, downtimes], [{ copy_bytes: 11, expected_pause: 2e8, max_pause: 2e9 }, []]);
  world.nodes.heal();
  assert.match(await world.restore({ replace: true }), /^succeeded/);
  assert.equal(world.nodes.data.get('h1:data'), 'freeze-copy');
});

test('freeze: scheduled rounds without changes freeze and store nothing, but keep the backup current', async () => {
  const world = await open(FREQUENT);
  await world.pass(3 * HOUR + MINUTE);
  assert.equal(world.result(), 'succeeded: nothing has changed since the backup aaaaaaa1 in vault');
  assert.deepEqual([count(world), listProblems(world)], [[1, 1], []]);
  assert.ok(world.cluster.clock.now() - parseTime(world.cluster.volume().backup_status.last_good_at) < 5 * MINUTE);
  assert.equal(await world.backUp(), 'succeeded: stored the backup aaaaaaa2 in vault');
  assert.deepEqual(count(world), [1, 2]);
  world.nodes.data.set('h1:data', 'more rows');
  await world.pass(HOUR);
  assert.deepEqual([count(world), world.nodes.good().at(-1)], [[2, 3], 'more rows']);
});

test('freeze: an unchanged copy is stored again if its upload has failed, or the target has lost it', async () => {
  const world = await open(FREQUENT);
  await world.pass(6 * MINUTE);
  world.nodes.data.set('h1:data', 'more rows');
  world.nodes.fail('backup-store');
  await world.pass(5 * MINUTE);
  world.nodes.heal();
  await world.pass(5 * MINUTE);
  assert.deepEqual([world.nodes.good(), count(world)[0]], [['rows', 'more rows'], 2]);
  world.nodes.repositories.get('c/data')!.pop();
  await world.pass(5 * MINUTE);
  assert.deepEqual(world.nodes.good(), ['rows', 'more rows']);
});

test('freeze: a round that is given up is retried, and raises an alert only when the backup is overdue', async () => {
  const world = await open({ schedule: '@daily' });
  await world.backUp();
  world.nodes.data.set('h1:data', 'more rows');
  exceedLimit(world);
  await world.pass(DAY + 50 * MINUTE);
  assert.deepEqual([count(world), listProblems(world), world.nodes.good()], [[5, 1], [], ['rows']]);
  await world.pass(HOUR);
  const [problem] = listProblems(world);
  assert.equal(problem?.kind, 'overdue');
  assert.match(problem.text, /has not been made: the freeze ended after 2s.* give the volume the method "stop"$/);
});

test('freeze: a disturbed freeze is repeated within seconds, after the writers have run for a while', async () => {
  const world = await open();
  const { freezer } = world.nodes;
  let disturbances = 1;
  freezer.onFrozen = () => {
    if (disturbances-- > 0) throw swarmError('FREEZE_DISTURBED', { name: 'data', why: 'a check has written' });
  };
  assert.match(await world.backUp(), /^succeeded/);
  const [, thaw, second] = freezer.events;
  assert.ok(second!.at - thaw!.at >= limits.freeze_retry_ms[0]);
  world.nodes.data.set('h1:data', 'more rows');
  disturbances = Infinity;
  await world.backUp();
  await world.pass(10_000);
  assert.match(world.result(), /^failed: .*a check has written/);
  assert.deepEqual([count(world), world.nodes.good()], [[6, 1], ['rows']]);
});

test('freeze: a job that starts with each round, and exits during its refresh, costs no backup', async () => {
  const world = await open({ schedule: '* * * * *' });
  const { clock } = world.cluster;
  world.nodes.before = (name) => {
    world.nodes.data.set('h1:data', `rows of ${clock.now()}`);
    if (name.startsWith('freeze-') && clock.now() % MINUTE < 4000)
      throw swarmError('FREEZE_DISTURBED', { name: 'data', why: 'a container has exited during the round' });
  };
  await world.pass(5 * MINUTE + 30_000);
  assert.deepEqual(
    world.cluster.volume().history.map(({ state }) => state),
    Array.from({ length: 5 }, () => 'succeeded'),
  );
});

test('freeze: a scheduled round that was given up is repeated after ten seconds', async () => {
  const world = await open(FREQUENT);
  await world.backUp();
  world.nodes.data.set('h1:data', 'more rows');
  exceedLimit(world);
  while (!world.result().startsWith('failed')) await world.pass(1000);
  world.nodes.heal();
  await world.pass(20_000);
  assert.deepEqual(world.nodes.good(), ['rows', 'more rows']);
});

test('freeze: the alert of frequent rounds that are all given up lasts through the next attempts', async () => {
  const world = await open(FREQUENT);
  await world.pass(6 * MINUTE);
  world.nodes.data.set('h1:data', 'more rows');
  exceedLimit(world);
  await world.pass(HOUR);
  while (!world.cluster.volume().operation) await world.pass(500);
  assert.equal(listProblems(world)[0]?.kind, 'overdue');
});

test('freeze: a refusal is a failure, and so is a round that is given up before the first good backup', async () => {
  const world = await open(FREQUENT);
  exceedLimit(world);
  await world.pass(6 * MINUTE);
  assert.equal(listProblems(world)[0]?.kind, 'failed');
  world.nodes.heal();
  await world.pass(5 * MINUTE);
  world.nodes.before = () => {
    throw swarmError('FREEZE_NO_SPACE', { name: 'data', needed: '2GB', spare: '1GB' });
  };
  await world.pass(5 * MINUTE);
  assert.match(
    listProblems(world)[0]?.text ?? '',
    /^the last backup has failed: .*Make room, or give the volume the method "stop"$/,
  );
});

test('freeze: a member of a quorum group gets a shorter limit, and other advice', async () => {
  const world = await open({ max_freeze: 5e9 });
  await updateService(world, { quorum: { group: 'etcd' } });
  exceedLimit(world);
  assert.match(await world.backUp(), /^failed: cannot copy within 750ms, .* election in etcd\. Use the method "dump"$/);
  assert.equal(world.nodes.requests('freeze-copy')[0]?.maxFreeze, 750);
});

test('freeze: the private copy goes with the method, also if its node is away and the leader changes', async () => {
  const world = await open();
  await world.backUp();
  assert.deepEqual([...world.nodes.freezer.copies.keys()], ['h1:data']);
  await updateNode(world, { status: { state: 'down' } });
  await updateService(world, { volumes: [] });
  await world.changeLeader(MINUTE);
  world.nodes.fail('freeze-clean');
  await updateNode(world, { status: { state: 'ready' } });
  await world.pass(10_000);
  assert.equal(world.nodes.freezer.copies.size, 1);
  world.nodes.heal();
  await world.pass(MINUTE);
  assert.deepEqual([world.nodes.freezer.copies.size, world.cluster.view.cluster()?.private_copy_nodes], [0, []]);
});

test('freeze: the private copy goes with the service, and no other node is asked', async () => {
  const world = await open();
  await world.backUp();
  await world.cluster.write({ action: 'remove', kind: 'service', object: world.cluster.view.services.byName('db')! });
  await world.pass(MINUTE);
  assert.equal(world.nodes.freezer.copies.size, 0);
  const asked = world.nodes.calls.filter(({ name }) => name === 'freeze-clean').map(({ node }) => node);
  assert.deepEqual(asked, ['h1', 'h1']);
});

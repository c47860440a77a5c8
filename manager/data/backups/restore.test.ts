import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { findCopyOnNode, markStale, withCopy } from '../../../model/volume/copies.js';
import { makeSecret, makeService } from '../../../proto/objects.js';
import { BackupWorld, NEVER } from './testing/backup-world.js';

/** Returns a world with a backup of "rows", whose volume has "later rows" by now. */
async function backedUp(): Promise<BackupWorld> {
  const world = await BackupWorld.withDatabase();
  await world.backUp();
  world.nodes.data.set('h1:data', 'later rows');
  world.holds = 0;
  return world;
}
const dataOf = ({ nodes }: BackupWorld): Record<string, string> => Object.fromEntries(nodes.data);

test('restore: over a volume whose node is up, it needs consent, and sets the old data aside', async () => {
  const world = await backedUp();
  await world.pass(3 * HOUR);
  await assert.rejects(world.restore(), { code: 'RESTORE_REPLACES' });
  assert.match(
    await world.restore({ replace: true }),
    /^succeeded: restored on h1 from the backup aaaaaaa2 of \S+Z \(3 hours old\)\. The old data stays in h1:data.old-1 /,
  );
  assert.deepEqual(dataOf(world), { 'h1:data': 'rows', 'h1:data.old-1': 'later rows' });
  const { generation, copies } = world.cluster.volume();
  assert.deepEqual([generation, copies.map(({ name }) => name), world.runsOn], [2, ['data.old-1'], 'h1']);
});

test('restore: for a lost node it goes to one that fits, and the task does not go back', async () => {
  const world = await BackupWorld.open();
  await world.deploy({ data: { backup: { target: 'vault', method: 'live' } } }, ['node.hostname!=h2']);
  await world.backUp();
  await world.cluster.setNode('h1', 'down');
  await assert.rejects(world.restore({ node: 'h2' }), /the constraints or platforms of the service db exclude h2/);
  assert.match(await world.restore(), /^succeeded: restored on h3 .* The old data stays in h1:data /);
  await world.cluster.setNode('h1', 'ready');
  assert.deepEqual([world.cluster.records(), world.runsOn], [['data on h3 for db; split on h1'], 'h3']);
});

test('restore: the copy of a lost node is split also if that returns before the end', async () => {
  for (const replace of [false, true]) {
    const world = await backedUp();
    await world.cluster.setNode('h1', 'down');
    await world.request({ node: 'h2', replace });
    await world.cluster.setNode('h1', 'ready');
    await world.pass(10_000);
    assert.deepEqual([world.cluster.records(), world.runsOn], [['data on h2 for db; split on h1'], 'h2']);
  }
});

test('restore: a test stops no task, and leaves nothing behind', async () => {
  const world = await backedUp();
  assert.match(await world.restore({ test: true }), /^succeeded: the backup aaaaaaa2 .* can be restored/);
  assert.deepEqual([dataOf(world), world.holds], [{ 'h1:data': 'later rows' }, 0]);
  assert.notEqual(world.cluster.volume().backup_status.tested_at, '');
});

test('restore: after a failure at any step, the task runs on the old data, and the command can run again', async () => {
  for (const step of ['backup-list', 'backup-restore', 'staging-adopt'] as const) {
    const world = await backedUp();
    world.nodes.fail(step);
    assert.match(await world.restore({ node: 'h2', replace: true }), /^failed: cannot reach vault/);
    assert.deepEqual([dataOf(world), world.runsOn], [{ 'h1:data': 'later rows' }, 'h1'], step);
    assert.equal(world.holds, step === 'staging-adopt' ? 1 : 0);
    world.nodes.heal();
    await world.restore({ node: 'h2', replace: true });
    assert.deepEqual([world.cluster.records(), world.runsOn], [['data on h2 for db; stale on h1'], 'h2'], step);
  }
});

test('restore: a new leader finishes it from any step, and keeps the task stopped once it was', async () => {
  for (const at of [500, 1500, 2500]) {
    const world = await backedUp();
    await world.request({ replace: true });
    await world.pass(at);
    await world.changeLeader();
    assert.equal(world.runsOn, at > 2000 ? '' : 'h1');
    await world.pass(10_000);
    assert.deepEqual(
      [dataOf(world), world.holds],
      [{ 'h1:data': 'rows', [`h1:data.old-${at > 2000 ? 2 : 1}`]: 'later rows' }, 1],
    );
  }
});

test('restore: if the node does not answer in the last step, the error says where the old data may be', async () => {
  const world = await backedUp();
  world.nodes.before = (name) => {
    if (name === 'staging-adopt') throw swarmError('NODE_CALL_BROKEN', { node: 'h1', detail: 'reset' });
  };
  assert.match(await world.restore({ replace: true }), /^failed: .* whose name begins with data\.old-$/);
});

test('restore: a snapshot is named by the beginning of its id, and one that does not count is not found', async () => {
  const world = await backedUp();
  await world.backUp();
  assert.match(
    await world.restore({ replace: true, backup: { snapshot: 'aaaaaaa1' } }),
    /has no backup aaaaaaa1 of data/,
  );
  assert.match(await world.restore({ replace: true, backup: { snapshot: 'aaa' } }), /^failed: .*ambiguous/);
  await world.restore({ replace: true, backup: { snapshot: 'AAAAAAA2' } });
  assert.equal(dataOf(world)['h1:data'], 'rows');
});

test('restore: a dump is loaded by a container like the task, with its secrets', async () => {
  const world = await BackupWorld.withDatabase({ method: 'dump', dump: ['pg_dump'], load: ['psql'] });
  const { cluster, nodes } = world;
  const secret = makeSecret({ id: 's', spec: { name: 'password', data: Buffer.from('open') } });
  await cluster.write({ action: 'create', kind: 'secret', object: secret });
  const db = cluster.view.services.get('db')!;
  const container_spec = { ...db.spec.task_template.container_spec, secrets: [{ secret_id: 's' }] };
  const object = makeService({ ...db, spec: { ...db.spec, task_template: { container_spec } } });
  await cluster.write({ action: 'update', kind: 'service', object });
  await world.backUp();
  await world.restore({ test: true });
  const { task, secrets, load } = nodes.requests('backup-restore')[0]!.loader!;
  assert.deepEqual([task.service_name, task.node_id, load], ['db', 'h1', ['psql']]);
  assert.equal(Buffer.from(secrets[0]!.data, 'base64').toString(), 'open');
  await cluster.removeService('db');
  assert.match(await world.restore({ test: true }), /^failed: .* Deploy the stack first/);
});

/** Returns an empty cluster whose target has a backup of the cluster "old". */
async function newCluster(): Promise<BackupWorld> {
  const world = await BackupWorld.open();
  world.nodes.repositories.set('old/data', (await backedUp()).nodes.repositories.get('c/data')!);
  return world;
}

test('restore: a new cluster lists the backups, and restores one before any service exists', async () => {
  const world = await newCluster();
  const { repositories } = await world.answer(world.backups.list({ ref: '', target: 'vault', cluster_id: '' }, NEVER));
  assert.deepEqual(
    repositories.map(({ address, backups }) => [address, backups.length]),
    [['/backups/old/data', 1]],
  );
  await assert.rejects(world.restore(), /It has some from other clusters: use --cluster old$/);
  assert.match(await world.restore({ node: 'h2', backup: { cluster_id: 'ol' } }), /^succeeded: restored on h2/);
  await world.cluster.putService('db');
  await world.cluster.addTask('db');
  assert.deepEqual([world.cluster.records(), world.runsOn], [['data on h2 for db'], 'h2']);
});

test('restore: the result for an unknown volume can be read, and its record goes later', async () => {
  const world = await newCluster();
  const backup = { cluster_id: 'old', volume_id: 'data' };
  assert.match(await world.restore({ ref: 'other', test: true, backup }), /^succeeded/);
  await world.pass(DAY);
  assert.deepEqual(world.cluster.records(), []);
});

test('restore: the second volume of a task goes where the first one is', async () => {
  const world = await BackupWorld.open();
  const backup = { target: 'vault', method: 'live' as const };
  await world.deploy({ data: { backup }, logs: { backup } });
  for (const name of ['data', 'logs']) await world.backUp(name);
  await world.cluster.setNode('h1', 'down');
  assert.match(await world.restore({ node: 'h3' }), /also need logs there: use "swarm volume restore logs --node h3"$/);
  await world.restore({ ref: 'logs' });
  assert.equal(world.runsOn, 'h3');
});

test('restore: in place of a lost true copy, it splits a stale copy only if that is newer than the backup', async () => {
  for (const [shift, state] of [
    [HOUR, 'split'],
    [-HOUR, 'stale'],
  ] as const) {
    const world = await backedUp();
    const volume = world.cluster.volume();
    const since = formatRfc3339(parseTime(volume.backup_status.last_good_at) + shift);
    await world.pass(2 * HOUR);
    world.nodes.data.set('h3:data', 'older');
    await world.cluster.putVolume(withCopy(world.cluster.volume(), { node_id: 'h3', since, ...markStale(since) }));
    await world.cluster.setNode('h1', 'down');
    assert.match(await world.restore({ node: 'h2' }), /^succeeded/);
    assert.equal(findCopyOnNode(world.cluster.volume(), 'h3')?.state, state);
  }
});

/** An automatic restore happens only where it helps, and no advice puts older data over newer. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, MINUTE, SECOND } from '../../../lib/clock.js';
import type { HostPathInput } from '../../../proto/gen/swarm/v1/HostPath.js';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import { makeNode, makeServiceSpec } from '../../../proto/objects.js';
import { markStale, withFilledCopy, withTrueCopy } from '../../../model/volume/copies.js';
import { listVolumeDoubts } from '../../../model/volume/doubts.js';
import { findMoveRefusal } from '../../rules/placement/move-decision.js';
import { listAutoRestoreWarnings } from '../../rules/volumes/auto-restore-warnings.js';
import {
  createNodeDownError,
  createNodeUnsuitableError,
  createVolumesApartError,
  type MoveRefusalCheck,
} from '../../rules/volumes/waits.js';
import { previewMove } from '../volumes/move-requests.js';
import type { BackupWorld } from './testing/backup-world.js';
import { backedUp, changeContainer, createVolumeApi, fetchHealth, restoring, useCopy } from './testing/losses.js';

const AFTER = 3 * MINUTE;
const RESTORE = restoring(AFTER);
const PATH = '/srv/files';

async function loseHost(world: BackupWorld): Promise<void> {
  await world.cluster.setNode('h1', 'down');
  await world.pass(AFTER + MINUTE);
}

async function setPaths({ cluster }: BackupWorld, entries: Record<string, HostPathInput>): Promise<void> {
  for (const [id, entry] of Object.entries(entries)) {
    const object = makeNode({ ...cluster.view.nodes.get(id), host_paths: [{ path: PATH, ...entry }] });
    await cluster.write({ action: 'update', kind: 'node', object });
  }
}

/** The task also mounts a path that only h1 has. */
async function withHostPath(mount: MountInput, entry: HostPathInput): Promise<BackupWorld> {
  const world = await backedUp({ data: RESTORE });
  const { mounts } = world.cluster.view.services.get('db')!.spec.task_template.container_spec;
  await changeContainer(world, { mounts: [...mounts, { type: 'bind', source: PATH, target: '/files', ...mount }] });
  await setPaths(world, { h1: entry, h2: { content: 'missing' }, h3: { content: 'missing' } });
  return world;
}

const warn = ({ cluster: { view } }: BackupWorld, spec = view.services.get('db')!.spec): string =>
  listAutoRestoreWarnings(view, [spec])
    .map(({ text }) => text)
    .join('\n');

test('restore placement: a task that writes to a folder of its host waits for that host, as the plan says', async () => {
  const folder = { content: 'files', written: true, services: ['db'] } satisfies HostPathInput;
  const world = await withHostPath({ bind_options: { create_mountpoint: true } }, folder);
  assert.match(
    warn(world),
    /^db: if its host is lost, it waits .* no backup of data is restored: it also writes to \/srv\/files/,
  );
  await world.cluster.setNode('h1', 'down');
  assert.doesNotMatch(fetchHealth(world).troubles[0]?.advice ?? '', /automatic/);
  await world.pass(AFTER + MINUTE);
  assert.match(world.cluster.volume().backup_status.restore_failure, /h2: .* the data in \/srv\/files is on h1/);
  await world.cluster.setNode('h1', 'ready');
  assert.deepEqual([world.cluster.records(), world.runsOn], [['data on h1 for db'], 'h1']);
});

test('restore placement: the plan says that a new folder is no obstacle until a task has started with it', async () => {
  const world = await withHostPath({ bind_options: { create_mountpoint: true } }, { content: 'missing' });
  const { spec } = world.cluster.view.services.get('db')!;
  const { container_spec } = spec.task_template;
  const mounts = container_spec.mounts.map((mount) => (mount.type === 'bind' ? { ...mount, source: '/new' } : mount));
  const next = makeServiceSpec({ ...spec, task_template: { container_spec: { ...container_spec, mounts } } });
  for (const id of ['h1', 'h2', 'h3']) await setPaths(world, { [id]: { path: '/new', content: 'missing' } });
  assert.match(warn(world, next), /^db: if its host is lost after its first start with \/new, it waits /);
});

test('restore placement: no restore is advised before the removal of a node whose folder the task awaits', async () => {
  const folder = { content: 'files', written: true, services: ['db'] } satisfies HostPathInput;
  const world = await withHostPath({ bind_options: { create_mountpoint: true } }, folder);
  await loseHost(world);
  const advice = fetchHealth(world).troubles[0]?.advice ?? '';
  assert.match(
    advice,
    /gone for good, use "swarm node rm h1" \(.* only copy of \/srv\/files\), then use "swarm status" .* volume data$/,
  );
  const { err } = createNodeDownError(world.cluster.view, world.cluster.volume());
  assert.match(err, /To end the wait, bring the node back, or remove the node, [^.]*$/);
});

test('restore placement: a shared folder is no obstacle', async () => {
  const shared = { content: 'files', shared: true } as const;
  const world = await withHostPath({}, { ...shared, written: true, services: ['db'] });
  await setPaths(world, { h3: shared });
  assert.equal(warn(world), '');
  await loseHost(world);
  assert.equal(world.runsOn, 'h3');
});

test('restore placement: the restore follows once another host has the file that the task reads', async () => {
  const world = await withHostPath({ read_only: true }, { content: 'file' });
  assert.match(warn(world), /no other node has \/srv\/files/);
  await loseHost(world);
  assert.equal(world.cluster.volume().node_id, 'h1');
  await setPaths(world, { h3: { content: 'file' } });
  await world.pass(MINUTE);
  assert.deepEqual([world.runsOn, warn(world)], ['h3', '']);
});

test('restore placement: the plan names constraints, and a volume that waits', async () => {
  const world = await backedUp({ data: RESTORE });
  const { spec } = world.cluster.view.services.get('db')!;
  const task_template = { ...spec.task_template, placement: { constraints: ['node.hostname==h1'] } };
  assert.match(warn(world, makeServiceSpec({ ...spec, task_template })), /no other node may run it$/);
  assert.match(warn(await backedUp({ data: RESTORE, logs: { on_loss: 'wait' } })), /also needs the volume logs/);
  assert.equal(warn(await backedUp({ data: RESTORE, cache: { on_loss: 'empty' } })), '');
});

test('restore placement: a host that joins again with the data ends the restore, on its own node or another', async () => {
  for (const joinsAt of [AFTER - SECOND, AFTER + 1500]) {
    const world = await backedUp({ data: RESTORE });
    const { cluster, nodes } = world;
    await cluster.putVolume({ mark: 'true copy' });
    const old = cluster.view.nodes.get('h1')!;
    await cluster.write({ action: 'remove', kind: 'node', object: old });
    await world.pass(joinsAt);
    nodes.data.set('h0:data', 'all rows');
    const finding = { shared: false, empty: false, modified: 0, mark: 'true copy' };
    // No survey finds the copy before the restore has begun.
    const hasBegun = (): boolean => nodes.requests('backup-restore').length > 0;
    nodes.more['volume-survey'] = (_, node) => ({
      found: node === 'h0' && hasBegun() ? [['data', finding]] : [],
      now: cluster.clock.now(),
    });
    await cluster.write({ action: 'create', kind: 'node', object: makeNode({ ...old, id: 'h0' }) });
    await world.pass(30 * MINUTE);
    assert.deepEqual([nodes.requests('staging-adopt'), nodes.data.get('h0:data')], [[], 'all rows']);
    assert.match(cluster.volume().backup_status.restore_failure, /has joined with its data/);
  }
});

/** Records a move from h1, which keeps a stale copy. */
async function moveToH2(world: BackupWorld, name = 'data'): Promise<void> {
  await world.pass(MINUTE);
  const now = formatRfc3339(world.cluster.clock.now());
  world.nodes.data.set(`h2:${name}`, 'rows');
  const change = { nodeId: 'h2', oldCopy: markStale(now), now };
  await world.cluster.putVolume(withFilledCopy(world.cluster.volume(name), change));
  await world.pass(MINUTE);
}

async function setDown({ cluster }: BackupWorld, id: string): Promise<void> {
  const node = cluster.view.nodes.get(id)!;
  const status = { ...node.status, state: 'down', down_since: formatRfc3339(cluster.clock.now()) } as const;
  await cluster.write({ action: 'update', kind: 'node', object: { ...node, status } });
}

const warnAboutMove = ({ cluster: { view, clock } }: BackupWorld): string =>
  previewMove({ view, now: clock.now() }, { ref: 'data', node: '', force: false, max_pause: 0 }).warnings.join('\n');

test('newer copy: no backup replaces it, as the move has said, and status advises the copy first', async () => {
  for (const policy of [RESTORE, restoring(AFTER, SECOND)]) {
    const world = await backedUp({ data: policy });
    const { cluster } = world;
    assert.match(warnAboutMove(world), /^until its next backup, data is not restored .* "swarm volume backup data"$/);
    await moveToH2(world);
    await setDown(world, 'h2');
    assert.match(createNodeDownError(cluster.view, cluster.volume()).err, /not restored .* h1 has a newer copy/);
    for (const wait of [MINUTE, 10 * AFTER]) {
      await world.pass(wait);
      const advice = fetchHealth(world).troubles[0]?.advice ?? '';
      assert.equal(/"swarm volume [^"]+"/.exec(advice)?.[0], '"swarm volume use data h1"');
    }
    assert.deepEqual(cluster.records(), ['data on h2 for db; stale on h1']);
    assert.match(cluster.volume().backup_status.restore_failure, /copy of data on h1 is newer than its last backup/);
    assert.match(findMoveRefusal(cluster.view, cluster.volume()) ?? '', /^[^"]*"swarm volume use data h1"/);
    await useCopy(world, 'data', 'h1');
    assert.equal(world.runsOn, 'h1');
  }
});

test('newer copy: it keeps the other volumes of the task from being restored', async () => {
  const world = await backedUp({ data: RESTORE, files: RESTORE });
  for (const name of ['data', 'files']) await moveToH2(world, name);
  await world.backUp('files');
  const { backup_status } = world.cluster.volume();
  const last_good_at = formatRfc3339(world.cluster.clock.now() - 30 * MINUTE);
  await world.cluster.putVolume({ history: [], backup_status: { ...backup_status, last_good_at } });
  await setDown(world, 'h2');
  await world.pass(10 * AFTER);
  assert.deepEqual(world.cluster.records(), ['data on h2 for db; stale on h1', 'files on h2 for db; stale on h1']);
  assert.match(world.cluster.volume('files').backup_status.restore_failure, /copy of data on h1 is newer/);
});

test('newer copy: its node is awaited as long as the lost one, and its return cancels the restore', async () => {
  for (const returns of [false, true]) {
    const world = await backedUp({ data: RESTORE });
    await moveToH2(world);
    await setDown(world, 'h2');
    await world.pass(2 * MINUTE);
    await setDown(world, 'h1');
    await world.pass(AFTER - SECOND);
    assert.deepEqual(world.nodes.requests('backup-restore'), []);
    world.nodes.before = (name) => (name === 'backup-restore' ? 2 * MINUTE : undefined);
    await world.pass(MINUTE);
    assert.equal(world.nodes.requests('backup-restore').length, 1);
    if (returns) await world.cluster.setNode('h1', 'ready');
    await world.pass(AFTER);
    assert.equal(world.cluster.volume().node_id, returns ? 'h2' : 'h3');
  }
});

test('newer copy: none is left after a backup, or after a user has gone back to one', async () => {
  for (const step of [
    (world: BackupWorld) => world.backUp(),
    (world: BackupWorld) => world.restore({ replace: true }),
  ]) {
    const world = await backedUp({ data: RESTORE });
    await moveToH2(world);
    await step(world);
    await setDown(world, 'h2');
    await world.pass(AFTER + MINUTE);
    assert.equal(world.runsOn, 'h3');
  }
});

/** The task's folder has its data on h1, and its volume is on h2, which has older files in that folder. */
async function withFolderApart(): Promise<BackupWorld> {
  const folder = { content: 'files', written: true, services: ['db'] } satisfies HostPathInput;
  const world = await withHostPath({ bind_options: { create_mountpoint: true } }, folder);
  await moveToH2(world);
  for (const object of [...world.cluster.view.tasks.byNode('h2')])
    await world.cluster.write({ action: 'remove', kind: 'task', object });
  await setPaths(world, { h1: folder, h2: { content: 'files' } });
  return world;
}

test('restore placement: the plan names the host for which a task waits, if its volume is on another', async () => {
  assert.match(warn(await withFolderApart()), /^db: if h1 is lost, it waits .* writes to \/srv\/files on that host/);
  const world = await backedUp({ data: RESTORE });
  const { spec } = world.cluster.view.services.get('db')!;
  const task_template = { ...spec.task_template, placement: { constraints: ['node.hostname==h3'] } };
  assert.match(warn(world, makeServiceSpec({ ...spec, task_template })), /^db: if h3 is lost, /);
});

test('a move to the node with the data of a folder advises no copy over that data', async () => {
  assert.doesNotMatch(warnAboutMove(await withFolderApart()), /rsync/);
});

/** Both volumes were restored on h2. Then h1 has returned, and h3 is gone. */
async function splitByRestore(): Promise<BackupWorld> {
  const world = await backedUp({ data: RESTORE, files: RESTORE });
  await loseHost(world);
  await world.cluster.setNode('h1', 'ready');
  await world.cluster.setNode('h3', 'down');
  return world;
}

test('restore placement: no move is chosen or advised onto a split copy', async () => {
  const { cluster } = await splitByRestore();
  const { view } = cluster;
  const checkMove: MoveRefusalCheck = (volume, nodeId) => findMoveRefusal(view, volume, nodeId);
  const { err } = createNodeUnsuitableError(view, cluster.volume(), ['no room'], checkMove);
  assert.match(
    err,
    /h1 \(its copy of data may have newer data\. To go on with that copy, use "swarm volume use data h1"/,
  );
  assert.doesNotMatch(err, /swarm volume move/);
  assert.equal(checkMove(cluster.volume(), 'h1'), undefined);

  await cluster.putVolume(withTrueCopy(cluster.volume(), { nodeId: 'h1', oldCopy: markStale(''), now: '' }));
  assert.match(
    createVolumesApartError(view, cluster.volume('files'), cluster.volume(), checkMove).err,
    /may have newer data\. To go on with that copy, use "swarm volume use files h1"$/,
  );

  const node = view.nodes.get('h2')!;
  const description = { ...node.description, write_records: [{ service: 'db', volume: 'files', in_use: true }] };
  await cluster.write({ action: 'update', kind: 'node', object: makeNode({ ...node, description }) });
  assert.match(
    createVolumesApartError(view, cluster.volume('files'), cluster.volume(), checkMove).err,
    /writes of its own\. .* keep the one in use with "swarm volume use files h2", or .* "swarm volume use files h1"$/,
  );
});

test('restore placement: status advises the returned copy first, as long as no task has run on the backup', async () => {
  const { cluster } = await splitByRestore();
  const recordTask = (id: string, in_use: boolean): Promise<void> => {
    const node = cluster.view.nodes.get(id)!;
    const description = { ...node.description, write_records: [{ service: 'db', volume: 'data', in_use }] };
    return cluster.write({ action: 'update', kind: 'node', object: makeNode({ ...node, description }) });
  };
  const findFirstCommand = () => /"swarm [^"]+"/.exec(listVolumeDoubts(cluster.volume(), cluster.view)[0]!.advice)?.[0];
  await recordTask('h1', false);
  assert.equal(findFirstCommand(), '"swarm volume use data h1"');
  await recordTask('h2', true);
  assert.equal(findFirstCommand(), '"swarm volume use data h2"');
});

test('restore placement: the return to one of two restored volumes takes the other along', async () => {
  const world = await splitByRestore();
  const preview = createVolumeApi(world).previewReplacement({ ref: 'files', node: 'h1', restore: false });
  assert.deepEqual([preview.companions, preview.downtimes.map(({ reason }) => reason)], [['data'], ['volume_use']]);
  await useCopy(world, 'files', 'h1');
  assert.deepEqual(world.cluster.records(), ['data on h1 for db; stale on h2', 'files on h1 for db; stale on h2']);
  assert.equal(world.runsOn, 'h1');
});

test('restore placement: an empty volume that no node could have beside the other one is announced as an outage', async () => {
  const listReasons = (world: BackupWorld): string[] =>
    createVolumeApi(world)
      .previewReplacement({ ref: 'data', node: '', restore: false })
      .downtimes.map(({ reason }) => reason);
  assert.deepEqual(listReasons(await backedUp({ data: RESTORE, files: RESTORE })), ['no_node_for_copy']);
  assert.deepEqual(listReasons(await backedUp({ data: RESTORE, cache: { on_loss: 'empty' } })), ['volume_use']);
});

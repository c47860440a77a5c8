// Tier: promises
import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { MINUTE, formatRfc3339 } from '../../../lib/clock.js';
import { CONVERTS_DATA_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { listStackBackupProblems } from '../../../model/stack/backup-health.js';
import { planVolumeRecheck } from '../../cluster/recovery/volumes.js';
import { VolumeApi } from '../../data/volumes/requests.js';
import { buildServiceUpdate } from '../../rules/specs/service-writes.js';
import { withPreemption, buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { setStopped } from '../requests/stop-start.js';
import { specOf } from '../../testing/volume-cluster.js';
import { RevisionRecorder } from '../revisions/recorder.js';
import { prepareVirtualTime, RECOVERY_KEY, SetWorld } from './testing/set-world.js';

before(() => prepareVirtualTime());

const both = (text: string) => [text, text];
const setsIn = ({ nodes }: SetWorld) =>
  new Set(nodes.repositories.get('c/_stack.shop')?.flatMap(({ counts, set }) => (counts ? set!.id : []))).size;
const problems = (world: SetWorld) =>
  listStackBackupProblems(
    world.record(),
    [...world.cluster.view.services.byStack('shop')],
    world.cluster.clock.now(),
    world.cluster.view.cluster(),
  ).map(({ kind }) => kind);

async function afterRelease(): Promise<SetWorld> {
  const world = await SetWorld.open();
  assert.match(await world.backUp(), /^succeeded/);
  await world.deploy({ image: 'app:2' });
  await world.cluster.settle(MINUTE);
  world.write('later');
  return world;
}

test('all writers are stopped while any volume is read for the second time, and no node gets the recovery key', async () => {
  const world = await SetWorld.open();
  const writers: number[] = [];
  world.nodes.before = (name, request) =>
    void (
      name === 'backup-store' &&
      JSON.stringify(request).includes('atRest') &&
      writers.push(world.serving().length)
    );
  assert.match(await world.backUp(), /^succeeded: stored the backup set \w+ in vault, with 10B in 2 volumes$/);
  assert.deepEqual(writers, [2, 2, 0, 0]);
  assert.deepEqual(world.serving(), both('app:1 first'));
  assert.ok(!JSON.stringify(world.nodes.calls).includes(RECOVERY_KEY));
});

test('whichever call of a backup fails, the writers run and no set is added', async () => {
  const world = await afterRelease();
  for (let failing = 1; ; failing++) {
    let calls = 0;
    world.nodes.before = () => (++calls === failing ? assert.fail('the target is down') : undefined);
    const result = await world.backUp();
    assert.deepEqual(world.serving(), both('app:2 later'));
    if (calls < failing) return assert.deepEqual([failing > 10, setsIn(world), problems(world)], [true, 2, []]);
    assert.match(result, /^failed: .*the target is down/);
    assert.deepEqual([setsIn(world), problems(world)], [1, ['failed']]);
  }
});

test('whenever the leader changes, a backup and a restore end well, and no version meets the data of another', async () => {
  for (let after = 0; after < 12_000; after += 700) {
    const world = await afterRelease();
    const { cluster } = world;
    const met = new Set<string>();
    cluster.store.watch(() => world.serving().forEach((pair) => met.add(pair)));
    for (const begin of [() => world.beginRestore(), () => world.beginBackup()]) {
      await begin();
      const time = cluster.clock.now() + after;
      await world.until(() => cluster.clock.now() >= time);
      await world.changeLeader();
      assert.match(await world.result(), /^succeeded/, `after ${after} ms`);
      assert.deepEqual(world.serving(), both('app:1 first'));
    }
    assert.deepEqual([...met], ['app:2 later', 'app:1 first']);
    assert.equal([...world.nodes.data.values()].filter((text) => text === 'later').length, 2, 'the old data is kept');
    assert.equal(setsIn(world), 2);
  }
});

test('a restore that is not agreed to, is cancelled, or fails while it stages leaves the stack as it is', async () => {
  const world = await afterRelease();
  assert.equal((await world.beginRestore({ replace: false })).operation_id, '');
  await world.beginRestore();
  await world.until(() => world.record().operation?.phase === 'copying');
  await world.api.cancel('shop');
  assert.match(await world.result(), /^cancelled: .*No service or volume was changed$/);
  world.nodes.fail('backup-restore');
  await world.beginRestore();
  assert.match(await world.result(), /^failed: volume shop_a: .*No service or volume was changed$/);
  assert.deepEqual(world.serving(), both('app:2 later'));
});

test('after half of an exchange, nothing runs until the restore is repeated', async () => {
  const world = await afterRelease();
  world.nodes.before = (name) =>
    name === 'staging-adopt' && world.nodes.requests(name).length === 2 ? assert.fail('disk error') : undefined;
  await world.beginRestore();
  assert.match(await world.result(), /^failed: .*restore again/);
  assert.deepEqual(world.serving(), []);
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  assert.deepEqual(world.serving(), both('app:1 first'));
});

test('a set from after half of an exchange is suspect, so a restore takes the one before it', async () => {
  const world = await afterRelease();
  world.nodes.before = (name) =>
    name === 'staging-adopt' && world.nodes.requests(name).length === 2 ? assert.fail('disk error') : undefined;
  await world.beginRestore();
  assert.match(await world.result(), /^failed: .*restore again/);
  assert.match(await world.backUp(), /suspect$/);
  assert.match(world.record().history.at(-1)!.warnings[0]!, /^a restore has not finished/);
  assert.match((await world.beginRestore()).warnings.join(), /is suspect, since .* a restore had not finished/);
  assert.match(await world.result(), /^succeeded/);
  assert.deepEqual([world.serving(), problems(world)], [both('app:1 first'), []]);
  assert.doesNotMatch(await world.backUp(), /suspect/);
});

test('a restore takes the place of a backup that runs, and of a node that is lost', async () => {
  const world = await afterRelease();
  world.nodes.before = (name) => (name === 'backup-store' ? 60 * MINUTE : undefined);
  await world.beginBackup();
  await world.until(() => world.record().operation?.phase === 'copying');
  const lost = ['shop_a', 'shop_b'].map((id) => world.cluster.volume(id)).find(({ node_id }) => node_id !== 'h1')!;
  await world.cluster.setDown(lost.node_id);
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  assert.deepEqual(
    world.serving().filter((pair) => pair.startsWith('app:1')),
    both('app:1 first'),
  );
  assert.deepEqual(
    world.cluster.volume(lost.id).copies.map(({ state }) => state),
    ['split'],
  );
});

test('the copy of a lost node is split also if that returns during the restore', async () => {
  const world = await afterRelease();
  const lost = ['shop_a', 'shop_b'].map((id) => world.cluster.volume(id)).find(({ node_id }) => node_id !== 'h1')!;
  await world.cluster.setDown(lost.node_id);
  world.nodes.before = (name) => (name === 'backup-restore' ? MINUTE : undefined);
  await world.beginRestore();
  await world.until(() => world.cluster.volume(lost.id).operation?.kind === 'restore');
  await world.cluster.setNode(lost.node_id, 'ready');
  assert.match(await world.result(), /^succeeded/);
  assert.deepEqual(
    world.cluster.volume(lost.id).copies.map(({ state }) => state),
    ['split'],
  );
});

test('a restore labels the volumes with their stack, although no mount has the label', async () => {
  const world = await afterRelease();
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  const labels = world.nodes.requests('staging-adopt').map((request) => request.labels);
  assert.deepEqual(labels, [{ [STACK_LABEL]: 'shop' }, { [STACK_LABEL]: 'shop' }]);
});

test('small volumes may become empty, but a set of emptied large ones is suspect until it is accepted', async () => {
  const world = await SetWorld.open();
  for (const text of ['', '', 'spool', '', 'x'.repeat(2 ** 20)]) {
    world.write(text);
    assert.doesNotMatch(await world.backUp(), /suspect/);
  }
  const good = world.record().status.last_snapshot;
  world.write('');
  assert.match(await world.backUp(), /suspect$/);
  assert.deepEqual(problems(world), ['suspect']);
  const { set, warnings } = await world.beginRestore({ dry_run: true });
  assert.equal(set?.id, good);
  assert.match(warnings[0]!, /is suspect.*--set/);
  await world.backUp(true);
  assert.deepEqual(problems(world), []);
});

test('the sets after a restore from another cluster say where they have forked', async () => {
  const world = await SetWorld.open();
  const moveTo = async (id: string) => {
    const object = world.cluster.view.cluster()!;
    await world.cluster.change(
      { action: 'remove', kind: 'cluster', object },
      { action: 'create', kind: 'cluster', object: { ...object, id } },
    );
  };
  await world.backUp();
  const first = world.record().status.last_snapshot;
  await world.backUp();
  await moveTo('spare');
  const continueFrom = async (set: string) => {
    await world.beginRestore({ cluster_id: 'c', set });
    await world.result();
    await world.backUp();
    return (await world.beginRestore({ dry_run: true })).set?.cluster_id;
  };
  await assert.rejects(continueFrom(first), { code: 'SET_AMBIGUOUS' });
  assert.equal(await continueFrom(''), 'spare');
});

test('a schedule makes sets and rehearses them. A failed test is a problem until one passes', async () => {
  const world = await SetWorld.open({ schedule: '*/5 * * * *', test_schedule: '*/7 * * * *' });
  world.nodes.fail('backup-restore');
  await world.until(() => world.record().status.test_failure !== '');
  assert.deepEqual([setsIn(world), problems(world)], [1, ['test failed']]);
  world.nodes.heal();
  await world.until(() => world.serving('shop-rehearsal').length === 2);
  assert.deepEqual(world.serving('shop-rehearsal'), both('app:1 first'));
  assert.match(await world.result('shop-rehearsal'), /^succeeded/);
  assert.deepEqual(problems(world), []);
  const { services, volumes, networks } = world.cluster.view;
  assert.deepEqual(
    [
      services.size,
      volumes.size,
      [...networks.values()].filter(({ spec }) => !spec.ingress).length,
      world.nodes.data.size,
    ],
    [2, 2, 0, 2],
  );
});

test('a test waits for a node that is down, and ends without a trace once that is removed', async () => {
  const world = await SetWorld.open();
  const { cluster } = world;
  await world.backUp();
  await world.beginRestore({ test: true, replace: false });
  await world.until(() => world.record('shop-rehearsal').operation?.phase === 'starting');
  const { node_id } = cluster.volume('shop-rehearsal_b');
  await cluster.setDown(node_id);
  await cluster.settle(MINUTE);
  assert.equal(world.record('shop-rehearsal').operation?.phase, 'starting');
  await cluster.change({ action: 'remove', kind: 'node', object: cluster.view.nodes.get(node_id)! });
  assert.match(await world.result('shop-rehearsal'), /^failed: the node of the volume shop-rehearsal_b was removed/);
  assert.deepEqual(world.serving('shop-rehearsal'), []);
  assert.deepEqual([...cluster.view.volumes.values()].map(({ name }) => name).sort(), ['shop_a', 'shop_b']);
});

test('a pause that is too short ends in time, and is not repeated before the next scheduled run', async () => {
  const world = await SetWorld.open({ schedule: '@daily', max_pause: 5e9 });
  world.nodes.before = (_, request) => ('onCue' in request ? MINUTE : undefined);
  while (!world.record().operation && world.record().history.length === 0) await world.cluster.clock.advance(MINUTE);
  assert.match(await world.result(), /^failed: .*exceeded the maximum pause/);
  await world.cluster.settle(10 * MINUTE);
  assert.deepEqual([world.record().operation, world.record().history.length], [null, 1]);
  assert.deepEqual(world.serving(), both('app:1 first'));
});

const volumesOf = ({ cluster, nodes }: SetWorld) => new VolumeApi({ ...cluster.options, callNode: nodes.call });

test('whenever one of its volumes is cancelled, a restore replaces all of them or none, and the stack runs', async () => {
  const results = new Set<string>();
  for (let after = 0; after < 5000; after += 700) {
    const world = await afterRelease();
    await world.beginRestore();
    await world.until(() => world.record().operation?.phase === 'copying');
    const time = world.cluster.clock.now() + after;
    await world.until(() => world.cluster.clock.now() >= time);
    const [{ status }] = await Promise.allSettled([volumesOf(world).cancel('shop_b')]);
    await world.result();
    assert.deepEqual(
      world.serving(),
      both(status === 'fulfilled' ? 'app:2 later' : 'app:1 first'),
      `after ${after} ms`,
    );
    results.add(status);
  }
  assert.equal(results.size, 2);
});

test('a backup that is preempted on one volume frees the others at once', async () => {
  const world = await afterRelease();
  world.nodes.before = (_, request) => ('onCue' in request ? 60 * MINUTE : undefined);
  await world.beginBackup();
  await world.until(() => world.serving().length === 0);
  const { cluster } = world;
  await cluster.change(
    buildVolumeUpdate(
      withPreemption({ view: cluster.view, now: cluster.clock.now() }, cluster.volume('shop_b'), 'failover'),
    ),
  );
  assert.match(await world.result(), /^failed: it has given way to a failover/);
  assert.deepEqual(world.serving(), both('app:2 later'));
});

test('a recovery of the managers does not repeat the restore that their backup has', async () => {
  const world = await afterRelease();
  await world.beginRestore();
  assert.equal(world.record().operation?.phase, 'preparing');
  await world.changeLeader();
  const { view, clock } = world.cluster;
  const object = { ...view.cluster()!, recovered_at: formatRfc3339(clock.now()) };
  await world.cluster.change({ action: 'update', kind: 'cluster', object }, ...planVolumeRecheck(view, clock.now()));
  assert.match(await world.result(), /^cancelled: the swarm was recovered/);
  assert.deepEqual(world.serving(), both('app:2 later'));
});

const DUMPED = {
  volumes: [{ source: 'shop_a', backup: { target: 'vault', method: 'dump' as const, dump: ['dump'], load: ['load'] } }],
};
const dumps = ({ nodes }: SetWorld): number =>
  nodes.requests('backup-store').filter(({ source }) => source.kind === 'dump').length;

test('the time of a set is not later than the start of its dump', async () => {
  const world = await SetWorld.open();
  await world.deploy(DUMPED);
  world.nodes.before = (name) => (name === 'backup-store' ? 20_000 : undefined);
  assert.match(await world.backUp(), /^succeeded/);
  assert.equal(world.record().history.at(-1)?.set.time, world.cluster.volume('shop_a').backup_status.last_good_at);
});

test('a set dumps again if a new version comes during its dump', async () => {
  const world = await SetWorld.open();
  await world.deploy(DUMPED);
  new RevisionRecorder(world.cluster.options).start();
  await world.cluster.settle(MINUTE);
  world.nodes.before = (name) => (name === 'backup-store' ? 20_000 : undefined);
  await world.beginBackup();
  await world.until(() => dumps(world) === 1);
  const { view, store, clock } = world.cluster;
  const service = view.services.byName('shop_b')!;
  const spec = specOf('shop_b', {
    labels: { ...service.spec.labels, [CONVERTS_DATA_LABEL]: 'false' },
    stack_backup: service.spec.stack_backup,
    mounts: ['shop_b'],
    image: 'app:2',
  });
  await store.update(() => buildServiceUpdate({ view, now: clock.now() }, service, spec, {}));
  assert.match(await world.result(), /^succeeded/);
  assert.equal(dumps(world), 2);
});

test('a set has the files of a stopped service in place of its dump', async () => {
  const world = await SetWorld.open();
  await world.deploy(DUMPED);
  await setStopped(world.cluster.options, { refs: ['shop_a'], stopped: true });
  await world.cluster.settle();
  assert.match(await world.backUp(), /^succeeded/);
  assert.deepEqual([dumps(world), world.nodes.good('c/shop_a')], [0, ['first']]);
});

test('the plan and the result of a restore say which services stay stopped', async () => {
  const world = await SetWorld.open();
  const setShopStopped = async (stopped: boolean): Promise<void> => {
    await setStopped(world.cluster.options, { refs: ['shop_a'], stopped });
    await world.cluster.settle();
  };
  await setShopStopped(true);
  await world.backUp();
  await setShopStopped(false);
  const warning = /shop_a stays stopped, as in the set\. Use "swarm stack start shop" to start it$/;
  assert.match((await world.beginRestore()).warnings.join(), warning);
  assert.match(await world.result(), warning);
  assert.equal(world.cluster.view.services.byName('shop_a')?.stopped, true);
});

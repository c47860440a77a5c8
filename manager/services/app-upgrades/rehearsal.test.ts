// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { describeUpgradeBackup } from '../../../model/app-upgrade/text.js';
import { REHEARSE_LABEL } from '../../../model/labels.js';
import { makeMount } from '../../../proto/blank.js';
import { makeSecret, makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec, Task } from '../../../proto/types.js';
import { JOB } from '../../testing/volume-cluster.js';
import { AutoUpdater } from '../auto-update/auto-update.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { setStopped } from '../requests/stop-start.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const COPY = 'shop-rehearsal';
const REHEARSED = { labels: { [REHEARSE_LABEL]: 'true' } };
const PATHS = {
  'the flag': (world: UpgradeWorld, version: string) => world.submit([createAppSpec(version)], { rehearse: true }),
  'the key in a deploy': (world: UpgradeWorld, version: string) => world.submit([createAppSpec(version, REHEARSED)]),
  'the key in an update': (world: UpgradeWorld, version: string) => world.update(createAppSpec(version, REHEARSED)),
};

/** Returns the world, and the starts in the copy. These change the copy's data as the app changes the original's. */
async function open(specs?: ServiceSpec[]): Promise<{ world: UpgradeWorld; tried: string[] }> {
  const world = await UpgradeWorld.open(specs);
  const [tried, startOriginal] = [[] as string[], world.cluster.ends];
  world.cluster.ends = (task: Task) => {
    const { service_name: name, spec, node_id, job_iteration } = task;
    if (name === APP) return startOriginal(task);
    if (!name.startsWith(COPY)) return job_iteration ? 'complete' : undefined;
    const [version, volume] = [spec.container_spec.image.replace('app:', ''), `${node_id}:${COPY}_app`];
    if (name !== `${COPY}_app`) tried.push(`${name} ${version}`);
    else {
      tried.push(`${version} on ${world.sets.nodes.data.get(volume)}`);
      world.sets.nodes.data.set(volume, `${version}:copy`);
    }
    return version.endsWith('-broken') ? 'failed' : job_iteration ? 'complete' : undefined;
  };
  return { world, tried };
}

const findCopyOperation = ({ cluster }: UpgradeWorld) => cluster.view.stackBackups.get(COPY)?.operation;

function listLeftovers({ cluster: { view }, sets }: UpgradeWorld): string[] {
  const objects = [view.services, view.networks, view.secrets, view.configs].flatMap((table) => [...table.values()]);
  const names = [...objects.map(({ spec }) => spec.name), ...[...view.volumes.values()].map(({ id }) => id)];
  return [...names, ...sets.nodes.data.keys()].filter((name) => name.includes(COPY));
}

for (const [path, upgrade] of Object.entries(PATHS)) {
  test(`rehearsal: with ${path}, the copy converts the real data, and the way back has what was written meanwhile`, async () => {
    const { world, tried } = await open();
    await upgrade(world, '2');
    await world.sets.until(() => tried.length === 2);
    assert.deepEqual(world.listRunning(), ['app:1']);
    world.write('later rows');
    await world.pass();
    assert.deepEqual(tried, ['1 on 1:rows', '2 on 1:copy']);
    assert.deepEqual([world.listRunning(), world.data, listLeftovers(world)], [['app:2'], '2:later rows', []]);
    assert.match(world.service.app_upgrade!.gate!.rehearsal_result, /It took \d+ s\. Expect about 1 s of downtime$/);

    await world.sets.beginRestore({ set: world.service.app_upgrade!.backup_set });
    await world.pass();
    assert.deepEqual([world.listRunning(), world.data], [['app:1'], '1:later rows']);
  });

  test(`rehearsal: with ${path}, a broken version never starts on the original`, async () => {
    const { world, tried } = await open();
    await upgrade(world, '2-broken');
    await world.pass(200);
    assert.ok(tried.includes('2-broken on 1:copy'));
    assert.deepEqual([world.listRunning(), world.data, listLeftovers(world)], [['app:1'], '1:rows', []]);
    assert.deepEqual(new Set(world.starts), new Set(['1 on 1:rows']));
    const message = world.service.update_status?.message ?? world.revision.message;
    assert.match(message, /the rehearsal has failed: .*"swarm service logs --since 1d shop-rehearsal_app"/);
    assert.notEqual(world.sets.record(COPY).history.at(-1)!.rehearsal!.failed_task, '');
    assert.deepEqual([world.sets.record().status.test_failure, world.sets.record().upgrade_sets], ['', []]);
  });
}

for (const [version, expected] of [
  ['2', 'app:2'],
  ['2-broken', 'app:1'],
] as const)
  test(`rehearsal: of version ${version} ends the same, without a copy, if the leader changes at each step`, async () => {
    const { world } = await open();
    const seen = new Set<string>();
    let change: Promise<void> | undefined;
    world.cluster.store.watch(() => {
      const { phase, rehearsal } = findCopyOperation(world) ?? {};
      const services = [...world.cluster.view.services.byStack(COPY)].length;
      const step = JSON.stringify([world.revision.upgrade_gate, phase, rehearsal, services]);
      if (!change && !seen.has(step)) change = world.stopLeader();
      seen.add(step);
    });
    await world.submit([createAppSpec(version)], { rehearse: true });
    let changes = 0;
    while (world.revision.ended_at === '') {
      await world.cluster.settle(1000);
      if (!change) continue;
      await world.sets.answer(change);
      [change, changes] = [undefined, changes + 1];
      world.startLeader();
    }
    assert.ok(changes >= 8, `${changes} changes`);
    assert.deepEqual([world.listRunning(), listLeftovers(world)], [[expected], []]);
  });

test('rehearsal: the copy gets new secrets, volumes and jobs, but runs no scheduled job', async () => {
  const report = (version: string) =>
    createAppSpec(version, { ...JOB, mounts: [], schedule: '@yearly' }, 'shop_report');
  const { world, tried } = await open([createAppSpec('1'), report('1')]);
  const object = makeSecret({ id: 'key', spec: { name: 'key', data: Buffer.from('new') } });
  await world.cluster.change({ action: 'create', kind: 'secret', object });
  const app = createAppSpec('2', { mounts: [APP, 'shop_index'] });
  const file = { name: 'key', uid: '0', gid: '0', mode: 0o444 };
  app.task_template.container_spec.secrets.push({ secret_id: 'key', secret_name: 'key', file });
  const migrate = createAppSpec('2', { ...JOB, mounts: [] }, 'shop_migrate');
  await world.submit([migrate, app, report('2')], { rehearse: true });
  await world.sets.until(() => tried.length === 3);
  assert.deepEqual(listLeftovers(world).filter((name) => name === `${COPY}_ext-key`).length, 1);
  await world.pass();
  assert.deepEqual(tried.toSorted(), ['1 on 1:rows', '2 on 1:copy', `${COPY}_migrate 2`]);
  assert.deepEqual([world.revision.state, listLeftovers(world)], ['succeeded', []]);
});

test('rehearsal: a copy in which the current version does not run says so', async () => {
  const { world } = await open();
  const start = world.cluster.ends;
  world.cluster.ends = (task) => (task.service_name === APP ? start(task) : 'failed');
  await world.submit([createAppSpec('2')], { rehearse: true });
  await world.sets.until(() => world.revision.state === 'failed');
  assert.match(world.revision.message, /even the current version does not run in the copy/);
  assert.deepEqual([world.listRunning(), listLeftovers(world)], [['app:1'], []]);
});

test('rehearsal: a copy that fails without a folder that the original writes to names that folder', async () => {
  const withFolder = (version: string): ServiceSpec => {
    const spec = createAppSpec(version);
    const { container_spec: container } = spec.task_template;
    container.mounts = [...container.mounts, makeMount({ type: 'bind', source: '/srv/site', target: '/site' })];
    return spec;
  };
  const { world } = await open([withFolder('1')]);
  const start = world.cluster.ends;
  world.cluster.ends = (task) => (task.service_name === APP ? start(task) : 'failed');
  await world.submit([withFolder('2')], { rehearse: true });
  await world.sets.until(() => world.revision.state === 'failed');
  assert.match(world.revision.message, /The copy cannot write to \/srv\/site/);
  assert.doesNotMatch(world.revision.message, /privileges/);
});

test('rehearsal: a stopped stack is not blamed on its current version', async () => {
  const { world } = await open();
  await setStopped(world.cluster.options, { refs: [APP], stopped: true });
  await world.submit([createAppSpec('2')], { rehearse: true });
  await world.sets.until(() => world.revision.state === 'failed');
  assert.match(world.revision.message, /the stack is stopped, so its new version was not tried/);
  assert.deepEqual(listLeftovers(world), []);
});

test('rehearsal: the role deploy rehearses its own stack, and its new version is confined in the copy too', async () => {
  const createSpec = (version: string): ServiceSpec => {
    const spec = createAppSpec(version);
    spec.task_template.networks.push({ target: 'none', aliases: [], driver_opts: {} });
    return spec;
  };
  const { world, tried } = await open([createSpec('1')]);
  const rehearse = (stacks: string[]) =>
    world.submit([createSpec('2')], { rehearse: true }, { id: 'ci', name: 'ci', role: 'deploy', stacks, shared: [] });
  await assert.rejects(rehearse(['blog']), /shop/);
  await rehearse(['shop']);
  await world.sets.until(() => tried.length === 2);
  assert.equal(world.cluster.tasks(`${COPY}_app`).at(-1)?.confinement?.holder, 'ci');
  await world.pass();
  assert.deepEqual([world.listRunning(), listLeftovers(world)], [['app:2'], []]);
});

test('rehearsal: an automatic update tries a broken image once, and then takes the next one', async (t) => {
  const digest = (digit: string): string => `sha256:${digit.repeat(64)}`;
  const [first, broken, next] = [digest('1'), digest('2'), digest('3')];
  const update_config = { parallelism: 1, failure_action: 'rollback' } as const;
  const { world } = await open([
    createAppSpec(`1@${first}`, { ...REHEARSED, auto_update: '* * * * *', update_config }),
  ]);
  world.cluster.ends = ({ spec }) => (spec.container_spec.image.endsWith(broken) ? 'failed' : undefined);
  let newest = broken;
  const registry = { distribution: () => Promise.resolve({ digest: newest, platforms: [] }) };
  const updater = new AutoUpdater({
    previewQuestions: () => Promise.resolve([]),
    ...world.cluster.options,
    registry,
    peekDigest: () => Promise.resolve(undefined),
  });
  updater.start();
  t.after(() => updater.stop());
  const listResults = (): string[] => world.sets.record(COPY).history.map(({ state }) => state);
  await world.pass(120);
  assert.equal(world.listTroubles()[0]?.title, `the update of ${APP} has failed its rehearsal`);
  await world.pass(200);
  assert.deepEqual([listResults(), world.listRunning()], [['failed'], [`app:1@${first}`]]);
  newest = next;
  await world.pass(200);
  assert.deepEqual([listResults(), world.listRunning()], [['failed', 'succeeded'], [`app:1@${next}`]]);
});

const ENDINGS = {
  'the deploy is taken back': (world: UpgradeWorld) => world.submit([createAppSpec('1')]),
  'a user cancels it': (world: UpgradeWorld) => world.sets.api.cancel('shop'),
};
for (const [name, end] of Object.entries(ENDINGS))
  test(`rehearsal: the copy goes if ${name}`, async () => {
    const { world, tried } = await open();
    await world.submit([createAppSpec('2')], { rehearse: true });
    await world.sets.until(() => tried.length === 1);
    await end(world);
    await world.pass();
    assert.equal(world.sets.record(COPY).history.at(-1)!.state, 'cancelled');
    assert.deepEqual([world.listRunning(), listLeftovers(world)], [['app:1'], []]);
  });

test('rehearsal: the plan names it, also for a change that is no upgrade', async () => {
  const { world } = await open();
  const [forUpgrade] = describeUpgradeBackup(world.preview([createAppSpec('2', REHEARSED)])).slice(-1);
  assert.match(forUpgrade!, /first rehearsed on a copy/);
  const changed = [createAppSpec('1', { args: ['--fast'] })];
  assert.equal(world.preview(changed), null);
  assert.match(describeUpgradeBackup(world.preview(changed, { rehearse: true })).join(), /goes to vault.*rehearsed/);
});

test('rehearsal: it is refused where it would not take place', async () => {
  const refused = (why: RegExp) => ({ code: 'REHEARSAL_IMPOSSIBLE', message: why });
  const off = { stack_backup: null, backup_opt_out: { stack: true } };
  const bare = await UpgradeWorld.open([createAppSpec('1', off)]);
  const accepted = { values: ['UPGRADE_WITHOUT_BACKUP'] };
  await assert.rejects(bare.submit([createAppSpec('2', off)], { rehearse: true, accepted }), refused(/are off/));
  await assert.rejects(bare.update(createAppSpec('1', { ...REHEARSED, ...off })), refused(/backups are on/));
  const { world } = await open();
  const skipping = world.submit([createAppSpec('2')], { rehearse: true, skip_backup: true });
  await assert.rejects(skipping, refused(/--no-backup/));
});

test('rehearsal: a constraint that no node meets gets advice that a deploy can follow', async () => {
  const { world } = await open();
  const labelNodes = async (labels: Record<string, string>): Promise<void> => {
    for (const node of [...world.cluster.view.nodes.values()])
      await world.cluster.change({
        action: 'update',
        kind: 'node',
        object: { ...node, spec: { ...node.spec, labels } },
      });
  };
  const deploy = async (version: string, constraints: string[], rehearse: boolean): Promise<void> => {
    const web = createAppSpec('1', { mounts: [] }, 'shop_web');
    web.task_template.placement = makeServiceSpec({
      task_template: { placement: { constraints } },
    }).task_template.placement;
    await world.submit([createAppSpec(version), web], { rehearse });
    await world.sets.until(() => world.revision.ended_at !== '');
  };
  await labelNodes({ zone: 'a' });
  await deploy('1', ['node.labels.zone==a'], false);
  await labelNodes({});
  await deploy('2', ['node.labels.zone==a'], true);
  assert.match(world.revision.message, /zone==a\. Add such a node, or first change the constraint in a deploy/);

  await deploy('1', [], false);
  await deploy('2', [], true);
  assert.deepEqual(world.listRunning(), ['app:2']);
});

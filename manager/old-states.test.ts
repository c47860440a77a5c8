// Tier: promises
/** What the managers of earlier commits have stored opens whole. manager/testdata/README.md describes the fixtures. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../lib/assert.js';
import { FEATURE_LEVEL } from '../lib/version.js';
import type { ClusterApi } from '../model/cluster-api.js';
import { MIGRATIONS } from './cluster/migrations/list.js';
import { judgeImage } from './rules/tasks/image-verdict.js';
import {
  decodeObjects,
  listDifferences,
  listFixtures,
  readFixture,
  type Fixture,
  type StoredObjects,
} from './testing/fixtures.js';
import { until } from './testing/managers.js';
import { OldManager } from './testing/old-manager.js';
import { listSources, OldSwarm } from './testing/old-swarm.js';
import { whole } from './testing/roles.js';
import { bytesOf } from './testing/store.js';
import { localCall, readTimeline } from './testing/timeline.js';

/** Fields that the product no longer has. In these tables, a field stands for the fields within it too. */
const DROPPED = ['tasks.quick_checks', 'tasks.data_switch', 'clusters.spec.defaults', 'nodes.description.tunnels'];
/** What a migration changes on purpose, and what the leader's loops derive for a state that lacks it. */
const MIGRATED = [
  ...DROPPED,
  ...['clusters.feature_level', 'clusters.migrations', 'clusters.spec.on_loss'],
  ...['clusters.spec.network_encryption'],
  ...[
    'clusters.ingress_made',
    'nodes.attachments',
    'nodes.host_paths',
    'service_revisions.new',
    'services.database_mounts',
  ],
  ...['datasets.new', 'services.data_switch', 'services.gives_up_no_data'],
  ...['backup_targets.password_known_to', 'volumes.new', 'volumes.purposes', 'volumes.anonymous.stack'],
  ...['volumes.policy.backup', 'volumes.stacks', 'stack_backups.new'], // default backups
  ...['volumes.secondary', 'stack_backups.secondary'], // the same beside an x-backup
  'stack_follows.spec.interval', // the former default becomes adaptive
];
/** Replicas get copies of a volume of logs. A test below checks that those of uploads still share theirs. */
const UNSHARED = [
  ...['services.shared_volumes', 'services.separate_volumes'],
  ...['volumes.services (press_logs):', 'volumes.policy.shared_by_tasks (press_logs):'],
];
/** What a new leader notes about itself, and while no node answers. */
const UNANSWERED = ['nodes.manager_status', 'nodes.status', 'volumes.operation', 'stack_backups.operation'];
/** What a restore holds or cancels, since the nodes may have gone on after the backup. */
const RESTORED = [
  ...['clusters.recovered_at', 'clusters.unsurveyed_nodes', 'nodes.certificate.role', 'tasks.desired_state'],
  ...['volumes.survey', 'volumes.standby.phase', 'volumes.history'],
];

function assertEqualExcept(fields: readonly string[], { objects }: Fixture, now: StoredObjects): void {
  const isExpected = (line: string): boolean =>
    fields.some((field) => line.startsWith(`${field} `) || line.startsWith(`${field}.`));
  assert.deepEqual(
    listDifferences(objects, now).filter((line) => !isExpected(line)),
    [],
  );
}

/** Returns `actual` without the fields that the API has got since it answered `recorded`. */
function pickRecorded(actual: unknown, recorded: unknown): unknown {
  if (typeof actual !== 'object' || typeof recorded !== 'object' || !actual || !recorded) return actual;
  const pick = (key: string | number): unknown => pickRecorded(Reflect.get(actual, key), Reflect.get(recorded, key));
  if (Array.isArray(actual)) return actual.map((_, index) => pick(index));
  return Object.fromEntries(Object.keys(recorded).map((key) => [key, pick(key)]));
}

async function assertSameAnswers(api: ClusterApi, { answers }: Fixture): Promise<void> {
  const assertSame = (actual: unknown, recorded: unknown): void =>
    assert.deepEqual(pickRecorded(JSON.parse(JSON.stringify(actual)), recorded), recorded);
  for (const { method, request, response } of answers) {
    if (method === 'Timeline') {
      const entries = (response as { entries: unknown[] }[]).flatMap((batch) => batch.entries);
      assertSame((await readTimeline(api.timeline)).slice(0, entries.length), entries);
    } else if (method !== 'ListBackupSets') {
      const name = method.replace(/^./, (first) => first.toLowerCase()) as 'getUsage';
      assertSame(await api[name](whole(name, request), localCall()), response);
    }
  }
}

for (const fixture of listFixtures()) {
  test(`${fixture.commit}: the log and the managers' backup have each object`, async () => {
    await using old = new OldManager(fixture);
    for (const store of [await old.replayLog(), (await old.openBackup()).store])
      assertEqualExcept(DROPPED, fixture, decodeObjects(bytesOf(store)));
  });

  test(`${fixture.commit}: a manager opens the state, answers as before, and takes a change`, async () => {
    await using old = new OldManager(fixture);
    const { api } = await old.start();
    await assertSameAnswers(api, fixture);
    assertEqualExcept([...MIGRATED, ...UNANSWERED], fixture, await old.listObjects());
    await api.createConfig(whole('createConfig', { spec: { name: 'new', data: Buffer.from('text') } }), localCall());
    assert.equal(String((await api.getConfig({ ref: 'new' }, localCall())).spec.data), 'text');
  });

  test(`${fixture.commit}: a manager starts from the managers' backup`, async () => {
    await using old = new OldManager(fixture);
    await old.restoreBackup();
    await old.start();
    assertEqualExcept([...MIGRATED, ...UNANSWERED, ...RESTORED], fixture, await old.listObjects());
  });

  test(`${fixture.commit}: the upgrade replaces no task, and the next task of each finds its data`, async () => {
    await using old = new OldManager(fixture);
    const swarm = await OldSwarm.load(fixture, await old.replayLog());
    const tasks = swarm.wantedTasks;
    await swarm.upgrade();
    const { feature_level, migrations } = must(swarm.view.cluster(), 'the cluster');
    assert.deepEqual([feature_level, migrations], [FEATURE_LEVEL, MIGRATIONS.length]);
    assertEqualExcept([...MIGRATED, ...UNSHARED, 'nodes.description'], fixture, swarm.objects);

    await swarm.addEmptyNode();
    assert.deepEqual(
      swarm.wantedTasks.map(({ id }) => id),
      tasks.map(({ id }) => id),
    );
    for (const task of tasks) {
      const next = must(await swarm.replace(task), `a successor of ${task.service_name}`);
      assert.equal(next.status.state, 'running', `${task.service_name}: ${next.status.err}`);
      assert.deepEqual(next.spec.container_spec, task.spec.container_spec);
      const hasData =
        task.anonymous_volumes.length > 0 ||
        task.spec.container_spec.mounts.some(({ read_only, source }) => !read_only && source !== 'press_logs');
      if (hasData)
        assert.equal(next.node_id, task.node_id, `${task.service_name} has left ${listSources(task).join()}`);
    }
  });
}

test('a78100d7: the standby stays in sync, and the leader takes up the restore of a stack', async () => {
  const fixture = readFixture('a78100d7');
  await using old = new OldManager(fixture);
  const { api } = await old.start();
  const record = async () => (await api.listStackBackups(whole('listStackBackups', {}), localCall())).stacks[0];
  const volumes = async () => (await api.listVolumes(whole('listVolumes', {}), localCall())).volumes;
  // The second attempt waits for the nodes, which never connect.
  const resumed = async () => (await volumes()).filter(({ operation }) => operation?.attempts === 2);
  await until('the leader stages both volumes again', async () => (await resumed()).length === 2);
  assert.equal((await record())?.operation?.phase, 'copying');

  await api.cancelStackOperation({ ref: 'shop' }, localCall());
  await until('the restore has ended', async () => !(await record())?.operation);
  const last = (await record())?.history.at(-1);
  assert.deepEqual([last?.kind, last?.state, await resumed()], ['restore', 'cancelled', []]);
  const changes = listDifferences(fixture.objects, await old.listObjects());
  assert.deepEqual(
    changes.filter((line) => /^volumes\.(node_id|generation|standby\.(phase|clone))/.test(line)),
    [],
  );
});

test('1450aa6c6: the order of images is imported, and guards the upgraded app', async () => {
  await using old = new OldManager(readFixture('1450aa6c6'));
  const swarm = await OldSwarm.load(readFixture('1450aa6c6'), await old.replayLog());
  const { spec } = must(swarm.view.services.byName('wiki_app'), 'the app');
  const judge = () => ['wiki:1.0', 'wiki:2.0'].map((image) => judgeImage(swarm.view, spec, image).order);
  assert.deepEqual(judge(), ['earlier', 'fits']);
  await swarm.upgrade();
  const histories = [...swarm.view.datasets.values()].flatMap(({ image_history: history }) =>
    history ? [[history.service, history.images, history.last_image]] : [],
  );
  assert.deepEqual(histories, [['wiki_app', ['wiki:1.0', 'wiki:2.0'], 'wiki:2.0']]);
  assert.deepEqual(judge(), ['earlier', 'fits']);
});

for (const [service, waits] of [
  ['press_site', false],
  ['press_gallery', true],
  ['crm_db', true],
] as const)
  test(`dbe317dc9: after the upgrade, ${service} ${waits ? 'waits for' : 'leaves'} its lost host`, async () => {
    await using old = new OldManager(readFixture('dbe317dc9'));
    const swarm = await OldSwarm.load(readFixture('dbe317dc9'), await old.replayLog());
    await swarm.upgrade();
    await swarm.addEmptyNode();
    const listTasks = () => swarm.wantedTasks.filter(({ service_name }) => service_name === service);
    const before = listTasks();
    const lost = must(before[0], 'a task').node_id;
    await swarm.setDown(lost);
    await swarm.settle(60_000);
    const elsewhere = listTasks().filter(({ node_id, status }) => node_id !== lost && status.state === 'running');
    assert.equal(elsewhere.length, waits ? 0 : before.length);
  });

for (const commit of ['33a02e38', '292fddee8', '1450aa6c6', 'dbe317dc9'])
  test(`${commit}: a removed stack gets its secret back`, async () => {
    await using old = new OldManager(readFixture(commit));
    const { api } = await old.start();
    const request = { ref: 'blog_key' };
    await assert.rejects(api.getSecret(request, localCall()), { code: 'NOT_FOUND' });
    await api.recoverObjects({ stack: 'blog', revision: 1 }, localCall());
    assert.equal((await api.getSecret(request, localCall())).spec.name, 'blog_key');
  });

for (const [commit, ref] of [
  ['2c51e60d4', 'db'],
  ['1450aa6c6', 'books_db'],
  ['dbe317dc9', 'books_db'],
] as const)
  test(`${commit}: the write records still guard older data`, async () => {
    await using old = new OldManager(readFixture(commit));
    const { api } = await old.start();
    const { version, previous_spec } = await api.getService({ ref }, localCall());
    const update = { ref, version: version.index, spec: previous_spec };
    await assert.rejects(api.updateService(whole('updateService', update), localCall()), {
      code: 'OLDER_DATA',
      message: /from the volume \w*first .* the volume \w*second/,
    });
  });

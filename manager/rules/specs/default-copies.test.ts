/** Replicas that get a copy of a named volume on each node, stored as users' requests are, and placed by the leader. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { runToCompletion } from '../../../lib/slices.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { LAST_RELEASE } from '../../../lib/version.js';
import { listDataAtRisk } from '../../../model/health/data-at-risk.js';
import { CACHE_LABEL } from '../../../model/labels.js';
import { listDoubtKinds } from '../../../model/volume/doubts.js';
import { formatRisks } from '../../../model/warnings/testing/cluster.js';
import { SHARED_CACHES } from '../../cluster/migrations/steps/sharing.js';
import { planRebalanceMoves } from '../../services/rebalance/plan.js';
import { canMoveElsewhere } from '../../services/reboots/services.js';
import { listSharedHostWarnings } from '../../services/requests/shared-host-warnings.js';
import { report } from '../../testing/database-servers.js';
import { buildTestHealth } from '../../testing/health.js';
import { specOf, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { listSplitRisks } from '../datasets/split.js';
import { checkServerReplicas } from '../validate/server-replicas.js';
import { movesStartFirst } from '../volumes/task-order.js';
import { buildServiceCreation, buildServiceUpdate } from './service-writes.js';

const DOCKER = true;
const SPREAD = 'h1 h2 h3';

/** `targets` are the paths by the names of the volumes. */
function app(replicas: number, targets: Record<string, string>, image = 'app:1'): SpecOverrides {
  const mounts = Object.entries(targets).map(([source, target]) => ({ type: 'volume' as const, source, target }));
  return { mode: { replicated: { replicas } }, task_template: { container_spec: { image, mounts } } };
}

/** Returns the questions and warnings about separate copies, which it accepts. */
async function request(c: VolumeCluster, name: string, file: SpecOverrides, isDocker = false): Promise<string> {
  const moment = { view: c.view, now: c.clock.now() };
  const [stored, spec] = [c.view.services.byName(name), specOf(name, file)];
  checkServerReplicas(c.view, spec);
  const docker_services = isDocker ? [name] : [];
  const risks = formatRisks(listSplitRisks(c.view, { specs: [spec], remove_services: [], docker_services }));
  await c.change(
    ...(stored
      ? buildServiceUpdate(moment, stored, spec, {})
      : buildServiceCreation(moment, `${name}-${c.view.index}`, spec, { hasDockerSemantics: isDocker })),
  );
  await c.settle(60_000);
  return risks;
}

const listNodes = (c: VolumeCluster, name = 'web'): string =>
  c.shown(name).replaceAll('running on ', '').split(', ').sort().join(' ');
const listDoubts = (c: VolumeCluster): string[] => [...c.view.volumes.values()].flatMap(listDoubtKinds);

async function setLevel(c: VolumeCluster, feature_level: number): Promise<void> {
  await c.change({ action: 'update', kind: 'cluster', object: { ...c.view.cluster()!, feature_level } });
}

const FREE: [string, (replicas: number) => SpecOverrides, boolean][] = [
  ['logs', (count) => app(count, { data: '/var/log/app' }), false],
  ['sessions', (count) => app(count, { data: '/var/lib/php/sessions' }), false],
  ['a declared cache', (count) => ({ ...app(count, { data: '/data' }), labels: { [CACHE_LABEL]: '/data' } }), false],
  ["Docker's two volumes", (count) => app(count, { data: '/app/uploads', more: '/data' }), DOCKER],
];

for (const [what, file, isDocker] of FREE) {
  test(`copies: replicas with ${what} spread, and leave a lost or drained node at once`, async () => {
    const c = await VolumeCluster.start();
    assert.equal(await request(c, 'web', file(3), isDocker), '');
    assert.equal(listNodes(c), SPREAD);
    assert.ok(canMoveElsewhere(c.view, c.task('web')), 'before a reboot');
    await c.setDown('h1');
    await c.settle(10_000);
    assert.match(listNodes(c), /^h2 h[23] h3$/);
    await c.setSpec('h2', { availability: 'drain' });
    await c.settle(60_000);
    assert.equal(listNodes(c), 'h3 h3 h3');
    assert.deepEqual(listDoubts(c), []);
  });

  test(`copies: a replica with ${what} moves start-first, since its successor gets another copy`, async () => {
    const c = await VolumeCluster.start();
    await request(c, 'web', file(3), isDocker);
    const service = c.view.services.byName('web')!;
    assertEvery([...c.view.tasks.byService(service.id)], (task) => movesStartFirst(task, service, c.view));
  });

  test(`copies: replicas with ${what} scale through one and none without a question or a doubt`, async () => {
    const c = await VolumeCluster.start();
    await request(c, 'web', file(3), isDocker);
    const target = file(1).task_template?.container_spec?.mounts?.[0]?.target ?? '';
    await report(c, 'h1', { service: 'web', volume: 'data', target, start_epoch: 1, change_epoch: 1 });
    for (const count of [9, 3, 1, 3, 0, 3, 0, 1, 3]) {
      assert.equal(await request(c, 'web', file(count)), '', `to ${count}`);
      await c.settle(3600_000);
      assert.deepEqual([listDoubts(c), buildTestHealth(c).troubles], [[], []], `at ${count}`);
      if (count === 3) assert.equal(listNodes(c), SPREAD);
    }
    await c.setDown('h1');
    await request(c, 'web', file(1));
    assert.match(listNodes(c), /^h[23]$/);
  });
}

test('copies: one replica with logs spreads when it is scaled, and one with uploads shares them', async () => {
  for (const isDocker of [false, DOCKER])
    for (const [target, nodes] of [
      ['/app/sessions', SPREAD],
      ['/app/uploads', 'h1 h1 h1'],
    ] as const) {
      const c = await VolumeCluster.start();
      await request(c, 'web', app(1, { data: target }), isDocker);
      await report(c, 'h1', { service: 'web', volume: 'data', target, start_epoch: 1, change_epoch: 1 });
      assert.equal(await request(c, 'web', app(3, { data: target })), '');
      assert.equal(listNodes(c), nodes);
    }
});

test('copies: uploads stay shared when Docker creates their service again, and so does a further volume', async () => {
  const c = await VolumeCluster.start();
  for (const count of [1, 3]) await request(c, 'web', app(count, { data: '/app/uploads' }), DOCKER);
  await c.remove('web');
  await request(c, 'web', app(3, { data: '/app/uploads', more: '/app/avatars', logs: '/logs' }), DOCKER);
  assert.equal(listNodes(c), 'h1 h1 h1');
  assert.deepEqual(c.view.services.byName('web')?.shared_volumes, ['data', 'more']);
});

test("copies: Docker's replicas spread beside a single replica on the same volume, whichever comes first", async () => {
  const c = await VolumeCluster.start();
  await request(c, 'cron', app(1, { data: '/app/assets' }), DOCKER);
  for (const count of [3, 2, 0, 3]) {
    assert.equal(await request(c, 'web', app(count, { data: '/app/assets' }), DOCKER), '');
    await c.settle(3600_000);
    assert.deepEqual(listDoubts(c), []);
  }
  assert.deepEqual([listNodes(c), listNodes(c, 'cron')], [SPREAD, 'h1']);
});

test('copies: the name of a path does not count against a database, another writer or a setting', async () => {
  const refusal = { code: 'VOLUME_HAS_SERVER' };
  const servers = [
    app(2, { data: '/var/lib/postgresql/data' }, 'postgres:17'),
    app(2, { data: '/tmp/kafka-logs' }, 'kafka:4'),
    { ...app(2, { data: '/data' }, 'redis:8'), labels: { [CACHE_LABEL]: '/data' } },
  ];
  for (const db of servers) await assert.rejects(request(await VolumeCluster.start(), 'db', db, DOCKER), refusal);

  const found = await VolumeCluster.start();
  await request(found, 'db', app(1, { data: '/cache' }));
  await report(found, 'h1', { service: 'db', volume: 'data', target: '/cache', start_epoch: 1, database: 'MySQL' });
  await assert.rejects(request(found, 'db', app(2, { data: '/cache' })), refusal);

  const c = await VolumeCluster.start();
  await request(c, 'web', app(1, { data: '/app/uploads' }));
  await request(c, 'worker', app(2, { data: '/tmp/files' }));
  await request(c, 'audit', { ...app(2, { trail: '/logs' }), volumes: [{ source: 'trail', on_loss: 'wait' }] });
  assert.equal(listNodes(c, 'worker'), 'h1 h1');
  assert.match(listNodes(c, 'audit'), /^(h\d) \1$/);
});

test('copies: replicas that have shared are spread by a rebalance, or by a scale up and down', async () => {
  const c = await VolumeCluster.start();
  const web = (count: number): SpecOverrides => ({
    ...app(count, { data: '/app/uploads' }),
    volumes: [{ source: 'data', separate_copies: true }],
  });
  const planMoves = () => runToCompletion(planRebalanceMoves(c.view, [...c.view.services.values()]));
  await request(c, 'web', app(3, { data: '/app/uploads' }));
  assert.equal(planMoves().length, 0);
  await request(c, 'web', web(3));
  assert.equal(planMoves().length, 2);
  for (const count of [9, 3]) await request(c, 'web', web(count));
  assert.equal(listNodes(c), SPREAD);
});

test('copies: where replicas share, the plan that begins it and the status name the path and the key', async () => {
  const c = await VolumeCluster.start();
  const web = (count: number): SpecOverrides => app(count, { data: '/app/uploads', logs: '/var/log/app' });
  const plan = (file: SpecOverrides): string => listSharedHostWarnings(c.view, { specs: [specOf('web', file)] }).join();
  const status = (): string => buildTestHealth(c).notes.find((note) => note.startsWith('web:')) ?? '';
  const text = /^web: all replicas depend on one host, h1, .* the volume data at \/app\/uploads\. .*"x-shared: false"/;
  await request(c, 'web', web(1));
  assert.match(plan(web(3)), text);
  assert.equal(status(), '');
  await request(c, 'web', web(3));
  assert.match(status(), text);
  assert.equal(plan(web(4)), '');
  await request(c, 'web', { ...web(3), volumes: [{ source: 'data', shared_by_tasks: true }] });
  assert.equal(status(), '');
});

test('copies: the status lists what the loss of a host would cost data before what it would cost caches', async () => {
  const c = await VolumeCluster.start();
  await request(c, 'web', app(2, { cache: '/app/cache' }));
  await request(c, 'db', app(1, { db: '/data' }));
  const volumes = listDataAtRisk({ view: c.view }).map(({ volume }) => volume);
  assert.deepEqual(volumes, ['db', 'cache@h1', 'cache@h2']);
});

test('copies: the upgrade frees replicas that only share logs, and restarts no task', async () => {
  const c = await VolumeCluster.start();
  const level = c.view.cluster()!.feature_level;
  await setLevel(c, LAST_RELEASE.level);
  await request(c, 'site', app(3, { logs: '/var/log/app' }));
  await request(c, 'web', app(2, { data: '/app/uploads' }));
  assert.deepEqual([listNodes(c, 'site'), listNodes(c)], ['h1 h1 h1', 'h2 h2']);

  const listTaskIds = (): string[] => [...c.view.tasks.values()].map(({ id, desired_state }) => id + desired_state);
  const tasks = listTaskIds();
  await setLevel(c, level);
  const migrate = () => [...c.view.services.values()].flatMap((each) => SHARED_CACHES.plan.service!(each, c.view));
  await c.change(...migrate());
  await c.settle(3600_000);
  assert.deepEqual([listTaskIds(), migrate(), c.volume('logs').has_data], [tasks, [], true]);

  for (const node of ['h1', 'h2']) await c.setDown(node);
  await c.settle(10_000);
  assert.equal(listNodes(c, 'site'), 'h3 h3 h3');
  assert.doesNotMatch(c.shown('web'), /h3/);
  assert.deepEqual(listDoubts(c), []);
});

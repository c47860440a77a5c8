/** The scheduler, the orchestrator and the plans together. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { checkNoNewerWrites } from '../../../agent/directories/older-data-guard.js';
import { runToCompletion } from '../../../lib/slices.js';
import { CONVERTS_DATA_LABEL, STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { simulateChanges } from '../../services/scheduler/preview.js';
import { app, Shop } from '../../testing/shop.js';
import { specOf } from '../../testing/volume-cluster.js';
import { ANY_DATA_CONSENT, mayContinueWith, mayRollBackTo } from './changes.js';

const ON_PORT = { endpoint_spec: { ports: [{ target_port: 80, published_port: 80, publish_mode: 'host' as const }] } };

test('older data: a volume counts as written until its node has looked at it after the last task', async () => {
  const shop = await Shop.start();
  await shop.run(app('web', 'first'), 'served');
  await shop.run(app('web', 'second'), 'unwritten');
  assert.deepEqual(shop.listRefused([app('web', 'first')]), ['user', 'rollback']);
  await shop.stop('web');
  assert.deepEqual(shop.listRefused([app('web', 'first')]), []);
  await shop.report('second', {}, 'served');
  assert.deepEqual(shop.listRefused([app('web', 'first')]), ['user', 'rollback']);
});

test('older data: what a release has written that was never ready holds only a person', async () => {
  const shop = await Shop.start();
  await shop.run(app('web', 'first'), 'served');
  shop.cluster.ends = () => 'failed';
  await shop.run(app('web', 'second'), 'changed');
  assert.deepEqual(shop.listRefused([app('web', 'first')]), ['user']);
  assert.ok(mayRollBackTo(shop.cluster.view, app('web', 'first')));
});

test('older data: a running Redis counts as written, since it saves when it stops', async () => {
  const shop = await Shop.start();
  const redis = (source: string) => app('store', source, { image: 'redis:7' });
  await shop.run(redis('first'), 'served');
  await shop.run(redis('second'), 'unwritten');
  assert.deepEqual(shop.listRefused([redis('first')]), ['user', 'rollback']);
  await shop.write(redis('first'), ANY_DATA_CONSENT);
  await shop.report('second', { in_use: false }, 'served');
  await shop.cluster.settle(60_000);
  assert.match(shop.cluster.shown('store'), /^running on h\d$/);
});

test('older data: the forecast of a switch that needs consent has its downtime, and a node for its task', async () => {
  const shop = await Shop.start();
  await shop.run(app('web', 'first'), 'served');
  await shop.run(app('web', 'second'), 'served');
  const change = { specs: [app('web', 'first')], remove_services: [] };
  assert.deepEqual(shop.listRefused(change.specs), ['user', 'rollback']);
  const { services, downtimes } = runToCompletion(simulateChanges(shop.moment.view, change, shop.moment.now));
  assert.equal(services[0]?.unplaced_reason, '');
  assert.deepEqual(
    downtimes.map(({ service, action }) => [service, action]),
    [['web', 'update']],
  );
});

test('older data: a path that leads to the same folder through a symbolic link has no older data', async () => {
  for (const [real_path, refused] of [
    ['/srv/data', []],
    ['/srv/other', ['user', 'rollback']],
  ] as const) {
    const shop = await Shop.start();
    const onH1 = (source: string) => app('web', source, { constraints: ['node.id==h1'] });
    shop.hosts.put('files', ['h1:/srv/data']);
    shop.hosts.put('files', ['h1:/srv/current'], { real_path });
    await shop.run(onH1('/srv/data'), 'served');
    await shop.run(onH1('/srv/current'), 'served');
    assert.deepEqual(shop.listRefused([onH1('/srv/data')]), refused);
    if (refused.length > 0) continue;
    await shop.run(onH1('/srv/data'), 'served');
    assert.deepEqual(shop.listRefused([onH1('/srv/current')]), []);
    await shop.write(onH1('/srv/current'));
    await shop.cluster.settle(60_000);
    const task = shop.cluster.task('web');
    checkNoNewerWrites(task, shop.cluster.view.nodes.get('h1')!.description!.write_records);
    assert.deepEqual([task.status.state, task.spec.container_spec.mounts[0]?.source], ['running', '/srv/current']);
  }
});

test('older data: the store refuses a write of a service that lacks its served data, whoever sends it', async () => {
  const shop = await Shop.start();
  await shop.run(app('web', 'first'), 'served');
  await shop.run(app('web', 'second'), 'served');
  const stored = shop.cluster.view.services.byName('web')!;
  const object = { ...stored, spec: app('web', 'first') };
  await assert.rejects(shop.cluster.change({ action: 'update', kind: 'service', object }), { code: 'OLDER_DATA' });
});

test('older data: a service that a release has added is no successor, but one that takes the place of another is', async () => {
  const shop = await Shop.start();
  const [web, worker] = [app('web', 'files'), app('worker', 'cache')];
  await shop.addFile(web);
  await shop.run(web, 'served');
  await shop.addFile(web, worker);
  await shop.run(worker, 'served');
  await shop.cluster.remove('web');
  await shop.report('files', { in_use: false });
  assert.deepEqual(shop.listRefused([web], ['worker']), []);

  const site = app('site', 'uploads', ON_PORT);
  await shop.addFile(site);
  await shop.run(site, 'served');
  assert.deepEqual(shop.listRefused([web], ['site', 'worker']), ['user', 'rollback']);
});

test('older data: after a rename without a removal, only the removal of the later service is refused', async () => {
  const shop = await Shop.start();
  const [db, postgres] = [app('db', 'first'), app('postgres', 'second')];
  await shop.run(db, 'served');
  await shop.write(postgres, { revisionChange: { specs: [postgres], remove_services: [], orphans: ['db'] } });
  await shop.run(postgres, 'served');
  assert.deepEqual(
    [shop.listRefused([db], ['postgres']), shop.listRefused([postgres], ['db'])],
    [['user', 'rollback'], []],
  );
});

test('older data: the nodes remember a rename for managers that have lost it', async () => {
  const shop = await Shop.start();
  await shop.run(app('db', 'first'), 'served');
  await shop.cluster.remove('db');
  await shop.report('first', { in_use: false });
  await shop.run(app('postgres', 'second'), 'served');
  await shop.cluster.remove('postgres');
  assert.deepEqual(shop.listRefused([app('db', 'first')]), ['user', 'rollback']);
});

test('older data: a task waits if restored managers have lost a mount beside its volume', async () => {
  const shop = await Shop.start();
  const before = app('web', 'rows', { labels: {} });
  const after = structuredClone(before);
  const { mounts } = after.task_template.container_spec;
  mounts.push({ ...mounts[0]!, source: 'files', target: '/uploads' });
  await shop.run(before, 'served');
  const { spec, data_epoch, gives_up_no_data } = shop.cluster.view.services.byName('web')!;
  await shop.run(after, 'served');
  const stored = shop.cluster.view.services.byName('web')!;
  const spec_version = { index: stored.spec_version.index + 1 };
  const object = { ...stored, spec, spec_version, previous_spec: null, data_epoch, gives_up_no_data };
  // A restore replaces the state without a check.
  await shop.cluster.options.store.update(() => [{ action: 'update', kind: 'service', object }], { isMigration: true });
  await shop.cluster.settle(60_000);
  assert.equal(shop.cluster.task('web').status.reason_code, 'older_data');
  assert.match(shop.plan(before), /has since used the volume files .* mount the volume files at \/uploads\./);
  assert.deepEqual(shop.listRefused([after]), []);

  await shop.write(before, ANY_DATA_CONSENT);
  await shop.cluster.settle(60_000);
  assert.match(shop.cluster.shown('web'), /^running on h\d$/);
});

test('older data: a host folder that was moved to another node is another directory, unless it is shared', async () => {
  for (const shared of [false, true]) {
    const shop = await Shop.start();
    const on = (node: string) => app('db', '/srv/db', { constraints: [`node.hostname==${node}`] });
    shop.hosts.put('files', ['h1:/srv/db', 'h2:/srv/db'], { shared });
    await shop.run(on('h1'), 'served');
    assert.deepEqual([shop.listRefused([on('h2')]), shop.plan(on('h2'))], [[], '']);
    await shop.run(on('h2'), 'served');
    assert.deepEqual(shop.listRefused([on('h1')]), shared ? [] : ['user', 'rollback']);
    assert.deepEqual(shop.listRefused([app('db', '/srv/db')]), []);
  }
});

test('older data: a folder that was empty when its task started counts, and so does a task on a node that is down', async () => {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/srv/first']);
  shop.hosts.put('empty', ['h1:/srv/second']);
  await shop.run(app('web', '/srv/first'), 'served');
  await shop.run(app('web', '/srv/second'), 'served');
  await shop.report('/srv/second', { in_use: false });
  assert.deepEqual(shop.listRefused([app('web', '/srv/first')]), ['user', 'rollback']);

  const other = await Shop.start();
  await other.run(app('db', 'first'), 'served');
  await other.cluster.remove('db');
  await other.run(app('postgres', 'second'), 'served');
  await other.report('first', { in_use: false });
  await other.cluster.setDown(other.cluster.task('postgres').node_id);
  assert.deepEqual(other.listRefused([app('db', 'first')], ['postgres']), ['user', 'rollback']);
});

test('older data: a version that resumes a paused switch has a later epoch than the tasks that went on meanwhile', async () => {
  const shop = await Shop.start();
  const { cluster } = shop;
  await shop.run(app('web', 'first'), 'served');
  // After a failed app upgrade, the earlier version would not go on.
  const labels = { [CONVERTS_DATA_LABEL]: 'false' };
  cluster.ends = ({ spec }) => (spec.container_spec.image === 'app:broken' ? 'failed' : undefined);
  await shop.write(app('web', 'second', { image: 'app:broken', labels }));
  await cluster.settle(60_000);
  const earlier = cluster.task('web');
  assert.equal(earlier.spec.container_spec.mounts[0]?.source, 'first');
  await shop.report('first', { start_epoch: earlier.data_epoch }, 'served');
  await shop.run(app('web', 'second'), 'served');
  assert.deepEqual(shop.listRefused([app('web', 'first')]), ['user', 'rollback']);
});

function site(host: string, { dependsOn = [] as string[], image = 'site:1' } = {}): ServiceSpec {
  return specOf('site', {
    labels: { [STACK_LABEL]: 'shop' },
    depends_on: dependsOn.map((service) => ({ service, required: true })),
    task_template: { container_spec: { image, env: [`DATABASE_HOST=${host}`] } },
  });
}

/** The site has moved from `db` to `mydb`, and both run. */
async function moveSite(from: ServiceSpec, to: ServiceSpec, { fails = false } = {}): Promise<Shop> {
  const shop = await Shop.start();
  await shop.run(app('db', 'first'), 'served');
  await shop.write(from);
  await shop.run(app('mydb', 'second'), 'served');
  if (fails) shop.cluster.ends = () => 'failed';
  await shop.write(to);
  await shop.cluster.settle(60_000);
  return shop;
}

test('older database: calling it again needs consent, however the service names it', async () => {
  const moves = [
    [site('db'), site('mydb')],
    [site('db', { dependsOn: ['db'] }), site('mydb', { dependsOn: ['db'] })],
    [site('', { dependsOn: ['db'] }), site('', { dependsOn: ['mydb'], image: 'site:2' })],
  ] as const;
  for (const [from, to] of moves) {
    const shop = await moveSite(from, to);
    const message = /^site would get older data from the volume first of db, .* the volume second of mydb/;
    assert.match(shop.plan(from), message);
    await assert.rejects(shop.write(from), { code: 'OLDER_DATA', message });
    await shop.write(from, ANY_DATA_CONSENT);
    await assert.rejects(shop.write(to), { code: 'OLDER_DATA' }, 'the writes since the return count too');
  }
});

test('older database: only a release that was never ready returns to it without a person', async () => {
  for (const fails of [true, false]) {
    const shop = await moveSite(site('db'), site('mydb'), { fails });
    const { view } = shop.cluster;
    assert.deepEqual(shop.listRefused([site('db')]), fails ? ['user'] : ['user', 'rollback']);
    assert.equal(mayRollBackTo(view, site('db')), fails);
    assert.equal(mayContinueWith(view, view.services.byName('site')!, site('db')), fails);
  }
});

test('older database: the removal of the later one is no consent', async () => {
  const shop = await moveSite(site('db'), site('mydb'));
  assert.deepEqual(shop.listRefused([site('db')], ['mydb']), ['user', 'rollback']);
  await shop.addFile(app('mydb', 'second'), site('mydb'));
  await shop.cluster.remove('mydb');
  await assert.rejects(shop.write(site('db')), { code: 'OLDER_DATA' });
});

test('older database: a change that leaves no writes behind needs no consent', async () => {
  const shop = await moveSite(site('db'), site('mydb'));
  await shop.run(app('third', 'third'), 'served');
  assert.deepEqual(shop.listRefused([site('third')]), [], 'a database that it has never called');
  assert.deepEqual(shop.listRefused([site('mydb', { dependsOn: ['db'], image: 'site:2' })]), [], 'both');
  assert.deepEqual(shop.listRefused([site('db'), app('db', 'second')], ['mydb']), ['rollback'], 'the data comes along');
});

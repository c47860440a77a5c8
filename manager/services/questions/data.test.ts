/** The questions about data, asked of a store whose loops have placed the tasks and recorded their volumes. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import { makeNetwork, makeNode, makeStackRevision, makeVolume } from '../../../proto/objects.js';
import { ask } from '../../testing/questions.js';
import { specOf, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';

async function start(byService: Record<string, SpecOverrides> = {}): Promise<VolumeCluster> {
  const cluster = await VolumeCluster.start();
  await cluster.deployAll(byService);
  await cluster.settle(60_000);
  return cluster;
}

const running = (container_spec: ContainerSpecInput, more: SpecOverrides = {}): SpecOverrides => ({
  task_template: { container_spec },
  ...more,
});

test('written anonymous volumes: a mount that takes their path asks, unless they are caches', async () => {
  const written: AnonymousVolume = {
    ...{ name: 'abc', node_id: 'h1', service: 'db', slot: 'db.1', target: '/data', kept_until: '' },
    ...{ is_written: true, written_bytes: 2048 },
  };
  const update = async (old: ContainerSpecInput, next: SpecOverrides, volume = written): Promise<string> => {
    const cluster = await start({ db: running(old) });
    return ask(cluster, { db: next }, { anonymous: [volume] });
  };
  const app = { image: 'app:1' };
  const mounted = { ...app, mounts: [{ type: 'volume', source: 'shop_data', target: '/data' } as const] };
  assert.match(await update(app, running(mounted)), /^ANONYMOUS_DATA db: .* data \(2 ?KiB\) .* stays on h1 for 7 days/);
  assert.match(await update(app, running(mounted)), /"swarm volume cp h1:abc h1:shop_data"$/);
  assert.equal(await update(app, running(mounted), { ...written, is_written: false }), '');
  assert.equal(await update(app, running(mounted, { labels: { 'swarm.cache-volumes': '/data' } })), '');
  assert.equal(await update(app, { task_template: { container_spec: app, force_update: 1 } }), '');
});

const inStack = (stack: string, source = `${stack}_data`, read_only = false): SpecOverrides => {
  const labels = { [STACK_LABEL]: stack };
  const mounts = [{ type: 'volume', source, target: '/data', read_only, volume_options: { labels } } as const];
  return running({ image: 'app:1', mounts }, { labels });
};

function addRevision(cluster: VolumeCluster, stack: string, others: string[] = []): Promise<void> {
  const services = ['db', ...others].map((key) => specOf(`${stack}_${key}`));
  const object = makeStackRevision({ id: `${stack}.1`, stack, number: 1, state: 'succeeded', services });
  return cluster.change({ action: 'create', kind: 'stack_revision', object });
}

async function startWithRemovedStack(stack: string, others: string[] = []): Promise<VolumeCluster> {
  const cluster = await start({ [`${stack}_db`]: inStack(stack) });
  await addRevision(cluster, stack, others);
  await cluster.remove(`${stack}_db`);
  await cluster.settle(60_000);
  return cluster;
}

test("a deploy asks before a new service continues another one without that one's anonymous volume", async () => {
  const labels = { [STACK_LABEL]: 'shop' };
  const [plain, named] = [running({ image: 'app:1' }, { labels }), inStack('shop')];
  const cluster = await start({ shop_web: plain });
  const addFile = (byService: Record<string, SpecOverrides>): Promise<void> => {
    const number = cluster.view.stackRevisions.byStack('shop').length + 1;
    const services = Object.entries(byService).map(([name, overrides]) => specOf(name, overrides));
    const object = makeStackRevision({ id: `shop.${number}`, stack: 'shop', number, state: 'succeeded', services });
    return cluster.change({ action: 'create', kind: 'stack_revision', object });
  };
  await addFile({ shop_web: plain });
  const task = cluster.task('shop_web');
  const status = { ...task.status, written_anonymous_volumes: [{ name: 'a'.repeat(64), target: '/data' }] };
  await cluster.change({ action: 'update', kind: 'task', object: { ...task, status } });
  const deploy = (byService: Record<string, SpecOverrides>) => ask(cluster, byService, { stack: 'shop' });

  const question = /^ANONYMOUS_DATA shop_\w+: .* anonymous volume at \/data, which stays on h1/;
  assert.match(await deploy({ shop_site: named }), question);
  assert.match(await deploy({ shop_site: plain }), question);
  assert.equal(await deploy({ shop_web: plain, shop_site: named }), '');
  assert.equal(await deploy({ shop_other: running({ image: 'other:1' }, { labels }) }), '');
  await cluster.remove('shop_web');
  assert.match(await deploy({ shop_site: plain }), question);
  assert.match(await deploy({ shop_web: named }), question);
  assert.equal(await deploy({ shop_web: plain }), '');
  await addFile({ shop_site: named });
  assert.equal(await deploy({ shop_site: named }), '');
});

test('a removed stack that returns under another name asks, but not a preview or another project', async () => {
  const deploy = (cluster: VolumeCluster, stack: string, existing: string[] = []): Promise<string> =>
    ask(cluster, { [`${stack}_db`]: inStack(stack) }, { stack, existing });
  const shop = await startWithRemovedStack('shop');
  assert.match(
    await deploy(shop, 'store'),
    /^EMPTY_DATA .* former stack shop is in shop_data on h1\. .*"name: shop_data"/,
  );
  assert.equal(await deploy(shop, 'store', ['store_data']), '');
  assert.equal(await deploy(shop, 'shop'), '');
  assert.equal(await ask(shop, { store_db: inStack('store', 'shop_data') }, { stack: 'store' }), '', 'as advised');
  assert.equal(await deploy(await startWithRemovedStack('blog', ['wordpress']), 'wiki'), '');
  assert.equal(await deploy(await startWithRemovedStack('pr-7'), 'pr-12'), '');
  await shop.deploy('shop_web', running({ image: 'app:1' }, { labels: { [STACK_LABEL]: 'shop' } }));
  assert.equal(await deploy(shop, 'store'), '', 'that stack runs, and has only lost a service');
  const besideProduction = await startWithRemovedStack('new-basket');
  await besideProduction.deploy('shop_db', inStack('shop'));
  await addRevision(besideProduction, 'shop');
  await besideProduction.settle(60_000);
  assert.equal(await deploy(besideProduction, 'dark-mode'), '');
});

test('a first deploy asks if its backup target has the sets of another cluster', async () => {
  const findings = { earlier_backups: 'vault has backups' };
  const { sources } = makeStackRevision({ sources: { findings } });
  const deploy = (cluster: VolumeCluster) =>
    ask(cluster, { shop_db: inStack('shop') }, { stack: 'shop', sources: sources! });
  assert.equal(await deploy(await start()), 'EMPTY_DATA vault has backups');
  assert.equal(await deploy(await startWithRemovedStack('shop')), '');
});

test("a stack asks before its own volume is another stack's, but not as a reader", async () => {
  const cluster = await start({ shop_app: inStack('shop', 'shop_db_data') });
  const deploy = (stack: string, overrides: SpecOverrides) => ask(cluster, { [`${stack}_app`]: overrides }, { stack });
  const question = /^FOREIGN_DATA volume shop_db_data belongs to the stack shop, which has created it/;
  assert.match(await deploy('shop_db', inStack('shop_db')), question);
  assert.match(await deploy('staging', inStack('staging', 'shop_db_data')), question);
  assert.equal(await deploy('backup', inStack('backup', 'shop_db_data', true)), '');
  assert.equal(await deploy('tools', { labels: { [STACK_LABEL]: 'tools' }, mounts: ['shop_db_data'] }), '', 'external');
  await cluster.deploy('staging_app', inStack('staging', 'shop_db_data'));
  assert.equal(await deploy('staging', inStack('staging', 'shop_db_data')), '');
});

test("a stack asks before a new service gets another stack's anonymous volume by its name", async () => {
  const cluster = await start();
  const anonymous = { service: 'shop_eu_db', stack: 'shop_eu', slot: 1, target: '/data' };
  const object = makeVolume({ id: 'a', name: 'a', node_id: 'h1', generation: 1, has_data: true, anonymous });
  await cluster.change({ action: 'create', kind: 'volume', object });
  const deploy = (stack: string) =>
    ask(cluster, { shop_eu_db: { labels: { [STACK_LABEL]: stack }, mounts: [] } }, { stack });
  assert.match(await deploy('shop'), /^FOREIGN_DATA service shop_eu_db gets an anonymous volume of the stack shop_eu/);
  assert.equal(await deploy('shop_eu'), '');
});

test('separate copies are no consent to split a database that its node has found, whatever the image', async () => {
  const db = (replicas: number): SpecOverrides => ({
    mode: { replicated: { replicas } },
    task_template: {
      container_spec: { image: 'own:1', mounts: [{ type: 'volume', source: 'data', target: '/state' }] },
    },
    volumes: [{ source: 'data', separate_copies: true }],
  });
  const cluster = await start({ db: db(1) });
  const askAfterReport = async (database: string): Promise<string> => {
    const node = cluster.view.nodes.get('h1')!;
    const write_records = [
      { service: 'db', volume: 'data', target: '/state', start_epoch: 1, change_epoch: 1, database },
    ];
    const object = makeNode({ ...node, description: { ...node.description, write_records } });
    await cluster.change({ action: 'update', kind: 'node', object });
    return ask(cluster, { db: db(2) });
  };
  assert.equal(await askAfterReport(''), '');
  assert.match(await askAfterReport('PostgreSQL'), /^SPLIT_DATA db: replicas on other nodes get a separate copy/);
});

test('replicas ask before they split or leave a volume that has been written to', async () => {
  const two = { mode: { replicated: { replicas: 2 } } };
  const uploads = (more: SpecOverrides = {}, constraints: string[] = []): SpecOverrides => {
    const mounts = [{ type: 'volume', source: 'data', target: '/app/uploads' } as const];
    return { task_template: { container_spec: { image: 'app:1', mounts }, placement: { constraints } }, ...more };
  };
  const cluster = await start({ web: uploads() });
  assert.equal(await ask(cluster, { web: uploads(two) }), '');
  const node = cluster.view.nodes.get('h1')!;
  const write_records = [{ service: 'web', volume: 'data', target: '/app/uploads', start_epoch: 1, change_epoch: 1 }];
  const object = makeNode({ ...node, description: { ...node.description, write_records } });
  await cluster.change({ action: 'update', kind: 'node', object });
  assert.equal(await ask(cluster, { web: uploads(two) }), '');
  const copies = uploads({ ...two, volumes: [{ source: 'data', separate_copies: true }] });
  assert.match(await ask(cluster, { web: copies }), /^SPLIT_DATA web: replicas on other nodes get a separate copy/);
  for (const policy of [{ shared_by_tasks: true }, { on_loss: 'empty' }] as const)
    assert.equal(await ask(cluster, { web: uploads({ ...two, volumes: [{ source: 'data', ...policy }] }) }), '');
  const pinned = uploads(two, ['node.hostname==h1']);
  assert.equal(await ask(cluster, { web: pinned }), '');
  await cluster.deploy('web', pinned);
  assert.match(await ask(cluster, { web: uploads(two, ['node.hostname==h2']) }), /^EMPTY_DATA .* replicas start empty/);
  assert.equal(
    await ask(cluster, { web: uploads({ mode: { replicated: { replicas: 3 } } }, ['node.hostname==h1']) }),
    '',
  );
});

test('driver options that are taken away stay in force on nodes that have the volume', async () => {
  const volume_options = { driver_config: { options: { device: ':/data' } } };
  const db = running({ image: 'app:1', mounts: [{ type: 'volume', source: 'data', target: '/0', volume_options }] });
  const cluster = await start({ db });
  assert.match(await ask(cluster, { db: {} }), /^SPLIT_DATA .* keep its driver options/);
  assert.equal(await ask(cluster, { db }), '');
  const wasLocal = await start({ db: {} });
  await wasLocal.deploy('db', db);
  assert.equal(await ask(wasLocal, { db: {} }), '');
});

test('another major version of PostgreSQL asks, and the rollback from it does not', async () => {
  const mounts = [{ type: 'volume', source: 'db', target: '/var/lib/postgresql/data' } as const];
  const cluster = await start({ db: running({ image: 'postgres:15', mounts }) });
  const db = running({ image: 'postgres:16', mounts });
  assert.match(await ask(cluster, { db }), /^INCOMPATIBLE_DATA db: PostgreSQL 16 cannot read data that version 15/m);
  assert.doesNotMatch(await ask(cluster, { db }, { isRollback: true }), /INCOMPATIBLE_DATA/);
});

test('Keycloak: a minor upgrade that overlaps asks, until its advice is taken', async () => {
  const upgrade = async (old: ContainerSpecInput, image: string, settings: SpecOverrides): Promise<string> =>
    ask(await start({ auth: running(old, settings) }), { auth: running({ ...old, image }, settings) });
  const name = 'quay.io/keycloak/keycloak';
  const official = { image: `${name}:26.1.0@sha256:a` };
  const startFirst = { update_config: { order: 'start_first' } } as const;
  assert.match(await upgrade(official, `${name}:26.2`, startFirst), /^INCOMPATIBLE_DATA .* order stop-first$/);
  assert.equal(await upgrade(official, `${name}:26.1.4`, startFirst), '');
  assert.equal(await upgrade(official, `${name}:26.2`, {}), '');
  const pair = { mode: { replicated: { replicas: 2 } } };
  assert.match(await upgrade(official, `${name}:26.2`, pair), /Use the update parallelism 0$/);
  assert.equal(await upgrade(official, `${name}:26.2`, { ...pair, update_config: { parallelism: 0 } }), '');
  const rebuild = (container: ContainerSpecInput) => upgrade({ image: 'auth:1', ...container }, 'auth:2', startFirst);
  for (const container of [{ args: ['start', '--optimized'] }, { env: ['KC_DB_URL=jdbc:postgresql://db/auth'] }])
    assert.match(await rebuild(container), /Keycloak does not support/);
  for (const container of [{}, { args: ['start'] }, { env: ['KC_DB=postgres'], args: ['npm', 'start'] }])
    assert.equal(await rebuild(container), '');
});

test('a name that a service calls asks when a second stack takes it, and not again for a third', async () => {
  const member = (stack: string, alias: string, env: string[] = []): SpecOverrides => ({
    labels: { [STACK_LABEL]: stack },
    task_template: { container_spec: { image: 'app:1', env }, networks: [{ target: 'proxy', aliases: [alias] }] },
  });
  const edge = member('edge', 'nginx', ['UPSTREAM=http://app/']);
  const cluster = await start();
  await cluster.change({
    action: 'create',
    kind: 'network',
    object: makeNetwork({ id: 'proxy', spec: { name: 'proxy' } }),
  });
  await cluster.deploy('shop_app', member('shop', 'app'));
  assert.equal(await ask(cluster, { staging_app: member('staging', 'app') }), '');
  await cluster.deploy('edge_nginx', edge);
  assert.match(
    await ask(cluster, { staging_app: member('staging', 'app') }),
    /^AMBIGUOUS_NAME .* "app" \(shop_app, staging_app\) becomes ambiguous for a service of another stack/,
  );
  await cluster.deploy('staging_app', member('staging', 'app'));
  assert.equal(await ask(cluster, { pr_app: member('pr', 'app') }), '');
  assert.match(await ask(cluster, { edge_other: edge }), /ambiguous for edge_other/);
});

/** Replicas that would get separate copies of a directory, or serve two directories at once. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SHARED_PATHS_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { formatRisks } from '../../../model/warnings/testing/cluster.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { on, server } from '../../testing/database-servers.js';
import { app, Shop } from '../../testing/shop.js';
import { specOf, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { listSplitRisks } from './split.js';

const replicas = (count: number): SpecOverrides => ({ mode: { replicated: { replicas: count } } });
const TWO = replicas(2);
/** A port of the host leaves room for one replica on each node. */
const SPREAD: SpecOverrides = {
  ...TWO,
  endpoint_spec: { ports: [{ target_port: 80, published_port: 80, publish_mode: 'host' }] },
};
const FOLDER = '/srv/db';

async function serve(spec: ServiceSpec): Promise<Shop> {
  const shop = await Shop.start();
  shop.hosts.put('files', [`h1:${FOLDER}`, `h2:${FOLDER}`, `h3:${FOLDER}`]);
  await shop.addFile(spec);
  await shop.run(spec, 'served');
  return shop;
}

const plan = ({ cluster }: Shop, spec: ServiceSpec, remove_services: string[] = []): string =>
  formatRisks(listSplitRisks(cluster.view, { specs: [spec], remove_services }));

for (const source of [FOLDER, 'data']) {
  test(`split: replicas ask before they get copies of ${source}, whatever the service's name`, async () => {
    const shop = await serve(app('db', source));
    const question = /^SPLIT_DATA \w+: replicas on other nodes get a separate copy of .*, without the data on h1\./;
    assert.match(plan(shop, app('db', source, SPREAD)), question);
    assert.match(plan(shop, app('renamed', source, SPREAD), ['db']), question);
    assert.match(plan(shop, app('beside', source, SPREAD)), question);
    assert.equal(plan(shop, app('renamed', source, { ...SPREAD, ...on('h1') }), ['db']), '');
    await shop.write(app('db', source, replicas(0)));
    assert.match(plan(shop, app('db', source, SPREAD)), question);
    await shop.cluster.remove('db');
    assert.match(plan(shop, app('db', source, SPREAD)), question);
    assert.match(plan(shop, app('renamed', source, SPREAD)), question);
  });

  test(`split: replicas that have copies of ${source} ask nothing, also under another name`, async () => {
    const shop = await serve(app('db', source, SPREAD));
    assert.equal(plan(shop, app('db', source, SPREAD)), '');
    assert.equal(plan(shop, app('db', source, { ...SPREAD, ...replicas(3) })), '');
    assert.equal(plan(shop, app('renamed', source, SPREAD), ['db']), '');
    await shop.cluster.remove('db');
    assert.equal(plan(shop, app('db', source, SPREAD)), '');
  });

  test(`split: replicas ask before they lose or change the constraint that keeps them with ${source}`, async () => {
    const copies = { ...TWO, volumes: source === FOLDER ? [] : [{ source, separate_copies: true }] };
    const shop = await serve(app('db', source, { ...copies, ...on('h1') }));
    const left = /^EMPTY_DATA \w+: the data of its .* is on h1, where it cannot run/;
    assert.match(plan(shop, app('db', source, { ...copies, ...on('h2') })), left);
    assert.match(plan(shop, app('renamed', source, { ...copies, ...on('h2') }), ['db']), left);
    assert.match(plan(shop, app('db', source, copies)), source === FOLDER ? /^SPLIT_DATA .*hostname==h1/ : /^$/);
  });
}

test('split: a drained node counts, and a folder that all nodes share does not', async () => {
  const shop = await serve(app('db', FOLDER));
  for (const node of ['h2', 'h3']) await shop.cluster.setSpec(node, { availability: 'drain' });
  assert.match(plan(shop, app('db', FOLDER, TWO)), /^SPLIT_DATA/);
  const labels = { [STACK_LABEL]: 'shop', [SHARED_PATHS_LABEL]: '/srv' };
  assert.equal(plan(shop, app('db', FOLDER, { ...TWO, labels })), '');
});

test('split: without data, a database asks, and another program is warned unless its file wants copies', async () => {
  const shop = await Shop.start();
  const wanted = { volumes: [{ source: 'data', separate_copies: true }] };
  for (const source of [FOLDER, 'data']) {
    assert.match(plan(shop, specOf('db', server(source, SPREAD))), /^SPLIT_DATA .* PostgreSQL servers cannot share/);
    assert.match(plan(shop, app('web', source, SPREAD)), /^web: its tasks write to .* each node has its own copy/);
    assert.equal(plan(shop, app('web', source, { mode: { global: {} } })), '');
  }
  assert.equal(plan(shop, specOf('db', server('data', { ...SPREAD, ...wanted }))), '');
  for (const path of ['/', '/var/run/docker.sock', '/srv/app.sock', '/dev/', '/tmp/x', '/etc/localtime', '/proc'])
    assert.equal(plan(shop, app('web', path, TWO)), '', path);
});

const listServed = (cluster: VolumeCluster): string[] =>
  cluster
    .tasks('web')
    .filter(({ status }) => status.state === 'running')
    .map(({ spec }) => spec.container_spec.mounts[0]?.source ?? '')
    .sort();

for (const order of ['stop_first', 'start_first'] as const) {
  const onVolume = (source: string, policy: object): SpecOverrides => ({
    ...replicas(3),
    update_config: { parallelism: 1, order, delay: 60e9 },
    mounts: [source],
    volumes: [{ source, ...policy }],
  });

  test(`split: under ${order}, no replica stays on a volume once another one serves its successor`, async () => {
    const cluster = await VolumeCluster.start();
    await cluster.deploy('web', onVolume('old', { shared_by_tasks: true }));
    await cluster.settle(60_000);
    cluster.starts = () => false;
    await cluster.deploy('web', onVolume('new', { shared_by_tasks: true }));
    assert.ok(listServed(cluster).length >= 2);
    cluster.starts = () => true;
    await cluster.settle();
    assert.deepEqual(listServed(cluster), ['new', 'new', 'new']);
  });

  test(`split: under ${order}, no replica stays without a volume with which another one serves`, async () => {
    const cluster = await VolumeCluster.start();
    const web = onVolume('old', { shared_by_tasks: true });
    await cluster.deploy('web', web);
    await cluster.settle(60_000);
    const volumes = ['uploads', 'old'].map((source) => ({ source, shared_by_tasks: true }));
    const mounts = [
      { type: 'volume', source: 'uploads', target: '/0/uploads' },
      { type: 'volume', source: 'old', target: '/0' },
    ] as const;
    const task_template = { container_spec: { image: 'app:1', mounts: [...mounts] } };
    await cluster.deploy('web', { ...web, volumes, task_template });
    assert.deepEqual(listServed(cluster), ['uploads', 'uploads', 'uploads']);
  });

  test(`split: under ${order}, replicas with their own copies get another volume one by one`, async () => {
    const cluster = await VolumeCluster.start();
    await cluster.deploy('web', onVolume('old', { separate_copies: true }));
    await cluster.settle(60_000);
    await cluster.deploy('web', onVolume('new', { separate_copies: true }));
    assert.deepEqual(listServed(cluster).slice(0, 3), ['new', 'old', 'old']);
  });
}

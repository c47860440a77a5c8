/** Which changes are a return to older data, whatever the directories are called and wherever they are mounted. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { Shop } from '../../testing/shop.js';
import { specOf } from '../../testing/volume-cluster.js';
import { findDataRisks, mayRollBackTo } from './changes.js';

/** A mount is "VOLUME:TARGET", perhaps with ":ro" or ":DEVICE". */
function service(name: string, lines: string, container: ContainerSpecInput = {}): ServiceSpec {
  const mounts = lines.split(' ').map((line) => {
    const [source = '', target = '', option = ''] = line.split(':');
    const driver_config = { name: 'local', options: { type: 'none', o: 'bind', device: option } };
    const volume_options = option.startsWith('/') ? { driver_config } : null;
    return { type: 'volume' as const, source, target, read_only: option === 'ro', volume_options };
  });
  const container_spec = { image: 'app:1', mounts, ...container };
  const placement = { constraints: ['node.id==h1'] };
  return specOf(name, { labels: { [STACK_LABEL]: 'shop' }, task_template: { container_spec, placement } });
}

const db = (lines: string, container?: ContainerSpecInput): ServiceSpec => service('db', lines, container);

async function serve(...history: ServiceSpec[]): Promise<Shop> {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/small', 'h1:/large']);
  for (const spec of history) await shop.run(spec, 'served');
  return shop;
}

const isOlder = (shop: Shop, spec: ServiceSpec): boolean => shop.listRefused([spec]).includes('user');

test('returns: another target, or another writer of the older volume, does not hide one', async () => {
  const shop = await serve(db('old:/db'), db('new:/db'));
  assert.ok(isOlder(shop, db('old:/db/data')));
  await shop.run(service('sidecar', 'old:/db', { image: 'tool:1' }), 'served');
  assert.ok(isOlder(shop, db('old:/db')));
  assert.ok(isOlder(await serve(db('old:/db'), db('new:/elsewhere')), db('old:/db')));
});

test('returns: the newer volume at another target is not where the program looks for it', async () => {
  const shop = await serve(db('old:/db'), db('new:/db'));
  assert.deepEqual(shop.listRefused([db('old:/db new:/import')]), ['user', 'rollback']);
  assert.equal(shop.plan(db('old:/import new:/db')), '');
});

test('returns: a new volume, a reader and a volume that was used together with the older one are none', async () => {
  const shop = await serve(db('old:/db'), db('new:/db'));
  assert.deepEqual([isOlder(shop, db('third:/db')), isOlder(shop, db('old:/db:ro'))], [false, false]);
  assert.ok(!isOlder(await serve(db('old:/db added:/added')), db('old:/db')));
});

test("returns: another service's volume may be added", async () => {
  const shop = await serve(service('import', 'old:/db'), db('new:/db logs:/var/log/app'));
  await shop.stop('import');
  assert.deepEqual(shop.listRefused([db('old:/import new:/db')], ['import']), []);
});

test('returns: a directory is its device and its data folder, and not its name', async () => {
  assert.ok(isOlder(await serve(db('small:/db:/small'), db('large:/db:/large')), db('again:/db:/small')));
  assert.ok(!isOlder(await serve(db('pg:/db:/small'), db('renamed:/db:/small')), db('pg:/db:/small')));

  const target = '/var/lib/postgresql/data';
  const postgres = (...env: string[]): ServiceSpec => db(`pg:${target}`, { image: 'postgres:16', env });
  const shop = await serve(postgres(), postgres(`PGDATA=${target}/v2`));
  assert.deepEqual([isOlder(shop, postgres()), isOlder(shop, postgres(`PGDATA=${target}/v2/`))], [true, false]);
  const tool = service('dump', `pg:${target}`, { image: 'postgres:16', args: ['sleep', '1000'] });
  assert.deepEqual(shop.listRefused([tool]), []);
});

test('returns: a cache is no data, unless it has the files of a database', async () => {
  const cases = [
    ['/app/uploads', '', true],
    ['/app/cache', '', false],
    ['/app/node_modules', '', false],
    ['/tmp', 'PostgreSQL', true],
  ] as const;
  for (const [target, database, expected] of cases) {
    const shop = await serve(db(`old:${target}`), db(`new:${target}`));
    await shop.report('new', { database });
    assert.equal(isOlder(shop, db(`old:${target}`)), expected, target);
  }
});

test('returns: no automatic rollback of a rename leaves served data for a volume that a user has filled', async () => {
  const shop = await serve(service('postgres', 'new:/db'));
  const [volume] = shop.cluster.view.volumes.byName('new');
  const object = { ...volume!, id: 'old', name: 'old', services: [], has_data: true };
  await shop.cluster.change({ action: 'create', kind: 'volume', object });
  const change = { specs: [db('old:/db')], remove_services: ['postgres'] };
  const actors = ['user', 'rollback'] as const;
  assert.deepEqual(
    actors.map((actor) => findDataRisks(shop.moment, change, actor).questions.length),
    [0, 1],
  );
});

test('returns: a ready task still counts as a writer when its node is removed without a last report', async () => {
  const shop = await serve(db('old:/db'));
  await shop.run(db('new:/db'), 'unwritten');
  await shop.cluster.change({ action: 'remove', kind: 'node', object: shop.cluster.view.nodes.get('h1')! });
  assert.equal(mayRollBackTo(shop.cluster.view, db('old:/db')), false);
});

test('returns: what a task has written after a restore of the managers is not left without a question', async () => {
  const shop = await serve(db('old:/db'));
  const { cluster } = shop;
  const { spec, data_epoch, gives_up_no_data } = cluster.view.services.byName('db')!;
  await shop.run(db('new:/db'), 'served');
  await shop.stop('db');
  await shop.report('new', {});
  const object = { ...cluster.view.services.byName('db')!, spec, previous_spec: null, data_epoch, gives_up_no_data };
  await cluster.options.store.update(() => [{ action: 'update', kind: 'service', object }], { isMigration: true });
  assert.ok(!isOlder(shop, db('new:/db')));
  await cluster.settle(60_000);
  await shop.report('old', {});
  assert.ok(isOlder(shop, db('new:/db')));
});

test('returns: a directory in which nothing has served does not hide an earlier one from a rollback', async () => {
  const shop = await serve(db('first:/db'), db('second:/db'));
  shop.cluster.starts = () => false;
  await shop.run(db('third:/db'), 'changed');
  assert.deepEqual(shop.listRefused([db('first:/db')]), ['user', 'rollback']);
  assert.deepEqual(shop.listRefused([db('second:/db')]), ['user']);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { CACHE_LABEL, STACK_LABEL } from '../../../model/labels.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import { getCodec } from '../../../proto/messages.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { withFreshHostPaths, writeWithFreshHostPaths } from '../../data/host-paths/preview.js';
import { StackApi } from '../../services/deploys/stack-requests.js';
import { ServiceApi } from '../../services/requests/services.js';
import { app, Shop } from '../../testing/shop.js';
import { specOf } from '../../testing/volume-cluster.js';
import type { ProposedServices } from '../../../model/dataset/comparison.js';
import { checkStackRollback, findDataRisks, mayRollBackTo, rebindServices } from './changes.js';

/** A mount is "SOURCE:TARGET", or "VOLUME/SUBPATH:TARGET", perhaps with ":ro". */
function service(name: string, lines: string[], container: ContainerSpecInput = {}): ServiceSpec {
  const mounts = lines.map((line) => {
    const [source = '', target = '', mode] = line.split(':');
    const [volume = '', subpath] = source.split('/');
    const common = { target, read_only: mode === 'ro' };
    return volume === ''
      ? { ...common, type: 'bind' as const, source }
      : { ...common, type: 'volume' as const, source: volume, volume_options: subpath ? { subpath } : null };
  });
  const container_spec = { image: 'app:1', mounts, ...container };
  return specOf(name, { labels: { [STACK_LABEL]: 'shop' }, task_template: { container_spec } });
}

const WITH_CACHE = { labels: { [CACHE_LABEL]: '/app/cache' } };

async function startShop(...specs: ServiceSpec[]): Promise<Shop> {
  const shop = await Shop.start();
  for (const spec of specs) await shop.run(spec, 'served');
  return shop;
}

function listProblems(shop: Shop, specs: ServiceSpec[], more: Partial<ProposedServices> = {}): string {
  const { questions, warnings } = findDataRisks(shop.moment, { specs, remove_services: [], ...more });
  return [
    ...questions.map(({ code, text }) => `${code.toLowerCase()} ${text}`),
    ...warnings.map(({ kind, text }) => `${kind} ${text}`),
  ].join('\n');
}

test('empty data: a renamed volume needs consent', async () => {
  const shop = await Shop.start();
  await shop.run(app('db', 'orders', { constraints: ['node.id==h1'] }), 'served');
  assert.equal(
    listProblems(shop, [app('db', 'order')]),
    'empty_data db: its new volume order at /data starts empty, unless you have filled it. ' +
      'The data stays in the volume orders on h1. To keep using it, give the volume "name: orders" in the stack file. ' +
      'Or copy it before this change, while the service is stopped: "swarm volume cp h1:orders h1:order"',
  );
});

test("empty data: the advice for a stack's own volume suits each stack of the file", async () => {
  const shop = await startShop(app('db', 'shop_orders'));
  assert.match(listProblems(shop, [app('db', 'shop_order')]), /"name: \$\{COMPOSE_PROJECT_NAME:-shop\}_orders"/);
});

test('empty data: the whole stack is compared, whatever else the change renames', async () => {
  const shop = await startShop(service('db', ['old:/data']), service('backup', ['old:/source:ro']));
  const renamed = service('store', ['new:/var/lib/store'], { image: 'other:2' });
  const question = /^empty_data store: its new volume new at \S+ starts empty.* the volume old of db on h\d$/;
  assert.match(listProblems(shop, [renamed], { remove_services: ['db'] }), question);
  assert.match(listProblems(shop, [renamed], { orphans: ['db'] }), question);
  assert.equal(listProblems(shop, [renamed]), '');
  await shop.cluster.remove('db');
  assert.match(listProblems(shop, [service('db', ['new:/data'])]), /^empty_data db: its new volume new /);
  for (const mounts of [['old:/data'], []]) assert.equal(listProblems(shop, [service('db', mounts)]), '');
});

test('empty data: a service that gets an earlier name back leaves the present data', async () => {
  const shop = await startShop(service('db', ['first:/data']));
  await shop.cluster.remove('db');
  await shop.run(service('store', ['second:/data']), 'served');
  assert.match(
    listProblems(shop, [service('db', ['third:/data'])], { remove_services: ['store'] }),
    /The data stays in the volume second of store /,
  );
});

test('empty data: a removed service has its volume only at its last target', async () => {
  const spec = service('db', ['data:/srv/state']);
  const shop = await startShop(service('db', ['data:/data']), spec);
  await shop.cluster.remove('db');
  assert.equal(listProblems(shop, [spec]), '');
  assert.match(listProblems(shop, [service('db', ['data:/srv/db'])]), /moves from \/srv\/state to \/srv\/db/);
});

test('empty data: a removal, an added volume and a cache ask nothing', async () => {
  const web = ['files:/data', 'pages:/app/cache'];
  const marked = (source: string): ServiceSpec =>
    specOf('redis', { ...service('redis', [`${source}:/data`]), volumes: [{ source, on_loss: 'empty' }] });
  const shop = await startShop(
    service('web', web),
    service('worker', ['files:/data']),
    service('old', ['o:/data']),
    marked('a'),
  );
  const added = service('web', [...web, 'more:/uploads']);
  const changes: [ServiceSpec[], Partial<ProposedServices>?][] = [
    [[service('web', web)], { remove_services: ['old'] }],
    [[added]],
    [[added], { remove_services: ['worker', 'redis'] }],
    [[added], { orphans: ['old'] }],
    [[service('web', ['files:/data', 'other:/app/cache'], WITH_CACHE)], { remove_services: ['old'] }],
    [[service('web', [...web, 'tmp:/data/tmp', 'settings:/data/settings:ro'])]],
    [[service('web', ['files:/data'], WITH_CACHE)]],
    [[service('worker', [])]],
    [[service('web', ['files:/old', 'new:/data'], WITH_CACHE)]],
    [[service('renamed', ['o:/data'])], { remove_services: ['old'] }],
    [[marked('b')]],
  ];
  for (const [index, [specs, more]] of changes.entries()) assert.equal(listProblems(shop, specs, more), '', `${index}`);
});

test('empty data: a volume that a service has only read counts, and the return to it asks nothing', async () => {
  const shop = await Shop.start();
  await shop.run(app('web', 'photos'), 'unwritten');
  await shop.report('photos', { in_use: false });
  assert.match(listProblems(shop, [app('web', 'typo')]), /^empty_data /);
  await shop.run(app('web', 'typo'), 'unwritten');
  await shop.stop('web');
  assert.equal(listProblems(shop, [app('web', 'photos')]), '');
});

test('empty data: each release may get a new volume for its pages, unless a task has written to the last one', async () => {
  const release = (number: number) =>
    service('web', ['dump:/data', `static-${number}:/app/public`], { image: 'redis:7' });
  const shop = await startShop(service('old', ['old:/data']));
  await shop.run(release(1), 'unwritten');
  assert.equal(listProblems(shop, [release(2)], { remove_services: ['old'] }), '');
  await shop.report('static-1', {}, 'served');
  assert.match(listProblems(shop, [release(2)]), /^empty_data .* add .*cache-volumes/);
});

test('empty data: a written host folder may be replaced by a filled one, such as the next release of its code', async () => {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/srv/one', 'h1:/srv/two']);
  const web = (folder: string) => service('web', [`/srv/${folder}:/app/uploads`]);
  await shop.run(web('one'), 'served');
  const { signal } = new AbortController();
  const view = await withFreshHostPaths(shop.hosts.options, shop.cluster.view, [web('two'), web('typo')], signal);
  const listKinds = (folder: string): string[] =>
    rebindServices({ view, now: 0 }, { specs: [web(folder)], remove_services: [] }).findings.map(({ kind }) => kind);
  assert.deepEqual([listKinds('typo'), listKinds('two')], [['empty'], []]);
});

test('empty data: a switch to the volume of another stack asks, also after its removal, and other writers only warn', async () => {
  const shop = await startShop(app('db', 'orders'), app('migration', 'converted'));
  await shop.run(app('trial', 'samples', { labels: { [STACK_LABEL]: 'staging' } }), 'served');
  await shop.run(app('copier', 'copy', { labels: {} }), 'served');
  const question =
    /^empty_data db: its new volume samples at \/data has been used by trial of stack staging\. .* volume orders on h\d$/m;
  assert.match(listProblems(shop, [app('db', 'samples')]), question);
  await shop.cluster.remove('trial');
  assert.match(listProblems(shop, [app('db', 'samples')]), question);
  for (const volume of ['converted', 'copy'])
    assert.match(listProblems(shop, [app('db', volume)]), /^warning db: .* has data that it has not written/);
});

test('empty data: the files of another data folder do not fill a new one', async () => {
  const target = '/var/lib/postgresql/data';
  const postgres = (volume: string, folder: string): ServiceSpec =>
    service('db', [`${volume}:${target}`], { image: 'postgres:16', env: [`PGDATA=${target}/${folder}`] });
  const shop = await startShop(postgres('first', 'a'), postgres('second', 'b'));
  for (const folder of ['b', 'c'])
    assert.match(listProblems(shop, [postgres('first', folder)]), /^empty_data db: .* starts empty/);
});

test('empty data: a switch to a folder that another stack has used through a symbolic link asks', async () => {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/srv/db', 'h1:/srv/samples', 'h1:/srv/copy']);
  shop.hosts.put('files', ['h1:/srv/link'], { real_path: '/srv/samples' });
  await shop.run(app('db', '/srv/db'), 'served');
  await shop.run(app('trial', '/srv/link', { labels: { [STACK_LABEL]: 'staging' } }), 'served');
  await shop.cluster.remove('trial');
  const specs = [app('db', '/srv/samples'), app('db', '/srv/copy')];
  const view = await withFreshHostPaths(shop.hosts.options, shop.cluster.view, specs, new AbortController().signal);
  assert.deepEqual(
    specs.map((spec) =>
      rebindServices({ view, now: 0 }, { specs: [spec], remove_services: [] }).findings.map(({ kind }) => kind),
    ),
    [['other_stack'], ['foreign']],
  );
});

test('empty data: the managers refuse a deploy whose command has not asked', async () => {
  const { cluster } = await startShop(app('db', 'old'));
  const deploy = (...values: string[]) =>
    new StackApi(cluster.options).deploy(
      getCodec<object, DeployStackRequest>('DeployStackRequest').canonical({
        stack: 'shop',
        id: 'request',
        services: [{ spec: app('store', 'new') }],
        accepted: { values },
      }),
    );
  await assert.rejects(deploy(), { code: 'EMPTY_DATA', message: /volume old of db .*--accept empty-data=\w+@\w+$/ });
  assert.equal((await deploy('EMPTY_DATA'))?.request_id, 'request');
});

test('empty data: folders that a deploy converts to volumes keep their data', async () => {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/srv/shop/db', 'h1:/srv/shop/files']);
  await shop.run(service('web', ['/srv/shop/db:/db', '/srv/shop/files:/data']), 'served');
  const project_mounts = ['db', 'files'].map((name) => ({ path: `./${name}`, volume: name, is_data: true }));
  assert.equal(listProblems(shop, [service('web', ['db:/db', 'files:/data'], { project_mounts })]), '');
  assert.match(
    listProblems(shop, [service('web', ['db:/db', 'files:/data', 'up:/data/up'], { project_mounts })]),
    /^empty_data web: its new volume up at \/data\/up hides .* folder \/srv\/shop\/files on h1/,
  );
});

test('empty data: a mount below a written one asks, and so does its removal', async () => {
  const [flat, nested] = [service('web', ['data:/data']), service('web', ['data:/data', 'up:/data/up'])];
  const shop = await startShop(flat);
  assert.match(
    listProblems(shop, [nested]),
    /^empty_data web: its new volume up at \/data\/up hides .* volume data on /,
  );
  await shop.run(nested, 'served');
  assert.match(listProblems(shop, [flat]), /^empty_data web: .* without its data at \/data\/up, .* volume up on h\d$/);
  const moved = service('web', ['data:/var/lib/web', 'up:/var/lib/web/up'], { env: ['DATA=/var/lib/web'] });
  assert.doesNotMatch(listProblems(shop, [moved]), /^empty_data/m);
  await shop.run(flat, 'served');
  assert.match(listProblems(shop, [nested]), /^empty_data web: its new volume up at \/data\/up hides /);
});

test('empty data: the removal of a nested mount also asks if the service is renamed', async () => {
  const mounts = ['data:/data', 'up:/data/up'];
  const shop = await startShop(service('web', [...mounts, 'tmp:/data/tmp']));
  const flat = service('site', ['data:/data']);
  const removal = { remove_services: ['web'] };
  const question = /^empty_data site: .* without its data at \/data\/up, .* volume up of web on h\d$/;
  assert.match(listProblems(shop, [flat], removal), question);
  assert.match(listProblems(shop, [flat], { orphans: ['web'] }), question);
  assert.throws(() => checkStackRollback(shop.moment, { specs: [flat], ...removal }, { stack: 'shop', revision: 1 }), {
    code: 'ROLLBACK_NEEDS_CONSENT',
  });
  const harmless = [
    [service('site', mounts)],
    [service('site', mounts), service('worker', ['data:/data'])],
    [service('site', ['data:/data', 'up:/data/up:ro'])],
    [service('other', ['pages:/app/cache'])],
  ];
  for (const [index, specs] of harmless.entries()) assert.equal(listProblems(shop, specs, removal), '', `${index}`);
  const moved = service('site', ['data:/var/lib/site', 'up:/var/lib/site/up'], { env: ['DATA=/var/lib/site'] });
  assert.doesNotMatch(listProblems(shop, [moved], removal), /^empty_data/m);
});

test('empty data: a nested mount hides nothing of a helper or an earlier name, but it does of a later one', async () => {
  const nested = (name: string) => service(name, ['data:/data', 'up:/data/up']);
  const flat = (name: string, image = 'app:1') => service(name, ['data:/data'], { image });
  const withHelper = await startShop(nested('web'), flat('report', 'tool:1'));
  assert.equal(listProblems(withHelper, [nested('site')], { remove_services: ['web', 'report'] }), '');

  const renameBack = async (first: ServiceSpec, second: ServiceSpec): Promise<string> => {
    const shop = await startShop(first);
    await shop.cluster.remove('web');
    await shop.run(second, 'served');
    return listProblems(shop, [nested('web')], { remove_services: ['site'] });
  };
  assert.equal(await renameBack(flat('web'), nested('site')), '');
  assert.match(await renameBack(nested('web'), flat('site')), /^empty_data web: .* hides the files /);
});

test('empty data: a nested mount that becomes writable hides nothing', async () => {
  const web = (mode: string) => service('web', ['data:/data', `up:/data/up:${mode}`]);
  assert.equal(listProblems(await startShop(web('ro')), [web('rw')]), '');
});

test('empty data: another subpath or data folder is a new directory, and not older data', async () => {
  const etcd = (folder: string) => service('db', ['data:/data'], { command: ['etcd', `--data-dir=/data/${folder}`] });
  const mysql = (args: string[]) => service('db', ['data:/var/lib/mysql'], { image: 'mysql:8', args });
  const changes = [
    [service('db', ['data/a:/data']), service('db', ['data/b:/data']), 'data/b'],
    [service('db', ['data/a:/data']), service('db', ['data:/data']), 'data'],
    [etcd('a'), etcd('b'), 'data (data folder b)'],
    [mysql([]), mysql(['--datadir=/var/lib/mysql/new']), 'data (data folder new)'],
  ] as const;
  for (const [from, to, name] of changes) {
    const problems = listProblems(await startShop(from), [to]).split('\n');
    assert.deepEqual(
      problems.map((problem) => problem.split(' at /')[0]),
      [`empty_data db: its new volume ${name}`],
    );
  }
});

test('empty data: a database asks if it loses its mount, or has a slip in its target', async () => {
  const postgres = (...mounts: string[]) => service('db', mounts, { image: 'postgres:16' });
  const shop = await startShop(postgres('db:/var/lib/postgresql/data'), service('web', ['files:/uploads']));
  for (const spec of [postgres(), postgres('db:/var/lib/postgres/data')])
    assert.match(
      listProblems(shop, [spec]),
      /^empty_data db: it would run without its data at \S+ which stays [^\n]*$/,
    );
});

test('empty data: a renamed database asks if it loses its mount, or has a slip in its target', async () => {
  const postgres = (name: string, ...mounts: string[]) => service(name, mounts, { image: 'postgres:16' });
  const shop = await startShop(postgres('db', 'db:/var/lib/postgresql/data'));
  for (const more of [{ remove_services: ['db'] }, { orphans: ['db'] }])
    for (const spec of [postgres('pg'), postgres('pg', 'db:/var/lib/postgres/data')])
      assert.match(listProblems(shop, [spec], more), /^empty_data pg: it would run without .* volume db of db on h\d$/);
  const renamed = postgres('pg', 'db:/var/lib/postgresql/data');
  assert.equal(listProblems(shop, [renamed, postgres('scratch')], { remove_services: ['db'] }), '');
  assert.equal(listProblems(shop, [service('web', [])], { remove_services: ['db'] }), '');
  assert.equal(listProblems(shop, [postgres('scratch')]), '');
});

test('empty data: any program asks if it drops a mount to which it has written', async () => {
  const shop = await startShop(service('web', ['files:/uploads', 'pages:/app/cache']));
  const question = /^empty_data web: it would run without its data at \/uploads, .* volume files on h\d$/;
  for (const mounts of [[], ['pages:/app/cache'], ['other:/app/tmp']])
    assert.match(listProblems(shop, [service('web', mounts, WITH_CACHE)]), question);
  assert.equal(listProblems(shop, [service('web', [], WITH_CACHE), service('store', ['files:/uploads'])]), '');
  await shop.run(service('idle', ['blank:/data']), 'unwritten');
  assert.match(listProblems(shop, [service('idle', [])]), /^empty_data /, 'it may write at any time');
  await shop.stop('idle');
  assert.equal(listProblems(shop, [service('idle', [])]), '');
});

test('empty data: another target asks if nothing tells the program of it, and the way back asks nothing', async () => {
  const shop = await startShop(service('web', ['files:/data']));
  const slip = service('web', ['files:/dta']);
  assert.match(listProblems(shop, [slip]), /^empty_data web: it would run without its data at \/data, [^\n]*$/);
  const renamed = service('site', ['files:/dta']);
  assert.match(listProblems(shop, [renamed], { remove_services: ['web'] }), /^empty_data site: it would run without /);
  for (const container of [{ image: 'app:2' }, { env: ['DATA=/srv'] }])
    assert.match(
      listProblems(shop, [service('web', ['files:/srv'], container)]),
      /^warning web: the volume files on h\d moves from \/data to \/srv\. [^\n]*$/,
    );
  await shop.run(slip, 'served');
  assert.equal(listProblems(shop, [service('web', ['files:/data'])]), '');
});

test('empty data: another target asks nothing of a helper whose writer returns with the same change', async () => {
  const shop = await startShop(service('web', ['files:/data']), service('worker', ['files:/data']));
  await shop.cluster.remove('web');
  const [web, worker] = [service('web', ['files:/srv'], { env: ['DATA=/srv'] }), service('worker', ['files:/srv'])];
  assert.doesNotMatch(listProblems(shop, [web, worker]), /^empty_data/m);
  assert.match(listProblems(shop, [worker]), /^empty_data worker: it would run without its data at \/data, /);
});

test('empty data: a new service asks once for the data of one that an earlier deploy has removed', async () => {
  const [db, web] = [service('db', ['old:/data']), service('web', [])];
  const shop = await startShop(db, web);
  await shop.addFile(db, web);
  await shop.addFile(web);
  await shop.cluster.remove('db');
  assert.match(listProblems(shop, [service('db', ['new:/data'])]), /^empty_data db: its new volume new /);
  assert.match(
    listProblems(shop, [service('store', ['new:/data'])]),
    /^empty_data store: its new volume new .* The data stays in the volume old of db on h\d\. To keep using it/,
  );
  for (const mount of ['old:/data', 'pages:/app/cache'])
    assert.equal(listProblems(shop, [service('store', [mount])]), '');
  await shop.write(service('store', ['new:/data']));
  assert.equal(listProblems(shop, [service('other', ['more:/data'])]), '');
});

test('empty data: an automatic rollback may leave only what a release has written that was never ready', async () => {
  const [flat, nested] = [service('web', ['data:/data']), service('web', ['data:/data', 'up:/data/up'])];
  for (const evidence of ['changed', 'served'] as const) {
    const shop = await startShop(flat);
    if (evidence === 'changed') shop.cluster.ends = () => 'failed';
    await shop.run(nested, evidence);
    const { view } = shop.cluster;
    assert.equal(mayRollBackTo(view, flat), evidence === 'changed');
    const check = () =>
      checkStackRollback(shop.moment, { specs: [flat], remove_services: [] }, { stack: 'shop', revision: 1 });
    if (evidence === 'changed') check();
    else
      assert.throws(check, {
        code: 'ROLLBACK_NEEDS_CONSENT',
        message: /rollback --accept empty-data=\w+@\w+ shop 1"$/,
      });
  }
});

test('empty data: an automatic rollback does not leave what a release before the failed one has written', async () => {
  const flat = service('web', ['data:/data']);
  const nested = (assets: string) => service('web', ['data:/data', 'up:/data/up', `${assets}:/app/public`]);
  for (const evidence of ['changed', 'served'] as const) {
    const shop = await startShop(flat);
    if (evidence === 'changed') shop.cluster.ends = () => 'failed';
    await shop.run(nested('static1'), evidence);
    const epoch = evidence === 'served' ? shop.cluster.task('web').data_epoch : 0;
    shop.cluster.ends = () => 'failed';
    await shop.run(nested('static2'), 'changed');
    await shop.report('up', { epoch });
    const { view } = shop.cluster;
    assert.equal(mayRollBackTo(view, flat), evidence === 'changed');
    const check = () =>
      checkStackRollback(shop.moment, { specs: [flat], remove_services: [] }, { stack: 'shop', revision: 1 });
    if (evidence === 'changed') check();
    else assert.throws(check, { code: 'ROLLBACK_NEEDS_CONSENT', message: /the volume up on/ });
  }
});

test('empty data: an automatic rollback leaves what was written before its target, which has given that up', async () => {
  const [bare, mounted] = [service('web', []), service('web', ['up:/data'])];
  const shop = await startShop(mounted);
  const epoch = shop.cluster.task('web').data_epoch;
  await shop.run(bare, 'served');
  shop.cluster.ends = () => 'failed';
  await shop.run(mounted, 'changed');
  await shop.report('up', { epoch });
  const { view } = shop.cluster;
  assert.ok(mayRollBackTo(view, bare));
});

test('empty data: an automatic rollback does not leave what a ready task of a retried release has written', async () => {
  const [flat, nested] = [service('web', ['data:/data']), service('web', ['data:/data', 'up:/data/up'])];
  const shop = await startShop(flat);
  await shop.run(nested, 'served');
  const stored = shop.cluster.view.services.byName('web')!;
  // A forced update of a paused switch begins an epoch, but no revision.
  await shop.cluster.change({
    action: 'update',
    kind: 'service',
    object: { ...stored, data_epoch: stored.data_epoch + 1 },
  });
  const { view } = shop.cluster;
  assert.equal(mayRollBackTo(view, flat), false);
});

test('empty data: the managers refuse an update, unless it has consent or the new folder has been filled', async () => {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/srv/db', 'h1:/srv/copy']);
  await shop.run(app('db', '/srv/db'), 'served');
  const api = new ServiceApi(shop.cluster.options);
  const update = (spec: ServiceSpec, ...values: string[]) => {
    const request = { ref: 'db', version: api.get('db').version.index, spec, accepted: { values } };
    const options = { ...shop.hosts.options, store: shop.cluster.options.store };
    return writeWithFreshHostPaths(options, [spec], new AbortController().signal, (refresh) =>
      api.update({ ...request, rollback: false, registry_auth_from: 'spec', note_reapplied: false }, '', refresh),
    );
  };
  await assert.rejects(update(app('db', '/srv/new')), { code: 'EMPTY_DATA', message: /folder \/srv\/db on h1\. / });
  await update(app('db', '/srv/copy'));
  await assert.rejects(update(app('db', 'volume')), { code: 'EMPTY_DATA' });
  await update(app('db', 'volume'), 'EMPTY_DATA');
});

test('empty data: a volume that was filled as advised needs no consent, although it has no record', async () => {
  const { cluster } = await startShop(app('db', 'old'));
  const api = new ServiceApi(cluster.options);
  const found = ['copy', 'blank'].map((name) => [name, { shared: false, empty: name === 'blank', modified: 0 }]);
  const callNode = (() => Promise.resolve({ found })) as CallNode;
  const update = (spec: ServiceSpec) => {
    const request = { ref: 'db', version: api.get('db').version.index, spec };
    return writeWithFreshHostPaths({ ...cluster.options, callNode }, [spec], new AbortController().signal, (refresh) =>
      api.update({ ...request, rollback: false, registry_auth_from: 'spec', note_reapplied: false }, '', refresh),
    );
  };
  for (const name of ['typo', 'blank']) await assert.rejects(update(app('db', name)), { code: 'EMPTY_DATA' });
  await update(app('db', 'copy'));
});

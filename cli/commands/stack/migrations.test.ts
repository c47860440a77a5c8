// Tier: promises
/** A release of a Compose project with a migration service, from the command to the tasks. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { buildRouteRecords } from '../../../manager/cluster/sessions/networks/route-records.js';
import { collectObjects } from '../../../manager/services/backup-sets/contents.js';
import { chooseSetServices } from '../../../manager/services/backup-sets/service-versions.js';
import { prepareRun } from '../../../manager/services/runs/requests.js';
import { serviceOf, whole } from '../../../manager/testing/roles.js';
import { liveSwarm } from '../../testing/live-swarm.js';

const file = (migration: string, web: string, host = 'shop'): string => `services:
  migrate: { image: "migrate:${migration}" }
  web:
    image: web:${web}
    depends_on: { migrate: { condition: service_completed_successfully } }
    deploy: { x-route: { host: ${host}.example.com, port: 80, tls: none } }`;

const MIGRATION = /^shop_migrate$|-pre-deploy$/;
const USES_A = 'environment: { A: "${A}" }';
const migrationWith = (keys: string, tag: string): string => file(tag, tag).replace('{ image', `{ ${keys}, image`);

async function start(t: TestContext) {
  const swarm = await liveSwarm(t);
  const { world } = swarm;
  const { view } = world.store;
  /** The tag of each migration that got a task. */
  const runs: string[] = [];
  world.store.watch(({ events }) => {
    for (const { kind, action, object } of events)
      if (kind === 'task' && action === 'create' && MIGRATION.test(object.service_name))
        runs.push(object.spec.container_spec.image.replace('migrate:', ''));
  });
  const tick = world.tick.bind(world);
  world.tick = async (ms) => {
    for (const task of [...view.tasks.values()])
      if (task.status.state === 'running' && (MIGRATION.test(task.service_name) || task.service_name === 'shop_assets'))
        await world.report(task, 'complete');
    await tick(ms);
  };
  const hosts = (): string[] =>
    [...view.services.values()]
      .flatMap((service) => buildRouteRecords(service, view, []))
      .flatMap((record) =>
        record.kind === 'routes'
          ? record.value.routes.map(({ host }) => `${host.split('.')[0]} ${record.value.name}`)
          : [],
      );
  return { ...swarm, runs, hosts };
}

test('a migration runs once for each release, and in no rollback', async (t) => {
  const { world, run, deploy, runs } = await start(t);
  for (const tag of ['1', '2']) await deploy(file(tag, tag));
  const { code, out } = await run('swarm stack rollback shop');
  await world.pass(60_000);
  assert.deepEqual([code, runs, world.serving], [0, ['1', '2'], ['web:1']]);
  assert.match(out, /the migration is not run again/);
  assert.doesNotMatch((await run('swarm status')).out, /shop_migrate/);
  for (const tag of ['1', '2']) assert.equal((await deploy(file(tag, tag))).code, 0);
  await run('swarm stack rm shop');
  assert.equal((await run('swarm stack rollback shop')).code, 0);
  assert.deepEqual([runs, world.serving], [['1', '2', '2'], ['web:2']]);
  assert.equal((await deploy(file('bad', '3'), '--rollback-on-failure')).code, 1);
  assert.match(world.history.at(-1)!, /rolled_back .* succeeded/);
  assert.deepEqual([...new Set(runs.slice(3))], ['bad']);
});

test('a migration that fails gets one try in each deploy', async (t) => {
  const { world, deploy, runs } = await start(t);
  for (const [at, tag] of ['bad', 'bad', '1', 'bad', 'bad'].entries()) {
    const { code } = await deploy(file(tag, `v${tag}`));
    await world.pass(30_000);
    assert.deepEqual([code, runs.slice(at)], [Number(tag === 'bad'), [tag]]);
  }
});

test('the rollback of a service that ends runs it once', async (t) => {
  const { world, run, deploy, runs } = await start(t);
  for (const tag of ['1', '2']) await deploy(`services: { migrate: { image: "migrate:${tag}", restart: "no" } }`);
  await run('swarm stack rollback shop');
  await world.pass(30_000);
  assert.deepEqual(runs, ['1', '2', '1']);
});

test('after a failed release, routes and runs stay with the version that serves', async (t) => {
  const { world, run, deploy, hosts } = await start(t);
  await deploy(file('1', '1'));
  for (const [migration, web] of [
    ['bad', '1'],
    ['bad', '2'],
    ['2', 'bad'],
  ] as const) {
    assert.equal((await deploy(file(migration, web, 'staging'))).code, 1);
    await world.changeLeader();
    await world.pass(10_000);
    assert.deepEqual(hosts(), ['shop shop_web'], `${migration} ${web}`);
    const made = await prepareRun(world, whole('prepareRun', { ref: 'shop_web', args: ['sh'] }));
    assert.deepEqual([made.task.spec.container_spec.image, made.is_earlier_version], ['web:1', web !== '1']);
  }
  assert.match((await run('swarm route ls')).out, /shop\.example/);
  const refused = await run('swarm service update -d --route-rm shop.example.com shop_web');
  assert.notEqual(refused.code, 0);
  assert.match(refused.err, /stays until the last release/);
  const rival = serviceOf('bank', 'web', {
    routes: world.revisions[0]!.services.flatMap(({ routes }) => routes),
    task_template: { networks: [] },
  });
  await assert.rejects(world.services.create({ spec: rival }), { code: 'ROUTE_IN_USE' });
  assert.equal((await run('swarm stack rollback shop')).code, 0);
  assert.deepEqual([hosts(), world.named('shop_web').former_routes], [['shop shop_web'], null]);
  assert.equal((await deploy(file('3', '3', 'staging'))).code, 0);
  assert.deepEqual([hosts(), world.named('shop_web').former_routes], [['staging shop_web'], null]);
});

test('a route passes to another service in one step, also if that recovers after its deploy', async (t) => {
  const { world, run, deploy, hosts } = await start(t);
  await deploy(file('1', '1'));
  const seen = new Set<string>();
  world.store.watch(() => seen.add(hosts().join()));
  await deploy(`${file('bad', '1', 'old')}
  next:
    image: next:1
    depends_on: { migrate: { condition: service_completed_successfully } }
    deploy: { x-route: { host: shop.example.com, port: 80, tls: none } }`);
  assert.equal(seen.size, 1);
  world.fails = () => false;
  await run('swarm service update -d --force shop_migrate');
  await world.pass(30_000);
  assert.deepEqual([...seen], ['shop shop_web', 'old shop_web,shop shop_next']);
});

for (const [kind, keys] of Object.entries({ service: '', job: ', deploy: { mode: replicated-job }' }))
  test(`a rollback runs a ${kind} that copies assets again, before the app starts, but no migration`, async (t) => {
    const { world, run, deploy, runs } = await start(t);
    const withAssets = (tag: string, web = tag): string => `services:
  migrate: { image: "migrate:${tag}", command: rails db:prepare, volumes: ["assets:/app/public"] }
  assets: { image: "assets:${tag}", command: cp -r /app/public/. /out, volumes: ["assets:/out"]${keys} }
  web:
    image: web:${web}
    volumes: ["assets:/app/public"]
    depends_on:
      migrate: { condition: service_completed_successfully }
      assets: { condition: service_completed_successfully }
volumes: { assets: {} }`;
    /** The tag of the assets in the volume, and of those that each task of the app has found at its start. */
    const assets = { tag: '', found: [] as string[] };
    const seen = new Set<string>();
    world.store.watch(({ events }) => {
      for (const { kind, object } of events) {
        if (kind !== 'task' || seen.has(object.id)) continue;
        const { image } = object.spec.container_spec;
        if (image.startsWith('assets') && object.status.state === 'complete') assets.tag = image.slice(-1);
        else if (image.startsWith('web') && object.status.state === 'running')
          assets.found.push(`${image} ${assets.tag}`);
        else continue;
        seen.add(object.id);
      }
    });
    for (const tag of ['1', '2']) await deploy(withAssets(tag), '--no-backup');
    const { code, out, err } = await run('swarm stack rollback shop');
    assert.equal(code, 0, err);
    assert.deepEqual(assets.found, ['web:1 1', 'web:2 2', 'web:1 1']);
    assert.equal(world.named('shop_web').update_status?.state, 'rollback_completed');
    assert.equal(out.match(/is not run again/g)?.length, 1);
    assert.equal((await deploy(withAssets('3', 'bad'), '--no-backup --rollback-on-failure')).code, 1);
    assert.deepEqual([assets.tag, world.serving], ['1', ['web:1']]);
    assert.deepEqual(runs, ['1', '2', '3']);

    await deploy(withAssets('4'), '--no-backup');
    world.fails = ({ spec }) => spec.container_spec.image === 'assets:1';
    assert.equal((await run('swarm stack rollback shop')).code, 1);
    await world.pass(10_000);
    assert.deepEqual(world.serving, ['web:1'], 'a failed copy does not hold the app back');

    world.fails = () => false;
    await deploy(withAssets('5'), '--no-backup');
    world.fitsNode = ({ service_name }) => service_name !== 'shop_assets';
    await run('swarm stack rollback --timeout 80s shop 1');
    assert.deepEqual(world.serving, ['web:1'], 'nor does one that never starts');
  });

test('a rollback runs a global service', async (t) => {
  const { run, deploy, runs } = await start(t);
  for (const tag of ['3', '4']) await deploy(migrationWith('deploy: { mode: global }', tag));
  assert.deepEqual([(await run('swarm stack rollback shop')).code, runs.at(-1)], [0, '3']);
});

for (const [kind, fileOf] of Object.entries({
  service: (tag: string) => migrationWith(USES_A, tag),
  job: (tag: string) => `services: { web: { image: "migrate:${tag}", ${USES_A}, x-pre-deploy: up } }`,
}))
  test(`a new value does not run a ${kind} that a rollback has skipped`, async (t) => {
    const { run, deploy, runs } = await start(t);
    await run('swarm stack env set shop A=1');
    for (const tag of ['1', '2']) await deploy(fileOf(tag));
    await run('swarm stack rollback shop');
    assert.equal((await run('swarm stack env set shop A=2')).code, 0);
    await deploy(fileOf('3'));
    assert.deepEqual(runs, ['1', '2', '3']);
  });

test('a value for another service neither repeats a failed migration nor makes its release good', async (t) => {
  const { world, run, deploy, runs } = await start(t);
  await run('swarm stack env set shop A=1');
  for (const tag of ['1', 'bad']) await deploy(`${file(tag, `v${tag}`)}\n  other: { image: "other:1", ${USES_A} }`);
  const began = world.clock.now();
  await run('swarm stack env set shop A=2');
  const { state, ended_at } = world.revisions[2]!;
  assert.deepEqual(
    [runs, state, world.named('shop_other').update_status?.state],
    [['1', 'bad'], 'failed', 'completed'],
  );
  assert.ok(Date.parse(ended_at) - began < 60_000);
});

test('neither the restart policy of an older release nor a backup set repeats a migration', async (t) => {
  const { world, deploy, runs } = await start(t);
  await deploy(migrationWith('restart: on-failure', '1'));
  await deploy(file('1', '1'));
  const listSkipped = () =>
    chooseSetServices(world.store.view, 'shop', []).services.flatMap(({ spec, run_skipped }) =>
      run_skipped ? spec.task_template.container_spec.image : [],
    );
  assert.deepEqual(listSkipped(), ['migrate:1']);
  await deploy(file('bad', '2'));
  assert.deepEqual([runs, listSkipped()], [['1', 'bad'], ['migrate:1']]);
});

test('a backup set after a failed release has the routes and the variables with which the site is served', async (t) => {
  const { world, run, deploy } = await start(t);
  const { view } = world.store;
  const release = (tag: string, host: string) =>
    file(tag, '1', host).replace('image: web:1', `image: web:1\n    ${USES_A}`);
  await run('swarm stack env set shop A=old');
  assert.equal((await deploy(release('1', 'shop'))).code, 0);
  await run('swarm stack env set --stage shop A=new');
  assert.equal((await deploy(release('bad', 'moved'))).code, 1);
  const { services, secrets, variables } = collectObjects(view, 'shop', chooseSetServices(view, 'shop', []).services);
  const readValues = (ids: string[] = []) => ids.map((id) => String(secrets.find((one) => one.id === id)?.spec.data));
  const { routes, task_template } = services.find(({ spec }) => spec.name === 'shop_web')!.spec;
  assert.deepEqual(
    routes.map(({ host }) => host),
    ['shop.example.com'],
  );
  assert.deepEqual(readValues(task_template.container_spec.variables.map(({ secret_id }) => secret_id)), ['old']);
  assert.deepEqual(readValues(variables?.secret_ids), ['new'], 'the next deploy gets what the user has set');
});

test('a stopped stack returns from its removal with the release that awaited its start', async (t) => {
  const { world, run, deploy, runs } = await start(t);
  await deploy(file('1', '1'));
  await run('swarm stack stop shop');
  await deploy(file('2', '2'));
  for (const verb of ['rm', 'rollback', 'start']) await run(`swarm stack ${verb} shop`);
  assert.deepEqual([runs, world.serving], [['1', '2'], ['web:2']]);
});

test('a route that only a failed release has dropped still counts as served', async (t) => {
  const { world, run, deploy } = await start(t);
  await deploy(file('1', '1'));
  await deploy(file('bad', '2', 'staging'));
  await world.pass(5_000);
  assert.match((await run('swarm route maintenance on shoq.example.com')).err, /shop\.example/);
});

test('a job that an older release has stored without the dependency of its link does not run again for it', async (t) => {
  const { world, deploy, runs } = await start(t);
  const withJob = (tag: string, keys = '') =>
    `services: {db: {image: "db:1"}, migrate: {image: "migrate:${tag}", deploy: {mode: replicated-job}, ${keys}}}`;
  await deploy(withJob('1'));
  assert.equal((await deploy(withJob('1', 'links: [db]'))).code, 0);
  assert.deepEqual(runs, ['1']);
  await deploy(withJob('2', 'links: [db]'));
  assert.deepEqual([runs, world.named('shop_migrate').spec.depends_on[0]?.service], [['1', '2'], 'shop_db']);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { runToCompletion } from '../../../lib/slices.js';
import type { RouteList } from '../../../model/cluster-api.js';
import { parseServiceSpec, withStoredExtensions } from '../../../model/json/service-spec.js';
import { ROUTE_LABEL } from '../../../model/labels.js';
import { formatRoute, parseRoutes } from '../../../model/route/syntax.js';
import { sortForDeploy } from '../../../model/stack/deploy-order.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNetwork, makeRoute } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { DeployWorld, shop } from '../../testing/deploys.js';
import { callAs, whole } from '../../testing/roles.js';
import { SITE_LIFETIME, siteFiles } from '../../testing/site-pem.js';
import { listRoutes } from './routes.js';

const ADMIN = callAs('admin');

const routed = (name: string, routes: string, more: ServiceSpecInput = {}): ServiceSpec =>
  shop(name, `${name}:1`, { routes: parseRoutes(routes), ...more });
const publishing = (published_port: number, protocol: 'tcp' | 'udp' = 'tcp'): ServiceSpecInput => ({
  endpoint_spec: { ports: [{ published_port, target_port: 80, protocol }] },
});

async function start() {
  const world = await DeployWorld.start();
  const api = world.api();
  const update = (spec: ServiceSpecInput, more = {}) => {
    const { id: ref, version } = world.named(spec.name ?? '');
    return api.updateService(whole('updateService', { ref, version: version.index, spec, ...more }), ADMIN);
  };
  const preview = (specs: ServiceSpec[], remove_services: string[] = []) =>
    api.preview(whole('preview', { specs, remove_services }), ADMIN);
  /** As the command does. */
  const deploy = async (specs: ServiceSpec[], remove_services: string[] = []): Promise<void> => {
    const changed = specs.map((spec) => ({ spec, current: world.store.view.services.byName(spec.name) ?? null }));
    const ordered = sortForDeploy(changed).map(({ spec }) => spec);
    await preview(ordered, remove_services);
    await world.deploy(ordered, { remove_services });
    assert.equal(world.revisions.at(-1)?.state, 'succeeded');
  };
  return {
    ...{ world, api, update, preview, deploy },
    create: (spec: ServiceSpec) => api.createService({ spec }, ADMIN),
    routesOf: (name: string) => world.named(name).spec.routes.map(formatRoute),
  };
}

test("routes: the label gives routes and takes them away, and updates by Docker's clients keep the others", async () => {
  const { world, create, update, routesOf } = await start();
  await create(routed('web', 'own.example:80'));
  const byDocker = (Labels: object) => {
    const json = { Name: 'web', Labels, TaskTemplate: { ContainerSpec: { Image: 'web:1' } } };
    return update(withStoredExtensions(parseServiceSpec(json), world.named('web').spec));
  };
  await byDocker({ [ROUTE_LABEL]: 'B.example\n a.example:80/x, tls=none own.example:80' });
  assert.deepEqual(routesOf('web'), ['a.example:80/x,tls=none', 'b.example:80', 'own.example:80']);
  const { version } = world.named('web');
  await update(world.named('web').spec);
  assert.deepEqual(world.named('web').version, version, 'what was read changes nothing');
  await assert.rejects(byDocker({ [ROUTE_LABEL]: 'a"b:80' }), { code: 'INVALID_ROUTE' });
  await byDocker({});
  assert.deepEqual(routesOf('web'), ['own.example:80']);
});

test('routes: what a service cannot have is refused, also if no command has read it', async () => {
  const { create } = await start();
  const many = Array.from({ length: limits.routes_max + 1 }, (_, at) => makeRoute({ host: `a${at}`, port: 1 }));
  const cases: [ServiceSpec, RegExp][] = [
    [shop('a', 'a:1', { routes: [{ host: 'a\nb', port: 80 }] }), /a host name has/],
    [routed('a', 'a.example'), /give the port .* as in a\.example:8080/],
    [routed('a', 'a.example:80 a.example:81'), /two routes for a\.example/],
    [routed('a', 'a.example:80 a.example:80/x,tls=none'), /a host has one certificate/],
    [routed('a', 'a.example,redirect=a.example'), /circle/],
    [routed('a', 'a.example:80', { mode: { replicated_job: {} } }), /a job has no routes/],
    [routed('a', 'a.example:80', { task_template: { networks: [{ target: 'host' }] } }), /network "host"/],
    [routed('a', 'a.example:80', publishing(443)), /port 443\/tcp cannot be published/],
    [routed('a', 'a.example:80,certificate=lost'), /secret not found: lost/],
    [{ ...shop('a', 'a:1'), routes: many }, /number of routes/],
  ];
  for (const [spec, message] of cases) await assert.rejects(create(spec), { message });
  await create(routed('a', 'a.example:80', { task_template: { ready: { path: '/up' } } }));
});

test('routes: of two services that are created at the same time, one gets a host and path', async () => {
  const { create, preview } = await start();
  const outcomes = await Promise.allSettled(['a', 'b'].map((name) => create(routed(name, 'x.example:80/api'))));
  assert.deepEqual(outcomes.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  await assert.rejects(preview([routed('c', 'X.example.:81/api/')]), { code: 'ROUTE_IN_USE' });
  await assert.rejects(preview([routed('c', 'y.example:1'), routed('d', 'y.example:1')]), { code: 'ROUTE_IN_USE' });
  await create(routed('c', 'x.example:80/apix'));
});

test('routes: a route stays claimed while a rollback may restore it', async () => {
  const { world, create, update, deploy } = await start();
  const update_config = { failure_action: 'rollback', monitor: 60e9 } as const;
  await deploy([routed('web', 'old.example:80', { update_config })]);
  await update(shop('web', 'web:2', { routes: parseRoutes('new.example:80'), update_config }));
  await world.until(() => world.named('web').update_status?.state === 'updating');
  await assert.rejects(create(routed('other', 'old.example:80')), { code: 'ROUTE_IN_USE' });
  await world.until(() => world.named('web').update_status?.state === 'completed', 5_000);
  await create(routed('other', 'old.example:80'));
});

test('routes: they and the ports of the proxies exclude each other, but one deploy can change sides', async () => {
  const { create, preview, deploy, routesOf } = await start();
  await deploy([shop('web', 'web:1'), shop('caddy', 'caddy:2', publishing(443))]);
  const message = /service caddy publishes 443\/tcp/;
  await assert.rejects(preview([routed('web', 'a.example:80')]), { code: 'ROUTE_PORT_IN_USE', message });
  await assert.rejects(create(routed('b', 'a.example:80')), { code: 'ROUTE_PORT_IN_USE', message });
  await deploy([routed('web', 'a.example:80'), shop('caddy', 'caddy:2')]);
  const refusal = { code: 'PORT_USED_BY_ROUTES', message: /a\.example of service web/ };
  await assert.rejects(create(shop('b', 'b:1', publishing(443, 'udp'))), refusal);
  await assert.rejects(preview([shop('b', 'b:1', publishing(80))]), refusal);
  await deploy([shop('caddy', 'caddy:2', publishing(80)), shop('web', 'web:1')]);
  await deploy([routed('web', 'a.example:80')], ['caddy']);
  assert.deepEqual(routesOf('web'), ['a.example:80']);
});

test('routes: a change or a move restarts no task, and can be rolled back', async () => {
  const { world, update, deploy, routesOf } = await start();
  await deploy([routed('a', 'a.example:80'), routed('b', 'b.example:80 c.example:80')]);
  const tasks = () => [...world.store.view.tasks.values()].map(({ id }) => id);
  const before = tasks();
  await deploy([routed('a', 'a.example:80 c.example:80'), routed('b', 'b.example:80')]);
  assert.deepEqual(routesOf('a'), ['a.example:80', 'c.example:80']);
  await assert.rejects(update({ name: 'b' }, { rollback: true }), { code: 'ROUTE_IN_USE' });
  await update({ name: 'a' }, { rollback: true });
  await world.pass(10_000);
  assert.deepEqual([routesOf('a'), tasks()], [['a.example:80'], before]);
  await assert.rejects(deploy([routed('a', 'b.example:80'), routed('b', 'a.example:80')]), { code: 'ROUTES_SWAPPED' });
});

test('routes: services that share a host agree on its certificate, and can change it', async () => {
  const { api, create, update, deploy } = await start();
  await deploy([routed('a', 'x.example:80'), routed('b', 'x.example:80/b')]);
  await assert.rejects(create(routed('c', 'x.example:80/c,tls=none')), { message: /tls=acme in service a/ });
  const isSecure = async () => (await api.listRoutes({}, ADMIN)).routes.map(({ certificate }) => certificate !== null);
  await update(routed('a', 'x.example:80,tls=none'));
  assert.deepEqual(await isSecure(), [true, true]);
  await update(routed('b', 'x.example:80/b,tls=none'));
  assert.deepEqual(await isSecure(), [false, false]);
  await deploy([routed('c', 'x.example:80/c'), routed('a', 'x.example:80'), routed('b', 'x.example:80/b')]);
  assert.deepEqual(await isSecure(), [true, true, true]);
});

test('routes: a certificate of the user is checked when it is first used, and its secret stays', async () => {
  const { world, api, create, update } = await start();
  const { chain, key } = await siteFiles(['a.example'], world.clock.now());
  for (const [name, text] of Object.entries({ site: key + chain, chain }))
    await api.createSecret(whole('createSecret', { spec: { name, data: Buffer.from(text) } }), ADMIN);
  await assert.rejects(create(routed('a', 'a.example:80,certificate=chain')), { message: /no private key.*cat / });
  await assert.rejects(create(routed('a', 'b.example:80,certificate=site')), { message: /not for b\.example/ });
  await create(routed('a', 'a.example:80,certificate=site'));
  await assert.rejects(api.removeSecret(whole('removeSecret', { ref: 'site' }), ADMIN), { code: 'IN_USE' });
  await world.stopLeader();
  await world.clock.advance(SITE_LIFETIME);
  await update(routed('a', 'a.example:80,certificate=site a.example:80/x,certificate=site'));
  await assert.rejects(create(routed('b', 'a.example:80/b,certificate=site')), { message: /expired/ });
});

test('routes: the plan knows how many addresses the ingress network lacks', async () => {
  const { world, preview } = await start();
  const ingress = world.store.view.networks.get('ingress');
  const object = makeNetwork({ ...ingress, state: { ipam: [{ subnet: '10.0.0.0/28' }] } });
  await world.write({ action: 'update', kind: 'network', object });
  const missing = async (replicas: number) =>
    (await preview([routed('a', 'a.example:80', { mode: { replicated: { replicas } } })])).ingress_addresses_missing;
  assert.deepEqual([await missing(12), await missing(15)], [0, 3]);
});

test('routes: the list has their tasks, and why a node has no proxy', async () => {
  const { world, api, deploy } = await start();
  const list = (): Promise<RouteList> => api.listRoutes({}, callAs('view'));
  assert.deepEqual(await list(), { routes: [], proxies: [], internal_root: '', maintenance: [], reserved: [] });
  await deploy([routed('b', 'a.example:80/x'), routed('a', 'b.example:80 a.example:80')]);
  const description = { proxy: { state: 'failed', problem: 'no image' } } as const;
  await world.addNode('n2', { description });
  await world.addNode('n3', { description, status: { state: 'down' } });
  await world.addNode('n4', { description, spec: { labels: { 'swarm-ts.proxy': 'false' } } });
  const { routes, proxies } = await list();
  assert.deepEqual(
    routes.map((one) => `${formatRoute(one.route)} ${one.service_name} ${one.tasks_serving} ${one.certificate?.state}`),
    ['a.example:80 a 1 pending', 'a.example:80/x b 1 pending', 'b.example:80 a 1 pending'],
  );
  assert.deepEqual(
    Object.fromEntries(proxies.map(({ node_id, status, absence }) => [node_id, status?.problem ?? absence])),
    {
      n1: '',
      n2: 'no image',
      n3: 'it is down',
      n4: 'it has the label swarm-ts.proxy=false',
    },
  );
});

test('routes: a secret without usable users is refused, and closes a route that has it anyway', async () => {
  const { world, api, create, update, routesOf } = await start();
  const secret = (name: string, text: string) =>
    api.createSecret(whole('createSecret', { spec: { name, data: Buffer.from(text) } }), ADMIN);
  await secret('bad', 'alice');
  const { id } = await secret('team', 'alice:wonderland');
  await assert.rejects(create(routed('web', 'a.lan:80,users=none')), /secret not found: none/);
  await assert.rejects(create(routed('web', 'a.lan:80,users=bad')), /secret bad cannot be used: line 1 is not/);
  await create(routed('web', 'a.lan:80,users=team'));
  await assert.rejects(api.removeSecret(whole('removeSecret', { ref: id }), ADMIN), /in use/);
  const json = { Name: 'web', TaskTemplate: { ContainerSpec: { Image: 'web:2' } } };
  await update(withStoredExtensions(parseServiceSpec(json), world.named('web').spec));
  assert.deepEqual(routesOf('web'), ['a.lan:80,users=team']);

  const { view } = world.store;
  const secrets = { ...view.secrets, get: () => undefined };
  const [report] = runToCompletion(
    listRoutes(Object.create(view, { secrets: { value: secrets } }) as typeof view, 0),
  ).routes;
  assert.equal(report?.closed, 'the secret team cannot be used: it does not exist');
});

test('maintenance: it belongs to a host, and lasts through deploys and the removal of its service', async () => {
  const { api, deploy } = await start();
  const set = (on: boolean, hosts: string[], page = '') => api.setMaintenance({ hosts, on, page }, ADMIN);
  const hosts = async () => (await api.listRoutes({}, ADMIN)).maintenance.map(({ host }) => host);
  await deploy([routed('web', 'shop.lan:80 blog.lan:80')]);
  await assert.rejects(
    set(true, ['blog.lan', 'shpo.lan']),
    /no route has the host shpo\.lan: did you mean "shop\.lan"/,
  );
  await assert.rejects(set(true, ['shop.lan'], 'ü'.repeat(limits.maintenance_page_bytes_max)), {
    code: 'LIMIT_REACHED',
  });
  assert.deepEqual(await hosts(), []);
  await set(true, ['shop.lan']);
  await deploy([routed('next', 'shop.lan:80')], ['web']);
  await deploy([routed('next', 'other.lan:80')]);
  assert.deepEqual(await hosts(), ['shop.lan']);
  await set(false, ['shop.lan', 'other.lan']);
  assert.deepEqual(await hosts(), []);
});

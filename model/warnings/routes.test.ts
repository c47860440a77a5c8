import assert from 'node:assert/strict';
import test from 'node:test';
import { makeCluster, makeNetwork, makeNode, makeServiceSpec } from '../../proto/objects.js';
import type { RouteList } from '../cluster-api.js';
import { STACK_LABEL } from '../labels.js';
import { parseRoute, parseRoutes } from '../route/syntax.js';
import { EMPTY_FORECAST } from '../service/forecast.js';
import {
  listIngressShortageWarnings,
  listProxyPortWarnings,
  listRoutedNetworkWarnings,
  listRouteLabelWarnings,
  listSharedHostWarnings,
  listOverriddenRouteWarnings,
} from './routes.js';

const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
const answer =
  <Value>(value: Value) =>
  () =>
    Promise.resolve(value);
const NO_ROUTES: RouteList = { routes: [], proxies: [], internal_root: '', maintenance: [], reserved: [] };

const spec = (routes: string) =>
  makeServiceSpec({ name: 'web', routes: parseRoutes(routes), task_template: { networks: [{ target: 'back' }] } });
const change = (before: string, after: string) => ({ services: [{ spec: spec(after), before: spec(before) }] });

test('route warnings: the first route restarts tasks, opens a way out, and bypasses encryption', async () => {
  const driver_config = { options: { encrypted: '' } };
  const back = makeNetwork({ id: 'back', spec: { internal: true, driver_config } });
  const warnings = (before: string, ingress: object) => {
    const networks = [back, makeNetwork({ id: 'mesh', spec: { ingress: true, ...ingress } })];
    return listRoutedNetworkWarnings(change(before, 'a:80'), {
      cluster: { getCluster: () => Promise.resolve(makeCluster({})), listNetworks: answer({ networks }) },
      call,
    });
  };
  assert.match(
    (await warnings('', {})).join('\n'),
    /^web: .*restarts its tasks.*\n.*outbound access\n.*in plain text.*$/,
  );
  assert.equal((await warnings('', { driver_config })).length, 2);
  assert.deepEqual(await warnings('b:80', {}), []);
});

test('route warnings: a misspelt label', () => {
  const labels = { 'swarm-ts.routes': 'a:80', 'swarm-ts.route': 'b:80', 'swarm.router': 'c' };
  assert.deepEqual(listRouteLabelWarnings(makeServiceSpec({ name: 'web', labels })), [
    'web: the label swarm-ts.routes has no effect. Routes are read from swarm-ts.route',
  ]);
});

test('route warnings: a full ingress network', async () => {
  const unexpected = (): never => assert.fail('the plan has the forecast');
  const access = { cluster: { preview: unexpected, listTasks: unexpected, listNodes: unexpected }, call };
  const [warning] = await listIngressShortageWarnings(
    { services: [], forecast: { ...EMPTY_FORECAST, ingressShortage: 3 } },
    access,
  );
  assert.match(warning ?? '', /lacks 3 addresses.*swarm network grow ingress/);
});

test('route warnings: programs at the ports of the proxies, on the nodes that would run one', async () => {
  const nodes = ['true', 'false'].map((wanted) =>
    makeNode({ spec: { name: wanted, labels: { 'swarm-ts.proxy': wanted } } }),
  );
  const listeners = ['true', 'false'].map((hostname) => ({ hostname, port: 'tcp/80', address: '', program: 'nginx' }));
  const warnings = (list: RouteList) => {
    const cluster = { listRoutes: answer(list), listNodes: answer({ nodes }), findListeners: answer({ listeners }) };
    return listProxyPortWarnings(change('', 'a:80'), { cluster, call });
  };
  assert.match((await warnings(NO_ROUTES)).join('\n'), /^port 80\/tcp is in use by nginx on true, so [^\n]*$/);
  const status = { state: 'serving', problem: '', image: '', version: '', obstacle: null } as const;
  const proxies = [{ node_id: '', node_name: '', addr: '', absence: '', status }];
  assert.deepEqual(await warnings({ ...NO_ROUTES, proxies }), []);
});

test('route warnings: another service of the host still has the old certificate', async () => {
  const numbers = { tasks_serving: 0, tasks_wanted: 0, certificate: null, closed: '', dns_advice: '' };
  const routes = [{ route: parseRoute('a:80/x'), service_id: '', service_name: 'api', stack: '', ...numbers }];
  const access = { cluster: { listRoutes: answer({ ...NO_ROUTES, routes }) }, call };
  assert.deepEqual(await listSharedHostWarnings(change('a:80', 'a:80,tls=none'), access), [
    'a has one certificate, and service api still has tls=internal: change that too',
  ]);
  assert.deepEqual(await listSharedHostWarnings(change('a:80,tls=none', 'a:80'), access), []);
});

test('route warnings: another stack keeps a part of a new route', async () => {
  const numbers = { tasks_serving: 0, tasks_wanted: 0, certificate: null, closed: '', dns_advice: '' };
  const route = parseRoute('new.lan:80/login');
  const routes = [{ route, service_id: '', service_name: 'shop_web', stack: 'shop', ...numbers }];
  const access = { cluster: { listRoutes: answer({ ...NO_ROUTES, routes }) }, call };
  const warnings = (before: string, after: string, stack = 'bank') => {
    const next = { ...spec(after), labels: { [STACK_LABEL]: stack } };
    return listOverriddenRouteWarnings({ services: [{ spec: next, before: spec(before) }] }, access);
  };
  const text = 'web: services outside its stack keep a part of its requests: new.lan/login (service shop_web)';
  for (const added of ['new.lan:80', '*.lan:80']) assert.deepEqual(await warnings('new.lan:80/x', added), [text]);
  for (const added of ['new.lan:80/log', 'new.lan:80/login/x', 'old.lan:80'])
    assert.deepEqual(await warnings('', added), []);
  assert.deepEqual(await warnings('', 'new.lan:80', 'shop'), []);
  assert.deepEqual(await warnings('new.lan:80', 'new.lan:80 old.lan:80'), [], 'it is said once');
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NetworkChangesInput } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { diffSetups } from './setup-diff.js';
import { fitToExistingBackends, needsNewBackends } from './fit.js';
import { computeProxyPlan } from './plan.js';
import { buildSetupFiles } from './setup-files.js';
import type { ProxyPlan, WorkerSetup } from './setup.js';
import { recordsOf, service, target } from './testing/records.js';

const setupOf = (input: NetworkChangesInput, ...certified: string[]): ProxyPlan =>
  computeProxyPlan(recordsOf(input), new Set(certified));
const commands = (present: WorkerSetup, wanted: WorkerSetup): string[] =>
  diffSetups(present, fitToExistingBackends(wanted, present), () => false).commands;

test('proxy plan: each host has an entry for its root, and HTTP leads to tasks only without TLS', () => {
  const routes = ['a.test:80/api', 'b.test:80', 'c.test:80/x,tls=none', 'd.test,redirect=https://a.test,tls=none'];
  const files = buildSetupFiles(
    setupOf(
      {
        update_proxies: [{ key: 'proxy', acme_thumbprint: 'print' }],
        update_routes: [service('web', ...routes)],
        update_targets: [target('web', 2, { port: 81 }), target('web', 1), target('other', 3)],
      },
      'a.test',
    ),
    new Map(),
  );
  assert.deepEqual(files.get('http.map')?.trim().split('\n'), [
    'a.test/ to_https',
    'a.test/api/ to_https',
    'a.test/.well-known/acme-challenge/ challenge|print',
    'b.test/ uncertified',
    'b.test/.well-known/acme-challenge/ challenge|print',
    'c.test/ unknown',
    'c.test/x/ web:80:http:turns',
    'd.test/ redirect|https://a.test',
  ]);
  assert.deepEqual(files.get('https.map')?.trim().split('\n'), [
    'a.test/ unknown',
    'a.test/api/ web:80:http:turns',
    'b.test/ web:80:http:turns',
    'c.test/ unknown',
    'd.test/ unknown',
  ]);
  assert.deepEqual(files.get('backends.cfg')?.match(/server t.*/g), [
    'server t1:10.0.0.1:80:http 10.0.0.1:80 weight 1 pool-purge-delay 100ms',
    'server t2:10.0.0.2:81:http 10.0.0.2:81 weight 1 pool-purge-delay 100ms',
  ]);
});

test('proxy plan: among 1,000 routes, a new task is three commands, and the old one is closed last', () => {
  const update_routes = Array.from({ length: 1_000 }, (_, i) => service(`s${i}`, `s${i}.test:80`));
  const withTask = (number: number): WorkerSetup => setupOf({ update_routes, update_targets: [target('s7', number)] });
  assert.deepEqual(commands(withTask(1), withTask(2)), [
    'add server s7:80:http:turns/t2:10.0.0.2:80:http 10.0.0.2:80 weight 1 pool-purge-delay 100ms',
    'set server s7:80:http:turns/t2:10.0.0.2:80:http state ready',
    'set server s7:80:http:turns/t1:10.0.0.1:80:http state maint',
  ]);
});

test('proxy plan: only a new backend needs a reload, and until then the old one gets its tasks', () => {
  const withRoutes = (...routes: string[]): WorkerSetup =>
    setupOf({ update_routes: [service('web', ...routes)], update_targets: [target('web', 1)] });
  const present = withRoutes('a.test:80');
  for (const wanted of [withRoutes(), withRoutes('a.test:80', 'b.test:80/x')])
    assert.ok(!needsNewBackends(present, wanted));
  const moved = withRoutes('a.test:81');
  assert.ok(needsNewBackends(present, moved));
  assert.deepEqual(fitToExistingBackends(moved, present), {
    backends: new Map([['web:80:http:turns', new Map([['t1:10.0.0.1:81:http', 1]])]]),
    routes: present.routes,
    holds: new Map(),
  });
});

test('proxy plan: while the routes of a host disagree on TLS, each path still leads to its own service', () => {
  const update_routes = [service('web', 'a.test:80'), service('api', 'a.test:80/api,tls=none')];
  const { routes } = setupOf({ update_routes }, 'a.test');
  assert.deepEqual(
    [routes.https.get('a.test/api/'), routes.http.get('a.test/api/')],
    ['api:80:http:turns', 'to_https'],
  );
});

test('proxy plan: until the reload, routes that move apart never get the tasks at each other’s port', () => {
  const at = (a: number, b: number) =>
    setupOf({ update_routes: [service('web', `a.test:${a}`, `b.test:${b}`)], update_targets: [target('web', 1)] });
  const serversFor = (wanted: WorkerSetup) => [
    ...fitToExistingBackends(wanted, at(80, 80)).backends.get('web:80:http:turns')!.keys(),
  ];
  assert.deepEqual([serversFor(at(81, 81)), serversFor(at(81, 82))], [['t1:10.0.0.1:81:http'], []]);
});

test('proxy plan: gRPC may be quiet for an hour under the name that older agents gave its backend', () => {
  const routes = ['a.test:81,protocol=h2c', 'b.test:81,protocol=h2c,timeout=2s', 'c.test:80'];
  const text = [...buildSetupFiles(setupOf({ update_routes: [service('web', ...routes)] }), new Map()).values()].join(
    '',
  );
  assert.deepEqual(text.match(/^backend .*|timeout server .*/gm), [
    ...['backend web:81:h2c:turns', 'timeout server 3600000ms'],
    ...['backend web:81:h2c:turns:2000', 'timeout server 2000ms'],
    'backend web:80:http:turns',
  ]);
});

test('proxy plan: WebSockets beside h2c use HTTP/1.1', () => {
  const records = { update_routes: [service('web', 'a.test:81,protocol=h2c')] };
  const withTask = setupOf({ ...records, update_targets: [target('web', 1)] });
  assert.match(buildSetupFiles(withTask, new Map()).get('backends.cfg') ?? '', / proto h2 ws h1$/m);
  assert.match(commands(setupOf(records), withTask).join('\n'), / proto h2 ws h1$/m);
});

test('proxy plan: a route begins to log by commands, and keeps its backend', () => {
  const withLog = (log: boolean): WorkerSetup =>
    setupOf({
      update_routes: [service('web', `a.test:80,tls=none,log=${log}`, `b.test,redirect=a.test,tls=none,log=${log}`)],
    });
  assert.ok(!needsNewBackends(withLog(false), withLog(true)));
  assert.deepEqual(commands(withLog(false), withLog(true)), [
    'set map /run/proxy/http.map a.test/ web:80:http:turns||web',
    'set map /run/proxy/http.map b.test/ redirect|https://a.test|web',
  ]);
});

test('proxy plan: until the reload, a private route keeps its rules or is closed, but is never open', () => {
  const at = (key: string, rules: string): ProxyPlan =>
    setupOf({ update_routes: [service(key, `a.test:80,tls=none${rules}`)] });
  const meanwhile = (present: WorkerSetup, wanted: WorkerSetup) =>
    fitToExistingBackends(wanted, present).routes.http.get('a.test/');
  const [open, limited, office] = [at('web', ''), at('web', ',rate=1/s'), at('web', ',allow=10.0.0.1')];
  for (const present of [open, limited, setupOf({}), at('other', ',allow=10.0.0.1')])
    assert.equal(meanwhile(present, office), 'closed');
  assert.equal(meanwhile(office, at('web', ',allow=10.0.0.2')), office.routes.http.get('a.test/'));
  assert.equal(meanwhile(open, limited), open.routes.http.get('a.test/'));
  assert.equal(
    buildSetupFiles({ ...office, rules: open.rules }, new Map()).get('backends.cfg'),
    '',
    'its rules are unknown',
  );
});

test('proxy plan: unreachable tasks get requests only if no other task may', () => {
  const records = recordsOf({
    update_routes: [{ ...service('web', 'a.test:80,tls=none'), canary_percent: 0 }],
    update_targets: [target('web', 1), target('web', 2), target('web', 3, { canary: true })],
  });
  const servedWithout = (...taskIds: string[]): string[] => {
    records.setAvoidedTasks(new Set(taskIds));
    const servers = [...computeProxyPlan(records, new Set()).backends.values()].flatMap((backend) => [...backend]);
    return servers.flatMap(([name, weight]) => (weight > 0 ? name.slice(0, 2) : []));
  };
  assert.deepEqual(servedWithout('t1'), ['t2']);
  assert.deepEqual(servedWithout('t1', 't2'), ['t1', 't2']);
  assert.deepEqual(servedWithout(), ['t1', 't2']);
});

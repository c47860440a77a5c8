import assert from 'node:assert/strict';
import test from 'node:test';
import type { PortConfigInput } from '../../proto/gen/swarm/v1/PortConfig.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { parseRoutes } from '../route/syntax.js';
import type { ServiceSpec } from '../../proto/types.js';
import { listDroppedRuleRisks, listRuleBypassRisks } from './route-rules.js';
import { listHttpsCheckWarnings } from './routes.js';
import { accessTo, formatRisks } from './testing/cluster.js';

const spec = (routes: string, ...ports: PortConfigInput[]) =>
  makeServiceSpec({ name: 'web', routes: parseRoutes(routes), endpoint_spec: { ports } });
const listBypasses = (next: ServiceSpec, before: ServiceSpec | null = null): string[] =>
  listRuleBypassRisks({ services: [{ spec: next, before }] }).map((risk) => formatRisks([risk]));

test('route rules: only a port that visitors can reach, and that leads to the same tasks, is a bypass', () => {
  const port = { target_port: 80, published_port: 8000 };
  assert.match(
    listBypasses(spec('a:80,rate=1/s', port)).join(),
    /^web: its published port 8000 bypasses the rules of a\./,
  );
  const closed = spec('a:80,users=u', port);
  for (const before of [null, spec('a:80,rate=1/s', port), spec('a:80,users=u')])
    assert.match(listBypasses(closed, before).join(), /^ROUTE_EXPOSED web: its published port 8000/);
  assert.deepEqual(listBypasses(closed, closed), []);
  for (const other of [{ target_port: 22 }, { protocol: 'udp' }, { host_ip: '127.0.0.1' }] as const)
    assert.deepEqual(listBypasses(spec('a:80,users=u', { ...port, ...other })), []);
  assert.deepEqual(listBypasses(spec('a:80/x,strip=true', port)), []);
});

test('route rules: another route reaches the same pages', () => {
  const warnings = (routes: string) => listBypasses(spec(routes));
  assert.deepEqual(warnings('a:80 www.a:80 a:80/admin,users=u'), [
    'ROUTE_EXPOSED web: www.a reaches the same pages as a/admin, without its rules',
  ]);
  assert.equal(warnings('a:80 a:80/admin,users=u,strip=true').length, 1);
  for (const routes of ['a:80,users=u a:80/hook', 'a:80 admin.a:80,users=u', 'a:80 a:81/admin,users=u,strip=true'])
    assert.deepEqual(warnings(routes), []);
  assert.match(warnings('a:80,users=u,tls=none').join(), /^ROUTE_EXPOSED web: passwords for a travel in plain text/);
});

test('route rules: a path with a rule of its own does not get those of its host', () => {
  assert.deepEqual(listBypasses(spec('a:80,users=u a:80/login,rate=10/m')), [
    'ROUTE_EXPOSED web: a/login is served without "users" of a. To keep a rule, repeat it',
  ]);
  for (const routes of ['a:80,users=u a:80/login,users=u,rate=10/m', 'a:80,rate=1/s a:80/admin,users=u'])
    assert.deepEqual(listBypasses(spec(routes)), []);
});

test('route rules: a change ends a rule, also by a shorter route or a wildcard', async () => {
  const change = async (before: string, after: string) =>
    formatRisks(await listDroppedRuleRisks({ services: [{ spec: spec(after), before: spec(before) }] }, accessTo({})));
  assert.equal(
    await change('a:80,users=u,rate=1/s', 'a:80'),
    'ROUTE_EXPOSED web: a is served without "users" and "rate" from now on',
  );
  assert.equal(await change('a:80,rate=1/s', 'a:80'), 'web: a is served without "rate" from now on');
  assert.match(await change('a:80 a:80/x,allow=::1', 'a:80'), /^ROUTE_EXPOSED/);
  assert.match(await change('x.a.lan:80,allow=::1', '*.a.lan:80'), /^ROUTE_EXPOSED/);
  for (const after of ['', 'a:80,users=v', 'a,redirect=b']) assert.equal(await change('a:80,users=u', after), '');
});

test('route warnings: a readiness check with a path cannot reach a port that speaks HTTPS', () => {
  const countWarnings = (ready: object): number => {
    const routed = spec('a:443,protocol=https');
    return listHttpsCheckWarnings(makeServiceSpec({ ...routed, task_template: { ready } })).length;
  };
  const checks = [{ path: '/' }, { path: '/', port: 443 }, { path: '/', port: 80 }, { command: ['true'] }];
  assert.deepEqual(checks.map(countWarnings), [1, 1, 0, 0]);
});

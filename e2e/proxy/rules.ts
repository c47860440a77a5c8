/** Whom the rules of routes let in, and what their tasks get. */
import assert from 'node:assert/strict';
import { Agent } from 'node:http';
import type { TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { HEALTH_PATH } from '../../model/route/settings.js';
import { USERS, USERS_FILE } from '../../model/route/testing/users.js';
import { parseHtpasswd } from '../../model/route/users.js';
import { until } from '../lab/run.js';
import { ipv6Of } from '../scenarios/ipv6.js';
import { pemOf } from './certificate.js';
import type { ProxyStage } from './stage.js';
import type { Visit } from './visitor.js';

const basic = (name: string, password: string): string =>
  `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`;
const as = (name: string, password: string): Visit => ({ headers: { authorization: basic(name, password) } });
const MEMBER = as('bcrypt', 'bcrypt pw');

/** Spellings that some server reads as /admin. */
const DETOURS = [
  ...['//admin', '/%61dmin', '/x/../admin', '/./admin/users', '/x/%2e%2e/admin', '/x/..%2fadmin', '/x/..;/admin'],
  ...['/ADMIN', '/admin;x=1/users', '/;x/admin', '/\\admin', '/%2fadmin', '/admin%2fusers', '/admin%3f', '/admin%00'],
  ...['/%2561dmin', '/admin/open/../users', '/%zz/../admin', `${'/'.repeat(20_000)}admin`, '/v1/admin', '/v1//admin'],
];

/** `keepsLineEnds`: whether this HAProxy can send those of a maintenance page. */
export async function ruleTests(t: TestContext, it: ProxyStage, { keepsLineEnds = true }): Promise<void> {
  const { visitor, visitor6, stage } = it;
  const serve = (routes: readonly string[], file = USERS_FILE): void => {
    const read = parseHtpasswd({ text: file });
    const user_lists = 'users' in read ? [{ secret_id: '', users: read.users }] : [];
    it.route('app', routes, { user_lists });
  };
  const statuses = async (url: string, times: number, visit?: Visit, from = visitor): Promise<number[]> => {
    const all: number[] = [];
    while (all.length < times) all.push(await from.status(url, visit));
    return all;
  };
  it.tasks('app', 'a', 'b');
  it.certificates.set('staging.test', await pemOf('staging'));
  it.proxy = { ...it.proxy, acme_thumbprint: 'print' };

  await t.test('each kind of line lets its user in, and tasks get the name without the password', async () => {
    serve(['staging.test:8080,users=team']);
    await it.tellUntil('https://staging.test/', 401);
    const refused = await visitor.open('https://staging.test/');
    assert.match(refused.resume().headers['www-authenticate'] ?? '', /^Basic realm=/);
    for (const { name, password, hash = 'none' } of USERS) {
      for (const wrong of ['', `${password}x`, hash])
        assert.equal(await visitor.status('https://staging.test/', as(name, wrong)), 401, `${name}:${wrong}`);
      for (const turn of ['hashed', 'remembered']) {
        const visit = { headers: { ...as(name, password).headers, 'x-forwarded-user': 'root' } };
        const { headers } = await visitor.seen('https://staging.test/', visit);
        const told = Buffer.from(headers['x-forwarded-user'] ?? '', 'latin1').toString();
        assert.deepEqual([told, headers.authorization], [name, undefined], turn);
      }
    }
    for (const authorization of [basic('nobody', 'sha1 pw'), basic('md5', 'sha1 pw'), 'Basic', 'Basic !', 'Bearer x'])
      assert.equal(await visitor.status('https://staging.test/', { headers: { authorization } }), 401, authorization);
    const twice = { authorization: [basic('sha1', 'wrong'), basic('bcrypt', 'bcrypt pw')] };
    assert.equal(await visitor.status('https://staging.test/', { headers: twice }), 401);
  });

  await t.test('a visitor gets few wrong passwords hashed, and a known login needs no hash', async () => {
    const most = limits.route_wrong_passwords_max;
    const tries = await statuses('https://staging.test/', most + 5, as('costly', 'guess'), visitor6);
    assert.deepEqual([new Set(tries.slice(0, most)), tries.at(-1)], [new Set([401]), 429]);
    // The proxy hashes nothing more for this name and visitor.
    assert.equal(await visitor6.status('https://staging.test/', as('costly', 'costly')), 200);
    assert.equal(await visitor6.status('https://staging.test/', as('md5', 'guess')), 401);
  });

  await t.test('challenges and the health address stay open, and WebSockets need the password', async () => {
    serve(['staging.test:8080,users=team,allow=192.0.2.1,rate=1/h', 'ws.test:8080,tls=none,users=team']);
    await it.tellUntil('https://staging.test/', 403);
    assert.equal((await visitor.get('http://staging.test/.well-known/acme-challenge/token')).body, 'token.print');
    for (const scheme of ['http', 'https'])
      assert.equal(await visitor.status(`${scheme}://staging.test${HEALTH_PATH}`), 200);
    await assert.rejects(visitor.webSocket('ws.test'), /no upgrade, but 401/);
    const { echo, close } = await visitor.webSocket('ws.test', MEMBER.headers);
    assert.equal(await echo('word'), 'word');
    close();
  });

  await t.test('a removed user is out, also on a kept connection, and a route without users is closed', async () => {
    const kept = { ...MEMBER, agent: new Agent({ keepAlive: true }) };
    await visitor.seen('http://ws.test/', kept);
    serve(['ws.test:8080,tls=none,users=team'], 'other:password');
    await it.tell();
    await until('it is refused', async () => (await visitor.status('http://ws.test/', kept)) === 401);
    await visitor.seen('http://ws.test/', as('other', 'password'));
    kept.agent.destroy();
    serve(['ws.test:8080,tls=none,users=team'], 'damaged');
    await it.tellUntil('http://ws.test/', 503);
    assert.match((await visitor.get('http://ws.test/', as('other', 'password'))).body, /its users cannot be read/);
  });

  await t.test('no other spelling of a guarded path reaches the tasks, and a prefix is removed', async () => {
    const routes = ['', '/admin,users=team', '/admin/open', '/v1,strip=true'];
    serve(routes.map((rest) => `paths.test:8080${rest},tls=none`));
    await it.tellUntil('http://paths.test/admin', 401);
    for (const path of DETOURS) assert.equal(await visitor.status(`http://paths.test${path}`), 400, path.slice(-40));
    for (const path of ['/', '/administer', '/x/admin', '//x', '/100%25', '/a%20b;c=d?/../admin', '/admin/open/x'])
      assert.equal((await visitor.seen(`http://paths.test${path}`)).url, path);
    assert.equal((await visitor.seen('http://paths.test/admin/users', MEMBER)).url, '/admin/users');
    for (const [path, url] of Object.entries({
      '/v1': '/',
      '/v1/': '/',
      '/v1?a': '/?a',
      '/v1/v1/%61?b=/v1': '/v1/%61?b=/v1',
    })) {
      const seen = await visitor.seen(`http://paths.test${path}`);
      assert.deepEqual([seen.url, seen.headers['x-forwarded-prefix']], [url, '/v1']);
    }
  });

  const from = (address: string): Visit => ({ headers: { 'x-forwarded-for': address } });
  const h2 = stage.address('h2');

  await t.test('networks and rates see the visitor, and only a trusted balancer can name another', async () => {
    serve([
      'office.test:8080,tls=none,allow=192.0.2.0/24,2001:db8::/32',
      `near.test:8080,tls=none,allow=${h2},${ipv6Of('h2')}`,
      ...['one', 'two'].map((name) => `${name}.test:8080,tls=none,rate=3/h`),
    ]);
    await it.tellUntil('http://near.test/');
    await visitor6.seen('http://near.test/');
    assert.equal(await visitor.status('http://office.test/', from('192.0.2.1')), 403);
    assert.deepEqual(await statuses('http://one.test/', 4), [200, 200, 200, 429]);
    const refused = await visitor.open('http://one.test/', from('192.0.2.1'));
    assert.deepEqual([refused.resume().statusCode, refused.headers['retry-after']], [429, '3600']);
    assert.deepEqual([await visitor.status('http://two.test/'), await visitor6.status('http://one.test/')], [200, 200]);

    it.proxy = { ...it.proxy, trusted_networks: [`${h2}/32`] };
    await it.tell();
    await until('it trusts', async () => (await visitor.status('http://office.test/', from('192.0.2.1'))) === 200);
    await visitor.seen('http://office.test/', from('2001:db8::1'));
    // The balancer appends what it has seen to what the visitor claims.
    assert.equal(await visitor.status('http://office.test/', from('192.0.2.1, 198.51.100.1')), 403);
    assert.equal(await visitor.status('http://near.test/', from('198.51.100.1')), 403);
    assert.equal(await visitor6.status('http://office.test/', from('192.0.2.1')), 403);
    assert.deepEqual(await statuses('http://one.test/', 4, from('2001:db8::1')), [200, 200, 200, 429]);
    assert.equal(await visitor.status('http://one.test/', from('2001:db8::2')), 429, 'the same network');
    assert.equal(await visitor.status('http://one.test/', from('2001:db8:1::1')), 200);
  });

  await t.test('an old worker passes on who the visitor is', async () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    await visitor.seen('http://near.test/', { agent });
    serve([`office.test:8080,tls=none,allow=192.0.2.0/24`, `near.test:8080,tls=none,allow=192.0.2.9`]);
    await it.tellUntil('http://near.test/', 403);
    await it.tell();
    assert.equal(await visitor.status('http://office.test/', { agent, ...from('192.0.2.1') }), 200);
    assert.equal(await visitor.status('http://office.test/', { agent, ...from('198.51.100.1') }), 403);
    agent.destroy();
  });

  await t.test('a route that becomes private is closed at once, even if the reload is refused', async () => {
    serve(['late.test:8080,tls=none', 'other.test:8080,tls=none']);
    await it.tellUntil('http://late.test/');
    await it.shell('mv /run/proxy/shared/fallback.pem /run/fallback.pem');
    serve(['late.test:8080,tls=none,users=team', 'other.test:8080,tls=none', 'other.test:8080/new,tls=none,allow=::1']);
    await it.tell();
    await until('the status says so', async () => (await it.problem()).includes('rejected a change'));
    for (const url of ['http://late.test/', 'http://other.test/new']) assert.equal(await visitor.status(url), 503);
    await it.shell('mv /run/fallback.pem /run/proxy/shared/');
    serve(['late.test:8080,tls=none,users=team', 'staging.test:8080', 'staging.test:8082/api']);
    await it.tellUntil('http://late.test/', 401);
  });

  await t.test('maintenance needs no reload, outlasts one, and counts as no error of the service', async () => {
    const page = '<p>%[src] "$HOME" | ü\\n\n'.padEnd(limits.maintenance_page_bytes_max - 1, '.');
    const body = keepsLineEnds ? page : page.replace('\n', ' ');
    await it.sample('app');
    const newest = (await it.workers()).at(-1);
    it.proxy = { ...it.proxy, maintenance: [{ host: 'staging.test', page }, { host: 'late.test' }] };
    await it.tell();
    assert.equal(await it.problem(), '');
    for (const path of ['/', '/api/x'])
      assert.deepEqual(await visitor.get(`https://staging.test${path}`), { status: 503, location: '', body });
    assert.match((await visitor.get('http://late.test/')).body, /down for maintenance/);
    assert.equal(await visitor.status('http://staging.test/.well-known/acme-challenge/token'), 200);
    assert.equal((await it.workers()).at(-1), newest);
    assert.equal((await it.sample('app'))[0]?.errors, 0);
    await stage.node('h1').kill();
    stage.startNode('h1');
    it.route('more', ['more.test:8080,tls=none']);
    await it.tellUntil('http://more.test/', 503);
    assert.equal((await visitor.get('https://staging.test/')).body, body);
    it.proxy = { ...it.proxy, maintenance: [] };
    await it.tell();
    assert.equal((await visitor.seen('https://staging.test/api')).port, 8082);
    assert.equal(await visitor.status('http://late.test/'), 401);
  });
}

import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { formatRoute, parseRoute } from '../../../model/route/syntax.js';
import type { ListRoutesResponseInput } from '../../../proto/gen/swarm/v1/ListRoutesResponse.js';
import type { UpdateClusterRequest } from '../../../proto/gen/swarm/v1/UpdateClusterRequest.js';
import { FakeSwarm, NOW } from '../../testing/fake-swarm.js';
import { runStack } from '../../testing/stack-files.js';

const valid = { state: 'valid', not_after: formatRfc3339(NOW + 10 * 86_400_000) } as const;
const owner = { service_name: 'shop_web', tasks_serving: 2, tasks_wanted: 3 };
const LISTED: ListRoutesResponseInput = {
  routes: [
    { route: parseRoute('a.example:80'), ...owner, certificate: valid },
    { route: parseRoute('b.example,redirect=a.example'), ...owner, certificate: { problem: 'no address in DNS' } },
    { route: parseRoute('c.example:80/api,tls=none'), ...owner, service_name: 'api' },
  ],
  proxies: [
    { node_name: 'n1', addr: '10.0.0.1', status: { state: 'serving' } },
    { node_name: 'n2', addr: '10.0.0.2', status: { state: 'failed', problem: 'nginx has port 80' } },
    { node_name: 'n3', addr: '10.0.0.3', absence: 'it is down' },
  ],
};
const FILES = { 'a.yml': 'services: {web: {image: a, deploy: {x-route: "a.example:80"}}}' };
const TROUBLES = `On n2 (10.0.0.2), the proxy has failed: nginx has port 80
On n3 (10.0.0.3), no proxy can be relied on: it is down. DNS should not lead there
`;

async function start(t: TestContext, listed = LISTED) {
  const fake = await FakeSwarm.start({ ListRoutes: () => listed, ListVolumes: () => ({ volumes: [] }) });
  t.after(() => fake.stop());
  return { fake, swarm: (line: string) => fake.swarm(line.split(' ')) };
}

test('route ls: shows each route, and the troubles of proxies only to people', async (t) => {
  const { swarm } = await start(t);
  const { out, err } = await swarm('route ls');
  assert.deepEqual(
    out.split('\n').map((line) => line.trimEnd().split(/ {2,}/).join('|')),
    [
      'HOST|PATH|SERVICE|PORT|TASKS|CERTIFICATE|ERROR',
      'a.example|/|shop_web|80|2/3|valid, 10 days left',
      'b.example|/|shop_web|redirect to https://a.example|pending|no address in DNS',
      'c.example|/api|api|80|2/3|none',
      '',
    ],
  );
  assert.equal(err, TROUBLES);
  assert.deepEqual(await swarm('route ls -q'), { code: 0, out: 'a.example\nb.example\nc.example/api\n', err: '' });
  assert.match((await swarm('route ls --format {{.URL}}={{.Certificate}}')).out, /^https:\/\/a\.example=valid\n/);
});

test('route ca: prints the root, once there is one', async (t) => {
  assert.match((await (await start(t)).swarm('route ca')).err, /has no root CA for sites yet/);
  assert.equal((await (await start(t, { internal_root: 'root' })).swarm('route ca')).out, 'root\n');
});

test('stack deploy: ends with where its sites are served, and what is pending', async (t) => {
  const { fake } = await start(t);
  const { code, err } = await runStack(fake, FILES, ['deploy', '-c', 'a.yml', 'shop']);
  assert.equal(code, 0);
  assert.equal(
    err.slice(err.indexOf('Route ')),
    `Route https://a.example -> shop_web:80
Route https://b.example -> redirect to https://a.example
Served on n1 (10.0.0.1)
The certificate of b.example is pending: no address in DNS
${TROUBLES}Use "swarm route ls" to see the present state
`,
  );
});

test('stack deploy: without a change, shows the routes only while something is pending', async (t) => {
  const redeploy = async (fake: FakeSwarm): Promise<string> => {
    await runStack(fake, FILES, ['deploy', '-c', 'a.yml', 'shop']);
    return (await runStack(fake, FILES, ['deploy', '-c', 'a.yml', 'shop'])).err;
  };
  assert.match(await redeploy((await start(t)).fake), /^Nothing changed in stack shop\nRoute [^]* is pending/m);
  const routes = [{ route: parseRoute('a.example:80'), ...owner, certificate: valid }];
  const proxies = [{ node_name: 'n1', status: { state: 'serving' } } as const];
  assert.match(await redeploy((await start(t, { routes, proxies })).fake), /Nothing changed in stack shop\n$/);
});

test("a route's timeout is shown", async (t) => {
  const { fake, swarm } = await start(t);
  const create =
    'service create -d --name api --route c.example:80,timeout=15m -l swarm-ts.route=d.example,timeout=2h a';
  await swarm(create);
  assert.match(
    (await swarm('service inspect --pretty api')).out,
    /c\.example:80,timeout=15m\n d\.example:80,timeout=2h/,
  );
  assert.match((await swarm('service inspect api')).out, /"IdleTimeout": 900000000000/);
  const files = {
    'a.yml': 'services: {web: {image: a, deploy: {x-route: {host: e.example, port: 80, timeout: 90s}}}}',
  };
  const plan = await runStack(fake, files, ['plan', '--verbose', '-c', 'a.yml', 'shop']);
  assert.match(plan.out, /e\.example:80,timeout=1m30s/);
});

test('--route, --route-add and --route-rm', async (t) => {
  const { fake, swarm } = await start(t);
  const routes = () => [...fake.services.values()].flatMap(({ spec }) => spec.routes.map(formatRoute));
  const { err } = await swarm('service create -d --name api --route c.example:80/api -l swarm-ts.route=d.example a');
  assert.match(err, /^Route http:\/\/c\.example\/api -> api:80$/m);
  await swarm('service update -d --route-add C.example/api,tls=none --route-add *.e.example,tls=none api');
  assert.deepEqual(routes(), ['*.e.example:80,tls=none', 'c.example:80/api,tls=none', 'd.example:80']);
  const missed = await swarm('service update -d --route-rm *.e.example --route-rm d.example --route-rm c.example api');
  assert.match(
    missed.err,
    /d\.example found nothing .* from the label.*\n.* the service has c\.example\/api, d\.example\n/,
  );
  await swarm('service update -d --label-rm swarm-ts.route api');
  assert.match((await swarm('service inspect --pretty api')).out, /^Routes:\n c\.example:80\/api,tls=none\n(?! )/m);
});

test('swarm update: the settings of routes, with the key from stdin', async (t) => {
  const { fake } = await start(t);
  const flags = '--proxy-trusted 10.1.0.0/16,::1 --acme-ca ca.pem --acme-eab-id me --acme-eab-key -'.split(' ');
  const update = (key: string) =>
    fake.swarm(['update', ...flags], { readFile: () => 'a\nb\n', readSecret: () => Promise.resolve(key) });
  assert.match((await update('a2V5\r\n')).err, /^Warning: .*--acme-email/);
  const { proxy, acme } = (fake.sent('UpdateCluster')[0] as UpdateClusterRequest).spec!;
  assert.deepEqual(proxy?.trusted_networks, ['10.1.0.0/16', '::1/128']);
  assert.deepEqual([acme?.ca_certificate, acme?.eab_id, acme?.eab_key], ['a\nb', 'me', 'a2V5']);
  assert.match((await update('\n')).err, /it is empty/);
});

test('route ls: shows rules, maintenance and a closed route', async (t) => {
  const rules = 'allow=10.0.0.1,10.0.0.2,10.0.0.3,users=team';
  const { swarm } = await start(t, {
    routes: [
      { route: parseRoute(`a.example:80,${rules}`), ...owner, closed: 'no users' },
      { route: parseRoute('b.example:80'), ...owner },
    ],
    maintenance: [{ host: 'b.example', since: formatRfc3339(NOW - 3 * 3_600_000) }],
  });
  const { out, err } = await swarm('route ls');
  assert.deepEqual(
    out.split('\n').map((line) => line.trimEnd().split(/ {2,}/).slice(4).join('|')),
    [
      'TASKS|CERTIFICATE|RULES|ERROR',
      '2/3|none|allow=10.0.0.1/32,+2 users=team|closed: no users',
      'maintenance|none',
      '',
    ],
  );
  assert.match(err, /^b\.example has been in maintenance for 3 hours\./);
});

test('route maintenance: takes hosts as people write them', async (t) => {
  const sent: object[] = [];
  const fake = await FakeSwarm.start({ ListRoutes: () => ({}), SetMaintenance: (request) => (sent.push(request), {}) });
  t.after(() => fake.stop());
  const run = (...args: string[]) => fake.swarm(['route', 'maintenance', ...args]);
  assert.match((await run('on', 'a.example/api')).err, /without a port or a path/);
  assert.equal((await run('on', 'https://A.example/', 'a.example.')).out, 'a.example is in maintenance\n');
  assert.deepEqual(sent, [{ hosts: ['a.example'], on: true, page: '' }]);
});

test('service flags: the default order ends with an opt-out, or with a writable mount', async (t) => {
  const { fake, swarm } = await start(t);
  const changes = {
    '--env-add A=1': 'start-first start-first',
    '--update-order stop-first': 'stop-first stop-first',
    '--mount-add type=bind,source=/srv,target=/data': 'stop-first stop-first',
    '--mount-add type=bind,source=/srv,target=/data --update-order start-first': 'start-first start-first',
  };
  for (const [at, [flags, expected]] of Object.entries(changes).entries()) {
    await swarm(`service create -d --name web${at} --route a${at}.example:80 a`);
    const { code, err } = await swarm(`service update -d ${flags} web${at}`);
    assert.equal(code, 0, err);
    const format = '{{.Spec.UpdateConfig.Order}} {{.Spec.RollbackConfig.Order}}';
    assert.equal((await fake.swarm(['service', 'inspect', '-f', format, `web${at}`])).out.trim(), expected, flags);
  }
});

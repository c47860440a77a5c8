// Tier: promises
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import test from 'node:test';
import { routes } from '../api/routes/table.js';
import { hasCode } from '../lib/errors.js';
import { DOCKER_REQUEST_ROLES } from '../model/access/table.js';
import { Control, LocalNode } from '../proto/load.js';
import { getServiceMethods } from '../proto/messages.js';
import { connect } from '../proto/rpc/client.js';
import { managerForHolders, UPGRADE } from './testing/holders.js';
import { backup, restore, unary, until } from './testing/hosts.js';

test('access: every request of the Docker API, and every call about the host, with every role', async (t) => {
  const { admin, grant, ask, relay } = await managerForHolders(t);
  const tls = { view: await grant('vera', 'view'), deploy: await grant('ci', 'deploy'), admin };
  const ofEngine = [
    ...['POST /build', 'POST /images/create', 'POST /images/x/tag', 'GET /images/x/get', 'POST /images/prune'],
    ...['POST /containers/x/kill', 'PUT /containers/x/archive', 'GET /containers/x/export', 'POST /commit'],
    ...['GET /containers/x/top?ps_args=e', 'GET /volumes/x', 'POST /plugins/pull', 'POST /session', 'GET /unheard-of'],
    ...['POST /node/self/containers/create', 'GET /node/self/volumes/x/archive', 'GET /services/../containers/json'],
  ];
  const lines = [
    ...routes.map(({ method, path }) => `${method} ${path}`),
    ...Object.keys(DOCKER_REQUEST_ROLES),
    ...ofEngine,
  ];
  // These repeat the table on purpose.
  const forView =
    /^(GET|HEAD) \/(_ping|version|info|swarm|volumes|containers\/where|(nodes|services|tasks|secrets|configs|networks)(\/\{id\}(\/logs)?)?)$|stats$|control$/;
  const forDeploy =
    /^(POST|DELETE) \/((services|secrets|configs)\/.*|networks\/(create|\{id\}))$|\{(task|exec|image)\}|load$|layers\/|containers\/\{id\}\/json/;
  const skipped = ['GET /events', 'POST /swarm/leave', 'POST /swarm/init']; // for admin, they do not end, or end all
  for (const role of ['view', 'deploy', 'admin'] as const)
    for (const line of new Set(lines)) {
      if (role === 'admin' && skipped.includes(line)) continue;
      const isAllowed = role === 'admin' || forView.test(line) || (role === 'deploy' && forDeploy.test(line));
      const sent = line.replace('{port}', '80').replace(/\{\w+\}/, 'x');
      const { text: said } = await ask(tls[role], sent);
      const isRefused = said.includes(
        `"${sent.split('?')[0]?.replace(/\/node\/self|\/services\/\.\./, '')} needs the role`,
      );
      assert.equal(isRefused, !isAllowed, `${line} as ${role}: ${said}`);
    }

  const json = { 'Content-Type': 'application/json' };
  for (const [line, headers, body] of [
    ['POST /containers/x/exec', json, '{}'],
    ['POST /exec/x/start', UPGRADE, ''],
    ['POST /images/load', UPGRADE, ''],
    ['POST /networks/create', json, '{"Name":"shop_x","Driver":"macvlan"}'],
    ['DELETE /networks/bridge', {}, ''],
  ] as const)
    assert.equal((await ask(tls.deploy, line, headers, body)).code, 'ACCESS_REFUSED', line);

  for (const role of ['view', 'deploy', 'admin'] as const) {
    const local = connect(LocalNode, await relay(tls[role], role));
    t.after(() => local.close());
    for (const name of Object.keys(getServiceMethods('LocalNode'))) {
      // A member refuses all of these, and a leave without force.
      const asked =
        name === 'Backup'
          ? backup({ local })
          : name === 'Restore'
            ? restore({ local, addr: '' }, Buffer.alloc(1))
            : unary(local, name as 'Init', {});
      const error = await asked.catch((thrown: unknown) => thrown);
      const isRefused = hasCode(error, 'ACCESS_REFUSED') || /needs the role admin/.test(String(error));
      assert.equal(isRefused, role !== 'admin' && name !== 'GetStatus', `${name} as ${role}`);
    }
  }
});

test('access: the control API works over the network, and the history has the verified name', async (t) => {
  const { control, grant, ask, relay } = await managerForHolders(t);
  const tls = await grant('ci', 'deploy');
  const far = connect(Control, await relay(tls, 'ci'));
  t.after(() => far.close());
  const spec = {
    name: 'shop_web',
    task_template: { container_spec: { image: 'busybox:latest' }, networks: [{ target: 'none' }] },
  };
  await unary(far, 'CreateService', { spec });
  await assert.rejects(unary(far, 'GetUnlockKey', {}), { code: 'ACCESS_REFUSED' });
  const body = JSON.stringify({
    Name: 'shop_db',
    TaskTemplate: { ContainerSpec: { Image: 'busybox:latest' }, Networks: [{ Target: 'none' }] },
  });
  assert.equal((await ask(tls, 'POST /services/create', {}, body)).status, 201);
  for (const [ref, author] of [
    ['shop_web', 'ci'],
    ['shop_db', 'ci (Docker API)'],
  ] as const)
    assert.equal((await unary(control, 'ListServiceRevisions', { ref })).revisions[0]?.author, author);
});

test('access: a certificate ends when it is revoked or expires, and so do its connections', async (t) => {
  const { host, control, admin, certified, grant, ask, switched, served } = await managerForHolders(t);
  const old = await certified((csr) => unary(control, 'IssueApiCertificate', { name: 'laptop', csr, days: 1 }));
  const { grants } = await unary(control, 'ListGrants', { with_certificates: true });
  assert.deepEqual(
    grants.map(({ name, role }) => `${name} ${role}`),
    ['ana admin', 'laptop admin'],
  );
  assert.deepEqual((await unary(control, 'ListGrants', {})).grants, [], 'the sign-ins of the page');
  const isVouched = new X509Certificate(old.cert).verify(new X509Certificate(old.ca).publicKey);
  assert.equal(isVouched, false, 'a version without roles would accept it');

  const closed = once((await switched(old)).resume(), 'close');
  await unary(control, 'RevokeGrants', { ref: 'laptop', with_certificates: true });
  await closed;
  assert.match((await ask(old, 'GET /nodes')).text, /the certificate of laptop was revoked/);
  assert.equal((await ask(old, 'POST /swarm/control', UPGRADE)).status, 401);

  const brief = await grant('guest', 'view', 1e9);
  await until('it has expired', async () => /guest expired at/.test((await ask(brief, 'GET /nodes')).text));

  const file = await backup(host);
  await unary(host.local, 'Leave', { force: true });
  await restore(host, file);
  await served();

  const cut = once((await switched(admin)).resume(), 'close');
  await unary(control, 'IssueApiCertificate', { revoke: true });
  await cut;
  assert.deepEqual((await unary(control, 'ListGrants', { with_certificates: true })).grants, []);
});

test('access: the caller of an upgrade is known before the body of its request has arrived', async (t) => {
  const { grant, send } = await managerForHolders(t);
  const call = send(await grant('vera', 'view'), 'POST /exec/x/start', { ...UPGRADE, 'Content-Length': 2 });
  t.after(() => call.destroy());
  call.on('error', () => undefined).flushHeaders();
  const [{ statusCode }] = (await once(call, 'response')) as [{ statusCode: number }];
  assert.equal(statusCode, 403);
});

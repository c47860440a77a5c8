import assert from 'node:assert/strict';
import test from 'node:test';
import { mayUseDnsZone } from '../../../model/dns/names.js';
import { ROUTE_LABEL } from '../../../model/labels.js';
import { parseRoutes } from '../../../model/route/syntax.js';
import { collectWarnings } from '../../../model/warnings/rules.js';
import { makeDnsZone } from '../../../proto/dns-objects.js';
import { makeNetwork, makeService } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { callAs, labelsOf, serviceOf, twoStacks } from '../../testing/roles.js';
import { siteFiles } from '../../testing/site-pem.js';
import { StackAuthorizer } from './stack-authorizer.js';

const CI = callAs('deploy');

const site = (stack: string, routes: string): ServiceSpec =>
  serviceOf(stack, 'site', { routes: parseRoutes(routes), task_template: { networks: [{ target: `${stack}_net` }] } });

async function setUp() {
  const world = await twoStacks();
  const object = makeNetwork({ id: 'mesh', spec: { name: 'ingress', ingress: true } });
  await world.store.update(() => [{ action: 'create', kind: 'network', object }]);
  await world.asAdmin('createService', { spec: site('bank', 'www.bank.lan:80 *.pay.lan:80') });
  return world;
}

test('role deploy: no way of writing a route takes the host or the certificate of another stack', async () => {
  const { clock, ask, asAdmin } = await setUp();
  const { chain, key } = await siteFiles(['shop.example'], clock.now());
  await asAdmin('createSecret', {
    spec: { name: 'bank_site', labels: labelsOf('bank'), data: Buffer.from(chain + key) },
  });
  const cases = {
    'www.bank.lan:80/login': /another stack serves www\.bank\.lan.*stack share shop host:www\.bank\.lan/,
    'login.pay.lan:80': /another stack serves \*\.pay\.lan/,
    '*.bank.lan:80': /another stack serves www\.bank\.lan/,
    'shop.example:80,certificate=bank_site': /uses the secret bank_site/,
    'shop.example:80,users=bank_site': /uses the secret bank_site/,
  };
  for (const [route, message] of Object.entries(cases)) {
    const spec = site('shop', route);
    const labelled = { ...site('shop', ''), labels: { ...spec.labels, [ROUTE_LABEL]: route } };
    const refusal = { code: 'UNCONFINED', message };
    await assert.rejects(ask(CI, 'preview', { specs: [spec] }), refusal);
    for (const each of [spec, labelled]) {
      await assert.rejects(ask(CI, 'createService', { spec: each }), refusal);
      await assert.rejects(ask(CI, 'deployStack', { stack: 'shop', id: 'r', services: [{ spec: each }] }), refusal);
    }
  }
  await ask(CI, 'createService', { spec: site('shop', 'shop.bank.lan:80 a.b.pay.lan:80') });
});

test("role deploy: no refusal tells what another stack's secret contains", async () => {
  const { clock, store, ask, asAdmin } = await setUp();
  const { chain, key } = await siteFiles(['private.bank.example'], clock.now());
  await asAdmin('createSecret', {
    spec: { name: 'bank_site', labels: labelsOf('bank'), data: Buffer.from(chain + key) },
  });
  const version = store.view.services.byName('shop_web')?.version.index;
  for (const secret of ['bank_site', 'bank_key']) {
    const route = `shop.example:80,certificate=${secret}`;
    const labelled = { ...site('shop', ''), labels: { ...labelsOf('shop'), [ROUTE_LABEL]: route } };
    for (const spec of [site('shop', route), labelled]) {
      const requests = {
        preview: { specs: [spec] },
        createService: { spec },
        updateService: { ref: 'shop_web', version, spec: { ...spec, name: 'shop_web' } },
        deployStack: { stack: 'shop', id: 'r', services: [{ spec }] },
      };
      for (const [method, request] of Object.entries(requests)) {
        await assert.rejects(asAdmin(method, request), /cannot be used/, method);
        await assert.rejects(
          ask(CI, method, request),
          { code: 'UNCONFINED', message: /uses the secret bank_/ },
          method,
        );
      }
    }
  }
});

test('an administrator is warned of a path that the role deploy has routed in advance', async () => {
  const { api, ask } = await setUp();
  await ask(CI, 'createService', { spec: site('shop', 'new.lan:80/login') });
  const services = [{ spec: site('bank', 'new.lan:80'), before: site('bank', 'www.bank.lan:80') }];
  const warnings = await collectWarnings({ services }, { cluster: api, call: callAs('admin') });
  assert.match(warnings.map(({ text }) => text).join(), /^bank_site: .*new\.lan\/login \(service shop_site\)$/);
});

test('role deploy: on a host of others, it keeps the path that it was given', async () => {
  const { store, ask } = await setUp();
  await ask(callAs('deploy', ['host:www.bank.lan']), 'createService', { spec: site('shop', 'www.bank.lan:80/shop') });
  const update = (routes: string) => {
    const version = store.view.services.byName('shop_site')?.version.index;
    return ask(CI, 'updateService', { ref: 'shop_site', version, spec: site('shop', routes) });
  };
  await update('www.bank.lan:81/shop');
  for (const routes of ['www.bank.lan:81/more', 'www.bank.lan:81/shop,tls=acme'])
    await assert.rejects(update(routes), { code: 'UNCONFINED' });
});

test('role deploy: no automatic rollback brings back a host that another stack serves by now', async () => {
  const { store } = await setUp();
  const own = new StackAuthorizer(store.view, { id: 'g', name: 'ci', role: 'deploy', stacks: ['shop'], shared: [] });
  const service = (failure_action: 'pause' | 'rollback') =>
    makeService({
      spec: { ...site('shop', ''), update_config: { failure_action } },
      previous_spec: site('shop', 'www.bank.lan:80/login'),
    });
  own.checkRollbackTarget(service('pause'));
  assert.throws(() => own.checkRollbackTarget(service('rollback')), { code: 'UNCONFINED', message: /would return to/ });
});

test('role deploy: maintenance is only for hosts whose routes are all its own', async () => {
  const { ask, asAdmin } = await setUp();
  await asAdmin('createService', { spec: site('shop', 'shop.lan:80 www.bank.lan:80/shop') });
  await asAdmin('setMaintenance', { hosts: ['*.pay.lan'], on: true });
  for (const on of [true, false]) await ask(CI, 'setMaintenance', { hosts: ['shop.lan'], on });
  for (const request of [
    { hosts: ['shop.lan', 'www.bank.lan'], on: true },
    { hosts: ['*.pay.lan'], on: true, page: 'mine' },
    { hosts: ['*.pay.lan'], on: false },
  ])
    await assert.rejects(ask(CI, 'setMaintenance', request), { code: 'STACK_REFUSED' });
});

test('role deploy: the plan of the next stack on a host warns of the maintenance page that it has left', async () => {
  const { api, ask } = await setUp();
  const plan = async (stack: string): Promise<string> => {
    const services = [{ spec: { ...site(stack, 'left.lan:80/next'), name: `${stack}_next` }, before: null }];
    const cluster = { ...api, findListeners: () => Promise.resolve({ listeners: [] }) };
    return (await collectWarnings({ services }, { cluster, call: callAs('admin') })).map(({ text }) => text).join();
  };
  await ask(CI, 'createService', { spec: site('shop', 'left.lan:80') });
  await ask(CI, 'setMaintenance', { hosts: ['left.lan'], on: true, page: 'mine' });
  assert.doesNotMatch(await plan('shop'), /maintenance/);
  await ask(CI, 'removeService', { ref: 'shop_site' });
  assert.match(await plan('bank'), /another stack may have set.* swarm route maintenance off left\.lan/);
});

test("role deploy: only an administrator's own route lets its hosts into a zone", async () => {
  const { store, ask, asAdmin } = await setUp();
  const stored = () => store.view.services.byName('shop_site') ?? assert.fail();
  const update = (request: object) =>
    asAdmin('updateService', { ref: 'shop_site', version: stored().version.index, ...request });
  const allowed = () =>
    ['mail.lan', 'own.lan'].filter((host) => mayUseDnsZone(host, makeDnsZone({}), store.view.services));
  await ask(CI, 'createService', { spec: site('shop', 'mail.lan:80') });
  const powerful = site('shop', 'mail.lan:80');
  powerful.task_template.container_spec.capability_add = ['CAP_NET_ADMIN'];
  await update({ spec: powerful });
  assert.deepEqual([stored().confinement, allowed()], [null, []]);
  const both = site('shop', 'mail.lan:80 own.lan:80');
  await update({ spec: both });
  assert.deepEqual(allowed(), ['own.lan']);
  await update({ spec: site('shop', 'own.lan:80') });
  await update({ rollback: true });
  assert.deepEqual(allowed(), ['own.lan']);
  await update({ spec: site('shop', 'own.lan:80') });
  await update({ spec: both });
  assert.deepEqual(allowed(), ['mail.lan', 'own.lan']);
});

test("role deploy: an administrator's deploy approves its hosts, also if nothing else changes", async () => {
  const { store, asAdmin } = await setUp();
  const stored = store.view.services.byName('bank_site') ?? assert.fail();
  await store.update(() => [
    { action: 'update', kind: 'service', object: { ...stored, unapproved_hosts: ['www.bank.lan'] } },
  ]);
  const isAllowed = () => mayUseDnsZone('www.bank.lan', makeDnsZone({}), store.view.services);
  assert.equal(isAllowed(), false);
  await asAdmin('deployStack', { stack: 'bank', id: 'r1', services: [{ spec: stored.spec }] });
  assert.equal(isAllowed(), true);
});

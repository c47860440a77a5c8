import assert from 'node:assert/strict';
import test from 'node:test';
import { parseRoutes } from '../../../model/route/syntax.js';
import { collectWarnings } from '../../../model/warnings/rules.js';
import { makeNetwork, makeService } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { callAs, serviceOf, twoStacks } from '../../testing/roles.js';

const [CI, ADMIN] = [callAs('deploy'), callAs('admin')];
const RESERVED = { code: 'ROUTE_RESERVED', message: /removed stack bank.*swarm stack rm --purge bank/ };

const makeSite = (stack: string, routes: string, name = 'site'): ServiceSpec =>
  serviceOf(stack, name, { routes: parseRoutes(routes), task_template: { networks: [{ target: `${stack}_net` }] } });

/** The stack "bank" has served www.bank.lan, and is removed. */
async function setUp() {
  const world = await twoStacks();
  const { store, ask, asAdmin } = world;
  const object = makeNetwork({ id: 'mesh', spec: { name: 'ingress', ingress: true } });
  await store.update(() => [{ action: 'create', kind: 'network', object }]);
  await asAdmin('createService', { spec: makeSite('bank', 'www.bank.lan:80') });
  for (const ref of ['bank_db', 'bank_site']) await asAdmin('removeService', { ref });
  const update = (call: typeof CI, spec: ServiceSpec) =>
    ask(call, 'updateService', { ref: spec.name, version: store.view.services.byName(spec.name)?.version.index, spec });
  return { ...world, update };
}

test('role deploy: the hosts of a removed stack are reserved until it is purged', async () => {
  const { ask, asAdmin } = await setUp();
  for (const route of ['www.bank.lan:80', 'www.bank.lan:80/login', '*.bank.lan:80']) {
    const spec = makeSite('shop', route);
    await assert.rejects(ask(CI, 'preview', { specs: [spec] }), RESERVED);
    await assert.rejects(ask(CI, 'createService', { spec }), RESERVED);
    await assert.rejects(ask(CI, 'deployStack', { stack: 'shop', id: 'r', services: [{ spec }] }), RESERVED);
  }
  await asAdmin('purgeStack', { stack: 'bank' });
  await ask(CI, 'createService', { spec: makeSite('shop', 'www.bank.lan:80') });
});

test('the store refuses a reserved route to a confined service, whoever writes it', async () => {
  const { store } = await setUp();
  const create = (stacks: string[]) => {
    const spec = serviceOf('shop', 'site', { routes: parseRoutes('www.bank.lan:80') });
    const object = makeService({ id: 's', spec, confinement: { holder: 'ci', stacks } });
    return store.update(() => [{ action: 'create', kind: 'service', object }]);
  };
  await assert.rejects(create(['shop']), RESERVED);
  await create(['shop', 'bank']);
});

test('an administrator takes a reserved route, and the plan warns that this blocks the undo', async () => {
  const { api, asAdmin } = await setUp();
  const cluster = { ...api, findListeners: () => Promise.resolve({ listeners: [] }) };
  const plan = async (spec: ServiceSpec): Promise<string> =>
    (await collectWarnings({ services: [{ spec, before: null }] }, { cluster, call: ADMIN }))
      .map(({ text }) => text)
      .join();
  const spec = makeSite('shop', 'www.bank.lan:80');
  assert.match(await plan(spec), /www\.bank\.lan .*"swarm stack rollback bank" is refused/);
  for (const other of [makeSite('bank', 'www.bank.lan:80'), makeSite('shop', 'www.bank.lan:80/shop')])
    assert.doesNotMatch(await plan(other), /rollback/);
  await asAdmin('createService', { spec });
});

test('a holder keeps a reserved route that an administrator has added or shared', async () => {
  const { ask, asAdmin, update } = await setUp();
  const spec = makeSite('shop', 'www.bank.lan:80');
  await ask(CI, 'createService', { spec: makeSite('shop', 'shop.lan:80') });
  await update(ADMIN, spec);
  await update(CI, { ...spec, sticky: true });
  const moved = makeSite('shop', 'www.bank.lan:80', 'next');
  await ask(CI, 'preview', { specs: [moved], remove_services: ['shop_site'] });
  await asAdmin('removeService', { ref: 'shop_site' });
  await assert.rejects(ask(CI, 'createService', { spec }), RESERVED);
  await ask(callAs('deploy', ['host:www.bank.lan']), 'createService', { spec });
});

test('a stack that has served the route too can be brought back', async () => {
  const { ask, asAdmin } = await setUp();
  const spec = makeSite('shop', 'www.bank.lan:80');
  await asAdmin('createService', { spec });
  for (const ref of ['shop_web', 'shop_site']) await asAdmin('removeService', { ref });
  await ask(CI, 'createService', { spec });
});

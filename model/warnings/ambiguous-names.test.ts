import assert from 'node:assert/strict';
import test from 'node:test';
import { runInSlices } from '../../lib/slices.js';
import { callAs, twoStacks } from '../../manager/testing/roles.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { convertSharing } from '../../stackfiles/testing/shared-network.js';
import { NO_SAMPLES } from '../health/problem.js';
import { buildHealthReport } from '../health/report.js';
import { computeAlertTimes } from '../health/times.js';
import { ARCHIVE_LABEL, STACK_LABEL, STANDBY_STACK_LABEL } from '../labels.js';
import { EMPTY_FORECAST } from '../service/forecast.js';
import { listAmbiguousNameWarnings } from './ambiguous-names.js';

const PROXY = 'networks: [proxy]';
const plain = (name: string, labels = {}, aliases: string[] = []): ServiceSpec =>
  makeServiceSpec({
    ...{ name, labels },
    task_template: { container_spec: { image: 'app', env: ['DB_HOST=db'] }, networks: [{ target: 'proxy', aliases }] },
  });
const app = (stack: string): ServiceSpec[] => convertSharing(stack, { app: PROXY, api: PROXY });

async function storeServices(specs: readonly ServiceSpec[]) {
  const { api, ask, asAdmin, store, clock } = await twoStacks();
  for (const name of ['proxy', 'mail']) await asAdmin('createNetwork', { spec: { name } });
  for (const spec of specs) await asAdmin('createService', { spec, accepted: { values: ['AMBIGUOUS_NAME'] } });
  const warn = (wanted: readonly ServiceSpec[], more = {}, call = callAs('admin')) => {
    const services = wanted.map((spec) => ({ spec, before: store.view.services.byName(spec.name)?.spec ?? null }));
    return listAmbiguousNameWarnings({ services, ...more }, { cluster: api, call });
  };
  const { view } = store;
  const facts = { view, now: clock.now(), times: computeAlertTimes(view.cluster()), samples: NO_SAMPLES };
  const health = await runInSlices(buildHealthReport(facts), clock);
  return { ask, asAdmin, warn, store, health, notes: health.risks.filter((note) => note.includes('ambiguous')) };
}

test('ambiguous names: production and its previews alone are quiet, also with the receiver of a WAL', async () => {
  const receiver = plain('receiver', { [ARCHIVE_LABEL]: 'v1' });
  const { warn, notes } = await storeServices([...app('shop'), ...app('pr-1'), receiver]);
  assert.deepEqual([notes, await warn(app('pr-2'))], [[], []]);
});

test('ambiguous names: a third stack is warned, and so is the stack that takes the name a second time', async () => {
  const edge = convertSharing('edge', { nginx: `${PROXY}, environment: [A=http://app/], command: proxy api:80` });
  const text =
    'in network proxy, the names "api" (pr-1_api, shop_api), "app" (pr-1_app, shop_app) are ambiguous for edge_nginx. Calls from there need full names';
  const withoutEdge = await storeServices([...app('shop'), ...app('pr-1')]);
  assert.deepEqual(await withoutEdge.warn(edge), [text]);
  const withoutShop = await storeServices([...edge, ...app('pr-1')]);
  assert.deepEqual(withoutShop.notes, []);
  assert.deepEqual(await withoutShop.warn(app('shop')), [text]);
  const confined = callAs('deploy', ['network:proxy']);
  assert.deepEqual(await withoutShop.warn(app('shop'), {}, confined), [], "it cannot read the caller's variables");

  const all = await storeServices([...edge, ...app('shop'), ...app('pr-1')]);
  assert.deepEqual(all.notes, [text]);
  assert.ok(!JSON.stringify(all.health.troubles).includes('ambiguous'), 'nobody gets an alert');
  assert.deepEqual(await all.warn(edge, { forecast: EMPTY_FORECAST }), [text]);
  assert.deepEqual(await all.warn(edge, { forecast: EMPTY_FORECAST, removed: ['pr-1_api', 'pr-1_app'] }), []);
  assert.deepEqual(await all.warn([all.store.view.services.byName('edge_nginx')!.spec]), [], 'an update of its image');
  assert.deepEqual(await all.warn(convertSharing('other', { job: 'networks: [mail]' })), []);
});

test('ambiguous names: only a caller that mentions the name counts, also in a config', async () => {
  const traefik = convertSharing('edge', { traefik: `${PROXY}, command: --api, environment: [A=/app, B=shop_app:80]` });
  const { warn, notes, asAdmin } = await storeServices([...traefik, ...app('shop'), ...app('pr-1')]);
  assert.deepEqual([notes, await warn(traefik, { forecast: EMPTY_FORECAST })], [[], []]);
  const nginx = makeServiceSpec({
    name: 'nginx',
    task_template: { container_spec: { configs: [{ config_name: 'site' }] }, networks: [{ target: 'proxy' }] },
  });
  const config = (host: string) => ({ name: 'site', data: Buffer.from(`proxy_pass http://${host};`) });
  assert.deepEqual(await warn([nginx]), []);
  await asAdmin('createConfig', { spec: config('app') });
  assert.match((await warn([nginx])).join(), /"app" .* is ambiguous for nginx\./);
  assert.deepEqual(await warn([nginx], { configs: [config('shop_app')] }), []);
});

test('ambiguous names: aliases count in any case, across the networks of a caller, and for services without a stack', async () => {
  const { warn } = await storeServices([
    ...convertSharing('shop', { db: PROXY }),
    ...convertSharing('post', { store: 'networks: { mail: { aliases: [DB] } }' }),
    plain('blue', {}, ['site']),
    plain('green', {}, ['site']),
  ]);
  assert.deepEqual(await warn(convertSharing('crm', { app: 'networks: [proxy, mail], command: db:5432' })), [
    'in networks mail, proxy, the name "db" (post_store, shop_db) is ambiguous for crm_app. Calls from there need full names',
  ]);
  assert.deepEqual(
    await warn(convertSharing('crm', { app: 'networks: [proxy, mail], command: db:5432', db: 'networks: [mail]' })),
    [],
  );
  assert.match((await warn([plain('db')])).join(), /"db" \(db, shop_db\) is ambiguous for blue, green\./);
});

test("hostnames: one that the engine would answer instead of a stack's own service is named", async () => {
  const slotted = `${PROXY}, hostname: "es{{ .Task.Slot }}"`;
  const { warn } = await storeServices(convertSharing('shop', { app: PROXY, db: PROXY, es: slotted }));
  const preview = async (services: Record<string, string>) => (await warn(convertSharing('pr-1', services))).join('\n');
  assert.equal(
    await preview({ db: `${PROXY}, hostname: DB` }),
    'the hostname "db" of pr-1_db can take the calls that shop_app, shop_db, shop_es mean for a service of their own stack, since the engine of a node resolves hostnames first. Remove or change that hostname',
  );
  assert.match(await preview({ es: slotted }), /^the hostname "es\{\{\.Task\.Slot\}\}" of pr-1_es, shop_es /);
  for (const keys of [
    'hostname: db',
    `${PROXY}, hostname: mail.example.com`,
    `${PROXY}, hostname: "{{.Service.Name}}"`,
  ])
    assert.equal(await preview({ db: keys }), '', keys);

  const route = (host: string) => `x-route: "${host}:80"`;
  const site = convertSharing('site', { web: route('a.test'), api: '' });
  const other = convertSharing('pr-1', { api: `${route('b.test')}, hostname: api` });
  assert.deepEqual(await warn([...site, ...other]), [], 'they share only the ingress network');
});

test("names: the role deploy cannot put its service among another stack's names", async () => {
  const { ask } = await storeServices([]);
  const create = (labels: object) =>
    ask(callAs('deploy', ['network:proxy']), 'createService', { spec: plain('shop_db', labels, ['db']) });
  await assert.rejects(create({ [STACK_LABEL]: 'bank' }), { code: 'STACK_REFUSED' });
  await assert.rejects(create({ [STANDBY_STACK_LABEL]: 'bank' }), { code: 'UNCONFINED' });
  await create({ [STACK_LABEL]: 'shop' });
});

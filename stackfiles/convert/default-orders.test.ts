import assert from 'node:assert/strict';
import test from 'node:test';
import { convertProject } from './convert.js';
import { loadFiles, web } from '../testing/files.js';
import { withDefaultUpdateOrders } from './default-orders.js';

/** Returns the orders of updates and rollbacks. */
async function ordersOf(keys: string): Promise<string> {
  const wanted = convertProject(loadFiles({ 'a.yml': web(keys, 'volumes: {data: {}}') }).project, 'shop');
  const [spec] = (await withDefaultUpdateOrders(wanted, [])).services;
  return [spec?.update_config, spec?.rollback_config].map((config) => config?.order ?? 'unset').join();
}
const ROUTE = 'x-route: "a.test:80"';
const [BOTH, NEITHER] = ['start_first,start_first', 'unset,unset'];

test('default orders: a routed service starts first, unless two of its tasks would share something', async () => {
  const cases = {
    [ROUTE]: BOTH,
    'deploy: {labels: {swarm-ts.route: "a.test:80"}}': BOTH,
    [`${ROUTE}, volumes: ["data:/data:ro"], tmpfs: [/tmp]`]: BOTH,
    'ports: ["8080:80"]': NEITHER,
    'x-route: "a.test,redirect=b.test"': NEITHER,
    [`${ROUTE}, volumes: ["data:/data"]`]: NEITHER,
    [`${ROUTE}, volumes: ["/srv:/data"]`]: NEITHER,
    [`${ROUTE}, devices: [/dev/ttyUSB0]`]: NEITHER,
    [`${ROUTE}, ports: [{target: 53, published: 53, mode: host}]`]: NEITHER,
  };
  for (const [keys, expected] of Object.entries(cases)) assert.equal(await ordersOf(keys), expected, keys);
});

test('default orders: a written order wins, and other settings choose none', async () => {
  const written = (settings: string) => ordersOf(`${ROUTE}, deploy: {${settings}}`);
  assert.equal(await written('update_config: {order: stop-first}'), 'stop_first,unset');
  assert.equal(await written('rollback_config: {order: stop-first}'), 'start_first,stop_first');
  assert.equal(await written('update_config: {parallelism: 2}'), BOTH);
});

const CHECK = 'healthcheck: {test: "wget -qO- http://localhost/"}';

/** Returns the update settings of `api`, beside a service `front`. */
async function completeApi(api: string, front: string, { rest = '' } = {}) {
  const image = api.includes('image:') ? '' : 'image: api, ';
  const text = `services:\n  api: {${image}${api}}\n  front: {image: nginx, ${front}}\n${rest}`;
  const wanted = convertProject(loadFiles({ 'a.yml': text }).project, 'shop');
  const { services } = await withDefaultUpdateOrders(wanted, []);
  return services[0]?.update_config;
}
const startsFirst = async (...args: Parameters<typeof completeApi>) =>
  (await completeApi(...args))?.order === 'start_first';

test('default orders: a stateless service with a check starts first if others call it', async () => {
  for (const front of [
    'depends_on: [api]',
    'environment: {BACKEND: "http://user:pw@api/v1"}',
    'environment: {API_HOST: api}',
    'command: [proxy, --to, "shop_api:8080"]',
  ])
    assert.ok(await startsFirst(CHECK, front), front);
  assert.ok(await startsFirst(`${CHECK}, ports: ["8080:80"]`, ''));
  assert.ok(await startsFirst('x-ready: {path: /up, port: 80}', 'depends_on: [api]'));
  const rest = 'configs: {site: {content: "location / { proxy_pass http://api; }"}}';
  assert.ok(await startsFirst(CHECK, 'configs: [site]', { rest }));
});

test('default orders: workers, singletons and services without a check stop first', async () => {
  const called = 'environment: {BACKEND: "http://api"}';
  for (const [api, front] of [
    [CHECK, ''],
    [CHECK, 'environment: {BACKEND: "https://api.example.com", ROLE: api, PREFIX: /api}'],
    ['healthcheck: {test: "pgrep worker"}', 'depends_on: [api]'],
    ['healthcheck: {disable: true}', called],
    ['ports: ["8080:80"]', called],
    [`${CHECK}, image: "redis:7"`, called],
    [`${CHECK}, image: "rabbitmq:4-management"`, called],
    [`${CHECK}, hostname: one`, called],
    [`${CHECK}, volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]`, called],
    [`${CHECK}, deploy: {update_config: {order: stop-first}}`, called],
  ] as const)
    assert.ok(!(await startsFirst(api, front)), `${api}; ${front}`);
});

test('default orders: update settings record that they have no order', async () => {
  const isUnset = async (settings: string) =>
    (await completeApi(`deploy: {update_config: {${settings}}}`, ''))?.order_unset ?? false;
  assert.equal(await isUnset('failure_action: rollback'), true);
  assert.equal(await isUnset('order: stop-first'), false);
});

test('default orders: start-first settings record that they have no parallelism', async () => {
  const isUnset = async (keys: string) => (await completeApi(keys, ''))?.parallelism_unset ?? false;
  assert.equal(await isUnset(ROUTE), true);
  assert.equal(await isUnset('deploy: {update_config: {order: start-first}}'), true);
  assert.equal(await isUnset(`${ROUTE}, deploy: {update_config: {parallelism: 1}}`), false);
  assert.equal(await isUnset('deploy: {update_config: {failure_action: rollback}}'), false);
});

test('default orders: Keycloak and databases stop first, even with a route and without a volume', async () => {
  for (const keys of [
    'image: "quay.io/keycloak/keycloak:26.1", x-route: "a.test:80"',
    `image: "influxdb:3-core", command: influxdb3 serve, ports: ["81:81"], ${CHECK}`,
    `image: bitnami/postgresql-repmgr, ports: ["81:81"], ${CHECK}`,
    `image: couchdb, ${ROUTE}`,
    `image: mykeycloak, command: start --optimized, ${ROUTE}`,
  ])
    assert.equal(await startsFirst(keys, ''), false, keys);
});

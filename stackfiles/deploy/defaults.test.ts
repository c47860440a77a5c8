import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { localCall } from '../../manager/testing/timeline.js';
import { parseDefaults } from '../../model/defaults.js';
import { makeCluster } from '../../proto/objects.js';
import { convert } from '../convert/convert.js';
import { loadFiles, web } from '../testing/files.js';
import { withSwarmDefaults } from './defaults.js';

/** Returns the orders of updates and rollbacks. */
async function ordersOf(keys: string, defaults = '0.17'): Promise<string> {
  const cluster = { getCluster: () => Promise.resolve(makeCluster({ spec: { defaults } })) };
  const context = { cluster, call: localCall(), clock: new SimClock(), random: new SeededRandom(1) };
  const wanted = convert(loadFiles({ 'a.yml': web(keys, 'volumes: {data: {}}') }).project, 'shop');
  const [spec] = (await withSwarmDefaults(context, wanted)).services;
  return [spec?.update_config, spec?.rollback_config].map((config) => config?.order ?? 'unset').join();
}
const ROUTE = 'x-route: "a.test:80"';
const [BOTH, NEITHER] = ['start_first,start_first', 'unset,unset'];

test('defaults: a routed service starts first, unless two of its tasks would share something', async () => {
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

test('defaults: a written order wins, and other settings choose none', async () => {
  const written = (settings: string) => ordersOf(`${ROUTE}, deploy: {${settings}}`);
  assert.equal(await written('update_config: {order: stop-first}'), 'stop_first,unset');
  assert.equal(await written('rollback_config: {order: stop-first}'), 'start_first,stop_first');
  assert.equal(await written('update_config: {parallelism: 2}'), BOTH);
});

test('defaults: an upgraded swarm has none until it takes them', async () => {
  for (const old of ['', '0.16']) assert.equal(await ordersOf(ROUTE, old), NEITHER);
  for (const typed of ['Latest', 'v0.17.0'])
    assert.equal(await ordersOf(ROUTE, parseDefaults('--defaults', typed)), BOTH);
  assert.equal(await ordersOf(ROUTE, '1.4'), BOTH, 'a swarm that is newer than the command');
  assert.throws(() => parseDefaults('--defaults', ''), /latest, 0\.16, 0\.17/);
});

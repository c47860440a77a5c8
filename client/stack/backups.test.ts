import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { SeededRandom } from '../../lib/random.js';
import { localCall } from '../../manager/testing/timeline.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import { makeCluster, makeService } from '../../proto/objects.js';
import { makeBackupSet } from '../../proto/stack-backup-objects.js';
import { convertProject } from '../../stackfiles/convert/convert.js';
import { loadFiles } from '../../stackfiles/testing/files.js';
import { findEarlierBackups, withFeasibleBackups } from './backups.js';

function specsOf(volume = '') {
  const db = '{image: "postgres:18", volumes: ["db:/var/lib/postgresql"]}';
  const text = `{x-backup: {to: vault}, services: {db: ${db}}, volumes: {db: {${volume}}}}`;
  return convertProject(loadFiles({ 'a.yml': text }).project, 'shop');
}
const request = { stack: 'shop', wanted: specsOf() };
const contextWith = (listBackupSets: ClusterApi['listBackupSets'], exec_off = false) => ({
  cluster: {
    listBackupSets,
    listStackBackups: () => Promise.resolve({ stacks: [] }),
    getCluster: () => Promise.resolve(makeCluster({ id: 'own', spec: { exec_off } })),
  },
  call: localCall(),
  clock: new SimClock(),
  random: new SeededRandom(1),
});
const setOf = (cluster_id: string) => () =>
  Promise.resolve({
    sets: [makeBackupSet({ stack: 'shop', target: 'vault', cluster_id, time: '2026-01-02T03:00:00.000Z' })],
    warnings: [],
  });

test("only a first deploy looks for backups, and finds only another cluster's sets", async () => {
  const { found } = await findEarlierBackups(contextWith(setOf('lost')), request, []);
  assert.match(found, /another cluster \(lost\).*2026-01-02.*"swarm stack restore shop"/);
  assert.deepEqual(await findEarlierBackups(contextWith(setOf('own')), request, []), { found: '', warnings: [] });
  const stored = request.wanted.services.map((spec) => makeService({ spec }));
  assert.deepEqual(await findEarlierBackups(contextWith(setOf('lost')), request, stored), {
    found: '',
    warnings: [],
  });
});

test('a target that fails or hangs is only a warning', async () => {
  const failing = contextWith(() => Promise.reject(swarmError('USAGE', { why: 'refused' })));
  assert.match((await findEarlierBackups(failing, request, [])).warnings.join(), /^cannot tell .*refused/);
  let signal: AbortSignal | undefined;
  const hanging = contextWith((_, call) => new Promise(() => (signal = call.signal)));
  const warned = findEarlierBackups(hanging, request, []);
  await hanging.clock.advance(0);
  await hanging.clock.advance(limits.set_first_deploy_wait_ms);
  assert.match((await warned).warnings.join(), /has not answered/);
  assert.ok(signal?.aborted);
});

test('without exec in the cluster, only a method that the file names stays', async () => {
  const methods = async (isOff: boolean, volume = '') =>
    (await withFeasibleBackups(contextWith(setOf(''), isOff), specsOf(volume))).services[0]?.volumes?.map(
      ({ backup }) => backup?.method,
    );
  assert.deepEqual(await methods(false), ['postgres']);
  assert.deepEqual(await methods(true), []);
  assert.deepEqual(await methods(true, 'x-backup: {method: postgres}'), ['postgres']);
});

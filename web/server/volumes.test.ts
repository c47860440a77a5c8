import assert from 'node:assert/strict';
import test from 'node:test';
import { BackupWorld } from '../../manager/data/backups/testing/backup-world.js';
import { VolumeCluster } from '../../manager/testing/volume-cluster.js';
import { buildVolumeUpdate } from '../../manager/rules/volumes/operation.js';
import { apiOf, pageOn } from './testing/twins.js';

test('volume: its copies and tasks follow a move, and no command of its backups is sent', async (t) => {
  const world = await VolumeCluster.start();
  const backup = { target: 'far', method: 'dump' as const, schedule: '0 3 * * *', dump: ['dump', '-pSECRET'] };
  await world.deploy('db', { volumes: [{ source: 'data', backup: { ...backup, keep: { daily: 7 } } }] });
  const from = world.volume('data').node_id;
  const to = from === 'h1' ? 'h2' : 'h1';
  const tab = await pageOn(t, world)('view');
  await world.begin('move');
  const [listed] = await tab.ask('volumes', {});
  assert.deepEqual([listed?.home?.node, listed?.operation?.text], [from, 'waiting for its turn']);

  await world.hold();
  await world.end(to);
  const volume = await tab.ask('volume', { name: 'data' });
  assert.deepEqual(
    [
      volume.home?.node,
      volume.copies.map(({ node, state }) => `${node} ${state}`),
      volume.tasks.map(({ name }) => name),
    ],
    [to, [`${from} stale`], ['db.1']],
  );
  assert.equal(volume.policy?.keep, 'daily 7');
  assert.match(volume.policy.nextAt, /T03:00:00/);
  assert.doesNotMatch(JSON.stringify(volume), /SECRET/);

  await world.remove('db');
  const left = await tab.ask('volume', { name: 'data' });
  assert.deepEqual([left.services, left.isInUse, left.policy?.nextAt], [[], false, '']);
  await assert.rejects(tab.ask('volume', { name: 'other' }), { code: 'NOT_FOUND' });
});

test('volume: its backups come newest first, without the address of their target', async (t) => {
  const world = await VolumeCluster.start();
  const snapshot = (id: string) => ({ id, time: '', kind: 'files', bytes: 1, node: 'h1', suspect: id === 'b' });
  const repository = { cluster_id: '', volume_id: 'data', address: 'sftp:ana@far:/x', err: '' };
  const listBackups = ({ ref }: { ref: string }) =>
    Promise.resolve({
      repositories: ref === ':data' ? [{ ...repository, spans: [], backups: ['a', 'b'].map(snapshot) }] : [],
    });
  const tab = await pageOn(t, world, { ...apiOf(world), listBackups })('view');
  assert.deepEqual(await tab.ask('volume.backups', { id: 'data' }), {
    backups: ['b', 'a'].map(snapshot),
    spans: [],
    errors: [],
  });
});

test('volume: a suspect backup is no success, and lost data is no true copy', async (t) => {
  const world = await BackupWorld.withDatabase({ method: 'live' });
  for (const data of ['x'.repeat(4000), '']) {
    world.nodes.data.set('h1:data', data);
    await world.backUp('data');
  }
  const { cluster } = world;
  const tab = await pageOn(t, cluster)('view');
  const { history, isMissing } = await tab.ask('volume', { name: 'data' });
  assert.deepEqual([history.map(({ state }) => state), isMissing], [['suspect', 'succeeded'], false]);
  await cluster.write(buildVolumeUpdate({ ...cluster.volume(), missing: 'gone' }));
  assert.equal((await tab.ask('volume', { name: 'data' })).isMissing, true);
});

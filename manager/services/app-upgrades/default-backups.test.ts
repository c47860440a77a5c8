import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { describeUpgradeBackup } from '../../../model/app-upgrade/text.js';
import { formatPausedUpdates } from '../../../model/convergence/paused.js';
import { specOf } from '../../testing/volume-cluster.js';
import { AutoUpdater } from '../auto-update/auto-update.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const createApp = (version: string) => createAppSpec(version, { stack_backup: null });

function removeRestic({ sets }: UpgradeWorld): void {
  sets.nodes.before = (name) => {
    if (name === 'backup-list') throw swarmError('RESTIC_IMAGE', { detail: 'no route' });
  };
}

test('default backups: an upgrade is taken back with nothing set up', async () => {
  const world = await UpgradeWorld.open([createApp('1')]);
  assert.match(
    describeUpgradeBackup(world.preview([createApp('2')])).join(),
    /a backup set comes first, which freezes/,
  );
  await world.deploy([createApp('2')]);
  assert.deepEqual([world.revision.state, world.data], ['succeeded', '2:rows']);
  await world.sets.beginRestore({ set: world.service.app_upgrade!.backup_set });
  assert.match(await world.sets.result(), /^succeeded/);
  assert.deepEqual([world.listRunning(), world.data], [['app:1'], '1:rows']);
});

test('default backups: the way back counts the writes of the old version while its set is stored', async () => {
  const world = await UpgradeWorld.open([createApp('1')]);
  const { cluster, sets } = world;
  sets.nodes.before = (name) => (name === 'backup-store' ? 3 * MINUTE : undefined);
  await world.deploy([createApp('2-broken')]);
  assert.deepEqual(world.listRunning(), ['app:1']);
  await world.pass(6 * 60);
  const frozenAt = sets.nodes.freezer.events.find(({ type }) => type === 'freeze')!.at;
  const minutes = Math.floor((cluster.clock.now() - frozenAt) / MINUTE);
  const advice = world.listTroubles().map((trouble) => trouble.advice);
  assert.match(advice.join(), new RegExp(`That gives up (${minutes}|${minutes + 1}) minutes of writes`));
});

test('default backups: a target that comes with the upgrade gets its set', async () => {
  const world = await UpgradeWorld.open([createApp('1')]);
  await world.deploy([createAppSpec('2')]);
  assert.deepEqual([world.backups, world.data], [['1:rows'], '2:rows']);
});

test('default backups: a failed set holds a service with data, and each later upgrade is a question', async () => {
  const world = await UpgradeWorld.open([createApp('1')]);
  removeRestic(world);
  await world.deploy([createApp('2')]);
  assert.deepEqual([world.revision.state, world.data], ['failed', '1:rows']);
  for (const version of ['2', '3']) {
    await assert.rejects(world.submit([createApp(version)]), { code: 'UPGRADE_WITHOUT_BACKUP', message: /restic/ });
    await world.deploy([createApp(version)], { accepted: { values: ['UPGRADE_WITHOUT_BACKUP'] } });
    assert.equal(world.data, `${version}:rows`);
  }
});

test('default backups: a failed set neither holds a stateless service, nor makes it a question', async () => {
  const labels = createApp('1').labels;
  const database = specOf(APP, { image: 'postgres:17', mounts: [APP], labels });
  const createWeb = (version: string) => ({
    ...createAppSpec(version, { mounts: [], stack_backup: null }, 'shop_web'),
    depends_on: specOf('web', { depends_on: [{ service: APP }] }).depends_on,
  });
  const world = await UpgradeWorld.open([database, createWeb('1')]);
  removeRestic(world);
  assert.notEqual(world.preview([database, createWeb('2')]), null);
  for (const version of ['2', '3']) {
    await world.deploy([database, createWeb(version)]);
    assert.deepEqual([world.revision.state, world.listRunning('shop_web')], ['succeeded', [`app:${version}`]]);
  }
});

test('default backups: the set before an upgrade is not offered while its holder is away', async () => {
  const world = await UpgradeWorld.open([createApp('1')]);
  await world.deploy([createApp('2-broken')]);
  const [holder = ''] = world.cluster.volume(APP).backup_status.holder_ids;
  const isOffered = (): boolean => world.listTroubles().some(({ advice }) => advice.includes('restore --set'));
  assert.equal(isOffered(), true);
  await world.cluster.setDown(holder);
  assert.equal(isOffered(), false);
  assert.match(formatPausedUpdates([world.service]).join(), /^(?!.*--set).*"swarm status"/);
  await world.cluster.setUp(holder);
  assert.equal(isOffered(), true);
});

test('default backups: where no set can exist, x-auto-update leaves the upgrade to a user', async () => {
  const pin = (digit: string): string => `sha256:${digit.repeat(64)}`;
  const settings = { stack_backup: null, backup_opt_out: { stack: true }, auto_update: '* * * * *' };
  const world = await UpgradeWorld.open([createAppSpec(`1@${pin('1')}`, settings)]);
  new AutoUpdater({
    ...world.cluster.options,
    previewQuestions: (spec) => Promise.resolve(world.listQuestions([spec])),
    registry: { distribution: () => Promise.resolve({ digest: pin('2'), platforms: [] }) },
    peekDigest: () => Promise.resolve(undefined),
  }).start();
  await world.pass();
  assert.deepEqual(world.listRunning(), [`app:1@${pin('1')}`]);
  assert.match(world.service.auto_update_status?.problem ?? '', /needs your consent.*no backup set comes first/);
});

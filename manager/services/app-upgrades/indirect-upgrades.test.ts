/** Upgrades that are no plain change of a service's image: by a rollback, under a new name, or after a removal. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { REHEARSE_LABEL } from '../../../model/labels.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

test('a rollback of the restore that has undone an upgrade is an upgrade again', async () => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2')]);
  await world.sets.beginRestore();
  await world.pass();
  world.write('orders');
  const preview = world.preview([createAppSpec('2')], { is_rollback: true });
  assert.equal(preview?.backup?.target, 'vault');

  await world.rollBack(2);
  assert.deepEqual([world.backups, world.listRunning()], [['1:rows', '1:orders'], ['app:2']]);
});

test('a rollback to an upgrade whose backup has failed needs that backup too, or the flag', async () => {
  const world = await UpgradeWorld.open();
  world.sets.nodes.fail('backup-store');
  await world.deploy([createAppSpec('2')]);
  await world.rollBack(2);
  assert.deepEqual([world.revision.state, world.starts], ['failed', []]);
  await world.rollBack(2, { skip_backup: true });
  assert.deepEqual(world.listRunning(), ['app:2']);
});

test('a second rollback of a service does not get an upgrade past its backup', async () => {
  const world = await UpgradeWorld.open();
  await world.stopLeader();
  await world.update(createAppSpec('2'));
  for (let count = 0; count < 2; count++) await world.update(world.service.spec, { rollback: true });
  world.startLeader();
  await world.pass();
  assert.deepEqual([world.backups, world.listRunning()], [['1:rows'], ['app:2']]);
});

test('a rollback to an earlier image waits for no backup, also across several upgrades', async () => {
  const world = await UpgradeWorld.open();
  for (const version of ['1.1', '1.2']) await world.deploy([createAppSpec(version)]);
  world.sets.nodes.fail('backup-store');
  await world.rollBack(1, { accepted: { values: ['EARLIER_IMAGE'] } });
  assert.deepEqual(world.listRunning(), ['app:1']);
});

test('a service that gets a new name with its new image is backed up first', async () => {
  const world = await UpgradeWorld.open();
  assert.equal(world.preview([createAppSpec('1', {}, 'shop_site')]), null);
  await world.deploy([createAppSpec('2', {}, 'shop_site')], { remove_services: [APP] });
  assert.deepEqual([world.backups, world.listRunning('shop_site')], [['1:rows'], ['app:2']]);

  await world.sets.beginRestore({ set: world.cluster.view.services.byName('shop_site')!.app_upgrade!.backup_set });
  await world.pass();
  assert.deepEqual([world.listRunning(), world.data, world.service.app_upgrade], [['app:1'], '1:rows', null]);
});

test('a removed stack that is deployed with a new image gets a question, and time for its first start', async () => {
  const world = await UpgradeWorld.open();
  await world.removeStack();
  assert.deepEqual(world.listQuestions([createAppSpec('1')]), []);
  assert.deepEqual(world.listQuestions([createAppSpec('2', { mounts: ['shop_fresh'] })]), []);
  await assert.rejects(world.submit([createAppSpec('2')]), { code: 'UPGRADE_WITHOUT_BACKUP', message: /was removed/ });
  await world.deploy([createAppSpec('2')], { accepted: { values: ['UPGRADE_WITHOUT_BACKUP'] } });
  assert.deepEqual([world.listRunning(), world.cluster.task(APP).first_start_time > 0], [['app:2'], true]);
});

test("an upgrade of a removed stack's data is refused if it must be rehearsed", async () => {
  const world = await UpgradeWorld.open();
  await world.removeStack();
  const refusal = { code: 'REHEARSAL_IMPOSSIBLE', message: /was removed, but its data has stayed/ };
  assert.throws(() => world.preview([createAppSpec('2')], { rehearse: true }), refusal);
  await assert.rejects(world.submit([createAppSpec('2')], { rehearse: true }), refusal);
  await assert.rejects(world.submit([createAppSpec('2', { labels: { [REHEARSE_LABEL]: 'true' } })]), refusal);
  await world.deploy([createAppSpec('1')], { rehearse: true });
  assert.deepEqual(world.listRunning(), ['app:1']);
});

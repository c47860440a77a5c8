// Tier: promises
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { createAppSpec, UpgradeWorld } from '../../../manager/services/app-upgrades/testing/upgrade-world.js';
import { prepareVirtualTime } from '../../../manager/services/backup-sets/testing/set-world.js';
import type { ClusterApi } from '../../../model/cluster-api.js';
import { toRollbackAction } from '../../page/actions/rollback-action.js';
import type { WebUiAction } from '../../protocol/actions.js';
import { apiOf, DIGEST, pageOn } from '../testing/twins.js';
import { uploadOf } from '../testing/uploads.js';

await prepareVirtualTime();

async function openPage(t: TestContext, world: UpgradeWorld) {
  // The world's nodes report no platform.
  const registry = { distribution: () => Promise.resolve({ digest: DIGEST, platforms: [] }) };
  const cluster: ClusterApi = {
    ...apiOf(world.cluster, { registry }),
    restoreStack: (request, { signal }) => world.sets.answer(world.sets.api.restore(request, { signal })),
  };
  const tab = await pageOn(t, world.cluster, cluster)();
  const act = async (action: WebUiAction): Promise<void> => {
    await tab.ask('action.run', { action, basis: (await tab.ask('action.plan', action)).basis });
    await world.pass();
  };
  return { tab, act };
}

test('app upgrade: "Change the image" names the backup in its plan, and can skip it', async (t) => {
  const world = await UpgradeWorld.open();
  const { tab, act } = await openPage(t, world);
  const action = { kind: 'set-image', service: 'shop_app', image: 'app:2' } as const;
  assert.match((await tab.ask('action.plan', action)).notes.join(), /a backup set goes to vault first/);
  await act({ ...action, skipBackup: true });
  assert.deepEqual([world.backups, world.data], [[], '2:rows']);
});

test('app upgrade: the deploy form can skip the backup', async (t) => {
  const world = await UpgradeWorld.open();
  const { tab } = await openPage(t, world);
  const file = `{name: shop, x-backup: {to: vault}, volumes: {app: }, services: {app: {image: "app:2", network_mode: host, volumes: ["app:/0"]}}}`;
  const deploy = { upload: uploadOf({ 'compose.yml': file }), prune: false, rollbackOnFailure: false };
  assert.match((await tab.ask('deploy.plan', deploy)).notes.join(), /a backup set goes to vault first/);
  const { basis } = await tab.ask('deploy.plan', { ...deploy, skipBackup: true });
  await world.sets.answer(tab.call('deploy.run', { ...deploy, skipBackup: true, basis }).all());
  await world.pass();
  assert.deepEqual([world.backups, world.data], [[], '2:rows']);
});

test('app upgrade: the button of a failed one brings back the image and the data', async (t) => {
  const world = await UpgradeWorld.open();
  await world.deploy([createAppSpec('2-broken')]);
  const [wayBack] = world.listTroubles().flatMap(({ way_back }) => way_back ?? []);
  await (await openPage(t, world)).act(toRollbackAction(wayBack!));
  assert.deepEqual([world.listRunning(), world.data], [['app:1'], '1:rows']);
});

test('app upgrade: the dialog of a failed deploy offers the set, and its "Roll back" asks', async (t) => {
  const world = await UpgradeWorld.open();
  await world.submit([createAppSpec('2-broken')], { rollback_on_failure: true });
  await world.sets.until(() => world.revision.state === 'failed');
  const { tab, act } = await openPage(t, world);
  const { failure } = (await tab.call('stack.progress', { stack: 'shop', revision: 2 }).all()).at(-1) ?? {};
  const offer = failure?.upgradeRestore ?? assert.fail('no set is offered');
  const rollback = await tab.ask('action.plan', { kind: 'roll-back-stack', stack: 'shop', revision: 1 });
  assert.match(rollback.losses.join(), new RegExp(`earlier image app:1 .*restore --set ${offer.backup_set} shop`));
  assert.equal(rollback.nameToConfirm, 'shop');
  assert.match(JSON.stringify(rollback.consent), /^\{"accept":\["EARLIER_IMAGE=shop_app@\w{8}"\]\}$/);
  await act(toRollbackAction(offer));
  assert.deepEqual([world.listRunning(), world.data], [['app:1'], '1:rows']);
});

test('lost node: the button of its problem names the loss, and begins the restores', async (t) => {
  const world = await UpgradeWorld.open();
  await world.sets.backUp();
  await world.cluster.setNode(world.cluster.volume('shop_app').node_id, 'down');
  const [offer] = world.listTroubles().flatMap(({ node_restore }) => node_restore ?? []);
  const action = { kind: 'restore-nodes', nodes: offer!.node_ids } as const;
  const { tab } = await openPage(t, world);
  const { losses, basis } = await tab.ask('action.plan', action);
  assert.match(losses.join(), /^shop_app loses .* of writes,.*Make sure that it is off/);
  await tab.ask('action.run', { action, basis });
  const { operation, history } = world.cluster.volume('shop_app');
  assert.equal((operation ?? history.at(-1))?.kind, 'restore');
});

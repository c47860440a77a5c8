import assert from 'node:assert/strict';
import test from 'node:test';
import { DeployWorld, shop } from '../../../manager/testing/deploys.js';
import { app, Shop } from '../../../manager/testing/shop.js';
import { startEditor } from '../testing/editor.js';
import { pageOn } from '../testing/twins.js';

test('consent: a rollback begins with its loss, and a loss that appears after the plan is not accepted', async (t) => {
  const world = await Shop.start();
  await world.run(app('web', 'first'), 'served');
  await world.run(app('web', 'second'), 'unwritten');
  await world.stop('web');
  const tab = await pageOn(t, world.cluster)();
  const action = { kind: 'roll-back', service: 'web', revision: 1 } as const;
  const harmless = await tab.ask('action.plan', action);
  assert.deepEqual([harmless.losses, harmless.nameToConfirm], [[], undefined]);

  await world.report('second', {}, 'served');
  await assert.rejects(tab.ask('action.run', { action, basis: harmless.basis }), { code: 'PAGE_PLAN_CHANGED' });
  const { losses, nameToConfirm, command, basis } = await tab.ask('action.plan', action);
  assert.match(losses[0] ?? '', /^web would get older data from the volume first /);
  assert.equal(nameToConfirm, 'web');
  assert.match(command, /^swarm service rollback --to 1 web --accept older-data=web@\w+$/);
  await tab.ask('action.run', { action, basis });
  assert.equal(world.cluster.view.services.byName('web')?.spec.task_template.container_spec.mounts[0]?.source, 'first');
});

test('consent: an update may ignore the quorum, and a move may be forced', async (t) => {
  const world = await DeployWorld.start();
  await world.deploy([shop('etcd', 'etcd:1')]);
  const tab = await pageOn(t, world)();
  const action = { kind: 'ignore-quorum', service: 'etcd' } as const;
  assert.ok((await tab.ask('action.plan', action)).isNothing);
  await world.begin([shop('etcd', 'etcd:late')]);
  await world.pass(1000);
  const { basis, losses } = await tab.ask('action.plan', action);
  assert.match(losses[0] ?? '', /may then lose its quorum/);
  await tab.ask('action.run', { action, basis });
  assert.equal(world.named('etcd').update_status?.ignores_quorum, true);

  const other = await Shop.start();
  await other.run(app('db', 'data'), 'served');
  const volumeTab = await pageOn(t, other.cluster)();
  const move = { kind: 'move-volume', volume: 'data', node: '', force: true } as const;
  const plan = await volumeTab.ask('action.plan', move);
  assert.deepEqual([plan.command, plan.losses], ['swarm volume move --force data', losses]);
  await volumeTab.ask('action.run', { action: move, basis: plan.basis });
  assert.equal(other.cluster.view.volumes.get('data')?.operation?.ignores_quorum, true);
});

test('consent: a variable that moves the data folder of a database begins with that loss', async (t) => {
  const { world, folder, tab, containerOf } = await startEditor(t);
  const db = `{image: 'postgres:16', environment: {PGDATA: '\${FOLDER}'}, volumes: ['db:/data']}`;
  const stack = folder({ 'compose.yaml': `{services: {db: ${db}}, volumes: {db: {}}}` });
  await stack('env set --plain shop FOLDER=/data/old');
  await stack('deploy shop');
  const action = { kind: 'set-variable', stack: 'shop', name: 'FOLDER', value: '/data/new', source: 'plain' } as const;
  const { losses, nameToConfirm, command, basis } = await tab.ask('action.plan', action);
  assert.match(losses[0] ?? '', /its new volume shop_db \(data folder new\) at \/data starts empty/);
  assert.equal(nameToConfirm, 'shop');
  assert.match(command, / --accept empty-data=\w+@\w+$/);
  await tab.ask('action.run', { action, basis });
  await world.finish();
  assert.deepEqual(containerOf('shop_db').env, ['PGDATA=/data/new']);
});

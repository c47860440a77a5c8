import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, rfc3339 } from '../../../lib/clock.js';
import { isInSync } from '../../../model/volume/standby.js';
import { checkExecForStandby } from '../../rules/validate/standby.js';
import { StandbyWorld } from './testing/standby-world.js';

const LOSSES: Record<string, [copy: string, (world: StandbyWorld) => Promise<unknown>]> = {
  'is down': ['split', ({ cluster, primary }) => cluster.setDown(primary)],
  'is drained': ['stale', ({ cluster, primary }) => cluster.setSpec(primary, { availability: 'drain' })],
  'is drained at once': [
    'stale',
    ({ cluster, primary }) =>
      cluster.setSpec(primary, { availability: 'drain', drain_deadline: rfc3339(cluster.clock.now()) }),
  ],
  reboots: ['stale', (world) => world.reboot(world.primary)],
};
for (const [name, [copy, lose]] of Object.entries(LOSSES))
  test(`standby: it takes over if the primary's node ${name}, and gets a standby of its own`, async () => {
    const world = await StandbyWorld.inSync();
    const { cluster, primary, standby } = world;
    await lose(world);
    await cluster.settle(10_000);
    assert.equal(cluster.shown('db'), `running on ${standby}`);
    assert.ok(cluster.task('db').quick_checks, 'it waits for no interval of a health check');
    assert.deepEqual(cluster.records(), [`data on ${standby} for db; ${copy} on ${primary}`]);
    assert.ok(isInSync(cluster.volume()));
    assert.notEqual(cluster.volume().standby?.node_id, primary);
  });

test('standby: commits do not wait for one whose node may reboot', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, settings, primary, standby } = world;
  await world.reboot(standby);
  await cluster.settle(10_000);
  assert.deepEqual([cluster.view.nodes.get(standby)?.reboot?.state, settings.get(primary)], ['prepared', '']);
});

test('standby: one that was away when the primary was lost is not promoted', async () => {
  const { cluster, primary, standby } = await StandbyWorld.inSync();
  await cluster.setDown(standby);
  await cluster.setDown(primary);
  await cluster.setUp(standby);
  await cluster.settle(10 * MINUTE);
  assert.equal(cluster.volume().node_id, primary);
  assert.match(cluster.volume().standby?.waits_for ?? '', /no standby has all confirmed commits/);
});

test('standby: exec must stay on until nothing is left of it', async () => {
  const world = await StandbyWorld.inSync();
  const { cluster, settings, primary } = world;
  assert.throws(() => checkExecForStandby(cluster.view), /exec must stay on/);
  await world.deploy({ standby: false });
  await cluster.settle(10_000);
  checkExecForStandby(cluster.view);
  const { services, secrets } = cluster.view;
  const names = [...services.values(), ...secrets.values()].map(({ spec }) => spec.name);
  assert.deepEqual([names, settings.get(primary)], [['db'], '']);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../../lib/log.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import { AlertWorld } from '../../testing/alerts.js';
import { shop, type DeployWorld } from '../../testing/deploys.js';
import { FollowWorld } from '../../testing/follows.js';
import { DeployNoticeLoop, withKnownDeploys } from './deploy-notice-loop.js';

function addChannel(world: DeployWorld, stack: string): Promise<void> {
  const channel = makeAlertChannel({ id: stack, spec: { name: stack, deploy_stacks: [stack] } });
  return world.write({ action: 'create', kind: 'alert_channel', object: withKnownDeploys(world.store.view, channel) });
}

function startLoop({ store, clock, random }: DeployWorld): DeployNoticeLoop {
  const loop = new DeployNoticeLoop({
    store,
    clock,
    random,
    log: silentLog,
    onFatal: (error) => assert.ifError(error),
  });
  loop.start();
  return loop;
}

const listMessages = ({ store }: DeployWorld, channel: string): string[] =>
  [...store.view.notices.values()]
    .filter(({ channel_ids }) => channel_ids.includes(channel))
    .map(({ rule, text }) => `${rule} ${text}`);

test("a channel gets each later result of its stack's deploys once, also across leaders", async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  await addChannel(world, 'shop');
  await addChannel(world, 'blog');
  const first = startLoop(world);
  await world.deploy([shop('web', 'web:2')], { name: 'Lower prices' });
  await world.tick();
  await first.stop();
  await world.deploy([shop('web', 'web:bad')], { rollback_on_failure: true });
  await world.until(() => world.revisions[3]?.state === 'succeeded');
  startLoop(world);
  await world.tick();
  assert.deepEqual(listMessages(world, 'shop'), [
    'deploy_succeeded stack shop: revision 2 "Lower prices" is live',
    'deploy_failed stack shop: revision 3 has failed\nUse "swarm stack history shop" to see why.',
    'deploy_succeeded stack shop: revision 4 "Lower prices", a rollback to revision 2, is live',
  ]);
  assert.deepEqual(listMessages(world, 'blog'), []);
  assert.doesNotMatch(listMessages(world, 'ops').join(), /deploy_/);
});

test('a commit that gets no revision is told too, without its log or its question', async () => {
  const follows = await FollowWorld.startDeployed();
  const { world } = follows;
  await addChannel(world, 'shop');
  startLoop(world);
  await follows.push('unbuildable', 'failed');
  await follows.push('loses-data', 'awaits_consent');
  await follows.push('v2', 'deployed');
  await world.tick();
  const advice = '\nUse "swarm stack follow shop" to see why.';
  assert.deepEqual(listMessages(world, 'shop'), [
    `deploy_failed stack shop: commit 756e627 "unbuildable" by Bo has failed before it changed a service (BUILD_FAILED)${advice}`,
    `deploy_waiting stack shop: commit 6c6f736 "loses-data" by Bo waits for consent (EMPTY_DATA)${advice}`,
    'deploy_succeeded stack shop: revision 2 is live',
  ]);
});

test('a channel for deploys gets no alert', async () => {
  const world = await AlertWorld.start();
  await addChannel(world, 'shop');
  await world.lose('n3');
  await world.until(() => listMessages(world, 'ops').length > 0);
  assert.deepEqual(listMessages(world, 'shop'), []);
});

// Tier: promises
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { HOUR, SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { getRegistryLogin } from '../../../manager/services/deploys/stack.js';
import { RemovedStackReaper } from '../../../manager/services/removals/expirer.js';
import { listHeldVolumes } from '../../../manager/services/removals/requests.js';
import { collectRevisionNeeds } from '../../../manager/services/revisions/needs.js';
import type { DeployWorld } from '../../../manager/testing/deploys.js';
import { callAs, serviceOf, twoStacks } from '../../../manager/testing/roles.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { listSecretRefs } from '../../../model/route/secrets.js';
import { makeVolume } from '../../../proto/objects.js';
import { liveSwarm } from '../../testing/live-swarm.js';
import { withFiles } from '../../testing/stack-files.js';

const file = (tag: string): string => `services:
  web: { image: "web:${tag}", secrets: [key], configs: [site] }
  cron: { image: "cron:1" }
secrets: { key: { file: ./key } }
configs: { site: { content: hello } }`;

async function start(t: TestContext) {
  const swarm = await liveSwarm(t);
  const { view } = swarm.world.store;
  const deploy = (tag: string, key = 'first', flags = '') =>
    swarm.deploy('', flags, withFiles({ 'shop.yml': file(tag), key }));
  const key = () =>
    view.secrets.get(listSecretRefs(swarm.world.named('shop_web').spec)[0]!.secret_id)?.spec.data.toString();
  const succeed = async (line: string) => {
    const result = await swarm.run(`swarm ${line}`);
    assert.equal(result.code, 0, result.err);
    return result;
  };
  const first = await deploy('1');
  assert.equal(first.code, 0, first.err);
  return { ...swarm, view, deploy, key, succeed };
}

/** Only for an expirer, since the world's timers would fire thousands of times. The time of day jumps at the start. */
async function passHours({ store, random }: DeployWorld, hours: number): Promise<void> {
  const clock = new SimClock();
  const expirer = new RemovedStackReaper({ store, clock, random, log: silentLog, onFatal: assert.ifError });
  expirer.start();
  await clock.advance(1_000);
  const now = clock.now.bind(clock);
  clock.now = () => now() + 1_000 * HOUR;
  await clock.advance(hours * HOUR + 1_000);
  await expirer.stop();
}

test('a rollback brings a removed stack back as it was, and its history goes on', async (t) => {
  const { world, view, deploy, key, succeed } = await start(t);
  await deploy('2', 'second');
  await succeed('service scale -d shop_web=2');
  await succeed('service stop -d shop_cron');
  assert.match((await succeed('stack rm shop')).err, /within 48 hours: swarm stack rollback shop/);
  await passHours(world, 47);
  assert.match((await succeed('stack history shop')).out, /^3 .* ana +removal .* for 1 hour/m);
  await succeed('stack rollback --dry-run shop');
  assert.deepEqual([view.secrets.size, view.configs.size, view.networks.size], [0, 0, 1]);
  await succeed('stack rollback shop');
  assert.deepEqual([world.serving, key()], [['web:2', 'web:2'], 'second']);
  await succeed('stack rollback shop 1');
  assert.deepEqual([world.serving, key()], [['web:1', 'web:1'], 'first']);
  await passHours(world, 2);
  assert.deepEqual([world.revisions.map(({ number }) => number), view.removedObjects.size], [[1, 2, 4, 5], 0]);
});

test('the plan that brings a stack back starts no task of a service that was stopped', async (t) => {
  const { world, succeed } = await start(t);
  const plan = async (): Promise<string> => {
    await succeed('stack rm shop');
    const { out, err } = await succeed('stack rollback --dry-run shop');
    await succeed('stack rollback shop');
    return out + err;
  };
  await succeed('service stop -d shop_cron');
  const partly = await plan();
  assert.deepEqual([partly.match(/starts .*/g), world.serving], [['starts 1 task'], ['web:1']]);
  assert.match(partly, /shop_cron is stopped/);
  await succeed('service stop -d shop_web');
  const wholly = await plan();
  assert.deepEqual([wholly.match(/starts .*/g), world.serving], [null, []]);
  assert.match(wholly, /stack shop is stopped\. Use "swarm stack start shop"/);
});

test('after a failed release, the undo returns to what has served', async (t) => {
  const { world, deploy, succeed } = await start(t);
  await deploy('bad');
  await succeed('stack rm shop');
  assert.match((await succeed('stack rollback shop')).err, /revision 2, had not succeeded/);
  assert.deepEqual(world.serving, ['cron:1', 'web:1']);
});

test('a new stack of that name is not replaced unasked, and does not push the removed one out', async (t) => {
  const { world, run, deploy, key, succeed } = await start(t);
  await succeed('stack rm shop');
  await deploy('bad', 'other', '--rollback-on-failure');
  assert.deepEqual(world.images, []);
  await succeed('stack rm shop');
  for (let round = 0; round < limits.revisions_kept; round++) {
    await world.services.create({ spec: serviceOf('shop', 'web') });
    await world.services.remove({ ref: 'shop_web' });
  }
  await deploy('2', 'other');
  assert.equal(world.revisions.length, limits.revisions_kept + 2);
  assert.match((await run('swarm stack rollback shop')).err, /was removed and deployed again/);
  await succeed('stack rollback shop 1');
  assert.equal(key(), 'first');
  await succeed(`stack rollback shop ${world.revisions.at(-2)?.number}`);
  assert.equal(key(), 'other');
});

test('a removal expires after 48 hours, and not by a jump of the clock', async (t) => {
  const { world, view, succeed } = await start(t);
  await succeed('stack rm shop');
  await passHours(world, 47);
  assert.deepEqual([view.removedObjects.size, collectRevisionNeeds(view).images.sort()], [3, ['cron:1', 'web:1']]);
  await passHours(world, 2);
  assert.deepEqual([view.removedObjects.size, world.history], [0, []]);
});

test('a purge asks on a terminal, and leaves nothing', async (t) => {
  const { world, view, run, succeed } = await start(t);
  const declined = await run('swarm stack rm --purge shop', { terminalSize: () => ({ rows: 40, columns: 120 }) });
  assert.deepEqual([declined.code, world.images.length], [1, 2]);
  await succeed('stack rm --purge shop');
  assert.deepEqual([view.removedObjects.size, view.secrets.size, world.history], [0, 0, []]);
});

test('a secret that is removed from a running stack is gone at once', async (t) => {
  const { view, deploy, succeed } = await start(t);
  await deploy('2', 'second');
  await succeed('secret rm shop_key');
  assert.equal(view.removedObjects.size, 0);
});

test('a stack without a history returns with its login, but without what was pruned earlier', async (t) => {
  const { world, run } = await liveSwarm(t);
  const task_template = { container_spec: { pull_options: { registry_auth: 'e30=' } } };
  const create = (name: string) => world.services.create({ spec: serviceOf('shop', name, { task_template }) });
  for (const name of ['old', 'web']) await create(name);
  await world.services.remove({ ref: 'shop_old' });
  await create('db');
  await world.pass(20_000);
  await Promise.all(['shop_web', 'shop_db'].map((ref) => world.services.remove({ ref })));
  await world.pass(5_000);
  assert.equal((await run('swarm stack rollback shop')).code, 0);
  assert.deepEqual([world.serving.length, getRegistryLogin(world.named('shop_web').spec)], [2, 'e30=']);
});

test('the role deploy recovers its own stack, and purges none', async () => {
  const { store, ask, asAdmin } = await twoStacks();
  const ci = callAs('deploy');
  const secrets = [
    { secret_id: store.view.secrets.byName('shop_key')!.id, secret_name: 'shop_key', file: { name: 'key' } },
  ];
  await ask(ci, 'createService', {
    spec: serviceOf('shop', 'db', {
      task_template: { container_spec: { secrets }, networks: [{ target: 'shop_net' }] },
    }),
  });
  await ask(ci, 'removeService', { ref: 'shop_db' });
  await ask(ci, 'removeSecret', { ref: 'shop_key' });
  await ask(ci, 'removeService', { ref: 'shop_web' });
  await ask(ci, 'removeNetwork', { ref: 'shop_net' });
  await assert.rejects(ask(ci, 'purgeStack', { stack: 'shop', dry_run: true }), { code: 'ACCESS_REFUSED' });
  await assert.rejects(ask(ci, 'recoverObjects', { stack: 'bank', revision: 1 }), { code: 'STACK_REFUSED' });
  await assert.rejects(asAdmin('purgeStack', { stack: 'bank' }), { code: 'STACK_NOT_REMOVED' });
  const specs = () => store.view.stackRevisions.get('shop.1')!.services;
  await ask(ci, 'preview', { specs: specs() });
  await ask(ci, 'recoverObjects', { stack: 'shop', revision: 1 });
  await ask(ci, 'deployStack', { stack: 'shop', id: 'r', restores: 1, services: specs().map((spec) => ({ spec })) });
  assert.equal(store.view.secrets.byName('shop_key')?.spec.data.toString(), 'open');
});

for (const before of [[], ['rm', 'rollback']])
  test(`a secret that is removed after its service does not return (earlier: ${before.join() || 'nothing'})`, async (t) => {
    const { run, succeed } = await start(t);
    for (const verb of before) await succeed(`stack ${verb} shop`);
    await succeed('service rm shop_web');
    await succeed('secret rm shop_key');
    assert.match((await run('swarm stack rollback shop 1')).err, /secret shop_key has been removed/);
  });

for (const event of ['change', 'pause'])
  test(`the undo leaves out a service that was removed before a ${event}`, async (t) => {
    const { world, succeed } = await start(t);
    await succeed('service rm shop_cron');
    await (event === 'change' ? succeed('service scale shop_web=2') : passHours(world, 0.1));
    for (const verb of ['rm', 'rollback']) await succeed(`stack ${verb} shop`);
    assert.deepEqual(world.images, ['web:1']);
  });

test('an undo that was refused can be repeated', async (t) => {
  const { world, run, succeed } = await start(t);
  await succeed('service scale shop_web=2');
  await succeed('service stop -d shop_cron');
  await succeed('stack rm shop');
  await world.stopLeader();
  const accepted = new Promise((resolve) => {
    world.store.watch(() => world.revisions.at(-1)?.state === 'applying' && resolve(true));
  });
  const first = run('swarm stack rollback shop');
  await accepted;
  await world.services.create({ spec: { ...serviceOf('bank', 'web'), name: 'shop_web' } });
  await world.changeLeader();
  await first;
  assert.equal(world.revisions.at(-1)?.state, 'failed');
  await world.services.remove({ ref: 'shop_web' });
  await succeed('stack rollback shop');
  assert.deepEqual(world.serving, ['web:1', 'web:1']);
});

test('a removed stack holds its volumes, and joins no network of another stack', async (t) => {
  const { view, run, succeed } = await start(t);
  await succeed('service update --mount-add source=bank_data,target=/data shop_web');
  await succeed('stack rm shop');
  assert.deepEqual([listHeldVolumes(view, 'bank'), listHeldVolumes(view, 'shop')], [{ bank_data: 'shop' }, {}]);
  await succeed(`network create --label ${STACK_LABEL}=bank shop_default`);
  assert.match((await run('swarm stack rollback shop')).err, /shop_default.* bank/);
  assert.equal(view.services.size, 0);
});

test('stack rm --volumes gives up data on a removed node, and says how long its default backups stay', async (t) => {
  const { world, view, succeed } = await start(t);
  const mount = `source=shop_data,target=/data,volume-label=${STACK_LABEL}=shop`;
  await succeed(`service update --mount-add ${mount} shop_web`);
  await succeed('stack rm shop');
  const lost = { name: 'shop_data', node_id: 'removed', has_data: true, generation: 1, services: ['shop_web'] };
  // No node is asked for its volumes while all are down.
  await world.store.update(() => [
    {
      action: 'create',
      kind: 'volume',
      object: makeVolume({ id: 'lost', ...lost, backup_status: { holder_ids: ['n1'] } }),
    },
    ...Array.from(view.nodes.values(), (node) => ({
      action: 'update' as const,
      kind: 'node' as const,
      object: { ...node, status: { ...node.status, state: 'down' as const } },
    })),
  ]);
  const { out, err } = await succeed('stack rm --volumes shop');
  assert.match(out, /^Giving up the data of volume shop_data, whose node/m);
  assert.match(err, /backups of shop_data stay on the nodes for 7 days.*swarm stack backups --delete shop/);
  assert.equal(view.volumes.get('lost')?.has_data, false);
});

test('stack rm --volumes names an anonymous volume by its path and its task', async (t) => {
  const { world, view, succeed } = await start(t);
  await succeed('stack rm shop');
  const [name, anonymous] = ['a'.repeat(64), { service: 'shop_web', slot: 1, target: '/srv/anon' }];
  const lost = { name, anonymous, node_id: 'removed', has_data: true, generation: 1, services: ['shop_web'] };
  await world.store.update(() => [
    {
      action: 'create',
      kind: 'volume',
      object: makeVolume({ id: name, ...lost, backup_status: { holder_ids: ['n1'] } }),
    },
    ...Array.from(view.nodes.values(), (node) => ({
      action: 'update' as const,
      kind: 'node' as const,
      object: { ...node, status: { ...node.status, state: 'down' as const } },
    })),
  ]);
  const { out, err } = await succeed('stack rm --volumes shop');
  assert.match(err, /backups of \/srv\/anon of shop_web\.1 stay/);
  assert.match(out, /data of volume \/srv\/anon of shop_web\.1,/);
  assert.doesNotMatch(out + err, /a{64}/);
});

// Tier: promises
/** With `--rollback-on-failure`, the leader rolls back a release that keeps crashing after its deploy, and no other. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { getRevisionDisplayState } from '../../../model/revision/stack-history.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { DeployWorld, shop } from '../../testing/deploys.js';

const ATOMIC = { rollback_on_failure: true };
const MINUTE = 60_000;
const ROLLED_BACK = ['succeeded', 'faulty', 'succeeded'];
const USES_API = { task_template: { container_spec: { env: ['API=http://api:80'] } } };

const release = (tag: string, web: ServiceSpecInput = USES_API) => [
  shop('api', 'api:1'),
  shop('proxy', 'proxy:1', { task_template: { container_spec: { env: ['UPSTREAM=web:80'] } } }),
  shop('web', `web:${tag}`, web),
];
const listStates = (world: DeployWorld): string[] => world.revisions.map(getRevisionDisplayState);

async function deployTwice(tag: string, more = {}, web?: ServiceSpecInput): Promise<DeployWorld> {
  const world = await DeployWorld.start();
  await world.deploy(release('1', web));
  await world.deploy(release(tag, web), { ...ATOMIC, ...more });
  assert.deepEqual(listStates(world), ['succeeded', 'succeeded']);
  return world;
}

/** Lets the running tasks of the services crash, and then 10 s pass, as often as given. */
async function crash(world: DeployWorld, names: readonly string[], times: number): Promise<void> {
  for (let round = 0; round < times; round++) {
    for (const task of names.flatMap((name) => world.wanted(world.named(name).id)))
      if (task.status.state === 'running') await world.report(task, 'failed');
    await world.pass(10_000);
  }
}

test('a release that keeps crashing is rolled back once, whenever the leader changes', async () => {
  for (const seconds of [0, 30, 55]) {
    const world = await deployTwice('late');
    await world.pass(seconds * 1_000);
    await world.changeLeader();
    await world.pass(3 * MINUTE);
    assert.deepEqual([listStates(world), world.serving], [ROLLED_BACK, ['api:1', 'proxy:1', 'web:1']], `${seconds} s`);
    assert.match(world.revisions[1]?.fault?.text ?? '', /^the tasks of service web fail/);
  }
});

test('a service that fails because of the release does not excuse it', async () => {
  const world = await deployTwice('2');
  await crash(world, ['web', 'proxy'], 5);
  await world.pass(MINUTE);
  assert.deepEqual(listStates(world), ROLLED_BACK);
});

test('a release on which the restart policy has given up is rolled back, unless it has crashed only once', async () => {
  const withAttempts = (max_attempts: number) => ({
    task_template: { restart_policy: { condition: max_attempts ? 'any' : 'none', max_attempts } } as const,
  });
  for (const [attempts, states] of [
    [1, ROLLED_BACK],
    [0, ['succeeded', 'faulty']],
  ] as const) {
    const world = await deployTwice('2', {}, withAttempts(attempts));
    await crash(world, ['web'], 2);
    await world.pass(2 * MINUTE);
    assert.deepEqual(listStates(world), states);
  }
});

const HARMLESS: Record<string, (world: DeployWorld) => Promise<unknown>> = {
  'a single crash': (world) => crash(world, ['web'], 1),
  'crashes that end within seconds': (world) => crash(world, ['web'], 2),
  'crashes after the watched minutes': async (world) => {
    await world.pass(limits.release_watch_ms);
    await crash(world, ['web'], 8);
  },
  'crashes from the loss of a host, which is noticed late': async (world) => {
    await crash(world, ['web'], 2);
    await world.addNode('n2', { status: { state: 'down', down_since: formatRfc3339(world.clock.now()) } });
    await crash(world, ['web'], 12);
  },
  'crashes while a dependency is down, even to a new leader': async (world) => {
    await crash(world, ['api', 'web'], 12);
    await crash(world, ['web'], 2);
    await world.changeLeader();
  },
  'crashes after a change by hand': async (world) => {
    await world.services.create({ spec: shop('extra', 'extra:1') });
    await crash(world, ['web'], 8);
  },
};
for (const [name, happen] of Object.entries(HARMLESS))
  test(`no rollback follows ${name}`, async () => {
    const world = await deployTwice('2');
    await happen(world);
    await world.pass(3 * MINUTE);
    assert.deepEqual([world.revisions.length, world.serving.at(-1)], [2, 'web:2']);
  });

test('a release that still crashes after its dependency is back is rolled back', async () => {
  const world = await deployTwice('late');
  await crash(world, ['api'], 9);
  assert.equal(world.revisions.length, 2);
  await world.pass(4 * MINUTE);
  assert.deepEqual(listStates(world), ROLLED_BACK);
});

test('--rollback-within sets the time, also a shorter one', async () => {
  const world = await deployTwice('2', { rollback_within: 60e9 });
  await world.pass(MINUTE);
  await crash(world, ['web'], 8);
  assert.deepEqual(listStates(world), ['succeeded', 'faulty']);
});

test('no rollback returns to a release that a user has rolled back', async () => {
  const world = await deployTwice('2');
  world.fails = ({ spec }) => spec.container_spec.image === 'web:1';
  await world.deploy(release('1'), { restores: 1 });
  await world.deploy(release('late'), ATOMIC);
  await world.pass(3 * MINUTE);
  assert.deepEqual(listStates(world), ['succeeded', 'succeeded', 'failed', 'faulty']);
});

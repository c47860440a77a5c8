// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { getRevisionDisplayState } from '../../../model/revision/stack-history.js';
import { DeployWorld, shop } from '../../testing/deploys.js';
import { ROUTED } from '../../testing/requests.js';
import { Visitors } from '../../testing/visitors.js';

const ATOMIC = { rollback_on_failure: true };
const WATCHED = { ...ATOMIC, rollback_within: 600e9 };
const MINUTE = 60_000;
const QUICK = { ...ROUTED, update_config: { parallelism: 0, order: 'start_first', monitor: 1e9 } } as const;
const release = (tag: string, worker = '1') => [
  shop('web', `web:${tag}`, { ...ROUTED, mode: { replicated: { replicas: 2 } } }),
  shop('worker', `worker:${worker}`),
];
const states = (world: DeployWorld): string[] => world.revisions.map(getRevisionDisplayState);

/** Release 1 has served for five minutes. */
async function visited(perSecond = 5) {
  const world = await DeployWorld.start();
  await world.deploy(release('1'));
  const visitors = Object.assign(new Visitors(world), { perSecond });
  await world.pass(5 * MINUTE);
  return { world, visitors };
}

test('a release that fails its visitors is taken back if that was asked, and is faulty otherwise', async () => {
  const { world } = await visited();
  await world.deploy(release('500', '2'), ATOMIC);
  assert.deepEqual(world.history, ['1 deployed succeeded', '2 deployed failed', '3 rolled_back to 1 succeeded']);
  assert.deepEqual(world.serving, ['web:1', 'web:1', 'worker:1']);
  assert.match(
    world.revisions[1]!.message,
    /^service web answers worse than before: 100 of 100 requests failed, against 0 of/,
  );
  await world.deploy(release('500'), ATOMIC);
  assert.equal(world.history.at(-1), '5 rolled_back to 3 succeeded', 'the same again at once');
  await world.deploy(release('500'));
  assert.deepEqual([states(world).at(-1), world.serving], ['faulty', ['web:500', 'web:500', 'worker:1']]);
});

test('a rush of visitors just before a release does not hide its first errors', async () => {
  const { world, visitors } = await visited(1_000);
  visitors.perSecond = 5;
  await world.deploy([shop('web', 'web:500', QUICK)], ATOMIC);
  assert.equal(states(world)[1], 'failed');
});

test('a broken release is taken back whenever the proxies take their samples, also if none has a visit', async () => {
  for (const phase of [0, 9_000])
    for (const visitedFor of [0, MINUTE])
      for (const second of [1, 3, 5, 7, 9]) {
        const world = await DeployWorld.start();
        await world.deploy(release('1'));
        await world.pass(second * 1_000);
        new Visitors(world, phase).perSecond = 10;
        await world.pass(visitedFor);
        await world.deploy([shop('web', 'web:500', QUICK)], ATOMIC);
        const { state, answers_before } = world.revisions[1]!;
        const errorsBefore = answers_before[0]?.errors ?? 0;
        assert.deepEqual([state, errorsBefore], ['failed', 0], `${phase} ms, ${visitedFor} ms, second ${second}`);
      }
});

test('a release that breaks the routes of a service that it has not changed is taken back too', async () => {
  const { world, visitors } = await visited();
  visitors.isBroken = () => world.serving.includes('worker:2');
  await world.deploy(release('1', '2'), ATOMIC);
  assert.deepEqual(world.serving, ['web:1', 'web:1', 'worker:1']);
});

test('the verdict survives a change of leader at any moment, also when the earlier samples are gone', async () => {
  for (let seconds = 0; seconds < 50; seconds += 7) {
    const { world, visitors } = await visited();
    visitors.isBroken = (task) => task.slot === 1 && task.spec.container_spec.image === 'web:2';
    visitors.perSecond = 50;
    await world.begin([shop('web', 'web:2', { ...ROUTED, mode: { replicated: { replicas: 4 } } })], ATOMIC);
    await world.pass(1_000 + seconds * 1_000);
    const [{ answersOf }, now] = [world, world.clock.now()];
    world.answersOf = (id) => answersOf(id).filter(({ at }) => seconds < 10 || at > now - 10_000);
    await world.changeLeader();
    await world.finish();
    assert.equal(states(world)[1], 'failed', `after ${seconds} s`);
  }
});

test('errors of the change itself, a short outage and too few requests prove nothing', async () => {
  const { world, visitors } = await visited();
  visitors.outage = 1;
  await world.begin(release('2'), WATCHED);
  await world.until(() => world.revisions.at(-1)?.settled_at !== '');
  visitors.outage = 0;
  await world.finish();
  await world.pass(2 * MINUTE);
  visitors.outage = 1;
  await world.pass(20_000);
  visitors.outage = 0;
  await world.pass(10 * MINUTE);
  assert.deepEqual(states(world), ['succeeded', 'succeeded']);

  const rare = await visited(0.02);
  await rare.world.deploy(release('500'), ATOMIC);
  assert.deepEqual(states(rare.world), ['succeeded', 'succeeded']);
});

test('a fix for a failing site is not taken back, but counts as good only once the site works', async () => {
  const { world, visitors } = await visited();
  visitors.outage = 0.9;
  await world.pass(30_000);
  await world.deploy(release('2'), WATCHED);
  assert.equal(world.revisions[1]?.fault?.kind, 'still_fails');
  await world.pass(10 * MINUTE);
  assert.deepEqual(states(world), ['succeeded', 'faulty']);
  visitors.outage = 0;
  await world.pass(6 * MINUTE);
  assert.deepEqual(
    [states(world), world.images],
    [
      ['succeeded', 'succeeded'],
      ['web:2', 'worker:1'],
    ],
  );
});

test('an outage that has ended does not excuse the next release', async () => {
  for (const [perSecond, outage, calm] of [
    [2, 1, 45_000],
    [1, 1, 30_000],
    [50, 0.6, 30_000],
  ] as const) {
    const { world, visitors } = await visited(perSecond);
    visitors.outage = outage;
    await world.pass(2 * MINUTE);
    visitors.outage = 0;
    await world.pass(calm);
    await world.deploy(release('500'), ATOMIC);
    assert.deepEqual(world.serving, ['web:1', 'web:1', 'worker:1'], `${perSecond} requests a second`);
  }
});

test('a good deploy ends on the word of the proxies, and waits for their samples if one is silent', async () => {
  const { world } = await visited();
  const waited = async (tag: string): Promise<number> => {
    const lastSample = world.clock.now() + 5_000;
    world.knownUntil = () => lastSample;
    await world.deploy(release(tag));
    const { state, settled_at, ended_at } = world.revisions.at(-1)!;
    assert.equal(state, 'succeeded');
    return Date.parse(ended_at) - Date.parse(settled_at);
  };
  assert.ok((await waited('2')) <= 500);
  world.askProxies = () => Promise.reject(new Error('no answer'));
  assert.equal(await waited('3'), limits.deploy_answers_ms);
});

test('a deploy waits for no answers without visitors, and for no more than the limit', async () => {
  const { world, visitors } = await visited(0);
  await world.deploy(release('2'));
  assert.equal(world.revisions[1]?.settled_at, '');
  visitors.perSecond = 5;
  await world.pass(MINUTE);
  world.knownUntil = () => -Infinity;
  await world.deploy(release('3'), { timeout: 30e9 });
  const { state, settled_at, ended_at } = world.revisions[2]!;
  assert.deepEqual([state, Date.parse(ended_at) - Date.parse(settled_at)], ['succeeded', limits.deploy_answers_ms]);
});

test('a version that crashes after its deploy is faulty, and the next failure returns to the one before it', async () => {
  const world = await DeployWorld.start();
  for (const tag of ['1', 'late']) await world.deploy(release('1', tag));
  assert.deepEqual(states(world), ['succeeded', 'succeeded']);
  await world.pass(2 * MINUTE);
  assert.equal(world.revisions[1]?.fault?.text, 'the tasks of service worker fail: a task has failed');
  await world.deploy(release('1', 'bad'), ATOMIC);
  assert.equal(world.history.at(-1), '4 rolled_back to 1 succeeded');
});

test('a fault ends once, five minutes after the last crash', async () => {
  const world = await DeployWorld.start();
  await world.deploy(release('1'));
  for (let times = 0; times < 2; times++) {
    await world.pass(20_000);
    await world.report(world.wanted(world.named('worker').id)[0]!, 'failed');
  }
  await world.pass(MINUTE);
  assert.deepEqual(states(world), ['faulty']);
  await world.pass(5 * MINUTE);
  assert.deepEqual(states(world), ['succeeded']);
});

test('tasks that their node rejects after the deploy are no fault of the release', async () => {
  const world = await DeployWorld.start();
  await world.deploy(release('1'));
  for (let times = 0; times < 3; times++) {
    await world.pass(20_000);
    await world.report(world.wanted(world.named('worker').id)[0]!, 'rejected');
  }
  await world.pass(2 * MINUTE);
  assert.deepEqual(states(world), ['succeeded']);
});

test('with --rollback-within, the leader takes back a release that crashes or fails later', async () => {
  const { world, visitors } = await visited();
  await world.deploy(release('1', 'late'), WATCHED);
  await world.changeLeader();
  await world.pass(3 * MINUTE);
  assert.deepEqual(
    [world.history.at(-1), world.serving],
    ['3 rolled_back to 1 succeeded', ['web:1', 'web:1', 'worker:1']],
  );
  await world.deploy(release('2'), WATCHED);
  await world.pass(5 * MINUTE);
  visitors.isBroken = (task) => task.spec.container_spec.image === 'web:2';
  await world.pass(3 * MINUTE);
  assert.deepEqual([world.history.at(-1), states(world)[3]], ['5 rolled_back to 3 succeeded', 'faulty']);
});

test('the leader leaves a first release, a late failure, a lost node and a change by hand alone', async () => {
  const first = await DeployWorld.start();
  await first.deploy(release('1', 'late'), WATCHED);
  await first.pass(3 * MINUTE);
  assert.deepEqual(states(first), ['faulty']);

  const causes: Record<string, (world: DeployWorld) => Promise<unknown>> = {
    late: (world) => world.pass(limits.release_watch_ms),
    lost: (world) => world.addNode('n2', { status: { state: 'down', down_since: formatRfc3339(world.clock.now()) } }),
    changed: (world) => world.setService(world.named('worker').id, shop('worker', 'worker:3')),
  };
  for (const [name, cause] of Object.entries(causes)) {
    const { world, visitors } = await visited();
    await world.deploy(release('2'), WATCHED);
    await cause(world);
    visitors.outage = 1;
    await world.pass(3 * MINUTE);
    assert.deepEqual(states(world), ['succeeded', 'succeeded'], name);
  }
});

test('errors while a node was lost do not count after its return either, but later ones do', async () => {
  const { world, visitors } = await visited();
  await world.deploy(release('2'), WATCHED);
  await world.addNode('n2', { status: { state: 'down', down_since: formatRfc3339(world.clock.now() + 1) } });
  visitors.outage = 1;
  await world.pass(2 * MINUTE);
  await world.setNode('n2', { status: { state: 'ready' } });
  await world.pass(30_000); // its database starts
  visitors.outage = 0;
  await world.pass(2 * MINUTE);
  assert.deepEqual(states(world), ['succeeded', 'succeeded']);
  visitors.isBroken = (task) => task.spec.container_spec.image === 'web:2';
  await world.pass(3 * MINUTE);
  assert.equal(world.history.at(-1), '3 rolled_back to 1 succeeded');
});

test('the login of a pruned service is kept for a late rollback, and no longer', async () => {
  const world = await DeployWorld.start();
  const login = { task_template: { container_spec: { pull_options: { registry_auth: 'key' } } } };
  await world.deploy([shop('old', 'old:1', login), shop('web', 'web:1')]);
  await world.deploy([shop('web', 'web:late')], { ...WATCHED, remove_services: ['old'] });
  await world.pass(3 * MINUTE);
  assert.equal(world.named('old').spec.task_template.container_spec.pull_options?.registry_auth, 'key');
  await world.deploy([shop('web', 'web:2')], { ...WATCHED, remove_services: ['old'] });
  await world.pass(11 * MINUTE);
  assert.doesNotMatch(JSON.stringify(world.revisions), /"key"/);
});

test('a release has its name on one line, and a rollback has the name of its target', async () => {
  const world = await DeployWorld.start();
  await world.deploy(release('1'), { name: ' a1b2c3d\tFix\r\n\x1b[1mit ' });
  await world.deploy(release('bad'), { ...ATOMIC, name: 'x'.repeat(500) });
  assert.deepEqual(
    world.revisions.map(({ name }) => name),
    ['a1b2c3d Fix [1mit', `${'x'.repeat(97)}…`, 'a1b2c3d Fix [1mit'],
  );
});

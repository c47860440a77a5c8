import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { FakeSwarm } from './testing/fake-swarm.js';
import { HurriedClock } from './testing/hurried-clock.js';

const MINUTE = 60_000;

/** Containers that get their stop signal at the time 0. */
const CONTAINERS = [
  { name: 'web.1.a', task: 'web.1.a', grace: 10, endsAt: 8_000 },
  { name: 'db.1.b', task: 'db.1.b', grace: 600, endsAt: 10 * MINUTE },
  { name: 'copy', task: 'db.1.b', grace: 7_200, endsAt: Infinity },
];

/** Runs `swarm leave` on a daemon that answers at the time `leavesAt`. */
async function leave(t: TestContext, leavesAt: number) {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const clock = new HurriedClock();
  const { promise: hasLeft, resolve: answer } = Promise.withResolvers<void>();
  fake.onRequest = (method) => (method === 'Leave' ? hasLeft : undefined);
  await fake.serveDocker(({ url = '' }, response) => {
    if (clock.monotonic() >= leavesAt) answer();
    const running = CONTAINERS.filter(({ endsAt }) => endsAt > clock.monotonic());
    const one = running.find(({ name }) => url.startsWith(`/containers/${name}/`));
    const Config = { Labels: { 'com.docker.swarm.task.id': one?.task.split('.').at(-1) }, StopTimeout: one?.grace };
    const listed = decodeURIComponent(url).includes('node.id=n1') ? running.map(({ name }) => ({ Id: name })) : [];
    response.end(JSON.stringify(one ? { Name: `/${one.name}`, Config } : listed));
  });
  const timeouts = { noticeMs: 60 * MINUTE, responseMs: 60 * MINUTE };
  return { ...(await fake.swarm(['leave', '--force'], { clock, timeouts })), took: clock.monotonic() };
}

test('leave: it names the tasks that it waits for, and waits as long as their grace periods', async (t) => {
  const { code, out, err } = await leave(t, 10 * MINUTE);
  assert.deepEqual([code, out], [0, 'Node left the swarm.\n']);
  assert.deepEqual(err.split('\n'), [
    'Waiting for db.1.b (grace period 10m0s), web.1.a (grace period 10s) to stop. "docker kill NAME" ends a task at once.',
    'Waiting for db.1.b (grace period 10m0s) to stop. "docker kill NAME" ends a task at once.',
    '',
  ]);
});

test('leave: it gives up on a daemon that hangs, two minutes after the longest grace period', async (t) => {
  const { code, err, took } = await leave(t, Infinity);
  assert.deepEqual([code, took], [1, 12 * MINUTE]);
  assert.match(err, /may or may not have been made: swarmd has not answered in time\. Run "swarm info"/);
});

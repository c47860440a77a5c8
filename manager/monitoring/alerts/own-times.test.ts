/** Each problem has its own message, start and end. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Millis } from '../../../lib/clock.js';
import { describeEntry } from '../../../model/timeline/sentences.js';
import { NO_REQUESTS, type RequestPeriod } from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';
import { AlertWorld } from '../../testing/alerts.js';
import { shop } from '../../testing/deploys.js';
import { ROUTED } from '../../testing/requests.js';
import { localCall } from '../../testing/timeline.js';
import { deriveCommitEntries } from '../timeline/derive/commit.js';
import { getPositionAfterCommit } from '../timeline/keys.js';

const MINUTE = 60_000;

const firing = ({ notices }: AlertWorld): string[] =>
  notices.filter(({ kind }) => kind === 'firing').map(({ rule }) => rule);

async function lasting(world: AlertWorld, title: RegExp): Promise<Millis> {
  const { troubles, time } = await world.api().getHealth({}, localCall());
  const { since, until } = troubles.find((trouble) => title.test(trouble.title)) ?? assert.fail(`no ${title}`);
  return Date.parse(until || time) - Date.parse(since);
}

function failRequests(world: AlertWorld, span: Millis): void {
  const start = world.clock.now();
  world.requestsOf = () =>
    Array.from({ length: 36 }, (_, i): RequestPeriod => {
      const at = (Math.floor(world.clock.now() / SAMPLE_INTERVAL) - 35 + i) * SAMPLE_INTERVAL;
      const errors = at > start && at <= start + span ? 100 : 0;
      return { at, stable: { ...NO_REQUESTS, requests: 100, timed: 100, errors }, canary: NO_REQUESTS };
    });
}

async function failDeploy(world: AlertWorld): Promise<void> {
  await world.begin([shop('web', 'web:bad', ROUTED)], { rollback_on_failure: true });
  await world.pass(3 * MINUTE);
}

test('errors soon after a failed deploy have their own message, rule and span', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('web', 'web:1', ROUTED)]);
  await failDeploy(world);
  await world.deploy([shop('web', 'web:3', ROUTED)]);
  failRequests(world, 3 * MINUTE);
  await world.pass(2 * MINUTE);
  assert.ok((await lasting(world, /most requests/)) <= 2 * MINUTE);
  await world.pass(100_000);
  assert.equal(await lasting(world, /some requests/), 3 * MINUTE);
  await world.pass(10 * MINUTE);
  assert.deepEqual(firing(world).slice(1), ['most_requests_fail']);
  assert.equal(world.notices.at(-1)?.text, 'Over after 3 minutes: most requests to web fail.');
});

test('each failed deploy gives a message', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('web', 'web:1', ROUTED)]);
  await failDeploy(world);
  await failDeploy(world);
  assert.equal(firing(world).length, 2);
});

test('another service that fails minutes later is not hidden by the incident of their deploy', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('a', 'app:1'), shop('b', 'app:1')]);
  for (const name of ['a', 'b']) {
    const task = world.wanted(world.named(name).id)[0]!;
    await world.write({
      action: 'update',
      kind: 'task',
      object: { ...task, status: { ...task.status, not_ready: true } },
    });
    await world.clock.advance(4 * MINUTE);
  }
  assert.deepEqual(world.messages, ['firing: a is down', 'firing: b is down']);
});

test('the message that a warning has become an outage has the rule of the outage', async () => {
  const world = await AlertWorld.start();
  await world.deploy([shop('app', 'app:1', { mode: { replicated: { replicas: 2 } } })]);
  for (const task of world.wanted(world.named('app').id)) {
    await world.write({
      action: 'update',
      kind: 'task',
      object: { ...task, status: { ...task.status, not_ready: true } },
    });
    await world.clock.advance(3 * MINUTE);
  }
  assert.deepEqual(firing(world), ['too_few_tasks', 'no_task']);
});

for (const when of ['before', 'after']) {
  test(`message and timeline have the span of a node's loss, if the leader changes ${when} its return`, async () => {
    const world = await AlertWorld.start();
    const told: string[] = [];
    world.store.watch((commit) => {
      const moment = { view: world.store.view, position: getPositionAfterCommit(commit.index, undefined), now: 0 };
      told.push(...deriveCommitEntries(commit, moment).map(describeEntry));
    });
    await world.lose('n1');
    await world.clock.advance(170_000);
    if (when === 'before') await world.changeLeader();
    await world.clock.advance(10_000);
    await world.bringBack('n1');
    await world.clock.advance(MINUTE);
    if (when === 'after') await world.changeLeader();
    await world.clock.advance(5 * MINUTE);
    assert.equal(world.notices.at(-1)?.text, 'Over after 3 minutes: node n1 is down.');
    assert.match(told.at(-1) ?? '', /^an incident ended after 3m[0-5]s/);
  });
}

test('a full disk is as old as it is, also before its alert', async () => {
  const world = await AlertWorld.start();
  world.use.set('n1', { engine_disk: { used: 95, total: 100, fillers: [] } } as Partial<HostSample> as HostSample);
  await world.clock.advance(4 * MINUTE);
  assert.ok((await lasting(world, /disk/)) >= 4 * MINUTE - 5_000);
  await world.clock.advance(8 * MINUTE);
  assert.ok(world.clock.now() - Date.parse(world.notices[0]!.since) >= 12 * MINUTE - 5_000);
});

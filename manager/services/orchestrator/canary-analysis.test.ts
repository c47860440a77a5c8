import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE, type Millis } from '../../../lib/clock.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { CanaryInput } from '../../../proto/gen/swarm/v1/Canary.js';
import type { UpdateConfig } from '../../../proto/types.js';
import { RecentUsage } from '../../monitoring/usage/recent-usage.js';
import { canaryWorld, pass, phaseOf, picture, rest } from '../../testing/canary.js';
import { requestSample, ROUTED } from '../../testing/requests.js';
import { setImage, state } from '../../testing/update.js';

const FIGURES = /answered worse than the stable tasks: 20 of 20 requests failed, against 0 of 180$/;
const timed = (time: Millis): CanaryInput => ({ promote_after: time * 1e6 });

/** Two tasks of v1 and a canary of v2, which has just begun to get a tenth of the requests. */
async function holding(canary: CanaryInput = {}, failure_action: UpdateConfig['failure_action'] = 'pause') {
  const more = { ...ROUTED, update_config: { parallelism: 1, failure_action } };
  const w = await canaryWorld(2, { tasks: 1, traffic: 10, ...canary }, more);
  const recent = new RecentUsage({ view: w.store.view, clock: w.clock });
  w.requestStats = recent.requests;
  recent.start();
  await pass(w, MINUTE);
  await setImage(w, 'v2');
  await rest(w);
  const report = (errors: number, age = 0): void =>
    recent.addSample('n1', requestSample([{ requests: 90 }, { canary: true, requests: 10, errors }], age));
  /** Lets a period pass for each number of errors. */
  const serve = async (...periods: number[]): Promise<void> => {
    for (const errors of periods) {
      await pass(w, SAMPLE_INTERVAL);
      report(errors);
      await rest(w);
    }
  };
  return { w, recent, report, serve, message: () => w.service('web').update_status?.message ?? '' };
}

test('healthy canaries that answer 500 are removed, and the update pauses with the figures', async () => {
  const { w, serve, message } = await holding();
  await serve(10);
  assert.equal(picture(w), 'v1 v1 v2*');
  await serve(10);
  assert.deepEqual([state(w), picture(w)], ['paused', 'v1 v1']);
  assert.match(message(), FIGURES);
});

test('with failure_action rollback their version has failed, and they keep the figures', async () => {
  const { w, serve, message } = await holding({}, 'rollback');
  await serve(10, 10, 0);
  assert.deepEqual([state(w), picture(w)], ['rollback_completed', 'v1 v1']);
  assert.equal(w.store.view.serviceRevisions.byService('web')[1]?.outcome, 'failed');
  assert.match(message(), FIGURES);
  assert.match(w.tasks('web').find(({ canary }) => canary)?.status.err ?? '', FIGURES);
});

test('with failure_action continue, answers neither abort nor delay', async () => {
  const { w, serve } = await holding(timed(30_000), 'continue');
  await serve(10, 10, 10);
  assert.equal(phaseOf(w), 'promoted');
});

test('the next canaries do not inherit the errors of those before', async () => {
  const { w, serve, report } = await holding();
  await serve(10);
  await pass(w, 9_000);
  await setImage(w, 'v3');
  await pass(w, 1_000);
  report(10); // nearly all of them from v2
  await serve(10, 0, 0);
  assert.equal(picture(w), 'v1 v1 v3*');
});

test('a timed hold ends only when its last samples are judged', async () => {
  const good = await holding(timed(30_000));
  await good.serve(0, 0);
  await pass(good.w, 18_000);
  assert.equal(phaseOf(good.w), 'holding');
  good.report(0);
  await pass(good.w, 3_000);
  assert.deepEqual([phaseOf(good.w), good.message()], ['promoted', 'update in progress']);

  const bad = await holding(timed(25_000));
  await bad.serve(0, 0, 10);
  await pass(bad.w, 9_000);
  assert.equal(phaseOf(bad.w), 'holding', 'one bad period leaves a doubt');
  await bad.serve(10, 10);
  assert.equal(state(bad.w), 'paused');
});

test('without requests, health alone decides, and the message says so', async () => {
  const { w, message } = await holding(timed(5_000));
  await pass(w, 21_000);
  assert.equal(phaseOf(w), 'promoted');
  assert.match(message(), /too few requests/);
});

test('a new leader promotes nothing before it has judged the repeated samples', async () => {
  const { w, recent, report } = await holding(timed(20_000));
  await recent.stop();
  await w.clock.advance(MINUTE);
  recent.start();
  await pass(w, 20_000);
  assert.equal(phaseOf(w), 'holding');
  for (const age of [20_000, 10_000]) report(10, age);
  await pass(w, 2_000);
  assert.equal(state(w), 'paused');
});

// Tier: promises
/** The second batch starts during the trial of the first. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { TRIAL_PERIOD_MS } from '../../../model/service/monitor.js';
import { damageOf, KINDS, SETUPS } from './kinds.js';
import { Rollout, type Defect, type Setup } from './rollout.js';

const withUpdate = (update: object, deploy: object = {}): Setup => ({
  service: {
    ...SETUPS['start-first'].service,
    deploy: { replicas: 2, update_config: { order: 'start-first', ...update }, ...deploy },
  },
});

/** Deploys a good release. Returns its virtual time, and the most containers that ran at once. */
async function measure(setup: Setup) {
  const rollout = await Rollout.found();
  await rollout.deploy('app:1', setup);
  await rollout.pass(40_000);
  rollout.failedRequests = 0;
  const began = rollout.clock.now();
  let most = 0;
  for (let at = 100; at < 10_000; at += 100)
    rollout.clock.after(at, () => (most = Math.max(most, rollout.running.length)));
  assert.equal(await rollout.deploy('app:2', setup), 'succeeded');
  assert.deepEqual([rollout.images, rollout.failedRequests], [['app:2', 'app:2'], 0]);
  return { ms: rollout.clock.now() - began, most };
}

test('start ahead: it saves more than the trial, unless the parallelism is written', async () => {
  const ahead = await measure(withUpdate({}));
  const written = await measure(withUpdate({ parallelism: 1 }));
  const all = JSON.stringify({ ahead, written });
  assert.deepEqual([ahead.most, written.most], [4, 3], all);
  assert.ok(ahead.ms + TRIAL_PERIOD_MS < written.ms, all);
});

test('start ahead: a task with reservations starts only where it leaves room for another', async () => {
  const reserving = (memory: string): Setup => withUpdate({}, { resources: { reservations: { memory } } });
  assert.equal((await measure(reserving('500M'))).most, 4);
  assert.equal((await measure(reserving('900M'))).most, 3); // four fit
});

/** The defects that show before the trial ends, which is 5 s after the first check has passed. */
const EARLY: [keyof typeof SETUPS, Defect][] = [
  ['x-ready', { is: 'crashes', after: 3_000 }],
  ['start-first', { is: 'crashes', after: 3_000 }],
  ['start-first', KINDS['crashes after 8 s']],
  ['six replicas', KINDS['crashes after 8 s']],
  ['failure_action: rollback', KINDS['crashes after 8 s']],
  ['default interval', KINDS['crashes after 33 s']],
];
for (const [setup, defect] of EARLY) {
  test(`start ahead: ${setup}: a version that crashes after ${defect.after} ms replaces no task`, async () => {
    const { command, replaced, left, failed } = await damageOf(SETUPS[setup], defect);
    assert.deepEqual([command, replaced, left, failed], ['failed', 0, setup === 'six replicas' ? 6 : 2, 0]);
  });
}

test('start ahead: during the trial, only the first batch gets requests', async () => {
  const countFailed = async (setup: Setup): Promise<number> => {
    const rollout = await Rollout.found();
    await rollout.deploy('app:1', setup);
    await rollout.pass(40_000);
    rollout.failedRequests = 0;
    let failed = 0;
    rollout.clock.after(10_000, () => (failed = Math.round(rollout.failedRequests)));
    await rollout.deploy('app:2', setup, KINDS['answers 500']);
    return failed;
  };
  const [ahead, inTurn] = [await countFailed(withUpdate({})), await countFailed(withUpdate({ parallelism: 1 }))];
  assert.ok(ahead > 0);
  assert.equal(ahead, inTurn);
});

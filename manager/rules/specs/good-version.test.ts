import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { AutoUpdater } from '../../services/auto-update/auto-update.js';
import { HistoryWorld, image, imageOf, replicas } from '../../testing/history.js';

const ROLLS_BACK = { update_config: { parallelism: 1, failure_action: 'rollback' } } as const;
const digest = (digit: number): string => `sha256:${String(digit).repeat(64)}`;
const [GOOD, BROKEN] = [`web:1@${digest(1)}`, `web:1@${digest(2)}`];

/** The service has run, and has no replicas when its tag gets a broken image. */
async function updatedWhileIdle(t: TestContext, spec: ServiceSpecInput): Promise<HistoryWorld> {
  const w = await HistoryWorld.with(t, { ...image(GOOD), ...spec, auto_update: '* * * * *' });
  w.fails = (task) => task.spec.container_spec.image === BROKEN;
  await w.live(replicas(0));
  const registry = { distribution: () => Promise.resolve({ digest: digest(2), platforms: [] }) };
  const updater = new AutoUpdater({
    previewQuestions: () => Promise.resolve([]),
    ...w.loopOptions,
    registry,
    peekDigest: () => Promise.resolve(undefined),
  });
  updater.start();
  t.after(() => updater.stop());
  await w.run(70);
  assert.deepEqual([imageOf(w.web.spec), w.web.update_status?.state], [BROKEN, 'completed']);
  return w;
}

const nightly = { mode: { replicated_job: {} }, schedule: '0 3 * * *' };

/** Runs a scheduled job at once. Its task ends so soon that its node never reports it as running. */
async function runBriefly(w: HistoryWorld): Promise<void> {
  const { task_template: task } = w.web.spec;
  await w.change({ task_template: { ...task, force_update: task.force_update + 1 } });
  while (w.wanted(w.web.id).length === 0) await w.decide();
  await w.report({ ...w.wanted(w.web.id)[0]!, node_id: 'n1' }, 'complete');
  await w.run(3);
}

test('a broken image that came automatically at 0 replicas is rolled back when it first runs', async (t) => {
  const w = await updatedWhileIdle(t, ROLLS_BACK);
  await w.live(replicas(2));
  assert.deepEqual([w.running, w.web.update_status?.state], [[GOOD, GOOD], 'rollback_completed']);
  await w.run(70);
  assert.match(w.web.auto_update_status?.problem ?? '', /was rolled back, and is not tried again/);
});

test("a user's version from a time without replicas is watched if rollbacks are asked for", async (t) => {
  const w = await HistoryWorld.with(t, ROLLS_BACK);
  await w.live(replicas(0), image('bad2'), image('bad3'), replicas(2));
  assert.deepEqual(w.running, ['v1', 'v1']);
  await w.live(replicas(0), image('v4'), replicas(1));
  assert.deepEqual([w.running, w.web.update_status?.state], [['v4'], 'completed']);
});

test('a database that was upgraded without replicas never gets its old image unasked', async (t) => {
  const mounts = [{ type: 'volume' as const, source: 'data', target: '/data' }];
  const db = (name: string) => ({ task_template: { container_spec: { image: name, mounts } } });
  const w = await HistoryWorld.with(t, db('v1'));
  await w.live(replicas(0), db('bad2'));
  const started = new Set<string>();
  w.afterDecision = () => w.wanted(w.web.id).forEach(({ spec }) => started.add(spec.container_spec.image));
  await w.live(replicas(2));
  assert.deepEqual([[...started], w.web.update_status], [['bad2'], null]);
});

test('a version that has run is not rolled back when it fails after a night at 0 replicas', async (t) => {
  const w = await HistoryWorld.with(t, ROLLS_BACK);
  await w.live(image('v2'), replicas(0));
  w.fails = () => true;
  await w.live(replicas(1));
  assert.deepEqual([imageOf(w.web.spec), w.web.update_status], ['v2', null]);
});

test('the rollback of a scheduled job skips versions that never ran, but not a very short one', async (t) => {
  const w = await HistoryWorld.with(t, nightly);
  await runBriefly(w);
  await w.live(image('v2'));
  await runBriefly(w);
  await w.live(image('v3'), image('v4'));
  await w.undo();
  assert.equal(imageOf(w.web.spec), 'v2');
});

test('an automatic update without rollbacks pauses when its image first fails, so that lists show it', async (t) => {
  const w = await updatedWhileIdle(t, {});
  await w.live(replicas(1));
  assert.deepEqual([w.web.update_status?.state, imageOf(w.web.previous_spec)], ['paused', GOOD]);
});

test('a version from a time when the service was stopped gives way to the old one only if that is asked for', async (t) => {
  for (const [spec, expected] of [
    [{}, 'bad2'],
    [ROLLS_BACK, 'v1'],
  ] as const) {
    const w = await HistoryWorld.with(t, spec);
    await w.setStopped(true, w.web.id);
    await w.run();
    await w.live(image('bad2'));
    await w.setStopped(false, w.web.id);
    await w.run();
    assert.deepEqual(
      w.wanted(w.web.id).map((task) => task.spec.container_spec.image),
      [expected],
    );
  }
});

test('a global service without nodes tries its new version on the first one', async (t) => {
  const w = await HistoryWorld.with(t, { mode: { global: {} }, ...ROLLS_BACK });
  await w.setNode('n1', { spec: { availability: 'drain' } });
  await w.run();
  await w.live(image('bad2'));
  await w.setNode('n1', { spec: { availability: 'active' } });
  await w.run();
  assert.deepEqual(w.running, ['v1']);
});

test('the rollback of a scheduled job finds the last good version after its tasks are deleted', async (t) => {
  const w = await HistoryWorld.with(t, nightly);
  await runBriefly(w);
  await w.live(image('v2'));
  await w.forgetEndedTasks();
  await w.live(image('v3'), image('v4'));
  await w.undo();
  assert.equal(imageOf(w.web.spec), 'v1');
});

test('a rollback past a failed version keeps the replicas from before the last change', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.live(replicas(0), image('bad2'), replicas(2), { ...image('bad3'), ...ROLLS_BACK });
  assert.deepEqual(w.running, ['v1', 'v1']);
});

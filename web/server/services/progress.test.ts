/** What the view of a service gets while the real orchestrator works, in virtual time. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { HistoryWorld, image, replicas } from '../../../manager/testing/history.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { MirrorState } from '../mirror.js';
import { computeProgress } from './progress.js';
import { toRevisionSummaries } from './revisions.js';
import { buildServiceTaskDetails } from './tasks.js';

async function watched(t: TestContext, spec: ServiceSpecInput) {
  const w = await HistoryWorld.with(t, spec);
  const state = new MirrorState();
  const { nodes, services, tasks } = w.store.view;
  for (const node of nodes.values()) state.apply({ action: 'create', node });
  for (const service of services.values()) state.apply({ action: 'create', service });
  for (const task of tasks.values()) state.apply({ action: 'create', task });
  w.store.watch(({ events }) => {
    for (const { action, kind, object } of events) state.apply({ action, [kind]: object });
  });
  return {
    w,
    progress: () => computeProgress(w.web, state, w.clock.now()),
    tasks: () => buildServiceTaskDetails(w.web, state, w.clock.now()),
    revisions: () => toRevisionSummaries(w.history, state, 'view', w.clock.now()),
  };
}

test('an update is under way, completes, and is no news after a while', async (t) => {
  const { w, progress, tasks } = await watched(t, { ...replicas(2), update_config: { parallelism: 1, delay: 15e9 } });
  assert.equal(progress(), null);
  await w.change(image('v2'));
  await w.run(8);
  const half = must(progress(), 'progress');
  assert.deepEqual(
    [half.state, half.count, half.sentences, half.until],
    ['under_way', '1 of 2 tasks on the new version', ['the next tasks follow after a delay of 15s'], null],
  );
  assert.deepEqual(tasks().oldImages, ['v1']);

  await w.run(40);
  const whole = must(progress(), 'progress');
  assert.deepEqual([whole.state, whole.done, whole.sentences], ['completed', 2, []]);
  assert.deepEqual(
    whole.bars.map(({ spans, end }) => [spans[0]?.stage, spans.at(-1)?.stage, end]),
    Array(2).fill(['waiting', 'running', null]),
  );
  await w.clock.advance(31 * 60_000);
  assert.equal(progress(), null);
});

test('a paused update says why, and its bars stop growing', async (t) => {
  const { w, progress, tasks } = await watched(t, replicas(2));
  await w.change(image('bad'));
  await w.run(3);
  const paused = must(progress(), 'progress');
  assert.deepEqual([paused.state, paused.bars[0]?.end], ['failed', 'failed']);
  assert.match(paused.sentences[0] ?? '', /^update paused/);
  await w.run(8);
  assert.equal(progress()?.until, paused.until);
  const { ended } = tasks();
  assert.deepEqual([ended[0]?.end, ended[0]?.image], ['failed', 'bad']);
});

test('after a rollback, the failure of the other version is not held against the new task', async (t) => {
  const { w, progress, tasks, revisions } = await watched(t, { update_config: { failure_action: 'rollback' } });
  await w.live(image('bad'));
  assert.deepEqual([progress()?.of, progress()?.state], ['rollback', 'completed']);
  // The second attempt of the failed version was called off before it had a node.
  assert.deepEqual(
    Object.values(tasks().present).map(({ failure }) => failure),
    [undefined],
  );
  assert.deepEqual(
    revisions().map(({ number, isInForce }) => `${number} ${isInForce}`),
    ['3 true', '2 false', '1 true'],
  );
});

test('canaries hold, and are counted apart', async (t) => {
  const { w, progress } = await watched(t, { ...replicas(3), canary: { tasks: 1 } });
  await w.live(image('v2'));
  assert.deepEqual([progress()?.state, progress()?.count], ['holding', '1 of 1 canary up']);
});

test('of many tasks, only some have a bar', async (t) => {
  const { w, progress } = await watched(t, { ...replicas(30), update_config: { parallelism: 0 } });
  await w.live(image('v2'));
  assert.deepEqual([progress()?.bars.length, progress()?.moreBars], [24, 6]);
});

test('a job shows its last run', async (t) => {
  const { progress } = await watched(t, { mode: { replicated_job: { total_completions: 2 } } });
  const run = must(progress(), 'progress');
  assert.deepEqual(
    [run.of, run.state, run.count, run.bars.map(({ end }) => end)],
    ['run', 'completed', '2 of 2 tasks done', ['done', 'done']],
  );
});

test('a version that crashes after it has run well is marked, until a task has lasted', async (t) => {
  const { w, revisions, tasks } = await watched(t, {});
  const failures = () => Object.values(tasks().present).filter(({ failure }) => failure).length;
  const marks = () => revisions().map(({ outcome, hasRelapsed }) => `${outcome} ${hasRelapsed}`);
  await w.live(image('v2'));
  for (let crash = 0; crash < 3; crash++) {
    assert.deepEqual(marks(), ['well false', 'well false']);
    await w.report(must(w.wanted(w.web.id)[0], 'a task'), 'failed');
    await w.run(30);
  }
  assert.deepEqual(marks(), ['well true', 'well false']);
  assert.equal(failures(), 1);
  await w.clock.advance(5 * 60_000);
  assert.deepEqual(marks(), ['well false', 'well false']);
  assert.equal(failures(), 0);
});

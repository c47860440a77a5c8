import assert from 'node:assert/strict';
import test from 'node:test';
import { HistoryWorld, image, replicas } from '../../testing/history.js';

const job = (name: string) => ({
  mode: { replicated_job: { max_concurrent: 1, total_completions: 2 } },
  task_template: { ...image(name).task_template, restart_policy: { condition: 'none' as const } },
});

test('a version is good only after its update, and after a task has run for 10 s', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.change(image('v2'));
  await w.run(8);
  assert.deepEqual([w.web.update_status?.state, w.outcomes], ['completed', ['v1 well', 'v2 untried']]);
  await w.run(4);
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 well']);
});

test('a good version stays good in a later crash loop', async (t) => {
  const w = await HistoryWorld.with(t, {});
  w.fails = () => true;
  await w.report(w.wanted(w.web.id)[0]!, 'failed');
  await w.run(60);
  assert.deepEqual(w.outcomes, ['v1 well']);
});

test('a version without replicas is untried until it runs or fails', async (t) => {
  const w = await HistoryWorld.with(t, replicas(0));
  await w.live(image('bad2'));
  assert.deepEqual(w.outcomes, ['v1 untried', 'bad2 untried']);
  await w.live(replicas(1));
  assert.deepEqual(w.outcomes, ['v1 untried', 'bad2 failed']);
});

test('a version that is scaled to 0 right after its update has run', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.change(image('v2'));
  await w.run(6);
  await w.live(replicas(0));
  assert.deepEqual([w.tasks(w.web.id), w.outcomes], [[], ['v1 well', 'v2 well']]);
});

test('a version that is replaced before it has all slots is not good', async (t) => {
  const w = await HistoryWorld.with(t, { ...replicas(2), update_config: { parallelism: 1, delay: 3600e9 } });
  await w.live(image('v2'));
  assert.deepEqual(w.running.sort(), ['v1', 'v2']);
  await w.change(image('v3'));
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 untried', 'v3 untried']);
});

test('a paused version has failed, until all its tasks run well', async (t) => {
  const w = await HistoryWorld.with(t, {});
  await w.live(image('bad2'));
  assert.deepEqual([w.web.update_status?.state, w.outcomes], ['paused', ['v1 well', 'bad2 failed']]);
  w.fails = () => false;
  await w.live({});
  await w.run();
  assert.deepEqual(w.outcomes, ['v1 well', 'bad2 well']);
});

test('a version whose tasks always end within the monitoring period never becomes good', async (t) => {
  for (const failure_action of ['pause', 'continue'] as const) {
    const w = await HistoryWorld.with(t, { update_config: { monitor: 30e9, failure_action } });
    await w.run();
    await w.change(image('v2'));
    for (let round = 0; round < 4; round++) {
      await w.run(25);
      await w.report(w.wanted(w.web.id)[0]!, 'failed');
    }
    await w.run(2);
    assert.deepEqual(w.outcomes, ['v1 well', 'v2 failed'], failure_action);
  }
});

test('a task that runs but is not ready proves nothing', async (t) => {
  const w = await HistoryWorld.with(t, replicas(0));
  await w.change(replicas(1));
  await w.run(2);
  const setReady = (isReady: boolean): Promise<void> => {
    const task = w.wanted(w.web.id)[0]!;
    return w.write({
      action: 'update',
      kind: 'task',
      object: { ...task, status: { ...task.status, not_ready: !isReady } },
    });
  };
  await setReady(false);
  await w.run();
  assert.deepEqual(w.outcomes, ['v1 untried']);
  await setReady(true);
  await w.run(2);
  assert.deepEqual(w.outcomes, ['v1 well']);
});

test('a job is good when its whole run is complete, however long a task has run', async (t) => {
  const w = await HistoryWorld.with(t, job('v1'));
  w.completes = ({ slot }) => slot === 1;
  await w.live(job('v2'));
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 untried']);
  await w.report(w.wanted(w.web.id)[0]!, 'failed');
  await w.run();
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 failed']);
});

test('a global job is good when it is complete on every node', async (t) => {
  const w = await HistoryWorld.with(t, { mode: { global_job: {} } });
  await w.addNode('n2');
  w.completes = ({ node_id }) => node_id === 'n1';
  await w.live(image('v2'));
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 untried']);
  w.completes = () => true;
  await w.run();
  assert.deepEqual(w.outcomes, ['v1 well', 'v2 well']);
});

test('a run of a scheduled job counts only for the version that made its tasks', async (t) => {
  const w = await HistoryWorld.with(t, { ...job('v1'), schedule: '* * * * *' });
  assert.deepEqual(w.outcomes, ['v1 untried']);
  await w.run(45);
  await w.live(job('bad2'));
  assert.deepEqual(w.outcomes, ['v1 well', 'bad2 untried']);
  await w.run(40);
  assert.deepEqual(w.outcomes, ['v1 well', 'bad2 failed']);
});

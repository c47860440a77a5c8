import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import type { ServiceModeInput } from '../../proto/gen/swarm/v1/ServiceMode.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import { makeNode, makeService, makeTask } from '../../proto/objects.js';
import type { TaskState } from '../../proto/types.js';
import { evaluateConvergence, listSlotErrors } from './converge.js';
import { createObservedState, applyWatchEvent } from './observed.js';
import { formatFinalMessage, formatPlainLines, formatServiceLines } from '../../cli/progress/verdict-lines.js';

/** A job "j" at run 10, and the events about it. */
class World {
  readonly seen = createObservedState();
  #age = 0;

  constructor(mode: ServiceModeInput, run: number | null = 10) {
    for (const id of ['n1', 'n2']) this.node(id, 'ready');
    const spec = { name: 'job', mode, task_template: { container_spec: { image: 'i' } } };
    const job_status = run === null ? null : { job_iteration: { index: run } };
    applyWatchEvent(this.seen, { action: 'create', service: makeService({ id: 'j', spec, job_status }) });
    applyWatchEvent(this.seen, { action: 'create', synced: { index: 1 } });
  }
  node(id: string, state: 'ready' | 'down'): void {
    applyWatchEvent(this.seen, { action: 'update', node: makeNode({ id, status: { state } }) });
  }
  task(id: string, slot: number, state: TaskState, more: TaskInput & { run?: number; err?: string } = {}): this {
    const { run = 10, err = '', ...rest } = more;
    const fields = {
      service_id: 'j',
      slot,
      node_id: 'n1',
      created_at: formatRfc3339(this.#age++),
      desired_state: 'running',
    } as const;
    const task = makeTask({ id, ...fields, job_iteration: { index: run }, status: { state, err }, ...rest });
    applyWatchEvent(this.seen, { action: 'update', task });
    return this;
  }
  get verdict() {
    return evaluateConvergence(this.seen, 'j');
  }
}
const three = { replicated_job: { max_concurrent: 2, total_completions: 3 } };

const renderPlain = (...args: Parameters<typeof formatPlainLines>): string[] =>
  formatPlainLines(...args).map((line) => (typeof line === 'string' ? line : line.text));

test('a replicated job is complete when each of its slots is; earlier runs do not count', () => {
  const world = new World(three).task('old', 1, 'complete', { run: 5 });
  assert.deepEqual([world.verdict.phase, world.verdict.running, world.verdict.wanted], ['waiting', 0, 3]);
  world.task('a', 1, 'complete').task('b', 2, 'running').task('c', 3, 'preparing');
  assert.deepEqual(formatServiceLines(world.verdict), [
    'job progress: 1 out of 3 complete',
    'active tasks: 2 out of 2 tasks',
    '1/3: complete',
    '2/3: running',
    '3/3: preparing',
  ]);
  world.task('b', 2, 'complete').task('c', 3, 'complete');
  assert.deepEqual([world.verdict.phase, formatFinalMessage('job', world.verdict)], ['converged', 'job complete']);
  assert.deepEqual(renderPlain('job', world.verdict), ['job: 3 out of 3 complete']);
});

test('a complete slot stays complete when its node is down; other tasks of a lost node do not count', () => {
  const world = new World({ replicated_job: { max_concurrent: 2, total_completions: 2 } });
  world.task('a', 1, 'complete', { node_id: 'n2' }).task('b', 2, 'running', { node_id: 'n2' });
  world.node('n2', 'down');
  assert.deepEqual([world.verdict.running, world.verdict.active?.now], [1, 0]);
});

test('a failure is shown until the slot is complete, and ends the wait only if there is no retry', () => {
  const once = { restart_policy: { condition: 'none' } } as const;
  const world = new World({ replicated_job: { max_concurrent: 1, total_completions: 1 } });
  world.task('a', 1, 'failed', { err: 'exit 1', desired_state: 'shutdown' });
  assert.deepEqual([world.verdict.phase, listSlotErrors(world.verdict)], ['waiting', ['exit 1']]);
  world.task('b', 1, 'complete');
  assert.deepEqual([world.verdict.phase, listSlotErrors(world.verdict)], ['converged', []]);

  const given = new World(three).task('a', 1, 'complete').task('b', 2, 'failed', { err: 'exit 2', spec: once });
  given.task('c', 3, 'running', { spec: once });
  assert.equal(given.verdict.phase, 'waiting', 'another slot is still under way');
  given.task('c', 3, 'failed', { err: 'exit 3', spec: once });
  assert.deepEqual(
    [given.verdict.phase, given.verdict.message],
    ['failed', 'a task failed and will not restart: exit 2'],
  );
});

test('with a limited number of attempts, the last failure ends the wait', () => {
  const counted = { restart_policy: { condition: 'on_failure', max_attempts: 1 } } as const;
  const world = new World({ replicated_job: { max_concurrent: 1, total_completions: 1 } });
  world.task('a', 1, 'failed', { spec: counted });
  assert.equal(world.verdict.phase, 'waiting', 'the orchestrator has not looked at it yet');
  assert.equal(world.task('a', 1, 'failed', { spec: counted, desired_state: 'shutdown' }).verdict.phase, 'failed');
});

const NO_NODE = 'waiting for new tasks, one for each node that meets its constraints';

test('a global job is complete when it is complete on each node where it was started', () => {
  const world = new World({ global_job: {} });
  assert.deepEqual(
    [world.verdict.phase, formatServiceLines(world.verdict)],
    ['waiting', ['job progress: waiting for tasks', NO_NODE]],
  );
  world.task('a', 0, 'complete', { node_id: 'n1' }).task('b', 0, 'running', { node_id: 'n2' });
  assert.deepEqual([world.verdict.phase, world.verdict.running, world.verdict.wanted], ['waiting', 1, 2]);
  assert.equal(world.task('b', 0, 'complete', { node_id: 'n2' }).verdict.phase, 'converged');
});

test('a job that has not started, and one that waits for other services', () => {
  const world = new World(three, null);
  assert.equal(world.verdict.phase, 'waiting');
  const gated = new World(three).task('a', 1, 'new', {
    status: {
      state: 'new',
      message: 'waiting for service db to be healthy (0 of 1 tasks)',
      reason_code: 'awaits_dependencies',
    },
  });
  assert.deepEqual(listSlotErrors(gated.verdict), ['waiting for service db to be healthy (0 of 1 tasks)']);
});

test('a job is in a loop when all active slots fail each time, and leave no turn to others', () => {
  const world = new World(three).task('a', 1, 'complete');
  const again = { desired_state: 'ready', crashes: 5 } as const;
  world.task('b1', 2, 'failed', { err: 'exit 1', desired_state: 'shutdown', crashes: 4 }).task('b2', 2, 'ready', again);
  assert.equal(world.verdict.loop, undefined, 'the last slot gets its turn');
  world.task('c', 3, 'running');
  assert.equal(world.verdict.loop, undefined);
  world.task('c', 3, 'failed', { err: 'exit 2', desired_state: 'shutdown', crashes: 4 }).task('c2', 3, 'ready', again);
  assert.equal(world.verdict.loop, 'a task fails at every start: exit 1');
});

test('a job with a schedule: a change is complete at once, but a requested run is waited for', () => {
  const seen = (schedule_status: object, run: number | null): ReturnType<typeof createObservedState> => {
    const world = createObservedState();
    const spec = { name: 'job', schedule: '0 3 * * *', mode: three };
    const job_status = run === null ? null : { job_iteration: { index: run } };
    const service = makeService({ id: 'j', spec, spec_version: { index: 10 }, job_status, schedule_status });
    applyWatchEvent(world, { action: 'create', service });
    applyWatchEvent(world, { action: 'create', synced: { index: 1 } });
    return world;
  };
  const settled = { schedule: '0 3 * * *', settled: '2026-12-22T03:00:00.000Z' };
  for (const run of [null, 7]) {
    assert.equal(evaluateConvergence(seen({ ...settled, schedule: '0 4 * * *' }, run), 'j').phase, 'waiting');
    const verdict = evaluateConvergence(seen(settled, run), 'j');
    assert.equal(formatFinalMessage('backup', verdict), 'backup runs next at 2026-12-23T03:00:00.000Z');
    assert.deepEqual(renderPlain('backup', verdict), ['backup: waits for its schedule']);
    assert.deepEqual(formatServiceLines(verdict), ['job progress: waits for its schedule']);
  }
  assert.deepEqual(renderPlain('backup', evaluateConvergence(seen(settled, 10), 'j')), ['backup: 0 out of 3 complete']);
});

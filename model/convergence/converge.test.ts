import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import type { ServiceInput } from '../../proto/gen/swarm/v1/Service.js';
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeNode, makeService, makeTask } from '../../proto/objects.js';
import type { ServiceSpec, TaskState, TaskStatus } from '../../proto/types.js';
import { evaluateConvergence, listSlotErrors } from './converge.js';
import { createObservedState, isServiceGone, applyWatchEvent, type ObservedState } from './observed.js';
import {
  formatFinalMessage,
  formatPlainLines,
  formatServiceLines,
  formatSummaries,
  formatSummaryLines,
} from '../../cli/progress/verdict-lines.js';

/** A service "s" at version 10 of its specification, and the events about it. */
class World {
  readonly seen: ObservedState = createObservedState();
  #age = 0;

  send(event: Partial<WatchEvent>): this {
    applyWatchEvent(this.seen, { action: 'update', ...event });
    return this;
  }
  synced(): this {
    return this.node('n1').send({ synced: { index: 1 } });
  }
  node(id: string, state: 'ready' | 'down' = 'ready'): this {
    return this.send({ node: makeNode({ id, status: { state } }) });
  }
  service(
    replicas: number | 'global',
    more: Omit<ServiceInput, 'spec'> = {},
    template: Partial<ServiceSpec['task_template']> = {},
  ): this {
    const mode = replicas === 'global' ? { global: {} } : { replicated: { replicas } };
    const spec = { name: 'web', mode, task_template: { container_spec: { image: 'v2' }, ...template } };
    return this.send({ service: makeService({ id: 's', spec, spec_version: { index: 10 }, ...more }) });
  }
  task(
    id: string,
    slot: number,
    state: TaskState,
    options: {
      version?: number;
      desired?: TaskState;
      node?: string;
      err?: string;
      crashes?: number;
      template?: Partial<ServiceSpec['task_template']>;
      final?: boolean;
      status?: Partial<TaskStatus>;
    } = {},
  ): this {
    const { version = 10, desired = 'running', node = 'n1', err = '' } = options;
    const { crashes = 0, template = {}, final = false } = options;
    return this.send({
      task: makeTask({
        id,
        service_id: 's',
        slot,
        node_id: node,
        created_at: formatRfc3339(this.#age++),
        spec: { container_spec: { image: version === 10 ? 'v2' : 'v1' }, ...template },
        spec_version: { index: version },
        status: { state, err, final, ...options.status },
        desired_state: desired,
        crashes,
      }),
    });
  }
  get verdict() {
    return evaluateConvergence(this.seen, 's');
  }
  get phase() {
    return this.verdict.phase;
  }
}

const renderPlain = (...args: Parameters<typeof formatPlainLines>): string[] =>
  formatPlainLines(...args).map((line) => (typeof line === 'string' ? line : line.text));

test('a service has converged when every replica runs', () => {
  const world = new World().service(2).synced();
  assert.equal(world.phase, 'waiting');
  world.task('a', 1, 'running');
  assert.deepEqual([world.phase, world.verdict.running, world.verdict.wanted], ['waiting', 1, 2]);
  world.task('b', 2, 'preparing');
  assert.deepEqual(
    world.verdict.slots.map(({ name, state }) => `${name} ${state}`),
    ['1/2 running', '2/2 preparing'],
  );
  assert.equal(world.task('b', 2, 'running').phase, 'converged');
});

test('there is no verdict before the current state is complete', () => {
  const world = new World();
  assert.equal(world.phase, 'waiting');
  assert.equal(world.service(0).phase, 'waiting');
  assert.equal(world.synced().phase, 'converged');
});

test('tasks of an older specification do not count, and must have stopped', () => {
  const world = new World().service(1).synced().task('old', 1, 'running', { version: 5 });
  assert.deepEqual([world.phase, world.verdict.running], ['waiting', 0]);
  world.task('old', 1, 'running', { version: 5, desired: 'shutdown' }).task('new', 1, 'running');
  assert.deepEqual([world.phase, world.verdict.running], ['waiting', 1]);
  assert.equal(world.task('old', 1, 'shutdown', { version: 5, desired: 'shutdown' }).phase, 'converged');
});

test('after a change that does not concern tasks, the old tasks count', () => {
  const world = new World()
    .service(1, { spec_version: { index: 20 } })
    .synced()
    .task('a', 1, 'running');
  assert.equal(world.phase, 'converged');
});

test('after scaling down, surplus tasks must stop', () => {
  const world = new World()
    .service(1)
    .synced()
    .task('a', 1, 'running')
    .task('b', 2, 'running', { desired: 'shutdown' });
  assert.equal(world.phase, 'waiting');
  assert.equal(world.send({ action: 'remove', task: makeTask({ id: 'b', service_id: 's' }) }).phase, 'converged');
});

test('the numbers of slots may have gaps', () => {
  const world = new World().service(2).synced().task('a', 1, 'running').task('c', 3, 'running');
  assert.deepEqual([world.phase, world.verdict.slots.map(({ name }) => name)], ['converged', ['1/2', '3/2']]);
});

test('a task on a node that is down does not count, and does not delay the wait', () => {
  const world = new World().node('lost', 'down').service(1).synced();
  world.task('a', 1, 'running', { node: 'lost', desired: 'shutdown' });
  assert.equal(world.phase, 'waiting');
  assert.equal(world.task('b', 1, 'running').phase, 'converged');
});

test('a task that waits for the node with its volume shows why', () => {
  const world = new World().node('lost', 'down').service(1).synced();
  const status = { state: 'running', err: 'volume db is on node lost', reason_code: 'awaits_volume' } as const;
  world.send({
    task: makeTask({ id: 'a', service_id: 's', slot: 1, node_id: 'lost', desired_state: 'running', status }),
  });
  assert.deepEqual([world.phase, listSlotErrors(world.verdict)], ['waiting', [status.err]]);
});

test('a global service needs a task on each node that the orchestrator chose', () => {
  const world = new World().node('n2').service('global').synced();
  assert.equal(world.phase, 'waiting');
  assert.deepEqual(renderPlain('web', world.verdict), [
    'web: 0 out of 0 tasks',
    'web: waiting for new tasks, one for each node that meets its constraints',
  ]);
  world.task('a', 0, 'running', { node: 'n1' }).task('b', 0, 'starting', { node: 'n2' });
  assert.deepEqual([world.phase, world.verdict.running, world.verdict.wanted], ['waiting', 1, 2]);
  assert.equal(world.task('b', 0, 'running', { node: 'n2' }).phase, 'converged');
});

test('a service does not converge during an update, and has failed if the update stops', () => {
  const world = new World()
    .service(1, { update_status: { state: 'updating' } })
    .synced()
    .task('a', 1, 'running');
  assert.equal(world.phase, 'waiting');
  world.service(1, { update_status: { state: 'paused', message: 'task x failed' } });
  assert.equal(world.phase, 'failed');
  assert.match(
    world.verdict.message,
    /^service update paused: task x failed\. Use "swarm service ps .*"swarm service logs /,
  );
  world.service(1, { update_status: { state: 'rollback_started', message: 'm' } });
  assert.deepEqual([world.phase, world.verdict.rollingBack], ['waiting', true]);
  world.service(1, { update_status: { state: 'rollback_completed', message: 'm' } });
  assert.deepEqual([world.phase, formatFinalMessage('web', world.verdict)], ['failed', 'service rolled back: m']);
  assert.equal(world.service(1, { update_status: { state: 'completed' } }).phase, 'converged');
});

test('while an update pauses by its own settings, the progress says so', () => {
  const config = { parallelism: 1, delay: 600e9, monitor: 90e9 };
  const spec = {
    name: 'web',
    mode: { replicated: { replicas: 2 } },
    task_template: { container_spec: { image: 'v2' } },
  };
  const updating = (state: 'updating' | 'completed') =>
    makeService({
      id: 's',
      spec: { ...spec, update_config: config },
      spec_version: { index: 10 },
      update_status: { state },
    });
  const world = new World().send({ service: updating('updating') }).synced();
  world.task('a', 1, 'starting').task('old', 2, 'running', { version: 5 });
  assert.equal(world.verdict.pause, undefined);
  world.task('a', 1, 'running');
  const delay = 'the next tasks follow after a delay of 10m0s';
  assert.deepEqual(renderPlain('web', world.verdict), ['web: 1 out of 2 tasks', `web: ${delay}`]);
  assert.equal(formatServiceLines(world.verdict).at(-1), delay);
  world.task('old', 2, 'shutdown', { version: 5, desired: 'shutdown' }).task('b', 2, 'running');
  assert.equal(formatSummaryLines('web', world.verdict).at(-1), '  all tasks run, and are watched for 1m30s');
  assert.equal(world.send({ service: updating('completed') }).verdict.pause, undefined);
});

test('a task that keeps failing shows its error until it runs', () => {
  const world = new World().service(1).synced().task('a', 1, 'failed', { desired: 'shutdown', err: 'exit 1' });
  world.task('b', 1, 'ready');
  assert.deepEqual([world.phase, listSlotErrors(world.verdict)], ['waiting', ['exit 1']]);
  assert.deepEqual(listSlotErrors(world.task('b', 1, 'running').verdict), []);
});

test('a new task does not show an error that is over', () => {
  const ended = { desired: 'shutdown' } as const;
  const restarted = new World().service(1).synced();
  restarted.task('a', 1, 'rejected', { ...ended, err: 'no such image' }).task('b', 1, 'shutdown', ended);
  const retried = new World().service(1).synced();
  retried.task('a', 1, 'pending', { ...ended, err: 'the path does not exist' });
  for (const world of [restarted, retried]) assert.deepEqual(listSlotErrors(world.task('c', 1, 'ready').verdict), []);
});

test('a service that should always run has failed when it has used up its attempts, also with exit code 0', () => {
  const template = { restart_policy: { condition: 'any', max_attempts: 1, window: 0 } } as const;
  const world = new World().service(1, {}, template).synced();
  world.task('a', 1, 'complete', { desired: 'shutdown', template });
  assert.equal(world.phase, 'failed');
  assert.match(world.verdict.message, /has no attempts left.*on-failure/);
});

test('the wait ends for tasks that will not restart', () => {
  const once = { restart_policy: { condition: 'none', max_attempts: 0, window: 0 } } as const;
  const world = new World().service(1, {}, once).synced();
  world.task('a', 1, 'complete', { desired: 'shutdown', template: once });
  assert.deepEqual(
    [world.phase, formatFinalMessage('web', world.verdict)],
    ['ended', 'verify: the tasks of service web have completed'],
  );
  world.task('a', 1, 'failed', { desired: 'shutdown', err: 'exit 2', template: once });
  assert.deepEqual([world.phase, world.verdict.message], ['failed', 'a task failed and will not restart: exit 2']);
  assert.equal(world.task('a', 1, 'shutdown', { desired: 'shutdown', template: once }).phase, 'waiting');
  const hopeless = new World().service(1).synced();
  hopeless.task('a', 1, 'rejected', { err: 'invalid hostname', final: true });
  assert.deepEqual([hopeless.phase, listSlotErrors(hopeless.verdict)], ['failed', ['invalid hostname']]);
});

test('a service that is removed during the wait', () => {
  const world = new World().service(1).synced().task('a', 1, 'running');
  world.send({ action: 'remove', service: makeService({ id: 's' }) });
  assert.deepEqual([world.phase, isServiceGone(world.seen, 's')], ['removed', false]);
  assert.equal(isServiceGone(world.task('a', 1, 'shutdown', { desired: 'remove' }).seen, 's'), true);
});

test('the lines for a terminal and for a file', () => {
  const { verdict } = new World()
    .service(2)
    .synced()
    .task('a', 1, 'running')
    .task('b', 2, 'rejected', { err: 'no such image' });
  assert.deepEqual(formatServiceLines(verdict), [
    'overall progress: 1 out of 2 tasks',
    '1/2: running',
    '2/2: rejected  no such image',
  ]);
  assert.deepEqual(formatSummaryLines('web', verdict), ['web: 1 out of 2 tasks', '  no such image']);
  assert.deepEqual(renderPlain('web', verdict), ['web: 1 out of 2 tasks', 'web: no such image']);
});

test('progress: if the services do not fit on the terminal, those that have not converged come first', () => {
  const { verdict } = new World().service(1).synced();
  const now = [{ ...verdict, phase: 'converged' as const }, verdict];
  const order = (rows: number) => formatSummaries(['db', 'web'], now, rows).map((line) => line.split(':')[0]);
  assert.deepEqual(
    [order(3), order(2)],
    [
      ['db', 'web'],
      ['web', 'db'],
    ],
  );
});

test('a port that the mesh gains or loses does not concern tasks that are already in the mesh', () => {
  const port = (published_port: number, publish_mode: 'ingress' | 'host' = 'ingress') => ({
    target_port: 80,
    published_port,
    publish_mode,
  });
  const phase = (made: ReturnType<typeof port>[], asked: ReturnType<typeof port>[]) => {
    const spec = {
      name: 'web',
      mode: { replicated: { replicas: 1 } },
      task_template: { container_spec: { image: 'v2' } },
      endpoint_spec: { ports: asked },
    };
    const task = {
      ...{
        id: 'a',
        service_id: 's',
        slot: 1,
        node_id: 'n1',
        created_at: formatRfc3339(1),
        desired_state: 'running' as const,
      },
      ...{
        spec: { container_spec: { image: 'v2' } },
        spec_version: { index: 9 },
        status: { state: 'running' as const },
      },
      ports: made,
    };
    return new World()
      .send({ service: makeService({ id: 's', spec, spec_version: { index: 10 } }) })
      .send({ task: makeTask(task) })
      .synced().phase;
  };
  assert.equal(phase([port(8080)], [port(8080), port(8081)]), 'converged');
  assert.equal(phase([port(8080), port(8081)], [port(8081)]), 'converged');
  assert.equal(phase([], [port(8080)]), 'waiting', 'it has to enter the mesh');
  assert.equal(phase([port(8080)], []), 'waiting', 'and to leave it');
  assert.equal(phase([port(8080, 'host')], [port(8081, 'host')]), 'waiting', 'a port of the host is the task’s own');
});

test('a service whose missing tasks all fail each time is in a loop', () => {
  const world = new World().service(2).synced().task('a', 1, 'running');
  const failed = { desired: 'shutdown', err: 'no such image' } as const;
  world.task('b1', 2, 'rejected', { ...failed, crashes: 3 }).task('b2', 2, 'ready', { crashes: 4 });
  assert.deepEqual([world.phase, world.verdict.loop], ['waiting', undefined]);
  world.task('b2', 2, 'rejected', { ...failed, crashes: 4 }).task('b3', 2, 'ready', { crashes: 5 });
  assert.equal(world.verdict.loop, 'a task fails at every start: no such image');
  world.task('b3', 2, 'starting', { crashes: 5 });
  assert.equal(world.verdict.loop, undefined, 'this one may do');
  assert.equal(world.task('b3', 2, 'running', { crashes: 5 }).phase, 'converged');
});

test('a loop is also found while a task of the previous version keeps running', () => {
  const world = new World().service(1, { update_status: { state: 'completed' } }).synced();
  world.task('old', 1, 'running', { version: 9 });
  world.task('new', 1, 'rejected', { crashes: 5, err: 'no such image' });
  assert.equal(world.verdict.loop, 'a task fails at every start: no such image');
});

test('a task that is not ready is waited for, but not a second one after one that never was', () => {
  const world = new World().service(1).synced();
  world.task('a', 1, 'running', { err: 'not ready: 503', status: { not_ready: true } });
  assert.deepEqual([world.phase, listSlotErrors(world.verdict)], ['waiting', ['not ready: 503']]);
  world.task('a', 1, 'failed', { desired: 'shutdown', err: '503', status: { reason_code: 'never_ready' } });
  assert.equal(world.task('b', 1, 'ready').verdict.loop, 'a task does not become ready: 503');
});

test('a service whose tasks exit with 0 each time is in a loop too', () => {
  const world = new World().service(1).synced();
  for (const id of ['a', 'b', 'c']) world.task(id, 1, 'complete', { desired: 'shutdown' });
  assert.equal(world.task('e', 1, 'ready').verdict.loop, undefined);
  world.task('d', 1, 'complete', { desired: 'shutdown' }).task('e', 1, 'ready');
  assert.equal(world.verdict.loop, 'a task ends after every start (exit code 0)');
});

test('the progress does not blame a lack of room if a task that writes data stops first', () => {
  const status = { err: 'stopped first', reason_code: 'stopped_first' };
  const { spec: template } = makeTask({ spec: { container_spec: { mounts: [{ type: 'volume', source: 'db' }] } } });
  const world = new World().service(1).synced();
  world.task('old', 1, 'running', { version: 5, desired: 'shutdown', status }).task('new', 1, 'ready', { template });
  assert.deepEqual(listSlotErrors(world.verdict), ['the old task stops first: both cannot run at once']);
});

test('while an old task stops to make room for its successor, the progress says so', () => {
  const status = { err: 'stopped first', reason_code: 'stopped_first' };
  const world = new World().service(1).synced();
  world
    .task('old', 1, 'running', { version: 5, desired: 'shutdown', status })
    .task('new', 1, 'pending', { err: 'no room' });
  assert.deepEqual(listSlotErrors(world.verdict), ['the old task stops first: no node has room for both']);
  world.task('old', 1, 'shutdown', { version: 5, desired: 'shutdown', status }).task('new', 1, 'starting');
  assert.deepEqual(listSlotErrors(world.verdict), []);
});

test('an old task delays the wait, except while it is draining', () => {
  const world = new World().service(1).synced();
  world.task('b', 1, 'running');
  assert.equal(world.task('a', 1, 'running', { desired: 'shutdown' }).phase, 'waiting');
  const task = makeTask(world.seen.tasks.get('s')?.get('a') ?? {});
  assert.equal(world.send({ task: makeTask({ ...task, draining: {} }) }).phase, 'converged');
  assert.equal(world.send({ task: makeTask({ ...task, draining: { has_ended: true } }) }).phase, 'waiting');
});

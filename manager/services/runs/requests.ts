/**
 * Serves `swarm run`, which runs a one-off task with the settings of a service. A "run" is such a task, which has the
 * field `run`. The client must keep renewing a lease on it. The leader's part is in reconciler.ts.
 */
import { must } from '../../../lib/assert.js';
import { parseTime, formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import type { FollowRunRequest } from '../../../proto/gen/swarm/v1/FollowRunRequest.js';
import type { PrepareRunRequest } from '../../../proto/gen/swarm/v1/PrepareRunRequest.js';
import type { Service, Task } from '../../../proto/types.js';
import { explainExecDenial } from '../../rules/objects/containers.js';
import { redactTask } from '../../rules/objects/redact.js';
import { resolveRunOrigin } from '../../rules/tasks/run-origin.js';
import { validateSpecWithoutReferences } from '../../rules/validate/service-spec.js';
import type { Store, StoreView } from '../../store/types.js';
import { toEndedRun } from './decide.js';
import { createOneOffTask, buildOneOffServiceSpec, type NewRun } from './task.js';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
}

/**
 * Creates the run's task with the desired state `ready`, so that the client can attach before it starts. Throws
 * NOT_FOUND, MISSING_FIELD, RUN_CLOSED (access to the service's containers is turned off), RUN_WITHOUT_DATA,
 * LIMIT_REACHED, FEATURE_UNAVAILABLE.
 */
export async function prepareRun({ store, clock, random }: Options, request: PrepareRunRequest): Promise<NewRun> {
  if (request.args.length === 0) throw swarmError('MISSING_FIELD', { field: 'args', expected: 'a command' });
  const id = generateId(random);
  let created: NewRun | undefined;
  await store.update((view) => {
    const origin = resolveRunOrigin(view, request.ref);
    validateSpecWithoutReferences(buildOneOffServiceSpec(origin.service.spec, request));
    created = createOneOffTask({ view, now: clock.now(), newId: () => id }, origin, request);
    checkRunAllowed(view, created.task);
    checkRunLimit(view, origin.service);
    return [{ action: 'create', kind: 'task', object: created.task }];
  });
  const run = must(created, 'the new run');
  return { ...run, task: redactTask(run.task) };
}

/**
 * Renews the run's lease, and starts the task if `start` is set. Then long-polls until the task's version differs from
 * `seen`. Throws NOT_FOUND once the task is removed, and RUN_CLOSED.
 */
export async function followRun(
  { store, clock }: Options,
  { id, seen, start }: FollowRunRequest,
  signal: AbortSignal,
): Promise<Task> {
  await store.update((view) => {
    const task = requireOneOffTask(view, id);
    const shouldStart = start && task.desired_state === 'ready';
    const isRenewalDue = Math.abs(clock.now() - parseTime(task.run.renewed_at)) >= limits.run_renewal_ms / 2;
    if (!shouldStart && (!isRenewalDue || task.desired_state === 'remove')) return [];
    if (shouldStart) checkRunAllowed(view, task);
    const run = { ...task.run, renewed_at: formatRfc3339(clock.now()) };
    const desired_state = shouldStart ? 'running' : task.desired_state;
    return [{ action: 'update', kind: 'task', object: { ...task, run, desired_state } }];
  });
  const hasChanged = (): boolean => store.view.tasks.get(id)?.version.index !== seen;
  if (!hasChanged() && !signal.aborted) {
    const cleanups: (() => void)[] = [];
    await new Promise<void>((resolve) => {
      const wake = (): void => resolve();
      signal.addEventListener('abort', wake);
      cleanups.push(
        () => signal.removeEventListener('abort', wake),
        store.watch(() => hasChanged() && wake()),
        clock.after(limits.run_renewal_ms, wake),
      );
    }).finally(() => cleanups.forEach((cancel) => cancel()));
  }
  return redactTask(requireOneOffTask(store.view, id));
}

/** Does nothing if the run no longer exists. */
export function endRun({ store }: Options, id: string): Promise<void> {
  return store.update((view) => {
    const task = view.tasks.get(id);
    if (!task?.run || task.desired_state === 'remove') return [];
    return [{ action: 'update', kind: 'task', object: toEndedRun(task, 'remove', 'its command was interrupted') }];
  });
}

function requireOneOffTask(view: StoreView, id: string): Task & { run: NonNullable<Task['run']> } {
  const task = view.tasks.get(id);
  if (!task?.run) throw swarmError('NOT_FOUND', { kind: 'run', ref: id });
  return { ...task, run: task.run };
}

function checkRunAllowed(view: StoreView, task: Task): void {
  const why = explainExecDenial(view, task);
  if (why !== undefined) throw swarmError('RUN_CLOSED', { name: task.service_name, why });
}

function checkRunLimit(view: StoreView, { id, spec }: Service): void {
  let count = 0;
  for (const task of view.tasks.values()) if (task.run?.service_id === id && task.desired_state !== 'remove') count++;
  const limit = limits.runs_per_service_max;
  if (count >= limit) throw swarmError('LIMIT_REACHED', { what: `the number of runs of service ${spec.name}`, limit });
}

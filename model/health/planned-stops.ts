/**
 * Finds the planned stops that can explain a service's errors: the times in which the swarm's own action has left this
 * service, or one that it may need, without a running task. They are read from the stored tasks and volumes, so a new
 * leader knows them too.
 */
import { nanosToMillis, parseTime, type Millis } from '../../lib/clock.js';
import type { Service, Task, VolumeOperation } from '../../proto/types.js';
import { listRequiredServices } from '../disruption/dependents.js';
import { STACK_LABEL } from '../labels.js';
import { isSameTaskTemplate } from '../revision/version.js';
import { isJob } from '../service/mode.js';
import { isDesiredToRun, isTerminal } from '../task/state.js';
import type { RequestTimeSpan } from '../usage/requests.js';
import { SAMPLE_INTERVAL } from '../usage/use.js';
import { getStackActivity, listStoppingOperations } from '../volume/activity.js';
import { getOperationName } from '../volume/operation-text.js';
import type { HealthContext, PlannedAction, PlannedStop } from './problem.js';
import { assessServiceHealth, hasExitedOnItsOwn, isOnLostNode } from './slots.js';

/** Traffic is withdrawn from a task before it exits, and only the time of the exit is stored. */
const WITHDRAWAL_MS: Millis = 2 * SAMPLE_INTERVAL;
/** Errors are reported late, and a task without a check or a route runs before it listens. */
const RECOVERY_MS = { routed: 2 * SAMPLE_INTERVAL, other: 3 * SAMPLE_INTERVAL };
/** A task that ends with its host is reported only after the boot, so the stop may have begun this much earlier. */
const BOOT_MAX_MS: Millis = 10 * 60_000;

/** Returns the time in which the errors of a stop are reported. */
export const computeErrorSpan = ({ service, from, until }: PlannedStop): RequestTimeSpan => ({
  from: from - WITHDRAWAL_MS,
  until: until + RECOVERY_MS[service.spec.routes.length > 0 ? 'routed' : 'other'],
});

export function isDuringStop(time: Millis, stop: PlannedStop): boolean {
  const { from, until } = computeErrorSpan(stop);
  return time >= from && time <= until;
}

/**
 * Returns the stops of the service, of those that it requires, and of the rest of its stack, since most files declare
 * no dependencies. Those of other services come first: a site that stops with its database waits for that.
 */
export function listRelatedStops(service: Service, context: HealthContext): PlannedStop[] {
  const { services } = context.view;
  const stack = service.spec.labels[STACK_LABEL];
  const mayBeNeeded = ({ id, spec }: Service): boolean =>
    stack !== undefined &&
    spec.labels[STACK_LABEL] === stack &&
    id !== service.id &&
    !listRequiredServices(spec, services).some((required) => required.id === service.id);
  const related = [...listRequiredServices(service.spec, services), ...[...services.values()].filter(mayBeNeeded)];
  return [...new Set(related), service].flatMap((each) => listPlannedStops(each, context));
}

function listPlannedStops(service: Service, context: HealthContext): PlannedStop[] {
  if (isJob(service.spec)) return [];
  const volumes = [...context.view.volumes.values()].filter(({ services }) => services.includes(service.spec.name));
  const operations = volumes.flatMap(listStoppingOperations);
  const gaps = listTaskGaps(service, context).map((gap) => {
    const cause = operations.findLast(
      ({ requested_at, ended_at }) =>
        parseTime(requested_at) <= gap.until && (ended_at === '' || gap.from <= parseTime(ended_at)),
    );
    return cause ? { ...gap, action: toAction(cause) } : gap;
  });
  return [...gaps, ...operations.flatMap((operation) => findMoveStop(operation, service) ?? [])];
}

function toAction(operation: VolumeOperation): PlannedAction {
  const name = getOperationName(operation);
  return name === 'test' ? 'restart' : name;
}

/**
 * A move stops the tasks only at its end. A promotion counts from its request, since the database refuses writes before
 * its task stops.
 */
function findMoveStop(operation: VolumeOperation, service: Service): PlannedStop | undefined {
  const { kind, state, promotion, paused, requested_at, ended_at } = operation;
  if (kind !== 'move' || state !== 'succeeded') return undefined;
  const until = parseTime(ended_at);
  const from = promotion === 'none' ? until - nanosToMillis(paused) : parseTime(requested_at);
  return { service, action: toAction(operation), from, until, isOver: true };
}

/**
 * Returns the times from the ordered stop of the service's last running task to the start of the next. If that one
 * fails or cannot start, the gap is no longer planned, and the rules on tasks report it.
 */
function listTaskGaps(service: Service, context: HealthContext): PlannedStop[] {
  const tasks = [...context.view.tasks.byService(service.id)].filter(({ run }) => !run);
  const started = tasks
    .filter(({ running_since }) => running_since !== '')
    .sort((a, b) => a.running_since.localeCompare(b.running_since));
  const failureTimes = tasks.filter(hasExitedOnItsOwn).map(getStopTime);
  const gaps: PlannedStop[] = [];
  let last: Task | undefined;
  for (const [index, task] of started.entries()) {
    if (!last || getStopTime(task) > getStopTime(last)) last = task;
    const [stoppedAt, next] = [getStopTime(last), started[index + 1]];
    const startedAt = next ? parseTime(next.running_since) : Infinity;
    if (stoppedAt === Infinity) break;
    if (startedAt < stoppedAt || hasExitedOnItsOwn(last) || isOnLostNode(last, context)) continue;
    const end = Math.min(startedAt, ...failureTimes.filter((time) => time > stoppedAt));
    if (end === Infinity && !isStarting(service, context)) break;
    gaps.push({
      service,
      action: inferAction(last, next?.spec ?? service.spec.task_template, stoppedAt, service, context),
      from: last.status.unheard ? stoppedAt - BOOT_MAX_MS : stoppedAt,
      until: Math.min(end, context.now),
      isOver: end !== Infinity,
    });
  }
  return gaps;
}

/** Returns when a task was told to stop or has ended, and Infinity if it runs on. */
const getStopTime = (task: Task): Millis =>
  isDesiredToRun(task) && !isTerminal(task.status.state) ? Infinity : parseTime(task.updated_at);

function isStarting(service: Service, context: HealthContext): boolean {
  const { slots, unhealthySlots } = assessServiceHealth(service, context);
  return unhealthySlots.length === 0 && slots.some(({ state }) => state === 'starting');
}

function inferAction(
  stopped: Task,
  nextSpec: Task['spec'],
  stoppedAt: Millis,
  service: Service,
  { view }: HealthContext,
): PlannedAction {
  const record = view.stackBackups.get(service.spec.labels[STACK_LABEL] ?? '');
  const isRestored =
    ['stack adoption', 'stack start'].includes(getStackActivity(record) ?? '') ||
    record?.history.some(
      ({ kind, requested_at, ended_at }) =>
        kind === 'restore' && parseTime(requested_at) <= stoppedAt && stoppedAt <= parseTime(ended_at),
    );
  if (isRestored) return 'restore';
  if (!isSameTaskTemplate(stopped.spec, nextSpec)) {
    const revisions = view.serviceRevisions.byService(service.id);
    const revision = revisions.findLast(({ created_at }) => parseTime(created_at) <= stoppedAt);
    return revision?.cause === 'rolled_back' ? 'rollback' : 'update';
  }
  if (stopped.status.unheard || stopped.relocation?.reason === 'reboot') return 'reboot';
  return view.nodes.get(stopped.node_id)?.spec.availability === 'drain' ? 'drain' : 'restart';
}

/** Returns a clause such as "shop_db is stopped for a backup". */
export function describePlannedStop({ service, action, isOver }: PlannedStop): string {
  const purpose = action === 'reboot' ? 'a restart of its node' : `${action === 'update' ? 'an' : 'a'} ${action}`;
  return `${service.spec.name} ${isOver ? 'was' : 'is'} stopped for ${purpose}`;
}

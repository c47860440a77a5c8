/**
 * The health rules for the tasks of services and jobs. Each rule returns a finding for users, or undefined. A finding
 * about a one-time event is reported for the duration `times.event`.
 *
 * The rules read a `ServiceHealth`, which has the state of each slot: "up", "starting" (as planned), "idle" (it needs
 * no task), "lost" (its node is down), "awaits_data" (it cannot run where its volume is), "held" (starting would put
 * its data at risk), "no_place" (it cannot be scheduled), "not_ready", "failed" or "slow" (stuck before it runs). A
 * task's `crashes` counts the consecutive early failures before it in its slot.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { truncateToBytes } from '../../lib/truncate.js';
import { formatCount } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Service, Task, Volume } from '../../proto/types.js';
import { findObstacle } from '../advice/trials.js';
import {
  adviseOnSharedWriter,
  describeSharedWriter,
  isUnreachableWriter,
  listKeptDirectories,
} from '../directories/shared-writers.js';
import { adviseOnPullFailure } from '../image/pull-failure.js';
import { isWaitingForPort, isRunningAndReady } from '../task/readiness.js';
import { hasCurrentContainerSpec } from '../task/up-to-date.js';
import { getNodeName } from '../node/name.js';
import { getTaskReason } from '../reasons.js';
import { computeMaxStopTime } from '../route/drain.js';
import { isJob } from '../service/mode.js';
import { adviseOnFirstStart, describeFirstStart, isInFirstStart } from '../task/first-start.js';
import { formatTaskName } from '../task/name.js';
import { wasNeverHealthy } from '../task/never-healthy.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import { isPromoting, isRelocating } from '../volume/activity.js';
import { listVolumesUsedByTask } from '../volume/binding.js';
import { isStandbyInSync } from '../volume/standby.js';
import { parseAlertSettings } from './labels.js';
import type { HealthContext, HealthFinding } from './problem.js';
import {
  hasExitedOnItsOwn,
  hasFailed,
  cannotBeScheduled,
  isFinished,
  type ServiceHealth,
  type SlotHealth,
} from './slots.js';

/** This many consecutive short-lived tasks count as a crash loop. */
export const CRASH_LOOP_MIN = 3;
/** A task that fails within this time after its start counts as a crash. */
export const SHORT_LIFE_MS: Millis = 5 * 60_000;
/** A successful exit within this time counts as a crash too. */
const INSTANT_EXIT_MS: Millis = 10_000;
export const REASON_BYTES_MAX = 250;

export function findOutOfMemory(health: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const { now, times } = context;
  const { service, slots, unhealthySlots } = health;
  if (isJob(service.spec)) return undefined;
  const isKilled = (task: Task): boolean => hasFailed(task) && getTaskReason(task.status) === 'out_of_memory';
  const isRecent = (task: Task): boolean => isKilled(task) && now - getEndTime(task) < times.event;
  const killed = [
    ...unhealthySlots.map(({ task }) => task).filter(isKilled),
    ...slots.flatMap(({ tasks }) => tasks.filter((task) => isRecent(task) && hasCurrentContainerSpec(task, service))),
  ];
  if (killed.length === 0) return undefined;
  const { name, task_template: template } = service.spec;
  const hasLimit = killed.some(({ spec }) => spec.resources?.limits?.memory_bytes);
  const remedy = hasLimit ? 'Raise its memory limit' : 'Give its node more memory, or reserve memory for the service';
  const since = findEarliest(killed.map(getEndTime));
  return {
    title: `${name} is out of memory`,
    text: `${describeTaskCount(health)}: ${unhealthySlots.length > 0 ? 'out of memory' : 'one ran out of memory, and was replaced'}`,
    since,
    until: unhealthySlots.length > 0 || health.up < health.wanted ? undefined : Math.max(...killed.map(getEndTime)),
    advice: remedy,
    mayBeCausedByChange: hasLimit && Boolean(template.resources?.limits?.memory_bytes),
  };
}

export function findCrashLoop(health: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const { service, slots } = health;
  if (isJob(service.spec)) return undefined;
  const loops = slots
    .map((slot) => listLoopCrashes(slot, service, context.now))
    .filter((crashes) => crashes.length > 0);
  const last = loops[0]?.at(-1);
  if (!last) return undefined;
  const since = findEarliest(loops.flat().map(getEndTime));
  // If this version has worked before (`ran_well`), the cause is most likely on the host. A database can then switch
  // over to its standby on another node.
  const canSwitchOver = (volume: Volume): boolean =>
    isStandbyInSync(volume) &&
    findObstacle(context, [{ kind: 'volume move', volumeId: volume.id }], { volumeId: volume.id }) === undefined;
  const standbyVolume = last.ran_well ? listVolumesUsedByTask(last, context.view).find(canSwitchOver) : undefined;
  const switchover =
    standbyVolume &&
    `If the cause is on its host, such as a full disk, switch over to its standby with "swarm volume move ${standbyVolume.id}"`;
  return {
    title: `${service.spec.name} fails again and again`,
    text: `${describeTaskCount(health)}, and fails again and again: ${describeTaskFailure(last)}`,
    detail: last.status.err,
    since,
    advice: switchover
      ? `${adviseCheckingLogs(service)}. ${switchover}`
      : (adviseOnPullFailure(last) ?? adviseCheckingLogs(service)),
    ...(switchover ? { isUnrelatedToChange: true } : { mayBeCausedByChange: true }),
  };
}

/**
 * Returns the tasks of a slot's crash loop, or none. The loop is over once a task has run twice as long as any of them.
 */
function listLoopCrashes({ state, tasks }: SlotHealth, service: Service, now: Millis): Task[] {
  const newest = tasks.at(-1);
  if (!newest || state === 'idle' || (tasks.length < CRASH_LOOP_MIN && newest.crashes < CRASH_LOOP_MIN)) return [];
  const ended = tasks.filter(({ status }) => isTerminal(status.state));
  const crashes = ended.slice(ended.findLastIndex((task) => !isCrash(task)) + 1);
  if (Math.max(crashes.length, newest.crashes) < CRASH_LOOP_MIN) return [];
  const hasOutlived =
    now - parseTime(newest.running_since || newest.updated_at) >
    2 * Math.max(INSTANT_EXIT_MS, ...crashes.map(computeUptime));
  if (state === 'up' && hasOutlived) return [];
  // If the service has a new version since the last crash, that version starts with no crashes counted.
  const last = crashes.at(-1);
  return last &&
    (last === newest || hasCurrentContainerSpec(last, service) || !hasCurrentContainerSpec(newest, service))
    ? crashes
    : [];
}

const isCrash = (task: Task): boolean =>
  hasExitedOnItsOwn(task) &&
  !isFinished(task) &&
  computeUptime(task) < (hasFailed(task) ? SHORT_LIFE_MS : INSTANT_EXIT_MS);

/** Whether the tasks of one slot (oldest first) have been in a crash loop, and no task has run for long since. */
export function endsInCrashLoop(tasks: readonly Task[], now: Millis): boolean {
  const hasLasted = (task: Task): boolean =>
    (isTerminal(task.status.state) ? computeUptime(task) : now - parseTime(task.running_since)) >= SHORT_LIFE_MS;
  const recentTasks = tasks.slice(tasks.findLastIndex(hasLasted) + 1);
  return (
    recentTasks.filter(isCrash).length >= CRASH_LOOP_MIN || recentTasks.some(({ crashes }) => crashes >= CRASH_LOOP_MIN)
  );
}

/** A scheduled job counts as failed until a later run has completed the failed work. */
export function findFailedJob({ service, slots }: ServiceHealth): HealthFinding | undefined {
  const { spec, job_status: status } = service;
  if (!isJob(spec)) return undefined;
  const isOfCurrentRun = (task: Task): boolean => task.job_iteration?.index === status?.job_iteration?.index;
  const failed = slots.flatMap(({ tasks }) => {
    const ended = tasks.filter((task) => hasExitedOnItsOwn(task) && (isOfCurrentRun(task) || spec.schedule !== ''));
    const failures = ended.slice(ended.findLastIndex((task) => !hasFailed(task)) + 1);
    const last = failures.at(-1);
    if (!last) return [];
    // Every run has the first slot. Another slot without a task of the current run may have been scaled away.
    const isSlotInUse = last.slot === 1 || tasks.some(isOfCurrentRun);
    if (!isSlotInUse) return [];
    const isRetried =
      isOfCurrentRun(last) && tasks.some((task) => isDesiredToRun(task) && !isTerminal(task.status.state));
    const hasFailedBefore = failures.length >= CRASH_LOOP_MIN || !failures.every(isOfCurrentRun);
    return isRetried && !hasFailedBefore ? [] : failures;
  });
  const last = failed.at(-1);
  if (!last) return undefined;
  const title = `job ${spec.name} has failed`;
  return {
    title,
    text: `${title}: ${describeTaskFailure(last)}`,
    detail: last.status.err,
    since: findEarliest(failed.map(getEndTime)),
    advice: `${adviseOnPullFailure(last) ?? adviseCheckingLogs(service)}, and "swarm service update --force ${spec.name}" to run it again`,
  };
}

export const findDataWait = (health: ServiceHealth, context: HealthContext): HealthFinding | undefined =>
  findSharedWriterWait(health, context) ?? findVolumeWait(health, context);

function findSharedWriterWait(health: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const getStopDeadline = (task: Task): Millis =>
    parseTime(task.updated_at) + computeMaxStopTime([task]) + limits.stop_wait_ms;
  const writer = health.slots
    .flatMap(({ state, tasks }) => (state === 'up' || state === 'idle' ? [] : tasks))
    .flatMap((task) => listKeptDirectories(task, context.view))
    .find(
      (each) => isUnreachableWriter(each) || (!isDesiredToRun(each.task) && context.now > getStopDeadline(each.task)),
    );
  if (!writer) return undefined;
  const summary = describePossiblyServing(health, context) ?? describeTaskCount(health);
  return {
    title: `${health.service.spec.name} waits for its old task to stop`,
    text: `${summary}. No other task starts, since ${describeSharedWriter(writer)}`,
    since: parseTime(writer.node.status.down_since || writer.task.updated_at),
    advice: adviseOnSharedWriter(writer, context.view),
    isUnrelatedToChange: true,
  };
}

function findVolumeWait(health: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const slot = health.slots.find((candidate) => candidate.state === 'awaits_data');
  if (!slot) return undefined;
  const { name } = health.service.spec;
  return {
    title: `${name} waits for its data`,
    text:
      describePossiblyServing(health, context) ??
      `${isJob(health.service.spec) ? `job ${name} cannot run` : describeTaskCount(health)}: a task waits for its data`,
    detail: slot.task.status.err,
    since: parseTime(slot.task.updated_at),
    advice: `Use "swarm task why ${formatTaskName(slot.task)}" to see where the data is, and how to go on without it`,
  };
}

export function findServiceDown(health: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  return health.up === 0 ? buildShortageFinding(health, health.unhealthySlots, 'is down', context) : undefined;
}

/** Ignores the tasks that cannot be scheduled: `findPendingTasks` reports those, after a longer delay. */
export function findTooFewTasks(health: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  if (health.up >= (parseAlertSettings(health.service.spec).minTasks ?? health.wanted)) return undefined;
  const unhealthySlots = health.unhealthySlots.filter((slot) => slot.state !== 'no_place');
  return buildShortageFinding(health, unhealthySlots, 'has too few tasks', context);
}

function buildShortageFinding(
  health: ServiceHealth,
  unhealthySlots: readonly SlotHealth[],
  description: string,
  context: HealthContext,
): HealthFinding | undefined {
  const [slot] = unhealthySlots;
  if (!slot) return undefined;
  const { service } = health;
  const since = findEarliest(unhealthySlots.map(({ task }) => parseTime(task.not_ready_since || task.updated_at)));
  return {
    title: `${service.spec.name} ${description}`,
    text:
      describePossiblyServing(health, context) ??
      `${describeTaskCount(health)}: ${describeUnhealthySlot(slot, context)}`,
    detail: slot.task.status.err,
    since,
    advice: adviseOnUnhealthySlot(slot, service),
    // A rollback would start the older image on half-converted data.
    mayBeCausedByChange: slot.state !== 'lost' && slot.state !== 'awaits_data' && !isInFirstStart(slot.task),
  };
}

const awaitsFileSystem = ({ status }: Task): boolean => getTaskReason(status) === 'path_unresponsive';

function adviseOnUnhealthySlot({ state, task }: SlotHealth, service: Service): string {
  if (state === 'no_place') return adviseOnUnscheduledTask(task);
  if (awaitsFileSystem(task))
    return 'Bring that file system back, such as the server of a network mount. The task then starts';
  if (state !== 'lost' && isInFirstStart(task)) return adviseOnFirstStart(task);
  return adviseOnPullFailure(task) ?? adviseCheckingLogs(service);
}

/**
 * Finds tasks that cannot be scheduled. That includes the task of a job, and a task that an update waits for while the
 * old task still serves.
 */
export function findPendingTasks(
  { service, slots, up }: ServiceHealth,
  { now }: HealthContext,
): HealthFinding | undefined {
  if (up >= (parseAlertSettings(service.spec).minTasks ?? Infinity)) return undefined;
  const pending = slots.flatMap(({ state, tasks }) => {
    const task = tasks.at(-1);
    if (!task || state === 'idle' || !isDesiredToRun(task) || !cannotBeScheduled(task)) return [];
    // The resources that the task needs may be about to become free.
    const isPlanned = task.replaces !== '' || now - parseTime(task.created_at) < SHORT_LIFE_MS;
    return (state === 'up' || state === 'starting') && isPlanned ? [] : [task];
  });
  const [first] = pending;
  if (!first) return undefined;
  const title = `${service.spec.name} has no place for ${formatCount(pending.length, 'task')}`;
  return {
    title,
    text: `${title}: ${truncateToBytes(first.status.err, REASON_BYTES_MAX)}`,
    since: findEarliest(pending.map(({ created_at }) => parseTime(created_at))),
    advice: adviseOnUnscheduledTask(first),
  };
}

/**
 * Describes a service whose tasks may still serve although their node is marked down. As long as that node's host still
 * answers, and the service has no other task, traffic keeps going to those tasks. Tasks that were taken out of load
 * balancing (`withdrawn`), or whose volume is being replaced on another node, do not count. Returns undefined for any
 * other service.
 */
function describePossiblyServing(
  { service, slots, up, wanted }: ServiceHealth,
  { view }: HealthContext,
): string | undefined {
  if (up > 0 || isJob(service.spec)) return undefined;
  const nodes = slots.flatMap(({ task }) => {
    const node = view.nodes.get(task.node_id);
    if (node?.status.state !== 'down' || !node.status.host_reachable) return [];
    const isReplaced = listVolumesUsedByTask(task, view).some((volume) => isRelocating(volume) || isPromoting(volume));
    return isRunningAndReady(task) && !task.status.withdrawn && !isReplaced ? getNodeName(node) : [];
  });
  if (nodes.length === 0) return undefined;
  const nodeNames = formatShortList([...new Set(nodes)]);
  return `${service.spec.name} may still serve with ${nodes.length} of ${formatCount(wanted, 'task')} on ${nodeNames}, but its health is unknown`;
}

function describeUnhealthySlot({ state, task }: SlotHealth, { view }: HealthContext): string {
  if (state === 'awaits_data') return 'a task waits for its data';
  if (state === 'no_place' || state === 'held' || awaitsFileSystem(task))
    return truncateToBytes(task.status.err, REASON_BYTES_MAX);
  if (state !== 'lost' && isInFirstStart(task)) return describeFirstStart(task);
  if (state === 'slow') return `a task does not get beyond the state ${task.status.state}`;
  if (state === 'not_ready' && isWaitingForPort(task)) return truncateToBytes(task.status.err, REASON_BYTES_MAX);
  if (state === 'not_ready') return task.status.not_ready ? 'a task is not ready' : 'a task is being stopped';
  const node = view.nodes.get(task.node_id);
  return state === 'lost' && node ? `node ${getNodeName(node)} is down` : describeTaskFailure(task);
}

/**
 * Describes why a task has ended. The task's error may quote its output, so the error is used only if it cannot contain
 * any. A rejection is `final` if a replacement would be rejected in the same way. The reason 'port_overdue' means that
 * the task did not listen on its port in time, and 'answered_worse' that a canary served requests worse than the old
 * version.
 */
export function describeTaskFailure(task: Task): string {
  const { status } = task;
  const reason = getTaskReason(status);
  if (reason === 'out_of_memory') return 'out of memory';
  if (wasNeverHealthy(task)) return 'its health check does not pass in time (start_period)';
  if (reason === 'unhealthy') return 'its health check fails';
  if (reason === 'never_ready') return 'it does not become ready';
  if (reason === 'port_overdue') return truncateToBytes(status.err, REASON_BYTES_MAX);
  if (reason === 'start_failed') return 'its container does not start';
  if (reason === 'answered_worse') return status.err; // a canary's error, written by the leader
  if (status.state === 'rejected')
    return status.final ? 'its templates are invalid' : truncateToBytes(status.err, REASON_BYTES_MAX);
  const code = status.container_status?.exit_code ?? 0;
  return code !== 0 || status.state === 'complete' ? `exit code ${code}` : 'a task has failed';
}

export const adviseCheckingLogs = ({ spec: { name } }: Service): string =>
  `Use "swarm service ps --no-trunc ${name}" and "swarm service logs ${name}" to see why`;
/**
 * Returns advice for a task that is not scheduled. In the state `new`, the task lacks a network address. Otherwise it
 * lacks a node.
 */
export const adviseOnUnscheduledTask = (task: Task): string =>
  task.status.state === 'new'
    ? `Use "swarm service ps --no-trunc ${task.service_name}" to see how to make room in its network`
    : `Use "swarm task why ${formatTaskName(task)}" to see what each node lacks`;
const describeTaskCount = ({ service, up, wanted }: ServiceHealth): string =>
  `${service.spec.name} runs ${up} of ${formatCount(wanted, 'task')}`;

/** Uses the managers' clock, unlike the timestamp in the task's status. */
const getEndTime = ({ updated_at }: Task): Millis => parseTime(updated_at);
const computeUptime = (task: Task): Millis =>
  task.running_since === '' ? 0 : getEndTime(task) - parseTime(task.running_since);
export const findEarliest = (times: readonly Millis[]): Millis => times.reduce((a, b) => Math.min(a, b));

/**
 * Computes the progress of a job's current run (execution), for a client that waits for the job. `observed` is the
 * client's copy of the tasks and nodes, which is complete once it is `synced`. The run is complete when each slot of a
 * replicated job, or each node where a global job was started, has a completed task. Tasks of earlier runs do not
 * count. A run is identified by its `job_iteration`: the version of the specification at which it began. `run_skipped`
 * marks a job that a rollback has restored, and that does not run again.
 */
import { describeNextRun } from '../service/schedule.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import type { Service, Task } from '../../proto/types.js';
import { getJobSize } from '../service/mode.js';
import {
  collectVolumeWaits,
  isOnDownNode,
  describeCrashLoop,
  getSlotKey,
  describeDependencyWait,
  type ObservedState,
  type ConvergenceVerdict,
} from './observed.js';

export function assessJob(observed: ObservedState, service: Service): ConvergenceVerdict {
  if (service.spec.schedule !== '' && service.job_status?.job_iteration?.index !== service.spec_version.index)
    return assessSchedule(service);
  if (service.run_skipped) return { ...NO_PROGRESS, phase: 'converged', isSkipped: true };
  const tasks = listCurrentRunTasks(observed, service);
  const slots = listJobSlots(service, tasks);
  const bySlot = Map.groupBy(tasks, getSlotKey);
  const complete = slots.filter((slot) => bySlot.get(slot)?.some(isComplete)).length;
  const activeCount = tasks.filter((task) => !isTerminal(task.status.state)).length;
  const isReplicated = Boolean(service.spec.mode.replicated_job);
  const maxActive = Math.min(
    isReplicated ? getJobSize(service.spec).concurrent : slots.length,
    slots.length - complete,
  );
  const volumeWaits = collectVolumeWaits(observed.tasks.get(service.id)?.values() ?? []);
  /**
   * For a job, `running` counts the completed slots. `loop` is added below as the message about a crash loop, and
   * `noNode` if no node has a task of the job.
   */
  const verdict: ConvergenceVerdict = {
    phase: 'waiting',
    running: complete,
    wanted: slots.length,
    active: { now: activeCount, most: maxActive },
    rollingBack: false,
    slots: slots.map((slot) => {
      const progress = computeSlotProgress(service, slot, slots.length, bySlot.get(slot) ?? []);
      return { ...progress, err: volumeWaits.get(slot) ?? progress.err };
    }),
    message: '',
  };
  if (slots.length === 0 && observed.synced) verdict.noNode = true;
  if (!observed.synced || !service.job_status || verdict.noNode) return verdict;
  if (complete === slots.length) return { ...verdict, phase: 'converged' };
  const incomplete = slots.filter((slot) => !bySlot.get(slot)?.some(isComplete));
  const crashLoopMessage = findJobCrashLoop(
    incomplete.map((slot) => bySlot.get(slot) ?? []),
    maxActive,
  );
  if (crashLoopMessage !== undefined) return { ...verdict, loop: crashLoopMessage };
  if (activeCount > 0 || !incomplete.every((slot) => hasGivenUp(bySlot.get(slot) ?? []))) return verdict;
  const last = findNewest(bySlot.get(incomplete[0] ?? '') ?? []);
  const reason = last?.status.err || last?.status.state || '';
  return { ...verdict, phase: 'failed', message: `a task failed and will not restart: ${reason}` };
}

const NO_PROGRESS = { running: 0, wanted: 0, active: { now: 0, most: 0 }, rollingBack: false, slots: [], message: '' };

/**
 * Assesses a change of a scheduled job that did not run the job. It is complete once the leader has applied the
 * schedule.
 */
export function assessSchedule({ spec, schedule_status: status }: Service): ConvergenceVerdict {
  if (status?.schedule !== spec.schedule) return { ...NO_PROGRESS, phase: 'waiting' };
  return { ...NO_PROGRESS, phase: 'converged', scheduleNote: describeNextRun(status) };
}

function listCurrentRunTasks(observed: ObservedState, service: Service): Task[] {
  const run = service.job_status?.job_iteration?.index;
  const all = [...(observed.tasks.get(service.id)?.values() ?? [])];
  return all.filter((task) => task.job_iteration?.index === run && (isComplete(task) || !isOnDownNode(observed, task)));
}

/**
 * Returns the slots of a replicated job. For a global job, returns the nodes that have tasks: only the orchestrator
 * knows which nodes are eligible, and it creates all their tasks at once.
 */
function listJobSlots({ spec }: Service, tasks: readonly Task[]): string[] {
  if (!spec.mode.replicated_job) return [...new Set(tasks.map(getSlotKey))].sort();
  return Array.from({ length: getJobSize(spec).completions }, (_, i) => String(i + 1));
}

function computeSlotProgress(
  { spec }: Service,
  slot: string,
  total: number,
  tasks: readonly Task[],
): ConvergenceVerdict['slots'][number] {
  const best = tasks.find(isComplete) ?? findNewest(tasks);
  const failed = findNewest(tasks.filter(({ status }) => status.err !== ''));
  return {
    name: spec.mode.replicated_job ? `${slot}/${total}` : slot,
    state: best?.status.state ?? 'new',
    err: !best || isComplete(best) ? '' : (failed?.status.err ?? describeDependencyWait(best)),
  };
}

/**
 * Returns a message if all active tasks are in a crash loop, and keep the other slots from starting. `incomplete`: the
 * tasks of each slot that is not complete.
 */
function findJobCrashLoop(incomplete: readonly (readonly Task[])[], maxActive: number): string | undefined {
  const busy = incomplete.filter((tasks) => tasks.some((task) => !isTerminal(task.status.state)));
  const loops = busy.map((tasks) => {
    const last = findNewest(tasks);
    const failed = findNewest(tasks.filter(({ status }) => status.err !== ''));
    return last && describeCrashLoop([], last, failed?.status.err ?? last.status.state);
  });
  const isSaturated =
    busy.length >= maxActive || incomplete.every((tasks) => busy.includes(tasks) || hasGivenUp(tasks));
  return isSaturated && loops.every((loop) => loop !== undefined) ? loops[0] : undefined;
}

/**
 * Returns whether the last attempt has failed, and there is no retry. A status is `final` if a retry would fail in the
 * same way.
 */
function hasGivenUp(tasks: readonly Task[]): boolean {
  const last = findNewest(tasks);
  if (!last || !isTerminal(last.status.state)) return false;
  const policy = last.spec.restart_policy;
  if (last.status.final || policy?.condition === 'none') return true;
  return (policy?.max_attempts ?? 0) > 0 && !isDesiredToRun(last); // otherwise a next attempt would be desired
}

const isComplete = (task: Task): boolean => task.status.state === 'complete';
const findNewest = (tasks: readonly Task[]): Task | undefined =>
  tasks.reduce<Task | undefined>((a, b) => (a && a.created_at > b.created_at ? a : b), undefined);

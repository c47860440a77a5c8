/**
 * The progress of a job's current run. The run is complete when each slot of a replicated job, or each node where a
 * global job was started, has a completed task. Tasks of earlier runs do not count.
 */
import { groupBy } from '../../lib/group-by.js';
import { outlookOf } from '../service/schedule.js';
import { isTerminal, isWanted } from '../task/state.js';
import type { Service, Task } from '../../proto/types.js';
import { jobSize } from '../service/mode.js';
import { awaitedVolumes, isLost, loopOf, slotOf, waitsFor, type Observed, type Verdict } from './observed.js';

export function assessJob(seen: Observed, service: Service): Verdict {
  if (service.spec.schedule !== '' && service.job_status?.job_iteration?.index !== service.spec_version.index)
    return assessSchedule(service);
  if (service.run_skipped) return { ...NO_RUN, phase: 'converged', isSkipped: true };
  const tasks = tasksOfRun(seen, service);
  const slots = slotsOf(service, tasks);
  const bySlot = groupBy(tasks, slotOf);
  const complete = slots.filter((slot) => bySlot.get(slot)?.some(isComplete)).length;
  const now = tasks.filter((task) => !isTerminal(task.status.state)).length;
  const isReplicated = Boolean(service.spec.mode.replicated_job);
  const most = Math.min(isReplicated ? jobSize(service.spec).concurrent : slots.length, slots.length - complete);
  const awaited = awaitedVolumes(seen.tasks.get(service.id)?.values() ?? []);
  const verdict: Verdict = {
    phase: 'waiting',
    running: complete,
    wanted: slots.length,
    active: { now, most },
    rollingBack: false,
    slots: slots.map((slot) => {
      const progress = progressOf(service, slot, slots.length, bySlot.get(slot) ?? []);
      return { ...progress, err: awaited.get(slot) ?? progress.err };
    }),
    message: '',
  };
  if (slots.length === 0 && seen.synced) verdict.noNode = true;
  if (!seen.synced || !service.job_status || verdict.noNode) return verdict;
  if (complete === slots.length) return { ...verdict, phase: 'converged' };
  const open = slots.filter((slot) => !bySlot.get(slot)?.some(isComplete));
  const loop = loopOfJob(
    open.map((slot) => bySlot.get(slot) ?? []),
    most,
  );
  if (loop !== undefined) return { ...verdict, loop };
  if (now > 0 || !open.every((slot) => hasGivenUp(bySlot.get(slot) ?? []))) return verdict;
  const last = newest(bySlot.get(open[0] ?? '') ?? []);
  const why = last?.status.err || last?.status.state || '';
  return { ...verdict, phase: 'failed', message: `a task failed and will not restart: ${why}` };
}

const NO_RUN = { running: 0, wanted: 0, active: { now: 0, most: 0 }, rollingBack: false, slots: [], message: '' };

/**
 * Assesses a change of a scheduled job that did not run the job. It is complete once the leader has applied the
 * schedule.
 */
export function assessSchedule({ spec, schedule_status: status }: Service): Verdict {
  if (status?.schedule !== spec.schedule) return { ...NO_RUN, phase: 'waiting' };
  return { ...NO_RUN, phase: 'converged', outlook: outlookOf(status) };
}

function tasksOfRun(seen: Observed, service: Service): Task[] {
  const run = service.job_status?.job_iteration?.index;
  const all = [...(seen.tasks.get(service.id)?.values() ?? [])];
  return all.filter((task) => task.job_iteration?.index === run && (isComplete(task) || !isLost(seen, task)));
}

/**
 * Returns the slots of a replicated job. For a global job, returns the nodes that have tasks: only the orchestrator
 * knows which nodes are eligible, and it creates all their tasks at once.
 */
function slotsOf({ spec }: Service, tasks: readonly Task[]): string[] {
  if (!spec.mode.replicated_job) return [...new Set(tasks.map(slotOf))].sort();
  return Array.from({ length: jobSize(spec).completions }, (_, i) => String(i + 1));
}

function progressOf({ spec }: Service, slot: string, total: number, tasks: readonly Task[]): Verdict['slots'][number] {
  const best = tasks.find(isComplete) ?? newest(tasks);
  const failed = newest(tasks.filter(({ status }) => status.err !== ''));
  return {
    name: spec.mode.replicated_job ? `${slot}/${total}` : slot,
    state: best?.status.state ?? 'new',
    err: !best || isComplete(best) ? '' : (failed?.status.err ?? waitsFor(best)),
  };
}

/**
 * Returns a message if all active tasks are in a crash loop, and keep the other slots from starting. `incomplete`: the
 * tasks of each slot that is not complete.
 */
function loopOfJob(open: readonly (readonly Task[])[], most: number): string | undefined {
  const busy = open.filter((tasks) => tasks.some((task) => !isTerminal(task.status.state)));
  const loops = busy.map((tasks) => {
    const last = newest(tasks);
    const failed = newest(tasks.filter(({ status }) => status.err !== ''));
    return last && loopOf([], last, failed?.status.err ?? last.status.state);
  });
  const isFull = busy.length >= most || open.every((tasks) => busy.includes(tasks) || hasGivenUp(tasks));
  return isFull && loops.every((loop) => loop !== undefined) ? loops[0] : undefined;
}

/** Returns whether the last attempt has failed, and there is no retry. */
function hasGivenUp(tasks: readonly Task[]): boolean {
  const last = newest(tasks);
  if (!last || !isTerminal(last.status.state)) return false;
  const policy = last.spec.restart_policy;
  if (last.status.final || policy?.condition === 'none') return true;
  return (policy?.max_attempts ?? 0) > 0 && !isWanted(last); // otherwise a next attempt would be desired
}

const isComplete = (task: Task): boolean => task.status.state === 'complete';
const newest = (tasks: readonly Task[]): Task | undefined =>
  tasks.reduce<Task | undefined>((a, b) => (a && a.created_at > b.created_at ? a : b), undefined);

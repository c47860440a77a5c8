/**
 * The times of an update whose tasks have head starts (head-start.ts). Its batches could follow each other
 * within seconds, and a version that breaks after 20 s would be in all slots by then. So while the version is young,
 * batches keep the pace of the engine's health checks, and the update watches for as long as it would at that pace.
 * If it pauses, the slots that are ahead of that pace go back. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { limits } from '../../../lib/limits.js';
import { slotOf } from '../../../model/convergence/observed.js';
import { TRIAL_MS } from '../../../model/service/monitor.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { headStartOf, holdOf, isReversible } from './head-start.js';
import { endedByItself, isDirty } from './task.js';
import { rulesOf, type UpdateRules } from './update-rules.js';
import { waitsUntil } from './wait.js';

const startupOf = (task: Task): Millis => Math.max(0, parseTime(task.running_since) - parseTime(task.created_at));

/** Returns those that have run, in that order. */
const inOrder = (tasks: readonly Task[]): Task[] =>
  tasks.filter((task) => task.running_since !== '').sort((a, b) => a.running_since.localeCompare(b.running_since));

/** The head start of `sample` stands for all. Infinity: it has not ended. */
const leadOf = (sample: Task): Millis => (sample.status.unconfirmed ? Infinity : headStartOf(sample));

/** Returns when a later batch would stop its old tasks at the engine's pace, from when the first task began to run. */
function stopsAfter(batch: number, sample: Task, { delay }: UpdateRules, overlaps: boolean): Millis {
  const starts = overlaps ? batch : batch - 1;
  return (starts + 1) * leadOf(sample) + starts * startupOf(sample) + Math.max(delay, TRIAL_MS) + (batch - 1) * delay;
}

/** `begun`: how many slots the update has begun before. `overlaps`: the old task stays beside the new one. */
type Pace = (begun: number, overlaps: boolean) => Millis;

/**
 * Returns when a slot may get its new task. Infinity: not before the engine's verdict. `tried`: the update's first task
 * in each slot so far.
 */
export function paceOf(tried: readonly Task[], rules: UpdateRules, now: Millis): Pace {
  const ran = inOrder(tried);
  const [first] = ran;
  // A task on a node of an older version has no head start.
  const sample = ran.find((task) => holdOf(task) > 0 && (isWanted(task) || !task.status.unconfirmed));
  if (!first || !sample) return () => now;
  const mayGetAhead = isReversible(sample) && rules.maxFailureRatio === 0 && sample.status.passed_quick_checks;
  return (begun, overlaps) => {
    const batch = Math.floor(begun / rules.parallelism);
    // The second batch stops no old task before the first has stood its trial, so it can start meanwhile.
    if (batch === 0 || (batch === 1 && overlaps && mayGetAhead && rules.delay === 0)) return now;
    const wait = stopsAfter(batch, sample, rules, overlaps) - (overlaps ? startupOf(sample) : 0);
    const most = mayGetAhead ? TRIAL_MS + limits.head_start_hold_ms_max : Infinity;
    return waitsUntil(parseTime(first.running_since), Math.min(wait, most), now);
  };
}

/** Returns until when the update must watch because of head starts. Call it when all of them are known. */
export function watchedUntil(tried: readonly Task[], rules: UpdateRules, now: Millis): Millis {
  const { parallelism, delay, monitor, failsWithin } = rules;
  const ran = inOrder(tried);
  const [first] = ran;
  if (!first || !ran.some((task) => headStartOf(task) > 0)) return now;
  const afterLast = (ms: Millis): Millis =>
    Math.max(...ran.map((task) => waitsUntil(parseTime(task.running_since), headStartOf(task) + ms, now)));
  const batches = Math.max(1, Math.ceil(ran.length / parallelism));
  const each = ran.reduce((sum, task) => sum + startupOf(task) + headStartOf(task), 0) / ran.length;
  const pauses = batches === 1 ? 0 : Math.max(delay, TRIAL_MS) + (batches - 2) * delay;
  const atEnginePace = waitsUntil(parseTime(first.created_at), Math.ceil(batches * each) + pauses + monitor, now);
  return Math.max(afterLast(monitor), Math.min(atEnginePace, afterLast(failsWithin)));
}

/** Whether the slot of a paused update would still have had its old task at the engine's pace, when the update failed. */
export function hasOutrunFailure([task]: readonly Task[], service: Service, view: StoreView): boolean {
  if (!task || service.update_status?.state !== 'paused') return false;
  let known = outrun.get(service);
  if (known?.index !== view.index)
    outrun.set(service, (known = { index: view.index, slots: slotsAhead(service, view) }));
  return known.slots.has(slotOf(task));
}

/** Each slot of a decision asks, and the answer takes a look at all tasks. */
const outrun = new WeakMap<Service, { index: number; slots: Set<string> }>();

function slotsAhead(service: Service, view: StoreView): Set<string> {
  const rules = rulesOf(service);
  const since = service.update_status?.started_at ?? '';
  const all = [...view.tasks.byService(service.id)].sort((a, b) => a.created_at.localeCompare(b.created_at));
  const replaced = new Set(all.filter((task) => task.created_at < since).map(slotOf));
  const own = all.filter((task) => task.created_at >= since && !isDirty(task, service, view));
  const [failedAt] = own.flatMap((task) => (endedByItself(task) ? task.updated_at : [])).sort();
  const tried = [...groupBy(own, slotOf)].flatMap(([slot, [task]]) => (task && replaced.has(slot) ? task : []));
  const ran = inOrder(tried);
  const [first, sample] = [ran[0], ran.find((task) => leadOf(task) > 0)];
  if (!failedAt || !first || !sample || !isReversible(sample) || rules.maxFailureRatio > 0) return new Set();
  const age = parseTime(failedAt) - parseTime(first.running_since);
  const isAhead = (task: Task, at: number): boolean =>
    at >= rules.parallelism && age < stopsAfter(Math.floor(at / rules.parallelism), sample, rules, task.follows === '');
  return new Set(tried.filter(isAhead).map(slotOf));
}

/**
 * Queries on the revision history of one service. A history is sorted oldest first, and ends with the current version.
 * A revision's outcome is `well` once it has run successfully, and `untried` until it has succeeded or failed.
 */
import type { ServiceRevision, TaskSpec } from '../../proto/types.js';
import { isSameTask, isSameVersion } from './version.js';

type History = readonly ServiceRevision[];

/** Returns the last revision that has run successfully, which may be the current one. */
export const lastGood = (history: History): ServiceRevision | undefined =>
  history.findLast(({ outcome }) => outcome === 'well');

/**
 * Returns the last successful revision with another version than the current one. If there is none, returns the last
 * such revision that has not failed.
 */
export function earlierVersion(history: History): ServiceRevision | undefined {
  const present = history.at(-1);
  const others = history.filter(({ spec }) => present && !isSameVersion(spec, present.spec));
  return lastGood(others) ?? others.findLast(({ outcome }) => outcome === 'untried');
}

/** Returns the revision that introduced the current task template. Later revisions changed only other settings. */
export function lastTaskChange(history: History): ServiceRevision | undefined {
  const present = history.at(-1);
  if (!present) return undefined;
  const before = history.findLastIndex(({ spec }) => !isSameTask(spec.task_template, present.spec.task_template));
  return history[before + 1];
}

/** Returns the outcome of the last revision that tried this task template. */
export function outcomeOfTasks(history: History, template: TaskSpec): ServiceRevision['outcome'] {
  const tried = history.findLast(
    ({ outcome, spec }) => outcome !== 'untried' && isSameTask(spec.task_template, template),
  );
  return tried?.outcome ?? 'untried';
}

/** Like `findLastTaskChange`, but follows rollbacks back to the revision that first deployed the task template. */
export function deployOf(history: History): ServiceRevision | undefined {
  const change = lastTaskChange(history);
  if (change?.cause !== 'rolled_back') return change;
  const at = history.findLastIndex(
    ({ number, spec }) => number < change.number && isSameTask(spec.task_template, change.spec.task_template),
  );
  return deployOf(history.slice(0, at + 1)) ?? change;
}

/** Whether the current task template has ever been tried. */
export function hasBeenTried(history: History): boolean {
  const present = history.at(-1);
  return present !== undefined && outcomeOfTasks(history, present.spec.task_template) !== 'untried';
}

/**
 * Whether rollbacks have returned the service to an older version than it had at the raft index `since`. Another
 * service that was changed at that index may need that version, or a later one.
 */
export function hasGoneBack(history: History, since: number): boolean {
  const present = history.at(-1);
  if (!present) return false;
  const then = history.findLastIndex(({ spec_version }) => spec_version.index <= since);
  const forward = history.filter(({ cause }, at) => at === then || (at > then && cause !== 'rolled_back'));
  const latest = lastTaskChange(history);
  if (latest?.cause !== 'rolled_back' || latest.spec_version.index <= since) return false;
  return !forward.some(
    ({ number, spec }) => number < latest.number && isSameTask(spec.task_template, present.spec.task_template),
  );
}

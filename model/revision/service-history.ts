/** Questions about the revisions of one service. Each list has the oldest first, and ends with the present version. */
import type { ServiceRevision, TaskSpec } from '../../proto/types.js';
import { isSameTask, isSameVersion } from './version.js';

type History = readonly ServiceRevision[];

/** Returns the last version that ran well. It may be the present one. */
export const lastGood = (history: History): ServiceRevision | undefined =>
  history.findLast(({ outcome }) => outcome === 'well');

/** Returns the last other version that ran well. If there is none, it is the last other one that has not failed. */
export function earlierVersion(history: History): ServiceRevision | undefined {
  const present = history.at(-1);
  const others = history.filter(({ spec }) => present && !isSameVersion(spec, present.spec));
  return lastGood(others) ?? others.findLast(({ outcome }) => outcome === 'untried');
}

/** Returns the revision that brought what the service's tasks should do now. Later ones changed only other settings. */
export function lastTaskChange(history: History): ServiceRevision | undefined {
  const present = history.at(-1);
  if (!present) return undefined;
  const before = history.findLastIndex(({ spec }) => !isSameTask(spec.task_template, present.spec.task_template));
  return history[before + 1];
}

/** Returns how tasks of this kind did when they were last tried. */
export function outcomeOfTasks(history: History, template: TaskSpec): ServiceRevision['outcome'] {
  const tried = history.findLast(
    ({ outcome, spec }) => outcome !== 'untried' && isSameTask(spec.task_template, template),
  );
  return tried?.outcome ?? 'untried';
}

/** The same, but looks behind rollbacks for the revision that brought these tasks before. */
export function deployOf(history: History): ServiceRevision | undefined {
  const change = lastTaskChange(history);
  if (change?.cause !== 'rolled_back') return change;
  const at = history.findLastIndex(
    ({ number, spec }) => number < change.number && isSameTask(spec.task_template, change.spec.task_template),
  );
  return deployOf(history.slice(0, at + 1)) ?? change;
}

/** Whether tasks like those of the present version have ever been tried. */
export function hasBeenTried(history: History): boolean {
  const present = history.at(-1);
  return present !== undefined && outcomeOfTasks(history, present.spec.task_template) !== 'untried';
}

/**
 * Whether rollbacks have taken the service behind the version that it had at the index `since`. A service that was
 * changed at that index may need this version, or a later one.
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

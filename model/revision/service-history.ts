/**
 * Queries on the revision history of one service. Each change of the service's version is stored as a revision. A
 * history is sorted oldest first, and ends with the current version. A revision's outcome is `well` once it has run
 * successfully, and `untried` until it has succeeded or failed.
 */
import type { ServiceRevision, TaskSpec } from '../../proto/types.js';
import { isSameTaskTemplate, isSameVersion } from './version.js';

type ServiceHistory = readonly ServiceRevision[];

/** Returns the last revision that has run successfully, which may be the current one. */
export const findLastGoodServiceRevision = (history: ServiceHistory): ServiceRevision | undefined =>
  history.findLast(({ outcome }) => outcome === 'well');

/**
 * Returns the last successful revision with another version than the current one. If there is none, returns the last
 * such revision that has not failed.
 */
export function findPreviousVersion(history: ServiceHistory): ServiceRevision | undefined {
  const current = history.at(-1);
  const others = history.filter(({ spec }) => current && !isSameVersion(spec, current.spec));
  return findLastGoodServiceRevision(others) ?? others.findLast(({ outcome }) => outcome === 'untried');
}

/** Returns the revision that introduced the current task template. Later revisions changed only other settings. */
export function findLastTaskChange(history: ServiceHistory): ServiceRevision | undefined {
  const current = history.at(-1);
  if (!current) return undefined;
  const before = history.findLastIndex(
    ({ spec }) => !isSameTaskTemplate(spec.task_template, current.spec.task_template),
  );
  return history[before + 1];
}

/** Returns the outcome of the last revision that tried this task template. */
export function getTaskSpecOutcome(history: ServiceHistory, template: TaskSpec): ServiceRevision['outcome'] {
  const tried = history.findLast(
    ({ outcome, spec }) => outcome !== 'untried' && isSameTaskTemplate(spec.task_template, template),
  );
  return tried?.outcome ?? 'untried';
}

/** Like `findLastTaskChange`, but follows rollbacks back to the revision that first deployed the task template. */
export function findOriginalDeploy(history: ServiceHistory): ServiceRevision | undefined {
  const lastChange = findLastTaskChange(history);
  if (lastChange?.cause !== 'rolled_back') return lastChange;
  const index = history.findLastIndex(
    ({ number, spec }) =>
      number < lastChange.number && isSameTaskTemplate(spec.task_template, lastChange.spec.task_template),
  );
  return findOriginalDeploy(history.slice(0, index + 1)) ?? lastChange;
}

/** Whether the current task template has ever been tried. */
export function hasBeenTried(history: ServiceHistory): boolean {
  const current = history.at(-1);
  return current !== undefined && getTaskSpecOutcome(history, current.spec.task_template) !== 'untried';
}

/**
 * Whether rollbacks have returned the service to an older version than it had at the raft index `since`. This matters
 * to another service that was changed at that index: it may depend on the version that this service had then, or on a
 * later one.
 */
export function wasRolledBackPast(history: ServiceHistory, since: number): boolean {
  const current = history.at(-1);
  if (!current) return false;
  const indexAtThatTime = history.findLastIndex(({ spec_version }) => spec_version.index <= since);
  const revisionsWithoutRollbacks = history.filter(
    ({ cause }, index) => index === indexAtThatTime || (index > indexAtThatTime && cause !== 'rolled_back'),
  );
  const latest = findLastTaskChange(history);
  if (latest?.cause !== 'rolled_back' || latest.spec_version.index <= since) return false;
  return !revisionsWithoutRollbacks.some(
    ({ number, spec }) => number < latest.number && isSameTaskTemplate(spec.task_template, current.spec.task_template),
  );
}

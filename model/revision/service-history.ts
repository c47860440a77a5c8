/** Questions about the revisions of one service. Each list has the oldest first, and ends with the present version. */
import type { ServiceRevision } from '../../proto/types.js';
import { isSameTask } from './version.js';

type History = readonly ServiceRevision[];

/** Returns the last version that ran well. It may be the present one. */
export const lastGood = (history: History): ServiceRevision | undefined =>
  history.findLast(({ outcome }) => outcome === 'well');

/** Returns the revision that brought what the service's tasks should do now. Later ones changed only other settings. */
export function lastTaskChange(history: History): ServiceRevision | undefined {
  const present = history.at(-1);
  if (!present) return undefined;
  const before = history.findLastIndex(({ spec }) => !isSameTask(spec.task_template, present.spec.task_template));
  return history[before + 1];
}

/** Whether tasks like those of the present version have ever been tried. */
export function hasBeenTried(history: History): boolean {
  const present = history.at(-1);
  if (!present) return false;
  return history.some(
    ({ outcome, spec }) => outcome !== 'untried' && isSameTask(spec.task_template, present.spec.task_template),
  );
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

/**
 * Watches a release (the latest deploy of a stack, stored as a revision) for faults (crashes or HTTP errors) in the
 * minutes after its deploy, and rolls it back if `--rollback-within` asks for that. A release with a fault is watched
 * until it recovers. Pure.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { findLastGoodStackRevision, findRollbackTarget } from '../../../model/revision/stack-history.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { StackRevision } from '../../../proto/types.js';
import type { StoreChange } from '../../store/types.js';
import { hasRecovered, findLaterFault, type ReleaseEvidence, type ReleaseFault } from './faults.js';
import { findUserInterference } from './observer.js';
import { getWatchEnd, writeRevision } from './revision.js';
import { createRollbackRevision, findRollbackObstacle } from './rollback.js';

type History = readonly StackRevision[];

/**
 * Returns the changes to store, and when to call this again. `history` lists the stack's revisions, oldest first, and
 * must have none in progress.
 */
export function watchRelease(
  evidence: ReleaseEvidence,
  history: History,
): { changes: StoreChange[]; recheckAt?: Millis } {
  const { view, now } = evidence;
  const last = history.at(-1);
  if (!last) return { changes: [] };
  // If a user has changed the services since, their failures say nothing about the release.
  const isLive = last.state === 'succeeded' && findUserInterference(view, last) === undefined;
  if (!isLive) return { changes: clearFormerLogins(history) };
  if (last.fault) {
    const isRecovered = hasRecovered(evidence, last, last.fault);
    const changes = isRecovered ? [writeRevision('update', { ...last, fault: null })] : clearFormerLogins(history);
    return { changes, recheckAt: now + SAMPLE_INTERVAL };
  }
  if (now >= getWatchEnd(last)) return { changes: clearFormerLogins(history) };
  const fault = findLaterFault(evidence, last);
  if (!fault) return { changes: clearFormerLogins(history.slice(0, -1)), recheckAt: now + SAMPLE_INTERVAL };
  const faultWrite = writeRevision('update', { ...last, fault, former_logins: {} });
  return {
    changes:
      shouldRollBack(history, last, fault) && findRollbackObstacle(view, last.stack) === undefined
        ? [faultWrite, writeRevision('create', createRollbackRevision(evidence, last))]
        : [faultWrite],
  };
}

/**
 * Whether the fault causes an automatic rollback. The rollback must lead to the last good release, because the deploy's
 * permission check has covered only a rollback to that release. So a stack's first release is never rolled back here. A
 * fault of the kind `still_fails` causes no rollback either: most requests fail, but a rollback is not known to help.
 */
function shouldRollBack(
  history: History,
  { ended_at, rollback_within }: StackRevision,
  { kind, at }: ReleaseFault,
): boolean {
  const isWithinRollbackWindow = parseTime(at) < parseTime(ended_at) + nanosToMillis(rollback_within);
  const target = findRollbackTarget(history);
  return (
    isWithinRollbackWindow &&
    kind !== 'still_fails' &&
    target !== undefined &&
    target === findLastGoodStackRevision(history.slice(0, -1))
  );
}

/**
 * Deletes `former_logins`: the registry credentials from before a deploy, which were saved for a rollback that can no
 * longer happen.
 */
const clearFormerLogins = (revisions: History): StoreChange[] =>
  revisions
    .filter(({ former_logins }) => Object.keys(former_logins).length > 0)
    .map((revision) => writeRevision('update', { ...revision, former_logins: {} }));

/**
 * Watches a release (the latest deploy of a stack, stored as a revision) for faults (crashes or HTTP errors) in the
 * minutes after its deploy, and rolls it back if the deploy has asked for that. A release with a fault is watched until
 * it recovers. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { findLateRollbackTarget, getRollbackWindows } from '../../../model/revision/rollback-within.js';
import { isSameStack } from '../../../model/revision/stack-history.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { StackRevision } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { judgeCrashes } from './crashes.js';
import { findResponseFault, hasLostNode, hasRecovered, type ReleaseEvidence, type ReleaseFault } from './faults.js';
import { findUserInterference } from './observer.js';
import { getWatchEnd, writeRevision } from './revision.js';
import { createRollbackRevision, findRollbackObstacle } from './rollback.js';
import { listStackServices } from './stack.js';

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
  const isWatched = now < getWatchEnd(last);
  if (last.fault && hasRecovered(evidence, last, last.fault))
    return { changes: [writeRevision('update', { ...last, fault: null })] };
  const changes = isWatched ? planFaultWrites(evidence, history, last) : [];
  return {
    changes: changes.length > 0 ? changes : clearFormerLogins(isWatched ? history.slice(0, -1) : history),
    ...((isWatched || last.fault) && { recheckAt: now + SAMPLE_INTERVAL }),
  };
}

/** Records a new fault, and rolls back if that is due. Crashes may turn into a crash loop after they were recorded. */
function planFaultWrites(evidence: ReleaseEvidence, history: History, last: StackRevision): StoreChange[] {
  const { view, now } = evidence;
  const crashes = judgeCrashes(evidence, last);
  const responseFault = last.fault && last.fault.kind !== 'crashes' ? undefined : findResponseFault(evidence, last);
  const [windows, age] = [getRollbackWindows(last), now - parseTime(last.ended_at)];
  const crashLoop =
    crashes?.isCrashLoop && age < windows.crashes && !hasLostNode(view, last) ? crashes.fault : undefined;
  // With the kind `still_fails`, most requests fail, but a rollback is not known to help.
  const errors = responseFault?.kind === 'answers_worse' && age < windows.errors ? responseFault : undefined;
  const fault = crashLoop ?? errors ?? crashes?.fault ?? responseFault;
  if (!fault) return [];
  const record = (latest: ReleaseFault): StoreChange => writeRevision('update', { ...last, fault: latest });
  if (!(crashLoop ?? errors) || !findLateRollbackTarget(history) || isChangedSinceDeploy(view, last))
    return last.fault ? [] : [record(fault)];
  const obstacle = findRollbackObstacle(view, last.stack);
  if (obstacle !== undefined) {
    const note = `. The stack is not rolled back, since ${obstacle}`;
    return last.fault?.text.endsWith(note) ? [] : [record({ ...fault, text: fault.text + note })];
  }
  return [
    writeRevision('update', { ...last, fault, former_logins: {} }),
    writeRevision('create', createRollbackRevision(evidence, last)),
  ];
}

/** A rollback would also undo what has changed without a revision, such as an added service or an automatic update. */
const isChangedSinceDeploy = (view: StoreView, { stack, services }: StackRevision): boolean =>
  !isSameStack(
    services,
    listStackServices(view, stack).map(({ spec }) => spec),
  );

/**
 * Deletes `former_logins`: the registry credentials from before a deploy, which were saved for a rollback that can no
 * longer happen.
 */
const clearFormerLogins = (revisions: History): StoreChange[] =>
  revisions
    .filter(({ former_logins }) => Object.keys(former_logins).length > 0)
    .map((revision) => writeRevision('update', { ...revision, former_logins: {} }));

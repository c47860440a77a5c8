/**
 * Decides how to recover a volume with the policy `x-on-loss: restore` when the node with its data is lost: by a
 * failover to a database's standby, or by restoring a backup on another node. Pure.
 *
 * A volume's "companions" are the other volumes that its tasks need on the same node. Its "fallbacks" are what could
 * replace the lost data, newest first: a standby, a backup, or a copy on another node. A fallback's `asOf` is the time
 * of its data, and Infinity if it lacks no write.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { BACKUP_CAVEATS } from '../../../lib/data-at-risk-text.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { formatMillis } from '../../../lib/units.js';
import type { PendingRestore } from '../../../model/health/problem.js';
import { getNodeName } from '../../../model/node/name.js';
import { mayStillWrite } from '../../../model/task/writing.js';
import { isBeingRestored } from '../../../model/volume/activity.js';
import { getMaxRestoreAge, getRestoreWait } from '../../../model/volume/auto-restore.js';
import { findLatestBackupAge } from '../../../model/volume/backup-age.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { isBackupReachable } from '../../../model/volume/built-in.js';
import { findCopyOnNode } from '../../../model/volume/copies.js';
import { listFallbacks, listNodesWithNewerCopy } from '../../../model/volume/fallbacks.js';
import { selectNewestBackups } from '../../../model/volume/secondary-backups.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Node, Volume, VolumeOperation } from '../../../proto/types.js';
import { withForcedFailover } from '../../rules/placement/takeover.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { withOperation } from '../../rules/volumes/operation.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { findAnyTarget } from './built-in/target.js';
import { findLastTargetName, findNewestTargetName } from './choice.js';
import { listTasksNeedingVolume, listCompanionVolumes, isNodeGone, chooseRestoreTargetNode } from './nodes.js';
import { withBackupStatus } from './repository.js';

const isAutomaticRestore = ({ kind, automatic }: VolumeOperation): boolean => kind === 'restore' && automatic;

/**
 * Returns how the volume's lost data is replaced, or undefined if the volume does not ask for restores or is not lost.
 * A failover is "forced" if the standby may lack commits. An outdated copy on another node is never chosen
 * automatically, since it may have data that was abandoned. A volume with a driver is never lost, since every node may
 * reach its data.
 */
export function chooseLossAction(
  view: StoreView,
  volume: Volume,
): 'failover' | 'forced failover' | 'automatic restore' | undefined {
  const { in_use, has_data, has_driver, services, node_id } = volume;
  if (!in_use || !has_data || has_driver || services.length === 0) return undefined;
  if (
    resolveOnLossPolicy(volume, view.cluster()) !== 'restore' ||
    !(isNodeGone(view, node_id) || mustFollowRestoredCompanion(view, volume))
  )
    return undefined;
  const bestFallback = listFallbacks(volume, view).find(
    ({ kind, asOf }) => kind === 'standby' || kind === 'backup' || asOf === Infinity,
  );
  if (bestFallback?.kind !== 'standby') return 'automatic restore';
  if (bestFallback.asOf === Infinity) return 'failover';
  const hasForcedFailoverFailed = volume.history.some(
    ({ forced, state, ended_at }) => forced && state === 'failed' && parseTime(ended_at) > bestFallback.asOf,
  );
  return hasForcedFailoverFailed ? 'automatic restore' : 'forced failover';
}

/** Returns why an automatic restore in progress must not replace the data, or undefined if it may. */
export function explainRestoreCancellation(view: StoreView, volume: Volume): string | undefined {
  const action = chooseLossAction(view, volume);
  if (action === 'automatic restore')
    return mustFollowRestoredCompanion(view, volume)
      ? undefined
      : (explainRejoinedCopy(view, volume) ?? explainNewerCopy(view, volume));
  if (action) return 'its standby has newer data than the backup';
  return isNodeGone(view, volume.node_id)
    ? 'it is no longer wanted'
    : `${formatNodeName(view, volume.node_id)} is back with the data`;
}

/**
 * Whether the volume's automatic restore is unfinished, while that of a companion has succeeded. The volume must then
 * follow its companion, even if its node is back.
 */
export function mustFollowRestoredCompanion(view: StoreView, volume: Volume): boolean {
  const relocation = volume.operation ?? findLastRelocation(volume);
  if (
    !relocation ||
    !isAutomaticRestore(relocation) ||
    (relocation.state !== 'running' && relocation.state !== 'failed')
  )
    return false;
  return listCompanionVolumes(view, volume).some((other) => {
    const last = findLastRelocation(other);
    return (
      last?.state === 'succeeded' && isAutomaticRestore(last) && findCopyOnNode(other, volume.node_id) !== undefined
    );
  });
}

/** Returns the volume's last restore or move, whether it has succeeded or not. */
const findLastRelocation = ({ history }: Volume): VolumeOperation | undefined =>
  history.findLast(({ kind }) => kind === 'restore' || kind === 'move');

/** Returns when the next attempt of `action` may begin, with a backoff after failed attempts. */
export function computeNextAttemptTime(
  { history }: Volume,
  action: 'forced failover' | 'automatic restore',
  now: Millis,
): Millis {
  const failures = history.slice(history.findLastIndex((past) => past.state === 'succeeded') + 1);
  const attempts = failures.filter((past) => (action === 'forced failover' ? past.forced : isAutomaticRestore(past)));
  const last = attempts.at(-1);
  const backoffs = limits.restore_retry_ms;
  // After a user has cancelled an attempt, the longest backoff gives them time to do something else.
  const backoff = (last?.state === 'cancelled' ? undefined : backoffs[attempts.length - 1]) ?? Math.max(...backoffs);
  return last ? computeWaitEnd(parseTime(last.ended_at), backoff, now) : now;
}

const listLostCompanions = (view: StoreView, volume: Volume): Volume[] =>
  listCompanionVolumes(view, volume).filter((other) => other.has_data && isNodeGone(view, other.node_id));

/** Returns the volume, and the companions that would be restored with it. */
const listVolumesToRestore = (view: StoreView, volume: Volume): Volume[] => [
  volume,
  ...listLostCompanions(view, volume).filter(({ policy }) => policy.on_loss === 'restore'),
];

/** Returns how long the host must have been silent. A task needs all its volumes, so the longest wait applies. */
export const computeLossWait = (view: StoreView, volume: Volume): Millis =>
  Math.max(...listVolumesToRestore(view, volume).map(({ policy }) => getRestoreWait(policy)));

/**
 * Returns a reason not to restore if a node has a copy of the volume, or of a companion, that is newer than its backup.
 * `counts` selects the nodes, by default those that are not down.
 */
function explainNewerCopy(
  view: StoreView,
  volume: Volume,
  counts = ({ id }: Node): boolean => !isNodeGone(view, id),
): string | undefined {
  const [reason] = listVolumesToRestore(view, volume)
    .filter((each) => chooseLossAction(view, each) === 'automatic restore')
    .flatMap((each) =>
      listNodesWithNewerCopy(each, view)
        .filter(counts)
        .map((node) => `the copy of ${each.name} on ${getNodeName(node)} is newer than its last backup`),
    );
  return reason;
}

/** Whether the node is not down, or has been for less than `wait`, as during a reboot. */
const mayReturn = ({ status: { state, down_since } }: Node, wait: Millis, now: Millis): boolean =>
  state !== 'down' || now - parseTime(down_since) < wait;

/**
 * Returns why the newest data that could replace the volume's is too old. The age counts up to `lostAt`, since the wait
 * and the retries after it cost no further writes.
 */
function explainExcessiveAge(view: StoreView, volume: Volume, lostAt: Millis): string | undefined {
  const fallback = listFallbacks(volume, view).find(({ kind }) => kind === 'standby' || kind === 'backup');
  const maxAge = getMaxRestoreAge(volume.policy);
  if (!fallback || lostAt - fallback.asOf <= maxAge) return undefined;
  const caveat = fallback.kind === 'backup' ? fallback.age.caveat : undefined;
  if (caveat === 'replaced') return undefined; // no `max_age` would allow that backup, as `checkRestorable` says
  const age =
    fallback.asOf === -Infinity
      ? `is of unknown age${caveat ? `, since ${BACKUP_CAVEATS[caveat]}` : ''}`
      : `was ${formatSpan(lostAt - fallback.asOf)} old at the loss`;
  const source = fallback.kind === 'backup' ? 'last backup' : "standby's data";
  return `the ${source} of ${volume.name} ${age}, and "max_age" of its on-loss policy is ${formatMillis(maxAge)}`;
}

/**
 * Returns the volume with the operation that recovers from its loss, or with the reason why none can begin. `lostAt` is
 * the latest time at which its host may have written. If the data was itself restored from a backup, and has no later
 * one, that backup (`backup_status.restored`) is used again.
 */
export function withLossOperation(context: ReconcileContext, volume: Volume, lostAt: Millis): Volume {
  const { view, now } = context;
  // If no task waits for the volume, keep waiting for the node to return.
  if (listTasksNeedingVolume(view, volume).length === 0) return volume;
  // Once a companion has been restored, a refusal would only keep the task from starting anywhere.
  if (!mustFollowRestoredCompanion(view, volume)) {
    // This comes before `max_age`, whose advice is to accept the backup.
    const newerCopy = explainNewerCopy(view, volume, (node) => mayReturn(node, computeLossWait(view, volume), now));
    if (newerCopy !== undefined) return withBackupStatus(volume, { restore_failure: newerCopy, is_too_old: false });
    const [tooOld] = listVolumesToRestore(view, volume).flatMap(
      (each) => explainExcessiveAge(view, each, lostAt) ?? [],
    );
    if (tooOld !== undefined) return withBackupStatus(volume, { restore_failure: tooOld, is_too_old: true });
  }
  return withRecovery(context, volume.backup_status.is_too_old ? withoutRestoreFailure(volume) : volume);
}

/** Whether the node is gone, and has no task that may still write. */
export function haveWritesEnded(view: StoreView, nodeId: string): boolean {
  const node = view.nodes.get(nodeId);
  return isNodeGone(view, nodeId) && ![...view.tasks.byNode(nodeId)].some((task) => mayStillWrite(task, node));
}

/** Whether the wait for the node runs. It does not during a planned reboot. */
export const isHostSilent = (view: StoreView, nodeId: string): boolean =>
  haveWritesEnded(view, nodeId) && !view.nodes.get(nodeId)?.reboot;

/**
 * Returns the latest time at which the volume's lost host may have written, if the store has it. The node may have
 * come back and gone down again before `lost_at` was cleared.
 */
export function findLossTime(view: StoreView, { node_id, backup_status }: Volume): Millis | undefined {
  const times = [backup_status.lost_at, view.nodes.get(node_id)?.status.down_since ?? ''].filter(Boolean);
  return times.length > 0 ? Math.max(...times.map(parseTime)) : undefined;
}

/** Returns undefined unless the volume will be restored automatically if nothing changes. */
export function findPendingRestore({ view, now }: StoreMoment, volume: Volume): PendingRestore | undefined {
  if (chooseLossAction(view, volume) !== 'automatic restore' || !isHostSilent(view, volume.node_id)) return undefined;
  if (volume.backup_status.restore_failure !== '') return undefined;
  const lostAt = findLossTime(view, volume);
  const next = withLossOperation({ view, now, newId: () => 'preview' }, volume, lostAt ?? now);
  if (!isBeingRestored(next)) return undefined;
  const wait = computeLossWait(view, volume);
  const waitEnd = lostAt === undefined ? now : lostAt + wait;
  return { wait, notBefore: Math.max(waitEnd, computeNextAttemptTime(volume, 'automatic restore', now)) };
}

export const withoutRestoreFailure = (volume: Volume): Volume =>
  withBackupStatus(volume, { restore_failure: '', is_too_old: false });

function withRecovery({ view, now, newId }: ReconcileContext, volume: Volume): Volume {
  try {
    if (chooseLossAction(view, volume) === 'forced failover')
      return withForcedFailover({ view, now }, volume, { id: newId(), automatic: true });
    checkRestorable(view, volume);
    const { id: node_id } = chooseRestoreTargetNode(view, volume, {
      mustSuitTasks: !mustFollowRestoredCompanion(view, volume),
    });
    const { restored } = selectNewestBackups(volume, view.nodes).backup_status;
    const target = findNewestTargetName(view, volume);
    const backup = restored ?? (target === '' ? null : makeBackupChoice({ target }));
    return withOperation({ view, now }, volume, 'automatic restore', {
      id: newId(),
      kind: 'restore',
      automatic: true,
      node_id,
      backup,
    });
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return withBackupStatus(volume, { restore_failure: error.message });
  }
}

/**
 * Throws unless the volume and all its lost companions can be restored. Restoring only some volumes of a task would not
 * start the task, and would keep it from starting when the node returns.
 */
function checkRestorable(view: StoreView, volume: Volume): void {
  const reasons = [
    explainRejoinedCopy(view, volume),
    explainMissingBackup(view, volume, 'it'),
    ...listLostCompanions(view, volume).map((other) => {
      const subject = `its tasks also need ${other.name}, which`;
      const onLoss = resolveOnLossPolicy(other, view.cluster());
      if (onLoss === 'restore') return explainMissingBackup(view, other, subject);
      return onLoss === 'wait' ? `${subject} has on-loss "wait"` : undefined;
    }),
  ];
  const why = reasons.find((reason) => reason !== undefined);
  if (why !== undefined) throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why });
}

/** Returns a reason not to restore if a node has joined the cluster with the volume's complete data. */
function explainRejoinedCopy(view: StoreView, volume: Volume): string | undefined {
  const [best] = listFallbacks(volume, view);
  return best?.kind === 'copy' && best.asOf === Infinity
    ? `${formatNodeName(view, best.nodeId)} has joined with its data`
    : undefined;
}

/**
 * Returns why the volume has no backup to restore, or undefined if it has one. `x-backup` is the backup policy in the
 * stack file, and `status.restored` a backup from which the volume was restored before. `subject` names the volume in
 * the sentence.
 */
function explainMissingBackup(view: StoreView, record: Volume, subject: string): string | undefined {
  const volume = selectNewestBackups(record, view.nodes);
  const { backup_status: status } = volume;
  const target = status.restored?.target ?? findLastTargetName(view, volume);
  if (target === undefined) return `${subject} has no x-backup`;
  if (!findAnyTarget(view, target)) return `${subject} has its backups in ${target}, and there is no such target`;
  const age = findLatestBackupAge(volume);
  if (!age) return `${subject} has no good backup`;
  if (!isBackupReachable(status, view.nodes)) return `${subject} has its backups on a node that is down`;
  return age.caveat === 'replaced' ? `${subject} has had no good backup since a user gave it other data` : undefined;
}

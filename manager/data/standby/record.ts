/**
 * Writes the state of a PostgreSQL primary and its standby (a `StandbyPair`) into the stored object of the database's
 * volume. Pure.
 *
 * The volume has several copies: the primary's is the true copy, and a standby's is a "clone". Beside each copy's files
 * lies an id (`mark`) that contains an epoch, a number that rises with each new primary. The volume's `generation`
 * rises whenever its data is replaced. A replaced copy becomes "stale", or "split" if it may have data that the true
 * copy lacks.
 */
import { millisToNanos, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isForcingFailover, isPromoting } from '../../../model/volume/activity.js';
import {
  markSplit,
  markStale,
  withFilledCopy,
  withNextGeneration,
  type CloneDisposition,
} from '../../../model/volume/copies.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { parseMarkEpoch, withEpoch } from '../../../model/volume/marks.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import { listClones, isStandbyInSync } from '../../../model/volume/standby.js';
import { makeStandbyStatus, makeVolumeOperation } from '../../../proto/blank.js';
import type { StandbyStatus, Volume } from '../../../proto/types.js';
import { isRunningAsDesired } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { withOperationEnded, withOperation } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { isNodeUp } from '../backups/nodes.js';
import type { StandbyPair, StandbyPhase } from './pair.js';
import { decideServerAction } from './step.js';

export const getStandbyStatus = ({ standby, generation, mark }: Volume): StandbyStatus =>
  standby ?? makeStandbyStatus({ generation, epoch: parseMarkEpoch(mark) });

export const withStandby = (volume: Volume, change: Partial<StandbyStatus>): Volume => ({
  ...volume,
  standby: { ...getStandbyStatus(volume), ...change },
});

export function toStandbyPair(volume: Volume): StandbyPair {
  const status = getStandbyStatus(volume);
  const { epoch, id, node_id: node } = status;
  return { epoch, primary: volume.node_id, standby: id === '' ? undefined : { id, node }, phase: toPhase(status) };
}

/**
 * Converts the stored phase. `rule` is the primary's setting for synchronous replication.
 * - `async`: commits do not wait for a standby.
 * - `in_doubt`: the managers were restored from a backup, so the status may be outdated.
 * - `reclaiming`: the primary's copy was found with the epoch `found`, and is being given a higher one.
 * - `joining`: all commits after the WAL position `barrier` have waited for the standby.
 */
function toPhase({ phase: is, clone, token, barrier, found_epoch: found }: StandbyStatus): StandbyPhase {
  if (is === 'async' || is === 'in_doubt') return { is };
  if (is === 'reclaiming') return { is, found };
  const rule = { clone, token };
  return is === 'joining' && barrier !== '' ? { is, rule, barrier: BigInt(barrier) } : { is, rule };
}

/**
 * Writes the pair into the standby status. A standby that is no longer the current one moves to `left`, which lists the
 * clones that are still to be deleted. Also clears the problem that users are shown (`trouble`, and its explanation
 * `waits_for`).
 */
function withPairInStatus(volume: Volume, { epoch, standby, phase }: StandbyPair): Volume {
  const { id, node_id, left: formerStandbys, failed_nodes } = getStandbyStatus(volume);
  const { [standby?.id ?? '']: _, ...left } = id === '' ? formerStandbys : { ...formerStandbys, [id]: node_id };
  return withStandby(volume, {
    generation: volume.generation,
    epoch,
    id: standby?.id ?? '',
    node_id: standby?.node ?? '',
    phase: phase.is,
    ...('rule' in phase ? phase.rule : { clone: '', token: '' }),
    barrier: 'barrier' in phase ? String(phase.barrier) : '',
    found_epoch: 'found' in phase ? phase.found : 0,
    left,
    failed_nodes: phase.is === 'in_sync' ? {} : failed_nodes,
    waits_for: '',
    trouble: 'none',
    trouble_since: '',
  });
}

/**
 * Resets the pair after a restore, a move or a user's choice of a copy. The new true copy gets a higher epoch than any
 * that the pair has had.
 */
export function withPairResetForNewData(volume: Volume): Volume {
  const foundEpoch = parseMarkEpoch(volume.mark);
  /** Skips one epoch, which a delayed promotion may still take. */
  const epoch = Math.max(foundEpoch, getStandbyStatus(volume).epoch) + 2;
  return withPairInStatus(volume, {
    epoch,
    primary: volume.node_id,
    standby: undefined,
    phase: { is: 'reclaiming', found: foundEpoch },
  });
}

/** Returns the mark that the standby's copy gets when it is promoted. */
export const getPromotedMark = (volume: Volume, epoch: number): string => withEpoch(getStandbyStatus(volume).id, epoch);

export interface StandbyContext {
  view: StoreView;
  now: Millis;
  /** A fresh random id. */
  unusedId: string;
}

/**
 * Starts the operation that shows a promotion to users. A switchover is planned, and a failover follows a failure of
 * the primary.
 */
export function withPromotion(volume: Volume, promotion: 'switchover' | 'failover', context: StandbyContext): Volume {
  const input = {
    id: context.unusedId,
    kind: 'move',
    promotion,
    node_id: getStandbyStatus(volume).node_id,
    automatic: true,
  } as const;
  return withOperation(context, volume, promotion === 'failover' ? 'failover' : 'drain', input);
}

/**
 * Returns the record with the new state of the pair. A promotion is shown to users as an operation on the volume. It
 * sets the volume's `hold`, which stops the primary's task. `setAside` is the new name of a volume that the promotion
 * has moved out of the way.
 */
export function withPair(stored: Volume, pair: StandbyPair, context: StandbyContext, setAside = ''): Volume {
  if (pair.primary !== stored.node_id)
    return withPairInStatus(withPromotedStandby(stored, pair, context, setAside), pair);
  const { phase: previousPhase } = getStandbyStatus(stored);
  if (previousPhase === 'in_doubt' && pair.phase.is === 'reclaiming')
    return withPairInStatus(withDoubtResolved(context.view, stored), pair);
  const isReclaimed = previousPhase === 'reclaiming' && pair.phase.is === 'async';
  /** In the phase `leaving`, the primary stops waiting for the standby. */
  const isPromotionRefused = previousPhase === 'promoting' && pair.phase.is === 'leaving';
  const updatedVolume = isPromotionRefused
    ? withStandby(stored, { last_clone: null })
    : withSyncTime(stored, context.now);
  const volume = withPairInStatus(
    isReclaimed ? { ...updatedVolume, mark: withEpoch(stored.mark, pair.epoch) } : updatedVolume,
    pair,
  );
  if (decideServerAction(pair, pair.primary) === 'stop') return withPrimaryStoppedForPromotion(volume, context);
  if (!isPromoting(volume) || (isForcingFailover(volume) && !isPromotionRefused)) return volume;
  const message = isPromotionRefused
    ? 'its standby no longer has the copy that the managers knew'
    : 'its standby is no longer in sync, so the primary stays';
  return withOperationEnded(volume, { state: 'failed', message }, context.now);
}

/**
 * Handles the end of the phase `in_doubt`, which follows a restore of the managers from a backup. The database may have
 * been replaced since that backup: if the epoch differs now, if there is no record of how far its WAL had come
 * (`history`), or if the primary has restarted. The clones may then have data that the primary lacks, so they are
 * listed as `unproven`, which keeps them from being deleted.
 */
function withDoubtResolved(view: StoreView, volume: Volume): Volume {
  const { epoch, history, followed_task } = getStandbyStatus(volume);
  const lastStreamedTask = view.tasks.get(followed_task);
  const hasRestarted = !lastStreamedTask || !isRunningAsDesired(lastStreamedTask, view);
  if (parseMarkEpoch(volume.mark) === epoch && history !== '' && !hasRestarted) return volume;
  return withStandby(volume, { unproven: listClones(volume).map(([id]) => id) });
}

/** Records that a standby in sync has all commits up to now. `last_clone` is the last clone that has streamed. */
export function withSyncTime(volume: Volume, now: Millis): Volume {
  const { id, node_id, clone: name } = getStandbyStatus(volume);
  return isStandbyInSync(volume)
    ? withStandby(volume, { last_clone: { id, node_id, name, complete_until: formatRfc3339(now) } })
    : volume;
}

export const withProgressStep = ({ operation, ...volume }: Volume, step: string): Volume => ({
  ...volume,
  operation: operation && makeVolumeOperation({ ...operation, progress: { step } }),
});

function withPrimaryStoppedForPromotion(stored: Volume, context: StandbyContext): Volume {
  const volume = isPromoting(stored) ? stored : withPromotion(stored, 'failover', context);
  const step = getStandbyStatus(stored).phase === 'stopping' ? 'stopping the primary' : 'promoting the standby';
  return {
    ...withProgressStep(volume, step),
    hold: volume.hold ?? { since: formatRfc3339(context.now), max: millisToNanos(limits.standby_call_ms) },
  };
}

/**
 * Makes the standby's copy the true copy. A "forced" failover promotes a standby that lags. Unless the promotion was
 * planned, the old primary's copy becomes split, with the cause 'ahead' (it may have commits that the standby lacked)
 * or 'failed_over'.
 */
function withPromotedStandby(
  stored: Volume,
  { primary, epoch }: StandbyPair,
  { view, now }: StandbyContext,
  setAside: string,
): Volume {
  const isPlanned = stored.operation?.promotion === 'switchover' && isNodeUp(view, stored.node_id);
  const { id, node_id, last_clone } = getStandbyStatus(stored);
  const isForced = isForcingFailover(stored);
  const oldCopyState = isPlanned ? markStale(formatRfc3339(now)) : markSplit(isForced ? 'ahead' : 'failed_over');
  // After a forced failover, another clone may be further ahead than the lagging one that was promoted, so the clones
  // are kept. Otherwise they are 'redundant', and get deleted.
  const clones: CloneDisposition = isForced ? markSplit('lost') : 'redundant';
  const trueCopyChange = {
    nodeId: primary,
    mark: getPromotedMark(stored, epoch),
    oldCopy: oldCopyState,
    clones,
    setAside,
    now: formatRfc3339(now),
  };
  const promotedVolume = withFilledCopy(withStandby(stored, { id: '' }), trueCopyChange);
  // The promotion has emptied the standby's volume, so that volume is listed for deletion.
  const left = { ...getStandbyStatus(promotedVolume).left, [id]: node_id };
  const loss =
    isForced && last_clone ? `, which may lack the commits after ${truncateToSecond(last_clone.complete_until)}` : '';
  const [from, to] = [formatNodeName(view, stored.node_id), formatNodeName(view, primary)];
  const message = `${isPlanned ? 'switched' : 'failed'} over to the standby on ${to}${loss}. The copy on ${from} is ${oldCopyState.state}`;
  const counter = isPlanned ? 'switchovers' : 'failovers';
  const volume = withStandby(promotedVolume, { left, history: '', [counter]: getStandbyStatus(stored)[counter] + 1 });
  return isPromoting(volume) ? withOperationEnded(volume, { state: 'succeeded', message }, now) : volume;
}

/**
 * Abandons a promotion that keeps failing, unless the standby has the only complete copy available. No task has run on
 * the standby's copy, so the old primary lacks nothing. The volume's `generation` is raised, as if its data had been
 * replaced. That gives the primary a higher epoch, so it still wins if the promotion succeeds late.
 */
export function abandonFailingPromotion(volume: Volume, { view, now }: StandbyContext): Volume {
  const { phase, trouble_since, waits_for } = getStandbyStatus(volume);
  if (phase !== 'promoting' || (isTrueCopyLost(volume, view) && !isForcingFailover(volume))) return volume;
  if (computeWaitEnd(parseTime(trouble_since), limits.promotion_retry_ms, now) > now) return volume;
  const result = { state: 'failed', message: `its standby cannot be promoted: ${waits_for}` } as const;
  return withNextGeneration(withOperationEnded(volume, result, now), markSplit('lost'), formatRfc3339(now));
}

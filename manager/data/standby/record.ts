/**
 * Stores the state of a database's primary and standby (a `StandbyPair`) in its volume's record, with the related
 * changes of the record. The "true copy" is the primary's volume, and a "clone" is a standby's. A "mark" is an id
 * beside a copy's files, with an epoch that rises with each new primary. Pure.
 */
import { millisToNanos, parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isForcingFailover, isPromoting } from '../../../model/volume/activity.js';
import {
  split,
  stale,
  withFilledCopy,
  withNextGeneration,
  withoutStandby,
  type CloneFate,
} from '../../../model/volume/copies.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { epochOf, withEpoch } from '../../../model/volume/marks.js';
import { toSecond } from '../../../model/volume/spans.js';
import { clonesOf, isInSync } from '../../../model/volume/standby.js';
import { makeStandbyStatus, makeVolumeOperation } from '../../../proto/blank.js';
import type { StandbyStatus, Volume } from '../../../proto/types.js';
import { serves } from '../../rules/tasks/task.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import { shownNode } from '../../rules/volumes/find.js';
import { ended, withOperation } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { isUp } from '../backups/nodes.js';
import type { Pair, Phase } from './pair.js';
import { orderFor } from './step.js';

export const standbyOf = ({ standby, generation, mark }: Volume): StandbyStatus =>
  standby ?? makeStandbyStatus({ generation, epoch: epochOf(mark) });

export const withStandby = (volume: Volume, change: Partial<StandbyStatus>): Volume => ({
  ...volume,
  standby: { ...standbyOf(volume), ...change },
});

export function pairOf(volume: Volume): Pair {
  const status = standbyOf(volume);
  const { epoch, id, node_id: node } = status;
  return { epoch, primary: volume.node_id, standby: id === '' ? undefined : { id, node }, phase: phaseOf(status) };
}

function phaseOf({ phase: is, clone, token, barrier, found_epoch: found }: StandbyStatus): Phase {
  if (is === 'async' || is === 'in_doubt') return { is };
  if (is === 'reclaiming') return { is, found };
  const rule = { clone, token };
  return is === 'joining' && barrier !== '' ? { is, rule, barrier: BigInt(barrier) } : { is, rule };
}

function withFields(volume: Volume, { epoch, standby, phase }: Pair): Volume {
  const { id, node_id, left: earlier, failed_nodes } = standbyOf(volume);
  const { [standby?.id ?? '']: _, ...left } = id === '' ? earlier : { ...earlier, [id]: node_id };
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
export function withNewData(stored: Volume, { now }: Context): Volume {
  // A leader before 0.16.0 leaves the standby in the record.
  const volume = standbyOf(stored).id === '' ? stored : withoutStandby(stored, split('lost'), rfc3339(now));
  const found = epochOf(volume.mark);
  const epoch = Math.max(found, standbyOf(volume).epoch) + 2;
  return withFields(volume, { epoch, primary: volume.node_id, standby: undefined, phase: { is: 'reclaiming', found } });
}

/** Returns the mark that the standby's copy gets when it is promoted. */
export const promotedMark = (volume: Volume, epoch: number): string => withEpoch(standbyOf(volume).id, epoch);

export interface Context {
  view: StoreView;
  now: Millis;
  unusedId: string;
}

export function withPromotion(volume: Volume, promotion: 'switchover' | 'failover', context: Context): Volume {
  const input = {
    id: context.unusedId,
    kind: 'move',
    promotion,
    node_id: standbyOf(volume).node_id,
    automatic: true,
  } as const;
  return withOperation(context, volume, promotion === 'failover' ? 'failover' : 'drain', input);
}

/**
 * Returns the record with the new state of the pair. A promotion is shown to users as an operation, whose hold stops
 * the primary's task.
 */
export function withPair(stored: Volume, pair: Pair, context: Context, setAside = ''): Volume {
  if (pair.primary !== stored.node_id) return withFields(promoted(stored, pair, context, setAside), pair);
  const { phase: before } = standbyOf(stored);
  if (before === 'in_doubt' && pair.phase.is === 'reclaiming')
    return withFields(afterDoubt(context.view, stored), pair);
  const isReclaimed = before === 'reclaiming' && pair.phase.is === 'async';
  const isRefused = before === 'promoting' && pair.phase.is === 'leaving';
  const noted = isRefused ? withStandby(stored, { last_clone: null }) : withSyncTime(stored, context.now);
  const volume = withFields(isReclaimed ? { ...noted, mark: withEpoch(stored.mark, pair.epoch) } : noted, pair);
  if (orderFor(pair, pair.primary) === 'stop') return held(volume, context);
  if (!isPromoting(volume) || (isForcingFailover(volume) && !isRefused)) return volume;
  const message = isRefused
    ? 'its standby no longer has the copy that the managers knew'
    : 'its standby is no longer in sync, so the primary stays';
  return ended(volume, { state: 'failed', message }, context.now);
}

/**
 * Handles the end of the phase `in_doubt`. The data may have been replaced after the managers' backup if the epoch is
 * higher now, or if the primary has restarted since. Its clones may then have more data, so they are marked as
 * unproven.
 */
function afterDoubt(view: StoreView, volume: Volume): Volume {
  const { epoch, history, followed_task } = standbyOf(volume);
  const followed = view.tasks.get(followed_task);
  const hasRestarted = !followed || !serves(followed, view);
  if (epochOf(volume.mark) === epoch && history !== '' && !hasRestarted) return volume;
  return withStandby(volume, { unproven: clonesOf(volume).map(([id]) => id) });
}

/** Records that a standby in sync has all commits up to now. */
export function withSyncTime(volume: Volume, now: Millis): Volume {
  const { id, node_id, clone: name } = standbyOf(volume);
  return isInSync(volume)
    ? withStandby(volume, { last_clone: { id, node_id, name, complete_until: rfc3339(now) } })
    : volume;
}

export const withStep = ({ operation, ...volume }: Volume, step: string): Volume => ({
  ...volume,
  operation: operation && makeVolumeOperation({ ...operation, progress: { step } }),
});

function held(stored: Volume, context: Context): Volume {
  const volume = isPromoting(stored) ? stored : withPromotion(stored, 'failover', context);
  const step = standbyOf(stored).phase === 'stopping' ? 'stopping the primary' : 'promoting the standby';
  return {
    ...withStep(volume, step),
    hold: volume.hold ?? { since: rfc3339(context.now), max: millisToNanos(limits.standby_call_ms) },
  };
}

function promoted(stored: Volume, { primary, epoch }: Pair, { view, now }: Context, setAside: string): Volume {
  const isPlanned = stored.operation?.promotion === 'switchover' && isUp(view, stored.node_id);
  const { id, node_id, last_clone } = standbyOf(stored);
  const isForced = isForcingFailover(stored);
  const leaves = isPlanned ? stale(rfc3339(now)) : split(isForced ? 'ahead' : 'failed_over');
  // Another clone may be further ahead than the lagging one that was promoted.
  const clones: CloneFate = isForced ? split('lost') : 'redundant';
  const succession = {
    nodeId: primary,
    mark: promotedMark(stored, epoch),
    leaves,
    clones,
    setAside,
    now: rfc3339(now),
  };
  const filled = withFilledCopy(withStandby(stored, { id: '' }), succession);
  // The promotion has emptied the standby's volume.
  const left = { ...standbyOf(filled).left, [id]: node_id };
  const loss =
    isForced && last_clone ? `, which may lack the commits after ${toSecond(last_clone.complete_until)}` : '';
  const [from, to] = [shownNode(view, stored.node_id), shownNode(view, primary)];
  const message = `${isPlanned ? 'switched' : 'failed'} over to the standby on ${to}${loss}. The copy on ${from} is ${leaves.state}`;
  const counter = isPlanned ? 'switchovers' : 'failovers';
  const volume = withStandby(filled, { left, history: '', [counter]: standbyOf(stored)[counter] + 1 });
  return isPromoting(volume) ? ended(volume, { state: 'succeeded', message }, now) : volume;
}

/**
 * Abandons a promotion that keeps failing, unless its standby has the only complete copy available. No task has run on
 * that copy, so the primary lacks nothing. With the next generation, the primary gets an epoch that outranks a
 * promotion that succeeds late.
 */
export function withoutHopelessPromotion(volume: Volume, { view, now }: Context): Volume {
  const { phase, trouble_since, waits_for } = standbyOf(volume);
  if (phase !== 'promoting' || (isTrueCopyLost(volume, view) && !isForcingFailover(volume))) return volume;
  if (waitsUntil(parseTime(trouble_since), limits.promotion_retry_ms, now) > now) return volume;
  const end = { state: 'failed', message: `its standby cannot be promoted: ${waits_for}` } as const;
  return withNextGeneration(ended(volume, end, now), split('lost'), rfc3339(now));
}

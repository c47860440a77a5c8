/**
 * Pure functions on the stored record of a local volume, which lists the volume's copies on all nodes. Tasks use the
 * true copy, which is on `node_id`. Each other copy has one of these states:
 * - `stale`: another copy has replaced it.
 * - `split`: it has diverged, and may have data that the true copy lacks.
 * - `copied`: a user has made it, and it is still identical.
 *
 * A copy's `name` is "" unless it was set aside under another name.
 */
import { makeStandbyStatus, makeVolumeCopy } from '../../proto/blank.js';
import type { VolumeCopyInput } from '../../proto/gen/swarm/v1/VolumeCopy.js';
import type { Volume, VolumeCopy } from '../../proto/types.js';
import { hasAnyGoodBackup } from './secondary-backups.js';
import { listClones, formatCloneVolumeName, listClonesWithData } from './standby.js';

/** Returns the non-true copy on the node that has the volume's own name, which a task on that node would mount. */
export const findCopyOnNode = ({ copies }: Volume, nodeId: string): VolumeCopy | undefined =>
  copies.find(({ node_id, name }) => node_id === nodeId && name === '');

/** Whether another copy may have data that the true copy lacks. */
export const hasSplitCopy = ({ copies }: Volume): boolean => copies.some(({ state }) => state === 'split');

/**
 * Like `hasSplitCopy`, but ignores the copies of former database primaries (`failed_over`), whose extra data can only
 * be writes that were never acknowledged.
 */
export const mayLackData = ({ copies }: Volume): boolean => copies.some(isDiverged);

const isDiverged = (copy: VolumeCopy | undefined): boolean => copy?.state === 'split' && copy.cause !== 'failed_over';

/** Whether the copy that a task on the node would mount may have confirmed writes that the true copy lacks. */
export const hasDivergedCopyOnNode = (volume: Volume, nodeId: string): boolean =>
  isDiverged(findCopyOnNode(volume, nodeId));

/**
 * Whether some service is "bound" to the true copy, and so must run on its node (`services`), or will be again once it
 * is scaled back to a single task (`spread_services`).
 */
export const hasBoundServices = ({ services, spread_services }: Volume): boolean =>
  services.length + spread_services.length > 0;

/** Whether the record describes one node's own copy, used by tasks that are not bound to any true copy. */
export const isPerNodeVolume = (volume: Volume): boolean => volume.in_use && !hasBoundServices(volume);

/** Whether the service is bound to the true copy, or will be again once it runs a single task. */
export const isServiceBoundTo = ({ services, spread_services }: Volume, service: string): boolean =>
  services.includes(service) || spread_services.includes(service);

/**
 * Whether a task may start on this copy again. Only the stack file option `x-on-loss: empty` creates such a
 * copy: it lets a task that cannot reach its data start on another node.
 */
export const isForkedCopy = (copy: VolumeCopy | undefined): boolean =>
  copy?.state === 'split' && (copy.cause === 'forked' || copy.cause === 'left');

/** Whether the node has a copy on which no task may start. */
export function hasReplacedCopyOnNode(volume: Volume, nodeId: string): boolean {
  const copy = findCopyOnNode(volume, nodeId);
  return copy !== undefined && copy.state !== 'copied' && !isForkedCopy(copy);
}

/**
 * Whether the copy is really the true copy under another node id, as after its host has left and rejoined the cluster.
 */
export const isReturnedTrueCopy = (volume: Volume, { mark }: VolumeCopy): boolean =>
  mark !== '' && mark === volume.mark;

/** The state that a copy gets when it is not, or no longer, the true copy. */
export type CopyDisposition = { state: 'stale'; settled_at: string } | { state: 'split'; cause: VolumeCopy['cause'] };

/**
 * Returns the state of a stale copy: its writes up to `until` (RFC 3339) are in the true copy, or a user has discarded
 * them.
 */
export const markStale = (until: string): CopyDisposition => ({ state: 'stale', settled_at: until });
export const markSplit = (cause: VolumeCopy['cause']): CopyDisposition => ({ state: 'split', cause });

/** Returns the volume with this copy added. It replaces any copy with the same node and name. */
export function withCopy(volume: Volume, input: VolumeCopyInput): Volume {
  const copy = makeVolumeCopy(input);
  const others = volume.copies.filter(({ node_id, name }) => node_id !== copy.node_id || name !== copy.name);
  return { ...volume, copies: [...others, copy] };
}

/**
 * Returns the volume with all copies of `other`, another record with the same name. `disposition` applies to the true
 * copy of `other`.
 */
export function withMergedCopies(volume: Volume, other: Volume, disposition: CopyDisposition, now: string): Volume {
  const { id: former_id, node_id, mark, has_data } = other;
  const isKnown = (copy: VolumeCopy): boolean =>
    copy.name === '' && (copy.node_id === volume.node_id || findCopyOnNode(volume, copy.node_id) !== undefined);
  const copies = other.copies.filter((copy) => !isKnown(copy)).map(invalidateUserCopy);
  const merged = copies.reduce((result, copy) => withCopy(result, copy), volume);
  return has_data ? withCopy(merged, { node_id, mark, former_id, since: now, ...disposition }) : merged;
}

/**
 * What happens to "clones": the volumes of a PostgreSQL database's standby servers. `redundant` means that the true
 * copy has all their data, so the leader deletes them.
 */
export type CloneDisposition = CopyDisposition | 'redundant';

/**
 * Must be called for every change of the true copy, and every replacement of its data. The standby is dropped at once,
 * since it has replicated other data. `generation` counts these changes. When it rises, the database's WAL archive
 * begins a new history, and operations that began earlier fail.
 */
export function withNextGeneration(volume: Volume, clones: CloneDisposition, now: string): Volume {
  return { ...withoutStandby(volume, clones, now), generation: volume.generation + 1 };
}

/**
 * Removes the standby from the record. Its clones are either listed in `left`, for the leader to delete, or become
 * ordinary copies. The counters stay, including `epoch`, which rises with each new primary.
 */
export function withoutStandby(volume: Volume, disposition: CloneDisposition, now: string): Volume {
  const { standby } = volume;
  if (!standby) return volume;
  const { generation, epoch, service, failovers, switchovers, history, unproven } = standby;
  const baseStatus = makeStandbyStatus({ generation, epoch, service, failovers, switchovers });
  // Keep `history` (a checksum of the primary's WAL) and `unproven` (standbys that have not streamed since its
  // restart): the next primary must prove that it has this WAL before the clones are deleted.
  if (disposition === 'redundant')
    return { ...volume, standby: { ...baseStatus, history, unproven, left: Object.fromEntries(listClones(volume)) } };
  const clonesWithData = listClonesWithData(volume);
  const left = Object.fromEntries(listClones(volume).filter(([id]) => !clonesWithData.some(([other]) => other === id)));
  const keptCopies = clonesWithData.map(([id, nodeId]) => convertCloneToCopy(id, nodeId, disposition, now));
  return { ...volume, standby: { ...baseStatus, left }, copies: [...volume.copies, ...keptCopies] };
}

/**
 * Returns the entry that lists a standby's volume as an ordinary copy. It is `undated`, since `since` says nothing
 * about the age of its data. `settled_at` stays empty: the standby's server still writes while it stops, and a write
 * after `settled_at` would turn a stale copy into a split one.
 */
export const convertCloneToCopy = (
  id: string,
  node_id: string,
  disposition: CopyDisposition,
  now: string,
): VolumeCopy =>
  makeVolumeCopy({
    node_id,
    name: formatCloneVolumeName(id, node_id),
    since: now,
    undated: true,
    ...disposition,
    settled_at: '',
  });

/** Describes which copy becomes the true copy, and what happens to the others. */
export interface TrueCopyChange {
  /** The node of the new true copy. If empty, the next task chooses a node, and starts with an empty volume. */
  nodeId: string;
  /** The mark of the new true copy. Defaults to that copy's existing mark. */
  mark?: string;
  /** What happens to the current true copy, if it has data and is on another node. */
  oldCopy: CopyDisposition;
  /** What happens to the volumes of standbys. By default, they become split copies. */
  clones?: CloneDisposition;
  /**
   * The name under which the node has set aside its previous data. Empty if it had none, or if that data is the new
   * true copy.
   */
  setAside?: string;
  /** RFC 3339. */
  now: string;
}

/**
 * Returns the volume after another copy has become the true copy. No other function changes `node_id`. The cause `lost`
 * means that older data has replaced newer data, and `found` that no record knew the copy. `missing` says whether the
 * node still has the true copy (`present`).
 */
export function withTrueCopy(storedVolume: Volume, change: TrueCopyChange): Volume {
  const { nodeId, mark, oldCopy, clones = markSplit('lost'), setAside = '', now } = change;
  const volume = withNextGeneration(storedVolume, clones, now);
  const copyOnNewNode = findCopyOnNode(volume, nodeId);
  const copies = volume.copies.filter((copy) => copy !== copyOnNewNode).map(invalidateUserCopy);
  const leavesOldCopy =
    volume.has_data && volume.missing !== 'gone' && volume.node_id !== '' && volume.node_id !== nodeId;
  if (leavesOldCopy)
    copies.push(makeVolumeCopy({ node_id: volume.node_id, mark: volume.mark, since: now, ...oldCopy }));
  if (setAside !== '') {
    const setAsideState = copyOnNewNode
      ? invalidateUserCopy(copyOnNewNode)
      : nodeId === volume.node_id
        ? markStale(now)
        : markSplit('found');
    copies.push(makeVolumeCopy({ since: now, ...setAsideState, node_id: nodeId, name: setAside, mark: '' }));
  }
  return {
    ...volume,
    node_id: nodeId,
    // On a node without a copy, there is no data until a task has started.
    has_data: copyOnNewNode !== undefined,
    mark: mark ?? copyOnNewNode?.mark ?? '',
    missing: 'present',
    copies,
  };
}

/** Returns the volume after data was put into its new true copy, by a move or a restore. */
export const withFilledCopy = (volume: Volume, change: TrueCopyChange): Volume =>
  withSurveyEnded({ ...withTrueCopy(volume, change), has_data: true });

/** Returns the volume after its data was discarded. The next task starts with an empty volume. */
export function withoutTrueCopy(volume: Volume, now: string): Volume {
  // `creator` is the stack that owns the volume's name. When no copy and no backup is left, the name is free for any
  // stack.
  const creator = volume.copies.length > 0 || hasAnyGoodBackup(volume) ? volume.creator : '';
  return withTrueCopy({ ...volume, has_data: false, creator }, { nodeId: '', oldCopy: markStale(now), now });
}

/**
 * Returns the record of a per-node volume (see `isPerNodeVolume`) after its copy was removed. The record keeps its
 * `node_id`. Otherwise the leader would create a new record that claims to have data, for as long as the task history
 * has a task of that node.
 */
export const withEmptiedData = (volume: Volume): Volume => ({
  ...volume,
  has_data: false,
  mark: '',
  missing: 'present',
});

/**
 * Ends a survey (the query of all nodes for their copies) that is still waiting for nodes, or is due after a restore of
 * the managers (`after_recovery`), so that it cannot overrule a user. Copies that those nodes report later become
 * split.
 */
export const withSurveyEnded = (volume: Volume): Volume =>
  volume.survey === 'after_recovery' || volume.awaited_nodes.length > 0
    ? { ...volume, survey: 'done', awaited_nodes: [] }
    : volume;

/**
 * A copy made by a user is identical to the true copy only until the true copy is used or replaced. Then it is stale.
 */
export const invalidateUserCopy = (copy: VolumeCopy): VolumeCopy =>
  copy.state === 'copied' ? { ...copy, state: 'stale' } : copy;

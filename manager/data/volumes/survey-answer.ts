/**
 * The leader asks nodes which volumes they have (a "survey"). This file applies one node's answer, which has a
 * "finding" for each volume, to the managers' record of a volume. Pure.
 *
 * The record names the node with the true copy, and lists stale and split copies. The record's `survey` is 'due' while
 * the nodes are still to be asked, and 'after_recovery' after the managers were restored from a backup. A volume's
 * "bound" services are those that it ties to its node.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun, isTerminal } from '../../../model/task/state.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import {
  findCopyOnNode,
  withEmptiedData,
  hasBoundServices,
  isForkedCopy,
  isPerNodeVolume,
  markSplit,
  withCopy,
  withoutTrueCopy,
  withTrueCopy,
} from '../../../model/volume/copies.js';
import { parseMarkEpoch, isSameCopy } from '../../../model/volume/marks.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { hasAnyGoodBackup } from '../../../model/volume/secondary-backups.js';
import { withPredecessorsSettled } from '../../../model/volume/successors.js';
import { listTmpfsVolumes } from '../../../model/volume/tmpfs.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, Task, Volume, VolumeCopy } from '../../../proto/types.js';
import { formatNodeName, listBoundServices, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';

export interface VolumeSurveyAnswer {
  nodeId: string;
  /**
   * By volume name. Includes every volume from `listNamesOnNode` that the node has. Times are by the manager's clock.
   */
  found: ReadonlyMap<string, VolumeFinding>;
}

/** Returns the engine's volume names that the node must be asked about. */
export const listNamesOnNode = ({ name, copies }: Volume, nodeId: string): string[] => [
  name,
  ...copies.flatMap((copy) => (copy.node_id === nodeId && copy.name) || []),
];

/**
 * Whether the record says the same about the node as when the node was asked. Otherwise its answer may be out of date.
 */
export function isUnchangedSinceQuery(volume: Volume, queried: Volume | undefined, nodeId: string): boolean {
  const pickNodeFields = ({ generation, node_id, mark, has_data, missing, copies }: Volume): unknown[] => [
    generation,
    ...(node_id === nodeId ? [mark, has_data, missing] : []),
    ...copies.filter((copy) => copy.node_id === nodeId),
  ];
  return queried !== undefined && isSameMessage(pickNodeFields(volume), pickNodeFields(queried));
}

/**
 * Returns the record, updated with what the node has. This never makes another copy the true copy. `now` is an RFC 3339
 * time.
 */
export function applySurveyAnswer(
  view: StoreView,
  stored: Volume,
  { nodeId, found }: VolumeSurveyAnswer,
  now: string,
): Volume {
  const copies = stored.copies.flatMap((copy) => {
    if (copy.node_id !== nodeId) return copy;
    const updated = updateCopy(stored, copy, found.get(copy.name || stored.name), now);
    return updated ?? (isForkInUse(view, stored, copy) ? copy : []);
  });
  const finding = getFinding(view, stored, found);
  /**
   * `creator` is the stack that the volume belongs to. It is taken from the true copy's label, or from any copy while
   * there is no true copy.
   */
  const maySetCreator = [nodeId, ''].includes(stored.node_id);
  const volume = { ...stored, copies, creator: (maySetCreator && finding?.stack) || stored.creator };
  if (nodeId === volume.node_id) {
    if (!finding || !isTrueCopyReplaced(view, volume, finding)) return applyTrueCopyFinding(view, volume, finding, now);
    const withoutLocation = withTrueCopy(volume, { nodeId: '', oldCopy: markSplit('found'), now });
    return withFoundCopy(withoutLocation, nodeId, finding, now);
  }
  if (!finding || !isUnknownCopy(view, volume, nodeId, finding)) return volume;
  return withPredecessorsSettled(withFoundCopy(volume, nodeId, finding, now), formatNodeName(view, volume.node_id));
}

/** A forked copy may stay empty. If the record forgot it, its task would be replaced after each survey. */
const isForkInUse = (view: StoreView, { name }: Volume, copy: VolumeCopy): boolean =>
  copy.name === '' &&
  isForkedCopy(copy) &&
  [...view.tasks.byVolume(name)].some((task) => task.node_id === copy.node_id && isDesiredToRun(task));

/**
 * Returns what a node has under the volume's name. A tmpfs that the services' own stack has created, and that no service
 * declares any more, does not count: other nodes would create the volume on disk, and this node replaces it.
 */
export function getFinding(
  view: StoreView,
  volume: Volume,
  found: VolumeSurveyAnswer['found'] | undefined,
): VolumeFinding | undefined {
  const finding = found?.get(volume.name);
  if (!finding?.tmpfs || !finding.stack || volume.has_driver) return finding;
  const isOwn = listBoundServices(view, volume).some(({ spec }) => spec.labels[STACK_LABEL] === finding.stack);
  const isDeclared = ({ id, spec }: Service): boolean =>
    listTmpfsVolumes(buildFirstSlotTask(spec, id)).includes(volume.name);
  return isOwn && ![...view.services.values()].some(isDeclared) ? undefined : finding;
}

/**
 * Whether the notice on the record's true copy is newer than the record, as after the managers were restored from a
 * backup. Otherwise a failed move has left it, or the copy has become the true one again.
 */
export function isTrueCopyReplaced(view: StoreView, volume: Volume, finding: VolumeFinding): boolean {
  if (!finding.notice || finding.empty || !hasBoundServices(volume)) return false;
  return volume.survey === 'after_recovery' || (!isSameCopy(finding, volume.mark) && mustWaitIfMissing(view, volume));
}

function withFoundCopy(volume: Volume, nodeId: string, finding: VolumeFinding, now: string): Volume {
  const copy = { node_id: nodeId, since: now, ...markSplit('found') };
  const { notice, mark = '', modified } = finding;
  if (!notice) return withCopy(volume, { ...copy, mark });
  // A mark beside a notice identifies no true copy: its node has failed before the mark was removed.
  const settled_at = modified > parseTime(notice.settled_at) ? '' : notice.settled_at;
  return withCopy(volume, { ...copy, successor: { ...notice, settled_at } });
}

/** Returns up to when the copy's writes are accounted for: `settled_at`, or else until its tasks had time to stop. */
export const getSettledTime = ({ settled_at, since }: VolumeCopy): Millis =>
  settled_at ? parseTime(settled_at) : parseTime(since) + limits.volume_stop_ms;

/** Whether the files of the copy have changed unexpectedly. */
export const isWrittenLate = (copy: VolumeCopy, { modified }: VolumeFinding): boolean =>
  modified > getSettledTime(copy);

/**
 * Returns the updated copy, or undefined if the node no longer has it. A copy that has changed unexpectedly becomes
 * split with the cause `written`. The cause `found` means that no record knew the copy.
 */
function updateCopy(
  { survey }: Volume,
  copy: VolumeCopy,
  finding: VolumeFinding | undefined,
  now: string,
): VolumeCopy | undefined {
  // The engine creates an empty volume when a missing one is accessed, so an empty volume counts as gone too.
  if (!finding || (finding.empty && (finding.mark === '' || copy.state === 'split'))) return undefined;
  // The copy has got new data, so it no longer says that it was replaced.
  if (copy.successor && !finding.notice && finding.mark !== undefined)
    return { ...copy, mark: finding.mark, since: now, successor: null };
  // The copy has another mark than the record knows. Managers that were restored from a backup may not know that this
  // copy became the true copy after the backup was made.
  const hasNewMark = Boolean(finding.mark) && finding.mark !== copy.mark && !finding.notice;
  const isCheckedForWrites = survey === 'after_recovery' ? copy.cause !== 'found' : copy.state === 'stale';
  const updatedCopy = { ...copy, mark: finding.notice && finding.mark ? copy.mark : (finding.mark ?? copy.mark) };
  if (!isCheckedForWrites && !(survey === 'after_recovery' && hasNewMark))
    return finding.mark === '' ? updatedCopy : copy;
  if (!hasNewMark && !isWrittenLate(copy, finding)) return updatedCopy;
  return { ...updatedCopy, ...markSplit('written'), since: now, settled_at: now };
}

/**
 * Applies the finding of the node that should have the true copy. The record's `missing` says whether that copy is
 * 'present', 'gone' or 'replaced' by other files. A finding is `shared` if the volume has a driver, so that other nodes
 * may reach its data.
 */
function applyTrueCopyFinding(
  view: StoreView,
  volume: Volume,
  finding: VolumeFinding | undefined,
  now: string,
): Volume {
  const { has_data, missing } = volume;
  // A database's mark contains an epoch, which rises with each new primary. The node stores a new epoch before the
  // record does.
  const mark = finding?.mark && parseMarkEpoch(finding.mark) > parseMarkEpoch(volume.mark) ? finding.mark : volume.mark;
  if (finding?.shared && missing === 'present' && mark === '') return { ...volume, has_driver: true };
  // Without marks, nothing proves that a volume that has reappeared is the one that was missing.
  const hasMatchingMark = mark !== '' && finding?.mark === mark;
  if (finding && !finding.shared && (hasMatchingMark || (missing === 'present' && isSameCopy(finding, mark)))) {
    // The node may have started a task that the managers have never heard of.
    const hasData = has_data || ((hasMatchingMark || isPerNodeVolume(volume)) && !finding.empty);
    return { ...volume, has_driver: false, missing: 'present', has_data: hasData, mark: mark || (finding.mark ?? '') };
  }
  const isGone = !finding || finding.empty;
  if (mustWaitIfMissing(view, volume)) return { ...volume, missing: isGone ? 'gone' : 'replaced' };
  // A task may be about to create and mark the volume. But after the managers were restored, the tasks in the store may
  // be long gone.
  // A task that has been running since before the record got this mark will never write it.
  const mayMark = ({ status, volume_marks }: Task): boolean =>
    isGone || status.state !== 'running' || volume_marks[volume.name] === mark;
  if (volume.survey !== 'after_recovery' && listTasksOnTrueCopy(view, volume).some(mayMark)) return volume;
  if (!isGone) return { ...volume, has_driver: finding.shared, missing: 'present', mark: finding.mark ?? '' };
  if (isPerNodeVolume(volume)) return withEmptiedData(volume);
  return hasAnyGoodBackup(volume) ? { ...volume, missing: 'present' } : withoutTrueCopy(volume, now);
}

/**
 * Whether tasks must wait if the true copy is missing, rather than start on an empty volume. They wait only if the
 * volume has data, has bound services, and its policy for lost data is not 'empty'. A user who removes an unused volume
 * wants to start afresh, unless the volume has backups.
 */
function mustWaitIfMissing(view: StoreView, volume: Volume): boolean {
  const { has_data, in_use, survey, missing } = volume;
  if (!has_data || !hasBoundServices(volume) || resolveOnLossPolicy(volume, view.cluster()) === 'empty') return false;
  return (in_use && survey !== 'due') || missing !== 'present' || hasAnyGoodBackup(volume);
}

/** Whether the node has data that may belong to the record, and that no record knows. */
function isUnknownCopy(view: StoreView, volume: Volume, nodeId: string, finding: VolumeFinding): boolean {
  if (
    finding.empty ||
    finding.shared ||
    volume.has_driver ||
    !hasBoundServices(volume) ||
    !isUnclaimed(view, volume, nodeId)
  )
    return false;
  const hasRunThere = [...view.tasks.byVolume(volume.name)].some((task) => task.node_id === nodeId);
  return (
    Boolean(finding.mark) || hasRunThere || volume.survey === 'after_recovery' || suitsAnyService(view, volume, nodeId)
  );
}

/** Whether no record claims the node's volume of this name, and no task is about to create a record for it. */
export function isUnclaimed(view: StoreView, volume: Volume, nodeId: string): boolean {
  const others = [...view.volumes.byName(volume.name)].filter(({ id }) => id !== volume.id);
  if ([volume, ...others].some((each) => each.node_id === nodeId || findCopyOnNode(each, nodeId))) return false;
  return ![...view.tasks.byVolume(volume.name)].some(
    (task) => task.node_id === nodeId && !isTerminal(task.status.state) && !volume.services.includes(task.service_name),
  );
}

/** Whether a service of the volume may run on the node. */
export function suitsAnyService(view: StoreView, volume: Volume, nodeId: string): boolean {
  const node = view.nodes.get(nodeId);
  return node !== undefined && listBoundServices(view, volume).some((service) => fitsPlacement(node, service));
}

/**
 * Applies what one node reports about its volumes (its answer to a "survey") to a volume's record. The record names the
 * "true copy" (the authoritative one), and lists stale (replaced) and split (diverged) copies. A "mark" is a random id
 * beside the files that identifies the true copy. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { OWNERS_LEVEL } from '../../../model/features/table.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isTerminal } from '../../../model/task/state.js';
import { onLossOf } from '../../../model/volume/binding.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import {
  copyOn,
  emptied,
  isFollowed,
  isOfReplica,
  split,
  withCopy,
  withoutTrueCopy,
} from '../../../model/volume/copies.js';
import { epochOf, isSameCopy } from '../../../model/volume/marks.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Volume, VolumeCopy } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { boundServices, tasksOn } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';

export interface Answer {
  nodeId: string;
  /**
   * By volume name. Includes every volume from `listNamesOnNode` that the node has. Times are by the manager's clock.
   */
  found: ReadonlyMap<string, VolumeFinding>;
}

/** Returns the engine's volume names that the node must be asked about. */
export const namesOn = ({ name, copies }: Volume, nodeId: string): string[] => [
  name,
  ...copies.flatMap((copy) => (copy.node_id === nodeId && copy.name) || []),
];

/**
 * Whether the record says the same about the node as when the node was asked. Otherwise its answer may be out of date.
 */
export function isAsAsked(volume: Volume, asked: Volume | undefined, nodeId: string): boolean {
  const about = ({ generation, node_id, mark, has_data, missing, copies }: Volume): unknown[] => [
    generation,
    ...(node_id === nodeId ? [mark, has_data, missing] : []),
    ...copies.filter((copy) => copy.node_id === nodeId),
  ];
  return asked !== undefined && sameMessage(about(volume), about(asked));
}

/**
 * Returns the record, updated with what the node has. This never makes another copy the true copy. `now` is an RFC 3339
 * time.
 */
export function withAnswer(view: StoreView, stored: Volume, { nodeId, found }: Answer, now: string): Volume {
  const copies = stored.copies.flatMap((copy) =>
    copy.node_id === nodeId ? (checkedCopy(stored, copy, found.get(copy.name || stored.name), now) ?? []) : copy,
  );
  const finding = found.get(stored.name);
  const isDecisive = [nodeId, ''].includes(stored.node_id) && clusterLevel(view) >= OWNERS_LEVEL;
  const volume = { ...stored, copies, creator: (isDecisive && finding?.stack) || stored.creator };
  if (nodeId === volume.node_id) return withOwnFinding(view, volume, finding, now);
  if (!finding || !isUnknownCopy(view, volume, nodeId, finding)) return volume;
  return withCopy(volume, { node_id: nodeId, mark: finding.mark ?? '', since: now, ...split('found') });
}

/** Whether the files of the copy have changed since the time up to which its writes are accounted for. */
export function isWrittenLate(copy: VolumeCopy, { modified }: VolumeFinding): boolean {
  const until: Millis = copy.settled_at ? parseTime(copy.settled_at) : parseTime(copy.since) + limits.volume_stop_ms;
  return modified > until;
}

/** Returns the updated copy, or undefined if the node no longer has it. */
function checkedCopy(
  { survey }: Volume,
  copy: VolumeCopy,
  finding: VolumeFinding | undefined,
  now: string,
): VolumeCopy | undefined {
  // Accessing a volume that is gone creates an empty one, so that counts as gone too.
  if (!finding || (finding.empty && (finding.mark === '' || copy.state === 'split'))) return undefined;
  // A store that was restored from a backup may not know that this copy has been the true copy since.
  const isMarkedAgain = Boolean(finding.mark) && finding.mark !== copy.mark;
  const isWatched = survey === 'after_recovery' ? copy.cause !== 'found' : copy.state === 'stale';
  const seen = { ...copy, mark: finding.mark ?? copy.mark };
  if (!isWatched && !(survey === 'after_recovery' && isMarkedAgain)) return finding.mark === '' ? seen : copy;
  if (!isMarkedAgain && !isWrittenLate(copy, finding)) return seen;
  return { ...seen, ...split('written'), since: now, settled_at: now };
}

function withOwnFinding(view: StoreView, volume: Volume, finding: VolumeFinding | undefined, now: string): Volume {
  const { has_data, missing } = volume;
  // The node gets a new epoch before the record does.
  const mark = finding?.mark && epochOf(finding.mark) > epochOf(volume.mark) ? finding.mark : volume.mark;
  if (finding?.shared && missing === 'present' && mark === '') return { ...volume, has_driver: true };
  // Without marks, nothing proves that a volume that has reappeared is the one that was missing.
  const isProven = mark !== '' && finding?.mark === mark;
  if (finding && !finding.shared && (isProven || (missing === 'present' && isSameCopy(finding, mark)))) {
    // The node may have started a task that the managers have never heard of.
    const hasData = has_data || ((isProven || isOfReplica(volume)) && !finding.empty);
    return { ...volume, has_driver: false, missing: 'present', has_data: hasData, mark: mark || (finding.mark ?? '') };
  }
  const isGone = !finding || finding.empty;
  if (isGuarded(view, volume)) return { ...volume, missing: isGone ? 'gone' : 'replaced' };
  // A task may be about to create and mark the volume. But after the managers were restored, the tasks in the store may
  // be long gone.
  if (volume.survey !== 'after_recovery' && tasksOn(view, volume).length > 0) return volume;
  if (!isGone) return { ...volume, has_driver: finding.shared, missing: 'present', mark: finding.mark ?? '' };
  if (isOfReplica(volume)) return emptied(volume);
  return volume.backup_status.last_good_at !== '' ? { ...volume, missing: 'present' } : withoutTrueCopy(volume, now);
}

/**
 * Whether tasks must wait if the true copy is missing. A user who removes an unused volume wants to start afresh,
 * unless the volume has backups.
 */
function isGuarded(view: StoreView, volume: Volume): boolean {
  const { has_data, in_use, survey, missing, backup_status } = volume;
  if (!has_data || !isFollowed(volume) || onLossOf(volume, view.cluster()) === 'empty') return false;
  return (in_use && survey !== 'due') || missing !== 'present' || backup_status.last_good_at !== '';
}

/** Whether the node has data that may belong to the record, and that no record knows. */
function isUnknownCopy(view: StoreView, volume: Volume, nodeId: string, finding: VolumeFinding): boolean {
  if (finding.empty || finding.shared || volume.has_driver || !isFollowed(volume) || !isUnclaimed(view, volume, nodeId))
    return false;
  const hasRunThere = [...view.tasks.byVolume(volume.name)].some((task) => task.node_id === nodeId);
  return Boolean(finding.mark) || hasRunThere || volume.survey === 'after_recovery' || suits(view, volume, nodeId);
}

/** Whether no record claims the node's volume of this name, and no task is about to create a record for it. */
export function isUnclaimed(view: StoreView, volume: Volume, nodeId: string): boolean {
  const others = [...view.volumes.byName(volume.name)].filter(({ id }) => id !== volume.id);
  if ([volume, ...others].some((each) => each.node_id === nodeId || copyOn(each, nodeId))) return false;
  return ![...view.tasks.byVolume(volume.name)].some(
    (task) => task.node_id === nodeId && !isTerminal(task.status.state) && !volume.services.includes(task.service_name),
  );
}

/** Whether a service of the volume may run on the node. */
export function suits(view: StoreView, volume: Volume, nodeId: string): boolean {
  const node = view.nodes.get(nodeId);
  return node !== undefined && boundServices(view, volume).some((service) => fitsPlacement(node, service));
}

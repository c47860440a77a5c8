/**
 * Computes the records of a volume name after a user has chosen, with `swarm volume use`, which copy is the "true copy"
 * (the authoritative one). The other copies become stale (replaced). A "mark" is the id beside a copy's files. Pure.
 */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { stopTimeOf } from '../../../model/route/drain.js';
import { admits, checkAdmits, type DataRequest } from '../../../model/volume/arbiter.js';
import {
  copyOn,
  decided,
  isFollowed,
  isOfReplica,
  isReturned,
  split,
  stale,
  withCopiesOf,
  withCopy,
  withNextGeneration,
  withoutTrueCopy,
  withTrueCopy,
  type Fate,
} from '../../../model/volume/copies.js';
import { isClone } from '../../../model/volume/standby.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Volume, VolumeCopy } from '../../../proto/types.js';
import { isLost } from '../../rules/tasks/task.js';
import { formerRecordOf, resolveVolume, shownNode, tasksOn } from '../../rules/volumes/find.js';
import { clearedFor } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';

/** `nodeId` is "" for a new, empty volume. `mark` is set if the chosen copy has got a new mark. */
export interface Choice {
  nodeId: string;
  mark?: string;
}

/**
 * Returns the record that the choice concerns. Replicas that have always had their own copies have one record per node,
 * and then the node selects the record. Throws VOLUME_NO_COPY, and the errors of `resolveVolume`.
 */
export function recordToChooseIn(view: StoreView, ref: string, nodeId: string): Volume {
  const records = [...view.volumes.byName(ref)];
  if (nodeId === '' || records.length < 2 || records.some(isFollowed)) return resolveVolume(view, ref);
  const there = records.find(({ node_id, has_data }) => node_id === nodeId && has_data);
  if (!there) throw swarmError('VOLUME_NO_COPY', { name: ref, node: shownNode(view, nodeId) });
  return there;
}

/** Whether the choice of this node only confirms the true copy. */
export const keepsCopy = ({ node_id, missing }: Volume, nodeId: string): boolean =>
  nodeId !== '' && nodeId === node_id && missing === 'present';

const requestFor = (volume: Volume, nodeId: string): DataRequest =>
  keepsCopy(volume, nodeId) ? 'choice of the true copy' : 'choice of another copy';

/** Throws VOLUME_BUSY, VOLUME_UNBOUND and VOLUME_TAKEN. */
export function checkChoice(view: StoreView, stored: Volume, nodeId: string): void {
  const volume = withReplicas(view, stored, nodeId);
  const { name, spread_services, has_driver } = volume;
  checkAdmits(view, volume, requestFor(volume, nodeId));
  if (has_driver || isOfReplica(volume)) throw swarmError('VOLUME_UNBOUND', { name });
  const rival = rivalOf(view, volume, nodeId);
  if (rival?.in_use && !(isOfReplica(rival) && spread_services.length > 0))
    throw swarmError('VOLUME_TAKEN', { name, node: shownNode(view, nodeId), id: rival.id });
  if (rival) checkAdmits(view, rival, 'change of records');
}

/** Returns all records that change. */
export function recordsAfter(view: StoreView, stored: Volume, choice: Choice, now: Millis): Volume[] {
  const { nodeId } = choice;
  const time = rfc3339(now);
  // Two records must not claim the same data.
  const rival = rivalOf(view, stored, nodeId);
  const unused = isAmongReplicas(view, stored, nodeId)
    ? othersOf(view, stored).filter((other) => isUnusedCopy(view, other))
    : [];
  const free = clearedFor({ view, now }, stored, requestFor(stored, nodeId));
  const gathered = unused.reduce((each, other) => withCopiesOf(each, other, stale(time), time), free);
  const next = chosen(view, withReplicas(view, gathered, nodeId), choice, now);
  const origin = rival ?? view.volumes.get(copyOn(stored, nodeId)?.former_id ?? '');
  return [
    nodeId === stored.node_id ? next : withBackupsOf(view, origin, next, stored),
    ...(rival ? [withoutTrueCopy(rival, time)] : []),
    ...unused.map((other) => ({ ...withoutTrueCopy(other, time), copies: [] })),
  ];
}

const othersOf = (view: StoreView, { id, name }: Volume): Volume[] =>
  [...view.volumes.byName(name)].filter((other) => other.id !== id);

/** Returns another record whose true copy is the one that the node has under this name. */
const rivalOf = (view: StoreView, volume: Volume, nodeId: string): Volume | undefined =>
  othersOf(view, volume).find(({ node_id }) => nodeId !== '' && node_id === nodeId);

const isUnusedCopy = (view: StoreView, volume: Volume): boolean =>
  volume.node_id !== '' && !volume.in_use && !volume.has_driver && admits(view, volume, 'change of records');

/** Whether the user chooses the copy of one replica, and no service has ever been bound to any record of the name. */
const isAmongReplicas = (view: StoreView, volume: Volume, nodeId: string): boolean =>
  nodeId !== '' && nodeId === volume.node_id && ![...view.volumes.byName(volume.name)].some(isFollowed);

/** Records the replicated services, so that they return to this copy once they have one replica or `x-shared`. */
function withReplicas(view: StoreView, volume: Volume, nodeId: string): Volume {
  if (!isAmongReplicas(view, volume, nodeId)) return volume;
  const specs = [...view.tasks.byVolume(volume.name)].flatMap((task) => view.services.get(task.service_id)?.spec ?? []);
  const names = new Set(specs.filter(({ mode }) => mode.replicated).map(({ name }) => name));
  return { ...volume, spread_services: [...names].slice(-limits.volume_former_services_max) };
}

function chosen(view: StoreView, volume: Volume, choice: Choice, now: Millis): Volume {
  const { nodeId, mark = volume.mark } = choice;
  /**
   * The user gives up what a task writes while it is being stopped, but not the writes of a task that nobody can stop.
   */
  const givenUp = (node_id: string): Fate => {
    const tasks = tasksOn(view, { ...volume, node_id }).filter((task) => !isLost(task, view));
    const stop = tasks.length > 0 ? stopTimeOf(tasks) + limits.volume_stop_ms : 0;
    return stale(rfc3339(now + stop));
  };
  const returned = copyOn(volume, nodeId);
  // A host that has joined again as a new node has left no copy on its former node.
  const isLeft = view.nodes.get(volume.node_id) !== undefined && !(returned && isReturned(volume, returned));
  const time = rfc3339(now);
  // Choosing another node cannot refer to a standby's volume, so it does not give that volume up either.
  const isOpen = (copy: VolumeCopy): boolean => isClone(copy) && !keepsCopy(volume, nodeId);
  const copies = volume.copies.map((copy) =>
    copy.state === 'stale' || isOpen(copy) ? copy : { ...copy, ...givenUp(copy.node_id) },
  );
  const settled = decided({ ...volume, copies });
  if (keepsCopy(volume, nodeId)) return { ...settled, mark };
  // Without its primary, a standby may have the only copy of the latest commits.
  const hasPrimary = volume.missing === 'present' && view.nodes.get(volume.node_id)?.status.state === 'ready';
  const clones = hasPrimary ? stale(time) : split('lost');
  if (nodeId === volume.node_id)
    return nodeId === ''
      ? { ...settled, missing: 'present' }
      : { ...withNextGeneration(settled, clones, time), mark, missing: 'present' };
  const succession = { ...choice, leaves: givenUp(volume.node_id), clones, now: time };
  return { ...withTrueCopy({ ...settled, has_data: volume.has_data && isLeft }, succession), has_data: nodeId !== '' };
}

/**
 * The copy of a replica was backed up under its own record, `origin`. Until the next backup, a restore must use that
 * record's backup, and not a backup of the copy that the user has given up.
 */
function withBackupsOf(view: StoreView, origin: Volume | undefined, next: Volume, before: Volume): Volume {
  const former = formerRecordOf(view, before);
  const left = former && copyOn(next, before.node_id);
  const volume = left ? withCopy(next, { ...left, former_id: former.id }) : next;
  const [target, snapshot] = [origin?.policy.backup?.target, origin?.backup_status.last_snapshot];
  const restored = origin && target && snapshot ? makeBackupChoice({ target, snapshot, volume_id: origin.id }) : null;
  return restored || former ? { ...volume, backup_status: { ...volume.backup_status, restored } } : volume;
}

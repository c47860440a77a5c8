/**
 * Implements `swarm volume use`. Several nodes may have a volume of the same name, and the user chooses which of these
 * copies is the true copy. The other copies become stale.
 *
 * This file computes the changes to the volume records (`Volume` objects in the cluster store). One volume name has
 * several records if tasks keep separate data under it. A service is "bound" to a record if its tasks must run on the
 * node with the true copy. Pure.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { computeMaxStopTime } from '../../../model/route/drain.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { volumeAllows, ensureVolumeAllows, type DataRequest } from '../../../model/volume/arbiter.js';
import { BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import {
  findCopyOnNode,
  withSurveyEnded,
  hasBoundServices,
  hasDivergedCopyOnNode,
  hasReplacedCopyOnNode,
  isPerNodeVolume,
  isReturnedTrueCopy,
  markSplit,
  markStale,
  withMergedCopies,
  withCopy,
  withNextGeneration,
  withoutTrueCopy,
  withTrueCopy,
  type CopyDisposition,
} from '../../../model/volume/copies.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { selectNewestBackups, withBothStatuses } from '../../../model/volume/secondary-backups.js';
import { isClone } from '../../../model/volume/standby.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Volume, VolumeCopy } from '../../../proto/types.js';
import { collectMoveGroup } from '../../rules/placement/move-plan.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import { findFormerRecord, resolveVolume, formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import { withPreemption } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';

/** `nodeId` is "" for a new, empty volume. `mark` is set if the chosen copy has got a new mark. */
export interface CopyChoice {
  nodeId: string;
  mark?: string;
}

/**
 * Returns the record that the choice concerns. Replicas that have always had their own copies have one record per node,
 * and then the node selects the record. Throws VOLUME_NO_COPY, and the errors of `resolveVolume`.
 */
export function resolveChosenRecord(view: StoreView, ref: string, nodeId: string): Volume {
  const records = [...view.volumes.byName(ref)];
  if (nodeId === '' || records.length < 2 || records.some(hasBoundServices)) return resolveVolume(view, ref);
  const onNode = records.find(({ node_id, has_data }) => node_id === nodeId && has_data);
  if (!onNode) throw swarmError('VOLUME_NO_COPY', { name: ref, node: formatNodeName(view, nodeId) });
  return onNode;
}

/** Whether the choice of this node only confirms the true copy, which the node still has (`missing` is 'present'). */
export const confirmsTrueCopy = ({ node_id, missing }: Volume, nodeId: string): boolean =>
  nodeId !== '' && nodeId === node_id && missing === 'present';

/** Returns the other volumes with data that the volume's tasks need on the same node. */
const listCompanions = (view: StoreView, volume: Volume): Volume[] => collectMoveGroup(view, volume).volumes.slice(1);

/**
 * Returns the tasks' other volumes that have left a split copy on the chosen node, as after they were restored
 * together. The choice includes them: the tasks cannot start without them, and need all their data from one moment.
 */
export const listChosenCompanions = (view: StoreView, volume: Volume, nodeId: string): Volume[] =>
  nodeId === '' || nodeId === volume.node_id
    ? []
    : listCompanions(view, volume).filter(
        (other) => other.node_id === volume.node_id && hasDivergedCopyOnNode(other, nodeId),
      );

/** Whether the choice gives the volume other data than that of which its backups were made. */
function choosesOtherData(volume: Volume, nodeId: string): boolean {
  const copy = findCopyOnNode(volume, nodeId);
  return !confirmsTrueCopy(volume, nodeId) && !(copy && isReturnedTrueCopy(volume, copy));
}

/** Whether a backup follows the choice. A database with a WAL archive gets a new base backup anyway. */
export const isBackedUpAfterChoice = (volume: Volume, nodeId: string): boolean =>
  nodeId !== '' &&
  choosesOtherData(volume, nodeId) &&
  volume.policy.backup !== null &&
  volume.policy.backup.method !== 'postgres';

/** Records that the volume's backups are not of its present data. */
export const withOtherData = (volume: Volume): Volume => withBothStatuses(volume, { has_other_data: true });

/**
 * Whether a node can run the volume's tasks with the chosen copy, and with their other volumes. An empty volume needs a
 * node that has no copy.
 */
export function canRunAfterChoice(view: StoreView, volume: Volume, nodeId: string): boolean {
  // The members of a pod follow its owner.
  const tasks = listTasksOnTrueCopy(view, volume).filter((task) => isDesiredToRun(task) && !task.owner_task);
  const mayUse = (id: string): boolean =>
    nodeId === '' ? id !== volume.node_id && !findCopyOnNode(volume, id) : id === nodeId;
  const chosen = listChosenCompanions(view, volume, nodeId);
  const staying = listCompanions(view, volume).filter((other) => !chosen.includes(other));
  const mayUseOn = (other: Volume, id: string): boolean =>
    other.node_id === id ||
    (resolveOnLossPolicy(other, view.cluster()) === 'empty' && !hasReplacedCopyOnNode(other, id));
  return [...view.nodes.values()].some(
    ({ id }) =>
      mayUse(id) && staying.every((other) => mayUseOn(other, id)) && tasks.every((task) => fitsOnNode(view, task, id)),
  );
}

const getChoiceRequestKind = (volume: Volume, nodeId: string): DataRequest =>
  confirmsTrueCopy(volume, nodeId) ? 'choice of the true copy' : 'choice of another copy';

/**
 * Throws VOLUME_BUSY if a running operation, such as a move, conflicts with the choice; VOLUME_UNBOUND if the volume
 * has no single true copy (it has a driver, or each node uses its own); and VOLUME_TAKEN if another record that is in
 * use has the node's copy.
 */
export function checkChoice(view: StoreView, stored: Volume, nodeId: string): void {
  const volume = withReplicatedServices(view, stored, nodeId);
  const { name, spread_services, has_driver } = volume;
  ensureVolumeAllows(view, volume, getChoiceRequestKind(volume, nodeId));
  if (has_driver || isPerNodeVolume(volume)) throw swarmError('VOLUME_UNBOUND', { name });
  const competitor = findCompetingRecord(view, volume, nodeId);
  if (competitor?.in_use && !(isPerNodeVolume(competitor) && spread_services.length > 0))
    throw swarmError('VOLUME_TAKEN', { name, node: formatNodeName(view, nodeId), id: competitor.id });
  if (competitor) ensureVolumeAllows(view, competitor, 'change of records');
}

/**
 * Returns all volume records that the choice changes. `withPreemption` ends a running operation on the volume that the
 * choice overrides.
 */
export function applyCopyChoice(view: StoreView, stored: Volume, choice: CopyChoice, now: Millis): Volume[] {
  const { nodeId } = choice;
  const time = formatRfc3339(now);
  // Two records must not claim the same data.
  const competitor = findCompetingRecord(view, stored, nodeId);
  const unusedRecords = isAmongReplicas(view, stored, nodeId)
    ? listOtherRecords(view, stored).filter((other) => isUnusedCopy(view, other))
    : [];
  const withoutOperation = withPreemption({ view, now }, stored, getChoiceRequestKind(stored, nodeId));
  const withUnusedMerged = unusedRecords.reduce(
    (each, other) => withMergedCopies(each, other, markStale(time), time),
    withoutOperation,
  );
  const chosen = withChosenCopy(view, withReplicatedServices(view, withUnusedMerged, nodeId), choice, now);
  const next = withBackupsAfterChoice(chosen, stored, nodeId);
  const origin = competitor ?? view.volumes.get(findCopyOnNode(stored, nodeId)?.former_id ?? '');
  return [
    nodeId === stored.node_id ? next : withOriginBackups(view, origin, next, stored),
    ...(competitor ? [withoutTrueCopy(competitor, time)] : []),
    ...unusedRecords.map((other) => ({ ...withoutTrueCopy(other, time), copies: [] })),
  ];
}

function withBackupsAfterChoice(chosen: Volume, before: Volume, nodeId: string): Volume {
  const volume = choosesOtherData(before, nodeId) ? withOtherData(chosen) : chosen;
  const is_backup_due = confirmsTrueCopy(before, nodeId)
    ? before.backup_status.is_backup_due
    : isBackedUpAfterChoice(before, nodeId);
  return { ...volume, backup_status: { ...volume.backup_status, is_backup_due, automatic_restore: null } };
}

const listOtherRecords = (view: StoreView, { id, name }: Volume): Volume[] =>
  [...view.volumes.byName(name)].filter((other) => other.id !== id);

/** Returns another record whose true copy is the one that the node has under this name. */
const findCompetingRecord = (view: StoreView, volume: Volume, nodeId: string): Volume | undefined =>
  listOtherRecords(view, volume).find(({ node_id }) => nodeId !== '' && node_id === nodeId);

const isUnusedCopy = (view: StoreView, volume: Volume): boolean =>
  volume.node_id !== '' && !volume.in_use && !volume.has_driver && volumeAllows(view, volume, 'change of records');

/** Whether the user chooses the copy of one replica, and no service has ever been bound to any record of the name. */
const isAmongReplicas = (view: StoreView, volume: Volume, nodeId: string): boolean =>
  nodeId !== '' && nodeId === volume.node_id && ![...view.volumes.byName(volume.name)].some(hasBoundServices);

/**
 * Records the replicated services that mount the volume in `spread_services`. Such services run on any node while they
 * have several replicas, and return to this copy once they have one replica, or the option `x-shared`, with which all
 * replicas use one copy.
 */
function withReplicatedServices(view: StoreView, volume: Volume, nodeId: string): Volume {
  if (!isAmongReplicas(view, volume, nodeId)) return volume;
  const specs = [...view.tasks.byVolume(volume.name)].flatMap((task) => view.services.get(task.service_id)?.spec ?? []);
  const names = new Set(specs.filter(({ mode }) => mode.replicated).map(({ name }) => name));
  return { ...volume, spread_services: [...names].slice(-limits.volume_former_services_max) };
}

function withChosenCopy(view: StoreView, volume: Volume, choice: CopyChoice, now: Millis): Volume {
  const { nodeId, mark = volume.mark } = choice;
  /**
   * Marks a copy as stale from the time when its tasks will have stopped, so that the user also gives up what these
   * tasks write while they stop. Tasks on a lost node are not waited for, since nobody can stop them. What they write
   * later is not given up.
   */
  const abandonCopy = (node_id: string): CopyDisposition => {
    const tasks = listTasksOnTrueCopy(view, { ...volume, node_id }).filter((task) => !isOnLostNode(task, view));
    const stopTime = tasks.length > 0 ? computeMaxStopTime(tasks) + limits.volume_stop_ms : 0;
    return markStale(formatRfc3339(now + stopTime));
  };
  const chosenCopy = findCopyOnNode(volume, nodeId);
  // A host that has joined again as a new node has left no copy on its former node.
  const hasOldCopy =
    view.nodes.get(volume.node_id) !== undefined && !(chosenCopy && isReturnedTrueCopy(volume, chosenCopy));
  const time = formatRfc3339(now);
  // A "clone" is the copy that a database's standby server (a PostgreSQL replica) uses. The user cannot choose a clone
  // by naming another node, so such a choice does not give up the clone either.
  const staysUndecided = (copy: VolumeCopy): boolean => isClone(copy) && !confirmsTrueCopy(volume, nodeId);
  const copies = volume.copies.map((copy) =>
    copy.state === 'stale' || staysUndecided(copy) ? copy : { ...copy, ...abandonCopy(copy.node_id), successor: null },
  );
  /** The volume without a pending survey (the leader's search for copies on all nodes), since the user has decided. */
  const settled = withSurveyEnded({ ...volume, copies });
  if (confirmsTrueCopy(volume, nodeId)) return { ...settled, mark };
  // Without its primary, a standby may have the only copy of the latest commits, so its volume is then kept as split.
  const hasPrimary = volume.missing === 'present' && view.nodes.get(volume.node_id)?.status.state === 'ready';
  const clones = hasPrimary ? markStale(time) : markSplit('lost');
  if (nodeId === volume.node_id)
    return nodeId === ''
      ? { ...settled, missing: 'present' }
      : { ...withNextGeneration(settled, clones, time), mark, missing: 'present' };
  const trueCopyChange = { ...choice, oldCopy: abandonCopy(volume.node_id), clones, now: time };
  return {
    ...withTrueCopy({ ...settled, has_data: volume.has_data && hasOldCopy }, trueCopyChange),
    has_data: nodeId !== '',
  };
}

/**
 * Makes restores use the backups of the chosen copy. That copy belonged to a replica, and was backed up under its own
 * record, `origin`. Until the next backup, a restore must use that record's backup, and not a backup of the copy that
 * the user has given up. A copy's `former_id` names the record under which it was backed up.
 */
function withOriginBackups(view: StoreView, origin: Volume | undefined, next: Volume, before: Volume): Volume {
  const former = findFormerRecord(view, before);
  const oldCopy = former && findCopyOnNode(next, before.node_id);
  const volume = oldCopy ? withCopy(next, { ...oldCopy, former_id: former.id }) : next;
  const newest = origin && selectNewestBackups(origin, view.nodes);
  const target = newest?.backup_status.holder_ids.length ? BUILT_IN_TARGET : newest?.policy.backup?.target;
  const snapshot = newest?.backup_status.last_snapshot;
  const restored = origin && target && snapshot ? makeBackupChoice({ target, snapshot, volume_id: origin.id }) : null;
  if (!restored && !former) return volume;
  const has_other_data = volume.backup_status.has_other_data && !restored;
  return withBothStatuses(volume, { restored, has_other_data });
}

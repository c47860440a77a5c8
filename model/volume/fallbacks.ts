/**
 * When the true copy of a local volume is lost, other data can take its place: the database's standby, a backup, or an
 * older copy on another node. This file ranks these fallbacks. The leader and all advice for users follow this one
 * ranking. Pure.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Cluster, Node, Volume, VolumeCopy } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { isForcingFailover } from './activity.js';
import { findLatestBackupAge, type BackupAge } from './backup-age.js';
import { isBackupReachable } from './built-in.js';
import { isForkedCopy, isReturnedTrueCopy } from './copies.js';
import type { VolumeRecordLookup } from './joint-backup.js';
import { listMemberVolumes, type DataStoreMembership } from './membership.js';
import { selectNewestBackups } from './secondary-backups.js';
import { isClone } from './standby.js';
import { isNamedSuccessor } from './successors.js';

export type VolumeFallback = {
  /**
   * The time of the fallback's data. Infinity means that it has every confirmed write, and -Infinity that the time is
   * unknown.
   */
  asOf: Millis;
} & (
  | { kind: 'standby' | 'copy'; nodeId: string }
  | { kind: 'former standby'; nodeId: string; name: string }
  | { kind: 'backup'; age: BackupAge }
);

interface NodeView {
  nodes: { get(id: string): Node | undefined };
}

type MemberView = NodeView & { volumes: { byName(name: string): Iterable<Volume> } };

/**
 * Whether the node of the true copy is down or removed, or no longer has the copy. The field `missing` has the value
 * 'present' as long as the copy exists.
 */
export const isTrueCopyLost = ({ node_id, missing }: Volume, { nodes }: NodeView): boolean =>
  (nodes.get(node_id)?.status.state ?? 'down') === 'down' || missing !== 'present';

/** Whether most members of a clustered store have their data, if `lost` does not count. They have every confirmed write. */
export const hasSurvivingMajority = (membership: DataStoreMembership, lost: Volume, view: MemberView): boolean =>
  countSurvivingMembers(membership, lost, view) > membership.members.length / 2;

export const countSurvivingMembers = ({ members }: DataStoreMembership, lost: Volume, view: MemberView): number =>
  members.filter((member) =>
    listMemberVolumes(member, view.volumes).every((each) => each.id !== lost.id && !isTrueCopyLost(each, view)),
  ).length;

/**
 * Returns the fallbacks that can be used now, the newest data first. `volume.copies` lists the copies other than the
 * true one. A copy whose `name` is "" still has the volume's own name on its node. Any other copy was renamed to
 * `name`, and counts only if it is the volume of a former standby (a "clone").
 */
export function listFallbacks(volume: Volume, view: NodeView & VolumeRecordLookup): VolumeFallback[] {
  const { nodes } = view;
  const copies = volume.copies
    .filter(
      (copy) => copy.name === '' && !hasUsableSuccessor(volume, copy, nodes) && !isUnwrittenFork(volume, copy, nodes),
    )
    .reverse()
    .map((copy): VolumeFallback => ({ kind: 'copy', nodeId: copy.node_id, asOf: getCopyDataTime(volume, copy) }));
  const clones = volume.copies
    .filter(isClone)
    .reverse()
    .map(({ node_id, name }): VolumeFallback => ({ kind: 'former standby', nodeId: node_id, name, asOf: -Infinity }));
  return [findStandbyFallback(volume) ?? [], findBackupFallback(volume, view) ?? [], copies, clones]
    .flat()
    .filter((fallback) => fallback.kind === 'backup' || nodes.get(fallback.nodeId)?.status.state === 'ready')
    .sort((a, b) => Number(getRankingTime(b) > getRankingTime(a)) - Number(getRankingTime(b) < getRankingTime(a)));
}

/**
 * Returns the nodes, ready or not, whose copies have writes that the backup lacks, as after a move since that backup. A
 * copy does not count if a user has given up its data, or if it is the true copy on a host that has joined again.
 */
export function listNodesWithNewerCopy(volume: Volume, view: NodeView & VolumeRecordLookup): Node[] {
  const backup = findBackupFallback(volume, view);
  if (!backup) return [];
  return volume.copies
    .filter((copy) => copy.name === '' && !isReturnedTrueCopy(volume, copy) && !wasGivenUp(volume, copy))
    .filter((copy) => getCopyDataTime(volume, copy) > getRankingTime(backup))
    .flatMap(({ node_id }) => view.nodes.get(node_id) ?? []);
}

/** Whether a task has used the true copy since `copy` was split from it, so that each may have writes of its own. */
export const wasUsedSinceSplit = ({ name, node_id }: Volume, copy: VolumeCopy, { nodes }: NodeView): boolean =>
  (nodes.get(node_id)?.description?.write_records ?? []).some(
    ({ volume, in_use, last_write }) => volume === name && (in_use || parseTime(last_write) >= parseTime(copy.since)),
  );

/** Whether other data has replaced that of the copy, which no longer awaits a decision. A move keeps the data. */
function wasGivenUp({ history, replacement }: Volume, { state, since }: VolumeCopy): boolean {
  const restore = history.findLast(({ kind, state }) => kind === 'restore' && state === 'succeeded');
  const times = [restore?.ended_at, replacement?.at].map((time) => parseDataTime(time ?? ''));
  return state === 'stale' && Math.max(...times) >= parseDataTime(since);
}

/** A fork begins empty, and stays so under a reader. The lack of a write record proves that only if the volume gets any. */
function isUnwrittenFork({ name, node_id }: Volume, copy: VolumeCopy, nodes: NodeView['nodes']): boolean {
  const hasWriteRecord = (id: string): boolean =>
    nodes.get(id)?.description?.write_records.some(({ volume }) => volume === name) ?? false;
  return isForkedCopy(copy) && !hasWriteRecord(copy.node_id) && hasWriteRecord(node_id);
}

/** Whether the copy says that it was replaced by another of the record's copies, whose node is ready. */
const hasUsableSuccessor = ({ copies }: Volume, { successor }: VolumeCopy, nodes: NodeView['nodes']): boolean =>
  successor !== null &&
  copies.some(({ node_id, name, mark }) => {
    const node = nodes.get(node_id);
    return name === '' && node?.status.state === 'ready' && isNamedSuccessor(successor, getNodeName(node), mark);
  });

/**
 * Returns the standby as a fallback, even if its node is down. It does not count if it replicated data that has since
 * been replaced (another `generation`), or while the leader is still asking the nodes for their copies (the `survey`).
 * If it is not in sync, the volume of the last standby that has replicated (`last_clone`) is the fallback.
 */
export function findStandbyFallback(volume: Volume): (VolumeFallback & { nodeId: string }) | undefined {
  const { standby, generation, survey } = volume;
  if (standby?.generation !== generation || survey !== 'done') return undefined;
  /** Whether the standby has every confirmed write. It does not if a failover to a lagging standby is being forced. */
  const isComplete = ['in_sync', 'stopping', 'promoting'].includes(standby.phase) && !isForcingFailover(volume);
  if (isComplete) return { kind: 'standby', nodeId: standby.node_id, asOf: Infinity };
  const { last_clone: clone } = standby;
  return clone ? { kind: 'standby', nodeId: clone.node_id, asOf: parseDataTime(clone.complete_until) } : undefined;
}

/** Returns the nodes that are down, and without which the volume's last backup cannot be read. */
export function listAwaitedHolders(volume: Volume, { nodes }: NodeView): string[] {
  const { backup_status: status, node_id } = selectNewestBackups(volume, nodes);
  return isBackupReachable(status, nodes) ? [] : status.holder_ids.filter((id) => id !== node_id && nodes.get(id));
}

/** Returns the nodes on which recovered managers have yet to look for backups. One that is down cannot be asked. */
export const listUnsearchedNodes = (view: NodeView & { cluster(): Cluster | undefined }): string[] =>
  (view.cluster()?.unsearched_nodes ?? []).filter((id) => (view.nodes.get(id)?.status.state ?? 'down') !== 'down');

function findBackupFallback(record: Volume, view: NodeView & VolumeRecordLookup): VolumeFallback | undefined {
  const volume = selectNewestBackups(record, view.nodes);
  const age = isBackupReachable(volume.backup_status, view.nodes) ? findLatestBackupAge(volume, view) : undefined;
  return age && { kind: 'backup', asOf: age.savedUntil, age };
}

/** A backup that may lack its last writes is still a better guess than a copy that was replaced before it was made. */
const getRankingTime = (fallback: VolumeFallback): Millis =>
  fallback.kind === 'backup' && fallback.age.caveat !== 'replaced' ? fallback.age.takenAt : fallback.asOf;

/**
 * A copy's `since` is normally when it stopped being the true copy. With these causes of divergence, `since` is only
 * when the managers discovered the divergence, so the age of the data is unknown:
 * - `found`: a node has reported a copy that no record knew.
 * - `guessed`: several copies were found, and another one was chosen.
 * - `replica`: another task of the service has used the copy.
 * - `written`: its files have changed after it was replaced.
 */
const DISCOVERED_CAUSES: readonly VolumeCopy['cause'][] = ['found', 'guessed', 'replica', 'written'];

/**
 * A "returned" copy is the true copy itself, on a host that has rejoined under a new node id. An `undated` copy was
 * never the true copy. A forked copy may have begun empty, so it need not have the data of any earlier time.
 */
function getCopyDataTime(volume: Volume, copy: VolumeCopy): Millis {
  if (isReturnedTrueCopy(volume, copy)) return Infinity;
  if (copy.successor) return parseDataTime(copy.successor.since);
  return copy.undated || isForkedCopy(copy) || DISCOVERED_CAUSES.includes(copy.cause)
    ? -Infinity
    : parseDataTime(copy.since);
}

const parseDataTime = (time: string): Millis => (time === '' ? -Infinity : parseTime(time));

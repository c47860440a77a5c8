/**
 * Lets an automatic restore take the volumes of a task from one moment. They are backed up in one operation, but the
 * backup of one of them may fail or be suspect, and then the last good ones differ. Pure.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Volume, VolumeOperation } from '../../proto/types.js';
import { findCopyOnNode } from './copies.js';
import { selectBackupsInTarget } from './secondary-backups.js';

export interface VolumeRecordLookup {
  volumes: { get(id: string): Volume | undefined };
}

/** A volume's part of a backup that the other volumes of its task can match. */
export interface JointBackup {
  snapshot: string;
  requestedAt: Millis;
}

/** Whether a backup is so much newer that its writes matter more than a match with the other volumes. */
export const outweighsJointBackup = (time: string, { requestedAt }: JointBackup): boolean =>
  parseTime(time) - requestedAt > limits.backup_frequent_ms;

const isGoodBackup = ({ kind, state, suspect }: VolumeOperation): boolean =>
  kind === 'backup' && state === 'succeeded' && !suspect;

/**
 * Returns undefined if the volume simply takes its last good backup. A database with a WAL archive always does, since
 * it loses almost nothing that way.
 */
export function findJointBackup(volume: Volume, view: VolumeRecordLookup): JointBackup | undefined {
  const { policy, history, backup_status: status } = volume;
  const last = history.findLast(isGoodBackup);
  if (policy.on_loss !== 'restore' || status.restored || status.archive || !last) return undefined;
  const companions = last.volumes
    .flatMap((id) => view.volumes.get(id) ?? [])
    .filter((other) => isCompanion(volume, other))
    .map((other) => selectBackupsInTarget(other, last.backup));
  if (companions.length === 0) return undefined;
  const lastGoodIds = companions.map((other) => other.history.findLast(isGoodBackup)?.id);
  const operation = history.find((each) => isGoodBackup(each) && lastGoodIds.includes(each.id));
  if (!operation?.backup?.snapshot || wasReplacedSince(volume, operation)) return undefined;
  const joint = { snapshot: operation.backup.snapshot, requestedAt: parseTime(operation.requested_at) };
  return outweighsJointBackup(status.last_good_at, joint) ? undefined : joint;
}

/** Data that a user has given up must not return for the sake of a match. */
const wasReplacedSince = ({ history, replacement }: Volume, backup: VolumeOperation): boolean =>
  (replacement !== null && parseTime(replacement.at) > parseTime(backup.requested_at)) ||
  history.slice(history.indexOf(backup)).some(({ kind, state }) => kind === 'restore' && state === 'succeeded');

/** A companion that is restored already has left a copy on the volume's node. */
const isCompanion = (volume: Volume, other: Volume): boolean =>
  other.id !== volume.id &&
  other.policy.on_loss === 'restore' &&
  other.services.some((name) => volume.services.includes(name)) &&
  (other.node_id === volume.node_id || findCopyOnNode(other, volume.node_id) !== undefined);

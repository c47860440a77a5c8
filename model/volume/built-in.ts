/** The built-in target, which keeps the default backups on the swarm's own nodes. Pure. */
import type { BackupStatus, Node } from '../../proto/types.js';

/** No user can give a target this name. */
export const BUILT_IN_TARGET = '(built-in)';

/** For a policy, a set, or the choice of a backup. */
export const isBuiltIn = (reference: { target: string } | null | undefined): boolean =>
  reference?.target === BUILT_IN_TARGET;

export type BackupPlace = 'same host' | 'another host' | 'another disk' | 'off site';

const TARGET_PLACES = { remote: 'off site', same_disk: 'same host', other_disk: 'another disk' } as const;

/** Returns where the last good backup is, seen from the node with the data. Undefined if there is none. */
export function findBackupPlace(status: BackupStatus, dataNodeId: string): BackupPlace | undefined {
  if (status.last_good_at === '') return undefined;
  if (status.holder_ids.length === 0) return TARGET_PLACES[status.target_disk];
  return status.holder_ids.every((id) => id === dataNodeId) ? 'same host' : 'another host';
}

/** Whether a restore could read the last good backup now, as far as that depends on nodes. */
export const isBackupReachable = (
  { holder_ids }: BackupStatus,
  nodes: { get(id: string): Node | undefined },
): boolean => holder_ids.length === 0 || holder_ids.some((id) => (nodes.get(id)?.status.state ?? 'down') !== 'down');

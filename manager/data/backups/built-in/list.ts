/** Reads the backups of one held repository for the leader's own use. */
import type { Clock } from '../../../../lib/clock.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { HeldRepository } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import type { Store } from '../../../store/types.js';
import { chooseNodeToReadTarget } from '../nodes.js';
import { toHeldRepository } from './target.js';

export interface HolderCaller {
  store: Store;
  callNode: CallNode;
  clock: Clock;
  signal: AbortSignal;
}

/** restic runs on a manager, which has all keys anyway. The holder must not get the password. */
export async function listHeldBackups(
  { store: { view }, callNode, signal }: HolderCaller,
  record: HeldRepository,
): Promise<StoredBackup[]> {
  const request = { repository: toHeldRepository(view, record), withSuspect: true, isOnlyHeld: true };
  return (await callNode(chooseNodeToReadTarget(view).id, 'backup-list', request, { signal })).backups;
}

/** Takes what the receiver of a volume's log has to the target. */
import type { Clock } from '../../../lib/clock.js';
import { archiveOf } from '../../../model/volume/archive.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { CallNode } from '../../volumes/node-calls.js';
import { ownRepository } from '../repository.js';

export interface Flusher {
  view: StoreView;
  callNode: CallNode;
  clock: Clock;
  signal: AbortSignal;
}

/**
 * Needs neither the database nor the receiver's task. Returns false if the volume has no receiver. Throws if the
 * receiver's node or the target is away.
 */
export async function flushArchive({ view, callNode, signal }: Flusher, volume: Volume): Promise<boolean> {
  const { archive } = volume.backup_status;
  const target = archive && view.backupTargets.byName(archive.target);
  if (!target || archive.node_id === '') return false;
  const { node_id: nodeId, chain, received_until: until } = archive;
  const repository = archiveOf(ownRepository(view, target, volume.id));
  await callNode(nodeId, 'archive-ship', { repository, create: false, volume: volume.id, chain, until }, { signal });
  return true;
}

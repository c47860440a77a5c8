/** What the records of held repositories say about the backups in them. Pure. */
import type { Cluster, HeldRepository, Node, Volume } from '../../proto/types.js';
import { resolveOnLossPolicy } from './binding.js';
import { isTrueCopyLost } from './fallbacks.js';

export interface HeldRepositoryView {
  nodes: { get(id: string): Node | undefined };
  heldRepositories: { get(id: string): HeldRepository | undefined };
}

/** Whether the repository is a folder that a holder has reported, and whose owner the managers cannot tell. */
export const isUnknownRepository = ({ volume_id, retired_at }: HeldRepository): boolean =>
  volume_id === '' && retired_at !== '';

/** Any node that is down counts, since restored managers do not know the volumes that came after their backup. */
export const mayHaveLostData = (view: {
  nodes: HeldRepositoryView['nodes'] & { values(): Iterable<Node> };
  volumes: { values(): Iterable<Volume> };
  cluster(): Cluster | undefined;
}): boolean =>
  [...view.nodes.values()].some(({ status }) => status.state === 'down') ||
  [...view.volumes.values()].some(
    (volume) =>
      volume.has_data &&
      !volume.has_driver &&
      isTrueCopyLost(volume, view) &&
      resolveOnLossPolicy(volume, view.cluster()) !== 'empty',
  );

/** Whether the repository still has its backups, on a node that is not down. */
export function isRepositoryReachable(view: HeldRepositoryView, id: string): boolean {
  const record = view.heldRepositories.get(id);
  return record?.is_created === true && (view.nodes.get(record.node_id)?.status.state ?? 'down') !== 'down';
}

/** What the records of held repositories say about the backups in them. Pure. */
import type { BackupSet, HeldRepository, Node } from '../../proto/types.js';

export interface HeldRepositoryView {
  nodes: { get(id: string): Node | undefined };
  heldRepositories: { get(id: string): HeldRepository | undefined };
}

/** Whether the repository is a folder that a holder has reported, and whose data the managers do not know. */
export const isUnknownRepository = ({ volume_id, retired_at }: HeldRepository): boolean =>
  volume_id === '' && retired_at !== '';

/** Whether the repository still has its backups, on a node that is not down. */
function isRepositoryReachable(view: HeldRepositoryView, id: string): boolean {
  const record = view.heldRepositories.get(id);
  if (!record || !(record.is_created || isUnknownRepository(record))) return false;
  return (view.nodes.get(record.node_id)?.status.state ?? 'down') !== 'down';
}

/** Whether the holders that a restore of the set needs are there. A set in a user's target needs none. */
export function isSetReachable(
  view: HeldRepositoryView,
  { volume_repositories, set_repositories }: Pick<BackupSet, 'volume_repositories' | 'set_repositories'>,
): boolean {
  const isReachable = (id: string): boolean => isRepositoryReachable(view, id);
  return (
    volume_repositories.every(isReachable) && (set_repositories.length === 0 || set_repositories.some(isReachable))
  );
}

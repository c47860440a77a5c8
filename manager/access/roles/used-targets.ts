/** The backup targets that the role `deploy` may use without a share. */
import { specUsesBackupTarget } from '../../../model/stack/backup.js';
import type { ServiceSpec, VolumePolicy } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export interface StackOwner {
  has(stack: string): boolean;
  owns(object: { name: string; labels: Record<string, string> }): boolean;
}

/**
 * Whether the owner's stacks use the backup target, or have used it. Only an administrator can have allowed the first
 * use, by a deploy or by a share. Earlier versions and volumes count, so that a rollback works, and so does a deploy
 * after "stack rm".
 */
export function usesBackupTarget(view: StoreView, owner: StackOwner, target: string): boolean {
  const backsUpToTarget = ({ backup }: VolumePolicy): boolean => backup?.target === target;
  const uses = (spec: ServiceSpec | null): boolean => spec !== null && specUsesBackupTarget(spec, target);
  const { services, serviceRevisions, stackRevisions, volumes } = view;
  return (
    [...services.values()].some(
      ({ id, spec, previous_spec: previous }) =>
        owner.owns(spec) && [spec, previous, ...serviceRevisions.byService(id).map((each) => each.spec)].some(uses),
    ) ||
    [...stackRevisions.values()].some((revision) => owner.has(revision.stack) && revision.services.some(uses)) ||
    [...volumes.values()].some(({ name, policy }) => backsUpToTarget(policy) && owner.owns({ name, labels: {} }))
  );
}

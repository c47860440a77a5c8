/** Which backup targets the stacks of a holder have been given. Pure. */
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import type { StoreView } from '../store/types.js';

interface Owner {
  has(stack: string): boolean;
  owns(object: { name: string; labels: Record<string, string> }): boolean;
}

/**
 * Whether the owner's stacks use the target, or have used it. Only an administrator can have begun that, by a deploy or
 * by --share. Earlier versions and volumes count, so that a rollback works, and so does a deploy after "stack rm".
 */
export function hasTarget(view: StoreView, owner: Owner, target: string): boolean {
  const isTo = ({ backup }: VolumePolicy): boolean => backup?.target === target;
  const uses = (spec: ServiceSpec | null): boolean => spec?.volumes.some(isTo) ?? false;
  const { services, serviceRevisions, stackRevisions, volumes } = view;
  return (
    [...services.values()].some(
      ({ id, spec, previous_spec: previous }) =>
        owner.owns(spec) && [spec, previous, ...serviceRevisions.byService(id).map((each) => each.spec)].some(uses),
    ) ||
    [...stackRevisions.values()].some((revision) => owner.has(revision.stack) && revision.services.some(uses)) ||
    [...volumes.values()].some(({ name, policy }) => isTo(policy) && owner.owns({ name, labels: {} }))
  );
}

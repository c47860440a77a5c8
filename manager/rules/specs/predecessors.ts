/** Reads from the revisions of a stack which services a new one continues. Pure. */
import { isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { findRenames } from '../../../model/directories/renames.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the last specifications of the services that a new one continues: itself before its removal, or the same
 * program on the same data under another name.
 */
export function listPredecessors(view: StoreView, spec: ServiceSpec): ServiceSpec[] {
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined) return [];
  const live = [...view.services.byStack(stack)].map((service) => service.spec);
  const applied = view.stackRevisions
    .byStack(stack)
    .filter((revision) => revision.state !== 'applying' && !isRevisionHeldAtGate(revision));
  const isPredecessor = (other: ServiceSpec): boolean =>
    other.name === spec.name || findRenames([other], [spec]).length > 0;
  const latest = [...applied.map(({ services }) => services), live].findLast((specs) => specs.some(isPredecessor));
  return latest?.filter(isPredecessor) ?? [];
}

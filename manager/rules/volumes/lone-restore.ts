/**
 * Prevents restoring a single member of a clustered store (such as etcd) by itself: it would forget writes and votes
 * that its peers rely on. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import {
  describeWholeRestore,
  findMembership,
  getStoreName,
  isMemberRestoreRefused,
  type StoreMembership,
} from '../../../model/volume/membership.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Returns the clustered store to whose member the volume belongs, if restoring that member alone is refused. */
export function findProtectedMembership(view: StoreView, volume: Volume): StoreMembership | undefined {
  const membership = findMembership(volume, view.services);
  return membership && isMemberRestoreRefused(membership, view.cluster()) ? membership : undefined;
}

/**
 * A user may restore the members of a stopped store one by one, unless they need the same dump, which only a backup set
 * (the backup of a whole stack) provides. Throws RESTORE_LONE_MEMBER, or RESTORE_IMPOSSIBLE for an automatic restore.
 */
export function checkLoneRestore(view: StoreView, volume: Volume, { isAutomatic }: { isAutomatic: boolean }): void {
  const membership = findProtectedMembership(view, volume);
  if (!membership) return;
  const { name, policy } = volume;
  const store = getStoreName(membership.service.spec);
  if (isAutomatic) {
    const why = `it has the data of one member of ${store}, and old data would not agree with the other members. If they are independent, set "x-quorum: false"`;
    throw swarmError('RESTORE_IMPOSSIBLE', { name, why });
  }
  if (policy.backup?.same_dump || !membership.services.every(shouldHaveNoTasks))
    throw swarmError('RESTORE_LONE_MEMBER', { name, store, whole: describeWholeRestore(volume, membership) });
}

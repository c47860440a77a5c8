/**
 * Prevents restoring the volume of just one member of a replicated database, such as etcd: that member would forget
 * writes and votes that its peers rely on. "Store" in this file means such a database, not the cluster store. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { describeWholeRestore, findMembership, getDataStoreName } from '../../../model/volume/membership.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { formatSetting } from '../../../model/service/label-settings.js';

/**
 * Throws if this volume must not be restored alone: RESTORE_IMPOSSIBLE for an automatic restore, otherwise
 * RESTORE_LONE_MEMBER. A user may restore the members one by one while all of them are stopped, unless they all need
 * the same dump (`same_dump`), which only a backup of the whole stack provides.
 */
export function checkLoneRestore(view: StoreView, volume: Volume, { isAutomatic }: { isAutomatic: boolean }): void {
  const membership = findMembership(volume, view.services);
  if (!membership) return;
  const { name, policy } = volume;
  const databaseName = getDataStoreName(membership.service.spec);
  if (isAutomatic) {
    const why = `it has the data of one member of ${databaseName}, and old data would not agree with the other members. If they are independent, set ${formatSetting('x-quorum', 'false')}`;
    throw swarmError('RESTORE_IMPOSSIBLE', { name, why });
  }
  if (policy.backup?.same_dump || !membership.services.every(shouldHaveNoTasks))
    throw swarmError('RESTORE_LONE_MEMBER', {
      name,
      store: databaseName,
      whole: describeWholeRestore(volume, membership),
    });
}

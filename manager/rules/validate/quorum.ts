import { GROUP_NAME_DESCRIPTION, isGroupName } from '../../../model/disruption/members.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { fieldError, specError } from './errors.js';

/**
 * Validates a service's `quorum` setting (`x-quorum` in a stack file). The setting groups the services that form a
 * clustered data store, such as etcd, so that their tasks are stopped one at a time and the data store keeps its
 * quorum.
 */
export function checkQuorum({ quorum, mode }: ServiceSpec): void {
  if (!quorum?.group) return;
  if (!isGroupName(quorum.group)) throw fieldError('quorum group', quorum.group, GROUP_NAME_DESCRIPTION);
  if (quorum.disabled) throw specError('a service cannot both name a quorum group and opt out of one');
  // A global service has no task on a drained node, so nothing would show that a member is missing.
  if (!mode.replicated) throw specError('only a replicated service can be a member of a quorum group');
}

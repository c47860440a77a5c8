/** Predicates for the state of a service's rolling update or rollback. */
import type { Service } from '../../proto/types.js';
import { getUpdateReason } from '../reasons.js';

type ServiceWithUpdate = Pick<Service, 'update_status'>;

/** Whether the service is being updated or rolled back. */
export const isUpdating = ({ update_status: status }: ServiceWithUpdate): boolean =>
  status?.state === 'updating' || status?.state === 'rollback_started';

/** Whether the service's update or rollback has failed, and waits for a user. */
export const isUpdatePaused = ({ update_status: status }: ServiceWithUpdate): boolean =>
  status?.state === 'paused' || status?.state === 'rollback_paused';

/** Whether the service is being rolled back, or its rollback has failed. */
export const isRollingBack = ({ update_status: status }: ServiceWithUpdate): boolean =>
  status?.state === 'rollback_started' || status?.state === 'rollback_paused';

/** Whether the service's last update was taken back before it changed a task, since its backup or rehearsal has failed. */
export const isRevertedAtGate = ({ update_status: status }: ServiceWithUpdate): boolean =>
  (status?.state === 'rollback_started' || status?.state === 'rollback_completed') &&
  getUpdateReason(status) === 'gate_failed';

/** Whether the service's update has not begun, because it waits for other services. */
export const isUpdateDeferred = ({ update_status: status }: ServiceWithUpdate): boolean =>
  status?.state === 'updating' && getUpdateReason(status) === 'awaits_dependencies';

/** Whether the service's update has replaced all tasks, and only monitors the new tasks for late failures. */
export const isUpdateOnlyMonitoring = ({ update_status: status }: ServiceWithUpdate): boolean =>
  status?.state === 'updating' && getUpdateReason(status) === 'watching';

/**
 * Whether a user has allowed the current update to stop members of a clustered database (such as etcd) while other
 * members are unavailable.
 */
export const updateIgnoresQuorum = (service: ServiceWithUpdate): boolean =>
  isUpdating(service) && service.update_status?.ignores_quorum === true;

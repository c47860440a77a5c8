import type { Task } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';

/**
 * Whether the task failed its health check without ever having been reported healthy by the engine. Such a task may
 * just have needed more time to start.
 *
 * `running_since` is empty if the task never counted as running. To speed up a start, the node runs the health check
 * itself, ahead of the engine's first check. `unconfirmed` means that only this early check has passed.
 */
export const wasNeverHealthy = ({ status, running_since }: Task): boolean =>
  (running_since === '' || status.unconfirmed) && status.state === 'failed' && getTaskReason(status) === 'unhealthy';

export const START_PERIOD_ADVICE = 'If it needs longer to start, set start_period (--health-start-period)';

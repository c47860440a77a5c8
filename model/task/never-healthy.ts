import type { Task } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';

/**
 * Whether the task failed its health check without ever having been reported healthy by the engine. Such a task may
 * just have needed more time to start. `running_since` is empty if it never ran, and `unconfirmed` means that it
 * counted as running only because a health check had passed that the node ran itself, ahead of the engine's first
 * check.
 */
export const wasNeverHealthy = ({ status, running_since }: Task): boolean =>
  (running_since === '' || status.unconfirmed) && status.state === 'failed' && getTaskReason(status) === 'unhealthy';

export const START_PERIOD_ADVICE = 'If it needs longer to start, set start_period (--health-start-period)';

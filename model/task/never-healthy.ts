import type { Task } from '../../proto/types.js';
import { taskReason } from '../reasons.js';

/** Whether the task has failed by its health check before its engine called it healthy. It may have needed more time. */
export const wasNeverHealthy = ({ status, running_since }: Task): boolean =>
  (running_since === '' || status.unconfirmed) && status.state === 'failed' && taskReason(status) === 'unhealthy';

export const START_PERIOD_ADVICE = 'If it needs longer to start, set start_period (--health-start-period)';

/** Explains what a command is waiting for while its requests fail with a transient error. */
import { obstacleOf, WAITING_FOR } from '../../stackfiles/deploy/obstacle.js';

/** Returns undefined if the error is not transient, so that a retry would not help. */
export function waitingFor(error: unknown): string | undefined {
  const obstacle = obstacleOf(error);
  return obstacle && WAITING_FOR[obstacle];
}

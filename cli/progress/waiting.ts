/** What a command waits for while its requests fail. */
import { obstacleOf, WAITING_FOR } from '../../stackfiles/deploy/obstacle.js';

/** Returns undefined if a retry does not help. */
export function waitingFor(error: unknown): string | undefined {
  const obstacle = obstacleOf(error);
  return obstacle && WAITING_FOR[obstacle];
}

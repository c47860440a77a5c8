/** Explains what a command is waiting for while its requests fail with a transient error. */
import { classifyTransientError, WAITING_MESSAGES } from '../../client/transient-errors.js';

/** Returns undefined if the error is not transient, so that a retry would not help. */
export function describeTransientError(error: unknown): string | undefined {
  const obstacle = classifyTransientError(error);
  return obstacle && WAITING_MESSAGES[obstacle];
}

import { truncateToBytes } from '../../lib/truncate.js';
import type { FailedCheck } from '../engine/engine.js';

const SHOWN_BYTES_MAX = 200;

/**
 * Describes a failed health check. Quotes the last line of its output, which usually has the reason. Earlier lines are,
 * for example, the progress of `curl` or a stack trace.
 */
export function describeFailedCheck({ exitCode, output }: FailedCheck): string {
  const lines = output.trim().split(/[\r\n]+/);
  const lastLine = truncateToBytes(lines.at(-1) ?? '', SHOWN_BYTES_MAX);
  // If the engine could not complete the check, it reports -1 and the reason.
  const summary = exitCode < 0 ? 'its health check failed' : `its health check ended with ${exitCode}`;
  return lastLine === '' ? summary : `${summary}: ${lastLine}`;
}

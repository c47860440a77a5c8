/**
 * Validates `--rollback-within`: for how long after a deploy a failure of the new version causes an automatic rollback.
 */
import { millisToNanos, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';

const FLAG = '--rollback-within';

/** Returns `span` if it is within the limits. Throws INVALID_FIELD otherwise. */
export function validateRollbackWithin(span: Nanos): Nanos {
  const max = millisToNanos(limits.rollback_within_ms_max);
  if (span >= 0 && span <= max) return span;
  const expected = `at most ${formatDuration(max)}`;
  throw swarmError('INVALID_FIELD', { field: FLAG, value: formatDuration(span), expected });
}

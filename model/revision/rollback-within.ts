/** For how long after a deploy has succeeded the leader may still roll it back, and to which revision. Pure. */
import { millisToNanos, nanosToMillis, type Millis, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import type { StackRevision } from '../../proto/types.js';
import { findLastGoodStackRevision, findRollbackTarget } from './stack-history.js';

const FLAG = '--rollback-within';

/** Returns `span` if it is within the limits. Throws INVALID_FIELD otherwise. */
export function validateRollbackWithin(span: Nanos): Nanos {
  const max = millisToNanos(limits.rollback_within_ms_max);
  if (span >= 0 && span <= max) return span;
  const expected = `at most ${formatDuration(max)}`;
  throw swarmError('INVALID_FIELD', { field: FLAG, value: formatDuration(span), expected });
}

/**
 * Returns for how long after the deploy's end each kind of fault causes a rollback. Error responses have other causes
 * more often than crashes do, so they count only if the user has given `--rollback-within`.
 */
export function getRollbackWindows(revision: StackRevision): { crashes: Millis; errors: Millis } {
  const within = nanosToMillis(revision.rollback_within);
  return { crashes: revision.rollback_on_failure ? within || limits.release_watch_ms : 0, errors: within };
}

/**
 * Returns the revision to which the leader may roll back the last one of `history`, which has succeeded. It must be the
 * last good one, because the deploy's permission check has covered no other. So a first release has none.
 */
export function findLateRollbackTarget(history: readonly StackRevision[]): StackRevision | undefined {
  const target = findRollbackTarget(history);
  return target === findLastGoodStackRevision(history.slice(0, -1)) ? target : undefined;
}

/** To which moments a volume can be restored, as far as its record knows. */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { BackupStatus } from '../../proto/types.js';
import { later, type Span } from './spans.js';

/**
 * Returns the span since the last gap or restore, by what the target has. Only the target knows earlier ones.
 * Undefined: the method keeps no log, or that has no base backup yet.
 */
export function restorableOf({ archive }: BackupStatus): Span | undefined {
  if (!archive?.has_base || archive.restorable_from === '') return undefined;
  const { restorable_from: from, stored_until: stored } = archive;
  return { from, until: later(from, stored) };
}

/** Returns how far the target is behind the database. Undefined: there is no log, or nothing of it can be restored. */
export function lagOf(status: BackupStatus, now: Millis): Millis | undefined {
  const span = restorableOf(status);
  return span && Math.max(0, now - parseTime(span.until));
}

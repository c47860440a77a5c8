/** Measures what the backups of a volume upload, by what restic reports as added. WAL is not counted. */
import { DAY, formatRfc3339, parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { BackupStatus, Volume } from '../../proto/types.js';

/**
 * Counts the upload of a good backup. The first one only begins the measurement, since it uploads everything. A span of
 * more than a day is scaled down to a day, so that old uploads fade without a list of them in the store.
 */
export function withUpload(status: BackupStatus, addedBytes: number, began: Millis): BackupStatus {
  const span = began - parseTime(status.upload_since);
  if (status.upload_since === '' || span < 0) return { ...status, upload_since: formatRfc3339(began), upload_bytes: 0 };
  const keptSpan = Math.min(span, DAY);
  const bytes = status.upload_bytes + addedBytes;
  return {
    ...status,
    upload_since: formatRfc3339(began - keptSpan),
    upload_bytes: span > DAY ? Math.round((bytes * DAY) / span) : bytes,
    unpruned_bytes: status.unpruned_bytes + addedBytes,
  };
}

/** Returns bytes per day, or undefined until enough has been measured. */
export function computeDailyUpload({ upload_since, upload_bytes, last_good_at }: BackupStatus): number | undefined {
  const span = parseTime(last_good_at) - parseTime(upload_since);
  return span >= limits.backup_upload_span_min_ms ? Math.round((upload_bytes * DAY) / span) : undefined;
}

/** Returns the sum for the volumes in the stack's backup sets, or undefined if none has been measured. */
export function computeStackDailyUpload(stack: string, volumes: readonly Volume[]): number | undefined {
  const rates = volumes
    .filter(({ in_use, stacks }) => in_use && stacks.includes(stack))
    .flatMap(({ backup_status }) => computeDailyUpload(backup_status) ?? []);
  return rates.length > 0 ? rates.reduce((sum, rate) => sum + rate) : undefined;
}

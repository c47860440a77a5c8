/**
 * Decides when default backups leave out a volume. Nobody has asked for them, so data that does not fit or cannot be
 * frozen is no failure, and is tried again only rarely. Pure.
 */
import { formatRfc3339, parseTime, type Millis } from '../../../../lib/clock.js';
import { SwarmError, type ErrorCode } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { truncateToBytes } from '../../../../lib/truncate.js';
import { isBuiltIn } from '../../../../model/volume/built-in.js';
import type { BackupSkip, BackupStatus, Volume } from '../../../../proto/types.js';
import { isRoundGivenUp } from '../freeze-round.js';
import { withBackupStatus } from '../repository.js';

const CAUSES: Partial<Record<ErrorCode, BackupSkip['cause']>> = {
  HOLDER_FULL: 'no_room',
  FREEZE_OVER_BUDGET: 'no_room',
  FREEZE_OVER_SHARE: 'no_room',
  FREEZE_NO_SPACE: 'no_room',
  FREEZE_UNSUPPORTED: 'not_frozen',
  FREEZE_TOO_LARGE: 'not_frozen',
  RESTIC_IMAGE: 'no_image',
};

export type SkipReason = Pick<BackupSkip, 'cause' | 'message'>;

/** Returns undefined for an error that a retry may not meet again, and for a volume with its own target. */
export function findSkipReason(volume: Volume, error: unknown): SkipReason | undefined {
  if (!isBuiltIn(volume.policy.backup) || !(error instanceof SwarmError)) return undefined;
  const cause = keepsFailingToFreeze(volume, error) ? 'not_frozen' : CAUSES[error.code];
  return cause && { cause, message: error.message };
}

/** Whether the volume has ended a round after two failed backups, or after a skip. Each has frozen writers for nothing. */
export const keepsFailingToFreeze = ({ backup_status, history }: Volume, error: unknown): boolean =>
  isRoundGivenUp(error) &&
  (backup_status.skip !== null ||
    history.slice(-2).filter(({ kind, state }) => kind === 'backup' && state === 'failed').length === 2);

/** The wait is as long as the volume has been skipped, so it doubles with each attempt. */
export function buildSkip(
  { skip, last_good_at }: BackupStatus,
  { cause, message }: SkipReason,
  now: Millis,
): BackupSkip {
  const since = skip?.since ?? formatRfc3339(now);
  const wait = Math.min(Math.max(now - parseTime(since), limits.backup_skip_ms_min), limits.backup_skip_ms_max);
  return {
    cause,
    message: truncateToBytes(message, limits.set_missing_reason_bytes_max),
    since,
    retry_at: formatRfc3339(now + wait),
    had_backup: (skip?.had_backup ?? false) || last_good_at !== '',
  };
}

export const withSkip = (volume: Volume, reason: SkipReason, now: Millis): Volume =>
  withBackupStatus(volume, { skip: buildSkip(volume.backup_status, reason, now) });

/** Returns the skip that keeps the volume out of a set. One without `retry_at` is being tried again. */
export function findActiveSkip({ policy, backup_status: { skip } }: Volume): BackupSkip | undefined {
  return isBuiltIn(policy.backup) && skip && skip.retry_at !== '' ? skip : undefined;
}

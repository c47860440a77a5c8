import { defineError } from './row.js';

/**
 * Errors with which the managers reject or abort a backup or a restore of a volume or a stack. A target is a place that
 * stores backups (S3, SFTP or a folder). A backup is "suspect" if it is much smaller than earlier ones, which suggests
 * lost data. The secrets in a backup set are encrypted ("sealed") with the target's recovery key. ARCHIVE_FAILED is
 * about the archive of PostgreSQL's WAL, and STANDBY_FAILED about a PostgreSQL standby server. In the messages,
 * `{moment}` is a point in time, and `{store}` is a clustered database such as etcd.
 */
export const backupRunErrors = {
  BACKUP_IMPOSSIBLE: defineError('cannot back up the volume {name}: {why}', 'FAILED_PRECONDITION'),
  RESTORE_IMPOSSIBLE: defineError('cannot restore the volume {name}: {why}', 'FAILED_PRECONDITION'),
  STACK_BACKUP_IMPOSSIBLE: defineError('cannot back up the stack {stack}: {why}', 'FAILED_PRECONDITION'),
  STACK_RESTORE_IMPOSSIBLE: defineError('cannot restore the stack {stack}: {why}', 'FAILED_PRECONDITION'),
  BACKUPS_IN_USE: defineError('cannot delete the backups of the stack {stack}: {why}', 'FAILED_PRECONDITION'),
  DELETION_UNCONFIRMED: defineError('nothing was deleted. Confirm with --yes', 'FAILED_PRECONDITION'),
  STACK_OPERATION_FAILED: defineError('{why}', 'FAILED_PRECONDITION'),
  OPERATION_FAILED: defineError('{why}', 'FAILED_PRECONDITION'),
  OPERATION_CANCELLED: defineError('{why}', 'ABORTED'),
  BACKUP_STORED_SUSPECT: defineError('{why}', 'FAILED_PRECONDITION'),
  BACKUP_STORED_PARTIAL: defineError('{why}', 'FAILED_PRECONDITION'),
  RESTORE_UNCONFIRMED: defineError(
    'nothing was restored. To replace the data without a prompt, use --yes',
    'FAILED_PRECONDITION',
  ),
  STACK_BUSY: defineError(
    'a {kind} of the stack {stack} is under way. Wait for it, or stop it with "swarm stack cancel {stack}"',
    'FAILED_PRECONDITION',
  ),
  SCHEDULED_BACKUP_RUNNING: defineError(
    'a scheduled backup of the {kind} {name} is under way. To stop it, use "swarm {kind} cancel {name}"',
    'FAILED_PRECONDITION',
  ),
  STACK_IDLE: defineError('no backup or restore of the stack {stack} is under way', 'FAILED_PRECONDITION'),
  SET_AMBIGUOUS: defineError(
    'several clusters have backup sets of the stack {stack}. Choose one: {choices}',
    'FAILED_PRECONDITION',
  ),
  SET_PARTIAL: defineError(
    '{lacks}. To restore this set anyway, add --allow-partial. {alternative}',
    'FAILED_PRECONDITION',
  ),
  SET_SEALED: defineError(
    'cannot open the backup set {id}: {why}. Give the target the key that the stack was backed up with: "swarm backup-target update --recovery-key-file FILE {target}"',
    'FAILED_PRECONDITION',
  ),
  RESTORE_NO_MOMENT: defineError(
    'cannot restore the volume {name} to {at}: its backups cover the time {spans}',
    'NOT_FOUND',
  ),
  RESTORE_INCOMPLETE: defineError(
    'the backups of {name} are missing all commits after {moment}: {shortfall}. {advice}',
    'FAILED_PRECONDITION',
  ),
  NODE_NOT_LOST: defineError(
    'the node {node} is not down. To move its data, use "swarm volume move", and for older data "swarm stack restore"',
    'FAILED_PRECONDITION',
  ),
  RESTORE_REPLACES: defineError(
    'the volume {name} has data on {node}. A restore stops its tasks, and moves that data to another volume',
    'FAILED_PRECONDITION',
  ),
  TASK_MAY_WRITE: defineError('{why}', 'FAILED_PRECONDITION'),
  RESTORE_LONE_MEMBER: defineError(
    "the volume {name} holds one member of {store}, and old data would be inconsistent with the other members. Recover a lost member from its peers, with the store's own procedure. To go back to a backup, {whole}. To restore only this member anyway, add --alone",
    'FAILED_PRECONDITION',
  ),
  RESTORE_UNCLEAR: defineError('{why}. The restore was in its last step: {left}', 'UNAVAILABLE'),
  BACKUP_NONE: defineError('the target {target} has no {what}', 'NOT_FOUND'),
  BACKUP_PATH_MISSING: defineError(
    'the backup {snapshot} has no {path}. Paths begin at the top of the volume, which {contents}. For an earlier backup, add --at TIME',
    'NOT_FOUND',
  ),
  BACKUP_WITHOUT_FILES: defineError(
    'this backup of {name} is of a running database, so it has no single files. Restore it into a new volume with "swarm volume restore --from {name} NEW_VOLUME"',
    'FAILED_PRECONDITION',
  ),
  BACKUP_SUSPECT: defineError(
    'the last backup of {name} is suspect: it has only {size}. {choices}',
    'FAILED_PRECONDITION',
  ),
  ARCHIVE_FAILED: defineError('{why}', 'FAILED_PRECONDITION'),
  STANDBY_FAILED: defineError('{why}', 'FAILED_PRECONDITION'),
  BACKUP_OVERTIME: defineError('the {work} did not finish within {limit}', 'DEADLINE_EXCEEDED'),
  TARGET_NO_NODE: defineError('cannot access the backup target: no manager is ready', 'UNAVAILABLE'),
  TARGET_RESERVED: defineError(
    '{why}, so the worker {node} does not get its password. Use a manager, or give the managers and the volumes targets with different passwords',
    'FAILED_PRECONDITION',
  ),
  TARGET_SHARED: defineError(
    "the managers' backups in {name} would use a password that workers already know, or need for volumes. Give the managers a target of their own, with a new password",
    'FAILED_PRECONDITION',
  ),
};

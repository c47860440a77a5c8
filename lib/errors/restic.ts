import { defineError } from './row.js';

/**
 * Failures of the backup program restic on a node, and of the commands that run with it. A backup target (`TARGET_*`)
 * is the place that stores the backups: S3, SFTP or a folder.
 */
export const resticErrors = {
  RESTIC_IMAGE: defineError(
    'cannot pull the image of restic: {detail}. Load it on the node, or give the backup target another image',
    'FAILED_PRECONDITION',
  ),
  RESTIC_UNUSABLE: defineError(
    'the image {image} cannot make backups: {detail}. It needs restic 0.18 or newer, sh, tar and pidof',
    'FAILED_PRECONDITION',
  ),
  RESTIC_FAILED: defineError('restic {command} failed with {address}: {detail}', 'INTERNAL'),
  RESTIC_KILLED: defineError(
    'restic {command} was killed. Somebody has stopped its container, or it needs more than {memory} of memory',
    'ABORTED',
  ),
  RESTIC_STARVED: defineError(
    'restic {command} has computed or waited for a CPU for {limit} without progress. Check the load and the free memory of its node',
    'RESOURCE_EXHAUSTED',
  ),
  TARGET_FOLDER_MISSING: defineError(
    'the node has no folder {address}. Create or mount it on each node that has volumes with backups',
    'FAILED_PRECONDITION',
  ),
  TARGET_UNREACHABLE: defineError('cannot reach {address}: {detail}', 'UNAVAILABLE'),
  TARGET_SILENT: defineError(
    '{address} does not answer: {detail}. Check the server and the network to it',
    'DEADLINE_EXCEEDED',
  ),
  TARGET_DENIED: defineError(
    '{address} refuses access: {detail}. Check the keys and their rights',
    'FAILED_PRECONDITION',
  ),
  TARGET_UNTRUSTED: defineError(
    'cannot verify the server of {address}: {detail}. If you trust it, give the backup target its {proof}',
    'FAILED_PRECONDITION',
  ),
  TARGET_FULL: defineError('{address} is full: {detail}. Make room there, or keep fewer backups', 'RESOURCE_EXHAUSTED'),
  TARGET_NOT_STORING: defineError(
    '{address} does not accept writes: {detail}. Check whether it is full, and read the log of its server',
    'UNAVAILABLE',
  ),
  HOLDER_FULL: defineError(
    'the backup does not fit on {node}: {detail}. Add a node with more room, or give the stack a backup target',
    'RESOURCE_EXHAUSTED',
  ),
  HOLDER_AWAY: defineError('cannot reach the backups on {node}: {detail}', 'UNAVAILABLE'),
  FREEZE_OVER_BUDGET: defineError(
    'the private copy of {name} needs {needed}, but other backups leave only {room} of its disk. Give the stack a backup target',
    'RESOURCE_EXHAUSTED',
  ),
  FREEZE_OVER_SHARE: defineError(
    'the private copy of {name} needs {needed}, but default backups may take only {share} of its disk, even if the rest is free. Give the stack a backup target, or the node a larger disk',
    'RESOURCE_EXHAUSTED',
  ),
  REPOSITORY_MISSING: defineError(
    'there is no repository at {address}. Check the address, and that its disk is mounted',
    'NOT_FOUND',
  ),
  REPOSITORY_PASSWORD: defineError(
    'wrong password for {address}. Give the backup target the password with which it was created',
    'FAILED_PRECONDITION',
  ),
  REPOSITORY_LOCKED: defineError('{address} is locked by {holder}. {advice}', 'FAILED_PRECONDITION'),
  BACKUP_UNREADABLE: defineError(
    'restic could not read all files, so the backup will not be used: {detail}',
    'ABORTED',
  ),
  BACKUP_VOLUME_MISSING: defineError('the node has no volume {name}, so there is nothing to back up', 'NOT_FOUND'),
  BACKUP_COMMAND_FAILED: defineError('the command "{role}" {how}', 'ABORTED'),
  BACKUP_NOT_LOADED: defineError('cannot load the backup: {why}', 'FAILED_PRECONDITION'),
  RESTORE_TEST_QUERY: defineError('the database was restored, but its "test_query" {how}', 'FAILED_PRECONDITION'),
  COPY_NO_SPACE: defineError(
    'the copy of {name} needs {needed}, but the disk has only {free} free, of which {reserve} must stay free. Make room, and try again',
    'RESOURCE_EXHAUSTED',
  ),
  RESTORE_TEST_NO_SPACE: defineError(
    'the test needs {needed}, but the disk has only {free} free, of which {reserve} must stay free. Make room, or test on another node with --node',
    'RESOURCE_EXHAUSTED',
  ),
  EXEC_OUTPUT_DOUBTFUL: defineError(
    'the node was too busy to read the output of the command "{name}" in time, so the engine may have dropped its end. Try again',
    'ABORTED',
  ),
};

import { row } from './row.js';

/** Failures of restic on a node, and of the commands that run with it. */
export const resticErrors = {
  RESTIC_IMAGE: row(
    'cannot pull the image of restic: {detail}. Load it on the node, or give the backup target another image',
    'FAILED_PRECONDITION',
  ),
  RESTIC_UNUSABLE: row(
    'the image {image} cannot make backups: {detail}. It needs restic 0.18 or newer, sh, tar and pidof',
    'FAILED_PRECONDITION',
  ),
  RESTIC_FAILED: row('restic {command} failed with {address}: {detail}', 'INTERNAL'),
  RESTIC_KILLED: row(
    'restic {command} was killed. Somebody has stopped its container, or it needs more than {memory} of memory',
    'ABORTED',
  ),
  TARGET_FOLDER_MISSING: row(
    'the node has no folder {address}. Create or mount it on each node that has volumes with backups',
    'FAILED_PRECONDITION',
  ),
  TARGET_UNREACHABLE: row('cannot reach {address}: {detail}', 'UNAVAILABLE'),
  TARGET_SILENT: row(
    '{address} does not answer: {detail}. Check the server and the network to it',
    'DEADLINE_EXCEEDED',
  ),
  TARGET_DENIED: row('{address} refuses access: {detail}. Check the keys and their rights', 'FAILED_PRECONDITION'),
  TARGET_UNTRUSTED: row(
    'cannot verify the server of {address}: {detail}. If you trust it, give the backup target its {proof}',
    'FAILED_PRECONDITION',
  ),
  TARGET_FULL: row('{address} is full: {detail}. Make room there, or keep fewer backups', 'RESOURCE_EXHAUSTED'),
  TARGET_NOT_STORING: row(
    '{address} does not accept writes: {detail}. Check whether it is full, and read the log of its server',
    'UNAVAILABLE',
  ),
  REPOSITORY_MISSING: row(
    'there is no repository at {address}. Check the address, and that its disk is mounted',
    'NOT_FOUND',
  ),
  REPOSITORY_PASSWORD: row(
    'wrong password for {address}. Give the backup target the password with which it was created',
    'FAILED_PRECONDITION',
  ),
  REPOSITORY_LOCKED: row('{address} is locked by {holder}. {advice}', 'FAILED_PRECONDITION'),
  BACKUP_UNREADABLE: row('restic could not read all files, so the backup will not be used: {detail}', 'ABORTED'),
  BACKUP_VOLUME_MISSING: row('the node has no volume {name}, so there is nothing to back up', 'NOT_FOUND'),
  BACKUP_COMMAND_FAILED: row('the command "{role}" {how}', 'ABORTED'),
  BACKUP_NOT_LOADED: row('cannot load the backup: {why}', 'FAILED_PRECONDITION'),
  RESTORE_TEST_QUERY: row('the database was restored, but its "test_query" {how}', 'FAILED_PRECONDITION'),
  RESTORE_TEST_NO_SPACE: row(
    'the test needs {needed}, but the disk has only {free} free, of which {reserve} must stay free. Make room, or test on another node with --node',
    'RESOURCE_EXHAUSTED',
  ),
  EXEC_OUTPUT_DOUBTFUL: row(
    'the node was too busy to read the output of the command "{name}" in time, so the engine may have dropped its end. Try again',
    'ABORTED',
  ),
};

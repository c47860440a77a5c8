import { defineError } from './row.js';

/** Errors about the membership and the stored state of a node. */
export const nodeErrors = {
  NOT_IN_SWARM: defineError('This node is not part of a swarm', 'FAILED_PRECONDITION', { httpStatus: 503 }),
  ALREADY_IN_SWARM: defineError(
    'This node is already part of a swarm. Use "swarm leave" to leave this swarm and join another one.',
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  NOT_A_MANAGER: defineError(
    "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.",
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  NO_MANAGER: defineError(
    'This node is not a swarm manager. Use "swarm init" or "swarm join" to connect this node to swarm and try again.',
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  JOIN_PENDING: defineError(
    'Timeout was reached before node joined. The attempt to join the swarm will continue in the background. Use the "swarm info" command to see the current swarm status of your node; the log of swarmd shows the reason.',
    'DEADLINE_EXCEEDED',
  ),
  MEMBERSHIP_BUSY: defineError(
    '"swarm {what}" is still running on this host: try again when it has finished',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  STATE_DAMAGED: defineError('{path} cannot be read: {detail}', 'INTERNAL'),
  NODE_DAMAGED: defineError(
    'This host belongs to a swarm, but cannot run as a node: {why}. Its containers keep running. If you have a copy of the file, put it back and restart swarmd. {advice}',
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  LOG_MISSING: defineError('the raft log of this manager is missing or empty', 'FAILED_PRECONDITION'),
  LOG_DAMAGED: defineError('{why}. {advice}', 'FAILED_PRECONDITION'),
  STATE_FORMAT: defineError(
    '{path} has format {found}, but this version reads format {known}: install the version that wrote it, or a later one',
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  STATE_IN_USE: defineError(
    '{dir} already holds the state of a node. To start that node, run "swarm restart-daemon"',
    'FAILED_PRECONDITION',
  ),
  ADDRESS_UNCLEAR: defineError(
    'could not choose an IP address to advertise since this system has {detail}; specify one with --advertise-addr',
    'INVALID_ARGUMENT',
  ),
  ADVERTISE_MISSING: defineError(
    'the managers have no address for this node: {detail}. Leave the swarm and join again with --advertise-addr',
    'FAILED_PRECONDITION',
  ),
  ROLE_UNSETTLED: defineError(
    'this node still uses its {old_role} certificate and is waiting for a {new_role} certificate',
    'UNAVAILABLE',
    { retryable: true },
  ),
  MANAGER_DOWN: defineError('The manager on this node is not running: {why}', 'UNAVAILABLE', { retryable: true }),
  DISK_FULL: defineError(
    'the disk is full: free up {megabytes} MB for {folder}. The manager then resumes automatically',
    'RESOURCE_EXHAUSTED',
    { retryable: true },
  ),
  MANAGER_PENDING: defineError(
    'This node has joined the swarm, but is not a manager yet: {why}. It keeps trying: "swarm info" shows its state.',
    'DEADLINE_EXCEEDED',
  ),
  LEAVE_AS_MANAGER: defineError(
    'You are attempting to leave the swarm on a node that is participating as a manager. {outlook} Run "swarm node demote {id}" first, or use `--force` to leave anyway.',
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  LAST_MANAGER: defineError(
    'You are attempting to leave the swarm on a node that is participating as a manager. Removing the last manager erases all current state of the swarm. Use `--force` to ignore this message.',
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  SWARM_LOCKED: defineError(
    'Swarm is encrypted and needs to be unlocked before it can be used. Please use "swarm unlock" to unlock it.',
    'FAILED_PRECONDITION',
    { httpStatus: 503 },
  ),
  SWARM_NOT_LOCKED: defineError('swarm is not locked', 'FAILED_PRECONDITION', { httpStatus: 409 }),
  UNLOCK_KEY_WRONG: defineError('swarm could not be unlocked: invalid key provided', 'PERMISSION_DENIED'),
  UNLOCK_KEY_FORMAT: defineError(
    'invalid unlock key: expected SWMKEY-1-<43 characters>, as "swarm unlock-key" shows it',
    'INVALID_ARGUMENT',
  ),
  RECOVERY_NO_STATE: defineError(
    'this host has no manager state. Run "swarm init --force-new-cluster" on a remaining manager, or "swarm manager restore FILE" to use a backup. For a new swarm, run "swarm init".',
    'FAILED_PRECONDITION',
  ),
  RECOVERY_ON_WORKER: defineError(
    'This node is a worker and has no state of the swarm. Run "swarm init --force-new-cluster" on a remaining manager. If the only manager is lost, run "swarm manager restore" here, with a FILE if this worker keeps no backup.',
    'FAILED_PRECONDITION',
  ),
  MANAGER_ANSWERS: defineError(
    'a manager still answers at {addr}, so nothing was changed: two managers would run each service twice. Use that manager. If it is beyond repair, turn its host off, and run this command again',
    'FAILED_PRECONDITION',
  ),
  WORKER_COPY_MISSING: defineError(
    'this host has no current backup of the managers: {why}. Run this command on a worker of a swarm with one manager, or name a FILE{files}',
    'FAILED_PRECONDITION',
  ),
  RECOVERY_KEY_MISSING: defineError(
    '{path} needs the recovery key. "swarm init" has printed it, or has saved it as ~/.config/swarm/recovery-keys/{cluster} on the machine where it ran. Run this command there with "-H ssh://WORKER", or enter the key here. Without it, restore a file of "swarm manager backup"',
    'INVALID_ARGUMENT',
  ),
  RECOVERY_KEY_FORMAT: defineError(
    'invalid recovery key: expected SWMREC-1-<43 characters>, as "swarm init" or "swarm manager recovery-key" has shown or saved it',
    'INVALID_ARGUMENT',
  ),
  RECOVERY_KEY_WRONG: defineError(
    'this recovery key does not open {path}. Give the latest key of the swarm {cluster}, or the one before if this worker was away when it was rotated',
    'PERMISSION_DENIED',
  ),
  BACKUP_FOREIGN: defineError('{path} is not a backup of a swarm: {detail}', 'INVALID_ARGUMENT'),
  BACKUP_FORMAT: defineError(
    '{path} has backup format {found}, but this version reads format {known}: restore it with the version that made it, or a later one',
    'INVALID_ARGUMENT',
  ),
  BACKUP_DAMAGED: defineError(
    '{path} is damaged or incomplete: its digest is sha256:{found}, expected sha256:{expected}. Nothing was changed.',
    'INVALID_ARGUMENT',
  ),
  BACKUP_SEALED: defineError(
    '{path} is encrypted. To restore it, you need the unlock key that was valid when it was made: type the key when asked, or pass it on standard input.',
    'INVALID_ARGUMENT',
  ),
  BACKUP_KEY_WRONG: defineError(
    'this unlock key does not open {path}: give the key that was valid when the backup was made',
    'PERMISSION_DENIED',
  ),
};

import { defineError } from './row.js';

/**
 * Errors of raft, and of the cluster store (the managers' replicated state). Each has a message with {parameters}, and
 * a gRPC status. A raft "group" is the set of managers that share one log. A cluster gets a new group when it is
 * rebuilt.
 */
export const raftErrors = {
  RAFT_STOPPED: defineError('this manager is stopping', 'UNAVAILABLE', { retryable: true }),
  RAFT_NOT_LEADER: defineError('this manager is not the leader{hint}', 'UNAVAILABLE', { retryable: true }),
  RAFT_ENTRY_TOO_LARGE: defineError(
    'the change is too large: it has {bytes} bytes, and the limit is {limit}',
    'RESOURCE_EXHAUSTED',
  ),
  RAFT_OUTCOME_UNKNOWN: defineError(
    'the managers did not confirm the change in time: it may or may not have been made. Check before you repeat it',
    'ABORTED',
  ),
  RAFT_DISK_FULL: defineError(
    'the disk of the manager is full: the change may or may not have been made. Free up space for {dir}',
    'ABORTED',
  ),
  /** The "history" is a database on a manager's disk with past data, such as the cluster's events. */
  HISTORY_UNAVAILABLE: defineError(
    'the history of this manager in {dir} is unavailable: {detail}. Try again, or ask another manager',
    'UNAVAILABLE',
    { retryable: true },
  ),
  RAFT_NO_QUORUM: defineError(
    'no leader after {seconds} s: a majority of the managers must be reachable',
    'UNAVAILABLE',
    { retryable: true },
  ),
  RAFT_COMMAND_UNKNOWN: defineError(
    'the leader of the managers does not support this change: it probably runs an older version. Upgrade all managers, and try again',
    'FAILED_PRECONDITION',
  ),
  RAFT_MEMBERS_BUSY: defineError('managers cannot be added or removed now: {why}. Try again in a moment', 'ABORTED', {
    retryable: true,
  }),
  RAFT_NO_SUCH_MEMBER: defineError('node {id} is not a manager, or is still becoming one', 'NOT_FOUND'),
  RAFT_TRANSFERRING: defineError('the managers are handing the leadership to {to}', 'UNAVAILABLE', { retryable: true }),
  RAFT_TRANSFER_FAILED: defineError('manager {to} did not become leader in time', 'UNAVAILABLE', { retryable: true }),
  QUORUM_LOST: defineError(
    'The swarm does not have a leader: {answering} of {total} managers answer and {needed} are needed; missing: {missing}. If commands work on another manager, check the network of this one. Otherwise start the missing managers{unlock}, or wait if their hosts are busy. If they are lost for good, run "swarm init --force-new-cluster" on a remaining manager.',
    'UNAVAILABLE',
    { retryable: true },
  ),
  RAFT_LAST_MEMBER: defineError('{id} is the last manager and cannot be removed', 'FAILED_PRECONDITION'),
  RAFT_GROUP_EXISTS: defineError(
    'cannot create a cluster: {dir} already contains the raft log of another cluster',
    'FAILED_PRECONDITION',
  ),
  RAFT_LOG_OLD: defineError(
    'the raft log of this manager has lost entries: it ends at entry {last}, but this manager had confirmed entry {confirmed}. Somebody has probably restored an old copy of the state folder or of the whole machine. This manager will copy the state from the leader once a majority is reachable',
    'FAILED_PRECONDITION',
  ),
  RAFT_GROUP_MISSING: defineError('{dir} has no raft log', 'FAILED_PRECONDITION'),
  RAFT_FOREIGN: defineError('the raft log in {dir} belongs to node {owner}, not to {id}', 'FAILED_PRECONDITION'),
  RAFT_OTHER_GROUP: defineError(
    'node {from} was a manager before the cluster was rebuilt, and is no longer one',
    'PERMISSION_DENIED',
  ),
  RAFT_MISDIRECTED: defineError('a message for node {to} reached node {id}', 'FAILED_PRECONDITION', {
    retryable: true,
  }),
  RAFT_FORGED: defineError(
    'a message claims to be from node {from}, but its certificate is that of {id}',
    'PERMISSION_DENIED',
  ),
  RAFT_MALFORMED: defineError('node {from} sent an invalid message: {detail}', 'INVALID_ARGUMENT'),
  RAFT_STORAGE_IN_USE: defineError(
    'another process uses the raft log in {dir}. If a second swarmd runs on this host, stop it',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  RAFT_STORAGE_FORMAT: defineError(
    'the raft log in {dir} has format {found}, but this version reads {known}: install a newer version',
    'FAILED_PRECONDITION',
  ),
  RAFT_STORAGE_KEY: defineError('the key for the raft log in {dir} is missing: {detail}', 'FAILED_PRECONDITION'),
  RAFT_STORAGE_CORRUPT: defineError('the raft log in {dir} is damaged: {detail}', 'INTERNAL'),
  RAFT_STORAGE_UNUSABLE: defineError('the raft log in {dir} cannot be opened: {detail}', 'FAILED_PRECONDITION', {
    retryable: true,
  }),
  OUT_OF_DATE: defineError(
    'update out of sequence: {kind} {id} was changed in the meantime. It is at version {stored}, and your change is based on version {expected}',
    'ABORTED',
    { retryable: true },
  ),
};

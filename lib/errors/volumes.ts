import { defineError } from './row.js';

/**
 * Errors of operations on the data of volumes. Several nodes may each have a local volume of the same name. These are
 * its "copies". `{kind}` is the kind of an operation, such as a move, a backup or a restore.
 */
export const volumeErrors = {
  VOLUME_AMBIGUOUS: defineError(
    '{count} nodes have separate data in a volume {name}. Name one of them: {refs}',
    'INVALID_ARGUMENT',
  ),
  VOLUME_BUSY: defineError(
    'a {kind} of the volume {name} is under way. Wait for it, or stop it with "swarm volume cancel {name}"',
    'FAILED_PRECONDITION',
  ),
  DATA_IN_TRANSITION: defineError(
    'a {kind} of the {subject} is committing, and cannot be interrupted. Try again in a moment',
    'FAILED_PRECONDITION',
  ),
  VOLUME_IDLE: defineError('no move, backup or restore of the volume {name} is under way', 'FAILED_PRECONDITION'),
  VOLUME_CHANGED: defineError(
    'another copy of the volume {name} became the true copy during this operation',
    'ABORTED',
  ),
  VOLUME_PAUSE_OVER: defineError(
    'the operation on the volume {name} exceeded the maximum pause of {limit}',
    'DEADLINE_EXCEEDED',
  ),
  VOLUME_JOB_RUNS: defineError(
    'the job {job} has used the volume {name} for more than {limit}, and jobs are never stopped',
    'ABORTED',
  ),
  VOLUME_NO_COPY: defineError('{node} has no volume {name}. "swarm volume ls" shows the copies', 'NOT_FOUND'),
  VOLUME_NODE_REMOVED: defineError(
    'the node with the volume {name} was removed. To stop services from waiting for its data, use "swarm volume use --empty {ref}"',
    'FAILED_PRECONDITION',
  ),
  VOLUME_TAKEN: defineError('{node} already has a different volume named {name} (ID {id})', 'FAILED_PRECONDITION'),
  VOLUME_NEEDED: defineError(
    'the volume {name} on {node} {why}. To delete its data anyway, use --force',
    'FAILED_PRECONDITION',
  ),
  VOLUME_UNBOUND: defineError(
    'there is no copy of the volume {name} to choose: each task uses the one on its own node',
    'FAILED_PRECONDITION',
  ),
  VOLUME_MISSING: defineError(
    'the volume {name} had data on this node, but was removed since. "swarm status" says what to do',
    'FAILED_PRECONDITION',
  ),
  VOLUME_EMPTY: defineError(
    'the volume {name} on {node} is empty. Put its data there first, or start without data with "swarm volume use --empty {ref}"',
    'FAILED_PRECONDITION',
  ),
  VOLUME_DIFFERS: defineError(
    'the volume {name} has {present} on this node, but the service asks for {wanted}. {remedy}',
    'FAILED_PRECONDITION',
  ),
  VOLUME_HIDES_IMAGE: defineError(
    '{image} is another image now, and the anonymous volume at {target} would hide its files. That volume also has data, so mount a named volume at the folder with the data, or give the new image another tag',
    'FAILED_PRECONDITION',
  ),
  SQLITE_LOG_UNRECOVERED: defineError(
    'the SQLite file {path} can be used once the node has written the log of an ended task into it: {why}',
    'UNAVAILABLE',
    { retryable: true },
  ),
  NODE_CALL_BROKEN: defineError('the connection to {node} broke: {detail}', 'UNAVAILABLE', { retryable: true }),
};

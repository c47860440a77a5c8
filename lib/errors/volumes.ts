import { row } from './row.js';

/** Refusals and failures of work on the data of volumes. */
export const volumes = {
  VOLUME_AMBIGUOUS: row(
    '{count} nodes have separate data in a volume {name}. Name one of them: {refs}',
    'INVALID_ARGUMENT',
  ),
  VOLUME_BUSY: row(
    'a {kind} of the volume {name} is under way. Wait for it, or stop it with "swarm volume cancel {name}"',
    'FAILED_PRECONDITION',
  ),
  DATA_IN_TRANSITION: row(
    'a {kind} is putting the data of the {subject} in place, which must not end halfway. Try again in a moment',
    'FAILED_PRECONDITION',
  ),
  VOLUME_IDLE: row('no move, backup or restore of the volume {name} is under way', 'FAILED_PRECONDITION'),
  VOLUME_CHANGED: row('another copy of the volume {name} has become the true one meanwhile', 'ABORTED'),
  VOLUME_PAUSE_OVER: row(
    'the tasks of the volume {name} may be stopped for {limit}, and that was too short',
    'DEADLINE_EXCEEDED',
  ),
  VOLUME_JOB_RUNS: row(
    'the job {job} has used the volume {name} for more than {limit}, and jobs are never stopped',
    'ABORTED',
  ),
  VOLUME_NO_COPY: row('{node} has no volume {name}. "swarm volume ls" shows the copies', 'NOT_FOUND'),
  VOLUME_TAKEN: row('{node} has separate data in a volume {name}, as {id}', 'FAILED_PRECONDITION'),
  VOLUME_NEEDED: row(
    'the volume {name} on {node} {why}. To delete its data anyway, use --force',
    'FAILED_PRECONDITION',
  ),
  VOLUME_UNBOUND: row(
    'no task is bound to one copy of the volume {name}, so there is none to choose: each uses what its node has',
    'FAILED_PRECONDITION',
  ),
  VOLUME_MISSING: row(
    'the volume {name} had data on this node, but was removed since. "swarm status" says what to do',
    'FAILED_PRECONDITION',
  ),
  VOLUME_EMPTY: row(
    'the volume {name} on {node} is empty. Put its data there first, or start without it by "swarm volume use --empty {ref}"',
    'FAILED_PRECONDITION',
  ),
  VOLUME_DIFFERS: row(
    'the volume {name} has {present} on this node, but the service asks for {wanted}. {remedy}',
    'FAILED_PRECONDITION',
  ),
  NODE_CALL_BROKEN: row('the connection to {node} broke: {detail}', 'UNAVAILABLE', true),
};

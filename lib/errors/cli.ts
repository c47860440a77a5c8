import { row } from './row.js';

/** Errors of the `swarm` command and its stack files. */
export const cliErrors = {
  // stackfiles/
  FILE_UNREADABLE: row('cannot read {path}: {detail}', 'NOT_FOUND'),
  STACK_FILE_INVALID: row('{problems}', 'INVALID_ARGUMENT'),
  SECRET_NOT_FOUND: row('secret not found: {name}', 'NOT_FOUND'),
  CONFIG_NOT_FOUND: row('config not found: {name}', 'NOT_FOUND'),
  NO_HISTORY: row('stack {stack} has no history: {why}', 'FAILED_PRECONDITION'),
  STACK_REVISION_NOT_FOUND: row('stack {stack} has no revision {number}. Available revisions: {kept}', 'NOT_FOUND'),
  NO_EARLIER_REVISION: row(
    'stack {stack} has no earlier revision that succeeded: see "swarm stack history {stack}"',
    'FAILED_PRECONDITION',
  ),
  EARLIER_REVISION_FAILED: row(
    'stack {stack} has no good revision to return to: revision {number} has failed. To return to it anyway, use "swarm stack rollback {stack} {number}"',
    'FAILED_PRECONDITION',
  ),
  REVISION_EMPTY: row(
    'stack {stack} had no services in revision {number}: to remove it, run "swarm stack rm {stack}"',
    'FAILED_PRECONDITION',
  ),
  STACK_REPLACED: row(
    'stack {stack} was removed and deployed again, and has no earlier revision since. To replace it with the removed one, use "swarm stack rollback {stack} {number}"',
    'FAILED_PRECONDITION',
  ),
  STACK_NOT_REMOVED: row(
    'stack {stack} still has services, so it was not purged: run the command again',
    'FAILED_PRECONDITION',
  ),
  REVISION_UNRESTORABLE: row(
    'stack {stack} cannot return to revision {number}, and nothing was changed. Choose another revision, or deploy its stack files:{reasons}',
    'FAILED_PRECONDITION',
  ),
  STACK_NAME_TAKEN: row(
    '{kind} {name} belongs to stack {owner}: choose another name, or use it with "external: true"',
    'ALREADY_EXISTS',
  ),
  PORTS_SWAPPED: row(
    'services {names} exchange published ports, which one deploy cannot do: first deploy one of them without the port, then with the new one',
    'INVALID_ARGUMENT',
  ),
  // cli
  NO_CONTAINER: row('{ref} has no running task: "swarm service ps {ref}" shows why', 'FAILED_PRECONDITION'),
  TAR_FAILED: row('tar failed: {detail}', 'FAILED_PRECONDITION'),
  DOCKER_MISSING: row(
    'cannot run the docker command on this machine: {detail}. Install Docker, or Docker Desktop',
    'FAILED_PRECONDITION',
  ),
  DOCKER_UNREACHABLE: row('the docker command cannot reach its engine: {said}', 'FAILED_PRECONDITION'),
  BUILD_FAILED: row('the build of {service} for {platform} has failed, so nothing was deployed', 'FAILED_PRECONDITION'),
  BUILD_WRONG_PLATFORM: row(
    'the build of {service} has made an image for {made}, but the nodes need {wanted}. Install the plugin buildx of the docker command, and use base images for that platform',
    'FAILED_PRECONDITION',
  ),
  IMAGE_NOT_SENT: row('no node received the image {image}, so nothing was deployed: {why}', 'FAILED_PRECONDITION'),
  UPLOAD_BROKEN: row(
    'the upload was interrupted after {kept} of {all}: {why}. Run the command again: the cluster keeps finished layers',
    'UNAVAILABLE',
  ),
  NO_TIMELINE: row(
    'swarmd on this host is too old to have a timeline: upgrade swarm-ts on all managers, and run "swarm restart-daemon" on each. Until then, "swarm events" shows the last changes',
    'UNIMPLEMENTED',
  ),
  NO_KEPT_LOGS: row(
    'this manager is too old for {what}: upgrade swarm-ts on all nodes with "swarm upgrade"',
    'UNIMPLEMENTED',
  ),
  NODE_TOO_OLD: row('{node} runs an older version of swarm-ts: update it', 'UNIMPLEMENTED'),
  NODE_LOST: row('{why}: when "swarm node ls" shows {node} as Ready, run this command again', 'UNAVAILABLE'),
  DAEMON_LOST: row('swarmd has exited: when "swarm node ls" works again, run this command again', 'UNAVAILABLE'),
  COPY_FAILED: row('{why}. {left}', 'ABORTED'),
  CONNECTION_LOST: row('the connection to {task} on {node} broke: {what}', 'UNAVAILABLE'),
  NO_ANSWER: row('no answer from swarmd at {addr}: {why}', 'UNAVAILABLE', true),
  OUTCOME_UNKNOWN: row('the change may or may not have been made: {why}. Run "{command}" to find out', 'ABORTED'),
  ROLE_PENDING: row(
    'node {ref} is not a {role} yet, and keeps trying: "swarm info" on it shows the reason',
    'DEADLINE_EXCEEDED',
  ),
  ROLE_AWAITS_NODE: row('node {ref} is {state}: it becomes a {role} when it is back', 'DEADLINE_EXCEEDED'),
  DRAIN_BLOCKED: row('the drain of node {ref} cannot finish: {reasons}. {advice}', 'FAILED_PRECONDITION'),
  DRAIN_ENDED: row('stopped waiting for node {ref}: {why}, with {left} tasks left on it', 'FAILED_PRECONDITION'),
  FILE_UNWRITABLE: row('cannot write {path}: {detail}', 'FAILED_PRECONDITION'),
  FLAG_ALONE: row('{flag} requires {other}', 'INVALID_ARGUMENT'),
  FLAG_OUT_OF_PLACE: row('{flag} cannot be used with {other}: {instead}', 'INVALID_ARGUMENT'),
  USAGE: row('{why}', 'INVALID_ARGUMENT'),
  REGISTRY_CREDENTIALS: row('cannot read credentials for {server} from {path}: {detail}', 'FAILED_PRECONDITION'),
  HOST_UNFIT: row('this host cannot be a node: {why}. Run `swarm check` for details', 'FAILED_PRECONDITION'),
  NO_SERVICE: row(
    'swarm-ts did not install a service for swarmd at {host}, or start it in the background as this user: restart your own service, or start swarmd yourself with its usual flags',
    'FAILED_PRECONDITION',
  ),
  ROOT_NEEDED: row('only root can start swarmd: run this command with sudo ({why})', 'FAILED_PRECONDITION'),
  DAEMON_FAILED: row('swarmd did not start: {why}. Last lines of {log}:{lines}', 'FAILED_PRECONDITION'),
};

import { defineError } from './row.js';

/**
 * Errors of the `swarm` command and its stack files. The timeline is the cluster's event history, and "kept logs" are
 * the log lines that nodes store on disk. Each error has a message, whose {placeholders} are filled in when it is
 * thrown, and a gRPC status.
 */
export const cliErrors = {
  // Errors about stack files and the revisions of stacks.
  FILE_UNREADABLE: defineError('cannot read {path}: {detail}', 'NOT_FOUND'),
  FILE_ENCRYPTED: defineError('service {service} mounts a file that it cannot read: {why}', 'INVALID_ARGUMENT'),
  STACK_FILE_INVALID: defineError('{problems}', 'INVALID_ARGUMENT'),
  SECRET_NOT_FOUND: defineError('secret not found: {name}', 'NOT_FOUND'),
  CONFIG_NOT_FOUND: defineError('config not found: {name}', 'NOT_FOUND'),
  NO_HISTORY: defineError(
    'stack {stack} has no history: it begins with the next "swarm stack deploy" that changes something',
    'FAILED_PRECONDITION',
  ),
  STACK_REVISION_NOT_FOUND: defineError(
    'stack {stack} has no revision {number}. Available revisions: {kept}',
    'NOT_FOUND',
  ),
  NO_EARLIER_REVISION: defineError(
    'stack {stack} has no earlier revision that {condition}: see "swarm stack history {stack}"',
    'FAILED_PRECONDITION',
  ),
  EARLIER_REVISION_FAILED: defineError(
    'stack {stack} has no good revision to return to: revision {number} has failed. To return to it anyway, use "swarm stack rollback {stack} {number}"',
    'FAILED_PRECONDITION',
  ),
  REVISION_EMPTY: defineError(
    'stack {stack} had no services in revision {number}: to remove it, run "swarm stack rm {stack}"',
    'FAILED_PRECONDITION',
  ),
  STACK_REPLACED: defineError(
    'stack {stack} was removed and deployed again, and has no earlier revision since. To replace it with the removed one, use "swarm stack rollback {stack} {number}"',
    'FAILED_PRECONDITION',
  ),
  STACK_NOT_REMOVED: defineError(
    'stack {stack} still has services, so it was not purged: run the command again',
    'FAILED_PRECONDITION',
  ),
  REVISION_UNRESTORABLE: defineError(
    'stack {stack} cannot return to revision {number}, and nothing was changed. Choose another revision, or deploy its stack files:{reasons}',
    'FAILED_PRECONDITION',
  ),
  STACK_NAME_TAKEN: defineError(
    '{kind} {name} belongs to stack {owner}: choose another name, or use it with "external: true"',
    'ALREADY_EXISTS',
  ),
  PORTS_SWAPPED: defineError(
    'services {names} exchange published ports, which one deploy cannot do: first deploy one of them without the port, then with the new one',
    'INVALID_ARGUMENT',
  ),
  // Errors of the other commands.
  NO_CONTAINER: defineError('{ref} has no running task: "swarm service ps {ref}" shows why', 'FAILED_PRECONDITION'),
  TAR_FAILED: defineError('tar failed: {detail}', 'FAILED_PRECONDITION'),
  DOCKER_MISSING: defineError(
    'cannot run the docker command on this machine: {detail}. Install Docker, or Docker Desktop',
    'FAILED_PRECONDITION',
  ),
  DOCKER_UNREACHABLE: defineError('the docker command cannot reach its engine: {said}', 'FAILED_PRECONDITION'),
  BUILD_FAILED: defineError(
    'the build of {service} for {platform} has failed, so nothing was deployed',
    'FAILED_PRECONDITION',
  ),
  BUILD_CYCLE: defineError(
    "the builds start from each other's images, so none can be first: {service} needs {others}",
    'FAILED_PRECONDITION',
  ),
  BASE_IMAGE_NOT_PULLED: defineError(
    'cannot pull the base image {image}, so nothing was deployed',
    'FAILED_PRECONDITION',
  ),
  BUILD_NEEDS_BUILDKIT: defineError(
    'the build of {service} needs BuildKit for {need}, so nothing was deployed. Install the plugin buildx of the docker command (for a followed branch, on every manager), and do not set DOCKER_BUILDKIT=0',
    'FAILED_PRECONDITION',
  ),
  BUILD_WRONG_PLATFORM: defineError(
    'the build of {service} has made an image for {made}, but the nodes need {wanted}. Install the plugin buildx of the docker command, and use base images for that platform',
    'FAILED_PRECONDITION',
  ),
  IMAGE_NOT_SENT: defineError(
    'no node received the image {image}, so nothing was deployed: {why}',
    'FAILED_PRECONDITION',
  ),
  UPLOAD_BROKEN: defineError(
    'the upload was interrupted after {kept} of {all}: {why}. Run the command again: the cluster keeps finished layers',
    'UNAVAILABLE',
  ),
  NODE_LOST: defineError('{why}: when "swarm node ls" shows {node} as Ready, run this command again', 'UNAVAILABLE'),
  DAEMON_LOST: defineError(
    'swarmd has exited: when "swarm node ls" works again, run this command again',
    'UNAVAILABLE',
  ),
  COPY_FAILED: defineError('{why}. {left}', 'ABORTED'),
  CONNECTION_LOST: defineError('the connection to {task} on {node} broke: {what}', 'UNAVAILABLE'),
  NO_ANSWER: defineError('no answer from swarmd at {addr}: {why}', 'UNAVAILABLE', { retryable: true }),
  OUTCOME_UNKNOWN: defineError(
    'the change may or may not have been made: {why}. Run "{command}" to find out',
    'ABORTED',
  ),
  ROLE_PENDING: defineError(
    'node {ref} is not a {role} yet, and keeps trying: "swarm info" on it shows the reason',
    'DEADLINE_EXCEEDED',
  ),
  ROLE_AWAITS_NODE: defineError('node {ref} is {state}: it becomes a {role} when it is back', 'DEADLINE_EXCEEDED'),
  DRAIN_BLOCKED: defineError('the drain of node {ref} cannot finish: {reasons}. {advice}', 'FAILED_PRECONDITION'),
  DRAIN_ENDED: defineError(
    'stopped waiting for node {ref}: {why}, with {left} tasks left on it',
    'FAILED_PRECONDITION',
  ),
  EXPORT_OVERWRITES: defineError(
    'nothing was written, since {folder} already has other content at {paths}. Choose a new folder',
    'ALREADY_EXISTS',
  ),
  FILE_UNWRITABLE: defineError('cannot write {path}: {detail}', 'FAILED_PRECONDITION'),
  FLAG_ALONE: defineError('{flag} requires {other}', 'INVALID_ARGUMENT'),
  FLAG_OUT_OF_PLACE: defineError('{flag} cannot be used with {other}: {instead}', 'INVALID_ARGUMENT'),
  USAGE: defineError('{why}', 'INVALID_ARGUMENT'),
  REGISTRY_CREDENTIALS: defineError(
    'cannot read credentials for {server} from {path}: {detail}',
    'FAILED_PRECONDITION',
  ),
  HOST_UNFIT: defineError('this host cannot be a node: {why}. Run `swarm check` for details', 'FAILED_PRECONDITION'),
  NO_SERVICE: defineError(
    'swarm-ts did not install a service for swarmd at {host}, or start it in the background as this user: restart your own service, or start swarmd yourself with its usual flags',
    'FAILED_PRECONDITION',
  ),
  ROOT_NEEDED: defineError('only root can start swarmd: run this command with sudo ({why})', 'FAILED_PRECONDITION'),
  DAEMON_FAILED: defineError('swarmd did not start: {why}. Last lines of {log}:{lines}', 'FAILED_PRECONDITION'),
};

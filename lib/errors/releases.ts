import { defineError } from './row.js';

/**
 * Errors of deploys, of revisions, of canaries, of `swarm run` (which runs a one-off command with a service's settings;
 * the RUN_ codes), and of the variables that the cluster stores for a stack. A "sealed" variable is one whose value
 * only tasks get. `x-backup` is the key in a stack file that configures backups, including their method (how they are
 * taken).
 */
export const releaseErrors = {
  DEPLOY_OVERTAKEN: defineError(
    'another deploy of stack {stack} came first: revision {number}{by}. This deploy changed no service. See that revision with "swarm stack history {stack}", and run the command again to deploy over it',
    'ABORTED',
  ),
  DEPLOY_FAILED: defineError('{what} has failed: {why}', 'FAILED_PRECONDITION'),
  DEPLOY_SUPERSEDED: defineError('{what} was {how}', 'ABORTED'),
  VOLUME_HAS_SERVER: defineError('{conflict}', 'FAILED_PRECONDITION'),
  ASSIGNMENT_REFUSED: defineError('task {task} cannot start on node {node}: {why}', 'FAILED_PRECONDITION'),
  DIRECTORY_IN_USE: defineError(
    '{directory} is in use by the container {container}, which is not a task of this node. Two servers would corrupt the files. To start this task, stop that container',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  DIRECTORY_LINKED: defineError(
    '{directory} is the same as {other} through a symbolic link, and {service} uses that. Two servers would corrupt the files. For separate data, give one of them another folder, or a volume. A new label swarm.multi-writer, or its key, applies after "swarm service update --force"',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  WRITE_RECORD_UNSTORED: defineError(
    'the task starts once the node has recorded which directories it writes to: {why}',
    'UNAVAILABLE',
    { retryable: true },
  ),
  NETWORK_NOT_INTERNAL: defineError(
    'network {name} exists without "internal: true", and cannot be changed, so its tasks could still call out. Give it another name in the stack file, or remove the key',
    'FAILED_PRECONDITION',
  ),
  ROLLBACK_NEEDS_CONSENT: defineError(
    '{changes}. To go back without the later writes, use "{command} {stack} {revision}"',
    'FAILED_PRECONDITION',
  ),
  VARIABLE_UNSET: defineError(
    'stack {stack} would lose values that it currently uses, so nothing was changed. Set the variables, or keep them in the cluster with "swarm stack env import {stack}". To empty a variable, set it to "". The values:{losses}',
    'FAILED_PRECONDITION',
  ),
  VARIABLE_DIFFERS: defineError(
    'stack {stack} already has a different value for {names}, on which its data may depend. Nothing was stored. {remedy}',
    'FAILED_PRECONDITION',
  ),
  VARIABLES_TOO_LARGE: defineError(
    'stored variables expand to more than {limit} characters in one setting',
    'INVALID_ARGUMENT',
  ),
  FILES_NOT_STORED: defineError(
    'the files of {what} are not stored. They are missing if they are too large, if the deploy has sent none, or if a restored backup set had none. "swarm stack history {stack}" lists other revisions',
    'NOT_FOUND',
  ),
  EDIT_NOT_RECORDED: defineError(
    'it is not known how the files of {what} differ from a checkout, so there is no patch. To get the files, use --output',
    'FAILED_PRECONDITION',
  ),
  VARIABLE_CONFLICT: defineError(
    'the shell environment conflicts with stored variables of stack {stack}. {remedy}. The variables:{values}',
    'FAILED_PRECONDITION',
  ),
  VARIABLE_SEALED: defineError(
    '{reason}, so the swarm cannot tell that {service} has its database in volume {volume}, and would not archive its WAL. Nothing was changed. {remedy}. Or choose a method in an x-backup of the volume',
    'FAILED_PRECONDITION',
  ),
  VARIABLE_IN_USE: defineError(
    'service {service} needs the stored variable {name}. Deploy a stack file without it first, or give it another value',
    'FAILED_PRECONDITION',
  ),
  STACK_TOO_LARGE: defineError(
    'stack {stack} is too large for a revision: its services take {bytes} bytes, and the limit is {limit}. Split it into several stacks',
    'RESOURCE_EXHAUSTED',
  ),
  REHEARSAL_IMPOSSIBLE: defineError('cannot rehearse: {why}', 'FAILED_PRECONDITION'),
  DEPLOY_NEEDS_REVISION: defineError(
    'cannot use {what}, since this deploy cannot be stored as a revision: {why}',
    'FAILED_PRECONDITION',
  ),
  RUN_CLOSED: defineError('running a command for service {name} is not allowed: {why}', 'PERMISSION_DENIED'),
  RUN_WITHOUT_DATA: defineError(
    'cannot run a command with the data of service {name}: {why}. Use "--volumes none" to run it without',
    'FAILED_PRECONDITION',
  ),
  RUN_WITHOUT_NETWORK: defineError(
    'cannot run a command in the network of service {name}: it shares the network of {owner}, which has no running task there. See "swarm service ps {owner}"',
    'FAILED_PRECONDITION',
  ),
  RUN_FAILED: defineError('the command {what}: {why}', 'ABORTED'),
  NO_CANARIES: defineError('{what} has no canaries that wait for a promotion', 'FAILED_PRECONDITION'),
  CANARIES_NOT_UP: defineError(
    'not all canaries of service {name} are serving. Use "swarm service ps {name}" to see why, and promote them when they are',
    'FAILED_PRECONDITION',
  ),
  OTHER_CANARIES: defineError(
    'the canaries of service {name} do not run {meant}. Use "swarm service history {name}" to see what they run',
    'FAILED_PRECONDITION',
  ),
};

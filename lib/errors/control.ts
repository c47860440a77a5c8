import { defineError } from './row.js';

/**
 * Errors that reject requests about services, nodes, networks, secrets and configs. Each has a message with
 * {parameters}, and a gRPC status.
 */
export const controlErrors = {
  NOT_FOUND: defineError('{kind} {ref} not found', 'NOT_FOUND'),
  // Has HTTP status 500, because clients of the Docker API would interpret a 404 as a missing service.
  NETWORK_UNKNOWN: defineError('network {ref} not found', 'NOT_FOUND', { httpStatus: 500 }),
  // In this error and the next, a removed network still occupies its name: here while its tasks stop, and in
  // NETWORK_HELD while a node that is down may still run them. Both messages begin like Docker's, because scripts match
  // that text.
  NETWORK_GOING: defineError(
    'network with name {name} already exists: it was removed, and disappears when its last tasks have ended ({tasks})',
    'ALREADY_EXISTS',
    { retryable: true },
  ),
  NETWORK_HELD: defineError(
    'network with name {name} already exists: it was removed, but a lost node may still run tasks in it ({tasks}). Start the node, or remove it with "swarm node rm {nodes}", and try again',
    'ALREADY_EXISTS',
  ),
  NO_TASKS: defineError('service {name} has no tasks: {why}', 'NOT_FOUND'),
  AMBIGUOUS: defineError('{kind} {ref} is ambiguous ({count} matches found)', 'INVALID_ARGUMENT'),
  NAME_CONFLICT: defineError('name conflicts with an existing object: {kind} {name} already exists', 'ALREADY_EXISTS'),
  IN_USE: defineError("{kind} '{name}' is in use by the following {users}", 'INVALID_ARGUMENT'),
  INGRESS_EXISTS: defineError('ingress network ({id}) is already present', 'ALREADY_EXISTS'),
  INGRESS_MISSING: defineError(
    'service needs ingress network, but no ingress network is present',
    'FAILED_PRECONDITION',
  ),
  INGRESS_IN_USE: defineError(
    'ingress network cannot be removed because service {service} depends on it',
    'FAILED_PRECONDITION',
  ),
  CANNOT_GROW: defineError(
    'network {name} cannot grow: only the ingress network can. Create a network with a larger --subnet, and move the services there',
    'INVALID_ARGUMENT',
  ),
  NO_SUBNET_LEFT: defineError(
    'the ingress network cannot grow, because no subnet of {pools} is free: give one with --subnet',
    'FAILED_PRECONDITION',
  ),
  PORT_IN_USE: defineError("port '{port}' is already in use by service '{name}' ({id}) as {how}", 'INVALID_ARGUMENT'),
  HOST_PORT_IN_USE: defineError(
    '{conflicts}. A program of a host keeps its port. Stop it or move it, or publish another port',
    'FAILED_PRECONDITION',
  ),
  PORT_RESERVED: defineError(
    "port '{port}' cannot be published in ingress mode: the cluster uses it for {use}",
    'INVALID_ARGUMENT',
  ),
  LABELS_ONLY: defineError(
    'only updates to Labels are allowed: the {part} of {kind} {name} cannot be changed',
    'INVALID_ARGUMENT',
  ),
  INVALID_SPEC: defineError('{problem}', 'INVALID_ARGUMENT'),
  INVALID_FIELD: defineError('invalid {field} "{value}": {expected}', 'INVALID_ARGUMENT'),
  MISSING_FIELD: defineError('{field} must be given: {expected}', 'INVALID_ARGUMENT'),
  INVALID_FILTER: defineError("invalid filter '{filter}': use one of {known}", 'INVALID_ARGUMENT'),
  INVALID_FILTER_VALUE: defineError("Invalid {key} filter: '{value}'", 'INVALID_ARGUMENT'),
  NO_PREVIOUS_SPEC: defineError('service {name} does not have a previous spec', 'FAILED_PRECONDITION'),
  SERVICE_REVISION_UNKNOWN: defineError(
    'service {name} has no revision {number}. "swarm service history {name}" lists the available revisions',
    'NOT_FOUND',
  ),
  SERVICE_REVISION_UNUSABLE: defineError(
    'service {name} cannot return to revision {number}, and was not changed: {why}',
    'FAILED_PRECONDITION',
  ),
  MODE_CHANGE: defineError(
    'service mode change is not allowed: service {name} is {mode}. Keep that mode, or first run "swarm service rm {name}"',
    'INVALID_ARGUMENT',
    {
      httpStatus: 501,
    },
  ),
  NOT_REPLICATED: defineError('{name}: rebalance can only be used with replicated mode', 'INVALID_ARGUMENT'),
  NODE_HAS_DATA: defineError('{why}', 'FAILED_PRECONDITION'),
  NODE_REMOVAL_UNCONFIRMED: defineError(
    'node {node} was not removed. To remove it without a prompt, use --yes',
    'FAILED_PRECONDITION',
  ),
  NODE_NOT_DOWN: defineError("node {id} is not down and can't be removed", 'FAILED_PRECONDITION'),
  NODE_IS_MANAGER: defineError(
    'node {id} is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal',
    'FAILED_PRECONDITION',
  ),
  QUORUM_AT_RISK: defineError(
    '{unreachable} of {total} managers are unreachable. Without {id}, {left} would answer and {needed} are needed, so the swarm would have no leader. {remedy}',
    'FAILED_PRECONDITION',
  ),
  MANAGER_LAST: defineError(
    'attempting to {what} the last manager of the swarm: this is not possible',
    'FAILED_PRECONDITION',
  ),
  WATCH_RENEWED: defineError('the stream of changes was interrupted: {why}. Open it again', 'UNAVAILABLE', {
    retryable: true,
  }),
  LOG_WITHHELD: defineError(
    "the container's log may quote stored variables, which its node cannot redact until a manager has sent them. Try again when the node is ready",
    'UNAVAILABLE',
  ),
  LOG_REMOVED: defineError(
    'reading logs failed: its container was removed, together with its log',
    'FAILED_PRECONDITION',
  ),
};

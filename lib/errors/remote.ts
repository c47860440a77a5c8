import { defineError } from './row.js';

/**
 * Errors of the `swarm` command when it reaches another host over ssh or TLS, and errors about its saved contexts.
 * `{said}` is the reason, usually what ssh has printed.
 */
export const remoteErrors = {
  SSH_MISSING: defineError(
    'cannot reach {host}: this machine has no ssh command. Install OpenSSH',
    'FAILED_PRECONDITION',
  ),
  SSH_FAILED: defineError('cannot log in to {host}: {said}\nMake sure that "{command}" works', 'UNAVAILABLE'),
  SSH_NO_SHELL: defineError(
    '{host} accepts the login, but runs no command: {said}\nUse an account with a shell, and a key without a forced command',
    'FAILED_PRECONDITION',
  ),
  SSH_BROKEN: defineError('the connection to {host} broke: {said}', 'UNAVAILABLE', { retryable: true }),
  SSH_NO_NODE: defineError(
    '{host} has neither swarm-ts nor Node.js in the PATH of commands that ssh runs. "swarm init" and "swarm node add" install both',
    'FAILED_PRECONDITION',
  ),
  NOT_INSTALLED_THERE: defineError(
    '{host} has no swarm command in the PATH of commands that ssh runs. Install swarm-ts there',
    'FAILED_PRECONDITION',
  ),
  NOT_STARTED_THERE: defineError('swarmd did not start on {host}: the lines above tell why', 'FAILED_PRECONDITION'),
  HOST_NOT_ONE: defineError(
    '"swarm {command}" acts on one host, but {source} names several: {hosts}. Name the one that you mean: swarm -H ssh://USER@HOST {command}',
    'INVALID_ARGUMENT',
  ),
  HOST_NEEDS_SSH: defineError(
    '"swarm {command}" acts on a host, but {source} names only the API at {addr}. Run it on that host, or use ssh: swarm -H ssh://USER@HOST {command}',
    'INVALID_ARGUMENT',
  ),
  HOST_NOT_HERE: defineError(
    '"swarm {command}" works only on the host where it runs, but {source} names {addr}. Run it there: {instead}',
    'INVALID_ARGUMENT',
  ),
  CREDENTIALS_MISSING: defineError(
    'an address with tcp:// needs credentials: set $SWARM_CREDENTIALS to what "swarm access add" prints, or keep them with "swarm context create --credentials"',
    'UNAUTHENTICATED',
  ),
  CREDENTIALS_NO_HOST: defineError(
    'the credentials in {source} contain no manager address: {how}, such as tcp://10.0.0.1:2376. Managers answer there if swarmd runs with --api',
    'INVALID_ARGUMENT',
  ),
  CONTEXT_NOT_FOUND: defineError(
    'context {name} not found: "swarm context ls" lists them, and "swarm context use default" returns to this host',
    'NOT_FOUND',
  ),
  CONTEXT_EXISTS: defineError(
    'context {name} already exists: choose another name, or use "swarm context update"',
    'ALREADY_EXISTS',
  ),
  CONTEXT_BUILT_IN: defineError(
    'context {name} is the daemon on this host, and cannot be changed or removed',
    'INVALID_ARGUMENT',
  ),
};

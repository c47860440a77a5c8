import { row } from './row.js';

/** Errors of the `swarm` command about other hosts. */
export const remote = {
  SSH_MISSING: row('cannot reach {host}: this machine has no ssh command. Install OpenSSH', 'FAILED_PRECONDITION'),
  SSH_FAILED: row('cannot log in to {host}: {said}\nMake sure that "{command}" works', 'UNAVAILABLE'),
  SSH_NO_SHELL: row(
    '{host} accepts the login, but runs no command: {said}\nUse an account with a shell, and a key without a forced command',
    'FAILED_PRECONDITION',
  ),
  SSH_BROKEN: row('the connection to {host} broke: {said}', 'UNAVAILABLE', true),
  SSH_NO_NODE: row(
    '{host} has no Node.js in the PATH of commands that ssh runs. Install it, or link it into /usr/local/bin',
    'FAILED_PRECONDITION',
  ),
};

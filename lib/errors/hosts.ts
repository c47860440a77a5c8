import { defineError } from './row.js';

/**
 * Errors of the commands that install swarm-ts on hosts, upgrade it, and reboot hosts. In the messages, `{lines}` is a
 * list of details on further lines, `{left}` says what state the stopped command has left, and `{said}` is the output
 * of sudo.
 */
export const hostErrors = {
  PACKAGE_INVALID: defineError('{what} is not a valid swarm-ts package: {why}', 'INVALID_ARGUMENT'),
  PACKAGE_MISSING: defineError(
    'the swarm runs {build}, and no manager could send it. Name its package with --package FILE.{lines}',
    'FAILED_PRECONDITION',
  ),
  NOT_BUNDLED: defineError(
    'this swarm command is not part of a package, so it cannot install one: run "npm run bundle", and use dist/bundle/cli/main.js',
    'FAILED_PRECONDITION',
  ),
  HOST_LACKS: defineError('{host} cannot be a node yet. Nothing was changed.{lines}', 'FAILED_PRECONDITION'),
  NOT_PREPARED: defineError(
    'not every host could be prepared. Fix the cause, and run this command again to continue.{lines}',
    'FAILED_PRECONDITION',
  ),
  NO_RUNTIME: defineError('{host} has no Node.js that is new enough, and {why}', 'FAILED_PRECONDITION'),
  NODEJS_UNUSABLE: defineError(
    'cannot get Node.js from {from}: {why}. $SWARM_NODEJS may name a mirror of nodejs.org/dist, an archive from there, or a folder with such archives',
    'FAILED_PRECONDITION',
  ),
  HOST_TAKEN: defineError(
    '{host} {why}. Nothing was changed. To add it as a new node, run "swarm leave" there first',
    'FAILED_PRECONDITION',
  ),
  SUDO_NEEDED: defineError(
    'on {host}, this needs root, or a user who may use sudo without a password ({said})',
    'PERMISSION_DENIED',
  ),
  INSTALLER_FAILED: defineError('on {host}: {why}', 'FAILED_PRECONDITION'),
  NODE_NOT_READY: defineError(
    '{host} has joined, but is not ready: {why}. "swarm check" on it shows more. Run this command again to keep waiting',
    'DEADLINE_EXCEEDED',
  ),
  REBOOT_REFUSED: defineError('the reboots cannot begin. Nothing was changed.{lines}', 'FAILED_PRECONDITION'),
  REBOOT_STOPPED: defineError('the reboots have stopped at {node}: {why}\n{left}', 'ABORTED'),
  REBOOT_UNDER_WAY: defineError(
    'one host reboots at a time, and {node} {how}. To finish that, run "swarm node reboot {ref}"',
    'FAILED_PRECONDITION',
  ),
  UPGRADE_REFUSED: defineError('the upgrade cannot begin. Nothing was changed.{lines}', 'FAILED_PRECONDITION'),
  UPGRADE_STOPPED: defineError('the upgrade has stopped at {node}: {why}\n{left}', 'ABORTED'),
};

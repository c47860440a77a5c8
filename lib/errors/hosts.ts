import { row } from './row.js';

/** Errors of the commands that install swarm-ts on hosts. */
export const hostErrors = {
  PACKAGE_INVALID: row('{what} is not a valid swarm-ts package: {why}', 'INVALID_ARGUMENT'),
  PACKAGE_MISSING: row(
    'the swarm runs {build}, and no manager could send it. Name its package with --package FILE.{lines}',
    'FAILED_PRECONDITION',
  ),
  NOT_BUNDLED: row(
    'this swarm command is not part of a package, so it cannot install one: run "npm run bundle", and use dist/bundle/cli/main.js',
    'FAILED_PRECONDITION',
  ),
  HOST_LACKS: row('{host} cannot be a node yet. Nothing was changed.{lines}', 'FAILED_PRECONDITION'),
  NOT_PREPARED: row(
    'not every host could be prepared. Fix the cause, and run this command again to continue.{lines}',
    'FAILED_PRECONDITION',
  ),
  NO_RUNTIME: row('{host} has no Node.js that is new enough, and {why}', 'FAILED_PRECONDITION'),
  NODEJS_UNUSABLE: row(
    'cannot get Node.js from {from}: {why}. $SWARM_NODEJS may name a mirror of nodejs.org/dist, an archive from there, or a folder with such archives',
    'FAILED_PRECONDITION',
  ),
  HOST_TAKEN: row(
    '{host} {why}. Nothing was changed. To add it as a new node, run "swarm leave" there first',
    'FAILED_PRECONDITION',
  ),
  SUDO_NEEDED: row(
    'on {host}, this needs root, or a user who may use sudo without a password ({said})',
    'PERMISSION_DENIED',
  ),
  INSTALLER_FAILED: row('on {host}: {why}', 'FAILED_PRECONDITION'),
  NODE_NOT_READY: row(
    '{host} has joined, but is not ready: {why}. "swarm check" on it shows more. Run this command again to keep waiting',
    'DEADLINE_EXCEEDED',
  ),
  REBOOT_REFUSED: row('the reboots cannot begin. Nothing was changed.{lines}', 'FAILED_PRECONDITION'),
  REBOOT_STOPPED: row('the reboots have stopped at {node}: {why}\n{left}', 'ABORTED'),
  REBOOT_UNDER_WAY: row(
    'one host reboots at a time, and {node} {how}. To finish that, run "swarm node reboot {ref}"',
    'FAILED_PRECONDITION',
  ),
  UPGRADE_REFUSED: row('the upgrade cannot begin. Nothing was changed.{lines}', 'FAILED_PRECONDITION'),
  UPGRADE_STOPPED: row('the upgrade has stopped at {node}: {why}\n{left}', 'ABORTED'),
};

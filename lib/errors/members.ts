import { defineError } from './row.js';

/** Errors about managers: joining them, their versions, and the key that unlocks their encrypted state. */
export const memberErrors = {
  MANAGER_UNREACHABLE: defineError(
    'the managers cannot reach this host at {addr}: {detail}. If the address is right, check the firewalls. If it is wrong, join with "--advertise-addr" and "--listen-addr"',
    'FAILED_PRECONDITION',
  ),
  MANAGER_EXPELLED: defineError(
    'node {id} is no longer a manager, and its copy of the state of the swarm is out of date',
    'FAILED_PRECONDITION',
  ),
  FEATURE_UNAVAILABLE: defineError(
    'cannot use {features}: that needs feature level {needed}, and the swarm has level {level}. {remedy}',
    'FAILED_PRECONDITION',
  ),
  MANAGER_TOO_OLD: defineError(
    '{node} cannot become a manager: its swarmd has feature level {level}, and a manager of this swarm needs level {needed}. Upgrade swarm-ts there first',
    'FAILED_PRECONDITION',
  ),
  CALLER_TOO_OLD: defineError(
    '{what} uses {features}, which this update would remove: the command has feature level {level}, and needs level {needed}. Upgrade swarm-ts where the command runs',
    'FAILED_PRECONDITION',
  ),
  STATE_TOO_NEW: defineError(
    'the state of the swarm has feature level {needed}, and this swarmd has only level {level}. Install a newer version of swarm-ts on this host',
    'FAILED_PRECONDITION',
  ),
  STATE_MIGRATED_FURTHER: defineError(
    'a later version has migrated the state of the swarm: it has had {stored} migrations, and this swarmd knows only {known}. Install a newer version of swarm-ts on this host',
    'FAILED_PRECONDITION',
  ),
  NO_UNLOCK_KEY: defineError('no unlock key is set', 'FAILED_PRECONDITION'),
  AUTOLOCK_OFF: defineError('cannot rotate because autolock is not turned on', 'FAILED_PRECONDITION'),
};

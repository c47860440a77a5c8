import { defineError } from './row.js';

/** Errors that any component may throw. */
export const generalErrors = {
  INTERNAL: defineError('internal error: {detail}', 'INTERNAL'),
  LIMIT_REACHED: defineError('{what} is limited to {limit}', 'RESOURCE_EXHAUSTED', { retryable: true }),
  CANCELLED: defineError('cancelled: {why}', 'CANCELLED'),
  UNREACHABLE: defineError('cannot reach {addr}: {detail}', 'UNAVAILABLE', { retryable: true }),
  ADDRESS_IN_USE: defineError('cannot listen on {addr}: {detail}', 'FAILED_PRECONDITION'),
  METHOD_REFUSED: defineError('{method} {detail}', 'PERMISSION_DENIED'),
  UNIMPLEMENTED: defineError(
    '{addr} does not support {method}: it probably runs another version of swarmd',
    'UNIMPLEMENTED',
  ),
  COMMAND_TOO_OLD: defineError(
    'this swarm command is older than {last}, and cannot work with swarmd {version}. Install swarm-ts {version} where the command runs',
    'FAILED_PRECONDITION',
  ),
  DAEMON_TOO_OLD: defineError(
    'swarmd on {where} is older than {last}, and cannot work with {version}. Install swarm-ts {version} on each such host, the managers first, and run "swarm restart-daemon" there. Containers keep running. See "From an older version" in docs/guides/upgrades.md',
    'FAILED_PRECONDITION',
  ),
  INVALID_TEMPLATE: defineError('expanding {what} failed: template:{place}: {detail}', 'INVALID_ARGUMENT'),
};

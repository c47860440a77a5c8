import { row } from './row.js';

/** Errors that any component may throw. */
export const generalErrors = {
  INTERNAL: row('internal error: {detail}', 'INTERNAL'),
  LIMIT_REACHED: row('{what} is limited to {limit}', 'RESOURCE_EXHAUSTED', true),
  CANCELLED: row('cancelled: {why}', 'CANCELLED'),
  UNREACHABLE: row('cannot reach {addr}: {detail}', 'UNAVAILABLE', true),
  ADDRESS_IN_USE: row('cannot listen on {addr}: {detail}', 'FAILED_PRECONDITION'),
  METHOD_REFUSED: row('{method} {detail}', 'PERMISSION_DENIED'),
  UNIMPLEMENTED: row('{addr} does not support {method}: it probably runs another version of swarmd', 'UNIMPLEMENTED'),
  INVALID_TEMPLATE: row('expanding {what} failed: template:{place}: {detail}', 'INVALID_ARGUMENT'),
};

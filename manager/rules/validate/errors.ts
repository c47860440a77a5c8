/** Errors and small checks that all validators of specifications share. */
import { swarmError, SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';

/** Creates an INVALID_SPEC error with a free text. Use it for Docker's wording, which scripts may search for. */
export const specError = (text: string): SwarmError => swarmError('INVALID_SPEC', { problem: text });

/** Creates an INVALID_FIELD error that names the field, its value, and what would be valid. */
export function fieldError(field: string, value: string | number, expected: string): SwarmError {
  return swarmError('INVALID_FIELD', { field, value, expected });
}

/** Runs `check`, and prefixes its error with the service's name, because a stack has many services. */
export function withServiceContext<T>(name: string, check: () => T): T {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    throw new SwarmError(error.code, `service ${name}: ${error.message}`, { cause: error });
  }
}

export function checkNotNegative(field: string, value: number): void {
  if (value < 0) throw fieldError(field, value, 'zero or more');
}

/** Rejects an enum value that this version does not know. Such a value is decoded as a number. */
export function checkKnownEnum(field: string, value: string | number): void {
  if (typeof value !== 'string') throw fieldError(field, value, 'a value that this version knows');
}

/** Throws LIMIT_REACHED if the list has more than `limit` items. */
export function checkCount(what: string, { length }: readonly unknown[], limit: number): void {
  if (length > limit) throw swarmError('LIMIT_REACHED', { what: `the number of ${what} (${length})`, limit });
}

/**
 * A component of a DNS name, by Docker's rules. The expression needs no backtracking, so it is fast for a name of any
 * length.
 */
const NAME_PATTERN = /^[a-zA-Z0-9](?:[a-zA-Z0-9_-]*[a-zA-Z0-9])?$/;

export function isNameComponent(name: string): boolean {
  return name.length <= limits.name_length_max && NAME_PATTERN.test(name);
}

/** Docker Swarm rejects dots, but services and networks in Compose projects can have them. */
export function isDottedName(name: string): boolean {
  return name.length <= limits.name_length_max && name.split('.').every(isNameComponent);
}

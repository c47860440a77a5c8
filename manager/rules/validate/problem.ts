import { swarmError, SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';

/** Creates a refusal in Docker's wording, which scripts may search for. */
export const problem = (text: string): SwarmError => swarmError('INVALID_SPEC', { problem: text });

/** Creates any other refusal, with the field, its value, and what would be valid. */
export function invalid(field: string, value: string | number, expected: string): SwarmError {
  return swarmError('INVALID_FIELD', { field, value, expected });
}

/** Adds the service's name to a refusal, because a stack has many services. */
export function ofService<T>(name: string, check: () => T): T {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    throw new SwarmError(error.code, `service ${name}: ${error.message}`, { cause: error });
  }
}

export function atLeastZero(field: string, value: number): void {
  if (value < 0) throw invalid(field, value, 'zero or more');
}

/** A value of an enumeration that this version does not know arrives as a number. */
export function knownWord(field: string, value: string | number): void {
  if (typeof value !== 'string') throw invalid(field, value, 'a value that this version knows');
}

/** Throws LIMIT_REACHED. */
export function checkCount(what: string, { length }: readonly unknown[], limit: number): void {
  if (length > limit) throw swarmError('LIMIT_REACHED', { what: `the number of ${what} (${length})`, limit });
}

/**
 * A component of a DNS name, by Docker's rules. The expression needs no backtracking, so it is fast for a name of any
 * length.
 */
const NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9_-]*[a-zA-Z0-9])?$/;

export function isServiceName(name: string): boolean {
  return name.length <= limits.name_length_max && NAME.test(name);
}

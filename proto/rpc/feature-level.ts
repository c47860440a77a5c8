/** The header in which a caller reports its feature level: a number that says which options its version knows. */
import { SwarmError, type ErrorCode } from '../../lib/errors.js';

export const FEATURE_LEVEL_HEADER = 'swarm-feature-level';

/** Returns 0 for a caller that reports no level. */
export function readFeatureLevel(metadata: { get(key: string): unknown[] }): number {
  const [level] = metadata.get(FEATURE_LEVEL_HEADER);
  return typeof level === 'string' && /^\d{1,9}$/.test(level) ? Number(level) : 0;
}

const FEATURE_LEVEL_ERRORS: readonly ErrorCode[] = ['FEATURE_UNAVAILABLE', 'MANAGER_TOO_OLD', 'CALLER_TOO_OLD'];

/**
 * Returns the error with a code that the caller knows. Callers of level 0 mistake an unknown code for a failed
 * connection, and would retry.
 */
export function adaptErrorToLevel(level: number, error: SwarmError): SwarmError {
  if (level > 0 || !FEATURE_LEVEL_ERRORS.includes(error.code)) return error;
  return new SwarmError('INVALID_SPEC', error.message, { cause: error });
}

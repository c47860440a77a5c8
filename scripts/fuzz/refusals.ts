import { hasCode, type ErrorCode } from '../../lib/errors.js';

/** Returns undefined if `run` throws one of its documented errors. Any other error is a finding. */
export function unlessRefused<T>(codes: readonly ErrorCode[], run: () => T): T | undefined {
  try {
    return run();
  } catch (error) {
    if (codes.some((code) => hasCode(error, code))) return undefined;
    throw error;
  }
}

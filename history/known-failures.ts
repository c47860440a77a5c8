/**
 * The faults of the product that the test finds, and that are not fixed yet. A seed passes if each of its violations has
 * an entry. Delete an entry with its fix, and keep each so narrow that it hides no other fault.
 */
import type { Violation } from './check/violation.js';
import type { History } from './history.js';

export interface KnownFailure {
  readonly description: string;
  readonly matches: (violation: Violation, history: History) => boolean;
}

export const KNOWN_FAILURES: Readonly<Record<string, KnownFailure>> = {};

export const findKnownFailure = (violation: Violation, history: History): string | undefined =>
  Object.entries(KNOWN_FAILURES).find(([, { matches }]) => matches(violation, history))?.[0];

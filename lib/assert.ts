/**
 * A broken invariant is a bug in this program, not a user's mistake. The process exits, and its next start replays the
 * stored state. For anything that a user or the outside world can cause, throw a SwarmError instead.
 */
export class AssertionFailure extends Error {
  override readonly name = 'AssertionFailure';
}

export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionFailure(`broken invariant: ${message}`);
}

/** Returns the value, which must exist. `what` names it in the error. */
export function must<T>(value: T | null | undefined, what: string): T {
  assert(value !== null && value !== undefined, `${what} is missing`);
  return value;
}

/** For the end of a switch over a union. It does not compile if a case is missing. */
export function assertNever(value: never): never {
  throw new AssertionFailure(`broken invariant: unexpected value ${JSON.stringify(value)}`);
}

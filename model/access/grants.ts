/** The rules of grants: which names they may have, and when they end. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { Cluster, Grant } from '../../proto/types.js';

export const ROLES = ['view', 'operate'] as const satisfies readonly Grant['role'][];

interface View {
  cluster(): Cluster | undefined;
  grants: { values(): Iterable<Grant> };
}

/** Checks the name of a person or a machine that gets access. Throws INVALID_FIELD. */
export function checkHolder(name: string): void {
  if (/^[\w@.-]{1,64}$/.test(name)) return;
  const expected = 'up to 64 letters, digits and any of @ . _ -';
  throw swarmError('INVALID_FIELD', { field: 'name', value: name.slice(0, 100), expected });
}

export const epochIn = (view: View): string => view.cluster()?.recovered_at ?? '';

/** Returns 0 for a grant that has ended. Each manager judges by its own clock, since the removal needs a majority. */
export const timeLeft = (view: View, grant: Grant, now: Millis): Millis =>
  grant.epoch === epochIn(view) ? Math.max(0, parseTime(grant.until) - now) : 0;

export const validGrants = (view: View, now: Millis): Grant[] =>
  [...view.grants.values()].filter((grant) => timeLeft(view, grant, now) > 0);

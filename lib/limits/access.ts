/** Limits of role-based access control. A grant is a user's certificate or web UI sign-in, with its name and role. */
import { DAY } from '../clock.js';

export const accessLimits = {
  /** The default and maximum lifetime of a sign-in to the web UI. */
  sign_in_ms: 30 * DAY,
  sign_in_ms_max: 90 * DAY,
  /** The default and maximum lifetime of a user's certificate. */
  certificate_ms: 365 * DAY,
  certificate_ms_max: 3_650 * DAY,
  /** The total number of certificates, sign-ins and unused sign-in links. */
  grants_max: 2_000,
  /**
   * The maximum number of stacks that one grant names (`--stack`). The same limit applies to the resources outside
   * those stacks that the grant may use (`--share`).
   */
  grant_names_max: 100,
  /** The shares of one stack (`swarm stack share`). Each of its confined tasks has a copy of them. */
  stack_shares_max: 100,
  /** The shares of all stacks, which one object of the store holds. */
  shares_max: 1_000,
} as const;

/** Limits of access by name and role. */
import { DAY } from '../clock.js';

export const access = {
  /** How long a sign-in lasts, unless its link says otherwise. */
  sign_in_ms: 30 * DAY,
  sign_in_ms_max: 90 * DAY,
  /** The same for a certificate. */
  certificate_ms: 365 * DAY,
  certificate_ms_max: 3_650 * DAY,
  /** Certificates, sign-ins and unused links. */
  grants_max: 2_000,
  /** The stacks of one grant, and also what it shares with them. */
  grant_names_max: 100,
} as const;

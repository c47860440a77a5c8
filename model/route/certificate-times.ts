/** When a certificate is renewed, and when its renewal is overdue. */
import { DAY, parseTime, type Millis } from '../../lib/clock.js';
import type { IssuedCertificate } from '../../proto/types.js';

export interface Validity {
  notBefore: Millis;
  notAfter: Millis;
}

export const validityOf = ({ not_before, not_after }: IssuedCertificate): Validity => ({
  notBefore: parseTime(not_before),
  notAfter: parseTime(not_after),
});

export const lifetimeOf = ({ notBefore, notAfter }: Validity): Millis => notAfter - notBefore;

/** As Let's Encrypt advises: with a third of the lifetime left, or half of a short one. */
export function renewalByLifetime(validity: Validity): Millis {
  const lifetime = lifetimeOf(validity);
  return validity.notAfter - Math.round(lifetime / (lifetime < 10 * DAY ? 2 : 3));
}

/** Leaves the leader time for several attempts: 3 days of 90, or 5 hours of 160. */
export const overdueAt = (issued: IssuedCertificate): Millis =>
  parseTime(issued.renew_at) + lifetimeOf(validityOf(issued)) / 30;

/** For a user's own certificate. It is later than the time at which tools renew them. */
export const ownOverdueAt = (validity: Validity): Millis =>
  validity.notAfter - Math.min(lifetimeOf(validity) / 5, 21 * DAY);

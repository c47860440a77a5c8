/** When the TLS certificate of an HTTP route is renewed, and when its renewal is overdue. */
import { DAY, parseTime, type Millis } from '../../lib/clock.js';
import type { IssuedCertificate } from '../../proto/types.js';

export interface CertificateValidity {
  notBefore: Millis;
  notAfter: Millis;
}

export const parseValidity = ({ not_before, not_after }: IssuedCertificate): CertificateValidity => ({
  notBefore: parseTime(not_before),
  notAfter: parseTime(not_after),
});

export const getLifetime = ({ notBefore, notAfter }: CertificateValidity): Millis => notAfter - notBefore;

/** Renews as Let's Encrypt advises: when a third of the lifetime is left, or half for a short-lived certificate. */
export function computeRenewalTime(validity: CertificateValidity): Millis {
  const lifetime = getLifetime(validity);
  return validity.notAfter - Math.round(lifetime / (lifetime < 10 * DAY ? 2 : 3));
}

/**
 * Returns when a renewal counts as overdue. The delay after `renew_at` leaves the leader time for several attempts: 3
 * days for a lifetime of 90 days, or 5 hours for one of 160 hours.
 */
export const computeOverdueTime = (issued: IssuedCertificate): Millis =>
  parseTime(issued.renew_at) + getLifetime(parseValidity(issued)) / 30;

/**
 * Returns when the renewal of a certificate that the user provides is overdue. That is later than common tools would
 * have renewed it.
 */
export const computeUserCertificateOverdueTime = (validity: CertificateValidity): Millis =>
  validity.notAfter - Math.min(getLifetime(validity) / 5, 21 * DAY);

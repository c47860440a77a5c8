/**
 * Builds the stored form of a TLS certificate for an HTTP route, and plans its renewal. "Advice" is the renewal window
 * that an ACME authority suggests (RFC 9773). A `SitePem` is a parsed certificate chain with its key.
 */
import { DAY, HOUR, MINUTE, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import type { Random } from '../../../lib/random.js';
import type { SitePem } from '../../../model/route/certificate-pem.js';
import { getLifetime, computeRenewalTime, parseValidity } from '../../../model/route/certificate-times.js';
import type { IssuedCertificate, SiteCertificate } from '../../../proto/types.js';
import { AuthorityKeyIdentifierExtension, X509Certificate } from '../../../proto/x509.js';
import type { RenewalAdvice } from './authority.js';
import { withRateLimitEvent } from './rate-limits.js';

const ADVICE_INTERVAL: Millis = 12 * HOUR;

/**
 * `profile` is the ACME certificate profile. `advice_at` is when to ask for advice next, and `by_dns` says whether the
 * DNS-01 challenge was used.
 */
export function toIssuedCertificate(
  parsed: SitePem,
  { key, issuer_id, profile }: Pick<IssuedCertificate, 'key' | 'issuer_id' | 'profile'>,
): IssuedCertificate {
  const times = { not_before: formatRfc3339(parsed.notBefore), not_after: formatRfc3339(parsed.notAfter) };
  const renew_at = formatRfc3339(computeRenewalTime(parsed));
  return {
    chain: parsed.chain,
    key,
    issuer_id,
    profile,
    ...times,
    renew_at,
    renewal_id: '',
    advice_at: '',
    by_dns: false,
  };
}

/**
 * Converts a certificate that a user has supplied into the stored form, so that it keeps serving after its route has
 * switched to automatic certificates. Its empty `issuer_id` makes it due for renewal at once.
 */
export const adoptUserCertificate = (parsed: SitePem): IssuedCertificate =>
  toIssuedCertificate(parsed, { key: parsed.pem.slice(parsed.chain.length), issuer_id: '', profile: '' });

/**
 * Adds the id by which advice is requested (RFC 9773, section 4.1): the id of the issuer's key, and the serial number
 * as in DER.
 */
export function withRenewalId(issued: IssuedCertificate, { leaf }: SitePem, now: Millis): IssuedCertificate {
  const keyId = new X509Certificate(leaf.raw).getExtension(AuthorityKeyIdentifierExtension)?.keyId;
  if (keyId === undefined) return issued;
  const serial = /^[89A-F]/i.test(leaf.serialNumber) ? `00${leaf.serialNumber}` : leaf.serialNumber;
  const renewal_id = [keyId, serial].map((hex) => Buffer.from(hex, 'hex').toString('base64url')).join('.');
  return { ...issued, renewal_id, advice_at: formatRfc3339(now + HOUR) };
}

/**
 * Returns the record of a host name with its new certificate. Clears the ACME order, the last failure (`setback`) and
 * the reason for waiting (`obstacle`). `withRateLimitEvent` counts the issuance against the issuer's rate limit.
 */
export const withIssued = (record: SiteCertificate, issued: IssuedCertificate, now: Millis): SiteCertificate => ({
  ...record,
  issued,
  order: null,
  setback: null,
  obstacle: '',
  issuances: withRateLimitEvent(record.issuances, issued.issuer_id, now),
});

/**
 * Sets when to ask the authority for advice again: at the time that it suggests (`recheckAt`), but between a minute and
 * a day from now.
 */
export const withNextAdviceTime = (
  issued: IssuedCertificate,
  recheckAt: Millis | undefined,
  now: Millis,
): IssuedCertificate => ({
  ...issued,
  advice_at: formatRfc3339(Math.min(Math.max(recheckAt ?? now + ADVICE_INTERVAL, now + MINUTE), now + DAY)),
});

/**
 * Picks a random renewal time in the suggested window, unless the planned time lies there already. The time is capped,
 * so that no advice can let the certificate expire.
 */
export function withAdvice(
  issued: IssuedCertificate,
  advice: RenewalAdvice,
  now: Millis,
  random: Random,
): IssuedCertificate {
  const { start, end, recheckAt } = advice;
  const updated = withNextAdviceTime(issued, recheckAt, now);
  const planned = parseTime(issued.renew_at);
  if (end <= start || (planned >= start && planned <= end)) return updated;
  const validity = parseValidity(issued);
  const randomTime = start + ((end - start) * random.int(1_000)) / 1_000;
  const latest = validity.notAfter - getLifetime(validity) / 10;
  return { ...updated, renew_at: formatRfc3339(Math.max(now, Math.min(randomTime, latest))) };
}

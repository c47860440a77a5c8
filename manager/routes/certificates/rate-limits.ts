/**
 * Backoff and rate limits for ordering TLS certificates by ACME, which keep the leader within the limits of the
 * certificate authority (Let's Encrypt). An `Issuer` is the stored state for one authority. A `Setback` is the stored
 * last failure, with its count and retry time. An `Expense` is one stored event that counts toward a limit: a
 * validation or an issued certificate.
 */
import { computeBackoffDelay } from '../../../lib/backoff.js';
import { DAY, HOUR, MINUTE, parseTime, formatRfc3339, SECOND, type Millis } from '../../../lib/clock.js';
import { getLifetime, parseValidity } from '../../../model/route/certificate-times.js';
import type { Expense } from '../../../proto/gen/swarm/v1/Expense.js';
import type { Setback } from '../../../proto/gen/swarm/v1/Setback.js';
import type { Issuer, SiteCertificate } from '../../../proto/types.js';

interface RateLimit {
  count: number;
  window: Millis;
}
/**
 * The authority allows 5 failed validations an hour. Our limit is stricter, since the authority counts each failure a
 * little later than we do.
 */
export const VALIDATION_LIMIT: RateLimit = { count: 4, window: 65 * MINUTE };
const ISSUANCE_LIMIT: RateLimit = { count: 5, window: 7 * DAY };
/**
 * The limit for new ACME orders is a token bucket, as at the authority: all tokens may be used at once, and they come
 * back one by one. An issuer's `orders_paid_at` is the time at which its bucket is full again.
 */
const ORDER_LIMIT: RateLimit = { count: 300, window: 3 * HOUR };
/** The time in which one token comes back. */
const TOKEN_REFILL_TIME = ORDER_LIMIT.window / ORDER_LIMIT.count;

export interface IssuanceDelay {
  until: Millis;
  reason: string;
}

const parseTimeOrZero = (text: string | undefined): Millis => (text ? parseTime(text) : 0);
const listEventTimes = ({ id }: Pick<Issuer, 'id'>, expenses: readonly Expense[]): Millis[] =>
  expenses.filter(({ issuer_id }) => issuer_id === id).map(({ at }) => parseTime(at));

/**
 * Returns when the limit allows the next event, given the times of the earlier ones. 0 if there are too few to reach
 * the limit.
 */
function computeNextAllowedTime(times: readonly Millis[], { count, window }: RateLimit): Millis {
  const oldest = times.at(-count);
  return oldest === undefined ? 0 : oldest + window;
}

export const getLastValidationTime = (record: SiteCertificate, issuer: Issuer): Millis =>
  listEventTimes(issuer, record.validations).at(-1) ?? 0;

/** Returns the limit that holds back a new order longest. Its time may have passed. */
export function findLongestRateLimitDelay(record: SiteCertificate, issuer: Issuer): IssuanceDelay {
  const { issued, validations } = record;
  const issuances = listEventTimes(issuer, record.issuances);
  const isRenewal = issued?.issuer_id === issuer.id;
  // Private authorities may issue certificates that are valid for only a day. So that the weekly limit cannot let these
  // expire, a renewal is allowed after a third of the lifetime.
  const regularRenewalAt = isRenewal ? (issuances.at(-1) ?? 0) + getLifetime(parseValidity(issued)) / 3 : Infinity;
  const delays: [IssuanceDelay, ...IssuanceDelay[]] = [
    {
      until: computeNextAllowedTime(listEventTimes(issuer, validations), VALIDATION_LIMIT),
      reason: `it waits, since ${VALIDATION_LIMIT.count} validations have failed within an hour`,
    },
    {
      until: Math.min(computeNextAllowedTime(issuances, ISSUANCE_LIMIT), regularRenewalAt),
      reason: `it waits, since it got ${ISSUANCE_LIMIT.count} certificates within a week`,
    },
    {
      until: isRenewal ? 0 : parseTimeOrZero(issuer.orders_paid_at) + TOKEN_REFILL_TIME - ORDER_LIMIT.window,
      reason: `it waits for its turn, since the authority allows ${ORDER_LIMIT.count} new orders in 3 hours`,
    },
  ];
  return delays.reduce((longest, delay) => (delay.until > longest.until ? delay : longest));
}

export const withOrderCounted = (issuer: Issuer, now: Millis): Issuer => ({
  ...issuer,
  orders_paid_at: formatRfc3339(Math.max(now, parseTimeOrZero(issuer.orders_paid_at)) + TOKEN_REFILL_TIME),
});

/**
 * Records an event that counts toward a rate limit. Keeps, for each issuer, as many events as the largest limit counts.
 */
export function withRateLimitEvent(expenses: readonly Expense[], issuerId: string, now: Millis): Expense[] {
  const recent = expenses.filter(({ at }) => parseTime(at) > now - ISSUANCE_LIMIT.window);
  const issuerExpenses = [
    ...recent.filter(({ issuer_id }) => issuer_id === issuerId),
    { issuer_id: issuerId, at: formatRfc3339(now) },
  ];
  return [...recent.filter(({ issuer_id }) => issuer_id !== issuerId), ...issuerExpenses.slice(-ISSUANCE_LIMIT.count)];
}

/** Returns the delay between two checks of something that has not changed for the time `waited`. */
export const computePollDelay = (waited: Millis): Millis => Math.min(Math.max(waited / 10, SECOND), MINUTE);

/**
 * Returns the backoff for one host name, after `count` consecutive failures. `computeIssuerBackoff` does the same for a
 * whole authority.
 */
export const computeHostBackoff = (count: number): Millis => computeBackoffDelay(count, MINUTE, 4 * HOUR, 4);
export const computeIssuerBackoff = (count: number): Millis => computeBackoffDelay(count, 10 * SECOND, 10 * MINUTE);

export interface IssuanceFailure {
  problem: string;
  /** The digest of the settings that were used. */
  settings: string;
  /** The time that the authority has asked to wait until. */
  retryAt?: Millis | undefined;
  /**
   * Before a validation, the leader tests the challenge itself. This is the digest of what that test saw before the
   * failed validation. If a later test sees something else, an early retry is allowed.
   */
  sight?: string;
  /** Whether the order used the DNS-01 challenge. */
  byDns?: boolean;
}

export function recordSetback(
  last: Setback | null,
  { problem, settings, retryAt = 0, sight = '', byDns = false }: IssuanceFailure,
  computeBackoff: (count: number) => Millis,
  now: Millis,
): Setback {
  const count = last?.settings === settings ? last.count + 1 : 1;
  const retry_at = formatRfc3339(Math.max(now + computeBackoff(count), retryAt));
  return { problem, count, at: formatRfc3339(now), retry_at, settings, sight, by_dns: byDns };
}

/** Returns when the backoff ends. A change of the settings ends it at once. */
export const getRetryTime = (setback: Setback | null, settings: string): Millis =>
  setback?.settings === settings ? parseTime(setback.retry_at) : 0;

/**
 * Returns the issuer's current failure, or else one that has ended recently. An authority may accept requests about the
 * account, and still fail at each order. That counts as one outage, so the backoff continues.
 */
export const findOngoingOutage = ({ setback, past_setback: past }: Issuer, now: Millis): Setback | null =>
  setback ?? (past && now < parseTime(past.retry_at) + 10 * MINUTE ? past : null);

/**
 * Decides the next step toward a valid TLS certificate for one host name. Pure.
 *
 * An issuer is an ACME account or the cluster's own CA. Before the leader places an ACME order, it tests by itself
 * whether the authority's validation would succeed (a "self-check"). In the host's stored record, `proof` is the TXT
 * record of a DNS-01 challenge, `obstacle` tells users why the order waits, and `setback` is the last failure with its
 * backoff.
 */
import { isDeepStrictEqual } from 'node:util';
import { DAY, HOUR, parseTime, type Millis } from '../../../lib/clock.js';
import type { SitePem } from '../../../model/route/certificate-pem.js';
import { isStagingDirectory } from '../../../model/route/settings.js';
import type { CertificateOrder } from '../../../proto/gen/swarm/v1/CertificateOrder.js';
import type { DnsProof } from '../../../proto/gen/swarm/v1/DnsProof.js';
import type { IssuedCertificate, Issuer, SiteCertificate } from '../../../proto/types.js';
import { adoptUserCertificate } from './issued.js';
import { isInternalIssuer, type IssuerConfig } from './issuer-config.js';
import {
  findLongestRateLimitDelay,
  getLastValidationTime,
  getRetryTime,
  VALIDATION_LIMIT,
  type IssuanceDelay,
} from './rate-limits.js';
import { CLEAR_DIGEST, type SelfCheck } from './self-check.js';

export interface TimedSelfCheck {
  check: SelfCheck;
  /** The thumbprint of the account for which the check was made. */
  thumbprint: string;
  /** The time of the first check for this account. */
  since: Millis;
  staleAt: Millis;
}

/** What this leader has observed about the host. It is only in memory, so another leader checks again. */
export interface HostObservations {
  /** Set while a certificate must be issued or renewed. */
  lastCheck: TimedSelfCheck | undefined;
  /** While the certificate needs no renewal: when to look up the host's addresses again. */
  resolveAt: Millis;
}

export interface CertificateSituation {
  /** The stored state of the host's certificate. Its id is "" if none is stored yet. */
  record: SiteCertificate;
  /** Undefined if no route needs a certificate for this host. */
  config: IssuerConfig | undefined;
  /** The issuer that `config` names. */
  issuer: Issuer | undefined;
  /** The user's own certificate that the host had until now. It is only looked up while the record has none. */
  previousCustom: SitePem | undefined;
  observations: HostObservations;
  now: Millis;
}

export interface IssuanceContext {
  record: SiteCertificate;
  config: IssuerConfig;
  issuer: Issuer;
}

/**
 * - `rest`: nothing to do.
 * - `store`, `remove`: write or delete the host's record.
 * - `resolve`: look up the host's addresses in DNS.
 * - `sign`: sign with the cluster's own CA.
 * - `register`: create or update the ACME account.
 * - `look`: run the self-check.
 * - `begin`, `continue`: drive an ACME order.
 * - `ask_advice`: ask the authority when to renew.
 */
export type CertificateStep =
  | { do: 'rest' }
  | { do: 'wait'; until: Millis }
  | { do: 'store' | 'remove' | 'resolve'; record: SiteCertificate }
  | { do: 'remove_proof'; record: SiteCertificate; proof: DnsProof }
  | { do: 'create_issuer'; config: IssuerConfig; issuer: Issuer | undefined }
  | ({ do: 'sign' | 'register' | 'look' } & IssuanceContext)
  | ({ do: 'begin'; check: SelfCheck } & IssuanceContext)
  | ({ do: 'continue'; order: CertificateOrder } & IssuanceContext)
  | ({ do: 'ask_advice'; issued: IssuedCertificate } & IssuanceContext);

/**
 * After this many failures, only a fully successful self-check ends the backoff early. A mere change in its result is
 * not enough any more, since some host names resolve to new addresses all day.
 */
const EARLY_RETRIES_MAX = 10;

const wait = (until: Millis): CertificateStep => ({ do: 'wait', until });

/**
 * `config.digest` is a hash of the issuer's settings. A certificate from an ACME staging environment never replaces a
 * valid one from another issuer, since no browser trusts it.
 */
export function planCertificateStep({
  record,
  config,
  issuer,
  previousCustom,
  observations,
  now,
}: CertificateSituation): CertificateStep {
  const { issued, order, proof } = record;
  if (proof && !(config && order)) return { do: 'remove_proof', record, proof };
  if (!config) return planWhenUnused(record, now);
  const matchesConfig = (origin: { issuer_id: string; profile: string }): boolean =>
    origin.issuer_id === issuer?.id && origin.profile === config.profile;
  if (previousCustom && now < previousCustom.notAfter)
    return { do: 'store', record: { ...record, issued: adoptUserCertificate(previousCustom) } };
  if (
    issued &&
    issued.issuer_id !== issuer?.id &&
    isStagingDirectory(config.directory) &&
    now < parseTime(issued.not_after)
  )
    return wait(parseTime(issued.not_after));
  if (!issuer) return { do: 'create_issuer', config, issuer };
  const context = { record, config, issuer };
  if (issued && matchesConfig(issued) && now < parseTime(issued.renew_at))
    return planWhenValid(context, issued, observations, now);
  if (isInternalIssuer(config)) return { do: 'sign', ...context };
  // An ACME account stays bound to its external account (`eab_id`), so a different external account needs a new key.
  if (config.eab_id !== '' && config.eab_id !== issuer.eab_id) return { do: 'create_issuer', config, issuer };
  if (now < getRetryTime(issuer.setback, config.digest)) return wait(getRetryTime(issuer.setback, config.digest));
  // Register if the account is new, its settings have changed, or its last request has failed. After a failure, this
  // one request finds out for all hosts whether the authority is back.
  if (issuer.account_url === '' || issuer.settings !== config.digest || issuer.setback)
    return { do: 'register', ...context };
  if (order && (!matchesConfig(order) || now > parseTime(order.since) + DAY))
    return { do: 'store', record: { ...record, order: null } };
  return planWhenDue(context, observations, now);
}

/**
 * Keeps the record of a host without a route for a while. The route may come back with the next deploy, and then its
 * order and its failures still count.
 */
function planWhenUnused(record: SiteCertificate, now: Millis): CertificateStep {
  if (record.id === '') return { do: 'rest' };
  const { issued, order, setback, updated_at: changed } = record;
  const retentionEnds = [
    issued ? parseTime(issued.not_after) : 0,
    order || setback ? parseTime(changed) + VALIDATION_LIMIT.window : 0,
    setback ? parseTime(setback.retry_at) : 0,
  ];
  return now < Math.max(...retentionEnds) ? wait(Math.max(...retentionEnds)) : { do: 'remove', record };
}

function planWhenValid(
  context: IssuanceContext,
  issued: IssuedCertificate,
  { resolveAt }: HostObservations,
  now: Millis,
): CertificateStep {
  const { record, config, issuer } = context;
  if (record.order || record.setback || record.obstacle !== '')
    return { do: 'store', record: { ...record, order: null, setback: null, obstacle: '' } };
  const renewAt = parseTime(issued.renew_at);
  if (isInternalIssuer(config)) return wait(renewAt);
  if (now >= resolveAt) return { do: 'resolve', record };
  const adviceAt =
    issued.advice_at === ''
      ? Infinity
      : Math.max(parseTime(issued.advice_at), getRetryTime(issuer.setback, config.digest));
  return now >= adviceAt ? { do: 'ask_advice', ...context, issued } : wait(Math.min(renewAt, resolveAt, adviceAt));
}

function planWhenDue(context: IssuanceContext, { lastCheck }: HostObservations, now: Millis): CertificateStep {
  const { record, config, issuer } = context;
  const { order, setback } = record;
  /**
   * `setback.sight` is set only after a failed validation. It is the digest of the self-check before that validation: a
   * self-check with a different result allows a retry before the backoff ends.
   */
  const isValidationFailure = !!setback?.sight;
  const pollAt = order?.poll_at ? parseTime(order.poll_at) : 0;
  const waitUntil = Math.max(pollAt, isValidationFailure ? 0 : getRetryTime(setback, config.digest));
  if (now < waitUntil) return wait(waitUntil);
  // Continue without a self-check if the order uses DNS-01 (it has a `proof_name`), or if its validation has already
  // begun.
  if (order && (order.proof_name !== '' || order.step === 'validating' || order.step === 'finalizing'))
    return { do: 'continue', ...context, order };

  if (lastCheck?.thumbprint !== issuer.thumbprint || now >= lastCheck.staleAt) return { do: 'look', ...context };
  const { check, staleAt } = lastCheck;
  const delay = listDelays(context, lastCheck).find(({ until }) => now < until);
  if (!delay) return order ? { do: 'continue', ...context, order } : { do: 'begin', ...context, check };
  const obstacle = [check.obstacle, delay.reason].filter(Boolean).join('; ');
  const updated = { ...record, obstacle, node_addresses: check.nodeAddresses };
  return isDeepStrictEqual(updated, record) ? wait(Math.min(delay.until, staleAt)) : { do: 'store', record: updated };
}

/**
 * Returns the reasons that may delay a validation after a self-check, each with its end. The check's verdict is
 * `blocked` if a validation will fail, and `doubtful` if it probably will. A fully successful check has CLEAR_DIGEST.
 */
function listDelays({ record, config, issuer }: IssuanceContext, { check, since }: TimedSelfCheck): IssuanceDelay[] {
  if (check.verdict === 'blocked') return [{ until: Infinity, reason: '' }];
  const delays: IssuanceDelay[] = [];
  // Even a doubtful host is tried now and then. The self-check may be wrong, because some routers answer requests from
  // inside their own network themselves.
  if (check.verdict === 'doubtful')
    delays.push({ until: Math.max(since + HOUR, getLastValidationTime(record, issuer) + DAY), reason: '' });
  if (record.order) return delays;
  const { setback } = record;
  // After a failure of DNS-01, HTTP-01 waits for the backoff. Otherwise the two would alternate without any delay.
  const mayRetryEarly =
    check.proofName !== undefined ||
    (!setback?.by_dns && (check.digest === CLEAR_DIGEST || (setback?.count ?? 0) < EARLY_RETRIES_MAX));
  const hasChanged = mayRetryEarly && check.digest !== setback?.sight;
  if (!hasChanged) delays.push({ until: getRetryTime(setback, config.digest), reason: '' });
  return [...delays, findLongestRateLimitDelay(record, issuer)];
}

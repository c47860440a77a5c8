/**
 * Decides the next step toward a valid TLS certificate for one host. Pure.
 *
 * Before it orders, the leader makes a self-check (the step `look`) of whether a validation would succeed. In the
 * stored record, `proof` is the TXT record of a DNS-01 challenge, and `setback` is the last failure with its backoff.
 * `setback.sight` is the digest of the self-check before a failed validation: a different result allows an early retry.
 */
import { isDeepStrictEqual } from 'node:util';
import { DAY, HOUR, parseTime, type Millis } from '../../../lib/clock.js';
import type { SitePem } from '../../../model/route/certificate-pem.js';
import { isStaging } from '../../../model/route/settings.js';
import type { CertificateOrder } from '../../../proto/gen/swarm/v1/CertificateOrder.js';
import type { DnsProof } from '../../../proto/gen/swarm/v1/DnsProof.js';
import type { IssuedCertificate, Issuer, SiteCertificate } from '../../../proto/types.js';
import { inherited } from './issued.js';
import { isInternal, type IssuerConfig } from './issuer-config.js';
import { holdOf, lastValidation, retryAtOf, VALIDATIONS, type Hold } from './pace.js';
import { CLEAR, type SelfCheck } from './self-check.js';

export interface Look {
  check: SelfCheck;
  /** The thumbprint of the account for which the check was made. */
  thumbprint: string;
  /** The time of the first check for this account. */
  since: Millis;
  staleAt: Millis;
}

/** What this leader has observed about the host. It is only in memory, so another leader checks again. */
export interface Seen {
  /** Set while a certificate is due. */
  look: Look | undefined;
  /** While no certificate is due: when to look up the host's addresses again. */
  resolveAt: Millis;
}

export interface Situation {
  /** Has no id if none is stored yet. */
  record: SiteCertificate;
  config: IssuerConfig | undefined;
  /** The issuer that `config` names. */
  issuer: Issuer | undefined;
  /** The user's own certificate that the host had until now. It is only looked up while the record has none. */
  former: SitePem | undefined;
  seen: Seen;
  now: Millis;
}

export interface Job {
  record: SiteCertificate;
  config: IssuerConfig;
  issuer: Issuer;
}

export type Step =
  | { do: 'rest' }
  | { do: 'wait'; until: Millis }
  | { do: 'store' | 'remove' | 'resolve'; record: SiteCertificate }
  | { do: 'remove_proof'; record: SiteCertificate; proof: DnsProof }
  | { do: 'create_issuer'; config: IssuerConfig; issuer: Issuer | undefined }
  | ({ do: 'sign' | 'register' | 'look' } & Job)
  | ({ do: 'begin'; check: SelfCheck } & Job)
  | ({ do: 'continue'; order: CertificateOrder } & Job)
  | ({ do: 'ask_advice'; issued: IssuedCertificate } & Job);

/**
 * After this many failures, only a fully successful self-check ends the backoff early. Some names get new addresses all
 * day.
 */
const EARLY_TRIES_MAX = 10;

const wait = (until: Millis): Step => ({ do: 'wait', until });

export function nextStep({ record, config, issuer, former, seen, now }: Situation): Step {
  const { issued, order, proof } = record;
  if (proof && !(config && order)) return { do: 'remove_proof', record, proof };
  if (!config) return whenUnused(record, now);
  const fits = (made: { issuer_id: string; profile: string }): boolean =>
    made.issuer_id === issuer?.id && made.profile === config.profile;
  if (former && now < former.notAfter) return { do: 'store', record: { ...record, issued: inherited(former) } };
  if (issued && issued.issuer_id !== issuer?.id && isStaging(config.directory) && now < parseTime(issued.not_after))
    return wait(parseTime(issued.not_after));
  if (!issuer) return { do: 'create_issuer', config, issuer };
  const job = { record, config, issuer };
  if (issued && fits(issued) && now < parseTime(issued.renew_at)) return whenValid(job, issued, seen, now);
  if (isInternal(config)) return { do: 'sign', ...job };
  // An ACME account stays bound to its external account, so a different external account needs a new key.
  if (config.eab_id !== '' && config.eab_id !== issuer.eab_id) return { do: 'create_issuer', config, issuer };
  if (now < retryAtOf(issuer.setback, config.digest)) return wait(retryAtOf(issuer.setback, config.digest));
  // After a failure of the issuer, this one request finds out for all hosts whether the authority is back.
  if (issuer.account_url === '' || issuer.settings !== config.digest || issuer.setback)
    return { do: 'register', ...job };
  if (order && (!fits(order) || now > parseTime(order.since) + DAY))
    return { do: 'store', record: { ...record, order: null } };
  return whenDue(job, seen, now);
}

/**
 * Keeps the record of a host without a route for a while. The route may come back with the next deploy, and then its
 * order and its failures still count.
 */
function whenUnused(record: SiteCertificate, now: Millis): Step {
  if (record.id === '') return { do: 'rest' };
  const { issued, order, setback, updated_at: changed } = record;
  const ends = [
    issued ? parseTime(issued.not_after) : 0,
    order || setback ? parseTime(changed) + VALIDATIONS.within : 0,
    setback ? parseTime(setback.retry_at) : 0,
  ];
  return now < Math.max(...ends) ? wait(Math.max(...ends)) : { do: 'remove', record };
}

function whenValid(job: Job, issued: IssuedCertificate, { resolveAt }: Seen, now: Millis): Step {
  const { record, config, issuer } = job;
  if (record.order || record.setback || record.obstacle !== '')
    return { do: 'store', record: { ...record, order: null, setback: null, obstacle: '' } };
  const renewAt = parseTime(issued.renew_at);
  if (isInternal(config)) return wait(renewAt);
  if (now >= resolveAt) return { do: 'resolve', record };
  const adviceAt =
    issued.advice_at === ''
      ? Infinity
      : Math.max(parseTime(issued.advice_at), retryAtOf(issuer.setback, config.digest));
  return now >= adviceAt ? { do: 'ask_advice', ...job, issued } : wait(Math.min(renewAt, resolveAt, adviceAt));
}

function whenDue(job: Job, { look }: Seen, now: Millis): Step {
  const { record, config, issuer } = job;
  const { order, setback } = record;
  const isAboutAddresses = !!setback?.sight;
  const pollAt = order?.poll_at ? parseTime(order.poll_at) : 0;
  const quietUntil = Math.max(pollAt, isAboutAddresses ? 0 : retryAtOf(setback, config.digest));
  if (now < quietUntil) return wait(quietUntil);
  // An order by DNS-01 does not depend on the self-check.
  if (order && (order.proof_name !== '' || order.step === 'validating' || order.step === 'finalizing'))
    return { do: 'continue', ...job, order };

  if (look?.thumbprint !== issuer.thumbprint || now >= look.staleAt) return { do: 'look', ...job };
  const { check, staleAt } = look;
  const hold = holdsOf(job, look).find(({ until }) => now < until);
  if (!hold) return order ? { do: 'continue', ...job, order } : { do: 'begin', ...job, check };
  const obstacle = [check.obstacle, hold.why].filter(Boolean).join('; ');
  const told = { ...record, obstacle, node_addresses: check.nodeAddresses };
  return isDeepStrictEqual(told, record) ? wait(Math.min(hold.until, staleAt)) : { do: 'store', record: told };
}

/** Returns the reasons that may delay a validation after a self-check. */
function holdsOf({ record, config, issuer }: Job, { check, since }: Look): Hold[] {
  if (check.verdict === 'blocked') return [{ until: Infinity, why: '' }];
  const holds: Hold[] = [];
  // Some routers answer by themselves to requests from inside their network, so even a doubtful name is tried now and
  // then.
  if (check.verdict === 'doubtful')
    holds.push({ until: Math.max(since + HOUR, lastValidation(record, issuer) + DAY), why: '' });
  if (record.order) return holds;
  const { setback } = record;
  // After a failure of DNS-01, HTTP-01 waits for the backoff. Otherwise the two would alternate without any delay.
  const mayBeEarly =
    check.proofName !== undefined ||
    (!setback?.by_dns && (check.digest === CLEAR || (setback?.count ?? 0) < EARLY_TRIES_MAX));
  const hasChanged = mayBeEarly && check.digest !== setback?.sight;
  if (!hasChanged) holds.push({ until: retryAtOf(setback, config.digest), why: '' });
  return [...holds, holdOf(record, issuer)];
}

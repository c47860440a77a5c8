/** Decides what to do next for one host. */
import { isDeepStrictEqual } from 'node:util';
import { DAY, HOUR, parseTime, type Millis } from '../../lib/clock.js';
import type { SitePem } from '../../model/route/certificate-pem.js';
import { isStaging } from '../../model/route/settings.js';
import type { CertificateOrder } from '../../proto/gen/swarm/v1/CertificateOrder.js';
import type { IssuedCertificate, Issuer, SiteCertificate } from '../../proto/types.js';
import { inherited } from './issued.js';
import { holdOf, lastValidation, retryAtOf, VALIDATIONS, type Hold } from './pace.js';
import { CLEAR, type Sight } from './sight.js';
import { isInternal, type Wish } from './wish.js';

export interface Look {
  sight: Sight;
  /** Of the account for which it was made. */
  thumbprint: string;
  /** The time of the first look. */
  since: Millis;
  staleAt: Millis;
}

/** What this leader has seen of the host. Another leader looks again. */
export interface Seen {
  /** While a certificate is due. */
  look: Look | undefined;
  /** While none is due: when to look up its addresses again. */
  resolveAt: Millis;
}

export interface Situation {
  /** Without an id if none is stored. */
  record: SiteCertificate;
  wish: Wish | undefined;
  /** The one that the wish names. */
  issuer: Issuer | undefined;
  /** The user's own that the host had until now. Only looked for while the record has none. */
  former: SitePem | undefined;
  seen: Seen;
  now: Millis;
}

export interface Job {
  record: SiteCertificate;
  wish: Wish;
  issuer: Issuer;
}

export type Step =
  | { do: 'rest' }
  | { do: 'wait'; until: Millis }
  | { do: 'store' | 'remove' | 'resolve'; record: SiteCertificate }
  | { do: 'create_issuer'; wish: Wish; issuer: Issuer | undefined }
  | ({ do: 'sign' | 'register' | 'look' } & Job)
  | ({ do: 'begin'; sight: Sight } & Job)
  | ({ do: 'continue'; order: CertificateOrder } & Job)
  | ({ do: 'ask_advice'; issued: IssuedCertificate } & Job);

/** After this many failures, only a clear sight ends the wait. Some names get new addresses all day. */
const EARLY_TRIES_MAX = 10;

const wait = (until: Millis): Step => ({ do: 'wait', until });

export function nextStep({ record, wish, issuer, former, seen, now }: Situation): Step {
  if (!wish) return whenUnused(record, now);
  const { issued, order } = record;
  const fits = (made: { issuer_id: string; profile: string }): boolean =>
    made.issuer_id === issuer?.id && made.profile === wish.profile;
  if (former && now < former.notAfter) return { do: 'store', record: { ...record, issued: inherited(former) } };
  if (issued && issued.issuer_id !== issuer?.id && isStaging(wish.directory) && now < parseTime(issued.not_after))
    return wait(parseTime(issued.not_after));
  if (!issuer) return { do: 'create_issuer', wish, issuer };
  const job = { record, wish, issuer };
  if (issued && fits(issued) && now < parseTime(issued.renew_at)) return whenValid(job, issued, seen, now);
  if (isInternal(wish)) return { do: 'sign', ...job };
  // An account stays bound to its external account, so another one needs another key.
  if (wish.eab_id !== '' && wish.eab_id !== issuer.eab_id) return { do: 'create_issuer', wish, issuer };
  if (now < retryAtOf(issuer.setback, wish.digest)) return wait(retryAtOf(issuer.setback, wish.digest));
  // After a setback, this one request finds out for all names whether the authority is back.
  if (issuer.account_url === '' || issuer.settings !== wish.digest || issuer.setback) return { do: 'register', ...job };
  if (order && (!fits(order) || now > parseTime(order.since) + DAY))
    return { do: 'store', record: { ...record, order: null } };
  return whenDue(job, seen, now);
}

/** A route may come back at once, with the next deploy. Then its order and its failures still count. */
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
  const { record, wish, issuer } = job;
  if (record.order || record.setback || record.obstacle !== '')
    return { do: 'store', record: { ...record, order: null, setback: null, obstacle: '' } };
  const renewAt = parseTime(issued.renew_at);
  if (isInternal(wish)) return wait(renewAt);
  if (now >= resolveAt) return { do: 'resolve', record };
  const adviceAt =
    issued.advice_at === '' ? Infinity : Math.max(parseTime(issued.advice_at), retryAtOf(issuer.setback, wish.digest));
  return now >= adviceAt ? { do: 'ask_advice', ...job, issued } : wait(Math.min(renewAt, resolveAt, adviceAt));
}

function whenDue(job: Job, { look }: Seen, now: Millis): Step {
  const { record, wish, issuer } = job;
  const { order, setback } = record;
  const isAboutAddresses = !!setback?.sight;
  const pollAt = order?.poll_at ? parseTime(order.poll_at) : 0;
  const quietUntil = Math.max(pollAt, isAboutAddresses ? 0 : retryAtOf(setback, wish.digest));
  if (now < quietUntil) return wait(quietUntil);
  if (order?.step === 'validating' || order?.step === 'finalizing') return { do: 'continue', ...job, order };

  if (look?.thumbprint !== issuer.thumbprint || now >= look.staleAt) return { do: 'look', ...job };
  const { sight, staleAt } = look;
  const hold = holdsOf(job, look).find(({ until }) => now < until);
  if (!hold) return order ? { do: 'continue', ...job, order } : { do: 'begin', ...job, sight };
  const obstacle = [sight.obstacle, hold.why].filter(Boolean).join('; ');
  const told = { ...record, obstacle, node_addresses: sight.nodeAddresses };
  return isDeepStrictEqual(told, record) ? wait(Math.min(hold.until, staleAt)) : { do: 'store', record: told };
}

/** Returns all that may stand between a look and a validation. */
function holdsOf({ record, wish, issuer }: Job, { sight, since }: Look): Hold[] {
  if (sight.verdict === 'blocked') return [{ until: Infinity, why: '' }];
  const holds: Hold[] = [];
  // Some routers answer by themselves when they are asked from within, so even such a name is tried now and then.
  if (sight.verdict === 'doubtful')
    holds.push({ until: Math.max(since + HOUR, lastValidation(record, issuer) + DAY), why: '' });
  if (record.order) return holds;
  const { setback } = record;
  const hasChanged =
    sight.digest !== setback?.sight && (sight.digest === CLEAR || (setback?.count ?? 0) < EARLY_TRIES_MAX);
  if (!hasChanged) holds.push({ until: retryAtOf(setback, wish.digest), why: '' });
  return [...holds, holdOf(record, issuer)];
}

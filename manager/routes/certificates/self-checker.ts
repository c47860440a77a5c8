/**
 * Runs the self-checks, with which the leader predicts whether an ACME certificate authority could validate a host
 * name. Keeps the last result for each host name, and schedules the next check. A check's verdict is `clear` (the
 * validation would succeed), `unproven` (the leader cannot tell), `doubtful` or `blocked` (it would fail).
 */
import { HOUR, MINUTE, type Clock, type Millis } from '../../../lib/clock.js';
import { isWildcard } from '../../../model/route/hosts.js';
import type { SiteCertificate } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import type { DnsChallengeSolver } from './dns/dns-challenges.js';
import type { TimedSelfCheck, HostObservations } from './next-step.js';
import { computePollDelay } from './rate-limits.js';
import type { ChallengeProbe } from './probe.js';
import { runSelfCheck, matchNodeAddresses, type SelfCheckRequest, type SelfCheck } from './self-check.js';

/**
 * For this long after a host name's first check, checks wait for the reverse proxies of all nodes to answer the
 * challenge.
 */
const WAIT_FOR_ALL_PROXIES: Millis = 2 * MINUTE;
/**
 * The least time between two scheduled checks. So even many waiting host names cause about 20 checks a second at most.
 */
const CHECK_SPACING: Millis = 50;

export class SelfChecker {
  readonly #probe: ChallengeProbe;
  readonly #dnsChallenges: DnsChallengeSolver;
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #lastChecks = new Map<string, TimedSelfCheck>();
  /** By host name: when to look up its addresses in DNS again. */
  readonly #resolveAt = new Map<string, Millis>();
  /** The latest time for which a check was scheduled. */
  #lastScheduledAt: Millis = 0;

  constructor(
    { probe, store, clock }: { probe: ChallengeProbe; store: Store; clock: Clock },
    dnsChallenges: DnsChallengeSolver,
  ) {
    this.#dnsChallenges = dnsChallenges;
    this.#probe = probe;
    this.#store = store;
    this.#clock = clock;
  }

  getObservations(host: string): HostObservations {
    return { lastCheck: this.#lastChecks.get(host), resolveAt: this.#resolveAt.get(host) ?? 0 };
  }

  forget(host: string): void {
    this.#lastChecks.delete(host);
    this.#resolveAt.delete(host);
  }

  /** Runs a check for a host name that needs a new certificate. `thumbprint` identifies the ACME account. */
  async check(certificate: SiteCertificate, thumbprint: string, signal: AbortSignal): Promise<void> {
    const { host } = certificate;
    const last = this.#lastChecks.get(host);
    const since = last?.thumbprint === thumbprint ? last.since : this.#clock.now();
    const awaitsAll = this.#clock.now() < since + WAIT_FOR_ALL_PROXIES;
    const nodes = [...this.#store.view.nodes.values()];
    const check = await this.#chooseChallenge(certificate, { host, thumbprint, nodes, awaitsAll }, signal);
    const now = this.#clock.now();
    this.#lastScheduledAt = Math.max(this.#lastScheduledAt, now) + CHECK_SPACING;
    this.#resolveAt.delete(host);
    this.#lastChecks.set(host, {
      check,
      thumbprint,
      since,
      staleAt: Math.max(now + computePollDelay(now - since), this.#lastScheduledAt),
    });
  }

  /**
   * Chooses the ACME challenge, and returns its self-check. DNS-01 is preferred, since the leader cannot see whether
   * the authority reaches the proxies. After a failure, DNS-01 and HTTP-01 alternate, so that HTTP-01 can still renew a
   * certificate if the DNS credential was revoked.
   *
   * A check's `digest` identifies its result. The certificate's `setback` records its last failed validation, and
   * `setback.sight` is the digest of the check that preceded that validation. If it equals the digest of the DNS-01
   * check, then DNS-01 is what has failed.
   */
  async #chooseChallenge(
    certificate: SiteCertificate,
    request: SelfCheckRequest,
    signal: AbortSignal,
  ): Promise<SelfCheck> {
    /** Where the TXT record of a DNS-01 challenge would go, or the `obstacle` that prevents DNS-01. */
    const location = await this.#dnsChallenges.findLocation(certificate, signal);
    const checkHttp = (): Promise<SelfCheck> => runSelfCheck(this.#probe, request, signal);
    if ('obstacle' in location)
      return isWildcard(certificate.host)
        ? { verdict: 'blocked', ...location, digest: '', nodeAddresses: [] }
        : checkHttp();
    const { name: proofName, digest } = location;
    const dnsCheck: SelfCheck = {
      verdict: 'clear',
      obstacle: '',
      digest,
      nodeAddresses: certificate.node_addresses,
      proofName,
    };
    if (isWildcard(certificate.host) || certificate.setback?.sight !== digest) return dnsCheck;
    const httpCheck = await checkHttp();
    return httpCheck.verdict === 'clear' || httpCheck.verdict === 'unproven' ? httpCheck : dnsCheck;
  }

  /**
   * Looks up a host name whose certificate is valid, and so needs no check. Returns its stored certificate record,
   * updated with the node addresses to which DNS leads now.
   */
  async resolve(certificate: SiteCertificate, signal: AbortSignal): Promise<SiteCertificate> {
    const addresses = await this.#probe.resolve(certificate.host, signal);
    this.#lastChecks.delete(certificate.host);
    this.#resolveAt.set(certificate.host, this.#clock.now() + HOUR);
    if (!Array.isArray(addresses)) return certificate;
    return { ...certificate, node_addresses: matchNodeAddresses(addresses, [...this.#store.view.nodes.values()]) };
  }
}

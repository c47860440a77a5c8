/**
 * Runs the self-checks, with which the leader predicts whether an ACME validation of a host would succeed. Keeps the
 * last result for each host, and schedules the next check.
 */
import { HOUR, MINUTE, type Clock, type Millis } from '../../../lib/clock.js';
import { isWildcard } from '../../../model/route/hosts.js';
import type { SiteCertificate } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import type { Proofs } from './dns/proofs.js';
import type { Look, Seen } from './next-step.js';
import { pauseAfter } from './pace.js';
import type { Probe } from './probe.js';
import { look, nodeAddressesAmong, type Question, type SelfCheck } from './self-check.js';

const WAIT_FOR_ALL_PROXIES: Millis = 2 * MINUTE;
/** However many names wait, they cause about 20 checks a second at most. */
const SPACING: Millis = 50;

export class SelfChecks {
  readonly #probe: Probe;
  readonly #proofs: Proofs;
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #looks = new Map<string, Look>();
  readonly #resolveAt = new Map<string, Millis>();
  /** The latest time for which a check was scheduled. */
  #lastTurn: Millis = 0;

  constructor({ probe, store, clock }: { probe: Probe; store: Store; clock: Clock }, proofs: Proofs) {
    this.#proofs = proofs;
    this.#probe = probe;
    this.#store = store;
    this.#clock = clock;
  }

  seen(host: string): Seen {
    return { look: this.#looks.get(host), resolveAt: this.#resolveAt.get(host) ?? 0 };
  }

  forget(host: string): void {
    this.#looks.delete(host);
    this.#resolveAt.delete(host);
  }

  /** For a host whose certificate is due. */
  async look(record: SiteCertificate, thumbprint: string, signal: AbortSignal): Promise<void> {
    const { host } = record;
    const last = this.#looks.get(host);
    const since = last?.thumbprint === thumbprint ? last.since : this.#clock.now();
    const awaitsAll = this.#clock.now() < since + WAIT_FOR_ALL_PROXIES;
    const nodes = [...this.#store.view.nodes.values()];
    const check = await this.#check(record, { host, thumbprint, nodes, awaitsAll }, signal);
    const now = this.#clock.now();
    this.#lastTurn = Math.max(this.#lastTurn, now) + SPACING;
    this.#resolveAt.delete(host);
    this.#looks.set(host, {
      check,
      thumbprint,
      since,
      staleAt: Math.max(now + pauseAfter(now - since), this.#lastTurn),
    });
  }

  /**
   * DNS-01 is preferred, since the leader cannot see whether the authority reaches the proxies. After a failure, DNS-01
   * and HTTP-01 alternate, so that a revoked DNS credential lets no certificate expire that HTTP-01 could renew.
   */
  async #check(record: SiteCertificate, question: Question, signal: AbortSignal): Promise<SelfCheck> {
    const place = await this.#proofs.placeFor(record, signal);
    const byHttp = (): Promise<SelfCheck> => look(this.#probe, question, signal);
    if ('obstacle' in place)
      return isWildcard(record.host) ? { verdict: 'blocked', ...place, digest: '', nodeAddresses: [] } : byHttp();
    const { name: proofName, digest } = place;
    const byDns: SelfCheck = {
      verdict: 'clear',
      obstacle: '',
      digest,
      nodeAddresses: record.node_addresses,
      proofName,
    };
    if (isWildcard(record.host) || record.setback?.sight !== digest) return byDns;
    const other = await byHttp();
    return other.verdict === 'clear' || other.verdict === 'unproven' ? other : byDns;
  }

  /** For a host whose certificate is valid. Returns its record with the nodes to which DNS leads now. */
  async resolve(record: SiteCertificate, signal: AbortSignal): Promise<SiteCertificate> {
    const addresses = await this.#probe.resolve(record.host, signal);
    this.#looks.delete(record.host);
    this.#resolveAt.set(record.host, this.#clock.now() + HOUR);
    if (!Array.isArray(addresses)) return record;
    return { ...record, node_addresses: nodeAddressesAmong(addresses, [...this.#store.view.nodes.values()]) };
  }
}

/**
 * The client of `Membership.Join`, with which a manager joins the raft group: it calls the managers that it knows until
 * it reaches the leader.
 */
import { Backoff } from '../../../lib/backoff.js';
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import type { Random } from '../../../lib/random.js';
import type { JoinGroupResponse } from '../../../proto/gen/swarm/v1/JoinGroupResponse.js';
import { Membership } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/client.js';
import type { Dialer } from '../../../proto/rpc/transport.js';

const RETRY = { first: 50, most: 1_000 };
/** Long enough for an election, or for another manager to join. */
const PATIENCE: Millis = 10_000;
const CALL_TIMEOUT: Millis = 5_000;
/** More redirects than these mean that the managers do not agree yet which of them leads. */
const REDIRECTS_MAX = 3;

interface Options {
  dialer: Dialer;
  /** host:port of this manager. */
  addr: string;
  /** Returns the host:port of the known managers, in the order in which to try them. */
  via: () => readonly string[];
  clock: Clock;
  random: Random;
  /** Ends the attempts. */
  signal: AbortSignal;
}

export class Admission {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Asks to join with an empty log, and retries for some seconds. Throws the errors of `requestJoin`. */
  async enter(): Promise<JoinGroupResponse> {
    const { clock, random, signal } = this.#options;
    const backoff = new Backoff({ ...RETRY, random });
    const deadline = clock.monotonic() + PATIENCE;
    for (;;) {
      try {
        return await this.ask({ empty: true });
      } catch (error) {
        const isLate = clock.monotonic() >= deadline;
        if (isLate || !(error instanceof SwarmError) || !error.retryable) throw error;
        await sleep(clock, backoff.next(), signal);
      }
    }
  }

  /**
   * Tries each manager once. `empty`: this manager has no raft log. Throws the leader's error (see join-service.ts), or
   * the reason why no leader was found: UNREACHABLE, RAFT_NOT_LEADER, RAFT_NO_QUORUM; LOG_MISSING if no other manager
   * is known.
   */
  async ask({ empty }: { empty: boolean }): Promise<JoinGroupResponse> {
    let reason: SwarmError | undefined;
    for (const addr of new Set(this.#options.via())) {
      if (addr === this.#options.addr) continue;
      try {
        return await this.#follow(addr, empty);
      } catch (error) {
        if (!(error instanceof SwarmError) || !error.retryable) throw error;
        reason = error;
      }
    }
    throw reason ?? swarmError('LOG_MISSING', {}); // a new manager always knows those that promoted it
  }

  async #follow(first: string, empty: boolean): Promise<JoinGroupResponse> {
    let addr = first;
    for (let hops = 0; ; hops++) {
      try {
        return await this.#call(addr, empty);
      } catch (error) {
        const leader = error instanceof SwarmError ? error.leader : undefined;
        if (leader === undefined || hops === REDIRECTS_MAX) throw error;
        addr = leader;
      }
    }
  }

  async #call(addr: string, empty: boolean): Promise<JoinGroupResponse> {
    const { dialer, signal, addr: own } = this.#options;
    const client = dialer.connect(Membership, addr);
    try {
      return await unary(client, 'Join', { addr: own, empty }, { timeoutMs: CALL_TIMEOUT, signal });
    } finally {
      client.close();
    }
  }
}

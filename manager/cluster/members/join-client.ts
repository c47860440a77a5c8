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
import type { ManagerDialer } from '../../../proto/rpc/transport.js';

const RETRY_BACKOFF = { first: 50, most: 1_000 };
/** Long enough for an election, or for another manager to join. */
const JOIN_TIMEOUT: Millis = 10_000;
const CALL_TIMEOUT: Millis = 5_000;
/** More redirects than these mean that the managers do not agree yet which of them leads. */
const REDIRECTS_MAX = 3;

interface Options {
  dialer: ManagerDialer;
  /** host:port of this manager. */
  addr: string;
  /** Returns the host:port of the known managers, in the order in which to try them. */
  getManagerAddrs: () => readonly string[];
  clock: Clock;
  random: Random;
  /** Ends the attempts. */
  signal: AbortSignal;
}

export class RaftJoinClient {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Asks to join with an empty log, and retries for some seconds. Throws the errors of `requestJoin`. */
  async joinWithRetry(): Promise<JoinGroupResponse> {
    const { clock, random, signal } = this.#options;
    const backoff = new Backoff({ ...RETRY_BACKOFF, random });
    const deadline = clock.monotonic() + JOIN_TIMEOUT;
    for (;;) {
      try {
        return await this.requestJoin({ empty: true });
      } catch (error) {
        const isPastDeadline = clock.monotonic() >= deadline;
        if (isPastDeadline || !(error instanceof SwarmError) || !error.retryable) throw error;
        await sleep(clock, backoff.next(), signal);
      }
    }
  }

  /**
   * Tries each manager once. `empty`: this manager has no raft log. Throws the leader's error (see join-service.ts), or
   * the reason why no leader was found: UNREACHABLE, RAFT_NOT_LEADER, RAFT_NO_QUORUM; LOG_MISSING if no other manager
   * is known.
   */
  async requestJoin({ empty }: { empty: boolean }): Promise<JoinGroupResponse> {
    let lastError: SwarmError | undefined;
    for (const addr of new Set(this.#options.getManagerAddrs())) {
      if (addr === this.#options.addr) continue;
      try {
        return await this.#callFollowingRedirects(addr, empty);
      } catch (error) {
        if (!(error instanceof SwarmError) || !error.retryable) throw error;
        lastError = error;
      }
    }
    throw lastError ?? swarmError('LOG_MISSING', {}); // a newly promoted manager always knows others
  }

  async #callFollowingRedirects(firstAddr: string, empty: boolean): Promise<JoinGroupResponse> {
    let addr = firstAddr;
    for (let hops = 0; ; hops++) {
      try {
        return await this.#callJoin(addr, empty);
      } catch (error) {
        const leader = error instanceof SwarmError ? error.leader : undefined;
        if (leader === undefined || hops === REDIRECTS_MAX) throw error;
        addr = leader;
      }
    }
  }

  async #callJoin(addr: string, empty: boolean): Promise<JoinGroupResponse> {
    const { dialer, signal, addr: ownAddr } = this.#options;
    const client = dialer.connect(Membership, addr);
    try {
      return await unary(client, 'Join', { addr: ownAddr, empty }, { timeoutMs: CALL_TIMEOUT, signal });
    } finally {
      client.close();
    }
  }
}

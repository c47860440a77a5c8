/**
 * Resets the TCP connections from and to tasks that are gone without closing them, as after a power loss. The other end
 * would wait for a response, or keep a lock, for hours. The kernel's connection tracking still lists these connections
 * as established. Each remaining socket gets a "tickle", a segment that provokes an ACK, and a rule answers that ACK
 * with a reset (host/network/resets-table.ts).
 */
import { pause, type Clock, type Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { canonicalAddress } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { SingleFlight } from '../../../lib/single-flight.js';
import { output, type Commands } from '../commands.js';
import { Complaint } from '../complaint.js';
import { establishedFlows, type TrackedFlow } from '../conntrack.js';
import type { SendSyn } from './syn.js';
import {
  familyOf,
  RESETS_REMOVAL,
  resetsText,
  TICKLE_FLAGS,
  TICKLE_PORT,
  type HalfOpen,
} from '../../../host/network/resets-table.js';

/**
 * How long to wait for the ACKs after a round of tickles. A Linux socket answers one tickle per 500 ms
 * (tcp_invalid_ratelimit).
 */
const ROUND: Millis = 600;

export interface ResetsOptions {
  commands: Commands;
  sendSyn: SendSyn;
  /** Whether the address is still without a new owner. */
  isEnded: (address: string) => boolean;
  clock: Clock;
  log: Log;
}

export class Resets {
  readonly #options: ResetsOptions;
  readonly #failure: Complaint;
  readonly #pending = new Set<string>();
  readonly #passes = new SingleFlight(() => this.#pass());
  readonly #stop = new AbortController();

  constructor(options: ResetsOptions) {
    this.#options = options;
    this.#failure = new Complaint(options.log, 'cannot reset the connections of lost tasks');
  }

  /** Resolves when the connections of these addresses are reset. A failure is only logged. */
  reset(addresses: readonly string[]): Promise<void> {
    for (const address of addresses) this.#pending.add(address);
    return this.#passes.ask();
  }
  /**
   * Finishes the pending resets, since the next process may not know of them, but no longer waits for the ACKs of
   * distant clients.
   */
  stop(): Promise<void> {
    this.#stop.abort();
    return this.#passes.settled();
  }

  async #pass(): Promise<void> {
    const { commands, isEnded, log } = this.#options;
    const addresses = [...this.#pending];
    this.#pending.clear();
    try {
      const flows = await establishedFlows(commands, new Set(addresses.map(canonicalAddress)));
      // Checked after the listing, so that no listed connection belongs to a new owner of the address.
      const gone = new Set(addresses.filter(isEnded).map(canonicalAddress));
      const sockets = flows.flatMap((flow) => halfOpenOf(flow, gone) ?? []);
      if (sockets.length === 0) return;
      log.info({ addresses: [...gone], count: sockets.length }, 'resetting the connections of lost tasks');
      await this.#resetAll(sockets).finally(() => output(commands, ['nft', '-f', '-'], RESETS_REMOVAL));
      this.#failure.about('');
    } catch (error) {
      this.#failure.about(messageOf(error));
    }
  }
  async #resetAll(all: readonly HalfOpen[]): Promise<void> {
    const { commands, sendSyn, clock } = this.#options;
    for (const flags of Object.values(TICKLE_FLAGS)) {
      for (let at = 0; at < all.length; at += limits.network_resets_max) {
        const sockets = all.slice(at, at + limits.network_resets_max);
        await output(commands, ['nft', '-f', '-'], resetsText(sockets, flags));
        for (const socket of sockets) await sendSyn(familyOf(socket).loopback, TICKLE_PORT);
        await pause(clock, ROUND, this.#stop.signal);
      }
    }
  }
}

/** Returns undefined unless exactly one end is gone. */
function halfOpenOf(flow: TrackedFlow, gone: ReadonlySet<string>): HalfOpen | undefined {
  const { source, responder } = flow;
  if (gone.has(source) === gone.has(responder)) return undefined;
  return gone.has(responder)
    ? { address: source, port: flow.sourcePort, peer: flow.destination, peerPort: flow.destinationPort, responder }
    : { address: responder, port: flow.responderPort, peer: flow.replyTo, peerPort: flow.replyToPort, responder };
}

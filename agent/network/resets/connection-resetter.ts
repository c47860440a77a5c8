/**
 * Resets the TCP connections from and to tasks that are gone without closing them, as after a power loss. Otherwise the
 * surviving end would wait for a response, or keep a lock, for hours. The kernel's connection tracking still lists
 * these connections as established.
 *
 * For each surviving socket, this process sends a SYN to a loopback port. Temporary nftables rules
 * (host/network/resets-table.ts) rewrite the SYN into a "tickle": a segment that makes the socket send an ACK. Another
 * rule answers that ACK with a reset.
 */
import { pause, type Clock, type Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { canonicalizeAddress } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { SingleFlight } from '../../../lib/single-flight.js';
import { runForOutput, type CommandRunner } from '../commands.js';
import { DedupedWarning } from '../deduped-warning.js';
import { listEstablishedFlows, type TrackedFlow } from '../conntrack.js';
import type { SendSyn } from './syn.js';
import {
  getSocketFamily,
  RESETS_REMOVAL_SCRIPT,
  buildResetsScript,
  TICKLE_FLAGS,
  TICKLE_PORT,
  type HalfOpenSocket,
} from '../../../host/network/resets-table.js';

/**
 * How long to wait for the ACKs after a round of tickles. A Linux socket answers one tickle per 500 ms
 * (tcp_invalid_ratelimit).
 */
const ROUND_WAIT: Millis = 600;

export interface ConnectionResetterOptions {
  commands: CommandRunner;
  sendSyn: SendSyn;
  /** Whether the address belonged to a task that is gone, and has not been given to a new owner since. */
  isEnded: (address: string) => boolean;
  clock: Clock;
  log: Log;
}

export class ConnectionResetter {
  readonly #options: ConnectionResetterOptions;
  readonly #warning: DedupedWarning;
  readonly #pending = new Set<string>();
  readonly #passes = new SingleFlight(() => this.#runPass());
  readonly #stop = new AbortController();

  constructor(options: ConnectionResetterOptions) {
    this.#options = options;
    this.#warning = new DedupedWarning(options.log, 'cannot reset the connections of lost tasks');
  }

  /** Resolves when the connections of these addresses are reset. A failure is only logged. */
  reset(addresses: readonly string[]): Promise<void> {
    for (const address of addresses) this.#pending.add(address);
    return this.#passes.request();
  }
  /**
   * Finishes the pending resets, since the next process may not know of them, but no longer waits for the ACKs of
   * distant clients.
   */
  stop(): Promise<void> {
    this.#stop.abort();
    return this.#passes.settled();
  }

  async #runPass(): Promise<void> {
    const { commands, isEnded, log } = this.#options;
    const addresses = [...this.#pending];
    this.#pending.clear();
    try {
      const flows = await listEstablishedFlows(commands, new Set(addresses.map(canonicalizeAddress)));
      // Checked after the listing, so that no listed connection belongs to a new owner of the address.
      const gone = new Set(addresses.filter(isEnded).map(canonicalizeAddress));
      const sockets = flows.flatMap((flow) => toHalfOpenSocket(flow, gone) ?? []);
      if (sockets.length === 0) return;
      log.info({ addresses: [...gone], count: sockets.length }, 'resetting the connections of lost tasks');
      await this.#resetAll(sockets).finally(() => runForOutput(commands, ['nft', '-f', '-'], RESETS_REMOVAL_SCRIPT));
      this.#warning.update('');
    } catch (error) {
      this.#warning.update(getErrorMessage(error));
    }
  }
  /** Sends one round of tickles for each combination of TCP flags in `TICKLE_FLAGS`, in batches of sockets. */
  async #resetAll(halfOpen: readonly HalfOpenSocket[]): Promise<void> {
    const { commands, sendSyn, clock } = this.#options;
    for (const flags of Object.values(TICKLE_FLAGS)) {
      for (let offset = 0; offset < halfOpen.length; offset += limits.network_resets_max) {
        const sockets = halfOpen.slice(offset, offset + limits.network_resets_max);
        await runForOutput(commands, ['nft', '-f', '-'], buildResetsScript(sockets, flags));
        for (const socket of sockets) await sendSyn(getSocketFamily(socket).loopback, TICKLE_PORT);
        await pause(clock, ROUND_WAIT, this.#stop.signal);
      }
    }
  }
}

/**
 * Returns the socket of the end that still exists, or undefined unless exactly one end is gone. `responder` is the
 * server's address after NAT, and `replyTo` the client's.
 */
function toHalfOpenSocket(flow: TrackedFlow, gone: ReadonlySet<string>): HalfOpenSocket | undefined {
  const { source, responder } = flow;
  if (gone.has(source) === gone.has(responder)) return undefined;
  return gone.has(responder)
    ? { address: source, port: flow.sourcePort, peer: flow.destination, peerPort: flow.destinationPort, responder }
    : { address: responder, port: flow.responderPort, peer: flow.replyTo, peerPort: flow.replyToPort, responder };
}

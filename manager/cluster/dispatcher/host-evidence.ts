/**
 * What the leader knows about the host of a node whose heartbeats have stopped: from the node's last connection, and
 * from probes. A probe is a TCP connection attempt. Its result is `closed` if the host refuses it, `silent` if nothing
 * answers, and `unknown` if this host could not send it.
 */
import type { Millis } from '../../../lib/clock.js';
import { isBehindNat } from '../../../model/network/encryption.js';
import { formatAddr } from '../../../proto/rpc/address.js';
import type { HostProbeResult } from '../../../proto/rpc/host-probe.js';
import { PEER_SILENCE_MAX } from '../../../proto/rpc/tcp-connection.js';
import type { Node } from '../../../proto/types.js';

/**
 * - `up`: its kernel answers.
 * - `no_daemon`: its kernel answers, but no daemon runs, since a manager's port is closed.
 * - `gone`: its kernel should answer, and does not.
 * - `no_answer`: it has answered no probe. That proves nothing: a worker behind a firewall or NAT never does.
 */
export type HostState = 'unknown' | 'up' | 'no_daemon' | 'gone' | 'no_answer';

export const isHostUp = (state: HostState): boolean => state === 'up' || state === 'no_daemon';

export interface HostProbeOptions {
  probeHost: (addr: string) => Promise<HostProbeResult>;
  /**
   * The TCP port at which workers are probed. Workers do not listen on it, but a refused connection also shows that the
   * host is up. It is the port on which this manager listens.
   */
  port: number;
}

/**
 * A host counts as silent after this many lost probes in a row. They are sent RETRY_INTERVAL apart, without waiting for
 * each other.
 */
const MISSES_MIN = 3;
const RETRY_INTERVAL: Millis = 250;

export class HostEvidence {
  state: HostState;
  readonly #options: HostProbeOptions;
  #hasAnswered = false;
  /** The probes that were sent, and those that were lost, since the last answer. */
  #probesSent = 0;
  #probesMissed = 0;
  #lastSentAt = -Infinity;
  #firstSentAt = Infinity;

  constructor(options: HostProbeOptions, state: HostState) {
    this.#options = options;
    this.state = state;
  }

  /**
   * Sends a probe if one is due. `interval`: the time between two probes, unless a probe is unanswered and is being
   * retried.
   */
  probe(node: Node, now: Millis, interval: Millis): void {
    const isProbeUnanswered = this.#probesSent > 0 && this.#probesSent < MISSES_MIN;
    if (now - this.#lastSentAt < (isProbeUnanswered ? RETRY_INTERVAL : interval)) return;
    this.#lastSentAt = now;
    this.#firstSentAt = Math.min(this.#firstSentAt, now);
    this.#probesSent++;
    const isManager = Boolean(node.manager_status?.addr);
    const addr = this.#findAddr(node);
    if (addr === undefined) this.#record('silent', isManager);
    else void this.#options.probeHost(addr).then((result) => this.#record(result, isManager));
  }

  /** Returns the address to probe. A worker behind NAT has none, since its router would answer in its place. */
  #findAddr(node: Node): string | undefined {
    const { manager_status: manager, status } = node;
    if (manager?.addr) return manager.addr;
    if (status.addr === '' || isBehindNat(node)) return undefined;
    return formatAddr({ host: status.addr, port: this.#options.port });
  }
  #record(result: HostProbeResult, isManager: boolean): void {
    if (result === 'unknown') return;
    if (result !== 'silent') {
      this.#hasAnswered = true;
      this.#probesSent = this.#probesMissed = 0;
      this.state = isManager && result === 'closed' ? 'no_daemon' : 'up';
    } else if (++this.#probesMissed >= MISSES_MIN) {
      if (isManager || this.#hasAnswered) this.state = 'gone';
      // The host has never answered a probe. It may still count as up, because it was up when the node's last
      // connection ended. That evidence expires once the probes have gone unanswered for PEER_SILENCE_MAX.
      else if (this.state === 'unknown' || this.#lastSentAt - this.#firstSentAt > PEER_SILENCE_MAX)
        this.state = 'no_answer';
    }
  }
}

/**
 * Checks the health of the network path to one other node, over plain VXLAN or WireGuard. In each round, it sends
 * probes of one or more sizes, and records the largest one that is answered. A probe is a UDP datagram, and its answer
 * an ICMP error from the peer's kernel. It goes `via` an overlay network, the WireGuard tunnel, or the hosts' own
 * network (the underlay).
 */
import type { Cancel } from '../../../lib/clock.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import { buildProbe, type PeerPath } from './plan.js';
import type { PathProbeResult, SendProbe } from './probe.js';
import { recordAnswer, recordMiss, listProbeSizes, markSuspect, UNKNOWN_PATH_STATE, type PathState } from './state.js';

/** For how many rounds a late answer still counts. A congested path is slow, not broken. */
const ROUNDS_TO_ANSWER = 4;

export class WatchedPath {
  path: PeerPath;
  readonly #send: SendProbe;
  readonly #onAnswer: () => void;
  #state = UNKNOWN_PATH_STATE;
  #hasAnswered = false;
  /**
   * The size of the largest probe that was answered in this round, or 0 if none was. Undefined while no round is in
   * progress.
   */
  #largestAnswered: number | undefined;
  #openProbes: { cancel: Cancel; rounds: number }[] = [];

  constructor(path: PeerPath, send: SendProbe, onAnswer: () => void) {
    this.path = path;
    this.#send = send;
    this.#onAnswer = onAnswer;
  }

  get state(): PathState {
    return this.#state;
  }
  /** Whether the path may work although its probes are unanswered, because a firewall filters the ICMP replies. */
  get #mayLackIcmp(): boolean {
    return this.path.via === 'underlay' && !this.#hasAnswered;
  }
  /**
   * Whether unanswered probes show that the path is broken, and not just that ICMP is filtered. On a fallback path
   * (`isFallback`), they always do. Such a path is unencrypted because its WireGuard handshake has failed, and that
   * failure is a second sign that the path is broken.
   */
  get isConclusive(): boolean {
    return !this.#mayLackIcmp || this.path.isFallback;
  }
  /** `maxPacketSize` is the largest packet size that gets through; 0 if none does. */
  toReport(carried = this.#state.maxPacketSize): NetworkPath {
    const { peer, port, encrypted, mtu } = this.path;
    return { node_id: peer.node_id, port, encrypted, mtu, carried, may_lack_icmp: this.#mayLackIcmp };
  }

  /** Makes the path be probed in every round, until its health is clear. */
  markSuspect(): void {
    this.#state = markSuspect(this.#state, this.path.mtu);
  }
  /** Starts a round by sending its probes. Does nothing if a round is in progress. */
  probe(): void {
    if (this.#largestAnswered !== undefined) return;
    this.#largestAnswered = 0;
    for (const size of listProbeSizes(this.#state, this.path.mtu)) {
      const cancel = this.#send(buildProbe(this.path, size), (result) => this.#handleResult(size, result));
      this.#openProbes.push({ cancel, rounds: 0 });
    }
  }
  /**
   * Ends the round. If no probe of the full MTU was answered, that is recorded as a miss. Stops waiting for probes that
   * are too old.
   */
  endRound(): void {
    if (this.#largestAnswered !== undefined)
      this.#state = recordMiss(this.#state, this.#largestAnswered, this.path.mtu);
    this.#largestAnswered = undefined;
    for (const probe of this.#openProbes) probe.rounds++;
    while (this.#openProbes[0]?.rounds === ROUNDS_TO_ANSWER) this.#openProbes.shift()?.cancel();
  }
  cancel(): void {
    for (const { cancel } of this.#openProbes.splice(0)) cancel();
    this.#largestAnswered = undefined;
  }

  #handleResult(size: number, result: PathProbeResult): void {
    if (result === 'unsent') {
      // This host could not send the probe, which normally says nothing about the path, so its health becomes unknown.
      // In the underlay, the probe counts as lost instead: it uses VXLAN's port, so a local firewall that blocks the
      // probe also blocks real traffic.
      if (this.path.via !== 'underlay') this.#finishRound(UNKNOWN_PATH_STATE);
      return;
    }
    this.#hasAnswered = true;
    if (size >= this.path.mtu) this.#finishRound(recordAnswer(this.#state));
    else if (this.#largestAnswered !== undefined) this.#largestAnswered = Math.max(this.#largestAnswered, size);
  }
  #finishRound(state: PathState): void {
    this.#state = state;
    this.cancel();
    this.#onAnswer();
  }
}

/** Sends the probes of one path to another node, and feeds their results into the path's state (state.ts). */
import type { Cancel } from '../../../lib/clock.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import { probeOf, type Path } from './plan.js';
import type { ProbeResult, SendProbe } from './probe.js';
import { answered, missed, sizesToProbe, suspected, UNKNOWN, type PathState } from './state.js';

/** For how many rounds a late answer still counts. A congested path is slow, not broken. */
const ROUNDS_TO_ANSWER = 4;

export class WatchedPath {
  path: Path;
  readonly #send: SendProbe;
  readonly #onAnswer: () => void;
  #state = UNKNOWN;
  #hasAnswered = false;
  /** The largest answered size of this round. Undefined if no probe of this round is open. */
  #largest: number | undefined;
  #open: { cancel: Cancel; rounds: number }[] = [];

  constructor(path: Path, send: SendProbe, onAnswer: () => void) {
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
   * Whether unanswered probes are a reason to act. On a fallback path, the failed WireGuard handshake is a second sign.
   */
  get isConclusive(): boolean {
    return !this.#mayLackIcmp || this.path.isFallback;
  }
  report(carried = this.#state.carried): NetworkPath {
    const { peer, port, encrypted, mtu } = this.path;
    return { node_id: peer.node_id, port, encrypted, mtu, carried, may_lack_icmp: this.#mayLackIcmp };
  }

  suspect(): void {
    this.#state = suspected(this.#state, this.path.mtu);
  }
  /** Does nothing while probes of this round are open. */
  probe(): void {
    if (this.#largest !== undefined) return;
    this.#largest = 0;
    for (const size of sizesToProbe(this.#state, this.path.mtu)) {
      const cancel = this.#send(probeOf(this.path, size), (result) => this.#note(size, result));
      this.#open.push({ cancel, rounds: 0 });
    }
  }
  endRound(): void {
    if (this.#largest !== undefined) this.#state = missed(this.#state, this.#largest, this.path.mtu);
    this.#largest = undefined;
    for (const probe of this.#open) probe.rounds++;
    while (this.#open[0]?.rounds === ROUNDS_TO_ANSWER) this.#open.shift()?.cancel();
  }
  cancel(): void {
    for (const { cancel } of this.#open.splice(0)) cancel();
    this.#largest = undefined;
  }

  #note(size: number, result: ProbeResult): void {
    if (result === 'unsent') {
      // In the underlay, probes use the port of VXLAN, so a firewall treats both alike.
      if (this.path.via !== 'underlay') this.#settle(UNKNOWN);
      return;
    }
    this.#hasAnswered = true;
    if (size >= this.path.mtu) this.#settle(answered(this.#state));
    else if (this.#largest !== undefined) this.#largest = Math.max(this.#largest, size);
  }
  #settle(state: PathState): void {
    this.#state = state;
    this.cancel();
    this.#onAnswer();
  }
}

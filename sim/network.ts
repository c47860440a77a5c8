import type { Millis } from '../lib/clock.js';
import type { PeerMessage } from '../raft/messages.js';
import type { Context } from './context.js';

/** The current faults of the network. Probabilities are in thousandths. */
export interface Weather {
  readonly loss: number;
  readonly duplication: number;
  readonly delayMin: Millis;
  readonly delayMax: Millis;
  /** Probability that a message takes ten times as long, so that many others overtake it. */
  readonly stragglers: number;
}

const SNAPSHOT_COPY_DELAY_MAX = 3000; // ms
const KEPT_MAX = 500; // messages; the buffers of a connection are limited too

/**
 * Carries messages between members. They can be late, reordered, duplicated or lost. Each direction of a link can be
 * cut separately. Messages over a cut link are lost, or kept until the cut ends, as on a connection that stays open.
 */
export class Network {
  weather: Weather;
  readonly #context: Context;
  readonly #receive: (message: PeerMessage) => void;
  readonly #cut = new Map<string, 'lose' | 'keep'>();
  #kept: PeerMessage[] = [];

  constructor(context: Context, weather: Weather, receive: (message: PeerMessage) => void) {
    this.#context = context;
    this.weather = weather;
    this.#receive = receive;
  }
  cut(from: string, to: string, messages: 'lose' | 'keep'): void {
    this.#cut.set(from + to, messages);
  }
  heal(): void {
    this.#cut.clear();
    const kept = this.#kept;
    this.#kept = [];
    for (const message of this.#context.dice.shuffled(kept)) this.#carry(message);
  }
  send(messages: readonly PeerMessage[]): void {
    const { dice, queue, stats, trace } = this.#context;
    const { loss, duplication } = this.weather;
    stats.messages += messages.length;
    for (const message of messages) {
      if (dice.chance(loss)) trace?.(`${message.from} -> ${message.to} ${message.kind} is lost`);
      else this.#carry(message);
      if (!dice.chance(duplication)) continue;
      // A copy of a snapshot can do harm only when its receiver has gone far beyond it.
      if (message.kind === 'snapshot') queue.after(dice.span(0, SNAPSHOT_COPY_DELAY_MAX), () => this.#carry(message));
      else this.#carry(message);
    }
  }
  #carry(message: PeerMessage): void {
    const { dice, queue } = this.#context;
    const { delayMin, delayMax, stragglers } = this.weather;
    const delay = dice.span(delayMin, delayMax) * (dice.chance(stragglers) ? 10 : 1);
    queue.after(delay, () => {
      // The check is made on arrival. So a cut also affects messages on their way, and those that were sent shortly
      // before its end arrive.
      const cut = this.#cut.get(message.from + message.to);
      if (!cut) this.#receive(message);
      else if (cut === 'keep' && this.#kept.length < KEPT_MAX) this.#kept.push(message);
    });
  }
}

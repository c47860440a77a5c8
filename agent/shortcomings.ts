/**
 * Finds out what this host lacks to be a node, for `swarm node inspect`. The check starts programs, and hosts seldom
 * change. So it runs after the start, each hour, and when another part of the agent notices a change.
 */
import { HOUR, type Clock, type Millis } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import { pause } from './pause.js';

const PERIOD: Millis = HOUR;
/**
 * Longest time that the first check waits for a session. After a crash of the daemon, the node is down unless it has
 * one within seconds, and the check's programs would delay it.
 */
const SESSION_FIRST: Millis = 2_000;

export interface ShortcomingsOptions {
  /** Returns one line for each problem: what is missing, and how to fix it. */
  look: () => Promise<readonly string[]>;
  /** Called when `known` has changed. It is empty at first. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

export class Shortcomings {
  readonly #options: ShortcomingsOptions;
  #known: readonly string[] = [];
  #next = new AbortController();
  readonly #connected = new AbortController();

  constructor(options: ShortcomingsOptions) {
    this.#options = options;
  }

  get known(): readonly string[] {
    return this.#known;
  }

  /** Checks again at once, because the host may have changed. */
  lookAgain(): void {
    this.#next.abort();
  }

  /** Call it when a session has begun. */
  connected(): void {
    this.#connected.abort();
  }

  /** Runs until `signal` is aborted. */
  async watch(signal: AbortSignal): Promise<void> {
    await pause(this.#options.clock, SESSION_FIRST, AbortSignal.any([signal, this.#connected.signal]));
    while (!signal.aborted) {
      this.#next = new AbortController();
      const next = AbortSignal.any([signal, this.#next.signal]);
      await this.#look(signal);
      await pause(this.#options.clock, PERIOD, next);
    }
  }

  async #look(signal: AbortSignal): Promise<void> {
    const { look, onChange, log } = this.#options;
    try {
      const found = await look();
      if (signal.aborted || found.join('\n') === this.#known.join('\n')) return;
      this.#known = found;
      if (found.length > 0) log.warn({ found }, 'the check of this host has found problems');
      onChange();
    } catch (error) {
      log.warn({ err: messageOf(error) }, 'cannot check what this host lacks');
    }
  }
}

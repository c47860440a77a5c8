/**
 * Finds this node's data path address: the address of its end of overlay networks. A host may start before its networks
 * are up, for example when all hosts start at once after a power failure. Then it has no address, or only an address in
 * another network. No event reports the right address, so this class polls until the host has it.
 */
import { isIP } from 'node:net';
import { pause, type Clock, type Millis } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import type { Log } from '../lib/log.js';

/**
 * `announced` is the IP address at which other nodes reach this node, and `local` is the address from which it sends.
 * "" means unknown.
 */
export interface DataPath {
  announced: string;
  local: string;
  /** Whether `local` is a temporary substitute for the intended address, which this host does not have yet. */
  isStandIn?: boolean;
  /** Whether the user named an interface, whose address may change. */
  isOfInterface?: boolean;
}

export interface DataPathOptions {
  look: () => Promise<DataPath>;
  clock: Clock;
  log: Log;
}

const PERIOD: Millis = 500;
const FOLLOW_PERIOD: Millis = 5_000;

export class DataPathFinder {
  readonly #options: DataPathOptions;
  #known: DataPath = { announced: '', local: '' };
  /** Whether the problem has been logged. It is logged once. */
  #told = false;

  constructor(options: DataPathOptions) {
    this.#options = options;
  }

  get known(): DataPath {
    return this.#known;
  }
  /** Resolves the addresses again. Returns whether this node has its intended address. */
  async look(): Promise<boolean> {
    const { look, log } = this.#options;
    let err = 'no route to any manager';
    try {
      const found = await look();
      if (found.local !== '' || this.#known.local === '') this.#known = found;
    } catch (error) {
      err = messageOf(error);
    }
    const { announced, local, isStandIn = false } = this.#known;
    if (!this.#told && local === '') log.error({ err }, 'the address of the data path is unknown');
    if (!this.#told && local !== '' && isStandIn)
      log.warn({ address: announced, meanwhile: local }, 'this host does not have the address of its data path yet');
    this.#told = true;
    return local !== '' && !isStandIn;
  }
  /** Resolves to true once the node has its intended address, or to false when aborted. */
  async untilFound(signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      await pause(this.#options.clock, PERIOD, signal);
      if (!signal.aborted && (await this.look())) return !signal.aborted;
    }
    return false;
  }
  /**
   * Calls `onChange` each time the interface that the user named gets a different address of the same IP version, until
   * aborted.
   */
  async follow(signal: AbortSignal, onChange: () => void): Promise<void> {
    const { look, clock, log } = this.#options;
    while (this.#known.isOfInterface && !signal.aborted) {
      await pause(clock, FOLLOW_PERIOD, signal);
      const before = this.#known.local;
      const found = await look().catch(() => this.#known); // the interface may be down for a while
      if (signal.aborted || found.local === before || isIP(found.local) !== isIP(before)) continue;
      log.warn({ before, now: found.local }, 'this host has a new address of its data path');
      this.#known = found;
      onChange();
    }
  }
}

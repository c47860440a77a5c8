/**
 * Finds this node's data path address: the address of its end of overlay networks. A host may start before its networks
 * are up, for example when all hosts start at once after a power failure. Then it has no address, or only an address in
 * another network. No event reports the right address, so this class polls until the host has it.
 */
import { isIP } from 'node:net';
import { pause, type Clock, type Millis } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Log } from '../lib/log.js';

/**
 * `announced` is the IP address at which other nodes reach this node, and `local` is the address from which it sends.
 * "" means unknown.
 */
export interface DataPathAddresses {
  announced: string;
  local: string;
  /** Whether `local` is a temporary substitute for the intended address, which this host does not have yet. */
  isStandIn?: boolean;
  /** Whether the user specified a network interface instead of an IP address. The interface's address may change. */
  isOfInterface?: boolean;
}

export interface DataPathFinderOptions {
  resolve: () => Promise<DataPathAddresses>;
  clock: Clock;
  log: Log;
}

const RETRY_INTERVAL: Millis = 500;
const WATCH_INTERVAL: Millis = 5_000;

export class DataPathFinder {
  readonly #options: DataPathFinderOptions;
  #current: DataPathAddresses = { announced: '', local: '' };
  /** Whether the problem has been logged. It is logged once. */
  #hasLogged = false;

  constructor(options: DataPathFinderOptions) {
    this.#options = options;
  }

  get current(): DataPathAddresses {
    return this.#current;
  }
  /** Resolves the addresses again. Returns whether this node has its intended address. */
  async refresh(): Promise<boolean> {
    const { resolve, log } = this.#options;
    let err = 'no route to any manager';
    try {
      const found = await resolve();
      if (found.local !== '' || this.#current.local === '') this.#current = found;
    } catch (error) {
      err = getErrorMessage(error);
    }
    const { announced, local, isStandIn = false } = this.#current;
    if (!this.#hasLogged && local === '') log.error({ err }, 'the address of the data path is unknown');
    if (!this.#hasLogged && local !== '' && isStandIn)
      log.warn({ address: announced, meanwhile: local }, 'this host does not have the address of its data path yet');
    this.#hasLogged = true;
    return local !== '' && !isStandIn;
  }
  /** Resolves to true once the node has its intended address, or to false when aborted. */
  async waitUntilFound(signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      await pause(this.#options.clock, RETRY_INTERVAL, signal);
      if (!signal.aborted && (await this.refresh())) return !signal.aborted;
    }
    return false;
  }
  /**
   * Calls `onChange` each time the interface that the user named gets a different address of the same IP version, until
   * aborted.
   */
  async watchInterface(signal: AbortSignal, onChange: () => void): Promise<void> {
    const { resolve, clock, log } = this.#options;
    while (this.#current.isOfInterface && !signal.aborted) {
      await pause(clock, WATCH_INTERVAL, signal);
      const before = this.#current.local;
      const found = await resolve().catch(() => this.#current); // the interface may be down for a while
      if (signal.aborted || found.local === before || isIP(found.local) !== isIP(before)) continue;
      log.warn({ before, now: found.local }, 'this host has a new address of its data path');
      this.#current = found;
      onChange();
    }
  }
}

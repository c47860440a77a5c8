/**
 * Frees the private copies of a node that was removed from its swarm, since no backup will use them. Its repositories
 * stay, because one of them may be all that is left of another host's data.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';

interface RemovalCleanerOptions {
  /** Removes the private copies. */
  clean: () => Promise<void>;
  clock: Clock;
  log: Log;
}

export class RemovalCleaner {
  readonly #options: RemovalCleanerOptions;
  /** When a refusal next leads to a cleanup. */
  #dueAt: Millis | undefined;

  constructor(options: RemovalCleanerOptions) {
    this.#options = options;
  }

  /** Call this each time a manager refuses the node as removed. */
  async handleRefusal(): Promise<void> {
    const { clean, clock, log } = this.#options;
    this.#dueAt ??= clock.monotonic() + limits.held_removal_wait_ms;
    if (clock.monotonic() < this.#dueAt) return;
    this.#dueAt = Infinity;
    await clean().catch((error: unknown) => {
      this.#dueAt = undefined;
      log.warn({ reason: getErrorMessage(error) }, 'cannot remove the private copies of volumes');
    });
  }

  handleSessionStarted(): void {
    this.#dueAt = undefined;
  }
}

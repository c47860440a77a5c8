/**
 * Decides when an overdue node is declared down: at once, unless a large share of the nodes is missing. Then the fault
 * is more likely with the managers or their network, and replacing all those tasks would do more harm than waiting. So
 * the first verdict waits, and the others follow at a limited rate.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';

/** A large share is more than this, and at least so many nodes. A manager of five serves a fifth of the nodes. */
const SHARE = 0.15;
const NODES_MIN = 5;
const FIRST_WAIT: Millis = 10_000;
/** After that, this share of the nodes is declared down in each step. It is smaller if most are missing. */
const STEP: Millis = 1_000;
const SHARE_PER_STEP = { some: 0.02, most: 0.002 };

export interface BrakeOptions {
  clock: Clock;
  log: Log;
  onDown: (nodeId: string) => void;
}

export class Brake {
  readonly #options: BrakeOptions;
  /** The longest overdue first. */
  readonly #overdue = new Set<string>();
  #perStep = 0;
  #cancel: Cancel | undefined;

  constructor(options: BrakeOptions) {
    this.#options = options;
  }

  /** `nodes`: those that are not down. `missing`: those of them that are absent or late without a known cause. */
  overdue(nodeId: string, { nodes, missing }: { nodes: number; missing: number }): void {
    const { log, onDown } = this.#options;
    if (!this.#cancel) {
      if (missing < NODES_MIN || missing <= SHARE * nodes) return onDown(nodeId);
      log.warn({ nodes, missing }, 'many nodes are silent at once: they are declared down slowly, in case they work');
      this.#stepAfter(FIRST_WAIT);
    }
    this.#perStep = Math.ceil(nodes * SHARE_PER_STEP[missing > nodes / 2 ? 'most' : 'some']);
    this.#overdue.add(nodeId);
  }
  /** The node is back, or was removed. */
  forget(nodeId: string): void {
    if (this.#overdue.delete(nodeId) && this.#overdue.size === 0) this.clear();
  }
  clear(): void {
    this.#overdue.clear();
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #stepAfter(wait: Millis): void {
    this.#cancel = this.#options.clock.after(wait, () => {
      this.#stepAfter(STEP);
      for (const nodeId of [...this.#overdue].slice(0, this.#perStep)) {
        this.forget(nodeId);
        this.#options.onDown(nodeId);
      }
    });
  }
}

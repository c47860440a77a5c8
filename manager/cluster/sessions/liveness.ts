import type { Cancel, Clock, Millis } from '../../../lib/clock.js';

export interface LivenessOptions {
  clock: Clock;
  /** Called when the node has nearly used up its grace. Must send it something that its kernel has to acknowledge. */
  ask?: (id: string) => void;
  /** Whether the node's kernel has acknowledged everything that was sent. */
  answers?: (id: string) => Promise<boolean>;
  /**
   * Called when the node has been silent for longer than its grace, but its kernel answers. Called once per silence.
   */
  busy?: (id: string) => void;
  /** Called when a busy node is heard again. */
  recovered?: (id: string) => void;
  /** Called when the node counts as down. It is no longer watched. */
  expired: (id: string) => void;
}

interface Watched {
  grace: Millis;
  heardAt: Millis;
  /** `asked`: its grace is nearly over. `busy`: its grace is over, but its kernel answers. */
  state: 'heard' | 'asked' | 'busy';
  cancel: Cancel;
}

/** Time before the end of the grace when the node is asked: several round trips across a continent. */
const ASK_BEFORE: Millis = 250;
/** Time to read what arrived while this manager stood still, before a node counts as down. */
const READING: Millis = 50;
/** If this manager stood still for longer, sessions may have ended, and nodes must first find it again. */
const STOOD_STILL: Millis = 1_000;
/** Time between two checks of a busy node. */
const LOOK_AGAIN: Millis = 500;
/**
 * A node whose kernel answers may be silent for this many times its grace. Its daemon may hang forever, and then its
 * tasks must run elsewhere.
 */
const BUSY_GRACES = 6;

/**
 * Calls `expired` once for each node that stays silent for longer than its grace, unless it is only busy. A message
 * from a node costs no timer. Time by which our own timers are late does not count: they fire before waiting messages
 * are read. An `id` may also stand for a node's session, or for a manager's link.
 */
export class Liveness {
  readonly #options: LivenessOptions;
  readonly #nodes = new Map<string, Watched>();

  constructor(options: LivenessOptions) {
    this.#options = options;
  }
  /** Watches the node from now on. It may be silent for `grace` milliseconds. */
  watch(id: string, grace: Millis): void {
    this.forget(id);
    const watched: Watched = { grace, heardAt: this.#now, state: 'heard', cancel: () => {} };
    this.#nodes.set(id, watched);
    this.#arm(id, watched);
  }
  heard(id: string): void {
    const watched = this.#nodes.get(id);
    if (!watched) return;
    watched.heardAt = this.#now;
    if (watched.state === 'busy') {
      watched.state = 'heard';
      this.#options.recovered?.(id);
    }
  }
  forget(id: string): void {
    this.#nodes.get(id)?.cancel();
    this.#nodes.delete(id);
  }
  clear(): void {
    for (const id of [...this.#nodes.keys()]) this.forget(id);
  }

  /** How many have been silent for more than half of their grace. */
  get late(): number {
    const now = this.#now;
    let late = 0;
    for (const { heardAt, grace } of this.#nodes.values()) if (now - heardAt > grace / 2) late++;
    return late;
  }

  get #now(): Millis {
    return this.#options.clock.monotonic();
  }
  #arm(id: string, watched: Watched): void {
    const end = watched.heardAt + watched.grace;
    const due = { heard: end - ASK_BEFORE, asked: end + READING, busy: this.#now + LOOK_AGAIN }[watched.state];
    watched.cancel = this.#options.clock.after(due - this.#now, () => {
      const late = this.#now - due;
      watched.heardAt = late > STOOD_STILL ? this.#now : watched.heardAt + late;
      void this.#look(id, watched);
    });
  }
  async #look(id: string, watched: Watched): Promise<void> {
    const { ask, answers, busy, expired } = this.#options;
    const { grace, heardAt } = watched;
    const silence = this.#now - heardAt;
    if (silence < grace - ASK_BEFORE) watched.state = 'heard';
    else if (watched.state === 'heard') {
      watched.state = 'asked';
      ask?.(id);
    } else if (silence >= grace) {
      const isThere = silence < BUSY_GRACES * grace && (await answers?.(id)) === true;
      if (this.#nodes.get(id) !== watched) return; // removed, or watched again, during the await
      if (watched.heardAt !== heardAt) watched.state = 'heard';
      else if (!isThere) {
        this.#nodes.delete(id);
        return expired(id);
      } else if (watched.state === 'busy') ask?.(id);
      else {
        watched.state = 'busy';
        busy?.(id);
      }
    }
    this.#arm(id, watched);
  }
}

import { byPosition, type Direction, type LogEntry, type Position } from '../../protocol/logs.js';

export const PAGE_ENTRIES_MAX = 1_000;
const PAGE_CHARACTERS_MAX = 1024 * 1024;

/**
 * Collects a page: of the entries on one side of a position, the nearest. They may come in any order, and twice. The
 * page reaches only as far as all tasks are complete, or a busy task would seem silent beside a quiet one.
 */
export class Nearest {
  readonly #toward: Direction;
  readonly #from: Position | null;
  #entries = new Map<Position, LogEntry>();
  #characters = 0;
  #edge: Position | null = null;

  constructor(toward: Direction, from: Position | null) {
    this.#toward = toward;
    this.#from = from;
  }

  /** Whether the position is on the wanted side. */
  isAhead(at: Position): boolean {
    return this.#toward === 'earlier'
      ? this.#from === null || at < this.#from
      : this.#from !== null && at >= this.#from;
  }
  /** Whether the page cannot reach this far. */
  isBeyond(at: Position): boolean {
    return this.#edge !== null && (this.#toward === 'earlier' ? at < this.#edge : at >= this.#edge);
  }

  add(entry: LogEntry): void {
    if (!this.isAhead(entry.at) || this.isBeyond(entry.at)) return;
    this.#entries.set(entry.at, entry);
    this.#characters += entry.text.length;
    if (this.#entries.size > 2 * PAGE_ENTRIES_MAX || this.#characters > 2 * PAGE_CHARACTERS_MAX) this.#prune();
  }
  /** Entries beyond `edge` are missing. */
  endAt(edge: Position): void {
    if (!this.isBeyond(edge)) this.#edge = edge;
  }

  page(): { entries: LogEntry[]; edge: Position | null } {
    this.#prune();
    return { entries: [...this.#entries.values()].sort(byPosition), edge: this.#edge };
  }

  #prune(): void {
    const sorted = [...this.#entries.values()].filter(({ at }) => !this.isBeyond(at)).sort(byPosition);
    this.#entries = new Map();
    this.#characters = 0;
    for (const entry of this.#toward === 'earlier' ? sorted.reverse() : sorted) {
      if (this.#entries.size >= PAGE_ENTRIES_MAX || this.#characters >= PAGE_CHARACTERS_MAX)
        return this.endAt(this.#toward === 'earlier' ? justAfter(entry.at) : entry.at);
      this.#entries.set(entry.at, entry);
      this.#characters += entry.text.length;
    }
  }
}

/** Returns a position after all that begin with this one, and before the others. */
export const justAfter = (at: Position): Position => `${at}~`;

import { SECOND, type Clock, type Millis } from '../../lib/clock.js';
import type { Io } from '../app.js';
import { asLines, exact, onOneLine } from '../render/visible.js';
import type { Size } from '../terminal.js';

/**
 * A line whose text changes as the work progresses, such as a count. Output to a file or a pipe is throttled to a few
 * of its versions.
 */
export interface ChangingLine {
  /** Identifies the line across its versions. */
  key: string;
  text: string;
  /** This version is a result, and must not be dropped by the throttling. */
  isFinal?: boolean;
}

export type ProgressLine = string | ChangingLine;

/** Shows progress to the user. */
export interface Display {
  show(lines: readonly ProgressLine[]): void;
}

const getText = (line: ProgressLine): string => (typeof line === 'string' ? line : line.text);

export const displayOf = (io: Io): Display =>
  io.terminalSize
    ? new TerminalDisplay((text) => io.err(exact(text)), io.terminalSize)
    : new PlainDisplay((text) => io.err(text), io.clock);

/**
 * For a terminal: overwrites the previous lines. Shows only as many as fit, because the cursor cannot return to lines
 * that have left the screen.
 */
export class TerminalDisplay implements Display {
  readonly #write: (text: string) => void;
  readonly #size: () => Size;
  #drawn: readonly string[] = [];

  constructor(write: (text: string) => void, size: () => Size) {
    this.#write = write;
    this.#size = size;
  }
  show(lines: readonly ProgressLine[]): void {
    const { rows, columns } = this.#size();
    // Truncate, because a wrapped line would break the count of drawn lines.
    const cut = fitting(lines.map(getText), rows).map((line) => [...onOneLine(line)].slice(0, columns - 1).join(''));
    if (cut.length === this.#drawn.length && cut.every((line, i) => line === this.#drawn[i])) return;
    const up = this.#drawn.length > 0 ? `\x1b[${this.#drawn.length}A` : '';
    // CSI A: cursor up; CSI J: erase below (ECMA-48)
    this.#write(`${up}\x1b[J${cut.map((line) => `${line}\n`).join('')}`);
    this.#drawn = cut;
  }
}

/** Reserves the last row for the cursor. */
function fitting(lines: readonly string[], rows: number): readonly string[] {
  const most = Math.max(1, rows - 1);
  if (lines.length <= most) return lines;
  const first = lines.slice(0, most - 1);
  return [...first, `… and ${lines.length - first.length} more lines`];
}

/** Most work finishes before this delay, which is about when the reader of a log would suspect a hang. */
const FIRST_CHANGE_AFTER: Millis = 10 * SECOND;
const NEXT_CHANGE_AFTER: Millis = 30 * SECOND;

/** For a file or a pipe: writes only the lines that were not in the previous call, and throttles changing lines. */
export class PlainDisplay implements Display {
  readonly #write: (text: string) => void;
  readonly #clock: Clock;
  #last: ReadonlySet<ProgressLine> = new Set();
  /** For each changing line, by key: the text that was written last, and the earliest time for the next write. */
  readonly #changing = new Map<string, { text: string; dueAt: Millis }>();

  constructor(write: (text: string) => void, clock: Clock) {
    this.#write = write;
    this.#clock = clock;
  }
  show(lines: readonly ProgressLine[]): void {
    for (const line of lines)
      if (typeof line === 'string' ? !this.#last.has(line) : this.#admit(line)) this.#write(asLines([getText(line)]));
    this.#last = new Set(lines);
  }

  /** Returns whether this version of the line is due, and if so records it as written. */
  #admit({ key, text, isFinal = false }: ChangingLine): boolean {
    const now = this.#clock.monotonic();
    const last = this.#changing.get(key) ?? { text: '', dueAt: now + FIRST_CHANGE_AFTER };
    const isDue = text !== last.text && (isFinal || now >= last.dueAt);
    this.#changing.set(key, isDue ? { text, dueAt: now + NEXT_CHANGE_AFTER } : last);
    return isDue;
  }
}

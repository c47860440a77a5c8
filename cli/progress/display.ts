import { SECOND, type Clock, type Millis } from '../../lib/clock.js';
import type { Io } from '../app.js';
import { joinLines, toRawOutput, escapeToOneLine } from '../render/escape.js';
import type { TerminalSize } from '../terminal.js';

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
export interface ProgressDisplay {
  show(lines: readonly ProgressLine[]): void;
}

const getText = (line: ProgressLine): string => (typeof line === 'string' ? line : line.text);

export const createDisplay = (io: Io): ProgressDisplay =>
  io.terminalSize
    ? new TerminalDisplay((text) => io.err(toRawOutput(text)), io.terminalSize)
    : new PlainDisplay((text) => io.err(text), io.clock);

/**
 * For a terminal: overwrites the previous lines. Shows only as many as fit, because the cursor cannot return to lines
 * that have left the screen.
 */
export class TerminalDisplay implements ProgressDisplay {
  readonly #write: (text: string) => void;
  readonly #size: () => TerminalSize;
  #drawn: readonly string[] = [];

  constructor(write: (text: string) => void, size: () => TerminalSize) {
    this.#write = write;
    this.#size = size;
  }
  show(lines: readonly ProgressLine[]): void {
    const { rows, columns } = this.#size();
    // Truncate, because a wrapped line would break the count of drawn lines.
    const visible = truncateToRows(lines.map(getText), rows).map((line) =>
      [...escapeToOneLine(line)].slice(0, columns - 1).join(''),
    );
    if (visible.length === this.#drawn.length && visible.every((line, i) => line === this.#drawn[i])) return;
    const up = this.#drawn.length > 0 ? `\x1b[${this.#drawn.length}A` : '';
    // CSI A: cursor up; CSI J: erase below (ECMA-48)
    this.#write(`${up}\x1b[J${visible.map((line) => `${line}\n`).join('')}`);
    this.#drawn = visible;
  }
}

/** Reserves the last row for the cursor. */
function truncateToRows(lines: readonly string[], rows: number): readonly string[] {
  const maxLines = Math.max(1, rows - 1);
  if (lines.length <= maxLines) return lines;
  const first = lines.slice(0, maxLines - 1);
  return [...first, `… and ${lines.length - first.length} more lines`];
}

/** Most work finishes before this delay, which is about when the reader of a log would suspect a hang. */
const FIRST_UPDATE_DELAY: Millis = 10 * SECOND;
const UPDATE_INTERVAL: Millis = 30 * SECOND;

/** For a file or a pipe: writes only the lines that were not in the previous call, and throttles changing lines. */
export class PlainDisplay implements ProgressDisplay {
  readonly #write: (text: string) => void;
  readonly #clock: Clock;
  #previousLines: ReadonlySet<ProgressLine> = new Set();
  /** For each changing line, by key: the text that was written last, and the earliest time for the next write. */
  readonly #changingLines = new Map<string, { text: string; dueAt: Millis }>();

  constructor(write: (text: string) => void, clock: Clock) {
    this.#write = write;
    this.#clock = clock;
  }
  show(lines: readonly ProgressLine[]): void {
    for (const line of lines)
      if (typeof line === 'string' ? !this.#previousLines.has(line) : this.#claimWrite(line))
        this.#write(joinLines([getText(line)]));
    this.#previousLines = new Set(lines);
  }

  /** Returns whether this version of the line is due, and if so records it as written. */
  #claimWrite({ key, text, isFinal = false }: ChangingLine): boolean {
    const now = this.#clock.monotonic();
    const last = this.#changingLines.get(key) ?? { text: '', dueAt: now + FIRST_UPDATE_DELAY };
    const isDue = text !== last.text && (isFinal || now >= last.dueAt);
    this.#changingLines.set(key, isDue ? { text, dueAt: now + UPDATE_INTERVAL } : last);
    return isDue;
  }
}

import type { Io } from '../app.js';
import { asLines, exact, onOneLine } from '../render/visible.js';
import type { Size } from '../terminal.js';

/** Shows progress to the user. */
export interface Display {
  show(lines: readonly string[]): void;
}

export const displayOf = (io: Io): Display =>
  io.terminalSize
    ? new TerminalDisplay((text) => io.err(exact(text)), io.terminalSize)
    : new PlainDisplay((text) => io.err(text));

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
  show(lines: readonly string[]): void {
    const { rows, columns } = this.#size();
    // a wrapped line would break the count of lines
    const cut = fitting(lines, rows).map((line) => [...onOneLine(line)].slice(0, columns - 1).join(''));
    if (cut.length === this.#drawn.length && cut.every((line, i) => line === this.#drawn[i])) return;
    const up = this.#drawn.length > 0 ? `\x1b[${this.#drawn.length}A` : '';
    // CSI A: cursor up; CSI J: erase below (ECMA-48)
    this.#write(`${up}\x1b[J${cut.map((line) => `${line}\n`).join('')}`);
    this.#drawn = cut;
  }
}

/** Keeps the last row for the cursor. */
function fitting(lines: readonly string[], rows: number): readonly string[] {
  const most = Math.max(1, rows - 1);
  if (lines.length <= most) return lines;
  const first = lines.slice(0, most - 1);
  return [...first, `… and ${lines.length - first.length} more lines`];
}

/** For a file or a pipe: writes only the lines that the previous call did not have. */
export class PlainDisplay implements Display {
  readonly #write: (text: string) => void;
  #last: ReadonlySet<string> = new Set();

  constructor(write: (text: string) => void) {
    this.#write = write;
  }
  show(lines: readonly string[]): void {
    for (const line of lines) if (!this.#last.has(line)) this.#write(asLines([line]));
    this.#last = new Set(lines);
  }
}

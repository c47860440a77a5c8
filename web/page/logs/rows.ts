/** Groups log lines into rows. A stack trace becomes one row, so a level filter shows or hides it as a whole. */
import type { Millis } from '../../../lib/clock.js';
import { timeOf } from '../../protocol/logs.js';
import type { Line } from './lines.js';

export interface Sieve {
  /** The lowest level that is shown. */
  least?: 'warn' | 'error' | undefined;
  /**
   * Whether the lines are search results. The lines between them are missing, so no line is treated as a continuation.
   */
  areMatches?: boolean;
}

export interface Rows {
  /** The first line of each row. */
  heads: Line[];
  /** The further lines of each multi-line row, by the row's first line. */
  rests: Map<Line, Line[]>;
}

/** A program prints a stack trace all at once, so a later line is not part of it. */
const PAUSE_MAX: Millis = 250;
const LINES_OF_ROW_MAX = 500;
/** In a Go stack trace, only every other line is indented. */
const GO_TRACE = /^goroutine \d+ \[/;

export function rowsOf(lines: readonly Line[], { least, areMatches = false }: Sieve): Rows {
  const { heads, rests } = areMatches ? { heads: [...lines], rests: new Map<Line, Line[]>() } : grouped(lines);
  const passes = ({ entry, level }: Line): boolean => entry.is === 'event' || level === 'error' || level === least;
  return { heads: least ? heads.filter(passes) : heads, rests };
}

function grouped(lines: readonly Line[]): Rows {
  const heads: Line[] = [];
  const rests = new Map<Line, Line[]>();
  const open = { stdout: new Map<string, Line>(), stderr: new Map<string, Line>(), request: new Map<string, Line>() };
  for (const line of lines) {
    const { entry } = line;
    const head = entry.is === 'event' ? undefined : open[entry.is].get(entry.task);
    if (head && line.time - head.time <= PAUSE_MAX && continues(line, head)) {
      const rest = rests.get(head) ?? [];
      if (rest.length < LINES_OF_ROW_MAX) {
        rest.push(line);
        rests.set(head, rest);
        continue;
      }
    }
    heads.push(line);
    if (entry.is !== 'event') open[entry.is].set(entry.task, line);
  }
  return { heads, rests };
}

const continues = (line: Line, head: Line): boolean =>
  line.isIndented || (head.text.startsWith('goroutine ') && GO_TRACE.test(head.text) && line.text !== '');

/** Returns the rows as a text file. */
export function fileOf({ heads, rests }: Rows): string {
  const textOf = ({ at, origin, text }: Line): string =>
    `${timeOf(at)} ${origin ? `${origin.name}@${origin.node} |` : '---'} ${text}\n`;
  return heads
    .flatMap((head) => [head, ...(rests.get(head) ?? [])])
    .map(textOf)
    .join('');
}

/** Arranges lines as rows: a stack trace is one row, and filters take it or leave it as a whole. */
import type { Millis } from '../../../lib/clock.js';
import { timeOf } from '../../protocol/logs.js';
import type { Line } from './lines.js';
import type { Search } from './search.js';

export interface Sieve {
  search?: Search | undefined;
  /** `warn` includes errors. */
  only?: 'warn' | 'error' | 'stderr' | undefined;
}

export interface Rows {
  /** The first line of each row. */
  heads: Line[];
  /** The other lines of the rows that have some. */
  rests: Map<Line, Line[]>;
  /** False: the search has not reached all lines yet. */
  isComplete: boolean;
}

/** A program prints a stack trace at once. */
const PAUSE_MAX: Millis = 250;
const LINES_OF_ROW_MAX = 500;
/** In a trace of Go, only every other line is indented. */
const GO_TRACE = /^goroutine \d+ \[/;
/** The clock is asked after this many characters. */
const CHARACTERS_PER_LOOK = 4_000;

/** A search stops when `isLate` returns true. The next call continues it, since the lines remember its results. */
export function rowsOf(lines: readonly Line[], sieve: Sieve, isLate: () => boolean): Rows {
  const { search, only } = sieve;
  const isComplete = !search || searchIn(lines, search, isLate);
  const { heads, rests } = grouped(lines);
  if (!search && !only) return { heads, rests, isComplete };
  const isFound = (line: Line): boolean => line.searched === search && line.isFound;
  const passes = (head: Line): boolean =>
    hasKind(head, only) && (!search || isFound(head) || (rests.get(head)?.some(isFound) ?? false));
  return { heads: heads.filter(passes), rests, isComplete };
}

function hasKind({ entry, level }: Line, only: Sieve['only']): boolean {
  if (only === undefined || entry.is === 'event') return true;
  return only === 'stderr' ? entry.is === 'stderr' : level === 'error' || level === only;
}

/** Begins with the latest lines, which are on the screen. */
function searchIn(lines: readonly Line[], search: Search, isLate: () => boolean): boolean {
  let characters = 0;
  const isCutShort = lines.findLast((line) => {
    if (line.searched === search) return false;
    line.searched = search;
    line.isFound = search.test(line.text);
    characters += line.text.length + 1;
    if (characters < CHARACTERS_PER_LOOK) return false;
    characters = 0;
    return isLate();
  });
  return !isCutShort;
}

function grouped(lines: readonly Line[]): Pick<Rows, 'heads' | 'rests'> {
  const heads: Line[] = [];
  const rests = new Map<Line, Line[]>();
  const open = { stdout: new Map<string, Line>(), stderr: new Map<string, Line>() };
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

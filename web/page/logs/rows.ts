/**
 * Groups log lines into rows. A stack trace becomes one row, so a level filter shows or hides it as a whole. A line
 * whose entry `is` an 'event' was not logged by a task. It always has its own row, and passes every level filter.
 */
import type { Millis } from '../../../lib/clock.js';
import { getPositionTime } from '../../protocol/logs.js';
import type { BufferedLine } from './lines.js';

export interface LogRowOptions {
  /** The lowest level that is shown. */
  minLevel?: 'warn' | 'error' | undefined;
  /**
   * Whether the lines are search results. The lines between them are missing, so no line is treated as a continuation.
   */
  areMatches?: boolean;
}

export interface LogRows {
  /** The first line of each row. */
  firstLines: BufferedLine[];
  /** The further lines of each multi-line row, by the row's first line. */
  continuations: Map<BufferedLine, BufferedLine[]>;
}

/** A program prints a stack trace all at once, so a later line is not part of it. */
const CONTINUATION_GAP_MAX_MS: Millis = 250;
const ROW_LINES_MAX = 500;
/** In a Go stack trace, only every other line is indented. */
const GO_TRACE = /^goroutine \d+ \[/;

export function buildLogRows(lines: readonly BufferedLine[], { minLevel, areMatches = false }: LogRowOptions): LogRows {
  const { firstLines, continuations } = areMatches
    ? { firstLines: [...lines], continuations: new Map<BufferedLine, BufferedLine[]>() }
    : groupLines(lines);
  const passesLevelFilter = ({ entry, level }: BufferedLine): boolean =>
    entry.is === 'event' || level === 'error' || level === minLevel;
  return { firstLines: minLevel ? firstLines.filter(passesLevelFilter) : firstLines, continuations };
}

function groupLines(lines: readonly BufferedLine[]): LogRows {
  const firstLines: BufferedLine[] = [];
  const continuations = new Map<BufferedLine, BufferedLine[]>();
  const lastFirstLineByTask = {
    stdout: new Map<string, BufferedLine>(),
    stderr: new Map<string, BufferedLine>(),
    request: new Map<string, BufferedLine>(),
  };
  for (const line of lines) {
    const { entry } = line;
    const firstLine = entry.is === 'event' ? undefined : lastFirstLineByTask[entry.is].get(entry.task);
    if (firstLine && line.time - firstLine.time <= CONTINUATION_GAP_MAX_MS && isContinuation(line, firstLine)) {
      const continuation = continuations.get(firstLine) ?? [];
      if (continuation.length < ROW_LINES_MAX) {
        continuation.push(line);
        continuations.set(firstLine, continuation);
        continue;
      }
    }
    firstLines.push(line);
    if (entry.is !== 'event') lastFirstLineByTask[entry.is].set(entry.task, line);
  }
  return { firstLines, continuations };
}

const isContinuation = (line: BufferedLine, firstLine: BufferedLine): boolean =>
  line.isIndented || (firstLine.text.startsWith('goroutine ') && GO_TRACE.test(firstLine.text) && line.text !== '');

/** Returns the rows as a text file. */
export function formatLogFile({ firstLines, continuations }: LogRows): string {
  const formatLine = ({ at, origin, text }: BufferedLine): string =>
    `${getPositionTime(at)} ${origin ? `${origin.name}@${origin.node} |` : '---'} ${text}\n`;
  return firstLines
    .flatMap((firstLine) => [firstLine, ...(continuations.get(firstLine) ?? [])])
    .map(formatLine)
    .join('');
}

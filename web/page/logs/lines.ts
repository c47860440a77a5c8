/**
 * The buffer that holds a browser tab's part of a log: all entries between two positions. A position is a timestamp
 * with a tie-breaker, and sorts as text. An entry is a line of a task's output, a line of the reverse proxy's access
 * log (`request`), or an event from the cluster's history (`event`).
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import {
  compareByPosition,
  getPositionTime,
  type LogEntry,
  type LogTask,
  type LogEntryPosition,
} from '../../protocol/logs.js';
import { toPlainText } from './ansi.js';
import { detectLevel, detectRequestLevel, type LogLineLevel } from './levels.js';

export const LINES_MAX = 50_000;
const CHARACTERS_MAX = 24 * 1024 * 1024;

/** The task that wrote a line. */
export interface BufferedLineSource extends LogTask {
  /** Selects the task's colour: the N of the CSS variable --series-N. */
  series: number;
}

export interface BufferedLine {
  id: number;
  at: LogEntryPosition;
  time: Millis;
  entry: LogEntry;
  /** Undefined for an event. */
  origin: BufferedLineSource | undefined;
  /** The displayed text, without colour codes. */
  text: string;
  level: LogLineLevel | undefined;
  /** Whether the line looks like a continuation of the previous line, as in a stack trace. */
  isIndented: boolean;
}

const INDENTED = /^(\s+\S|Caused by: )/;

let lastId = 0;

export function toBufferedLine(entry: LogEntry, origin: BufferedLineSource | undefined): BufferedLine {
  const isEvent = entry.is === 'event';
  const text = isEvent ? [entry.text, ...(entry.lastLines ?? [])].map(toPlainText).join('\n') : toPlainText(entry.text);
  return {
    id: ++lastId,
    at: entry.at,
    time: parseTime(getPositionTime(entry.at)),
    entry,
    origin,
    text,
    level: isEvent ? undefined : entry.is === 'request' ? detectRequestLevel(text) : detectLevel(text),
    isIndented: INDENTED.test(text),
  };
}

export class LogBuffer {
  /** Sorted by position. */
  all: BufferedLine[] = [];
  /** The start of the buffered range, inclusive. Null: the beginning of the log. */
  start: LogEntryPosition | null = null;
  /** The end of the buffered range, exclusive. Null: the range reaches the present. */
  end: LogEntryPosition | null = null;
  /** Whether lines were evicted to make room for others. */
  hasOverflowed = false;
  #characters = 0;

  /**
   * Merges sorted lines into the buffer, and returns how many were new. On overflow, evicts lines from the side
   * `dropAt`.
   */
  add(lines: readonly BufferedLine[], dropAt: 'start' | 'end'): number {
    const inRange = lines.filter(({ at }) => at >= (this.start ?? '') && (this.end === null || at < this.end));
    const first = inRange[0];
    if (!first) return 0;
    const later = this.all.splice(this.all.findLastIndex(({ at }) => at < first.at) + 1);
    const knownPositions = new Set(later.map(({ at }) => at));
    const newLines = inRange.filter(({ at }) => !knownPositions.has(at));
    for (const line of later.concat(newLines).sort(compareByPosition)) this.all.push(line);
    for (const { text } of newLines) this.#characters += text.length;
    this.#evictOverflow(dropAt);
    return newLines.length;
  }

  /** Returns the position of each task's last line. */
  listLastPositions(): { task: string; at: LogEntryPosition }[] {
    const last = new Map<string, LogEntryPosition>();
    for (const { origin, at } of this.all) if (origin) last.set(origin.id, at);
    return [...last].map(([task, at]) => ({ task, at }));
  }

  #evictOverflow(dropAt: 'start' | 'end'): void {
    let count = 0;
    for (; this.all.length - count > LINES_MAX || this.#characters > CHARACTERS_MAX; count++)
      this.#characters -= this.all.at(dropAt === 'start' ? count : -1 - count)?.text.length ?? 0;
    if (count === 0) return;
    this.hasOverflowed = true;
    if (dropAt === 'end') this.end = this.all.splice(-count)[0]?.at ?? null;
    else {
      this.all.splice(0, count);
      this.start = this.all[0]?.at ?? null;
    }
  }
}

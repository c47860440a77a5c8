/**
 * The buffer that holds a tab's part of a log: all entries between two positions. A position is a timestamp with a
 * tie-breaker, and sorts as text.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { byPosition, timeOf, type LogEntry, type LogTask, type Position } from '../../protocol/logs.js';
import { plainOf } from './ansi.js';
import { levelOf, levelOfRequest, type Level } from './levels.js';

export const LINES_MAX = 50_000;
const CHARACTERS_MAX = 24 * 1024 * 1024;

/** The task that wrote a line. */
export interface Origin extends LogTask {
  /** Selects the task's colour: the N of the CSS variable --series-N. */
  series: number;
}

export interface Line {
  id: number;
  at: Position;
  time: Millis;
  entry: LogEntry;
  /** Undefined for a timeline event. */
  origin: Origin | undefined;
  /** The displayed text, without colour codes. */
  text: string;
  level: Level | undefined;
  /** Whether the line looks like a continuation of the previous line, as in a stack trace. */
  isIndented: boolean;
}

const INDENTED = /^(\s+\S|Caused by: )/;

let lastId = 0;

export function lineOf(entry: LogEntry, origin: Origin | undefined): Line {
  const isEvent = entry.is === 'event';
  const text = isEvent ? [entry.text, ...(entry.lastLines ?? [])].map(plainOf).join('\n') : plainOf(entry.text);
  return {
    id: ++lastId,
    at: entry.at,
    time: parseTime(timeOf(entry.at)),
    entry,
    origin,
    text,
    level: isEvent ? undefined : entry.is === 'request' ? levelOfRequest(text) : levelOf(text),
    isIndented: INDENTED.test(text),
  };
}

export class Lines {
  /** Sorted by position. */
  all: Line[] = [];
  /** The start of the buffered range, inclusive. Null: the beginning of the log. */
  start: Position | null = null;
  /** The end of the buffered range, exclusive. Null: the range reaches the present. */
  end: Position | null = null;
  /** Whether lines were evicted to make room for others. */
  hasOverflowed = false;
  #characters = 0;

  /**
   * Merges sorted lines into the buffer, and returns how many were new. On overflow, evicts lines from the side
   * `dropAt`.
   */
  add(lines: readonly Line[], dropAt: 'start' | 'end'): number {
    const inside = lines.filter(({ at }) => at >= (this.start ?? '') && (this.end === null || at < this.end));
    const first = inside[0];
    if (!first) return 0;
    const later = this.all.splice(this.all.findLastIndex(({ at }) => at < first.at) + 1);
    const known = new Set(later.map(({ at }) => at));
    const fresh = inside.filter(({ at }) => !known.has(at));
    for (const line of later.concat(fresh).sort(byPosition)) this.all.push(line);
    for (const { text } of fresh) this.#characters += text.length;
    this.#makeRoom(dropAt);
    return fresh.length;
  }

  /** Returns the position of each task's last line. */
  known(): { task: string; at: Position }[] {
    const last = new Map<string, Position>();
    for (const { origin, at } of this.all) if (origin) last.set(origin.id, at);
    return [...last].map(([task, at]) => ({ task, at }));
  }

  #makeRoom(dropAt: 'start' | 'end'): void {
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

/** The lines of tasks, with what has happened between them. */
import type { Tone } from '../../model/timeline/sentences.js';
import type { Call } from './messages.js';

export interface LogSource {
  kind: 'service' | 'stack' | 'task';
  /** Of a task: its id. */
  name: string;
}

/**
 * Begins with a time in UTC, with nine digits after the second. Positions sort as text. An entry has the same one
 * whenever it is read, so readers use them to continue, and to recognize what they have.
 */
export type Position = string;

export const POSITION = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z/;

/** Returns the position before all entries of this time. Undefined: it is no time. */
export function positionAt(time: string): Position | undefined {
  if (POSITION.test(time)) return timeOf(time);
  const second = new Date(time).toJSON()?.slice(0, 19) as string | undefined; // null for an invalid time
  const position = `${second}.${(/\.(\d+)/.exec(time)?.[1] ?? '').padEnd(9, '0').slice(0, 9)}Z`;
  return POSITION.test(position) ? position : undefined;
}

export const timeOf = (position: Position): string => position.slice(0, 30);

export const byPosition = (a: { at: Position }, b: { at: Position }): number =>
  a.at < b.at ? -1 : a.at > b.at ? 1 : 0;

export interface LogLine {
  is: 'stdout' | 'stderr';
  at: Position;
  /** An id. */
  task: string;
  text: string;
  /** How much of a long line is left out. */
  cutBytes?: number;
}

/** An entry of the timeline, or a gap. */
export interface LogEvent {
  is: 'event';
  at: Position;
  text: string;
  tone: Tone | 'gap';
  /** What the managers have kept of a task whose own log cannot be read. */
  lastLines?: string[];
}

export type LogEntry = LogLine | LogEvent;

export interface LogTask {
  id: string;
  /** "web.2". In the log of a stack, it lacks the stack's name. */
  name: string;
  node: string;
}

export interface LogPart {
  /** Sorted. */
  entries: LogEntry[];
  /** Those of the lines in `entries`. */
  tasks: LogTask[];
  /** All reasons why lines are missing. Unset: as before. */
  notices?: string[];
}

export interface LogSubject {
  title: string;
  /** What it belongs to. "": nothing. */
  service: string;
  stack: string;
  command: string;
}

export type Direction = 'earlier' | 'later';

export interface LogPageRequest {
  source: LogSource;
  toward: Direction;
  /** Null: the present. An entry at this position counts as later. */
  from: Position | null;
}

/** All entries between `from` and `edge`. */
export interface LogPage extends LogPart {
  subject: LogSubject;
  /** Where the next page begins. Null: there is none. */
  edge: Position | null;
}

export interface LogFollowRequest {
  source: LogSource;
  /** Null: the beginning. */
  from: Position | null;
  /** The last line that the tab has of each task. */
  known: Pick<LogLine, 'task' | 'at'>[];
}

export interface LogCalls {
  logPage: Call<LogPageRequest, LogPage>;
  /** The entries that the tab lacks, then new ones. Events may come again. */
  logFollow: Call<LogFollowRequest, LogPart>;
}

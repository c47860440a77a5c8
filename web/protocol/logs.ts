/** The lines of tasks, with what has happened between them. */
import type { Millis } from '../../lib/clock.js';
import type { Tone } from '../../model/timeline/sentences.js';
import type { Call, Nothing } from './messages.js';

export interface LogSource {
  kind: 'service' | 'stack' | 'task';
  /** Of a task: its id. */
  name: string;
}

/** Which lines are wanted. It goes by names, so it also selects what was removed. */
export interface LogQuery {
  source: LogSource;
  of: 'output' | 'stderr' | 'requests';
  /** A regular expression of RE2. "": every line. */
  pattern: string;
  ignoresCase: boolean;
  /** Positions. `until` no longer counts. "": no bound. */
  since: string;
  until: string;
}

/** Whether it leaves out lines that lie between those that it has. */
export const isSearch = ({ of, pattern }: LogQuery): boolean => pattern !== '' || of === 'requests';

/**
 * Begins with a time in UTC, with nine digits after the second. Positions sort as text. An entry has the same one
 * whenever it is read, so readers use them to continue, and to recognize what they have.
 */
export type Position = string;

export const POSITION = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z/;

export const timeOf = (position: Position): string => position.slice(0, 30);

export const byPosition = (a: { at: Position }, b: { at: Position }): number =>
  a.at < b.at ? -1 : a.at > b.at ? 1 : 0;

export interface LogLine {
  is: 'stdout' | 'stderr' | 'request';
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
  /** Of a gap in the kept lines: from when to when they are missing. */
  span?: Span;
  /** What the managers have kept of a task whose own log cannot be read. */
  lastLines?: string[];
}

export interface Span {
  from: Millis;
  to: Millis;
}

export type LogEntry = LogLine | LogEvent;

export interface LogTask {
  id: string;
  /** "web.2". In the log of a stack, it lacks the stack's name. Of requests: the node that took them. */
  name: string;
  node: string;
}

export interface LogPart {
  /** Sorted. */
  entries: LogEntry[];
  /** Those of the lines in `entries`. */
  tasks: LogTask[];
  /** Why lines are missing, such as a node that is down. Unset: as before. */
  notices?: string[];
  /** When the nodes were asked, by the server's clock. Only a part that reaches the present has it. */
  searchedAt?: Millis;
}

export interface LogSubject {
  title: string;
  /** What it belongs to. "": nothing. */
  service: string;
  stack: string;
  isRemoved: boolean;
  /** `off`: it has routes, and none logs its requests. */
  requests: 'none' | 'off' | 'on';
  command: string;
}

export type Direction = 'earlier' | 'later';

export interface LogPageRequest {
  query: LogQuery;
  toward: Direction;
  /** Null: the end of the query's range. An entry at this position counts as later. */
  from: Position | null;
}

/** All entries between `from` and `edge`. */
export interface LogPage extends LogPart {
  subject: LogSubject;
  /** Where the next page begins. Null: there is none. */
  edge: Position | null;
}

export interface LogFollowRequest {
  query: LogQuery;
  /** Null: the beginning. */
  from: Position | null;
  /** The last line that the tab has of each task. */
  known: Pick<LogLine, 'task' | 'at'>[];
  /** The last one that the tab was told. */
  searchedAt: Millis;
}

/** The matches in equal parts of a span. Without a bound in the query, it reaches to the first match, or to now. */
export interface LogCounts extends Span {
  /** Empty: nothing matches. */
  counts: number[];
  gaps: Span[];
  /** False: the nodes are still counting. */
  isComplete: boolean;
}

export interface RemovedService {
  name: string;
  stack: string;
  at: Millis;
}

export interface LogCalls {
  logPage: Call<LogPageRequest, LogPage>;
  /** The entries that the tab lacks, then new ones. Events may come again. */
  logFollow: Call<LogFollowRequest, LogPart>;
  logCounts: Call<LogQuery, LogCounts>;
  /** The services that were removed while their lines may still be kept, the latest first. */
  logRemoved: Call<Nothing, RemovedService[]>;
}

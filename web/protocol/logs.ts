/**
 * The data of the web UI's log view: the log lines of tasks, interleaved with events from the cluster's history (the
 * timeline).
 */
import type { Millis } from '../../lib/clock.js';
import type { EntryTone } from '../../model/timeline/sentences.js';
import type { CallSignature, EmptyRequest } from './messages.js';

export interface LogSource {
  kind: 'service' | 'stack' | 'task';
  /** The name of the service or stack, or the id of the task. */
  name: string;
}

/** Selects log lines. Sources are matched by name, so the lines of removed services and stacks can be selected too. */
export interface LogQuery {
  source: LogSource;
  /** `output`: stdout and stderr. `requests`: the reverse proxy's log of HTTP requests. */
  of: 'output' | 'stderr' | 'requests';
  /** An RE2 regular expression. "" matches every line. */
  pattern: string;
  ignoresCase: boolean;
  /** The time range, as `LogEntryPosition`s. `until` is exclusive. "" means no bound. */
  since: string;
  until: string;
}

/** Whether the query filters lines, so that consecutive results are not necessarily adjacent in the log. */
export const isSearch = ({ of, pattern }: LogQuery): boolean => pattern !== '' || of === 'requests';

/**
 * Identifies an entry. It begins with a UTC time with nine fractional digits, and positions sort as text. An entry has
 * the same position on every read, so clients use positions to resume and to drop duplicates.
 */
export type LogEntryPosition = string;

export const POSITION_PATTERN = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z/;

export const getPositionTime = (position: LogEntryPosition): string => position.slice(0, 30);

export const compareByPosition = (a: { at: LogEntryPosition }, b: { at: LogEntryPosition }): number =>
  a.at < b.at ? -1 : a.at > b.at ? 1 : 0;

export interface LogLine {
  is: 'stdout' | 'stderr' | 'request';
  at: LogEntryPosition;
  /** The task's id. */
  task: string;
  text: string;
  /** The number of bytes that were truncated from a long line. */
  cutBytes?: number;
}

/** A timeline event, or a notice that lines are missing (a gap). `tone` is its severity, which decides its colour. */
export interface LogEvent {
  is: 'event';
  at: LogEntryPosition;
  text: string;
  tone: EntryTone | 'gap';
  /** For a gap in the stored logs: the time range whose lines are missing. */
  span?: LogViewTimeRange;
  /** The last lines of a task as the managers have saved them, if the task's own log cannot be read. */
  lastLines?: string[];
}

export interface LogViewTimeRange {
  from: Millis;
  to: Millis;
}

export type LogEntry = LogLine | LogEvent;

export interface LogTask {
  id: string;
  /**
   * Such as "web.2". In a stack's log, the stack's prefix is omitted. For requests, this is the node that received
   * them.
   */
  name: string;
  node: string;
}

export interface LogChunk {
  /** Sorted by position. */
  entries: LogEntry[];
  /** The tasks that wrote the lines in `entries`. */
  tasks: LogTask[];
  /** Why lines are missing, such as a node being down. If unset, the previous notices still apply. */
  notices?: string[];
  /** When the nodes were queried, by the server's clock. Set only if the chunk reaches the present. */
  searchedAt?: Millis;
}

/** Describes the task, service or stack whose log is shown. */
export interface LogSubject {
  title: string;
  /** The service and the stack that the source belongs to. "" if there is none. */
  service: string;
  stack: string;
  isRemoved: boolean;
  /**
   * Whether there is a request log. `none`: the source has no HTTP routes. `off`: it has routes, but none logs its
   * requests.
   */
  requests: 'none' | 'off' | 'on';
  /** The equivalent `swarm` command. */
  command: string;
}

export type PageDirection = 'earlier' | 'later';

export interface LogPageRequest {
  query: LogQuery;
  toward: PageDirection;
  /** Null: the end of the query's range. An entry at exactly this position belongs to the later page. */
  from: LogEntryPosition | null;
}

/** All entries between the request's `from` and `edge`. */
export interface LogPage extends LogChunk {
  subject: LogSubject;
  /** Where the next page begins. Null if there is no further page. */
  edge: LogEntryPosition | null;
}

export interface LogFollowRequest {
  query: LogQuery;
  /** Null: the beginning of the log. */
  from: LogEntryPosition | null;
  /** For each task, the position of the last line that the browser tab already has. */
  known: Pick<LogLine, 'task' | 'at'>[];
  /** The last `searchedAt` that the tab has received. */
  searchedAt: Millis;
}

/**
 * The number of matches in each of several equal time buckets. If the query has no bounds, the range is from the first
 * match until now.
 */
export interface LogCounts extends LogViewTimeRange {
  /** Empty if nothing matches. */
  counts: number[];
  gaps: LogViewTimeRange[];
  /** False while the nodes are still counting. */
  isComplete: boolean;
}

export interface RemovedService {
  name: string;
  stack: string;
  at: Millis;
}

export interface LogCalls {
  logPage: CallSignature<LogPageRequest, LogPage>;
  /** Streams the entries that the tab is missing, and then new entries. Events may be sent more than once. */
  logFollow: CallSignature<LogFollowRequest, LogChunk>;
  logCounts: CallSignature<LogQuery, LogCounts>;
  /** The removed services whose logs may still be retained, the most recently removed first. */
  logRemoved: CallSignature<EmptyRequest, RemovedService[]>;
}

/**
 * The data of the timeline and of the usage charts. `since` and `until` are written as for `swarm timeline`: times, or
 * durations such as "6h".
 */
import type { FailureRelation } from '../../model/timeline/preceding-changes.js';
import type { TimelineEntryKind } from '../../model/timeline/kinds.js';
import type { EntryTone } from '../../model/timeline/sentences.js';
import type { SeriesKind } from '../../model/usage/history.js';
import type { SettingDifference } from '../../model/words/differences.js';
import type { CallSignature } from './messages.js';
import type { TableChange } from './picture.js';

/**
 * One row of the timeline. Consecutive identical events are merged into one. The kind `gap` stands for a time whose
 * events are missing.
 */
export interface TimelineEvent {
  /** Ids sort as text, in chronological order. */
  id: string;
  kind: TimelineEntryKind | 'gap';
  /** The severity, which decides the row's colour. */
  tone: EntryTone;
  text: string;
  /** A short addition to the text: what was changed, or how a deploy ended. */
  note: string;
  time: number;
  /** The time of the event's last repetition, or the end of a gap or of a deploy. Otherwise equal to `time`. */
  until: number;
  /** The names of the objects concerned. "" if there is none. */
  service: string;
  stack: string;
  node: string;
  volume: string;
  differences: SettingDifference[];
  logLines: string[];
  /** The sub-events of a deploy. */
  parts: TimelineEvent[];
  /** The number of differences or sub-events that were omitted. */
  leftOut: number;
  /**
   * Set if the event begins or ends a lasting condition, such as a node being down. `of` identifies the condition, and
   * is the same in both events.
   */
  edge?: { of: string; is: 'begin' | 'end' };
}

export interface TimelineEventsRequest {
  /** The name of a service, stack or node. "" for the whole cluster. */
  subject: string;
  /** "" selects all kinds. `edits` selects changes, without routine work such as backups. */
  kind: TimelineEntryKind | 'edits' | '';
  /** "" selects all events of the last day, and only changes before that. */
  since: string;
  /** If "", the call keeps streaming new events. */
  until: string;
  /** The maximum number of events. The latest ones are returned. */
  most: number;
}

export interface TimelineEventsUpdate extends TableChange<TimelineEvent> {
  /** Whether this update replaces all events that the browser tab has. */
  isWhole: boolean;
  /** Some events before this time were omitted, since there were too many. Null if none were. */
  cutAt: number | null;
  /** The equivalent `swarm` command. */
  command: string;
}

/** A change that preceded a failure, and how it is related to the object that failed. */
export interface PrecedingChangeEvent {
  relation: FailureRelation;
  change: TimelineEvent;
}

/** A missing data point is null. */
export type ChartValues = (number | null)[];

export interface ChartLine {
  name: string;
  means: ChartValues;
  /** Empty in a chart that compares several lines. */
  peaks: ChartValues;
  mean: number;
  peak: number;
}

export interface UsageChart {
  title: string;
  unit: 'cpus' | 'bytes' | 'bytes/s' | 'requests/s' | 'seconds';
  lines: ChartLine[];
  /** The sum of the tasks' limits, or a node's capacity. */
  limit?: { name: string; values: ChartValues };
}

export interface UsageChartSet {
  /** The start time of the first data point, and the duration of each. */
  start: number;
  step: number;
  /** CPU and memory come first, even without data. The other charts are included only if they have data. */
  charts: UsageChart[];
}

export interface ChartsRequest {
  /** "" matches any kind of object that has this name. */
  kind: SeriesKind | '';
  /** "" selects the services with the highest usage. */
  name: string;
  since: string;
  until: string;
}

/**
 * The browser's calls. `story` streams the events, `before` returns the changes that preceded a failure, and `charts`
 * returns the usage charts.
 */
export interface TimelineViewCalls {
  'timeline.story': CallSignature<TimelineEventsRequest, TimelineEventsUpdate>;
  'timeline.before': CallSignature<
    Pick<TimelineEvent, 'id' | 'time' | 'service' | 'stack' | 'node'>,
    PrecedingChangeEvent[]
  >;
  'timeline.charts': CallSignature<ChartsRequest, UsageChartSet>;
}

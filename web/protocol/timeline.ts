/**
 * The data of the timeline (the cluster's event history) and of the usage charts. `since` and `until` are written as
 * for `swarm timeline`: times, or durations such as "6h".
 */
import type { Relation } from '../../model/timeline/before.js';
import type { Kind } from '../../model/timeline/kinds.js';
import type { Tone } from '../../model/timeline/sentences.js';
import type { SeriesKind } from '../../model/usage/history.js';
import type { Difference } from '../../model/words/differences.js';
import type { Call } from './messages.js';
import type { TableChange } from './picture.js';

export type { Kind, Relation };

/** One row of the timeline. Consecutive identical events are merged into one. */
export interface Happening {
  /** Ids sort as text, in chronological order. */
  id: string;
  kind: Kind | 'gap';
  tone: Tone;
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
  differences: Difference[];
  logLines: string[];
  /** The sub-events of a deploy. */
  parts: Happening[];
  /** The number of differences or sub-events that were omitted. */
  leftOut: number;
  /** Set if the event begins or ends a lasting condition, such as a node being down. Both events have the same `of`. */
  edge?: { of: string; is: 'begin' | 'end' };
}

export interface StoryRequest {
  /** The name of a service, stack or node. "" for the whole cluster. */
  subject: string;
  /** "" selects all kinds. `edits` selects changes, without routine work such as backups. */
  kind: Kind | 'edits' | '';
  /** "" selects all events of the last day, and only changes before that. */
  since: string;
  /** If "", the call keeps streaming new events. */
  until: string;
  /** The maximum number of events. The latest ones are returned. */
  most: number;
}

export interface StoryChange extends TableChange<Happening> {
  /** Whether this update replaces all events that the tab has. */
  isWhole: boolean;
  /** Some events before this time were omitted, since there were too many. Null if none were. */
  cutAt: number | null;
  /** The equivalent `swarm` command. */
  command: string;
}

/** A change that preceded a failure, and how it is related to the object that failed. */
export interface Suspect {
  relation: Relation;
  change: Happening;
}

/** A missing data point is null. */
export type Values = (number | null)[];

export interface Line {
  name: string;
  means: Values;
  /** Empty in a chart that compares several lines. */
  peaks: Values;
  mean: number;
  peak: number;
}

export interface Chart {
  title: string;
  unit: 'cpus' | 'bytes' | 'bytes/s' | 'requests/s' | 'seconds';
  lines: Line[];
  /** The sum of the tasks' limits, or a node's capacity. */
  limit?: { name: string; values: Values };
}

export interface Charts {
  /** The start time of the first data point, and the duration of each. */
  start: number;
  step: number;
  /** CPU and memory come first, even without data. The other charts are included only if they have data. */
  charts: Chart[];
}

export interface ChartsRequest {
  /** "" matches any kind of object that has this name. */
  kind: SeriesKind | '';
  /** "" selects the services with the highest usage. */
  name: string;
  since: string;
  until: string;
}

export interface TimelineCalls {
  'timeline.story': Call<StoryRequest, StoryChange>;
  'timeline.before': Call<Pick<Happening, 'id' | 'time' | 'service' | 'stack' | 'node'>, Suspect[]>;
  'timeline.charts': Call<ChartsRequest, Charts>;
}

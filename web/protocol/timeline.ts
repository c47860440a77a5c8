/** What has happened, and what was used. `since` and `until` are as in `swarm timeline`: times, or spans such as "6h". */
import type { Relation } from '../../model/timeline/before.js';
import type { Kind } from '../../model/timeline/kinds.js';
import type { Tone } from '../../model/timeline/sentences.js';
import type { SeriesKind } from '../../model/usage/history.js';
import type { Difference } from '../../model/words/differences.js';
import type { Call } from './messages.js';
import type { TableChange } from './picture.js';

export type { Kind, Relation };

/** One sentence of the timeline. Equal ones that follow each other are folded into it. */
export interface Happening {
  /** Ids sort as text, in the order in which things happened. */
  id: string;
  kind: Kind | 'gap';
  tone: Tone;
  text: string;
  /** A few more words: what was changed, or how a deploy has ended. */
  note: string;
  time: number;
  /** The time of its last repeat, or the end of a gap or of a deploy. Otherwise it equals `time`. */
  until: number;
  /** Names. "": none. */
  service: string;
  stack: string;
  node: string;
  volume: string;
  differences: Difference[];
  logLines: string[];
  /** Of a deploy. */
  parts: Happening[];
  /** How many differences or parts are left out. */
  leftOut: number;
  /** It begins or ends something that lasts, such as the absence of a node. Both have the same `of`. */
  edge?: { of: string; is: 'begin' | 'end' };
}

export interface StoryRequest {
  /** "": the whole cluster. */
  subject: string;
  /** "": all. `edits`: the changes, without routine work such as backups. */
  kind: Kind | 'edits' | '';
  /** "": the last day, and the changes before it. */
  since: string;
  /** "": it goes on with what happens. */
  until: string;
  /** Only the latest ones. */
  most: number;
}

export interface StoryChange extends TableChange<Happening> {
  /** It replaces all that the tab has. */
  isWhole: boolean;
  /** There was too much, so something is left out before this time. Null: nothing is. */
  cutAt: number | null;
  /** The `swarm` command that prints the same. */
  command: string;
}

export interface Suspect {
  relation: Relation;
  change: Happening;
}

/** A hole is null. */
export type Values = (number | null)[];

export interface Line {
  name: string;
  means: Values;
  /** Empty where several lines are compared. */
  peaks: Values;
  mean: number;
  peak: number;
}

export interface Chart {
  title: string;
  unit: 'cpus' | 'bytes' | 'bytes/s' | 'requests/s' | 'seconds';
  lines: Line[];
  /** The sum of the tasks' limits, or what a node has. */
  limit?: { name: string; values: Values };
}

export interface Charts {
  /** The beginning of the first point, and the length of each. */
  start: number;
  step: number;
  /** Processor and memory come first, also without lines. The others are there if they were measured. */
  charts: Chart[];
}

export interface ChartsRequest {
  /** "": whatever has this name. */
  kind: SeriesKind | '';
  /** "": the heaviest services. */
  name: string;
  since: string;
  until: string;
}

export interface TimelineCalls {
  'timeline.story': Call<StoryRequest, StoryChange>;
  'timeline.before': Call<Pick<Happening, 'id' | 'time' | 'service' | 'stack' | 'node'>, Suspect[]>;
  'timeline.charts': Call<ChartsRequest, Charts>;
}

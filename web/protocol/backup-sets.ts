/** The backup sets of whole stacks. */
import type { BackupSet, StackOperation } from '../../proto/types.js';
import type { Call } from './messages.js';
import type { Operation } from './volumes.js';

/** A stack with a top-level `x-backup`. A time or a schedule is "" if there is none. */
export interface ProtectedStack {
  name: string;
  policy: { target: string; schedule: string; nextAt: string; keep: string; testSchedule: string; excluded: string[] };
  lastGood: { id: string; time: string; bytes: number } | null;
  /** The time of the last set, if that does not count. */
  suspectAt: string;
  testedAt: string;
  hasFailedTest: boolean;
  /** The health in the picture has their words. */
  problemCount: number;
}

export interface SetOperation extends Operation {
  kind: StackOperation['kind'];
  /** The stack that it works on. For a copy and a test, that is not `source`. */
  stack: string;
  /** The stack that the set is of. */
  source: string;
  isCancellable: boolean;
}

export interface SetsStatus {
  stacks: ProtectedStack[];
  underWay: SetOperation[];
  /** The newest first. */
  history: SetOperation[];
}

export interface StoredSet extends Pick<
  BackupSet,
  'id' | 'stack' | 'target' | 'time' | 'revision' | 'release' | 'bytes' | 'suspect'
> {
  /** The id of the cluster that has made it. */
  cluster: string;
  isForeign: boolean;
}

/** "": all stacks. */
type OfStack = { stack: string };

export interface BackupSetCalls {
  /** The operations of a stack include those on its copies. */
  'sets.status': Call<OfStack, SetsStatus>;
  /** Slow, since a node reads the target. The newest first. */
  'sets.stored': Call<OfStack, { sets: StoredSet[]; errors: string[] }>;
}

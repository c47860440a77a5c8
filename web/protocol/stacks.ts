/** Stacks and their revisions. The standing of their services is in the picture. */
import type { VariableStanding } from '../../model/variables/standing.js';
import type { Difference } from '../../model/words/differences.js';
import type { StackRevision } from '../../proto/types.js';
import type { Call, Nothing } from './messages.js';

/** What a service of a stack is connected to. */
export interface Member {
  name: string;
  waitsFor: { service: string; condition: 'started' | 'healthy' | 'completed' }[];
  /** Ids. The call `networks` has their names, but needs a majority of the managers. */
  networks: string[];
  /** Such as "host". */
  engineNetworks: string[];
  /** `isTracked`: the managers have a record under this name. */
  volumes: { name: string; isTracked: boolean }[];
  secrets: string[];
  configs: string[];
}

export interface Revision extends Pick<StackRevision, 'number' | 'name' | 'restores' | 'author'> {
  cause: StackRevision['cause'] | 'removed';
  /** `faulty`: it had succeeded, and then went wrong. */
  state: StackRevision['state'] | 'faulty';
  /** Why it has failed or is faulty, or what has superseded it. */
  message: string;
  createdAt: string;
  /** "": it has not ended. */
  endedAt: string;
  isUnderWay: boolean;
}

export interface ServiceChange {
  verb: 'create' | 'update' | 'remove';
  name: string;
}

export interface Progress {
  revision: Revision;
  /** Those that it changes. Empty once another revision has changed them again. */
  services: ServiceProgress[];
  /** The number of the revision that undoes it after its failure. 0: none. */
  rollback: number;
  /** Set while the rest may be out of date. */
  obstacle: string;
  warnings: string[];
}

export interface ServiceProgress {
  name: string;
  phase: 'queued' | 'waiting' | 'awaits_promotion' | 'done' | 'failed';
  /** "2 out of 3 tasks". */
  text: string;
  /** From 0 to 1. */
  share: number;
  /** What it waits for, or why it has failed. */
  remarks: string[];
}

type OfStack = { stack: string };

export interface StackCalls {
  /** The last revision of each stack that has one. */
  'stacks.last': Call<Nothing, (OfStack & Revision)[]>;
  /** The services in tiers: each depends only on those of earlier tiers. */
  'stack.tiers': Call<OfStack, Member[][]>;
  'stack.variables': Call<OfStack, VariableStanding[]>;
  /** The newest first. `unavailable`: why the cluster keeps none. */
  'stack.revisions': Call<OfStack, { revisions: Revision[]; unavailable: string }>;
  /** What each revision up to `last` has changed. One is left out if the revision before it is not kept. */
  'stack.changes': Call<OfStack & { last: number }, { number: number; changes: ServiceChange[] }[]>;
  /** `from` 0: a stack without services. `to` null: the services as they are now. */
  'stack.diff': Call<OfStack & { from: number; to: number | null }, (ServiceChange & { differences: Difference[] })[]>;
  /** Ends when the revision has ended. */
  'stack.progress': Call<OfStack & { revision: number }, Progress>;
}

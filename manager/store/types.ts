/**
 * The interface of the cluster store: the raft-replicated database of nodes, services, tasks and all other objects,
 * which each manager holds in memory.
 */
import type { Cancel, Millis } from '../../lib/clock.js';
import type { SwarmError } from '../../lib/errors.js';
import type { TimelineNote, TimelineEntry } from '../../model/timeline/types.js';
import type { Origin } from '../../proto/gen/swarm/v1/Origin.js';
import type { StoreKind, ObjectOf, StoreView } from './kinds.js';

export type { ObjectOf, StoreView };

/** A view of the cluster store together with the current time: the input of every decision. */
export interface StoreMoment {
  view: StoreView;
  now: Millis;
}

/**
 * One requested write. For `update` and `remove`, `object.version` is the version from which the change was decided. If
 * another version is stored when the log is applied, the whole transaction is refused with OUT_OF_DATE. The store sets
 * versions and times.
 */
export type StoreChange = {
  [K in StoreKind]: { action: 'create' | 'update' | 'remove'; kind: K; object: ObjectOf[K] };
}[StoreKind];

/**
 * One write that was applied. `object` is the new value, or the last one for a removal. `old` is the value that an
 * update replaced.
 */
export type StoreEvent = {
  [K in StoreKind]:
    | { action: 'create'; kind: K; object: ObjectOf[K] }
    | { action: 'update'; kind: K; object: ObjectOf[K]; old: ObjectOf[K] }
    | { action: 'remove'; kind: K; object: ObjectOf[K] };
}[StoreKind];

export type EventOf<K extends StoreKind> = Extract<StoreEvent, { kind: K }>;

/**
 * One applied transaction, in log order. If the whole store was replaced by a raft snapshot from another manager,
 * `reset` is set and there are no events.
 */
export interface Commit {
  index: number;
  events: readonly StoreEvent[];
  reset?: boolean;
  /** Who wrote the transaction, and when. */
  origin?: Origin;
  notes?: readonly TimelineEntry[];
}

/** What a transaction records for the timeline. The store does not keep it. */
export interface WriteOptions {
  /** The user who requested the write. */
  author?: string;
  /** The name of the leader's loop that made the write. */
  loop?: string;
  /**
   * Timeline entries that cannot be derived from the changes. They are committed with the changes, and also if there
   * are none.
   */
  notes?: readonly TimelineNote[];
  /**
   * The changes give objects another form with the same meaning. They keep `updated_at` and `spec_version`, and do not
   * wait for the store's write gate.
   */
  isMigration?: boolean;
}

export interface Store {
  readonly view: StoreView;
  /**
   * Calls `decide` for changes, commits them through raft as one transaction, and resolves when they are applied on
   * this manager. If another write came first, it decides again, a limited number of times. Without changes, nothing is
   * proposed. `decide` must have no side effects. Its errors are passed on.
   */
  update(decide: (view: StoreView) => readonly StoreChange[], options?: WriteOptions): Promise<void>;
  /**
   * Calls `listener` after each applied transaction, synchronously and in order. The listener must not throw, and
   * should only record what happened.
   */
  watch(listener: (commit: Commit) => void): Cancel;
}

/** A loop that runs only on the leader. `stop` resolves when it has ended and will write nothing more. */
export interface LeaderLoop {
  readonly name: string;
  start(): void;
  stop(): Promise<void>;
}

/** The result of a transaction, which is the same on every manager. A refused transaction has changed nothing. */
export type ApplyResult = { applied: true } | { applied: false; refusal: SwarmError };

/**
 * Appends encoded transactions to the raft log. Resolves with the result once a transaction is applied on this manager.
 */
export interface Proposer {
  /** `asLeader`: refuses with RAFT_NOT_LEADER if this manager does not lead. */
  propose(data: Uint8Array, options: { readonly asLeader: boolean }): Promise<ApplyResult>;
}

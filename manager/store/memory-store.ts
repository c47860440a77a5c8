/**
 * The cluster store: the replicated objects of the cluster with their indexes, versions and times, in memory on every
 * manager. It is raft's state machine, so raft calls `apply`, `snapshot` and `restore` in log order.
 *
 * Every write is proposed to raft as a transaction: what is not in the log is not stored. `apply` must give the same
 * result on every manager, so it never waits, reads a clock or uses randomness. It applies a transaction completely or
 * not at all.
 */
import { assert, must } from '../../lib/assert.js';
import { formatRfc3339, type Cancel, type Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { BufferList } from '../../lib/pieces.js';
import { isSameMessage } from '../../proto/objects.js';
import { isNewRun } from '../../model/service/mode.js';
import type { Node, Service, ServiceRevision, Task } from '../../proto/types.js';
import type { StateMachine } from '../../raft/state-machine.js';
import { toFrozenCopy } from './frozen.js';
import { createEmptyTables, type StoreKind } from './kinds.js';
import type { ObjectTable } from './object-table.js';
import { findTransactionConflict } from './refusal.js';
import { createSnapshot, decodeSnapshot } from './snapshot.js';
import {
  expandTask,
  expandRevision,
  decodeTransaction,
  encodeMigration,
  encodeTransaction,
  isTransaction,
  type LoggedChange,
} from './transaction.js';
import type {
  ApplyResult,
  Commit,
  ObjectOf,
  Proposer,
  Store,
  StoreChange,
  StoreEvent,
  StoreView,
  WriteOptions,
} from './types.js';

/** Throws if a change must not be proposed. It does not run when the log is applied. */
export type WriteCheck = (view: StoreView, change: StoreChange) => void;

/**
 * Returns the writes that a transaction implies, which are committed with it, or throws to refuse it. Like a
 * `WriteCheck`, it does not run when the log is applied: a later version must replay the log with the same results.
 */
export type WriteAdmission = (view: StoreView, changes: readonly StoreChange[]) => readonly StoreChange[];

/** Returns a promise while writes must wait. */
type WriteGate = () => Promise<void> | undefined;

export class MemoryStore implements Store, StateMachine<ApplyResult> {
  readonly #clock: Clock;
  readonly #tables = createEmptyTables();
  readonly #listeners = new Set<(commit: Commit) => void>();
  readonly #check: WriteCheck | undefined;
  readonly #admit: WriteAdmission | undefined;
  #proposer: Proposer | undefined;
  #waitForGate: WriteGate | undefined;

  constructor(options: { clock: Clock; check?: WriteCheck; admit?: WriteAdmission }) {
    this.#admit = options.admit;
    this.#check = options.check;
    this.#clock = options.clock;
  }
  /** Sets the proposer of transactions. Must be called once, before the first `update`. */
  attach(proposer: Proposer): void {
    assert(!this.#proposer, 'a store has one proposer');
    this.#proposer = proposer;
  }
  /** Makes each write wait for `gate` before it decides, except those of migrations. */
  setWriteGate(gate: WriteGate): void {
    this.#waitForGate = gate;
  }
  get view(): StoreView {
    return this.#tables;
  }
  watch(listener: (commit: Commit) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Returns the same store for loops that must not write once another manager leads. `update` then refuses with
   * RAFT_NOT_LEADER, or with the error that `assertStillLeader` throws.
   */
  asLeader(assertStillLeader: () => void): Store {
    return {
      view: this.#tables,
      watch: (listener) => this.watch(listener),
      update: (decide, options = {}) => {
        const decideAsLeader = (view: StoreView): readonly StoreChange[] => {
          assertStillLeader();
          return decide(view);
        };
        return this.#update(decideAsLeader, options, { asLeader: true });
      },
    };
  }

  /**
   * Calls `decide` for changes, and commits them through raft as one transaction. If another write came first, decides
   * again. Rejects with the reason why the transaction was refused, LIMIT_REACHED, RAFT_ENTRY_TOO_LARGE, or the
   * proposer's error.
   */
  update(decide: (view: StoreView) => readonly StoreChange[], options: WriteOptions = {}): Promise<void> {
    return this.#update(decide, options, { asLeader: false });
  }

  async #update(
    decide: (view: StoreView) => readonly StoreChange[],
    options: WriteOptions,
    role: { readonly asLeader: boolean },
  ): Promise<void> {
    const proposer = must(this.#proposer, 'the proposer of the store');
    for (let attempt = 1; ; attempt++) {
      const gate = options.isMigration ? undefined : this.#waitForGate?.();
      if (gate) await gate;
      const decidedAt = this.#tables.index;
      const changes = decide(this.#tables);
      if (changes.length === 0 && !options.notes?.length) return;
      for (const change of changes) this.#check?.(this.#tables, change);
      const now = formatRfc3339(this.#clock.now());
      const data = options.isMigration
        ? encodeMigration(changes, now, this.#tables, options)
        : encodeTransaction(changes, now, this.#tables, options, this.#admit?.(this.#tables, changes));
      const result = await proposer.propose(data, role);
      if (result.applied) return;
      // Nothing was written in between, so another decision would be the same.
      if (this.#tables.index === decidedAt || attempt >= limits.update_attempts_max) throw result.refusal;
    }
  }

  accepts(data: Uint8Array): boolean {
    return isTransaction(data);
  }
  apply(index: number, data: Uint8Array): ApplyResult {
    assert(index > this.#tables.index, `raft entry ${index} applied after ${this.#tables.index}`);
    const { changes, origin, notes, keeps_spec_versions } = decodeTransaction(data);
    const refusal = findTransactionConflict(changes, this.#tables);
    if (refusal) return { applied: false, refusal };
    this.#tables.index = index;
    this.#emit({
      index,
      events: changes.map((change) => this.#write(change, index, keeps_spec_versions)),
      ...(origin && { origin, notes }),
    });
    return { applied: true };
  }

  snapshot(): Iterable<Uint8Array> {
    return createSnapshot(this.#tables);
  }
  /** Readers see the old state until the new one is complete. If the snapshot cannot be read, nothing changes. */
  async restore(index: number, snapshot: BufferList): Promise<void> {
    const restored = await decodeSnapshot(snapshot);
    assert(restored.index <= index, `a snapshot of index ${restored.index} restored as ${index}`);
    this.#tables.adopt(restored);
    this.#emit({ index: restored.index, events: [], reset: true });
  }

  /**
   * The log leaves out the parts of tasks and service revisions that are already stored. `expandTask` and
   * `expandRevision` fill them in.
   */
  #write(change: LoggedChange, index: number, keepsSpecVersions: boolean): StoreEvent {
    const tables = this.#tables;
    if (keepsSpecVersions && change.action === 'update' && (change.kind === 'node' || change.kind === 'service'))
      return writeToTable(tables.getWritableTable(change.kind), change, index);
    switch (change.kind) {
      case 'node':
        return writeToTable(
          tables.nodes,
          withNodeSpecVersion(change, index, tables.nodes.get(change.object.id)),
          index,
        );
      case 'service':
        return writeToTable(
          tables.services,
          withSpecVersion(change, index, tables.services.get(change.object.id)),
          index,
        );
      case 'task':
        return writeToTable(tables.tasks, withTaskTimes({ ...change, object: expandTask(change, tables) }), index);
      case 'service_revision': {
        const object = expandRevision(change, tables);
        return writeToTable(tables.serviceRevisions, withFirstSpecVersion({ ...change, object }, index), index);
      }
      default:
        return writeToTable(tables.getWritableTable(change.kind), change, index);
    }
  }
  #emit(commit: Commit): void {
    for (const listener of [...this.#listeners]) listener(commit);
  }
}

/** Stores one change that was not refused, and returns its event. */
function writeToTable<K extends StoreKind>(
  table: ObjectTable<ObjectOf[K]>,
  { action, kind, object }: { action: StoreChange['action']; kind: K; object: ObjectOf[K] },
  index: number,
): StoreEvent {
  const old = table.get(object.id);
  if (action === 'remove') {
    table.delete(object.id);
    return { action, kind, object: old } as StoreEvent;
  }
  // The object was just decoded from the log, so nothing else refers to it yet.
  const stored = toFrozenCopy(Object.assign(object, { version: { index } }));
  table.put(stored);
  return { action, kind, object: stored, ...(old && { old }) } as StoreEvent;
}

/**
 * The store sets `spec_version`, which changes exactly when the spec does. It also sets a job's status: each new
 * specification executes the job again, as every `docker service update` of a job does. For a job with a cron schedule,
 * only a forced update executes it again.
 */
function withSpecVersion<C extends { action: StoreChange['action']; object: Service }>(
  change: C,
  index: number,
  old: Service | undefined,
): C {
  const { object } = change;
  if (change.action === 'remove') return change;
  if (old && isSameMessage(old.spec, object.spec)) {
    return { ...change, object: { ...object, spec_version: old.spec_version, job_status: old.job_status } };
  }
  const job_status = isNewRun(object.spec, old?.spec)
    ? { job_iteration: { index }, last_execution: object.updated_at }
    : (old?.job_status ?? null);
  return { ...change, object: { ...object, spec_version: { index }, job_status } };
}

/**
 * Sets the `spec_version` of a new revision. The revision is created in the same transaction that changes its service.
 * The writer cannot know that transaction's raft index, so it passes 0, and the store fills it in.
 */
function withFirstSpecVersion<C extends { action: StoreChange['action']; object: ServiceRevision }>(
  change: C,
  index: number,
): C {
  const { action, object } = change;
  if (action !== 'create' || object.spec_version.index !== 0) return change;
  return { ...change, object: { ...object, spec_version: { index } } };
}

function withNodeSpecVersion<C extends { action: StoreChange['action']; object: Node }>(
  change: C,
  index: number,
  old: Node | undefined,
): C {
  const { object } = change;
  if (change.action === 'remove' || !old) return change;
  const spec_version = isSameMessage(old.spec, object.spec) ? old.spec_version : { index };
  return { ...change, object: { ...object, spec_version } };
}

/**
 * The store sets these times of a task by the managers' clock, whatever the agent's clock shows.
 */
function withTaskTimes<C extends { action: StoreChange['action']; object: Task }>(change: C): C {
  const { object } = change;
  if (change.action === 'remove') return change;
  const running_since = object.running_since || (object.status.state === 'running' ? object.updated_at : '');
  const not_ready_since = object.status.not_ready ? object.not_ready_since || object.updated_at : '';
  const oom_killed_at = object.oom_killed_at || (object.status.oom_kills > 0 ? object.updated_at : '');
  if (
    running_since === object.running_since &&
    not_ready_since === object.not_ready_since &&
    oom_killed_at === object.oom_killed_at
  )
    return change;
  return { ...change, object: { ...object, running_since, not_ready_since, oom_killed_at } };
}

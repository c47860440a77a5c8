/**
 * The replicated objects of the cluster, in memory on every manager.
 *
 * Owns: all stored objects, their indexes, versions and times.
 * Watches: nothing; raft calls `apply`, `snapshot` and `restore` in log order.
 * Writes: by proposing transactions to raft, never directly: what is not in the log is not stored.
 * Never: waits, reads a clock or uses chance inside `apply`; applies a part of a transaction.
 */
import { assert, must } from '../../lib/assert.js';
import { rfc3339, type Cancel, type Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { StoreSnapshot, StoreSnapshotInput } from '../../proto/gen/swarm/v1/StoreSnapshot.js';
import { codec } from '../../proto/messages.js';
import { sameMessage } from '../../proto/objects.js';
import { isNewRun } from '../../model/service/mode.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  Config,
  Grant,
  Incident,
  Network,
  Node,
  Notice,
  Secret,
  Service,
  ServiceRevision,
  Silence,
  StackRevision,
  Task,
  Volume,
} from '../../proto/types.js';
import type { StateMachine } from '../../raft/state-machine.js';
import { keepsOrigins } from './origin.js';
import { refusalOf } from './refusal.js';
import { Tables, type ObjectTable } from './tables.js';
import {
  completed,
  completedRevision,
  decodeTransaction,
  encodeTransaction,
  isTransaction,
  type LoggedChange,
} from './transaction.js';
import type {
  ApplyResult,
  Commit,
  Kind,
  ObjectOf,
  Proposer,
  Store,
  StoreChange,
  StoreEvent,
  StoreView,
  WriteOptions,
} from './types.js';

const snapshotCodec = codec<StoreSnapshotInput, StoreSnapshot>('StoreSnapshot');

/** Throws if a change must not be proposed. It is not asked when the log is applied. */
export type WriteCheck = (view: StoreView, change: StoreChange) => void;

export class MemoryStore implements Store, StateMachine<ApplyResult> {
  readonly #clock: Clock;
  readonly #tables = new Tables();
  readonly #listeners = new Set<(commit: Commit) => void>();
  readonly #check: WriteCheck | undefined;
  #proposer: Proposer | undefined;

  constructor(options: { clock: Clock; check?: WriteCheck }) {
    this.#check = options.check;
    this.#clock = options.clock;
  }
  /** Sets the proposer of transactions. Must be called once, before the first `update`. */
  attach(proposer: Proposer): void {
    assert(!this.#proposer, 'a store has one proposer');
    this.#proposer = proposer;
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
   * RAFT_NOT_LEADER, or with the error that `assertInOffice` throws.
   */
  asLeader(assertInOffice: () => void): Store {
    return {
      view: this.#tables,
      watch: (listener) => this.watch(listener),
      update: (decide, options = {}) => {
        const inOffice = (view: StoreView): readonly StoreChange[] => {
          assertInOffice();
          return decide(view);
        };
        return this.#update(inOffice, options, { asLeader: true });
      },
    };
  }

  /** See Store.update. Rejects with the refusal, LIMIT_REACHED, RAFT_ENTRY_TOO_LARGE, or the proposer's error. */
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
      const decidedAt = this.#tables.index;
      const changes = decide(this.#tables);
      const told = keepsOrigins(this.#tables) ? options : undefined;
      if (changes.length === 0 && !told?.notes?.length) return;
      for (const change of changes) this.#check?.(this.#tables, change);
      const result = await proposer.propose(
        encodeTransaction(changes, rfc3339(this.#clock.now()), this.#tables, told),
        role,
      );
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
    const { changes, origin, notes } = decodeTransaction(data);
    const refusal = refusalOf(changes, this.#tables);
    if (refusal) return { applied: false, refusal };
    this.#tables.index = index;
    this.#emit({
      index,
      events: changes.map((change) => this.#write(change, index)),
      ...(origin && { origin, notes }),
    });
    return { applied: true };
  }

  snapshot(): Uint8Array {
    const { index, clusters, nodes, services, tasks, secrets, configs, networks } = this.#tables;
    const { volumes, backupTargets, serviceRevisions, stackRevisions } = this.#tables;
    const { incidents, notices, silences, alertChannels, grants } = this.#tables;
    return snapshotCodec.encode({
      index,
      clusters: [...clusters.values()],
      nodes: [...nodes.values()],
      services: [...services.values()],
      tasks: [...tasks.values()],
      secrets: [...secrets.values()],
      configs: [...configs.values()],
      networks: [...networks.values()],
      volumes: [...volumes.values()],
      backup_targets: [...backupTargets.values()],
      service_revisions: [...serviceRevisions.values()],
      stack_revisions: [...stackRevisions.values()],
      incidents: [...incidents.values()],
      notices: [...notices.values()],
      silences: [...silences.values()],
      alert_channels: [...alertChannels.values()],
      grants: [...grants.values()],
    });
  }
  restore(index: number, snapshot: Uint8Array): void {
    const stored = snapshotCodec.decode(snapshot);
    assert(stored.index <= index, `a snapshot of index ${stored.index} restored as ${index}`);
    const { clusters, nodes, services, tasks, secrets, configs, networks } = this.#tables;
    const { volumes, backupTargets, serviceRevisions, stackRevisions } = this.#tables;
    const { incidents, notices, silences, alertChannels, grants } = this.#tables;
    this.#tables.clear();
    this.#tables.index = stored.index;
    // Only complete objects were ever stored, see proto/objects.ts.
    for (const cluster of stored.clusters) clusters.put(frozen(cluster as Cluster));
    for (const node of stored.nodes) nodes.put(frozen(node as Node));
    for (const service of stored.services) services.put(frozen(service as Service));
    for (const task of stored.tasks) tasks.put(frozen(withSharedSpec(task as Task, services.get(task.service_id))));
    for (const secret of stored.secrets) secrets.put(frozen(secret as Secret));
    for (const config of stored.configs) configs.put(frozen(config as Config));
    for (const network of stored.networks) networks.put(frozen(network as Network));
    for (const volume of stored.volumes) volumes.put(frozen(volume as Volume));
    for (const target of stored.backup_targets) backupTargets.put(frozen(target as BackupTarget));
    for (const revision of stored.service_revisions) serviceRevisions.put(frozen(revision as ServiceRevision));
    for (const revision of stored.stack_revisions) stackRevisions.put(frozen(revision as StackRevision));
    for (const incident of stored.incidents) incidents.put(frozen(incident as Incident));
    for (const notice of stored.notices) notices.put(frozen(notice as Notice));
    for (const silence of stored.silences) silences.put(frozen(silence as Silence));
    for (const channel of stored.alert_channels) alertChannels.put(frozen(channel as AlertChannel));
    for (const grant of stored.grants) grants.put(frozen(grant as Grant));
    this.#emit({ index: stored.index, events: [], reset: true });
  }

  #write(change: LoggedChange, index: number): StoreEvent {
    const tables = this.#tables;
    switch (change.kind) {
      case 'cluster':
        return write(tables.clusters, change, index);
      case 'node':
        return write(tables.nodes, withNodeSpecVersion(change, index, tables.nodes.get(change.object.id)), index);
      case 'service':
        return write(tables.services, withSpecVersion(change, index, tables.services.get(change.object.id)), index);
      case 'task':
        return write(tables.tasks, withTaskTimes({ ...change, object: completed(change, tables) }), index);
      case 'secret':
        return write(tables.secrets, change, index);
      case 'config':
        return write(tables.configs, change, index);
      case 'network':
        return write(tables.networks, change, index);
      case 'volume':
        return write(tables.volumes, change, index);
      case 'backup_target':
        return write(tables.backupTargets, change, index);
      case 'service_revision': {
        const object = completedRevision(change, tables);
        return write(tables.serviceRevisions, withFirstSpecVersion({ ...change, object }, index), index);
      }
      case 'stack_revision':
        return write(tables.stackRevisions, change, index);
      case 'incident':
        return write(tables.incidents, change, index);
      case 'notice':
        return write(tables.notices, change, index);
      case 'silence':
        return write(tables.silences, change, index);
      case 'alert_channel':
        return write(tables.alertChannels, change, index);
      case 'grant':
        return write(tables.grants, change, index);
    }
  }
  #emit(commit: Commit): void {
    for (const listener of [...this.#listeners]) listener(commit);
  }
}

/** Stores one change that was not refused, and returns its event. */
function write<K extends Kind>(
  table: ObjectTable<ObjectOf[K]>,
  { action, kind, object }: { action: StoreChange['action']; kind: K; object: ObjectOf[K] },
  index: number,
): StoreEvent {
  const old = table.get(object.id);
  if (action === 'remove') {
    table.delete(object.id);
    return { action, kind, object: old } as StoreEvent;
  }
  // Just read from the log, so nothing else refers to it yet.
  const stored = frozen(Object.assign(object, { version: { index } }));
  table.put(stored);
  return { action, kind, object: stored, ...(old && { old }) } as StoreEvent;
}

/**
 * The store sets `spec_version`, which changes exactly when the spec does. It also sets a job's status: each new
 * specification begins a new run, as every `docker service update` of a job does. With a schedule, only a forced update
 * does.
 */
function withSpecVersion<C extends { action: StoreChange['action']; object: Service }>(
  change: C,
  index: number,
  old: Service | undefined,
): C {
  const { object } = change;
  if (change.action === 'remove') return change;
  if (old && sameMessage(old.spec, object.spec)) {
    return { ...change, object: { ...object, spec_version: old.spec_version, job_status: old.job_status } };
  }
  const job_status = isNewRun(object.spec, old?.spec)
    ? { job_iteration: { index }, last_execution: object.updated_at }
    : (old?.job_status ?? null);
  return { ...change, object: { ...object, spec_version: { index }, job_status } };
}

/** A revision is created in the transaction that changes its service, whose index the writer cannot know. */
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
  const spec_version = sameMessage(old.spec, object.spec) ? old.spec_version : { index };
  return { ...change, object: { ...object, spec_version } };
}

/**
 * The store sets `running_since` and `not_ready_since`: times by the managers' clock, whatever the agent's clock shows.
 */
function withTaskTimes<C extends { action: StoreChange['action']; object: Task }>(change: C): C {
  const { object } = change;
  if (change.action === 'remove') return change;
  const running_since = object.running_since || (object.status.state === 'running' ? object.updated_at : '');
  const not_ready_since = object.status.not_ready ? object.not_ready_since || object.updated_at : '';
  if (running_since === object.running_since && not_ready_since === object.not_ready_since) return change;
  return { ...change, object: { ...object, running_since, not_ready_since } };
}

/**
 * Makes tasks of one version share one spec in memory, as when they were created (see `completed`). A snapshot has a
 * copy in each.
 */
function withSharedSpec(task: Task, service: Service | undefined): Task {
  const isSame =
    service?.spec_version.index === task.spec_version.index && sameMessage(service.spec.task_template, task.spec);
  return isSame ? { ...task, spec: service.spec.task_template } : task;
}

/**
 * Freezes a stored value, since other code refers to it. Bytes (certificates) cannot be frozen and stay as they are.
 */
function frozen<T extends object>(value: T): T {
  if (Object.isFrozen(value) || ArrayBuffer.isView(value)) return value;
  for (const key in value) {
    const part = value[key];
    if (typeof part === 'object' && part !== null) frozen(part);
  }
  return Object.freeze(value);
}

import type { Cancel } from '../../lib/clock.js';
import type { SwarmError } from '../../lib/errors.js';
import type { Note, TimelineEntry } from '../../model/timeline/types.js';
import type { Origin } from '../../proto/gen/swarm/v1/Origin.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  Config,
  DnsZone,
  Grant,
  Incident,
  Issuer,
  Network,
  Node,
  Notice,
  Secret,
  Service,
  ServiceRevision,
  Silence,
  SiteCertificate,
  StackRevision,
  Task,
  Volume,
} from '../../proto/types.js';

/** The kinds of object the cluster stores. */
export interface ObjectOf {
  cluster: Cluster;
  node: Node;
  service: Service;
  task: Task;
  secret: Secret;
  config: Config;
  network: Network;
  volume: Volume;
  backup_target: BackupTarget;
  service_revision: ServiceRevision;
  stack_revision: StackRevision;
  incident: Incident;
  notice: Notice;
  silence: Silence;
  alert_channel: AlertChannel;
  grant: Grant;
  certificate: SiteCertificate;
  issuer: Issuer;
  dns_zone: DnsZone;
}
export type Kind = keyof ObjectOf;

/**
 * One wanted write. For `update` and `remove`, `object.version` is the version from which the change was decided. If
 * another one is stored when the log is applied, the whole transaction is refused with OUT_OF_DATE. The store sets
 * versions and times.
 */
export type StoreChange = {
  [K in Kind]: { action: 'create' | 'update' | 'remove'; kind: K; object: ObjectOf[K] };
}[Kind];

/**
 * One write that was applied. `object` is the new value, or the last one for a removal. `old` is the value that an
 * update replaced.
 */
export type StoreEvent = {
  [K in Kind]:
    | { action: 'create'; kind: K; object: ObjectOf[K] }
    | { action: 'update'; kind: K; object: ObjectOf[K]; old: ObjectOf[K] }
    | { action: 'remove'; kind: K; object: ObjectOf[K] };
}[Kind];

export type EventOf<K extends Kind> = Extract<StoreEvent, { kind: K }>;

/** One applied transaction, in log order. A restored snapshot of another manager arrives as `reset` without events. */
export interface Commit {
  index: number;
  events: readonly StoreEvent[];
  reset?: boolean;
  /** Both are missing below MONITORING_LEVEL. */
  origin?: Origin;
  notes?: readonly TimelineEntry[];
}

/** What a transaction tells the timeline. It is dropped below MONITORING_LEVEL, and the store does not keep it. */
export interface WriteOptions {
  /** The user who asks. */
  author?: string;
  /** The name of the leader's loop that decides. */
  loop?: string;
  /** Facts that no change shows. They are committed with the changes, and also if there are none. */
  notes?: readonly Note[];
}

export interface Table<T> {
  readonly size: number;
  get(id: string): T | undefined;
  values(): Iterable<T>;
}

/**
 * What is stored at present. Values are immutable: a later write creates new ones. Finish iterating before you await.
 */
export interface StoreView {
  /** Raft index of the last applied transaction. */
  readonly index: number;
  readonly clusters: Table<Cluster>;
  readonly nodes: Table<Node>;
  readonly services: Table<Service> & {
    byName(name: string): Service | undefined;
    /** Returns the services with this name, ignoring case. */
    byCaselessName(name: string): Iterable<Service>;
    byStack(stack: string): Iterable<Service>;
    /** Returns the services that publish a port with this key (ports.ts), or would do so again after a rollback. */
    byPort(key: string): Iterable<Service>;
    /** Returns the services that name the network in their present or previous specification. */
    byNetwork(networkId: string): Iterable<Service>;
    /** The same for a secret or config. */
    byPayload(id: string): Iterable<Service>;
    /** Returns the services with a route for this host in their present or previous specification. */
    byRouteHost(host: string): Iterable<Service>;
    /** Returns the services whose tasks share the network of the service with this name. */
    byNetworkOwner(name: string): Iterable<Service>;
  };
  readonly tasks: Table<Task> & {
    byService(serviceId: string): Iterable<Task>;
    byNode(nodeId: string): Iterable<Task>;
    /** Returns the tasks in one slot of a replicated service. */
    bySlot(serviceId: string, slot: number): Iterable<Task>;
    /** Returns the tasks that mount a local volume of this name (model/volume/names.ts). */
    byVolume(name: string): Iterable<Task>;
  };
  readonly secrets: Table<Secret> & { byName(name: string): Secret | undefined };
  readonly configs: Table<Config> & { byName(name: string): Config | undefined };
  readonly networks: Table<Network> & { byName(name: string): Network | undefined };
  readonly volumes: Table<Volume> & { byName(name: string): Iterable<Volume> };
  readonly backupTargets: Table<BackupTarget> & { byName(name: string): BackupTarget | undefined };
  /** Both return the oldest first. */
  readonly serviceRevisions: Table<ServiceRevision> & { byService(serviceId: string): ServiceRevision[] };
  readonly stackRevisions: Table<StackRevision> & { byStack(stack: string): StackRevision[] };
  readonly incidents: Table<Incident>;
  readonly notices: Table<Notice>;
  readonly silences: Table<Silence>;
  readonly alertChannels: Table<AlertChannel> & { byName(name: string): AlertChannel | undefined };
  readonly grants: Table<Grant>;
  readonly certificates: Table<SiteCertificate> & { byHost(host: string): SiteCertificate | undefined };
  readonly issuers: Table<Issuer>;
  readonly dnsZones: Table<DnsZone> & { byName(name: string): DnsZone | undefined };
  /** Returns the only cluster object, or undefined before there is one. */
  cluster(): Cluster | undefined;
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
   * Calls `listener` after each applied transaction, synchronously and in order. It must not throw, and should only
   * record what happened.
   */
  watch(listener: (commit: Commit) => void): Cancel;
}

/** A loop that runs only on the leader. `stop` resolves when it has ended and will write nothing more. */
export interface LeaderLoop {
  readonly name: string;
  start(): void;
  stop(): Promise<void>;
}

/** The result of a transaction, which is the same on every manager. A refused one has changed nothing. */
export type ApplyResult = { applied: true } | { applied: false; refusal: SwarmError };

/**
 * Appends encoded transactions to the raft log. Resolves with the result once a transaction is applied on this manager.
 */
export interface Proposer {
  /** `asLeader`: refuses with RAFT_NOT_LEADER if this manager does not lead. */
  propose(data: Uint8Array, options: { readonly asLeader: boolean }): Promise<ApplyResult>;
}

/**
 * The kinds of object that the cluster stores. The types of the store, its tables and its drafts (views with
 * uncommitted changes) follow from one list.
 */
import type * as objects from '../../proto/types.js';
import { NamedTable, ObjectTable, type ReadonlyTable } from './object-table.js';
import {
  CertificateTable,
  DatasetTable,
  HeldRepositoryTable,
  NodeTable,
  ServiceRevisionTable,
  ServiceTable,
  StackObjectTable,
  StackRevisionTable,
  TaskTable,
  VolumeTable,
} from './tables.js';

/**
 * In the order of the fields of `StoreSnapshot`. The store keeps the names in a `NamedTable` unique. The less obvious
 * kinds:
 * - revision: a stored version of a service or stack, for rollbacks
 * - backup target: a place that stores backups
 * - incident: an open alert
 * - notice: an alert message that waits for delivery
 * - grant: the record of a user's credential
 * - issuer: an authority that signs the certificates of websites
 * - variable set: a stack's stored variables
 * - removed object: an object that is kept so that a rollback can recover it
 * - stack definition: the stack files of a deploy
 * - dataset: a directory that tasks have had, and who has written there
 * - held repository: the default backups of a volume or a stack, on one node
 * - stack follow: the git branch that a stack follows
 */
const KIND_TABLES = {
  cluster: { table: 'clusters', Table: ObjectTable<objects.Cluster> },
  node: { table: 'nodes', Table: NodeTable },
  service: { table: 'services', Table: ServiceTable },
  task: { table: 'tasks', Table: TaskTable },
  secret: { table: 'secrets', Table: NamedTable<objects.Secret> },
  config: { table: 'configs', Table: NamedTable<objects.Config> },
  network: { table: 'networks', Table: NamedTable<objects.Network> },
  volume: { table: 'volumes', Table: VolumeTable },
  backup_target: { table: 'backupTargets', Table: NamedTable<objects.BackupTarget> },
  service_revision: { table: 'serviceRevisions', Table: ServiceRevisionTable },
  stack_revision: { table: 'stackRevisions', Table: StackRevisionTable },
  incident: { table: 'incidents', Table: ObjectTable<objects.Incident> },
  notice: { table: 'notices', Table: ObjectTable<objects.Notice> },
  silence: { table: 'silences', Table: ObjectTable<objects.Silence> },
  alert_channel: { table: 'alertChannels', Table: NamedTable<objects.AlertChannel> },
  grant: { table: 'grants', Table: ObjectTable<objects.Grant> },
  certificate: { table: 'certificates', Table: CertificateTable },
  issuer: { table: 'issuers', Table: ObjectTable<objects.Issuer> },
  dns_zone: { table: 'dnsZones', Table: NamedTable<objects.DnsZone> },
  stack_backup: { table: 'stackBackups', Table: ObjectTable<objects.StackBackup> },
  variable_set: { table: 'variableSets', Table: ObjectTable<objects.VariableSet> },
  removed_object: { table: 'removedObjects', Table: StackObjectTable<objects.RemovedObject> },
  stack_definition: { table: 'stackDefinitions', Table: StackObjectTable<objects.StackDefinition> },
  stack_follow: { table: 'stackFollows', Table: ObjectTable<objects.StackFollow> },
  dataset: { table: 'datasets', Table: DatasetTable },
  held_repository: { table: 'heldRepositories', Table: HeldRepositoryTable },
} as const;

type KindTables = typeof KIND_TABLES;
export type StoreKind = keyof KindTables;
type TableFor<K extends StoreKind> = InstanceType<KindTables[K]['Table']>;
export type ObjectOf = { [K in StoreKind]: NonNullable<ReturnType<TableFor<K>['get']>> };
export type NamedKind = {
  [K in StoreKind]: TableFor<K> extends { byName(name: string): ObjectOf[K] | undefined } ? K : never;
}[StoreKind];

export const OBJECT_KINDS = Object.keys(KIND_TABLES) as readonly StoreKind[];

const NAMED_KINDS = new Set(OBJECT_KINDS.filter((kind) => new KIND_TABLES[kind].Table() instanceof NamedTable));
export const isNamedKind = (kind: StoreKind): kind is NamedKind => NAMED_KINDS.has(kind);

type WritableTables = { readonly [K in StoreKind as KindTables[K]['table']]: TableFor<K> };
type ReadableTables = { [Name in keyof WritableTables]: Omit<WritableTables[Name], 'put' | 'delete' | 'adopt'> };

/**
 * The current content of the store. Values are immutable: a later write creates new ones. Finish iterating before you
 * await.
 */
export interface StoreView extends ReadableTables {
  /** Raft index of the last applied transaction. */
  readonly index: number;
  /** Returns the only cluster object, or undefined before there is one. */
  cluster(): objects.Cluster | undefined;
}

export const getTable = <K extends StoreKind>(view: StoreView, kind: K): ReadonlyTable<ObjectOf[K]> =>
  view[KIND_TABLES[kind].table] as ReadonlyTable<ObjectOf[K]>;

export const findByName = (view: StoreView, kind: NamedKind, name: string): { id: string } | undefined =>
  view[KIND_TABLES[kind].table].byName(name);

/** Everything that is stored, writable. Only the store holds it. All other code sees it as a StoreView. */
export interface StoreTables extends WritableTables, Pick<StoreView, 'cluster'> {
  index: number;
  getWritableTable<K extends StoreKind>(kind: K): ObjectTable<ObjectOf[K]>;
  /** Takes the content of `other` in one step, whatever its size. The view and its tables keep their identity. */
  adopt(other: StoreTables): void;
}

export function createEmptyTables(): StoreTables {
  const entries = Object.values(KIND_TABLES).map(({ table, Table }) => [table, new Table()]);
  const tables: StoreTables = {
    ...(Object.fromEntries(entries) as WritableTables),
    index: 0,
    cluster() {
      for (const cluster of tables.clusters.values()) return cluster;
      return undefined;
    },
    getWritableTable: <K extends StoreKind>(kind: K) => getTable(tables, kind) as ObjectTable<ObjectOf[K]>,
    adopt(other) {
      tables.index = other.index;
      for (const kind of OBJECT_KINDS) tables.getWritableTable(kind).adopt(other.getWritableTable(kind));
    },
  };
  return tables;
}

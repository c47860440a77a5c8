/** The kinds of object that the cluster stores. The types of the store, its tables and its drafts follow from one list. */
import type * as objects from '../../proto/types.js';
import { NamedTable, ObjectTable, type Table } from './object-table.js';
import {
  CertificateTable,
  RemovedObjectTable,
  ServiceRevisionTable,
  ServiceTable,
  StackRevisionTable,
  TaskTable,
  VolumeTable,
} from './tables.js';

/** In the order of the fields of `StoreSnapshot`. The store keeps the names in a `NamedTable` unique. */
const DECLARED = {
  cluster: { table: 'clusters', Table: ObjectTable<objects.Cluster> },
  node: { table: 'nodes', Table: ObjectTable<objects.Node> },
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
  removed_object: { table: 'removedObjects', Table: RemovedObjectTable },
} as const;

type Declared = typeof DECLARED;
export type Kind = keyof Declared;
type TableFor<K extends Kind> = InstanceType<Declared[K]['Table']>;
export type ObjectOf = { [K in Kind]: NonNullable<ReturnType<TableFor<K>['get']>> };
export type NamedKind = {
  [K in Kind]: TableFor<K> extends { byName(name: string): ObjectOf[K] | undefined } ? K : never;
}[Kind];

export const KINDS = Object.keys(DECLARED) as readonly Kind[];

const NAMED = new Set(KINDS.filter((kind) => new DECLARED[kind].Table() instanceof NamedTable));
export const isNamedKind = (kind: Kind): kind is NamedKind => NAMED.has(kind);

type WritableTables = { readonly [K in Kind as Declared[K]['table']]: TableFor<K> };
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

export const tableOf = <K extends Kind>(view: StoreView, kind: K): Table<ObjectOf[K]> =>
  view[DECLARED[kind].table] as Table<ObjectOf[K]>;

export const holderOfName = (view: StoreView, kind: NamedKind, name: string): { id: string } | undefined =>
  view[DECLARED[kind].table].byName(name);

/** Everything that is stored, writable. Only the store holds it. All other code sees it as a StoreView. */
export interface Tables extends WritableTables, Pick<StoreView, 'cluster'> {
  index: number;
  of<K extends Kind>(kind: K): ObjectTable<ObjectOf[K]>;
  /** Takes the content of `other` in one step, whatever its size. The view and its tables keep their identity. */
  adopt(other: Tables): void;
}

export function emptyTables(): Tables {
  const entries = Object.values(DECLARED).map(({ table, Table }) => [table, new Table()]);
  const tables: Tables = {
    ...(Object.fromEntries(entries) as WritableTables),
    index: 0,
    cluster() {
      for (const cluster of tables.clusters.values()) return cluster;
      return undefined;
    },
    of: <K extends Kind>(kind: K) => tableOf(tables, kind) as ObjectTable<ObjectOf[K]>,
    adopt(other) {
      tables.index = other.index;
      for (const kind of KINDS) tables.of(kind).adopt(other.of(kind));
    },
  };
  return tables;
}

import type { Kind, ObjectOf, StoreView, Table } from './types.js';

/** The table of each kind, in the order of the fields of `StoreSnapshot`. */
export const TABLE_OF = {
  cluster: 'clusters',
  node: 'nodes',
  service: 'services',
  task: 'tasks',
  secret: 'secrets',
  config: 'configs',
  network: 'networks',
  volume: 'volumes',
  backup_target: 'backupTargets',
  service_revision: 'serviceRevisions',
  stack_revision: 'stackRevisions',
  incident: 'incidents',
  notice: 'notices',
  silence: 'silences',
  alert_channel: 'alertChannels',
  grant: 'grants',
  certificate: 'certificates',
  issuer: 'issuers',
  dns_zone: 'dnsZones',
} as const satisfies Record<Kind, keyof StoreView>;

export const KINDS = Object.keys(TABLE_OF) as readonly Kind[];

export function tableOf<K extends Kind>(view: StoreView, kind: K): Table<ObjectOf[K]> {
  return view[TABLE_OF[kind]] as Table<ObjectOf[K]>;
}

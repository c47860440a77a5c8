import { must } from '../../lib/assert.js';
import { STACK_LABEL } from '../../model/labels.js';
import { claimedHosts } from '../../model/route/hosts.js';
import { volumeNamesOf } from '../../model/volume/names.js';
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
import { KINDS, tableOf } from './kinds.js';
import { claimKeys } from './ports.js';
import { namedIds } from './references.js';
import type { Kind, ObjectOf, StoreView, Table } from './types.js';

/** What a table needs of its indexes. */
interface TableIndex<T> {
  put(row: T, old: T | undefined): void;
  delete(row: T): void;
  /** Takes the content of the same index of another table. */
  adopt(other: this): void;
}

/**
 * Finds rows by another key than their id, in the order in which they got that key. A lookup costs as much as it finds.
 * Contains only ids, so a write that does not change the key costs only the comparison.
 */
class Index<T extends { id: string }> implements TableIndex<T> {
  #rows: ReadonlyMap<string, T>;
  readonly #keyOf: (row: T) => string;
  readonly #hasSameKey: (a: T, b: T) => boolean;
  /** Most slots have one task: a set for each of them would need more memory than the tasks. */
  #groups = new Map<string, string | Set<string>>();

  /**
   * Rows whose key is '' are left out. `hasSameKey`: compares the keys of two rows, for keys that are expensive to
   * compute.
   */
  constructor(
    rows: ReadonlyMap<string, T>,
    keyOf: (row: T) => string,
    hasSameKey = (a: T, b: T): boolean => keyOf(a) === keyOf(b),
  ) {
    this.#rows = rows;
    this.#keyOf = keyOf;
    this.#hasSameKey = hasSameKey;
  }
  *get(key: string): Generator<T, void> {
    const ids = this.#groups.get(key) ?? [];
    for (const id of typeof ids === 'string' ? [ids] : ids) yield must(this.#rows.get(id), `the row ${id} of an index`);
  }
  put(row: T, old: T | undefined): void {
    if (old) {
      if (this.#hasSameKey(row, old)) return;
      this.delete(old);
    }
    const key = this.#keyOf(row);
    if (key === '') return;
    const group = this.#groups.get(key);
    if (group === undefined) this.#groups.set(key, row.id);
    else if (typeof group !== 'string') group.add(row.id);
    else if (group !== row.id) this.#groups.set(key, new Set([group, row.id]));
  }
  adopt(other: this): void {
    this.#rows = other.#rows;
    this.#groups = other.#groups;
  }
  delete(row: T): void {
    const key = this.#keyOf(row);
    const group = this.#groups.get(key);
    if (group === undefined) return;
    if (typeof group !== 'string') group.delete(row.id);
    if (typeof group === 'string' ? group === row.id : group.size === 0) this.#groups.delete(key);
  }
}

/** Finds rows by any number of keys. Each write computes all keys of the row, unless `hasSameKeys` spares it. */
class MultiIndex<T extends { id: string }> implements TableIndex<T> {
  #rows: ReadonlyMap<string, T>;
  readonly #keysOf: (row: T) => readonly string[];
  readonly #hasSameKeys: ((a: T, b: T) => boolean) | undefined;
  #groups = new Map<string, Set<string>>();

  constructor(
    rows: ReadonlyMap<string, T>,
    keysOf: (row: T) => readonly string[],
    hasSameKeys?: (a: T, b: T) => boolean,
  ) {
    this.#hasSameKeys = hasSameKeys;
    this.#rows = rows;
    this.#keysOf = keysOf;
  }
  *get(key: string): Generator<T, void> {
    for (const id of this.#groups.get(key) ?? []) yield must(this.#rows.get(id), `the row ${id} of an index`);
  }
  put(row: T, old: T | undefined): void {
    if (old && this.#hasSameKeys?.(row, old)) return;
    if (old) this.delete(old);
    for (const key of this.#keysOf(row)) {
      const group = this.#groups.get(key);
      if (group) group.add(row.id);
      else this.#groups.set(key, new Set([row.id]));
    }
  }
  adopt(other: this): void {
    this.#rows = other.#rows;
    this.#groups = other.#groups;
  }
  delete(row: T): void {
    for (const key of this.#keysOf(row)) {
      const group = this.#groups.get(key);
      group?.delete(row.id);
      if (group?.size === 0) this.#groups.delete(key);
    }
  }
}

export class ObjectTable<T extends { id: string }> implements Table<T> {
  #rows = new Map<string, T>();
  readonly #indexes: TableIndex<T>[] = [];

  get size(): number {
    return this.#rows.size;
  }
  get(id: string): T | undefined {
    return this.#rows.get(id);
  }
  values(): Iterable<T> {
    return this.#rows.values();
  }
  put(row: T): void {
    const old = this.#rows.get(row.id);
    this.#rows.set(row.id, row);
    for (const index of this.#indexes) index.put(row, old);
  }
  delete(id: string): void {
    const row = this.#rows.get(id);
    if (!row) return;
    this.#rows.delete(id);
    for (const index of this.#indexes) index.delete(row);
  }
  /** Takes the content of `other`, which must not be used again. */
  adopt(other: this): void {
    this.#rows = other.#rows;
    for (const [place, index] of this.#indexes.entries()) index.adopt(must(other.#indexes[place], 'the same index'));
  }
  /** Must be called while the table is empty: it does not add existing rows. */
  protected addIndex(keyOf: (row: T) => string, hasSameKey?: (a: T, b: T) => boolean): Index<T> {
    const index = new Index(this.#rows, keyOf, hasSameKey);
    this.#indexes.push(index);
    return index;
  }
  protected addMultiIndex(keysOf: (row: T) => readonly string[], hasSameKeys?: (a: T, b: T) => boolean): MultiIndex<T> {
    const index = new MultiIndex(this.#rows, keysOf, hasSameKeys);
    this.#indexes.push(index);
    return index;
  }
}

/** A table of objects with unique names. */
class NamedTable<T extends { id: string; spec: { name: string } }> extends ObjectTable<T> {
  readonly #byName = this.addIndex((row) => row.spec.name);

  byName(name: string): T | undefined {
    for (const row of this.#byName.get(name)) return row;
    return undefined;
  }
}

class ServiceTable extends NamedTable<Service> {
  readonly #byCaselessName = this.addIndex(({ spec }) => spec.name.toLowerCase());
  readonly #byStack = this.addIndex(({ spec }) => spec.labels[STACK_LABEL] ?? '');
  readonly #byPort = this.addMultiIndex(claimKeys);
  readonly #byNetwork = this.addMultiIndex((service) => namedIds(service, ['network']));
  readonly #byPayload = this.addMultiIndex((service) => namedIds(service, ['secret', 'config']));
  readonly #byRouteHost = this.addMultiIndex(claimedHosts);
  readonly #byNetworkOwner = this.addIndex(({ spec }) => spec.task_template.network_owner);

  byCaselessName(name: string): Iterable<Service> {
    return this.#byCaselessName.get(name.toLowerCase());
  }
  byStack(stack: string): Iterable<Service> {
    return this.#byStack.get(stack);
  }
  byPort(key: string): Iterable<Service> {
    return this.#byPort.get(key);
  }
  byNetwork(networkId: string): Iterable<Service> {
    return this.#byNetwork.get(networkId);
  }
  byPayload(id: string): Iterable<Service> {
    return this.#byPayload.get(id);
  }
  byRouteHost(host: string): Iterable<Service> {
    return this.#byRouteHost.get(host);
  }
  byNetworkOwner(name: string): Iterable<Service> {
    return this.#byNetworkOwner.get(name);
  }
}

class TaskTable extends ObjectTable<Task> {
  readonly #byService = this.addIndex((task) => task.service_id);
  readonly #byNode = this.addIndex((task) => task.node_id);
  readonly #bySlot = this.addIndex(
    (task) => (task.slot === 0 ? '' : `${task.service_id}/${task.slot}`),
    (a, b) => a.slot === b.slot && a.service_id === b.service_id,
  );
  readonly #byVolume = this.addMultiIndex(volumeNamesOf, (a, b) => a.spec === b.spec && a.slot === b.slot);

  byService(serviceId: string): Iterable<Task> {
    return this.#byService.get(serviceId);
  }
  byNode(nodeId: string): Iterable<Task> {
    return this.#byNode.get(nodeId);
  }
  bySlot(serviceId: string, slot: number): Iterable<Task> {
    return this.#bySlot.get(`${serviceId}/${slot}`);
  }
  byVolume(name: string): Iterable<Task> {
    return this.#byVolume.get(name);
  }
}

class VolumeTable extends ObjectTable<Volume> {
  readonly #byName = this.addIndex((volume) => volume.name);

  byName(name: string): Iterable<Volume> {
    return this.#byName.get(name);
  }
}

class CertificateTable extends ObjectTable<SiteCertificate> {
  readonly #byHost = this.addIndex((certificate) => certificate.host);

  byHost(host: string): SiteCertificate | undefined {
    for (const row of this.#byHost.get(host)) return row;
    return undefined;
  }
}

const inOrder = <T extends { number: number }>(revisions: Iterable<T>): T[] =>
  [...revisions].sort((a, b) => a.number - b.number);

class ServiceRevisionTable extends ObjectTable<ServiceRevision> {
  readonly #byService = this.addIndex((revision) => revision.service_id);

  byService(serviceId: string): ServiceRevision[] {
    return inOrder(this.#byService.get(serviceId));
  }
}

class StackRevisionTable extends ObjectTable<StackRevision> {
  readonly #byStack = this.addIndex((revision) => revision.stack);

  byStack(stack: string): StackRevision[] {
    return inOrder(this.#byStack.get(stack));
  }
}

/** Everything that is stored, writable. Only the store holds it. All other code sees it as a StoreView. */
export class Tables implements StoreView {
  index = 0;
  readonly clusters = new ObjectTable<Cluster>();
  readonly nodes = new ObjectTable<Node>();
  readonly services = new ServiceTable();
  readonly tasks = new TaskTable();
  readonly secrets = new NamedTable<Secret>();
  readonly configs = new NamedTable<Config>();
  readonly networks = new NamedTable<Network>();
  readonly volumes = new VolumeTable();
  readonly backupTargets = new NamedTable<BackupTarget>();
  readonly serviceRevisions = new ServiceRevisionTable();
  readonly stackRevisions = new StackRevisionTable();
  readonly incidents = new ObjectTable<Incident>();
  readonly notices = new ObjectTable<Notice>();
  readonly silences = new ObjectTable<Silence>();
  readonly alertChannels = new NamedTable<AlertChannel>();
  readonly grants = new ObjectTable<Grant>();
  readonly certificates = new CertificateTable();
  readonly issuers = new ObjectTable<Issuer>();
  readonly dnsZones = new NamedTable<DnsZone>();

  cluster(): Cluster | undefined {
    for (const cluster of this.clusters.values()) return cluster;
    return undefined;
  }
  of<K extends Kind>(kind: K): ObjectTable<ObjectOf[K]> {
    return tableOf(this, kind) as ObjectTable<ObjectOf[K]>;
  }
  /** Takes the content of `other` in one step, whatever its size. The view and its tables keep their identity. */
  adopt(other: Tables): void {
    this.index = other.index;
    for (const kind of KINDS) this.of(kind).adopt(other.of(kind));
  }
}

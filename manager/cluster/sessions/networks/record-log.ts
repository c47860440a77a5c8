/**
 * A change log of the records that managers send to nodes so that these can set up their networks: endpoints, services,
 * peer nodes and HTTP routes (each a `ProjectedRecord`). One log holds one group of records that go to the same nodes.
 *
 * Records are ordered by the raft index of their last change, and removed records stay for a while as tombstones. So
 * the changes since any recent index can be listed quickly, without state for each node. Each version of a record is
 * encoded once, for all nodes.
 */
import type { NetworkChangesInput } from '../../../../proto/gen/swarm/v1/NetworkChanges.js';
import { getCodec } from '../../../../proto/messages.js';
import { isSameMessage } from '../../../../proto/objects.js';
import { PackedPages, type PackableRecord, type SessionPacker } from './packing.js';
import { getRecordKey, PROXY, type ProjectedRecord } from './records.js';

export const networkChangesCodec = getCodec<NetworkChangesInput, object>('NetworkChanges');

/** Encoded fields of NetworkChanges. An agent must apply the removals first: an address or a port may have moved. */
export interface EncodedChanges {
  removals: Uint8Array[];
  updates: Uint8Array[];
  /**
   * Collects the updates that can be sent in compressed ("packed") form. Undefined if the session does not use
   * compression.
   */
  packer: SessionPacker | undefined;
  /** Whether an update may replace something that the node is using, so that the node must acknowledge it. */
  replaces: boolean;
}

/** One version of a record, or its removal. */
class LogEntry implements PackableRecord {
  readonly record: ProjectedRecord;
  readonly index: number;
  readonly isRemoved: boolean;
  /** The node that the record is about, or "". */
  readonly homeNodeId: string;
  /** Whether nodes other than `homeNodeId` need this version. `wasShared`: whether they may have an earlier version. */
  readonly isShared: boolean;
  readonly wasShared: boolean;
  /**
   * `hasServed`: whether this version or an earlier one can receive connections. `replaces`: whether an earlier version
   * could, so that this one may replace something in use. That is always assumed for the reverse proxy's records (the
   * group `PROXY`).
   */
  readonly hasServed: boolean;
  readonly replaces: boolean;
  isLatest = true;
  /** This field and the next are caches that the compression (`SessionPacker`) fills. */
  dictionaryNumber: PackableRecord['dictionaryNumber'];
  packed: PackableRecord['packed'];
  #update: Uint8Array | undefined;
  #removal: Uint8Array | undefined;

  constructor(record: ProjectedRecord, index: number, isRemoved: boolean, previous: LogEntry | undefined) {
    this.record = record;
    this.index = index;
    this.isRemoved = isRemoved;
    this.homeNodeId = record.kind === 'endpoints' || record.kind === 'peers' ? record.value.node_id : '';
    this.isShared = !isRemoved && !(record.kind === 'endpoints' && record.isLocal);
    this.wasShared =
      previous !== undefined && (previous.isShared || previous.wasShared || previous.homeNodeId !== this.homeNodeId);
    this.replaces = record.group === PROXY || previous?.hasServed === true;
    this.hasServed = this.replaces || record.kind !== 'endpoints' || record.value.serving || record.own.serving;
  }

  /**
   * Adds to `changes` what the node needs of this entry. An endpoint has two values: `record.own` for the node on which
   * its task runs, and `record.value` for all other nodes. While `record.isLocal` is set, the other nodes do not get
   * the endpoint at all. `hasEarlier`: the node may have an earlier version.
   */
  addTo(changes: EncodedChanges, nodeId: string, hasEarlier: boolean, pages: PackedPages): void {
    const { record } = this;
    const { removals, updates, packer } = changes;
    changes.replaces ||= hasEarlier && this.replaces;
    if (this.homeNodeId !== nodeId) {
      if (!this.isShared) {
        if (hasEarlier && this.wasShared) removals.push(this.removal);
      } else if (!packer?.add(this, pages)) updates.push((this.#update ??= encodeUpdate(record, record.value)));
    } else if (record.kind === 'endpoints') {
      if (!this.isRemoved) updates.push(encodeUpdate(record, record.own));
      else if (hasEarlier) removals.push(this.removal);
    }
  }
  get removal(): Uint8Array {
    return (this.#removal ??= networkChangesCodec.encode({
      [`remove_${this.record.kind}`]: [getRecordKey(this.record)],
    }));
  }
}

const encodeUpdate = ({ kind }: ProjectedRecord, value: object): Uint8Array =>
  networkChangesCodec.encode({ [`update_${kind}`]: [value] });

export class RecordLog {
  /** Sorted by index. Some are no longer the latest of their record. */
  #entries: LogEntry[] = [];
  readonly #latest = new Map<string, LogEntry>();
  /** Caches the compressed form of the records. */
  readonly #pages = new PackedPages();
  #knownSince: number;
  #changedAt: number;

  /** `since`: the store index up to which changes are unknown. */
  constructor(since: number) {
    this.#knownSince = since;
    this.#changedAt = since;
  }

  /** Index of the last change. */
  get changedAt(): number {
    return this.#changedAt;
  }
  get isEmpty(): boolean {
    return this.#latest.size === 0;
  }
  /** Whether all changes after `index` are known. */
  hasChangesSince(index: number): boolean {
    return index >= this.#knownSince;
  }
  get(id: string): ProjectedRecord | undefined {
    const entry = this.#latest.get(id);
    return entry?.isRemoved === false ? entry.record : undefined;
  }
  *records(): Iterable<ProjectedRecord> {
    for (const { record, isRemoved } of this.#latest.values()) if (!isRemoved) yield record;
  }

  /** Returns false if an equal record is there already. */
  put(id: string, record: ProjectedRecord, index: number): boolean {
    if (isSameMessage(this.get(id), record)) return false;
    this.#append(id, new LogEntry(record, index, false, this.#latest.get(id)));
    return true;
  }
  remove(id: string, index: number): void {
    const previous = this.#latest.get(id);
    if (previous) this.#append(id, new LogEntry(previous.record, index, true, previous));
  }
  /** Forgets the removals up to `index`. */
  pruneRemovals(index: number): void {
    for (const [id, entry] of this.#latest) {
      if (!entry.isRemoved || entry.index > index) continue;
      this.#knownSince = Math.max(this.#knownSince, entry.index);
      this.#latest.delete(id);
      entry.isLatest = false;
    }
    this.#compact();
  }

  /**
   * Adds the changes for a node that has the records as they were at `index`. With `index` undefined, adds all records.
   */
  addChanges(changes: EncodedChanges, nodeId: string, index: number | undefined): void {
    const first = index === undefined ? 0 : this.#entries.findLastIndex((entry) => entry.index <= index) + 1;
    for (let position = first; position < this.#entries.length; position++) {
      const entry = this.#entries[position];
      if (entry?.isLatest) entry.addTo(changes, nodeId, index !== undefined, this.#pages);
    }
  }
  /** Adds the removals of everything that a node may have had at `index`. */
  addRemovals({ removals }: EncodedChanges, index: number): void {
    for (const entry of this.#latest.values())
      if (!entry.isRemoved || entry.index > index) removals.push(entry.removal);
  }

  #append(id: string, entry: LogEntry): void {
    const previous = this.#latest.get(id);
    if (previous) previous.isLatest = false;
    this.#latest.set(id, entry);
    this.#entries.push(entry);
    this.#changedAt = entry.index;
    if (this.#entries.length > 2 * this.#latest.size) this.#compact();
  }
  #compact(): void {
    if (this.#entries.length > this.#latest.size) this.#entries = this.#entries.filter(({ isLatest }) => isLatest);
  }
}

/**
 * Validates the network records from managers and from disk. An invalid record is skipped without affecting the others,
 * and is reported by `facts`.
 */
import type { Log } from '../../lib/log.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { shown } from '../../proto/check.js';
import { facts } from '../../model/network/facts.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import {
  networkRecordFault,
  type NetworkRecordKind as Kind,
  type NetworkRecordKinds as Kinds,
} from '../../proto/network-record-check.js';
import type { Unit } from './records.js';

export class RecordFilter {
  readonly #log: Log;
  /** Why each skipped record is invalid. */
  readonly #faults = new Map<Unit, string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Returns the valid changes. An invalid update becomes a removal of the record. */
  admit(changes: NetworkChanges, kind: 'full' | 'increment'): NetworkChanges {
    const before = new Map(this.#faults);
    if (kind === 'full') this.#faults.clear();
    const networks = this.#sort('network', changes.update_networks, changes.remove_networks, ({ id }) => id);
    const endpoints = this.#sort('endpoint', changes.update_endpoints, changes.remove_endpoints, ({ key }) => key);
    const services = this.#sort('service', changes.update_services, changes.remove_services, ({ key }) => key);
    const ports = this.#sort('port', changes.update_ports, changes.remove_ports, ({ key }) => key);
    const peers = this.#sort('peer', changes.update_peers, changes.remove_peers, ({ node_id }) => node_id);
    for (const [unit, fault] of this.#faults)
      if (before.get(unit) !== fault)
        this.#log.error({ record: unit, why: fault }, 'skipped an invalid network record');
    return {
      ...changes,
      update_networks: networks.used,
      remove_networks: networks.removed,
      update_endpoints: endpoints.used,
      remove_endpoints: endpoints.removed,
      update_services: services.used,
      remove_services: services.removed,
      update_ports: ports.used,
      remove_ports: ports.removed,
      update_peers: peers.used,
      remove_peers: peers.removed,
    };
  }

  get refused(): Iterable<Unit> {
    return this.#faults.keys();
  }
  /** The records that are not used, as facts of model/network/facts.ts. */
  get facts(): NetworkFact[] {
    return [...this.#faults].map(([unit, fault]) => facts.unused(shown(unit), fault));
  }

  #sort<K extends Kind>(
    kind: K,
    updates: readonly Kinds[K][],
    removes: readonly string[],
    keyOf: (record: Kinds[K]) => string,
  ): { used: Kinds[K][]; removed: string[] } {
    const removed = [...removes];
    for (const key of removes) this.#faults.delete(`${kind}/${key}`);
    const used = updates.filter((record) => {
      const key = keyOf(record);
      const fault = networkRecordFault(kind, record);
      if (!fault) {
        this.#faults.delete(`${kind}/${key}`);
        return true;
      }
      this.#faults.set(`${kind}/${key}`, `${fault.field} "${fault.value}": ${fault.expected}`);
      removed.push(key);
      return false;
    });
    return { used, removed };
  }
}

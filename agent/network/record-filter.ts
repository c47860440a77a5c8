/**
 * Validates the network records (networks, endpoints, services, published ports and peer nodes) from managers and from
 * disk. An invalid record is skipped without affecting the others.
 */
import type { Log } from '../../lib/log.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { formatForDisplay } from '../../proto/check.js';
import { createFact } from '../../model/network/facts.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import {
  validateNetworkRecord,
  type NetworkRecordKind,
  type NetworkRecordKinds,
} from '../../proto/network-record-check.js';
import type { NetworkRecordId } from './records.js';

export class NetworkRecordFilter {
  readonly #log: Log;
  /** Why each skipped record is invalid. */
  readonly #errors = new Map<NetworkRecordId, string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /**
   * Returns the valid changes. `kind` says whether they are a full snapshot, which replaces all earlier records. An
   * invalid update becomes a removal of the record.
   */
  filter(changes: NetworkChanges, kind: 'full' | 'increment'): NetworkChanges {
    const previousErrors = new Map(this.#errors);
    if (kind === 'full') this.#errors.clear();
    const networks = this.#partition('network', changes.update_networks, changes.remove_networks, ({ id }) => id);
    const endpoints = this.#partition('endpoint', changes.update_endpoints, changes.remove_endpoints, ({ key }) => key);
    const services = this.#partition('service', changes.update_services, changes.remove_services, ({ key }) => key);
    const ports = this.#partition('port', changes.update_ports, changes.remove_ports, ({ key }) => key);
    const peers = this.#partition('peer', changes.update_peers, changes.remove_peers, ({ node_id }) => node_id);
    for (const [recordId, violation] of this.#errors)
      if (previousErrors.get(recordId) !== violation)
        this.#log.error({ record: recordId, why: violation }, 'skipped an invalid network record');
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

  get invalidRecordIds(): Iterable<NetworkRecordId> {
    return this.#errors.keys();
  }
  /**
   * Describes each skipped record as a "fact": an entry in the report on a node's network state that `swarm network
   * verify` collects from each node (model/network/facts.ts).
   */
  get facts(): NetworkFact[] {
    return [...this.#errors].map(([recordId, violation]) => createFact.unused(formatForDisplay(recordId), violation));
  }

  /**
   * Splits the changes to one kind of record into the valid updates (`used`) and the keys to remove, which include
   * those of the invalid updates.
   */
  #partition<K extends NetworkRecordKind>(
    kind: K,
    updates: readonly NetworkRecordKinds[K][],
    removes: readonly string[],
    getKey: (record: NetworkRecordKinds[K]) => string,
  ): { used: NetworkRecordKinds[K][]; removed: string[] } {
    const removed = [...removes];
    for (const key of removes) this.#errors.delete(`${kind}/${key}`);
    const valid = updates.filter((record) => {
      const key = getKey(record);
      const violation = validateNetworkRecord(kind, record);
      if (!violation) {
        this.#errors.delete(`${kind}/${key}`);
        return true;
      }
      this.#errors.set(`${kind}/${key}`, `${violation.field} "${violation.value}": ${violation.expected}`);
      removed.push(key);
      return false;
    });
    return { used: valid, removed };
  }
}

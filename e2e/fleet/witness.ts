import type { Assignments } from '../../proto/gen/swarm/v1/Assignments.js';
import type { Testimony } from './orders.js';

/** Keeps the keys of the network records that a node is sent. */
export class Witness {
  readonly #networks = new Set<string>();
  readonly #serving = new Set<string>();
  readonly #ports = new Set<string>();
  readonly #peers = new Set<string>();

  assign({ kind, networks, resumes_networks }: Assignments): void {
    if (kind === 'full' && !resumes_networks)
      for (const keys of [this.#networks, this.#serving, this.#ports, this.#peers]) keys.clear();
    if (!networks) return;
    for (const id of networks.remove_networks) this.#networks.delete(id);
    for (const key of networks.remove_endpoints) this.#serving.delete(key);
    for (const key of networks.remove_ports) this.#ports.delete(key);
    for (const id of networks.remove_peers) this.#peers.delete(id);
    for (const { id } of networks.update_networks) this.#networks.add(id);
    for (const { key, serving } of networks.update_endpoints) this.#serving[serving ? 'add' : 'delete'](key);
    for (const { key } of networks.update_ports) this.#ports.add(key);
    for (const { node_id } of networks.update_peers) this.#peers.add(node_id);
  }

  testify(nodeId: string): Testimony {
    return {
      nodeId,
      networks: [...this.#networks],
      serving: [...this.#serving],
      ports: [...this.#ports],
      peers: [...this.#peers],
    };
  }
}

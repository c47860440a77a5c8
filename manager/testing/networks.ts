/** Networks, their tasks, and what an agent knows of them, for tests of sessions. */
import { must } from '../../lib/assert.js';
import type { NetworkRecords } from '../../model/network/facts.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { makeNetwork, makeTask } from '../../proto/objects.js';
import type { TaskState } from '../../proto/types.js';
import type { StoreChange } from '../store/types.js';
import type { Agent } from './dispatcher.js';

export const network = (id: string, vni: number, ingress = false): StoreChange => ({
  action: 'create',
  kind: 'network',
  object: makeNetwork({
    id,
    spec: { name: `net-${id}`, ingress, attachable: !ingress },
    state: { vni, ipam: [{ subnet: `10.0.${vni}.0/24`, gateway: `10.0.${vni}.1` }] },
  }),
});
export const inNetwork = (
  id: string,
  node_id: string,
  state: TaskState,
  addresses: string[],
  service_id = 'web',
  aliases: string[] = [],
  slot = 1,
): StoreChange => ({
  action: 'create',
  kind: 'task',
  object: makeTask({
    id,
    service_id,
    service_name: service_id,
    slot,
    node_id,
    status: { state },
    desired_state: 'running',
    spec: { networks: [{ target: '7', aliases }] },
    networks: addresses.map((address) => ({
      network_id: must(/^10\.0\.(\d+)\./.exec(address)?.[1], address),
      addresses: [`${address}/24`],
    })),
  }),
});

/** What an agent has, after everything that it received. */
export class Told {
  readonly records = emptyRecords();
  taken = 0;
  readonly agent: Agent;
  constructor(agent: Agent) {
    this.agent = agent;
  }
  take(): this {
    for (; this.taken < this.agent.got.length; this.taken++) {
      const assignments = this.agent.got[this.taken]?.assignments;
      if (assignments?.networks) apply(this.records, assignments.networks);
    }
    return this;
  }
  /** Confirms that everything it received is in force. */
  acknowledge(): void {
    const sequence = this.agent.got.findLast(({ assignments }) => assignments)?.assignments?.sequence ?? 0;
    this.agent.session.receive({ network_ack: { sequence, err: '' } });
  }
  serving(): string[] {
    this.take();
    return [...this.records.endpoints.values()].filter((each) => each.serving).map((each) => each.task_id);
  }
}

type Mutable = {
  [K in keyof NetworkRecords]: Map<string, NetworkRecords[K] extends ReadonlyMap<string, infer V> ? V : never>;
};
export const emptyRecords = (): Mutable => ({
  networks: new Map(),
  endpoints: new Map(),
  services: new Map(),
  ports: new Map(),
  peers: new Map(),
});
export function apply(records: Mutable, changes: NetworkChanges): void {
  for (const id of changes.remove_networks) records.networks.delete(id);
  for (const key of changes.remove_endpoints) records.endpoints.delete(key);
  for (const key of changes.remove_services) records.services.delete(key);
  for (const key of changes.remove_ports) records.ports.delete(key);
  for (const id of changes.remove_peers) records.peers.delete(id);
  for (const each of changes.update_networks) records.networks.set(each.id, each);
  for (const each of changes.update_endpoints) records.endpoints.set(each.key, each);
  for (const each of changes.update_services) records.services.set(each.key, each);
  for (const each of changes.update_ports) records.ports.set(each.key, each);
  for (const each of changes.update_peers) records.peers.set(each.node_id, each);
}

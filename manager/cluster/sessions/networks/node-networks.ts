/**
 * Tracks what one agent has been sent about networks, and computes what it lacks. Network records come in groups: one
 * for each network, one for peers, and one for proxies. The agent's "scope" is its groups and networks, and its
 * "position" is that scope together with a store index.
 */
import type { NetworkRecords } from '../../../../model/network/facts.js';
import type { NetworkChanges } from '../../../../proto/gen/swarm/v1/NetworkChanges.js';
import type { NetworkPosition } from '../../../../proto/gen/swarm/v1/NetworkPosition.js';
import type { NodeNetwork } from '../../../../proto/gen/swarm/v1/NodeNetwork.js';
import { codec } from '../../../../proto/messages.js';
import { sameMessage } from '../../../../proto/objects.js';
import type { SessionPacker } from './packing.js';
import type { NetworkProjection } from './projection.js';
import { networkChanges, type Fields } from './record-log.js';
import type { Group } from './records.js';

/** What an agent must receive to be up to date. */
export interface NetworkNews {
  /** Encoded fields of NetworkChanges, in the order in which they may be applied. */
  fields: Uint8Array[];
  /** Items of `packed_records`, which follow `fields`. */
  packed: Uint8Array[];
  /** The changes remove or replace nothing in use: they are new records, and endpoints that have not served before. */
  onlyAdds: boolean;
  position: NetworkPosition;
  /** Only the index differs from the position that was sent before. */
  keepsScope: boolean;
  /** The changes continue from the position that the agent has asked to resume from. */
  resumes: boolean;
}

export class NodeNetworks {
  readonly #projection: NetworkProjection;
  readonly #nodeId: string;
  readonly #source: string;
  /** Called when the node begins or ceases to get the records of a group. */
  onGroup: (group: Group, isIn: boolean) => void = () => undefined;
  /** Set if the agent reads packed records. */
  packer: SessionPacker | undefined;
  #groups: ReadonlySet<Group> = new Set();
  /**
   * The networks that the agent has, by id. The value is undefined if the agent got the network in an earlier session.
   */
  readonly #networks = new Map<string, NodeNetwork | undefined>();
  #index = 0;
  #offered: NetworkPosition | undefined;
  /** Whether the node's groups and networks may have changed, and must be computed again. */
  #isStale = true;
  /** Whether the agent has been sent its current scope. */
  #knowsScope = false;

  /** `source` names the raft group and the manager's version. A position is only valid for the same source. */
  constructor(projection: NetworkProjection, nodeId: string, source: string) {
    this.#projection = projection;
    this.#nodeId = nodeId;
    this.#source = source;
  }

  get groups(): ReadonlySet<Group> {
    return this.#groups;
  }
  has(networkId: string): boolean {
    return this.#networks.has(networkId);
  }
  /** Whether the agent has not read for so long that the changes since then are no longer kept. */
  get isLeftBehind(): boolean {
    for (const group of this.#groups) if (!this.#projection.logOf(group)?.reaches(this.#index)) return true;
    return false;
  }

  /** Makes the first call of `takeDelta` continue from this position if it can. */
  offer(position: NetworkPosition): void {
    this.#offered = position;
  }
  markStale(): void {
    this.#isStale = true;
  }

  /** Returns what the agent must receive, and counts it as sent. */
  next(): NetworkNews {
    const projection = this.#projection;
    const resumes = this.#resume();
    const had = this.#groups;
    const { first, last, replaces } = this.#isStale ? this.#regroup() : { first: [], last: [], replaces: false };
    const fields: Fields = { removals: [], updates: first, packer: this.packer, replaces };
    for (const group of had) if (!this.#groups.has(group)) projection.logOf(group)?.addRemovals(fields, this.#index);
    for (const group of this.#groups)
      projection.logOf(group)?.addChanges(fields, this.#nodeId, had.has(group) ? this.#index : undefined);
    this.#index = projection.index;
    const all = fields.removals.concat(fields.updates, last);
    const packed = this.packer?.take() ?? [];
    const onlyAdds = !fields.replaces && fields.removals.length === 0;
    const keepsScope = this.#knowsScope;
    this.#knowsScope ||= all.length + packed.length > 0;
    const scope = { groups: [...this.#groups], network_ids: [...this.#networks.keys()] };
    const position = { source: this.#source, index: this.#index, ...scope };
    return { fields: all, packed, onlyAdds, position, keepsScope, resumes };
  }

  /**
   * A node that names a group which it does not need starts from scratch, so it cannot learn the keys of other groups'
   * records.
   */
  #resume(): boolean {
    const offered = this.#offered;
    this.#offered = undefined;
    const projection = this.#projection;
    if (offered?.source !== this.#source || offered.index > projection.index) return false;
    const needed = projection.groupsOf(this.#nodeId);
    const isKnown = (group: Group) => needed.has(group) && projection.logOf(group)?.reaches(offered.index);
    if (!offered.groups.every(isKnown)) return false;
    this.#index = offered.index;
    this.#setGroups(new Set(offered.groups));
    for (const id of offered.network_ids) this.#networks.set(id, undefined);
    return true;
  }
  /**
   * Recomputes the scope. Returns the encoded network updates, which come before the records, and the network removals,
   * which come after them.
   */
  #regroup(): { first: Uint8Array[]; last: Uint8Array[]; replaces: boolean } {
    this.#isStale = false;
    const networks = this.#projection.networksOf(this.#nodeId);
    const updated = [...networks.values()].filter((network) => !sameMessage(network, this.#networks.get(network.id)));
    const removed = [...this.#networks.keys()].filter((id) => !networks.has(id));
    const replaces = removed.length > 0 || updated.some(({ id }) => this.#networks.has(id));
    for (const network of updated) this.#networks.set(network.id, network);
    for (const id of removed) this.#networks.delete(id);
    if (updated.length + removed.length > 0) this.#knowsScope = false;
    this.#setGroups(this.#projection.groupsOf(this.#nodeId));
    return {
      first: updated.map((network) => networkChanges.encode({ update_networks: [network] })),
      last: removed.map((id) => networkChanges.encode({ remove_networks: [id] })),
      replaces,
    };
  }
  #setGroups(groups: ReadonlySet<Group>): void {
    const had = this.#groups;
    this.#groups = groups;
    const changed = [...had, ...groups].filter((group) => had.has(group) !== groups.has(group));
    for (const group of changed) this.onGroup(group, groups.has(group));
    if (changed.length > 0) this.#knowsScope = false;
  }
}

const decoder = codec<object, NetworkChanges>('NetworkChanges');

/** Returns all network records that a node must have, as the node holds them after applying all messages. */
export function recordsFor(projection: NetworkProjection, nodeId: string): NetworkRecords {
  const all = decoder.decode(Buffer.concat(new NodeNetworks(projection, nodeId, '').next().fields));
  return {
    networks: new Map(all.update_networks.map((each) => [each.id, each])),
    endpoints: new Map(all.update_endpoints.map((each) => [each.key, each])),
    services: new Map(all.update_services.map((each) => [each.key, each])),
    ports: new Map(all.update_ports.map((each) => [each.key, each])),
    peers: new Map(all.update_peers.map((each) => [each.node_id, each])),
  };
}

/**
 * Tracks what one agent has been sent about networks, and computes what it lacks.
 *
 * The `projection` is derived from the cluster store, and holds the network records that nodes need (endpoints,
 * services, ports, peers). The records come in groups: one for each network, one for peers, and one for HTTP proxies.
 * Each group has a log of its changes. An agent's "scope" is the groups and networks that it gets. Its "position" is
 * that scope, together with the raft index up to which it has their changes.
 */
import type { NetworkRecords } from '../../../../model/network/facts.js';
import type { NetworkChanges } from '../../../../proto/gen/swarm/v1/NetworkChanges.js';
import type { NetworkPosition } from '../../../../proto/gen/swarm/v1/NetworkPosition.js';
import type { NodeNetwork } from '../../../../proto/gen/swarm/v1/NodeNetwork.js';
import { getCodec } from '../../../../proto/messages.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { SessionPacker } from './packing.js';
import type { NetworkProjection } from './projection.js';
import { networkChangesCodec, type EncodedChanges } from './record-log.js';
import type { RecordGroup } from './records.js';

/** What an agent must receive to be up to date. */
export interface NetworkDelta {
  /** Encoded fields of NetworkChanges, in the order in which they may be applied. */
  fields: Uint8Array[];
  /** Records in a compact encoding (the field `packed_records`). They follow `fields`. */
  packed: Uint8Array[];
  /**
   * Whether the changes remove or replace nothing that is in use. They consist only of new records, and of endpoints
   * that have not received traffic before.
   */
  onlyAdds: boolean;
  position: NetworkPosition;
  /** Only the index differs from the position that was sent before. */
  keepsScope: boolean;
  /** The changes continue from the position that the agent has asked to resume from. */
  resumes: boolean;
}

export class NodeNetworkCursor {
  readonly #projection: NetworkProjection;
  readonly #nodeId: string;
  readonly #recordSourceId: string;
  /** Called when the node begins or ceases to get the records of a group. */
  onGroupChange: (group: RecordGroup, isMember: boolean) => void = () => undefined;
  /** Encodes records compactly. Without it, they are all plain fields. */
  packer: SessionPacker | undefined;
  #groups: ReadonlySet<RecordGroup> = new Set();
  /**
   * The networks that the agent has, by id. The value is undefined if the agent got the network in an earlier session.
   */
  readonly #networks = new Map<string, NodeNetwork | undefined>();
  #index = 0;
  #resumePosition: NetworkPosition | undefined;
  /** Whether the node's groups and networks may have changed, and must be computed again. */
  #isScopeStale = true;
  /** Whether the agent has been sent its current scope. */
  #isScopeSent = false;

  /**
   * `source` identifies the raft group and the manager's software version, which together determine the records. A
   * position is only valid for the same source.
   */
  constructor(projection: NetworkProjection, nodeId: string, source: string) {
    this.#projection = projection;
    this.#nodeId = nodeId;
    this.#recordSourceId = source;
  }

  get groups(): ReadonlySet<RecordGroup> {
    return this.#groups;
  }
  has(networkId: string): boolean {
    return this.#networks.has(networkId);
  }
  /**
   * Whether the agent has read nothing for so long that some group's log no longer has all the changes that the agent
   * lacks.
   */
  get hasFallenBehind(): boolean {
    for (const group of this.#groups) if (!this.#projection.findLog(group)?.hasChangesSince(this.#index)) return true;
    return false;
  }

  /** Makes the first call of `takeDelta` continue from this position if it can. */
  resumeFrom(position: NetworkPosition): void {
    this.#resumePosition = position;
  }
  markStale(): void {
    this.#isScopeStale = true;
  }

  /** Returns what the agent must receive, and counts it as sent. */
  takeDelta(): NetworkDelta {
    const projection = this.#projection;
    const resumes = this.#tryResume();
    const previousGroups = this.#groups;
    const { first, last, replaces } = this.#isScopeStale
      ? this.#refreshScope()
      : { first: [], last: [], replaces: false };
    const fields: EncodedChanges = { removals: [], updates: first, packer: this.packer, replaces };
    for (const group of previousGroups)
      if (!this.#groups.has(group)) projection.findLog(group)?.addRemovals(fields, this.#index);
    for (const group of this.#groups)
      projection.findLog(group)?.addChanges(fields, this.#nodeId, previousGroups.has(group) ? this.#index : undefined);
    this.#index = projection.index;
    const encodedFields = fields.removals.concat(fields.updates, last);
    const packed = this.packer?.take() ?? [];
    const onlyAdds = !fields.replaces && fields.removals.length === 0;
    const keepsScope = this.#isScopeSent;
    this.#isScopeSent ||= encodedFields.length + packed.length > 0;
    const scope = { groups: [...this.#groups], network_ids: [...this.#networks.keys()] };
    const position = { source: this.#recordSourceId, index: this.#index, ...scope };
    return { fields: encodedFields, packed, onlyAdds, position, keepsScope, resumes };
  }

  /**
   * Continues from the position that the agent has asked for, if possible. If that position names a group that the node
   * does not need, the node starts from scratch instead. Otherwise it would be sent the removals of that group's
   * records, and so learn their keys.
   */
  #tryResume(): boolean {
    const resumePosition = this.#resumePosition;
    this.#resumePosition = undefined;
    const projection = this.#projection;
    if (resumePosition?.source !== this.#recordSourceId || resumePosition.index > projection.index) return false;
    const needed = projection.computeNodeGroups(this.#nodeId);
    const canResumeGroup = (group: RecordGroup) =>
      needed.has(group) && projection.findLog(group)?.hasChangesSince(resumePosition.index);
    if (!resumePosition.groups.every(canResumeGroup)) return false;
    this.#index = resumePosition.index;
    this.#setGroups(new Set(resumePosition.groups));
    for (const id of resumePosition.network_ids) this.#networks.set(id, undefined);
    return true;
  }
  /**
   * Recomputes the scope. Returns the encoded network updates, which are sent before the records (`first`), the network
   * removals, which are sent after them (`last`), and whether either `replaces` a network that the agent has.
   */
  #refreshScope(): { first: Uint8Array[]; last: Uint8Array[]; replaces: boolean } {
    this.#isScopeStale = false;
    const networks = this.#projection.computeNodeNetworks(this.#nodeId);
    const updated = [...networks.values()].filter((network) => !isSameMessage(network, this.#networks.get(network.id)));
    const removed = [...this.#networks.keys()].filter((id) => !networks.has(id));
    const replaces = removed.length > 0 || updated.some(({ id }) => this.#networks.has(id));
    for (const network of updated) this.#networks.set(network.id, network);
    for (const id of removed) this.#networks.delete(id);
    if (updated.length + removed.length > 0) this.#isScopeSent = false;
    this.#setGroups(this.#projection.computeNodeGroups(this.#nodeId));
    return {
      first: updated.map((network) => networkChangesCodec.encode({ update_networks: [network] })),
      last: removed.map((id) => networkChangesCodec.encode({ remove_networks: [id] })),
      replaces,
    };
  }
  #setGroups(groups: ReadonlySet<RecordGroup>): void {
    const previousGroups = this.#groups;
    this.#groups = groups;
    const changed = [...previousGroups, ...groups].filter((group) => previousGroups.has(group) !== groups.has(group));
    for (const group of changed) this.onGroupChange(group, groups.has(group));
    if (changed.length > 0) this.#isScopeSent = false;
  }
}

const decoder = getCodec<object, NetworkChanges>('NetworkChanges');

/** Returns all network records that a node must have, as the node holds them after applying all messages. */
export function computeNodeRecords(projection: NetworkProjection, nodeId: string): NetworkRecords {
  const all = decoder.decode(Buffer.concat(new NodeNetworkCursor(projection, nodeId, '').takeDelta().fields));
  return {
    networks: new Map(all.update_networks.map((record) => [record.id, record])),
    endpoints: new Map(all.update_endpoints.map((record) => [record.key, record])),
    services: new Map(all.update_services.map((record) => [record.key, record])),
    ports: new Map(all.update_ports.map((record) => [record.key, record])),
    peers: new Map(all.update_peers.map((record) => [record.node_id, record])),
  };
}

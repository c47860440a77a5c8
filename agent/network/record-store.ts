/**
 * Persists the network records that the managers have sent in <state dir>/networks, one database entry for each. With
 * them, a restarted swarmd keeps all networks and DNS names while no manager responds.
 *
 * Changes are batched while a write is in progress. A full disk must not stop the network: a failed write is retried
 * with the next change. Writes are not synced to disk, because a manager sends all records again.
 *
 * Only records of the kind `pair` are synced, since only this node knows them. Each holds the "stage" of the connection
 * between this node and one peer: whether it uses WireGuard or plain VXLAN. The initial stage, `new`, is not stored.
 */
import { join } from 'node:path';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { getCodec } from '../../proto/messages.js';
import { createEmptyNetworkChanges } from '../../proto/network-changes.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { NetworkEndpoint, NetworkEndpointInput } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer, NetworkPeerInput } from '../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NetworkService, NetworkServiceInput } from '../../proto/gen/swarm/v1/NetworkService.js';
import type { NodeNetwork, NodeNetworkInput } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { PublishedPort, PublishedPortInput } from '../../proto/gen/swarm/v1/PublishedPort.js';
import { BatchWriter, isDatabaseLocked } from '../batch-writer.js';
import { createDiskDatabase, type AgentDatabase, type DatabaseFactory } from '../database.js';
import { getRecordKind, type NetworkRecordIndex, type NetworkRecordId } from './records.js';
import { PAIR_STAGES, type PairStage } from './tunnels/pair.js';

const codecs = {
  network: getCodec<NodeNetworkInput, NodeNetwork>('NodeNetwork'),
  endpoint: getCodec<NetworkEndpointInput, NetworkEndpoint>('NetworkEndpoint'),
  service: getCodec<NetworkServiceInput, NetworkService>('NetworkService'),
  port: getCodec<PublishedPortInput, PublishedPort>('PublishedPort'),
  peer: getCodec<NetworkPeerInput, NetworkPeer>('NetworkPeer'),
};

/** The database key of the id of the node that the records belong to. */
const NODE_KEY = 'node';
/** The database key of `settledPorts`, which it has separated by spaces. */
const SETTLED_PORTS_KEY = 'settled-ports';

export class NetworkRecordStore {
  readonly #path: string;
  readonly #nodeId: string;
  readonly #records: NetworkRecordIndex;
  readonly #log: Log;
  readonly #db: AgentDatabase;
  #writer: BatchWriter;
  readonly #dirty = new Set<NetworkRecordId>();
  #writing: Promise<void> | undefined;
  #isClosed = false;
  #settledPorts: ReadonlySet<string> = new Set();
  /**
   * The stage (WireGuard or plain VXLAN) of the connection to each peer, as `open` has read it, by the peer's node id.
   */
  readonly stages = new Map<string, PairStage>();

  constructor(options: {
    stateDir: string;
    nodeId: string;
    records: NetworkRecordIndex;
    log: Log;
    databases?: DatabaseFactory | undefined;
  }) {
    this.#path = join(options.stateDir, 'networks');
    this.#nodeId = options.nodeId;
    this.#records = options.records;
    this.#log = options.log;
    this.#db = (options.databases ?? createDiskDatabase)(this.#path);
    this.#writer = new BatchWriter(this.#db);
  }

  /**
   * Returns all stored records, in the form of an update from a manager. They are dropped if they belong to another
   * node (after a leave and a new join), or if they cannot be read. Then managers send all of them again. Throws
   * STATE_DAMAGED if another process uses the database.
   */
  async open(): Promise<NetworkChanges> {
    try {
      return await this.#read();
    } catch (error) {
      // the outer error says only that the database did not open
      const cause = error instanceof Error && error.cause ? error.cause : error;
      const damageError = swarmError('STATE_DAMAGED', { path: this.#path, detail: getErrorMessage(cause) }, { cause });
      if (isDatabaseLocked(cause)) throw damageError;
      this.#log.error({ err: damageError.message }, 'cannot read the record of networks: beginning a new one');
    }
    await this.#db.close();
    await this.#db.destroy();
    this.#writer = new BatchWriter(this.#db, { isOpen: false });
    return createEmptyNetworkChanges();
  }
  /** The keys of the published ports that no program of this host can take any more (host-ports.ts). */
  get settledPorts(): ReadonlySet<string> {
    return this.#settledPorts;
  }
  set settledPorts(keys: ReadonlySet<string>) {
    const changed = keys.symmetricDifference(this.#settledPorts);
    this.#settledPorts = keys;
    // A node that leaves gives up its ports after `close`.
    if (changed.size > 0 && !this.#isClosed) this.write(Array.from(changed, (key) => `port/${key}` as const));
  }
  /** Writes these records soon, in the background. */
  write(recordIds: Iterable<NetworkRecordId>): void {
    for (const recordId of recordIds) this.#dirty.add(recordId);
    this.#writing ??= this.#writeAll();
  }
  /** Retries failed writes, and closes the files. */
  async close(): Promise<void> {
    await this.#writing;
    await this.#writeAll();
    this.#isClosed = true;
    await this.#writer.close();
  }
  /** Deletes the records. Call it after `close`. */
  async remove(): Promise<void> {
    await this.#db.destroy();
  }

  async #read(): Promise<NetworkChanges> {
    await this.#db.open();
    const owner = await this.#db.get(NODE_KEY);
    if (owner === undefined || Buffer.from(owner).toString() !== this.#nodeId) {
      await this.#db.clear();
      await this.#db.put(NODE_KEY, Buffer.from(this.#nodeId), { sync: true });
    }
    const changes = createEmptyNetworkChanges();
    for await (const [key, value] of this.#db.iterator())
      if (key.includes('/')) addRecord(changes, this.stages, key as NetworkRecordId, value);
    // Before 0.26.0, services had all their ports.
    const settled = await this.#db.get(SETTLED_PORTS_KEY);
    this.#settledPorts = new Set(
      settled ? Buffer.from(settled).toString().match(/\S+/g) : changes.update_ports.map(({ key }) => key),
    );
    return changes;
  }
  async #writeAll(): Promise<void> {
    await Promise.resolve(); // batches the changes of this event loop turn
    while (this.#dirty.size > 0) {
      const recordIds = [...this.#dirty];
      this.#dirty.clear();
      try {
        // A newly created database does not contain its node's id yet.
        const owner = { type: 'put' as const, key: NODE_KEY, value: Buffer.from(this.#nodeId) };
        const ports = {
          type: 'put' as const,
          key: SETTLED_PORTS_KEY,
          value: Buffer.from([...this.#settledPorts].join(' ')),
        };
        await this.#writer.write([owner, ports, ...recordIds.map((recordId) => this.#toOperation(recordId))]);
        if (recordIds.some((recordId) => getRecordKind(recordId) === 'pair'))
          await this.#db.put(owner.key, owner.value, { sync: true });
      } catch (error) {
        for (const recordId of recordIds) this.#dirty.add(recordId);
        this.#log.error({ path: this.#path, err: getErrorMessage(error) }, 'cannot write the record of networks');
        break;
      }
    }
    this.#writing = undefined;
  }
  #toOperation(recordId: NetworkRecordId) {
    const value = this.#encode(recordId, recordId.slice(recordId.indexOf('/') + 1));
    return value ? { type: 'put' as const, key: recordId, value } : { type: 'del' as const, key: recordId };
  }
  #encode(recordId: NetworkRecordId, key: string): Buffer | undefined {
    const { networks, endpoints, services, ports, peers } = this.#records;
    const encode = <T extends object>(
      { encode }: { encode: (input: T) => Buffer },
      record: T | undefined,
    ): Buffer | undefined => record && encode(record);
    switch (getRecordKind(recordId)) {
      case 'network':
        return encode(codecs.network, networks.get(key));
      case 'endpoint':
        return encode(codecs.endpoint, endpoints.get(key));
      case 'service':
        return encode(codecs.service, services.get(key));
      case 'port':
        return encode(codecs.port, ports.get(key));
      case 'peer':
        return encode(codecs.peer, peers.get(key));
      case 'pair': {
        const stage = this.#records.getPairStage(key);
        return stage === 'new' ? undefined : Buffer.from(stage);
      }
    }
  }
}

function addRecord(
  changes: NetworkChanges,
  stages: Map<string, PairStage>,
  recordId: NetworkRecordId,
  value: Uint8Array,
): void {
  switch (getRecordKind(recordId)) {
    case 'network':
      changes.update_networks.push(codecs.network.decode(value));
      break;
    case 'endpoint':
      changes.update_endpoints.push(codecs.endpoint.decode(value));
      break;
    case 'service':
      changes.update_services.push(codecs.service.decode(value));
      break;
    case 'port':
      changes.update_ports.push(codecs.port.decode(value));
      break;
    case 'peer':
      changes.update_peers.push(codecs.peer.decode(value));
      break;
    case 'pair': {
      const text = Buffer.from(value).toString();
      stages.set(recordId.slice('pair/'.length), PAIR_STAGES.find((stage) => stage === text) ?? 'encrypted');
      break;
    }
  }
}

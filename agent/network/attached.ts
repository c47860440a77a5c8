/**
 * Tracks the containers in this node's overlay networks that belong to no task. There are two kinds:
 * - Standalone containers, which users run in an attachable network (`docker run --network NAME`), with an address that
 *   the engine has chosen from this node's range. `onAttached` gets all of them whenever they change.
 * - Containers that have joined with an address outside that range (`--ip`), which may belong to another container.
 *   They are disconnected. Nothing else on this node prevents this: to the engine, each network is a local bridge.
 *
 * This class watches nothing. Callers start each scan.
 */
import { isDeepStrictEqual } from 'node:util';
import { isOfTask } from '../../engine/own-containers.js';
import { must } from '../../lib/assert.js';
import { messageOf } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { AttachedContainer } from '../../proto/types.js';
import type { Engine, EngineNetwork, NetworkContainer, NetworkEnd } from '../engine/engine.js';
import { containsAddress } from '../../lib/ip.js';
import { Mutex } from '../../lib/mutex.js';
import { engineNetworkOf } from './devices.js';
import type { Records } from './records.js';
import { askingEngine, askingGateway, changeResolvFile, watchResolvFile } from './resolv-file.js';

export interface AttachedOptions {
  engine: Engine;
  records: Records;
  log: Log;
  /** Returns the engine's data directory, such as /var/lib/docker. */
  rootDir: () => Promise<string>;
  /** The next scan waits until this callback has resolved. */
  onAttached: (containers: AttachedContainer[]) => Promise<void>;
}

export class Attached {
  readonly #options: AttachedOptions;
  /** Undefined before the first scan. */
  #known: AttachedContainer[] | undefined;
  #looking: Promise<void> | undefined;
  #again = false;
  /**
   * Containers that have connected to a network, but that the engine does not list as running yet, by attachment key.
   * They are reported early, because responses to their first packets would get lost on nodes that do not know them.
   * Their resolv.conf is watched meanwhile.
   */
  readonly #entering = new Map<string, { network: NodeNetwork; containerId: string; watching: AbortController }>();
  /**
   * The attachment keys of containers that have disconnected, until a scan confirms that. The engine lists them for a
   * moment longer.
   */
  readonly #left = new Set<string>();
  /** Files are changed one at a time, in order. */
  readonly #moving = new Mutex();

  constructor(options: AttachedOptions) {
    this.#options = options;
  }

  get containers(): readonly AttachedContainer[] {
    return this.#known ?? [];
  }
  /**
   * Scans the containers. One scan runs at a time, and the next scan finds what changes meanwhile. `networks` returns
   * the engine's current networks, or undefined if the engine has not listed them yet.
   */
  look(networks: () => readonly EngineNetwork[] | undefined): Promise<void> {
    this.#again = true;
    this.#looking ??= this.#lookWhileDue(networks);
    return this.#looking;
  }

  /** Call it when a container connects to one of the networks (before it runs), or disconnects. Never rejects. */
  async moves(network: NodeNetwork, containerId: string, kind: 'connect' | 'disconnect'): Promise<void> {
    const place = placeOf(network.id, containerId);
    this.#endEntering(place);
    if (kind === 'connect') this.#beginEntering(network, containerId);
    this.#left[kind === 'disconnect' ? 'add' : 'delete'](place);
    await this.#changeServer(network, containerId, kind);
  }

  #beginEntering(network: NodeNetwork, containerId: string): void {
    const { log, rootDir } = this.#options;
    const watching = new AbortController();
    this.#entering.set(placeOf(network.id, containerId), { network, containerId, watching });
    const onWritten = (): void => void this.#changeServer(network, containerId, 'connect');
    void this.#moving.run(() => watchResolvFile({ rootDir, containerId, log }, onWritten, watching.signal));
  }
  #endEntering(place: string): void {
    this.#entering.get(place)?.watching.abort();
    this.#entering.delete(place);
  }

  /** Points the container's resolv.conf at our name server, or back at the engine's resolver. */
  async #changeServer(network: NodeNetwork, containerId: string, kind: 'connect' | 'disconnect'): Promise<void> {
    const { log, rootDir } = this.#options;
    const gateway = network.ipam.find(({ subnet }) => !subnet.includes(':'))?.gateway;
    if (gateway === undefined) return;
    const change = kind === 'connect' ? askingGateway : askingEngine;
    await this.#moving.run(() => changeResolvFile({ rootDir, containerId, log }, (text) => change(text, gateway)));
  }

  async #lookWhileDue(networks: () => readonly EngineNetwork[] | undefined): Promise<void> {
    const { log, onAttached } = this.#options;
    await Promise.resolve(); // lets `scan` set `#scan` before this method resets it
    while (this.#again) {
      this.#again = false;
      const there = networks();
      if (!there) continue;
      try {
        const found = await this.#find(there);
        if (isDeepStrictEqual(found, this.#known)) continue;
        await onAttached(found);
        this.#known = found;
      } catch (error) {
        log.warn({ err: messageOf(error) }, 'cannot list containers that were run by hand');
      }
    }
    this.#looking = undefined;
  }
  async #find(networks: readonly EngineNetwork[]): Promise<AttachedContainer[]> {
    const { engine, records, log } = this.#options;
    const known = new Map<string, NodeNetwork>();
    for (const network of records.networks.values()) {
      const found = engineNetworkOf(networks, network);
      if (found) known.set(found.id, network);
    }
    const networkOf = ({ networkId }: NetworkContainer): NodeNetwork =>
      must(known.get(networkId), 'one that was asked for');
    const isByHand = (one: NetworkContainer): boolean => isInRange(one, networkOf(one));
    const found = await engine.networkContainers([...known.keys()], (one) => isByHand(one) || !isOfTask(one));
    for (const one of found.filter((each) => !isByHand(each))) {
      const { id, name, networkId, addresses } = one;
      const network = networkOf(one);
      const why =
        network.range === ''
          ? 'containers that are run by hand cannot join it'
          : `on this node they get addresses of ${network.range}`;
      const about = { container: name, network: network.name, addresses, why };
      try {
        await engine.disconnectNetwork(networkId, id);
        log.warn(about, 'disconnected a container from a network');
      } catch (error) {
        log.error({ ...about, err: messageOf(error) }, 'cannot disconnect a container from a network');
      }
    }
    // Includes containers that joined while there were no events.
    const places = new Map(found.filter(isByHand).map((one) => [placeOf(networkOf(one).id, one.id), one]));
    for (const place of this.#left) if (!places.delete(place)) this.#left.delete(place);
    for (const one of places.values()) void this.#changeServer(networkOf(one), one.id, 'connect');
    const attached = found.filter(isByHand).map((one): AttachedContainer => {
      const { id, name, addresses, mac, aliases } = one;
      return { network_id: networkOf(one).id, container_id: id, name, addresses, mac, aliases };
    });
    for (const { network_id, container_id } of attached) this.#endEntering(placeOf(network_id, container_id));
    attached.push(...(await this.#aboutToRun(networks)));
    const order = ({ network_id, container_id }: AttachedContainer): string => placeOf(network_id, container_id);
    return attached.sort((a, b) => (order(a) < order(b) ? -1 : 1));
  }
  async #aboutToRun(networks: readonly EngineNetwork[]): Promise<AttachedContainer[]> {
    const found: AttachedContainer[] = [];
    for (const [place, { network, containerId }] of this.#entering) {
      const there = engineNetworkOf(networks, network);
      const end = there && (await this.#options.engine.networkEnd(there.id, containerId));
      const isByHand = end && isInRange(end, network);
      if (isByHand) found.push({ network_id: network.id, container_id: containerId, aliases: [], ...end });
      else this.#endEntering(place); // a task's container, or its start has failed
    }
    return found;
  }
}

const placeOf = (networkId: string, containerId: string): string => `${networkId}/${containerId}`;

/** There are no ranges for IPv6, where duplicate addresses are unlikely. */
const isInRange = ({ addresses }: NetworkEnd, { range }: NodeNetwork): boolean =>
  range !== '' && addresses.every((address) => address.includes(':') || containsAddress(range, address));

/**
 * Manages the engine's bridge networks and the kernel's devices for this node's overlay networks. It reads them, plans
 * the changes (plan-devices.ts), and carries the plan out.
 *
 * It owns the engine's networks with the label of a cluster network, and the devices with our names. A network with
 * running containers is not removed: the engine refuses, and the removal is retried. But if the bridge of a network is
 * gone, its containers reach nothing, and are disconnected.
 */
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { usesTunnel, wireguardPortOf } from '../../model/network/encryption.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { Engine, EngineInfo, EngineNetwork, EngineNetworkConfig } from '../engine/engine.js';
import type { Faults } from '../faults.js';
import { output, type Commands } from './commands.js';
import { line } from '../../host/network/line.js';
import { MtuErrors } from './mtu-errors.js';
import { engineNameOf, vniOf } from '../../host/network/names-of-devices.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import {
  planDevices,
  readRoutes,
  readSysctls,
  wantedSysctls,
  type DevicePlan,
  type Here,
  type Making,
  type Route,
} from './plan-devices.js';
import { readDevices, type Device } from './readback.js';
import type { Wireguard } from './wireguard.js';
import { tunnelMtu, underlayOf } from './mtu.js';
import { ownEndOf, type OwnEnd } from './tunnels/own-end.js';

export interface DevicesState {
  /** All devices of the host after the changes. Undefined if they could not be listed. */
  devices: Device[] | undefined;
  /** The engine's networks. Undefined if the engine could not list them. */
  networks: EngineNetwork[] | undefined;
  /** Why a network does not exist on this node, by network id. */
  failures: Map<string, SwarmError>;
  /** Names of devices that were created again or removed. Their kernel entries are gone. */
  replaced: Set<string>;
  /** What could not be removed yet, as messages. */
  left: string[];
  /** The state of this node's end of the WireGuard tunnels. Undefined if the check has failed. */
  ownEnd?: OwnEnd;
}

export interface DevicesOptions {
  nodeId: string;
  engine: Engine;
  commands: Commands;
  log: Log;
  selfAddr: () => string;
  wireguard: Wireguard;
  faults: Faults;
}

export interface ReconcileOptions {
  /**
   * Whether a manager has sent a full set of records since this process started. Otherwise, unknown networks and
   * devices stay.
   */
  mayRemove: boolean;
  /** When aborted, no further changes begin. */
  signal?: AbortSignal;
}

export class Devices {
  readonly #options: DevicesOptions;
  readonly #mtuErrors: MtuErrors;
  #engineInfo: Promise<EngineInfo> | undefined;

  constructor(options: DevicesOptions) {
    this.#options = options;
    this.#mtuErrors = new MtuErrors(options);
  }

  /** Returns the engine's info. It is cached, since it does not change while the engine runs. */
  async engineInfo(): Promise<EngineInfo> {
    this.#engineInfo ??= this.#options.engine.info();
    try {
      return await this.#engineInfo;
    } catch (error) {
      this.#engineInfo = undefined;
      throw error;
    }
  }
  /** Drops the cached info. Call it after a reconnect, because the engine may have been replaced. */
  engineCameBack(): void {
    this.#engineInfo = undefined;
  }

  async look(): Promise<Device[]> {
    return readDevices(await output(this.#options.commands, ['ip', '-json', '-details', 'address', 'show']));
  }

  /**
   * Removes everything when this node leaves its cluster. First disconnects the containers that are still in its
   * networks.
   */
  async removeAll(): Promise<DevicesState> {
    const { engine } = this.#options;
    try {
      const networks = await engine.listNetworks();
      const own = networks.filter(({ labels }) => NETWORK_LABEL in labels);
      await this.#evict(
        own.map(({ id }) => id),
        networks,
      );
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#options.log.warn({ err: error.message }, 'cannot disconnect containers from the networks');
    }
    return this.reconcile([], { mayRemove: true });
  }

  /** Reads the current state and makes the necessary changes. */
  async reconcile(wanted: readonly NodeNetwork[], options: ReconcileOptions): Promise<DevicesState> {
    const { engine, commands, log, nodeId, selfAddr } = this.#options;
    const state: DevicesState = {
      devices: undefined,
      networks: undefined,
      failures: new Map(),
      replaced: new Set(),
      left: [],
    };
    try {
      // In this order: a starting engine responds only when its bridges exist.
      const networks = await engine.listNetworks();
      const { devices, tunnel } = await this.#withTunnel(wanted, networks, await this.look());
      state.devices = devices;
      const routes = (await Promise.all([this.#routes('-4'), this.#routes('-6')])).flat();
      const sysctls = readSysctls(await output(commands, ['sysctl', '-e', ...wantedSysctls(wanted)]));
      const { firewall } = await this.engineInfo();
      const here = { nodeId, local: selfAddr(), firewall, tunnel };
      const plan = planDevices(wanted, { networks, devices, routes, sysctls }, here);
      const names = new Map(wanted.map((network) => [network.id, network.name]));
      for (const [id, detail] of plan.problems) {
        state.failures.set(id, swarmError('NETWORK_UNUSABLE', { name: names.get(id) ?? id, detail }));
      }
      await this.#carryOut(plan, networks, names, state, options);
      const isQuiet = isEmpty(plan);
      state.networks = isQuiet ? networks : await engine.listNetworks();
      if (!isQuiet) state.devices = await this.look();
      state.ownEnd = ownEndOf(wanted, state.devices, here);
      if (options.signal?.aborted) return state;
      await this.#mtuErrors.keep(state.devices, isQuiet ? routes : await this.#routes('-4'));
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.warn({ err: error.message }, 'cannot list the networks of the engine');
      state.left.push(error.message);
    }
    return state;
  }

  async #routes(family: '-4' | '-6'): Promise<Route[]> {
    return readRoutes(await output(this.#options.commands, ['ip', family, '-json', 'route', 'show']));
  }

  /** Creates the WireGuard device before the VXLAN devices that send through it. */
  async #withTunnel(
    wanted: readonly NodeNetwork[],
    existing: readonly EngineNetwork[],
    devices: Device[],
  ): Promise<{ devices: Device[] } & Pick<Here, 'tunnel'>> {
    const { wireguard, selfAddr } = this.#options;
    const network = wanted.find(usesTunnel);
    if (!network) return { devices, tunnel: { problem: '' } };
    try {
      await wireguard.look();
      const { address } = wireguard;
      if (address === undefined) return { devices, tunnel: { problem: wireguard.problem } };
      const port = wireguardPortOf(network.data_path_port);
      const mtu = tunnelMtu(wanted, underlayOf(devices, selfAddr()), existing);
      const isNew = await wireguard.keep({ port, mtu }, devices);
      return { devices: isNew ? await this.look() : devices, tunnel: { address } };
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      return { devices, tunnel: { problem: error.message } };
    }
  }

  async #carryOut(
    plan: DevicePlan,
    networks: readonly EngineNetwork[],
    names: ReadonlyMap<string, string>,
    state: DevicesState,
    { mayRemove, signal }: ReconcileOptions,
  ): Promise<void> {
    if (plan.sysctls.length > 0) {
      this.#options.log.warn({ sysctls: plan.sysctls }, 'this host had stopped forwarding packets: turned it on again');
      await this.#attempt(state, undefined, () => this.#sysctl(plan.sysctls));
    }
    if (mayRemove) {
      for (const id of plan.removeNetworks)
        await this.#attempt(state, undefined, () => this.#removeNetwork(id, networks));
      for (const device of plan.deleteLinks) {
        await this.#attempt(state, undefined, () => this.#ip([line`link delete dev ${device}`]));
      }
    }
    for (const [id, making] of plan.make) {
      if (signal?.aborted) return;
      const name = names.get(id) ?? id;
      await this.#attempt(state, { id, name }, async () => {
        await this.#make(making, networks);
        const words = making.ip.flatMap((line) => line.split(' '));
        for (const word of words) if (vniOf(word) !== undefined) state.replaced.add(word);
        this.#options.log.info({ network: name, isNew: making.network !== undefined }, 'created or repaired a network');
      });
    }
  }

  async #make(
    { evict, remove, clear, network, ip, sysctls }: Making,
    networks: readonly EngineNetwork[],
  ): Promise<void> {
    await this.#evict(evict, networks);
    for (const id of remove) await this.#removeNetwork(id, networks);
    if (clear.length > 0) await this.#ip(clear);
    if (network) await this.#create(network, networks);
    if (ip.length > 0) await this.#ip(ip);
    if (sysctls.length > 0) await this.#sysctl(sysctls);
  }
  async #create(config: EngineNetworkConfig, networks: readonly EngineNetwork[]): Promise<void> {
    try {
      await this.#options.engine.createNetwork(config);
    } catch (error) {
      const other = CONFLICT.exec(messageOf(error))?.[1];
      if (other === undefined || networks.some(({ id }) => id === other)) throw error;
      const { rootDir } = await this.engineInfo();
      throw swarmError('NETWORK_HIDDEN', { file: `${rootDir}/network/files/local-kv.db` }, { cause: error });
    }
  }
  async #evict(ids: readonly string[], networks: readonly EngineNetwork[]): Promise<void> {
    const { engine, log } = this.#options;
    for (const { id, name, networkId } of await engine.networkContainers(ids, () => true)) {
      await engine.disconnectNetwork(networkId, id);
      const network = networks.find((each) => each.id === networkId)?.name ?? networkId;
      log.warn(
        { container: name, network },
        'disconnected a container from a network that was removed or has lost its bridge',
      );
    }
  }
  async #removeNetwork(id: string, networks: readonly EngineNetwork[]): Promise<void> {
    await this.#options.engine.removeNetwork(id);
    const name = networks.find((network) => network.id === id)?.name ?? id;
    this.#options.log.info({ network: name }, 'removed a network');
  }
  /** Records a failure, and continues. */
  async #attempt(
    state: DevicesState,
    network: { id: string; name: string } | undefined,
    effect: () => Promise<void>,
  ): Promise<void> {
    try {
      await effect();
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#options.log.warn({ network: network?.name, err: error.message }, 'cannot create or remove a network');
      if (network) state.failures.set(network.id, explained(network.name, error));
      else state.left.push(messageOf(error));
    }
  }
  async #sysctl(settings: readonly string[]): Promise<void> {
    await output(this.#options.commands, ['sysctl', '-q', '-w', ...settings]);
  }
  async #ip(lines: readonly string[]): Promise<void> {
    await output(this.#options.commands, ['ip', '-batch', '-'], lines.join('\n') + '\n');
  }
}

const isEmpty = ({ removeNetworks, deleteLinks, make }: DevicePlan): boolean =>
  removeNetworks.length + deleteLinks.length + make.size === 0;

/** If the engine rejects a network, that is final. Other errors may be temporary and are retried. */
function explained(name: string, error: SwarmError): SwarmError {
  const code = error.retryable ? 'NETWORK_NOT_READY' : 'NETWORK_UNUSABLE';
  return swarmError(code, { name, detail: error.message }, { cause: error });
}

/**
 * Docker's bridge driver stores a network before the engine does. If the engine stops in between, the driver keeps a
 * network that nobody can remove (moby 18113).
 */
const CONFLICT = /conflicts with network (\w+) .*: networks have /;

/** Finds the engine's network for one of this node's networks. */
export const engineNetworkOf = (networks: readonly EngineNetwork[], network: NodeNetwork): EngineNetwork | undefined =>
  networks.find((each) => each.labels[NETWORK_LABEL] === network.id && each.name === engineNameOf(network));

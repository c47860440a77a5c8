/**
 * Applies the network records that the managers send (networks, endpoints, services, published ports and peer nodes) on
 * this node. It writes the kernel's "entries" (nftables elements, neighbours, forwarding entries), updates the DNS
 * names, and ends connections to containers that are gone. Lasting problems are reported to the managers as "faults".
 *
 * Each call of `run` (a "run") applies all records that have changed (are "dirty") since the last call, and retries
 * what failed then. Calls must not overlap. A separate reconciler creates the network devices. After it has worked,
 * `syncFirewallAndDns` also updates the host's firewall and the DNS listeners.
 */
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage, type SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { EngineNetworkDetails } from '../engine/engine.js';
import { canonicalizeSubnet, blocksOverlap, parseSubnet } from '../../lib/ip.js';
import { createDegradedFault, createRetryingFault, type FaultTracker } from '../faults.js';
import { ClaimMap } from './claims.js';
import { collectError, canRun, type CommandRunner } from './commands.js';
import { GoneConnectionCleaner, StaleFlowCleaner } from './conntrack.js';
import type { DeviceManager, DevicesState } from './device-manager.js';
import { findDivertedRoutes } from './diverted-routes.js';
import { DnsFallback } from './dns/fallback.js';
import { listGateways } from '../../host/network/dns-rules.js';
import type { NameServer } from './dns/server.js';
import { GoneAddressTracker, type EntryOwner } from './gone-addresses.js';
import { enableHairpins } from './hairpins.js';
import { HostFirewall } from './host-firewall.js';
import { flushContainerNeighbours, listAddressesWithRandomMac } from './container-neighbours.js';
import type { KernelWriter } from './kernel-writer.js';
import { getBridgeName, isOwnDevice, getVxlanName } from '../../host/network/device-names.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { entryKey, computeRecordEntries, type KernelEntries } from './kernel-entries.js';
import type { HostDevice } from './readback.js';
import {
  toAddressKey,
  computeRecordsBefore,
  getRecordKind,
  createDirtyRecords,
  type DirtyRecords,
  type NetworkRecordIndex,
} from './records.js';
import type { HostPortArbiter } from './host-ports.js';
import { computeMssClampEntries, findUnderlay } from './mtu.js';
import { ConnectionResetter } from './resets/connection-resetter.js';
import type { SendSyn } from './resets/syn.js';
import type { TunnelController } from './tunnels/tunnel-controller.js';

export interface NetworkApplierOptions {
  nodeId: string;
  /** Returns the kernel entries for the ports that this node reserves for itself. */
  ownPorts: () => KernelEntries;
  hostPorts: Pick<HostPortArbiter, 'check'>;
  clock: Clock;
  log: Log;
  commands: CommandRunner;
  records: NetworkRecordIndex;
  devices: Pick<DeviceManager, 'listDevices'>;
  kernel: KernelWriter;
  faults: FaultTracker;
  tunnels: Pick<TunnelController, 'reconcile' | 'markDue' | 'setLocalStatus' | 'stop'>;
  selfAddr: () => string;
  nameServer: Pick<NameServer, 'update' | 'listen'>;
  /** Called after a run has repaired something that another program had changed. */
  onRepaired: () => void;
  sendSyn?: SendSyn | undefined;
}

/** What a run must do in addition to applying the changed records. */
export interface NetworkApplyRequest {
  /** The state after the devices were reconciled. Undefined if unchanged. */
  devices: DevicesState | undefined;
  /** Whether to read the kernel and restore what somebody else has changed. */
  isFullCheck: boolean;
}

const DEVICES_FAULT = createRetryingFault('network_failed', 'a network is missing there');
const ENTRIES_FAULT = createRetryingFault('network_failed', 'its addresses and published ports are outdated');
const DNS_FAULT = createRetryingFault('network_failed', 'containers there cannot look up names');

export class NetworkApplier {
  readonly #options: NetworkApplierOptions;
  /**
   * The desired kernel entries, by the owner that needs them: a record, or one of `host` (this node's own ports),
   * `engine` (the engine's subnets) and `clamps` (limits on the TCP MSS). `claim(owner, entries, keys)` sets an owner's
   * entries, and adds to `keys` those that may have changed.
   */
  readonly #desiredEntries = new ClaimMap<EntryOwner>();
  readonly #goneAddresses: GoneAddressTracker;
  readonly #staleFlows: StaleFlowCleaner;
  readonly #conntrackCleaner: GoneConnectionCleaner;
  readonly #resetter: ConnectionResetter | undefined;
  readonly #firewall: HostFirewall;
  readonly #dnsFallback: DnsFallback;
  #dirty: DirtyRecords = createDirtyRecords();
  /** Keys of entries that the last run could not write. */
  #unwrittenKeys: ReadonlySet<string> = new Set();
  /** The changes that the current run applies. */
  #inProgress: DirtyRecords | undefined;
  #devices: HostDevice[] = [];
  #engineNetworks: EngineNetworkDetails[] | undefined;
  /** Devices that this node has created or repaired since it has last compared the kernel's entries. */
  readonly #rebuiltDevices = new Set<string>();
  #failures = new Map<string, SwarmError>();
  #problems: string[] = [];
  /**
   * Why the kernel has not accepted our nftables table yet. "" if no error is known yet. Undefined once it has accepted
   * the table since this process started.
   */
  #tableError: string | undefined = '';

  constructor(options: NetworkApplierOptions) {
    this.#options = options;
    const { clock, records, commands, sendSyn, log } = options;
    this.#goneAddresses = new GoneAddressTracker(clock, records);
    this.#dnsFallback = new DnsFallback(options);
    this.#staleFlows = new StaleFlowCleaner(commands, records);
    this.#firewall = new HostFirewall(options);
    const isGone = (address: string): boolean => this.#goneAddresses.has(address);
    this.#conntrackCleaner = new GoneConnectionCleaner({ commands, log, isEnded: isGone });
    this.#resetter = sendSyn && new ConnectionResetter({ commands, sendSyn, isEnded: isGone, clock, log });
  }

  get dirty(): DirtyRecords {
    return this.#dirty;
  }
  /** The addresses of this node's standalone containers (`docker run`). The next run takes them into account. */
  set standaloneAddresses(addresses: ReadonlySet<string>) {
    this.#goneAddresses.standaloneAddresses = addresses;
  }
  /** The host's network devices, as of the last check. */
  get devices(): readonly HostDevice[] {
    return this.#devices;
  }
  /** Undefined until the engine has listed its networks. */
  get engineNetworks(): readonly EngineNetworkDetails[] | undefined {
    return this.#engineNetworks;
  }
  /** Returns why a network cannot be used on this node. Undefined if no failure is known. */
  getFailure(networkId: string): SwarmError | undefined {
    return this.#failures.get(networkId);
  }
  /** Problems with the devices, the firewall and the name servers at the last check, as messages. */
  get problems(): readonly string[] {
    return this.#problems;
  }
  /**
   * Why no network works on this host: its tools or its kernel have never accepted our nftables table. "" if there is
   * no such problem.
   */
  get tableError(): string {
    return this.#tableError ?? '';
  }
  /**
   * Call it after the host's support for our table has been tested again, in a scratch namespace. If the node has
   * networks, the error stays until a run succeeds.
   */
  clearTableError(): void {
    if (this.tableError !== '' && this.#options.records.networks.size === 0) this.#tableError = '';
  }
  /** Whether the kernel has our table and the devices of a network. */
  get isWorking(): boolean {
    return this.#options.kernel.hasTable && this.#listUpNetworks().length > 0;
  }
  /** Whether the last attempt to create the table or a network has failed. */
  get hasFailed(): boolean {
    return this.tableError !== '' || this.#failures.size > 0;
  }
  isNetworkUp(vni: number): boolean {
    return this.#devices.some(
      ({ name, master, isUp }) => name === getVxlanName(vni) && master === getBridgeName(vni) && isUp,
    );
  }

  /**
   * Call it after each change of the records. It updates the DNS names at once. But a new address is left out of DNS
   * answers until a run has written its kernel entries (until then it `isArriving`), since packets could not reach it.
   * `before` returns the records as they were before the pending changes.
   */
  handleRecordsChanged(): void {
    const { nameServer, records, nodeId } = this.#options;
    nameServer.update(records, nodeId, {
      isArriving: (networkId, address) => {
        const key = toAddressKey(networkId, address);
        return this.#dirty.newAddresses.has(key) || this.#inProgress?.newAddresses.has(key) === true;
      },
      before: () => computeRecordsBefore(records, [this.#inProgress ?? createDirtyRecords(), this.#dirty]),
    });
  }
  /**
   * Applies all pending changes. Returns the errors; what has failed stays pending. `mayRemove` allows removing our
   * nftables table if there are no networks. It is true once a manager has sent a full set of records since this
   * process started.
   */
  async run({ devices, isFullCheck }: NetworkApplyRequest, { mayRemove }: { mayRemove: boolean }): Promise<string[]> {
    const { records, nodeId, tunnels } = this.#options;
    const errors: string[] = [];
    if (devices ?? isFullCheck) tunnels.markDue();
    await collectError(errors, () => tunnels.reconcile());
    const dirty = this.#dirty;
    this.#dirty = createDirtyRecords();
    this.#inProgress = dirty;
    if (devices?.devices) this.#devices = devices.devices;
    // `records.mesh` has the ingress network and its extensions, which are networks that add addresses to it. Before
    // the devices are first listed, no extension counts as absent: the devices of an earlier process may exist and be
    // in use.
    const absentExtensions =
      this.#devices.length === 0
        ? []
        : records.mesh.filter(({ extension, vni }) => extension && !this.isNetworkUp(vni));
    records.setAbsentExtensions(
      absentExtensions.map(({ id }) => id),
      dirty,
    );
    const changedKeys = new Set(this.#unwrittenKeys);
    for (const recordId of dirty.recordIds)
      this.#desiredEntries.claim(recordId, computeRecordEntries(recordId, records, nodeId), changedKeys);
    const goneEndpoints = this.#goneAddresses.update(dirty, this.#desiredEntries, changedKeys);
    this.#staleFlows.recordChanges(dirty);
    this.#desiredEntries.claim('host', this.#options.ownPorts(), changedKeys);
    if (devices) this.#updateDevices(devices, changedKeys);
    // Recompute the subnets of the engine's own networks whenever any network changes. A new network may overlap with
    // one of them, and the kernel accepts no overlapping subnets in an nftables set.
    const hasChanged =
      devices?.networks ?? [...dirty.recordIds].some((recordId) => getRecordKind(recordId) === 'network');
    if (this.#engineNetworks && hasChanged)
      this.#desiredEntries.claim('engine', computeEngineSubnetEntries(this.#engineNetworks, records), changedKeys);
    if (isFullCheck || [...dirty.recordIds].some((recordId) => getRecordKind(recordId) === 'port'))
      await collectError(errors, async () => {
        const addresses = this.#devices.flatMap((device) => device.addresses.map((each) => each.replace(/\/.*/, '')));
        const entries = await this.#options.hostPorts.check([...records.ports.values()], addresses);
        this.#desiredEntries.claim('programs', entries, changedKeys);
      });
    const { kernel } = this.#options;
    if (records.networks.size > 0) {
      await collectError(errors, () => this.#writeEntries(changedKeys, { devices, isFullCheck }));
      this.#unwrittenKeys = errors.length === 0 ? new Set() : changedKeys;
      if (this.#tableError !== undefined) this.#tableError = kernel.hasTable ? undefined : errors[0];
      const changed = [...dirty.endpoints.keys()].map((key) => records.endpoints.get(key));
      await collectError(errors, () =>
        flushContainerNeighbours(this.#options.commands, listAddressesWithRandomMac(changed)),
      );
    }
    if (records.networks.size === 0 && mayRemove && (devices || kernel.isKnown))
      await collectError(errors, () => kernel.remove());
    this.#inProgress = undefined;
    // Stale UDP flows are deleted from conntrack next. While the kernel still has old entries, the next packet may
    // create such a flow again.
    const areEntriesCurrent = errors.length === 0;
    await collectError(errors, () => this.#staleFlows.deleteStale(this.#devices, { areEntriesCurrent }));
    void this.#endConnections(goneEndpoints);
    this.#options.faults.reportError(ENTRIES_FAULT, records.networks.size > 0 ? errors.join('; ') : '');
    this.#options.faults.reportError(
      createDegradedFault('timeouts', this.#options.commands.packaging),
      kernel.timeoutsError,
    );
    return errors;
  }
  /**
   * Updates the firewall and the name servers. Call it after the run that got `devices`. `ownEnd` is the state of this
   * node's end of the WireGuard tunnels.
   */
  async syncFirewallAndDns({ cleanupErrors, failures, ownEnd }: DevicesState): Promise<void> {
    const { tunnels, faults } = this.#options;
    const unusable = [...failures.values()].map(getErrorMessage);
    const problems = [...cleanupErrors, ...unusable, ...(await this.#firewall.reconcile(this.#devices))];
    if (ownEnd) tunnels.setLocalStatus(ownEnd);
    const listenError = await this.#listenAtGateways();
    await collectError(problems, async () => faults.report('routes', await this.findDivertedRoutes()));
    this.#problems = listenError === '' ? problems : [...problems, listenError];
    // `left` has the networks that could not be removed yet. They only wait for their containers to exit, so they are
    // not a fault.
    faults.reportError(DEVICES_FAULT, unusable.join('; '));
    faults.reportError(DNS_FAULT, listenError);
  }
  /**
   * Returns a fault if policy routing, such as that of a VPN, leads an overlay network's subnet away from its bridge.
   */
  findDivertedRoutes(): Promise<KnownNodeFault[]> {
    return findDivertedRoutes(this.#options.commands, this.#listUpNetworks());
  }

  /** Lets each container reach itself through its service's virtual IP. */
  enableHairpins(): Promise<void> {
    return enableHairpins(this.#options, this.#devices);
  }

  /** Stops the background work that runs have started. */
  async stop(): Promise<void> {
    this.#options.tunnels.stop();
    await Promise.all([this.#conntrackCleaner.stop(), this.#resetter?.stop()]);
  }

  /**
   * Ends the connections to containers that are gone. TCP resets are sent only for tasks of other nodes. This kernel
   * closes the connections of its own containers. A standalone container (empty `task_id`) is skipped, because its
   * address may have a new owner before any record says so.
   */
  async #endConnections(goneEndpoints: ReadonlyMap<string, NetworkEndpoint>): Promise<void> {
    const remote = [...goneEndpoints].filter(
      ([, { task_id, node_id }]) => task_id !== '' && node_id !== this.#options.nodeId,
    );
    if (this.#resetter && remote.length > 0) await this.#resetter.reset(remote.map(([address]) => address));
    this.#conntrackCleaner.enqueue(goneEndpoints.keys());
  }
  /** `replaced` has the devices that were created again or removed, and so have lost their entries. */
  #updateDevices({ networks, failures, replaced }: DevicesState, changedKeys: Set<string>): void {
    const { kernel } = this.#options;
    this.#failures = failures;
    const existing = new Set(this.#devices.map(({ name }) => name));
    const missingDevices = new Set(
      [...this.#desiredEntries.keys()].map(parseEntryDevice).filter((name) => name !== '' && !existing.has(name)),
    );
    kernel.forgetDevices(new Set([...replaced, ...missingDevices]));
    for (const name of replaced) this.#rebuiltDevices.add(name);
    for (const key of this.#desiredEntries.keys()) if (replaced.has(parseEntryDevice(key))) changedKeys.add(key);
    if (networks) this.#engineNetworks = networks;
    this.#claimMssClamps(changedKeys);
  }
  #claimMssClamps(changedKeys: Set<string>): void {
    const { records, selfAddr } = this.#options;
    this.#desiredEntries.claim(
      'clamps',
      computeMssClampEntries(records.networks.values(), findUnderlay(this.#devices, selfAddr())),
      changedKeys,
    );
  }

  async #writeEntries(changedKeys: ReadonlySet<string>, request: NetworkApplyRequest): Promise<void> {
    const { kernel, log } = this.#options;
    if (request.isFullCheck || !kernel.isKnown) {
      await this.#repair(request);
      await this.enableHairpins();
      return;
    }
    try {
      await kernel.change(changedKeys, (key) => this.#desiredEntries.get(key), this.#devices);
    } catch (error) {
      log.warn({ err: getErrorMessage(error) }, 'changing the networks failed: reading their present state');
      await this.#repair(request);
    }
  }
  /**
   * Reads the kernel's entries, and corrects all differences from the desired entries. If entries may have been
   * missing, UDP flows may have bypassed them, so all flows are checked afterwards (`markAllSuspect`).
   */
  async #repair(request: NetworkApplyRequest): Promise<void> {
    const { kernel, log, devices } = this.#options;
    this.#devices = await devices.listDevices(); // addresses may have changed since the last check
    this.#claimMssClamps(new Set());
    if (!this.#engineNetworks) {
      // Until the engine lists its networks, keep their entries from an earlier process. The engine may be slow, and
      // the table may have to be created again before it answers.
      const { entries } = await kernel.read(this.#devices);
      const prefixes = [entryKey.element('inside'), entryKey.element('inside6')];
      const engineSubnetEntries = [...entries].filter(([key]) => prefixes.some((prefix) => key.startsWith(prefix)));
      this.#desiredEntries.claim('engine', new Map(engineSubnetEntries), new Set());
    }
    if (!kernel.isKnown) this.#staleFlows.markAllSuspect();
    const unexpected = await kernel.repair(this.#desiredEntries.toMap(), this.#devices);
    if (unexpected.length > 0) this.#staleFlows.markAllSuspect();
    // Only changes by another program are reported. But our own device reconciler also changes devices, and with them
    // their entries, concurrently with these runs. So a changed entry of a device counts only if the reconciler has
    // requested this run (it then waits for the run), and has not rebuilt that device.
    const isUntouched = (device: string): boolean => request.devices !== undefined && !this.#rebuiltDevices.has(device);
    const foreignChanges = unexpected.filter(
      (key) => parseEntryDevice(key) === '' || isUntouched(parseEntryDevice(key)),
    );
    this.#rebuiltDevices.clear();
    if (foreignChanges.length === 0) return;
    log.warn(
      { count: foreignChanges.length, some: foreignChanges.slice(0, 10) },
      'repaired network settings that somebody had changed',
    );
    this.#options.onRepaired();
  }
  #listUpNetworks(): NodeNetwork[] {
    return [...this.#options.records.networks.values()].filter(({ vni }) => this.isNetworkUp(vni));
  }
  async #listenAtGateways(): Promise<string> {
    const { nameServer } = this.#options;
    const gateways = listGateways(this.#listUpNetworks());
    const listenError = await nameServer.listen(gateways);
    await this.#dnsFallback.reconcile(gateways);
    return listenError;
  }
}

/** Returns the device in an entry's key, or "" for an nftables entry. */
const parseEntryDevice = (key: string): string => {
  const [, device = ''] = key.split(' ', 2);
  return isOwnDevice(device) ? device : '';
};

/**
 * Returns the elements of the nftables sets `inside` and `inside6` for the engine's other networks. Packets from those
 * networks into the ingress network get this node's address, like those from our networks.
 */
function computeEngineSubnetEntries(
  networks: readonly EngineNetworkDetails[],
  records: NetworkRecordIndex,
): KernelEntries {
  const overlaySubnets = [...records.networks.values()].flatMap(({ ipam }) =>
    ipam.flatMap(({ subnet }) => parseSubnet(subnet) ?? []),
  );
  const entries: KernelEntries = new Map();
  for (const { labels, subnets } of networks) {
    if (NETWORK_LABEL in labels) continue;
    for (const { subnet } of subnets) {
      const parsed = parseSubnet(subnet);
      if (!parsed || overlaySubnets.some((overlay) => blocksOverlap(overlay, parsed))) continue;
      entries.set(entryKey.element(parsed.family === 4 ? 'inside' : 'inside6', canonicalizeSubnet(subnet)), '');
    }
  }
  return entries;
}

export async function warnIfConntrackMissing(commands: CommandRunner, log: Log): Promise<void> {
  if ((await canRun(commands, ['conntrack', '--version'])) !== true)
    log.warn('cannot run conntrack: UDP flows and idle connections to stopped tasks stay open until they time out');
}

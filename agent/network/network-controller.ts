/**
 * The overlay networks of one node. This class takes the managers' records (networks, endpoints, services, published
 * ports and peer nodes), and connects the components that apply them. `faults` are lasting problems that the node
 * reports to the managers. `applier.dirty` collects the changed records that are still to be applied.
 *
 * Owns: the engine's networks with our label and their devices, the nftables table `inet swarm`, our rules in the
 * host's firewall, the DNS listeners on the gateways, and the copy of the records on disk.
 * Watches: the records (`update`), the engine's network events, and the kernel's notifications.
 * Reports: what is applied, standalone containers (`docker run --network`), and containers that leave a network. Never:
 * removes an unknown network or device before a manager has sent a full set of records since this process started, or
 * touches the rules, routes and devices of other programs.
 */
import { Backoff } from '../../lib/backoff.js';
import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { usesTunnel } from '../../model/network/encryption.js';
import type { NodeFault } from '../../proto/gen/swarm/v1/NodeFault.js';
import { createEmptyNetworkChanges } from '../../proto/network-changes.js';
import { createFact, normalizeNetworkFacts } from '../../model/network/facts.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { AttachedContainer, Task } from '../../proto/types.js';
import type { TaskNetworking } from '../engine/config/networking.js';
import { SingleFlight } from '../../lib/single-flight.js';
import { FaultTracker } from '../faults.js';
import { NetworkCapabilityChecker } from './capability-checker.js';
import { NetworkApplier, warnIfConntrackMissing } from './applier.js';
import { StandaloneContainerTracker } from './standalone-containers.js';
import { DedupedWarning } from './deduped-warning.js';
import { DeviceReconciler } from './device-reconciler.js';
import { DeviceManager } from './device-manager.js';
import { listGateways } from '../../host/network/dns-rules.js';
import { NetworkEventHandler } from './event-handler.js';
import { formatAppliedFacts, findMacMismatches } from './facts.js';
import { HostSubnetWatcher } from './host-subnets.js';
import { KernelWriter } from './kernel-writer.js';
import { HostPortArbiter } from './host-ports.js';
import { findPortListeners, listListeningPorts } from './listeners.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { KernelMonitor } from './kernel-monitor.js';
import type { NetworksOptions } from './options.js';
import { computeOwnPortEntries } from './own-ports.js';
import { PathController } from './paths/path-controller.js';
import { NetworkRecordFilter } from './record-filter.js';
import {
  RecordReconciler,
  joinErrors,
  type ReconcileConditions,
  type NetworkApplyResult,
} from './record-reconciler.js';
import { NetworkRecordStore } from './record-store.js';
import { markInherited, NetworkRecordIndex } from './records.js';
import { RepairScheduler } from './repair-scheduler.js';
import { RetryTimer } from './retry.js';
import { SWARM_TABLE } from '../../host/network/table.js';
import { listMaskedNames } from './masked-names.js';
import { listTaskAttachments, buildTaskNetworking } from './task-networking.js';
import { WireguardDevice } from './wireguard.js';
import { TunnelController } from './tunnels/tunnel-controller.js';
import type { EncryptionStatus } from '../../proto/gen/swarm/v1/EncryptionStatus.js';

const RETRY_BACKOFF: { first: Millis; most: Millis } = { first: 200, most: 10_000 };

export class NodeNetworkController {
  /** Probes whether packets of the overlay networks reach the other nodes. */
  readonly paths: PathController;
  readonly hostSubnets: HostSubnetWatcher;
  readonly #options: NetworksOptions;
  readonly #records = new NetworkRecordIndex();
  readonly #faults: FaultTracker;
  readonly #recordValidator: NetworkRecordFilter;
  readonly #diskCopy: NetworkRecordStore;
  readonly #devices: DeviceManager;
  readonly #kernel: KernelWriter;
  readonly #wireguard: WireguardDevice;
  /**
   * The WireGuard tunnels to other nodes. A "stage" says how far the traffic with one node has switched to its tunnel.
   */
  readonly #tunnels: TunnelController;
  readonly #hostPorts: HostPortArbiter;
  readonly #applier: NetworkApplier;
  /** Checks whether this host can run overlay networks and WireGuard. A change is reported through `onCapabilitiesChange`. */
  readonly #capabilities: NetworkCapabilityChecker;
  readonly #standaloneTracker: StandaloneContainerTracker;
  readonly #recordReconciler: RecordReconciler;
  readonly #deviceReconciler: DeviceReconciler;
  /** Turns on hairpin mode, so that each container can reach itself through its service's virtual IP. */
  readonly #hairpinUpdates = new SingleFlight(() => this.#applier.enableHairpins());
  readonly #retry: RetryTimer;
  readonly #kernelMonitor: KernelMonitor;
  readonly #repairScheduler: RepairScheduler;
  readonly #eventHandler: NetworkEventHandler;
  readonly #stop = new AbortController();
  /** Whether a manager has sent a full set of records since this process started. */
  #hasAllRecords = false;
  /** Loops that end when `#stop` is aborted. */
  #watching: Promise<void>[] = [];

  constructor(options: NetworksOptions) {
    const { nodeId, engine, commands, selfAddr, clock, random, log } = options;
    this.#options = options;
    const faults = new FaultTracker({ clock, onChange: () => options.onFaults(), recheck: () => void this.check() });
    this.#faults = faults;
    this.#recordValidator = new NetworkRecordFilter(log);
    this.#diskCopy = new NetworkRecordStore({ ...options, records: this.#records });
    this.#wireguard = new WireguardDevice(commands);
    this.#devices = new DeviceManager({ nodeId, engine, commands, log, selfAddr, faults, wireguard: this.#wireguard });
    this.#kernel = new KernelWriter({ commands, log });
    this.#tunnels = new TunnelController({
      ...{ records: this.#records, wireguard: this.#wireguard, clock, log },
      onDue: () => void this.#recordReconciler.request(),
      onStages: (stages) => {
        this.#records.putStages(stages, this.#applier.dirty);
        this.#diskCopy.write([...stages.keys()].map((id) => `pair/${id}` as const));
      },
      onStatus: () => options.onEncryption(),
    });
    const findListeners = (ports: readonly string[]) => this.findListeners(ports);
    this.#hostPorts = new HostPortArbiter({ clock, faults, findListeners, store: this.#diskCopy });
    this.#applier = new NetworkApplier({
      nodeId,
      hostPorts: this.#hostPorts,
      ownPorts: () => computeOwnPortEntries(options.ownPort(), options.listeners),
      clock,
      log,
      commands,
      records: this.#records,
      devices: this.#devices,
      kernel: this.#kernel,
      faults,
      tunnels: this.#tunnels,
      selfAddr,
      nameServer: options.nameServer,
      onRepaired: options.onRepaired,
      sendSyn: options.sendSyn,
    });
    this.#capabilities = new NetworkCapabilityChecker({
      ...{ commands, clock, log },
      wireguard: this.#wireguard,
      applier: this.#applier,
      onChange: () => {
        options.onCapabilitiesChange();
        const isEncrypting = this.#records.networks.values().some(usesTunnel);
        if (isEncrypting && this.#wireguard.problem === '') void this.check();
      },
    });
    const handleResult = (err: string): void => {
      this.#retry.recordResult(err);
      this.paths.handleChange();
      this.#capabilities.reportChanges();
    };
    const backoff = new Backoff({ ...RETRY_BACKOFF, random });
    const warning = new DedupedWarning(log, 'cannot apply some networks yet: retrying');
    this.#retry = new RetryTimer({ clock, backoff, warning, retry: () => void this.check() });
    const conditions: ReconcileConditions = {
      mayRemove: () => this.#hasAllRecords,
      isIdle: () => !this.#hasAllRecords && this.#records.networks.size === 0,
      signal: this.#stop.signal,
    };
    this.#recordReconciler = new RecordReconciler({
      ...conditions,
      applier: this.#applier,
      clock,
      onFullCheck: (duration) => this.#repairScheduler.recordCheckDuration(duration),
      onResult: handleResult,
    });
    this.#deviceReconciler = new DeviceReconciler({
      ...conditions,
      devices: this.#devices,
      records: this.#records,
      recordReconciler: this.#recordReconciler,
      applier: this.#applier,
      onResult: (err) => {
        void this.#scanStandalone();
        handleResult(err);
      },
    });
    this.paths = new PathController({ ...options, records: this.#records, applier: this.#applier, networks: this });
    this.hostSubnets = new HostSubnetWatcher({ commands, clock, log, onChange: options.onHostSubnets });
    const onRoute = (): void => this.hostSubnets.handleRouteChange();
    this.#kernelMonitor = new KernelMonitor({
      commands,
      clock,
      random,
      log,
      onRoute,
      onRulesLost: () => this.#repairScheduler.handleRuleLoss(),
    });
    this.#repairScheduler = new RepairScheduler({
      clock,
      random,
      kernelMonitor: this.#kernelMonitor,
      hasNetworks: () => this.#records.networks.size > 0,
      checkAll: () => this.check(),
      checkKernelFirst: () => this.#deviceReconciler.checkKernelFirst(),
      checkHost: () => options.onRepaired(),
    });
    this.#standaloneTracker = new StandaloneContainerTracker({
      engine,
      records: this.#records,
      log,
      rootDir: async () => (await this.#devices.getEngineInfo()).rootDir,
      onAttached: (containers) => this.#onAttached(containers),
    });
    this.#eventHandler = new NetworkEventHandler({
      ...{ engine, clock, log },
      onLeft: options.onLeft,
      records: this.#records,
      devices: this.#devices,
      deviceReconciler: this.#deviceReconciler,
      applier: this.#applier,
      standalone: this.#standaloneTracker,
      hairpinUpdates: this.#hairpinUpdates,
      scanStandalone: () => this.#scanStandalone(),
    });
  }

  /** Reads the records from disk, and begins to apply them. Throws STATE_DAMAGED. */
  async open(): Promise<void> {
    const { commands, log, random } = this.#options;
    // Continues after any failure: managers send all records again, and missing programs may be installed later. These
    // steps come first because the node next sends its description to the managers. If that description lacked the
    // node's WireGuard key, the other nodes would close their tunnels to it and cut off its tasks.
    const results = await Promise.allSettled([
      warnIfConntrackMissing(commands, log),
      this.#readDiskCopy(),
      this.#capabilities.check(),
    ]);
    // Tests in a scratch network namespace whether the host supports overlay networks, but only if no networks are
    // stored. Applying stored networks is as good a test, and the extra test would delay the agent's session after a
    // crash.
    const trial = this.#records.networks.size === 0 ? this.#capabilities.runTrial() : undefined;
    await Promise.all([trial, this.hostSubnets.refresh()]);
    this.#watching = [
      this.hostSubnets.watch(this.#stop.signal),
      this.#eventHandler.watch(new Backoff({ ...RETRY_BACKOFF, random }), this.#stop.signal),
      this.#capabilities.watch(this.#stop.signal),
      this.#kernelMonitor.watch(this.#stop.signal),
    ];
    if (this.#records.networks.size > 0) void this.check();
    this.#repairScheduler.start();
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
  /**
   * Loads the records that an earlier swarmd process has stored. `markInherited` notes that the earlier process has
   * already applied them to the kernel.
   */
  async #readDiskCopy(): Promise<void> {
    const stored = await this.#diskCopy.open();
    this.#records.putStages(this.#diskCopy.stages, this.#applier.dirty);
    this.#records.apply(this.#recordValidator.filter(stored, 'full'), 'full', this.#applier.dirty);
    markInherited(this.#applier.dirty);
    this.#diskCopy.write(this.#recordValidator.invalidRecordIds); // deletes the invalid records from disk
    this.#applier.handleRecordsChanged();
    this.#deviceReconciler.markChanged(this.#records.networks.keys());
    // Listens at once, because DNS lookups are waiting, and the first check needs the engine. Where a bridge is
    // missing, that check retries, and reports the error.
    await this.#options.nameServer.listen(listGateways(this.#records.networks.values()));
  }

  /** The public WireGuard key of this node. "" if the node cannot encrypt, or that is not known yet. */
  get wireguardKey(): string {
    return this.#wireguard.publicKey;
  }
  get encryption(): EncryptionStatus {
    return this.#tunnels.status;
  }
  /** Why tasks in overlay networks, and why tasks in encrypted networks, cannot start on this node. "" if they can. */
  get problems(): { networks: string; encryption: string } {
    return { networks: this.#capabilities.problem || this.#tunnels.problem, encryption: this.#wireguard.problem };
  }
  get faults(): readonly NodeFault[] {
    return [...this.#capabilities.faults, ...this.#faults.confirmed];
  }

  update(changes: NetworkChanges, kind: 'full' | 'increment'): void {
    const { dirty } = this.#applier;
    const previous = new Map(this.#records.networks);
    this.#records.apply(this.#recordValidator.filter(changes, kind), kind, dirty);
    this.#applier.handleRecordsChanged();
    this.#diskCopy.write(dirty.recordIds);
    if (kind === 'increment') this.#hostPorts.noteNewPorts(changes.update_ports);
    if (kind === 'full' || changes.update_peers.length + changes.remove_peers.length > 0) this.#tunnels.markDue();
    void this.#recordReconciler.request();
    const { networks } = this.#records;
    const changed = [...new Set([...previous.keys(), ...networks.keys()])].filter(
      (id) => previous.get(id) !== networks.get(id),
    );
    // Each new session of the agent may begin with all records again. Only the first such update triggers a check of
    // all networks. That check costs CPU time, which the first writes after a leader election need.
    const isFirstFullUpdate = kind === 'full' && !this.#hasAllRecords;
    if (kind === 'full') this.#hasAllRecords = true;
    this.#deviceReconciler.markChanged(isFirstFullUpdate ? networks.keys() : changed);
    if (isFirstFullUpdate || changed.length > 0) void this.#deviceReconciler.reconcile();
  }

  /**
   * Resolves when all endpoints that `update` has received so far are applied: clients reach the serving endpoints, and
   * no others. Also resolves if that has failed and will be retried. Networks that are new on this node, and so have no
   * task here yet, may follow later.
   */
  waitUntilApplied(): Promise<NetworkApplyResult> {
    return this.#recordReconciler.request();
  }
  /** Like `waitUntilApplied`, but also waits for the networks themselves. */
  async waitUntilSettled(): Promise<NetworkApplyResult> {
    await this.#deviceReconciler.waitUntilIdle();
    const { err } = await this.waitUntilApplied();
    return { err: joinErrors([err, ...this.#applier.problems]) };
  }

  /**
   * Resolves when the networks of a task exist here, and the kernel has the forwarding and load-balancing entries for
   * the task. Call it before its container starts. Throws NETWORK_MISSING and NETWORK_NOT_READY, which may be
   * temporary, and NETWORK_UNUSABLE with the reason. `hostnames` are those of the node's other tasks.
   */
  attach(task: Task, hostnames: readonly string[] = []): Promise<TaskNetworking> {
    return this.#attach(task, hostnames, () => this.waitUntilApplied());
  }
  /**
   * Like `attach`, but for creating the container: does not wait for the kernel's entries of networks that are ready.
   */
  prepare(task: Task, hostnames: readonly string[] = []): Promise<TaskNetworking> {
    return this.#attach(task, hostnames, () => Promise.resolve({ err: '' }));
  }
  async #attach(
    task: Task,
    hostnames: readonly string[],
    awaitEntries: () => Promise<NetworkApplyResult>,
  ): Promise<TaskNetworking> {
    const ids = listTaskAttachments(task).map(({ network_id }) => network_id);
    if (ids.length > 0) {
      const isReady = ids.every((id) => this.#isReady(id));
      const { err } = await (isReady ? awaitEntries() : this.#deviceReconciler.reconcile());
      if (err !== '' || this.#applier.problems.length > 0) await this.#capabilities.check();
    }
    const networks = ids.map((id) => {
      const network = this.#records.networks.get(id);
      if (!network) throw swarmError('NETWORK_MISSING', { id });
      const failure = this.#applier.getFailure(id);
      if (failure) throw failure;
      const { problem } = this.#capabilities;
      if (problem !== '') throw swarmError('NETWORK_UNUSABLE', { name: network.name, detail: problem });
      const detail = 'the engine has not created it';
      if (!this.#applier.isNetworkUp(network.vni))
        throw swarmError('NETWORK_NOT_READY', { name: network.name, detail });
      return network;
    });
    const isInIngress = networks.some(({ ingress }) => ingress);
    return buildTaskNetworking(task, networks, isInIngress ? listMaskedNames(task, this.#records, hostnames) : []);
  }
  /** Call it when the task's container has started. */
  async handleTaskStarted(task: Task): Promise<void> {
    if (listTaskAttachments(task).length > 0) await this.#hairpinUpdates.request();
  }

  /**
   * Disconnects a container from its task's networks, if the container still runs although the task is terminal. Its
   * addresses may belong to other tasks by now.
   */
  async disconnectContainer(task: Task, containerId: string): Promise<void> {
    const { engine } = this.#options;
    const ids = new Set(listTaskAttachments(task).map(({ network_id }) => network_id));
    if (ids.size === 0) return;
    const networks = (await engine.listNetworks()).filter(({ labels }) => ids.has(labels[NETWORK_LABEL] ?? ''));
    await Promise.all(networks.map(({ id }) => engine.disconnectNetwork(id, containerId)));
  }

  /**
   * Returns the applied state, as read from the kernel and the engine: a sorted list of "facts", such as a network, a
   * remote container or a published port (model/network/facts.ts). A repair begins only after the reading, so that the
   * result still shows what was wrong.
   */
  async readAppliedFacts(): Promise<NetworkFact[]> {
    const { engine, nodeId } = this.#options;
    await this.waitUntilSettled();
    const devices = await this.#devices.listDevices();
    const reading = Promise.all([engine.listNetworks(), this.#kernel.read(devices), this.#wireguard.read()]);
    const [networks, { entries, isAltered }, tunnel] = await reading.finally(() => void this.check());
    const macMismatches = await findMacMismatches(engine, networks, this.#records, nodeId);
    const applied = formatAppliedFacts({ networks, devices, entries, tunnel }, this.#records);
    const altered = isAltered ? [createFact.altered(SWARM_TABLE)] : [];
    const diverted = (await this.#applier.findDivertedRoutes()).map(({ text, advice }) =>
      createFact.diverted(text, advice),
    );
    return normalizeNetworkFacts([
      ...applied,
      ...altered,
      ...diverted,
      ...macMismatches,
      ...this.#recordValidator.facts,
    ]);
  }
  /** Whether a service receives this node's connections to the port. An `address` of "" stands for all addresses. */
  isPublished({ protocol, port, address }: { protocol: string; port: number; address: string }): boolean {
    return this.#records.ports
      .values()
      .some(
        (published) =>
          published.protocol === protocol &&
          published.published_port === port &&
          (published.host_ip === address || published.host_ip === '' || address === ''),
      );
  }
  /** Finds programs of the host that listen on the ports ("tcp/8080"), other than the swarm's tasks and proxy. */
  async findListeners(ports: readonly string[]): Promise<PortListener[]> {
    const { commands, ownsListener } = this.#options;
    return (await findPortListeners(commands, ports)).filter((listener) => !ownsListener(listener));
  }
  listListeningPorts(): Promise<ReadonlySet<string>> {
    return listListeningPorts(this.#options.commands);
  }
  /** Checks everything, and restores what somebody else has changed. Resolves with the remaining problems. */
  check(): Promise<NetworkApplyResult> {
    return this.#deviceReconciler.checkAll();
  }
  /** The standalone containers, as of the last scan. */
  get attached(): readonly AttachedContainer[] {
    return this.#standaloneTracker.containers;
  }

  /** Stops all work. The kernel keeps forwarding packets. */
  async close(): Promise<void> {
    this.#stop.abort();
    this.#repairScheduler.stop();
    this.paths.stop();
    this.#retry.stop();
    this.#faults.stop();
    this.#eventHandler.stop();
    await Promise.all(this.#watching);
    await this.#recordReconciler.stop();
    await this.#deviceReconciler.stop();
    await this.#applier.stop();
    await this.#options.nameServer.close();
    await this.#diskCopy.close();
  }
  /**
   * Removes everything when the node leaves its cluster. Call it after `close`, when the containers are removed. In the
   * result, `err` has all failures, and `left` the networks and devices that remain.
   */
  async removeAll(): Promise<{ err: string; left: string }> {
    await this.#deviceReconciler.waitUntilIdle();
    this.#records.apply(createEmptyNetworkChanges(), 'full', this.#applier.dirty);
    const devices = await this.#devices.removeAll();
    const errors = await this.#applier.run({ devices, isFullCheck: true }, { mayRemove: true });
    await this.#applier.syncFirewallAndDns(devices);
    await this.#options.nameServer.close();
    await this.#diskCopy.remove();
    return { err: joinErrors([...errors, ...this.#applier.problems]), left: joinErrors(devices.cleanupErrors) };
  }

  #isReady(id: string): boolean {
    if (!this.#deviceReconciler.isReconciled(id)) return false;
    const network = this.#records.networks.get(id);
    return network !== undefined && !this.#applier.getFailure(id) && this.#applier.isNetworkUp(network.vni);
  }

  /**
   * Reports the standalone containers only after this node accepts their connections, since other nodes begin to send
   * once they learn of them. A new container's address may have belonged to a container that has just exited.
   */
  async #onAttached(containers: AttachedContainer[]): Promise<void> {
    this.#applier.standaloneAddresses = new Set(containers.flatMap(({ addresses }) => addresses));
    await this.waitUntilApplied();
    this.#options.onAttached(containers);
  }
  #scanStandalone(): Promise<void> {
    return this.#standaloneTracker.scan(() => this.#applier.engineNetworks);
  }
}

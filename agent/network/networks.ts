/**
 * The overlay networks of one node. This class takes the managers' records (networks, endpoints, services, published
 * ports and peer nodes), and connects the components that apply them.
 *
 * Owns: the engine's networks with our label and their devices, the nftables table `inet swarm`, our rules in the
 * host's firewall, the DNS listeners on the gateways, and the copy of the records on disk.
 * Watches: the records (`update`), the engine's network events, and the kernel's notifications.
 * Reports: what is applied, standalone containers (`docker run --network`), and containers that leave a network.
 * Never: removes an unknown network or device before a manager has sent a full set of records since this process
 * started, or touches the rules, routes and devices of other programs.
 */
import { Backoff } from '../../lib/backoff.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { usesTunnel } from '../../model/network/encryption.js';
import type { NodeFault } from '../../proto/gen/swarm/v1/NodeFault.js';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import { noNetworkChanges } from '../../proto/network-changes.js';
import { facts, normalizeNetworkFacts } from '../../model/network/facts.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { AttachedContainer, Task } from '../../proto/types.js';
import type { Databases } from '../database.js';
import type { TaskNetworking } from '../engine/config/networking.js';
import type { Engine, EngineNetwork, NetworkEvent } from '../engine/engine.js';
import { SingleFlight } from '../../lib/single-flight.js';
import { Faults } from '../faults.js';
import { Ability } from './ability.js';
import { Applier, warnWithoutConntrack } from './apply.js';
import { Attached } from './attached.js';
import type { Commands } from './commands.js';
import { Complaint } from './complaint.js';
import { DeviceReconciler } from './device-reconciler.js';
import { Devices } from './devices.js';
import { gatewaysOf } from '../../host/network/dns-rules.js';
import type { NameServer } from './dns/server.js';
import { watchNetworks } from './engine-events.js';
import { factsInForce, misaddressed } from './facts.js';
import { HostSubnets } from './host-subnets.js';
import { Kernel } from './kernel.js';
import { listenersOn } from './listeners.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { Notices } from './notices.js';
import { ownPortsPart } from './own-ports.js';
import { Paths, type PathHost } from './paths/paths.js';
import { RecordFilter } from './record-filter.js';
import { RecordReconciler, together, type Conditions, type Outcome } from './record-reconciler.js';
import { RecordStore } from './record-store.js';
import { markInherited, Records } from './records.js';
import { Repairs } from './repairs.js';
import type { SendSyn } from './resets/syn.js';
import { Retry } from './retry.js';
import { TABLE } from '../../host/network/table.js';
import { attachmentsOf, networkingOf } from './task-networking.js';
import { Wireguard } from './wireguard.js';
import { Tunnels } from './tunnels/tunnels.js';
import type { EncryptionStatus } from '../../proto/gen/swarm/v1/EncryptionStatus.js';

export interface NetworksOptions extends PathHost {
  nodeId: string;
  engine: Engine;
  commands: Commands;
  /** Undefined for simulated hosts, which have no connections to reset. */
  sendSyn?: SendSyn | undefined;
  /** The records are stored in `<stateDir>/networks`. */
  stateDir: string;
  databases?: Databases | undefined;
  /** Returns the IP address of this node's end of the overlay (VTEP). */
  selfAddr: () => string;
  /**
   * Returns the TCP port that this node uses itself, if any. On this node, no service gets that port: see the set
   * `own_ports` in table.ts.
   */
  ownPort?: () => number | undefined;
  /** Further ports of the daemon. No service gets their connections either. */
  listeners?: readonly OwnListener[];
  /** Called with all standalone containers in attachable networks, whenever they have changed. */
  onAttached: (containers: AttachedContainer[]) => void;
  /**
   * Called when a container has left a network, because it has exited or somebody has disconnected it. Called with
   * undefined if events were missed, so that any container may have left.
   */
  onLeft: (containerId: string | undefined) => void;
  /** Called when `wireguardKey` or `problems` have changed, or when programs of the host were installed or removed. */
  onAbility?: () => void;
  /** Called when `encryption` has changed. */
  onEncryption?: () => void;
  onHostSubnets?: () => void;
  onFaults?: () => void;
  /**
   * Called after a repair, or after a loss of rules that needs no repair. Somebody may have changed more on this host.
   */
  onRepaired?: (() => void) | undefined;
  clock: Clock;
  random: Random;
  log: Log;
  nameServer: Pick<NameServer, 'update' | 'listen' | 'close'>;
}

/** How long after an event the engine's list of containers reflects it: the engine writes to its disk first. */
const LISTED: Millis = 250;
const RETRY: { first: Millis; most: Millis } = { first: 200, most: 10_000 };

export class Networks {
  readonly paths: Paths;
  readonly hostSubnets: HostSubnets;
  readonly #options: NetworksOptions;
  readonly #records = new Records();
  readonly #faults: Faults;
  readonly #filter: RecordFilter;
  readonly #store: RecordStore;
  readonly #devices: Devices;
  readonly #kernel: Kernel;
  readonly #wireguard: Wireguard;
  readonly #tunnels: Tunnels;
  readonly #applier: Applier;
  readonly #ability: Ability;
  readonly #attached: Attached;
  readonly #enforcement: RecordReconciler;
  readonly #reconciler: DeviceReconciler;
  readonly #hairpins = new SingleFlight(() => this.#applier.hairpins());
  readonly #retry: Retry;
  readonly #notices: Notices;
  readonly #repairs: Repairs;
  readonly #stop = new AbortController();
  /** Whether a manager has sent a full set of records since this process started. */
  #hasFullSet = false;
  /** Loops that end when `#stop` is aborted. */
  #watching: Promise<void>[] = [];
  #hasWatched = false;
  #cancelLook: Cancel = () => undefined;

  constructor(options: NetworksOptions) {
    const { nodeId, engine, commands, selfAddr, clock, random, log } = options;
    this.#options = options;
    const faults = new Faults({ clock, onChange: () => options.onFaults?.(), recheck: () => void this.check() });
    this.#faults = faults;
    this.#filter = new RecordFilter(log);
    this.#store = new RecordStore({ ...options, records: this.#records });
    this.#wireguard = new Wireguard(commands);
    this.#devices = new Devices({ nodeId, engine, commands, log, selfAddr, faults, wireguard: this.#wireguard });
    this.#kernel = new Kernel({ commands, log });
    this.#tunnels = new Tunnels({
      ...{ records: this.#records, wireguard: this.#wireguard, clock, log },
      onDue: () => void this.#enforcement.request(),
      onStages: (stages) => {
        this.#records.putStages(stages, this.#applier.dirty);
        this.#store.write([...stages.keys()].map((id) => `pair/${id}` as const));
      },
      onStatus: () => options.onEncryption?.(),
    });
    this.#applier = new Applier({
      nodeId,
      ownPorts: () => ownPortsPart(options.ownPort?.(), options.listeners ?? []),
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
    this.#ability = new Ability({
      ...{ commands, clock, log },
      wireguard: this.#wireguard,
      applier: this.#applier,
      onChange: () => {
        options.onAbility?.();
        const isEncrypting = [...this.#records.networks.values()].some(usesTunnel);
        if (isEncrypting && this.#wireguard.problem === '') void this.check();
      },
    });
    const noteOutcome = (err: string): void => {
      this.#retry.note(err);
      this.paths.changed();
      this.#ability.tell();
    };
    const backoff = new Backoff({ ...RETRY, random });
    const complaint = new Complaint(log, 'cannot apply some networks yet: retrying');
    this.#retry = new Retry({ clock, backoff, complaint, again: () => void this.check() });
    const conditions: Conditions = {
      mayRemove: () => this.#hasFullSet,
      isIdle: () => !this.#hasFullSet && this.#records.networks.size === 0,
      signal: this.#stop.signal,
    };
    this.#enforcement = new RecordReconciler({
      ...conditions,
      applier: this.#applier,
      clock,
      onChecked: (duration) => this.#repairs.took(duration),
      onOutcome: noteOutcome,
    });
    this.#reconciler = new DeviceReconciler({
      ...conditions,
      devices: this.#devices,
      records: this.#records,
      enforcement: this.#enforcement,
      applier: this.#applier,
      onOutcome: (err) => {
        void this.#lookAttached();
        noteOutcome(err);
      },
    });
    this.paths = new Paths({ ...options, records: this.#records, applier: this.#applier, networks: this });
    this.hostSubnets = new HostSubnets({ commands, clock, log, onChange: options.onHostSubnets });
    const onRoute = (): void => this.hostSubnets.noticed();
    this.#notices = new Notices({ commands, clock, random, log, onRoute, onLoss: () => this.#repairs.noticed() });
    this.#repairs = new Repairs({
      clock,
      random,
      notices: this.#notices,
      hasNetworks: () => this.#records.networks.size > 0,
      checkAll: () => this.check(),
      checkKernelFirst: () => this.#reconciler.checkKernelFirst(),
      checkHost: () => options.onRepaired?.(),
    });
    this.#attached = new Attached({
      engine,
      records: this.#records,
      log,
      rootDir: async () => (await this.#devices.engineInfo()).rootDir,
      onAttached: (containers) => this.#onAttached(containers),
    });
  }

  /** Reads the records from disk, and begins to apply them. Throws STATE_DAMAGED. */
  async open(): Promise<void> {
    const { commands, log, random } = this.#options;
    // Continues after any failure: managers send all records again, and missing programs may be installed later. The
    // node sends its description next. Without its WireGuard key in the description, the other nodes would close its
    // tunnel and cut off its tasks.
    const begun = await Promise.allSettled([
      warnWithoutConntrack(commands, log),
      this.#readStore(),
      this.#ability.look(),
    ]);
    // Applying stored networks tests the host as well as a trial does, and a trial would delay the session after a
    // crash.
    const trial = this.#records.networks.size === 0 ? this.#ability.tryNetworks() : undefined;
    await Promise.all([trial, this.hostSubnets.look()]);
    this.#watching = [
      this.hostSubnets.watch(this.#stop.signal),
      this.#watchEngine(new Backoff({ ...RETRY, random })),
      this.#ability.watch(this.#stop.signal),
      this.#notices.watch(this.#stop.signal),
    ];
    if (this.#records.networks.size > 0) void this.check();
    this.#repairs.start();
    for (const one of begun) if (one.status === 'rejected') throw one.reason;
  }
  async #readStore(): Promise<void> {
    const stored = await this.#store.open();
    this.#records.putStages(this.#store.stages, this.#applier.dirty);
    this.#records.apply(this.#filter.admit(stored, 'full'), 'full', this.#applier.dirty);
    markInherited(this.#applier.dirty);
    this.#store.write(this.#filter.refused); // deletes the invalid records from disk
    this.#applier.told();
    this.#reconciler.changed(this.#records.networks.keys());
    // Listens at once, because DNS lookups are waiting, and the first check needs the engine. Where a bridge is
    // missing, that check retries, and reports the error.
    await this.#options.nameServer.listen(gatewaysOf(this.#records.networks.values()));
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
    return { networks: this.#ability.problem || this.#tunnels.problem, encryption: this.#wireguard.problem };
  }
  get faults(): readonly NodeFault[] {
    return [...this.#ability.faults, ...this.#faults.lasting];
  }

  update(told: NetworkChanges, kind: 'full' | 'increment'): void {
    const { dirty } = this.#applier;
    const before = new Map(this.#records.networks);
    this.#records.apply(this.#filter.admit(told, kind), kind, dirty);
    this.#applier.told();
    this.#store.write(dirty.units);
    if (kind === 'full' || told.update_peers.length + told.remove_peers.length > 0) this.#tunnels.noteChange();
    void this.#enforcement.request();
    const { networks } = this.#records;
    const changed = [...new Set([...before.keys(), ...networks.keys()])].filter(
      (id) => before.get(id) !== networks.get(id),
    );
    // A new session may begin with a full set again. Only the first one triggers a check of all networks, which costs
    // CPU time that the first writes after an election need.
    const isFirst = kind === 'full' && !this.#hasFullSet;
    if (kind === 'full') this.#hasFullSet = true;
    this.#reconciler.changed(isFirst ? networks.keys() : changed);
    if (isFirst || changed.length > 0) void this.#reconciler.look();
  }

  /**
   * Resolves when all endpoints that `update` has received so far are applied: clients reach the serving endpoints, and
   * no others. Also resolves if that has failed and will be retried. Networks that are new on this node, and so have no
   * task here yet, may follow later.
   */
  applied(): Promise<Outcome> {
    return this.#enforcement.request();
  }
  /** Like `waitUntilApplied`, but also waits for the networks themselves. */
  async settled(): Promise<Outcome> {
    await this.#reconciler.settled();
    const { err } = await this.applied();
    return { err: together([err, ...this.#applier.problems]) };
  }

  /**
   * Resolves when the networks of a task exist here, and the kernel has its entries. Call it before its container
   * starts. Throws NETWORK_MISSING and NETWORK_NOT_READY, which may be temporary, and NETWORK_UNUSABLE with the reason.
   */
  attach(task: Task): Promise<TaskNetworking> {
    return this.#attach(task, () => this.applied());
  }
  /** Like `attach`, for the creation of the container, during which the entries may still be written. */
  prepare(task: Task): Promise<TaskNetworking> {
    return this.#attach(task, () => Promise.resolve({ err: '' }));
  }
  async #attach(task: Task, awaitEntries: () => Promise<Outcome>): Promise<TaskNetworking> {
    const ids = attachmentsOf(task).map(({ network_id }) => network_id);
    if (ids.length > 0) {
      const isReady = ids.every((id) => this.#isReady(id));
      const { err } = await (isReady ? awaitEntries() : this.#reconciler.look());
      if (err !== '' || this.#applier.problems.length > 0) await this.#ability.look();
    }
    const networks = ids.map((id) => {
      const network = this.#records.networks.get(id);
      if (!network) throw swarmError('NETWORK_MISSING', { id });
      const failure = this.#applier.failure(id);
      if (failure) throw failure;
      const { problem } = this.#ability;
      if (problem !== '') throw swarmError('NETWORK_UNUSABLE', { name: network.name, detail: problem });
      const detail = 'the engine has not created it';
      if (!this.#applier.isThere(network.vni)) throw swarmError('NETWORK_NOT_READY', { name: network.name, detail });
      return network;
    });
    return networkingOf(task, networks);
  }
  /** Call it when the task's container has started. */
  async started(task: Task): Promise<void> {
    if (attachmentsOf(task).length > 0) await this.#hairpins.ask();
  }

  /**
   * Disconnects a container from its task's networks, if the container still runs although the task is terminal. Its
   * addresses may belong to other tasks by now.
   */
  async putOut(task: Task, containerId: string): Promise<void> {
    const { engine } = this.#options;
    const ids = new Set(attachmentsOf(task).map(({ network_id }) => network_id));
    if (ids.size === 0) return;
    const networks = (await engine.listNetworks()).filter(({ labels }) => ids.has(labels[NETWORK_LABEL] ?? ''));
    await Promise.all(networks.map(({ id }) => engine.disconnectNetwork(id, containerId)));
  }

  /**
   * Returns what is in force, as read from the kernel and the engine: sorted facts of model/network/facts.ts. Then
   * begins a repair, so that the answer still shows what was wrong.
   */
  async facts(): Promise<NetworkFact[]> {
    const { engine, nodeId } = this.#options;
    await this.settled();
    const devices = await this.#devices.look();
    const reading = Promise.all([engine.listNetworks(), this.#kernel.read(devices), this.#wireguard.read()]);
    const [networks, { entries, isAltered }, tunnel] = await reading.finally(() => void this.check());
    const unreached = await misaddressed(engine, networks, this.#records, nodeId);
    const inForce = factsInForce({ networks, devices, entries, tunnel }, this.#records);
    const altered = isAltered ? [facts.altered(TABLE)] : [];
    const diverted = (await this.#applier.diversions()).map(({ text, advice }) => facts.diverted(text, advice));
    return normalizeNetworkFacts([...inForce, ...altered, ...diverted, ...unreached, ...this.#filter.facts]);
  }
  /** Whether a service receives this node's connections to the port. An `address` of "" stands for all addresses. */
  isPublished({ protocol, port, address }: { protocol: string; port: number; address: string }): boolean {
    return [...this.#records.ports.values()].some(
      (published) =>
        published.protocol === protocol &&
        published.published_port === port &&
        (published.host_ip === address || published.host_ip === '' || address === ''),
    );
  }
  /** Finds programs of the host that listen on the ports ("tcp/8080"). */
  listeners(ports: readonly string[]): Promise<PortListener[]> {
    return listenersOn(this.#options.commands, ports);
  }
  /** Checks everything, and restores what somebody else has changed. Resolves with the remaining problems. */
  check(): Promise<Outcome> {
    return this.#reconciler.check();
  }
  /** The standalone containers, as of the last scan. */
  get attached(): readonly AttachedContainer[] {
    return this.#attached.containers;
  }

  /** Stops all work. The kernel keeps forwarding packets. */
  async close(): Promise<void> {
    this.#stop.abort();
    this.#repairs.stop();
    this.paths.stop();
    this.#retry.stop();
    this.#faults.stop();
    this.#cancelLook();
    await Promise.all(this.#watching);
    await this.#enforcement.stop();
    await this.#reconciler.stop();
    await this.#applier.stop();
    await this.#options.nameServer.close();
    await this.#store.close();
  }
  /**
   * Removes everything when the node leaves its cluster. Call it after `close`, when the containers are removed. In the
   * result, `err` has all failures, and `left` the networks and devices that remain.
   */
  async removeAll(): Promise<{ err: string; left: string }> {
    await this.#reconciler.settled();
    this.#records.apply(noNetworkChanges(), 'full', this.#applier.dirty);
    const devices = await this.#devices.removeAll();
    const errors = await this.#applier.run({ devices, everything: true }, { mayRemove: true });
    await this.#applier.followUp(devices);
    await this.#options.nameServer.close();
    await this.#store.remove();
    return { err: together([...errors, ...this.#applier.problems]), left: together(devices.left) };
  }

  #isReady(id: string): boolean {
    if (!this.#reconciler.hasSeen(id)) return false;
    const network = this.#records.networks.get(id);
    return network !== undefined && !this.#applier.failure(id) && this.#applier.isThere(network.vni);
  }

  /**
   * Other nodes learn about a container only when this node accepts its connections. Its address may have belonged to a
   * container that has just exited.
   */
  async #onAttached(containers: AttachedContainer[]): Promise<void> {
    this.#applier.ownContainers = new Set(containers.flatMap(({ addresses }) => addresses));
    await this.applied();
    this.#options.onAttached(containers);
  }
  #lookAttached(): Promise<void> {
    return this.#attached.look(() => this.#applier.engineNetworks);
  }

  #watchEngine(backoff: Backoff): Promise<void> {
    const { engine, clock, log } = this.#options;
    const onBegun = (): void => {
      this.#devices.engineCameBack();
      if (this.#hasWatched) this.#options.onLeft(undefined);
      this.#hasWatched = true;
      // The engine may have restarted, and put its own rules before ours.
      if (this.#records.networks.size > 0) void this.check();
    };
    const onEvent = (event: NetworkEvent): void => this.#onEvent(event);
    return watchNetworks({ engine, clock, backoff, log, onBegun, onEvent }, this.#stop.signal);
  }
  #onEvent({ kind, networkId, containerId }: NetworkEvent): void {
    if (kind === 'disconnect' && containerId !== '') this.#options.onLeft(containerId);
    if (kind === 'create' || kind === 'destroy') {
      if (this.#records.networks.size > 0) void this.#reconciler.look();
      return;
    }
    const { engineNetworks = [] } = this.#applier;
    const { labels = {} } = engineNetworks.find(({ id }) => id === networkId) ?? {};
    const open = this.#records.networks.get(labels[NETWORK_LABEL] ?? '');
    if (containerId !== '' && open && open.range !== '') void this.#attached.moves(open, containerId, kind);
    const mayBeByHand = [...this.#records.networks.values()].some(({ id, range }) => {
      // The next regular check finds containers in networks that are not attachable. An extra check for each task there
      // is not worth the cost.
      const isMeant = (each: EngineNetwork): boolean => networkId === '' || (each.id === networkId && range !== '');
      return engineNetworks.some((each) => isFor(each, id) && isMeant(each));
    });
    if (!mayBeByHand) return;
    void this.#lookAttached();
    this.#cancelLook();
    this.#cancelLook = this.#options.clock.after(LISTED, () => void this.#lookAttached());
    void this.#hairpins
      .ask()
      .catch((error: unknown) =>
        this.#options.log.warn({ err: messageOf(error) }, 'cannot configure a port of a bridge'),
      );
  }
}

const isFor = ({ labels }: EngineNetwork, networkId: string): boolean => labels[NETWORK_LABEL] === networkId;

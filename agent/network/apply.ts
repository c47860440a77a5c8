/**
 * Applies the managers' network records on this node: it writes the kernel's entries (nftables elements, neighbours,
 * forwarding entries), updates the DNS names, and ends connections that must move. Runs must not overlap. Each run
 * applies all records that have become dirty since the last run, and the work of a failed run stays pending.
 *
 * After the devices have been reconciled (devices.ts), `syncFirewallAndDns` also updates the host's firewall and the
 * DNS listeners.
 */
import type { Clock } from '../../lib/clock.js';
import { messageOf, type SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Fault } from '../../model/node/faults.js';
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { EngineNetwork } from '../engine/engine.js';
import { canonicalSubnet, overlaps, subnetOf } from '../../lib/ip.js';
import { degraded, retried, type Faults } from '../faults.js';
import { Claims } from './claims.js';
import { attempt, runs, type Commands } from './commands.js';
import { Forgetting, StaleFlows } from './conntrack.js';
import type { Devices, DevicesState } from './devices.js';
import { findDiversions } from './diversions.js';
import { Fallback } from './dns/fallback.js';
import { gatewaysOf } from '../../host/network/dns-rules.js';
import type { NameServer } from './dns/server.js';
import { Gone, type Claimant } from './gone.js';
import { enableHairpins } from './hairpins.js';
import { HostFirewall } from './host-firewall.js';
import { forgetInside, unforeseen } from './neighbours-inside.js';
import type { Kernel } from './kernel.js';
import { bridgeOf, isOwnDevice, vxlanOf } from '../../host/network/names-of-devices.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { entry, partOf, type Part } from './program.js';
import type { Device } from './readback.js';
import { addressKey, before, kindOf, nothingDirty, type Dirty, type Records } from './records.js';
import { clampPart, underlayOf } from './mtu.js';
import { Resets } from './resets/resets.js';
import type { SendSyn } from './resets/syn.js';
import type { Tunnels } from './tunnels/tunnels.js';

export interface ApplyOptions {
  nodeId: string;
  /** Returns the kernel entries for the ports that this node reserves for itself. */
  ownPorts: () => Part;
  clock: Clock;
  log: Log;
  commands: Commands;
  records: Records;
  devices: Pick<Devices, 'look'>;
  kernel: Kernel;
  faults: Faults;
  tunnels: Pick<Tunnels, 'reconcile' | 'noteChange' | 'noteOwnEnd' | 'stop'>;
  selfAddr: () => string;
  nameServer: Pick<NameServer, 'update' | 'listen'>;
  /** Called after a run has repaired something that another program had changed. */
  onRepaired: (() => void) | undefined;
  sendSyn?: SendSyn | undefined;
}

/** What a run must do in addition to applying the changed records. */
export interface Due {
  /** The state after the devices were reconciled. Undefined if unchanged. */
  devices: DevicesState | undefined;
  /** Whether to read the kernel and restore what somebody else has changed. */
  everything: boolean;
}

const DEVICES_FAIL = retried('network_failed', 'a network is missing there');
const ENTRIES_FAIL = retried('network_failed', 'its addresses and published ports are outdated');
const NAMES_FAIL = retried('network_failed', 'containers there cannot look up names');

export class Applier {
  readonly #options: ApplyOptions;
  /** The desired kernel entries. */
  readonly #want = new Claims<Claimant>();
  readonly #gone: Gone;
  readonly #staleFlows: StaleFlows;
  readonly #forgetting: Forgetting;
  readonly #resets: Resets | undefined;
  readonly #firewall: HostFirewall;
  readonly #fallback: Fallback;
  #dirty: Dirty = nothingDirty();
  /** Keys of entries that the last run could not write. */
  #unwritten: ReadonlySet<string> = new Set();
  /** The changes that the current run applies. */
  #underWay: Dirty | undefined;
  #devices: Device[] = [];
  #networks: EngineNetwork[] | undefined;
  /** Devices that this node has created or repaired since it has last compared the kernel's entries. */
  readonly #rebuilt = new Set<string>();
  #failures = new Map<string, SwarmError>();
  #problems: string[] = [];
  /**
   * Why the kernel has not accepted our nftables table yet. Undefined once it has accepted the table since this process
   * started.
   */
  #refusal: string | undefined = '';

  constructor(options: ApplyOptions) {
    this.#options = options;
    const { clock, records, commands, sendSyn, log } = options;
    this.#gone = new Gone(clock, records);
    this.#fallback = new Fallback(options);
    this.#staleFlows = new StaleFlows(commands, records);
    this.#firewall = new HostFirewall(options);
    const isEnded = (address: string): boolean => this.#gone.has(address);
    this.#forgetting = new Forgetting({ commands, log, isEnded });
    this.#resets = sendSyn && new Resets({ commands, sendSyn, isEnded, clock, log });
  }

  get dirty(): Dirty {
    return this.#dirty;
  }
  /** The addresses of this node's standalone containers (`docker run`). The next run takes them into account. */
  set ownContainers(addresses: ReadonlySet<string>) {
    this.#gone.ownContainers = addresses;
  }
  /** The host's network devices, as of the last check. */
  get devices(): readonly Device[] {
    return this.#devices;
  }
  /** Undefined until the engine has listed its networks. */
  get engineNetworks(): readonly EngineNetwork[] | undefined {
    return this.#networks;
  }
  /** Returns why a network cannot be used on this node. Undefined if no failure is known. */
  failure(networkId: string): SwarmError | undefined {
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
  get refusal(): string {
    return this.#refusal ?? '';
  }
  /**
   * Call it when a new trial (host/network/trial.ts) has tested the host. If the node has networks, the error stays
   * until a run succeeds.
   */
  forgetRefusal(): void {
    if (this.refusal !== '' && this.#options.records.networks.size === 0) this.#refusal = '';
  }
  /** Whether the kernel has our table and the devices of a network. */
  get isWorking(): boolean {
    return this.#options.kernel.hasTable && this.#present().length > 0;
  }
  /** Whether the last attempt to create the table or a network has failed. */
  get hasFailed(): boolean {
    return this.refusal !== '' || this.#failures.size > 0;
  }
  isThere(vni: number): boolean {
    return this.#devices.some(({ name, master, isUp }) => name === vxlanOf(vni) && master === bridgeOf(vni) && isUp);
  }

  /**
   * Call it after each change of the records. DNS names change at once, but include a new address only when packets can
   * reach that address.
   */
  told(): void {
    const { nameServer, records, nodeId } = this.#options;
    nameServer.update(records, nodeId, {
      isArriving: (networkId, address) => {
        const key = addressKey(networkId, address);
        return this.#dirty.newAddresses.has(key) || this.#underWay?.newAddresses.has(key) === true;
      },
      before: () => before(records, [this.#underWay ?? nothingDirty(), this.#dirty]),
    });
  }
  /**
   * Applies all pending changes. Returns the errors; what has failed stays pending. `mayRemove` is whether a manager
   * has sent a full set of records since this process started.
   */
  async run({ devices, everything }: Due, { mayRemove }: { mayRemove: boolean }): Promise<string[]> {
    const { records, nodeId, tunnels } = this.#options;
    const errors: string[] = [];
    if (devices ?? everything) tunnels.noteChange();
    await attempt(errors, () => tunnels.reconcile());
    const dirty = this.#dirty;
    this.#dirty = nothingDirty();
    this.#underWay = dirty;
    if (devices?.devices) this.#devices = devices.devices;
    // Before the devices are first listed, no extension of the ingress network counts as absent: the devices of an
    // earlier process may exist and be in use.
    const absent =
      this.#devices.length === 0 ? [] : records.mesh.filter(({ extension, vni }) => extension && !this.isThere(vni));
    records.noteAbsent(
      absent.map(({ id }) => id),
      dirty,
    );
    const touched = new Set(this.#unwritten);
    for (const unit of dirty.units) this.#want.claim(unit, partOf(unit, records, nodeId), touched);
    const ended = this.#gone.note(dirty, this.#want, touched);
    this.#staleFlows.note(dirty);
    this.#want.claim('host', this.#options.ownPorts(), touched);
    if (devices) this.#takeIn(devices, touched);
    // The kernel accepts no overlapping subnets in a set, and a new network may overlap with one of the engine's own
    // networks.
    const hasChanged = devices?.networks ?? [...dirty.units].some((unit) => kindOf(unit) === 'network');
    if (this.#networks && hasChanged) this.#want.claim('engine', insidePart(this.#networks, records), touched);
    const { kernel } = this.#options;
    if (records.networks.size > 0) {
      await attempt(errors, () => this.#program(touched, { devices, everything }));
      this.#unwritten = errors.length === 0 ? new Set() : touched;
      if (this.#refusal !== undefined) this.#refusal = kernel.hasTable ? undefined : errors[0];
      const changed = [...dirty.endpoints.keys()].map((key) => records.endpoints.get(key));
      await attempt(errors, () => forgetInside(this.#options.commands, unforeseen(changed)));
    }
    if (records.networks.size === 0 && mayRemove && (devices || kernel.isKnown))
      await attempt(errors, () => kernel.remove());
    this.#underWay = undefined;
    // While the kernel still has old entries, a deleted UDP flow may return.
    const isForGood = errors.length === 0;
    await attempt(errors, () => this.#staleFlows.forget(this.#devices, { isForGood }));
    void this.#endConnections(ended);
    this.#options.faults.noteError(ENTRIES_FAIL, records.networks.size > 0 ? errors.join('; ') : '');
    this.#options.faults.noteError(degraded('timeouts', this.#options.commands.packaging), kernel.timeoutsRefusal);
    return errors;
  }
  /** Updates the firewall and the name servers. Call it after the run that got `devices`. */
  async followUp({ left, failures, ownEnd }: DevicesState): Promise<void> {
    const { tunnels, faults } = this.#options;
    const unusable = [...failures.values()].map(messageOf);
    const problems = [...left, ...unusable, ...(await this.#firewall.keep(this.#devices))];
    if (ownEnd) tunnels.noteOwnEnd(ownEnd);
    const unheard = await this.#listen();
    await attempt(problems, async () => faults.note('routes', await this.diversions()));
    this.#problems = unheard === '' ? problems : [...problems, unheard];
    // Networks that are `left` only wait for their containers to exit, so they are not a fault.
    faults.noteError(DEVICES_FAIL, unusable.join('; '));
    faults.noteError(NAMES_FAIL, unheard);
  }
  diversions(): Promise<Fault[]> {
    return findDiversions(this.#options.commands, this.#present());
  }

  hairpins(): Promise<void> {
    return enableHairpins(this.#options, this.#devices);
  }

  /** Stops the background work that runs have started. */
  async stop(): Promise<void> {
    this.#options.tunnels.stop();
    await Promise.all([this.#forgetting.stop(), this.#resets?.stop()]);
  }

  /**
   * Only tasks of other nodes need TCP resets. This kernel closes the connections of its own containers, and the
   * address of a standalone container may have a new owner before any record says so.
   */
  async #endConnections(ended: ReadonlyMap<string, NetworkEndpoint>): Promise<void> {
    const remote = [...ended].filter(([, { task_id, node_id }]) => task_id !== '' && node_id !== this.#options.nodeId);
    if (this.#resets && remote.length > 0) await this.#resets.reset(remote.map(([address]) => address));
    this.#forgetting.note(ended.keys());
  }
  #takeIn({ networks, failures, replaced }: DevicesState, touched: Set<string>): void {
    const { kernel } = this.#options;
    this.#failures = failures;
    const there = new Set(this.#devices.map(({ name }) => name));
    const lost = new Set([...this.#want.keys()].map(deviceOf).filter((name) => name !== '' && !there.has(name)));
    kernel.forget(new Set([...replaced, ...lost]));
    for (const name of replaced) this.#rebuilt.add(name);
    for (const key of this.#want.keys()) if (replaced.has(deviceOf(key))) touched.add(key);
    if (networks) this.#networks = networks;
    this.#claimClamps(touched);
  }
  #claimClamps(touched: Set<string>): void {
    const { records, selfAddr } = this.#options;
    this.#want.claim('clamps', clampPart(records.networks.values(), underlayOf(this.#devices, selfAddr())), touched);
  }

  async #program(touched: ReadonlySet<string>, due: Due): Promise<void> {
    const { kernel, log } = this.#options;
    if (due.everything || !kernel.isKnown) {
      await this.#repair(due);
      await this.hairpins();
      return;
    }
    try {
      await kernel.change(touched, (key) => this.#want.get(key), this.#devices);
    } catch (error) {
      log.warn({ err: messageOf(error) }, 'changing the networks failed: reading their present state');
      await this.#repair(due);
    }
  }
  async #repair(due: Due): Promise<void> {
    const { kernel, log, devices } = this.#options;
    this.#devices = await devices.look(); // addresses may have changed since the last check
    this.#claimClamps(new Set());
    if (!this.#networks) {
      // Until the engine lists its networks, keep their entries from an earlier process. The engine may be slow, and
      // the table may have to be created again before it answers.
      const { entries } = await kernel.read(this.#devices);
      const prefixes = [entry.element('inside'), entry.element('inside6')];
      const inside = [...entries].filter(([key]) => prefixes.some((prefix) => key.startsWith(prefix)));
      this.#want.claim('engine', new Map(inside), new Set());
    }
    if (!kernel.isKnown) this.#staleFlows.noteGap();
    const unexpected = await kernel.repair(this.#want.toMap(), this.#devices);
    if (unexpected.length > 0) this.#staleFlows.noteGap();
    // This node changes its own devices, and with them their entries, concurrently with these runs. Such a change is
    // ruled out only during a run for which the device reconciler waits.
    const isUntouched = (device: string): boolean => due.devices !== undefined && !this.#rebuilt.has(device);
    const foreign = unexpected.filter((key) => deviceOf(key) === '' || isUntouched(deviceOf(key)));
    this.#rebuilt.clear();
    if (foreign.length === 0) return;
    log.warn(
      { count: foreign.length, some: foreign.slice(0, 10) },
      'repaired network settings that somebody had changed',
    );
    this.#options.onRepaired?.();
  }
  #present(): NodeNetwork[] {
    return [...this.#options.records.networks.values()].filter(({ vni }) => this.isThere(vni));
  }
  async #listen(): Promise<string> {
    const { nameServer } = this.#options;
    const gateways = gatewaysOf(this.#present());
    const unheard = await nameServer.listen(gateways);
    await this.#fallback.keep(gateways);
    return unheard;
  }
}

const deviceOf = (key: string): string => {
  const [, device = ''] = key.split(' ', 2);
  return isOwnDevice(device) ? device : '';
};

/**
 * Returns entries for the engine's other networks. Packets from those networks into the ingress network get this node's
 * address, like those from our networks.
 */
function insidePart(networks: readonly EngineNetwork[], records: Records): Part {
  const own = [...records.networks.values()].flatMap(({ ipam }) =>
    ipam.flatMap(({ subnet }) => subnetOf(subnet) ?? []),
  );
  const part: Part = new Map();
  for (const { labels, subnets } of networks) {
    if (NETWORK_LABEL in labels) continue;
    for (const { subnet } of subnets) {
      const parsed = subnetOf(subnet);
      if (!parsed || own.some((each) => overlaps(each, parsed))) continue;
      part.set(entry.element(parsed.family === 4 ? 'inside' : 'inside6', canonicalSubnet(subnet)), '');
    }
  }
  return part;
}

export async function warnWithoutConntrack(commands: Commands, log: Log): Promise<void> {
  if ((await runs(commands, ['conntrack', '--version'])) !== true)
    log.warn('cannot run conntrack: UDP flows and idle connections to stopped tasks stay open until they time out');
}

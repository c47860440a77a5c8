/**
 * Makes path MTU discovery work when the network path to another node has a smaller MTU than the overlay network.
 *
 * First problem: a VXLAN device responds to a packet that is too big with an ICMP error. But it builds the error in the
 * packet's own buffer, which conntrack still associates with the packet's connection. So NAT is not reversed for the
 * error, and the error never reaches a client of a virtual IP or a published port. Passing through a veth pair clears
 * that association. Therefore each network has such a pair: a tc filter on the VXLAN device sends these errors into one
 * end (the "inlet"), and the other end is a port of the bridge. An nftables rule is not used, since it would name both
 * devices, and a saved ruleset would then fail to load at boot, before they exist.
 *
 * Second problem: the kernel caches the smaller MTU in its route to the task, and then silently drops larger fragments
 * for a virtual IP. So the MTU of each bridge's route is locked, and the VXLAN packet is fragmented instead. Linux does
 * that only over IPv4. Over IPv6, the MTU is not locked, since the cached MTU at least helps the node's own programs.
 *
 * This file owns the filters, the veth pairs (plan-devices.ts removes them with their networks), and the MTU of our
 * bridges' routes. Networks work without all this, except over paths with a small MTU. So a failure is only reported.
 */
import type { Log } from '../../lib/log.js';
import { buildErrorFilterLines, buildErrorPairLines, TOO_BIG_MATCHES } from '../../host/network/device-lines.js';
import { OPTIONAL_PARTS } from '../../host/network/optional-parts.js';
import { createDegradedFault, type FaultTracker } from '../faults.js';
import { removeObsoleteTable } from '../migrations/kernel.js';
import { collectError, runForOutput, type CommandRunner } from './commands.js';
import { DedupedWarning } from './deduped-warning.js';
import { safeLine } from '../../host/network/safe-line.js';
import {
  getBridgeName,
  getErrorInletName,
  getErrorPortName,
  parseDeviceVni,
  getVxlanName,
} from '../../host/network/device-names.js';
import type { HostRoute } from './plan-devices.js';
import { type HostDevice } from './readback.js';

const TC_BATCH = ['tc', '-force', '-batch', '-'];

const listAttachedVnis = (devices: readonly HostDevice[]): number[] =>
  devices.flatMap(({ name, master }) => {
    const vni = parseDeviceVni(name);
    return vni !== undefined && name === getVxlanName(vni) && master === getBridgeName(vni) ? [vni] : [];
  });

/**
 * Returns the `ip` commands that create or repair a network's veth pair. One end of the pair is the inlet for the ICMP
 * errors, and the other end is a port of the bridge.
 */
function planVethPair(vni: number, devices: ReadonlyMap<string, HostDevice>): string[] {
  const [port, inlet, bridge] = [getErrorPortName(vni), getErrorInletName(vni), getBridgeName(vni)];
  const existingPort = devices.get(port);
  if (existingPort?.master === bridge && existingPort.isUp && !existingPort.learning && devices.get(inlet)?.isUp)
    return [];
  return buildErrorPairLines(vni, { exists: existingPort !== undefined });
}

/**
 * Returns the `ip` command that locks the MTU of a bridge's route. Returns none for other routes, for IPv6, or if the
 * route already has that MTU.
 */
function planRouteMtuLock(
  { subnet, device, source, mtu }: HostRoute,
  devices: ReadonlyMap<string, HostDevice>,
): string[] {
  const vni = parseDeviceVni(device) ?? 0;
  const [bridge, vxlan] = [devices.get(getBridgeName(vni)), devices.get(getVxlanName(vni))?.vxlan];
  if (bridge?.name !== device || !vxlan || source === undefined || mtu === bridge.mtu) return [];
  if ([subnet, vxlan.local].some((address) => address.includes(':'))) return [];
  return [safeLine`route change ${subnet} dev ${device} proto kernel scope link src ${source} mtu lock ${bridge.mtu}`];
}

/**
 * Returns the `tc` commands for a network, unless all its filters exist: one for each entry of TOO_BIG_MATCHES.
 * `listing` is the output of `tc filter show`. It counts only the filters that name the inlet, since a filter whose
 * inlet was deleted no longer names any device.
 */
function planFilters(vni: number, listing: string): string[] {
  if (listing.split(`to device ${getErrorInletName(vni)})`).length - 1 === TOO_BIG_MATCHES.length) return [];
  return buildErrorFilterLines(vni);
}

export class MtuErrorRelay {
  readonly #commands: CommandRunner;
  /** Reports this node's network problems to the managers. */
  readonly #faults: FaultTracker;
  /**
   * Logs a warning when the errors change. Its text (`OPTIONAL_PARTS.tc.loss`) says what does not work without the
   * filters.
   */
  readonly #warning: DedupedWarning;
  #mayHaveObsoleteTable = true;

  constructor({ commands, faults, log }: { commands: CommandRunner; faults: FaultTracker; log: Log }) {
    this.#commands = commands;
    this.#faults = faults;
    this.#warning = new DedupedWarning(log, OPTIONAL_PARTS.tc.impact);
  }

  /** Creates or repairs what the VXLAN devices among `devices` need. */
  async reconcile(devices: readonly HostDevice[], routes: readonly HostRoute[]): Promise<void> {
    const byName = new Map(devices.map((device) => [device.name, device]));
    const vnis = listAttachedVnis(devices);
    const errors: string[] = [];
    await collectError(errors, () => {
      const pairs = vnis.flatMap((vni) => planVethPair(vni, byName));
      const locks = routes.flatMap((route) => planRouteMtuLock(route, byName));
      return this.#runBatch(['ip', '-force', '-batch', '-'], [...pairs, ...locks]);
    });
    await collectError(errors, () => this.#reconcileFilters(vnis));
    await collectError(errors, () => this.#removeObsoleteTable());
    this.#warning.update(errors.join('; '));
    this.#faults.reportError(createDegradedFault('tc', this.#commands.packaging), errors.join('; '));
  }

  async #reconcileFilters(vnis: readonly number[]): Promise<void> {
    const queries = vnis.map((vni) => `filter show dev ${getVxlanName(vni)} ingress`);
    const listing = await this.#runBatch(TC_BATCH, queries);
    const changes = vnis.flatMap((vni) => planFilters(vni, listing));
    await this.#runBatch(TC_BATCH, changes);
  }
  async #removeObsoleteTable(): Promise<void> {
    if (this.#mayHaveObsoleteTable) await removeObsoleteTable(this.#commands);
    this.#mayHaveObsoleteTable = false;
  }
  async #runBatch(argv: readonly string[], lines: readonly string[]): Promise<string> {
    return lines.length > 0 ? runForOutput(this.#commands, argv, lines.join('\n') + '\n') : '';
  }
}

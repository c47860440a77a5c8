/**
 * Makes path MTU discovery work when the path to another node has a smaller MTU than the overlay network.
 *
 * A VXLAN device responds to a packet that is too big with an ICMP error. But it builds the error in the packet's own
 * buffer, which conntrack still associates with the packet's connection. So NAT is not reversed for the error, which
 * never reaches a client of a virtual IP or a published port. Passing through a veth pair clears that association.
 * Therefore each network has such a pair, and a tc filter on the VXLAN device sends these errors into its one end (the
 * "inlet"), from where they reach the bridge like any other packet. An nftables rule would have to name both devices,
 * and so keep a saved ruleset from loading at boot.
 *
 * The kernel also caches the smaller size in its route to the task, and then drops larger fragments for a virtual IP
 * without an error. So the MTU of each bridge's route is locked, and the VXLAN packet is fragmented instead. Linux does
 * that only over IPv4. Over IPv6, the cached size at least helps the node's own programs.
 *
 * This file owns the filters, the veth pairs (plan-devices.ts removes them with their networks), and the MTU of our
 * bridges' routes. Networks work without all this, except over paths with a small MTU. So a failure is only reported.
 */
import type { Log } from '../../lib/log.js';
import { buildErrorFilterLines, buildErrorPairLines, TOO_BIG } from '../../host/network/device-lines.js';
import { OPTIONAL_PARTS } from '../../host/network/optional-parts.js';
import { degraded, type Faults } from '../faults.js';
import { attempt, output, type Commands } from './commands.js';
import { Complaint } from './complaint.js';
import { line } from '../../host/network/line.js';
import { bridgeOf, errorInletOf, errorPortOf, vniOf, vxlanOf } from '../../host/network/names-of-devices.js';
import type { Route } from './plan-devices.js';
import { type Device } from './readback.js';

/** Versions before 0.18.0 had rules in this nftables table instead of the filters. */
const FORMER_TABLE = 'netdev swarm';
const TC = ['tc', '-force', '-batch', '-'];

const vnisOf = (devices: readonly Device[]): number[] =>
  devices.flatMap(({ name, master }) => {
    const vni = vniOf(name);
    return vni !== undefined && name === vxlanOf(vni) && master === bridgeOf(vni) ? [vni] : [];
  });

function pairLines(vni: number, devices: ReadonlyMap<string, Device>): string[] {
  const [port, inlet, bridge] = [errorPortOf(vni), errorInletOf(vni), bridgeOf(vni)];
  const found = devices.get(port);
  if (found?.master === bridge && found.isUp && !found.learning && devices.get(inlet)?.isUp) return [];
  return buildErrorPairLines(vni, { exists: found !== undefined });
}

function routeLines({ subnet, device, source, mtu }: Route, devices: ReadonlyMap<string, Device>): string[] {
  const vni = vniOf(device) ?? 0;
  const [bridge, vxlan] = [devices.get(bridgeOf(vni)), devices.get(vxlanOf(vni))?.vxlan];
  if (bridge?.name !== device || !vxlan || source === undefined || mtu === bridge.mtu) return [];
  if ([subnet, vxlan.local].some((address) => address.includes(':'))) return [];
  return [line`route change ${subnet} dev ${device} proto kernel scope link src ${source} mtu lock ${bridge.mtu}`];
}

/** `listing` is the output of `tc filter show`. A filter whose inlet was deleted names no device there. */
function filterLines(vni: number, listing: string): string[] {
  if (listing.split(`to device ${errorInletOf(vni)})`).length - 1 === TOO_BIG.length) return [];
  return buildErrorFilterLines(vni);
}

export class MtuErrors {
  readonly #commands: Commands;
  readonly #faults: Faults;
  readonly #complaint: Complaint;
  #mayHaveTable = true;

  constructor({ commands, faults, log }: { commands: Commands; faults: Faults; log: Log }) {
    this.#commands = commands;
    this.#faults = faults;
    this.#complaint = new Complaint(log, OPTIONAL_PARTS.tc.loss);
  }

  /** Creates or repairs what the VXLAN devices among `devices` need. */
  async keep(devices: readonly Device[], routes: readonly Route[]): Promise<void> {
    const byName = new Map(devices.map((device) => [device.name, device]));
    const vnis = vnisOf(devices);
    const errors: string[] = [];
    await attempt(errors, () => {
      const pairs = vnis.flatMap((vni) => pairLines(vni, byName));
      const locks = routes.flatMap((route) => routeLines(route, byName));
      return this.#run(['ip', '-force', '-batch', '-'], [...pairs, ...locks]);
    });
    await attempt(errors, () => this.#keepFilters(vnis));
    await attempt(errors, () => this.#removeFormerTable());
    this.#complaint.about(errors.join('; '));
    this.#faults.noteError(degraded('tc', this.#commands.packaging), errors.join('; '));
  }

  async #keepFilters(vnis: readonly number[]): Promise<void> {
    const queries = vnis.map((vni) => `filter show dev ${vxlanOf(vni)} ingress`);
    const listing = await this.#run(TC, queries);
    const changes = vnis.flatMap((vni) => filterLines(vni, listing));
    await this.#run(TC, changes);
  }
  async #removeFormerTable(): Promise<void> {
    // Fails if there is no such table.
    if (this.#mayHaveTable) await this.#commands.run(['nft', 'delete', 'table', ...FORMER_TABLE.split(' ')]);
    this.#mayHaveTable = false;
  }
  async #run(argv: readonly string[], lines: readonly string[]): Promise<string> {
    return lines.length > 0 ? output(this.#commands, argv, lines.join('\n') + '\n') : '';
  }
}

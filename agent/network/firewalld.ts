/**
 * Opens firewalld for overlay networks, by binding our bridges and our WireGuard device to its zone `trusted`. Adding
 * rules is not enough: from 2.2 on, firewalld lets no other program change its table. Our own nftables table
 * (host/network/table.ts) still limits what comes from the WireGuard tunnel and from internal networks.
 */
import { LISTING_COMMANDS } from '../../model/firewall/blocked-ports.js';
import { parseZoneChain } from '../../model/firewall/firewalld.js';
import type { FaultKind } from '../faults.js';
import { runForOutput, type CommandRunner } from './commands.js';
import { BRIDGE_PREFIX } from './firewall.js';
import { isOwnDevice, WIREGUARD_DEVICE } from '../../host/network/device-names.js';
import type { HostDevice } from './readback.js';

/**
 * A wildcard for the names of all our bridges. The engine binds most bridges to its zone `docker`, which also accepts
 * everything. But it misses them if firewalld starts later, and old engines miss those of internal networks. We bind a
 * wildcard because the engine fails to create a bridge whose exact name is already bound to a zone.
 */
const ALL_BRIDGES = `${BRIDGE_PREFIX}+`;

const TRUSTED = 'trusted';

/** The zone of each interface name that has one. A wildcard ends with "+". */
export type FirewalldZones = ReadonlyMap<string, string>;

/**
 * Reads the bindings from firewalld's nftables table, since firewall-cmd needs too much CPU time to run at each check.
 * Throws COMMAND_FAILED.
 */
export async function readZones(commands: CommandRunner): Promise<FirewalldZones> {
  const rules = await runForOutput(commands, LISTING_COMMANDS.nft);
  const zones = new Map<string, string>();
  for (const [, name = '', chain = ''] of rules.matchAll(/iifname "([^"]+)".* (?:jump|goto) (\S+)/g)) {
    const zone = parseZoneChain(chain);
    if (zone !== undefined) zones.set(name.replace('*', '+'), zone);
  }
  return zones;
}

/**
 * Returns the interface names to bind to the trusted zone. Binding the wildcard opens all ports of the host to the
 * matching devices. So the wildcard is returned only if some bridge has no zone from the engine or the administrator,
 * and if it matches no device that is not ours, such as a user's "sw-lan".
 */
export function listInterfacesToTrust(devices: readonly HostDevice[], zones: FirewalldZones): string[] {
  const bridges = devices.map(({ name }) => name).filter((name) => name.startsWith(BRIDGE_PREFIX));
  const foreignBindings = [...zones.keys()].filter((name) => name !== ALL_BRIDGES || zones.get(name) !== TRUSTED);
  const hasZone = (bridge: string): boolean =>
    foreignBindings.some((name) => (name.endsWith('+') ? bridge.startsWith(name.slice(0, -1)) : bridge === name));
  return bridges.every(isOwnDevice) && !bridges.every(hasZone) ? [WIREGUARD_DEVICE, ALL_BRIDGES] : [WIREGUARD_DEVICE];
}

const buildZoneCommand = (verb: 'change' | 'remove', names: readonly string[]): string[] => [
  'firewall-cmd',
  `--zone=${TRUSTED}`,
  ...names.map((name) => `--${verb}-interface=${name}`),
];

/** Describes the problem that the node reports if it cannot bind these interfaces. */
export const createFirewalldFault = (names: readonly string[]): FaultKind => ({
  code: 'firewall_refused',
  text: 'firewalld blocks encrypted traffic from other nodes',
  advice: `Run "${buildZoneCommand('change', names).join(' ')}" on that host, and again with --permanent`,
});

/** Binds these interfaces and unbinds our other ones, both at runtime and permanently. Throws COMMAND_FAILED. */
export async function reconcileTrustedZone(
  commands: CommandRunner,
  desired: readonly string[],
  zones: FirewalldZones,
): Promise<void> {
  const isBound = (name: string): boolean => zones.get(name) === TRUSTED;
  const wrong = [WIREGUARD_DEVICE, ALL_BRIDGES].filter((name) => isBound(name) !== desired.includes(name));
  for (const verb of ['remove', 'change'] as const) {
    const names = wrong.filter((name) => isBound(name) === (verb === 'remove'));
    if (names.length === 0) continue;
    await runForOutput(commands, buildZoneCommand(verb, names));
    await runForOutput(commands, [...buildZoneCommand(verb, names), '--permanent']);
  }
}

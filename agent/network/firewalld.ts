/**
 * Binds our devices to firewalld's zone `trusted`. From 2.2 on, firewalld lets no other program change its table. Our
 * own table limits what comes from the tunnel and from internal networks: see its chains `decrypted` and `sealed`.
 */
import { LISTING_COMMANDS } from '../../model/firewall/blocked-ports.js';
import { parseZoneChain } from '../../model/firewall/firewalld.js';
import type { FaultKind } from '../faults.js';
import { output, type Commands } from './commands.js';
import { BRIDGES } from './firewall.js';
import { isOwnDevice, WIREGUARD } from '../../host/network/names-of-devices.js';
import type { Device } from './readback.js';

/**
 * The engine binds most bridges to its zone `docker`, which accepts all too. It misses them if firewalld starts later,
 * and old engines miss those of internal networks. It fails for a name that has a zone already, but not for a wildcard.
 */
const ALL_BRIDGES = `${BRIDGES}+`;

const TRUSTED = 'trusted';

/** The zone of each name that has one. A wildcard ends with "+". */
export type Zones = ReadonlyMap<string, string>;

/** Reads firewalld's table, since firewall-cmd needs too much processor time for each check. Throws COMMAND_FAILED. */
export async function readZones(commands: Commands): Promise<Zones> {
  const rules = await output(commands, LISTING_COMMANDS.nft);
  const zones = new Map<string, string>();
  for (const [, name = '', chain = ''] of rules.matchAll(/iifname "([^"]+)".* (?:jump|goto) (\S+)/g)) {
    const zone = parseZoneChain(chain);
    if (zone !== undefined) zones.set(name.replace('*', '+'), zone);
  }
  return zones;
}

/**
 * Returns the names to bind. The wildcard opens all ports of the host, so it is only for bridges that neither the engine
 * nor the administrator has given a zone, and must not match somebody's own device, such as sw-lan.
 */
export function namesToTrust(devices: readonly Device[], zones: Zones): string[] {
  const bridges = devices.map(({ name }) => name).filter((name) => name.startsWith(BRIDGES));
  const ofOthers = [...zones.keys()].filter((name) => name !== ALL_BRIDGES || zones.get(name) !== TRUSTED);
  const hasZone = (bridge: string): boolean =>
    ofOthers.some((name) => (name.endsWith('+') ? bridge.startsWith(name.slice(0, -1)) : bridge === name));
  return bridges.every(isOwnDevice) && !bridges.every(hasZone) ? [WIREGUARD, ALL_BRIDGES] : [WIREGUARD];
}

const commandFor = (verb: 'change' | 'remove', names: readonly string[]): string[] => [
  'firewall-cmd',
  `--zone=${TRUSTED}`,
  ...names.map((name) => `--${verb}-interface=${name}`),
];

export const refusalToTrust = (names: readonly string[]): FaultKind => ({
  code: 'firewall_refused',
  text: 'firewalld blocks encrypted traffic from other nodes',
  advice: `Run "${commandFor('change', names).join(' ')}" on that host, and again with --permanent`,
});

/** Binds these names and releases our others, now and for later reloads and boots. Throws COMMAND_FAILED. */
export async function keepTrusted(commands: Commands, wanted: readonly string[], zones: Zones): Promise<void> {
  const isBound = (name: string): boolean => zones.get(name) === TRUSTED;
  const wrong = [WIREGUARD, ALL_BRIDGES].filter((name) => isBound(name) !== wanted.includes(name));
  for (const verb of ['remove', 'change'] as const) {
    const names = wrong.filter((name) => isBound(name) === (verb === 'remove'));
    if (names.length === 0) continue;
    await output(commands, commandFor(verb, names));
    await output(commands, [...commandFor(verb, names), '--permanent']);
  }
}

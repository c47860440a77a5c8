/**
 * Binds our devices to firewalld's zone `trusted`. From 2.2 on, firewalld lets no other program change its table. Our
 * own table limits what comes from these devices: see its chains `decrypted` and `sealed`.
 */
import type { FaultKind } from '../faults.js';
import { output, type Commands } from './commands.js';
import { BRIDGES } from './firewall.js';
import { isOwnDevice, WIREGUARD } from './names-of-devices.js';
import type { Device } from './readback.js';

export const FIREWALLD_TABLE = 'firewalld';

/**
 * The engine binds most bridges to its zone `docker`, which accepts all too. It misses them if firewalld starts later,
 * and old engines miss those of internal networks. It fails for a name that has a zone already, but not for a wildcard.
 */
const ALL_BRIDGES = `${BRIDGES}+`;

/** Returns the names to bind. The wildcard must not open the firewall for somebody's own device, such as sw-lan. */
export function namesToTrust(devices: readonly Device[]): string[] {
  const isAmbiguous = devices.some(({ name }) => name.startsWith(BRIDGES) && !isOwnDevice(name));
  return isAmbiguous ? [WIREGUARD] : [WIREGUARD, ALL_BRIDGES];
}

const commandFor = (verb: 'change' | 'remove', names: readonly string[]): string[] => [
  'firewall-cmd',
  '--zone=trusted',
  ...names.map((name) => `--${verb}-interface=${name}`),
];

export const refusalToTrust = (names: readonly string[]): FaultKind => ({
  code: 'firewall_refused',
  text: 'firewalld blocks encrypted traffic from other nodes',
  advice: `Run "${commandFor('change', names).join(' ')}" on that host, and again with --permanent`,
});

/** Binds these names and releases our others, now and for later reloads and boots. Throws COMMAND_FAILED. */
export async function keepTrusted(commands: Commands, wanted: readonly string[]): Promise<void> {
  // firewall-cmd needs too much processor time for each check.
  const rules = (await output(commands, ['nft', '--terse', 'list', 'table', 'inet', FIREWALLD_TABLE])).split('\n');
  const isBound = (name: string): boolean =>
    rules.some((rule) => rule.includes(`iifname "${name.replace('+', '*')}"`) && /filter_IN_trusted\b/.test(rule));
  const wrong = [WIREGUARD, ALL_BRIDGES].filter((name) => isBound(name) !== wanted.includes(name));
  for (const verb of ['remove', 'change'] as const) {
    const names = wrong.filter((name) => isBound(name) === (verb === 'remove'));
    if (names.length === 0) continue;
    await output(commands, commandFor(verb, names));
    await output(commands, [...commandFor(verb, names), '--permanent']);
  }
}

/**
 * Options of the network driver that have an effect here (`network create --opt`, `driver_opts` of a Compose
 * file). The names are Docker's.
 */
import { createWarning, type Warning } from '../warnings/warning.js';

export const NETWORK_OPTIONS = {
  /** Encrypts what the nodes send each other over this network. Any value enables it, as in Docker. */
  encrypted: 'encrypted',
  /** Maximum size of a packet in this network, in bytes. */
  mtu: 'com.docker.network.driver.mtu',
  /** The network's VXLAN identifier. Docker accepts a list for several subnets, but a network here has only one. */
  vxlanId: 'com.docker.network.driver.overlay.vxlanid_list',
} as const;

const KNOWN_OPTIONS: ReadonlySet<string> = new Set(Object.values(NETWORK_OPTIONS));

/**
 * Returns warnings about options of a new network that have no effect. Such options are stored, as in Docker, but may
 * be typos.
 */
export function listNetworkOptionWarnings(
  network: string,
  options: { driver?: Readonly<Record<string, string>>; ipam?: Readonly<Record<string, string>> },
): Warning[] {
  const known = Object.values(NETWORK_OPTIONS).join(', ');
  const names = Object.keys(options.driver ?? {});
  const unknownOptions = names.filter((name) => !KNOWN_OPTIONS.has(name));
  return [
    ...unknownOptions.map((name) =>
      createWarning(
        'unknown_network_option',
        `network ${network}: the option "${name}" has no effect: use one of ${known}`,
      ),
    ),
    ...Object.keys(options.ipam ?? {}).map((name) =>
      createWarning('ipam_option', `network ${network}: the IPAM option "${name}" has no effect`),
    ),
  ];
}

/** Kernel settings of a container and of its first network interface. */
import { isAtLeast } from '../../../engine/versions.js';
import type { EngineEndpoint } from '../engine.js';
import type { TaskNetworking } from './networking.js';

/**
 * A container's sysctls are applied before it has a network interface. Engines up to API 1.47 defer the sysctls of the
 * first interface by themselves. Later engines reject them, and accept them only as an option of the interface's
 * network endpoint.
 */
const IN_NETWORK_SINCE = '1.48';
const OPTION = 'com.docker.network.endpoint.sysctls';
/** Matches names like "net.ipv4.conf.eth0.rp_filter". */
const OF_FIRST_CARD = /^(net\.[^.]+\.[^.]+)\.eth0\./;
const NO_CARD = new Set(['host', 'none']);

/** Moves the sysctls of the first interface to its network endpoint, if an engine with `apiVersion` requires that. */
export function placeSysctls(
  sysctls: Readonly<Record<string, string>>,
  networking: TaskNetworking,
  apiVersion: string,
): { sysctls: Readonly<Record<string, string>>; networking: TaskNetworking } {
  const all = Object.entries(sysctls);
  const ofCard = all.filter(([name]) => OF_FIRST_CARD.test(name));
  if (ofCard.length === 0 || NO_CARD.has(networking.mode) || !isAtLeast(apiVersion, IN_NETWORK_SINCE))
    return { sysctls, networking };
  const mode = networking.mode || 'default'; // the engine's default network has this name
  const endpoint: EngineEndpoint = networking.endpoints.find(({ network }) => network === mode)?.endpoint ?? {
    addresses: [],
    mac: '',
    options: {},
  };
  const texts = ofCard.map(([name, value]) => `${name.replace(OF_FIRST_CARD, '$1.IFNAME.')}=${value}`);
  const { [OPTION]: given } = endpoint.options;
  const options = { ...endpoint.options, [OPTION]: [...texts, ...(given ? [given] : [])].join() };
  const others = networking.endpoints.filter(({ network }) => network !== mode);
  return {
    sysctls: Object.fromEntries(all.filter(([name]) => !OF_FIRST_CARD.test(name))),
    networking: { ...networking, mode, endpoints: [{ network: mode, endpoint: { ...endpoint, options } }, ...others] },
  };
}

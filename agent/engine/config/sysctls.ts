/** Kernel settings of a container and of its first network interface. */
import { isVersionAtLeast } from '../../../engine/versions.js';
import type { EngineEndpoint } from '../engine.js';
import type { TaskNetworking } from './networking.js';

/**
 * A container's sysctls are applied before it has a network interface. Engines up to API 1.47 defer the sysctls of the
 * first interface by themselves. Later engines reject them, and accept them only as an option of the interface's
 * network endpoint.
 */
const ENDPOINT_SYSCTLS_SINCE = '1.48';
const SYSCTLS_OPTION = 'com.docker.network.endpoint.sysctls';
/** Matches names like "net.ipv4.conf.eth0.rp_filter". */
const ETH0_SYSCTL = /^(net\.[^.]+\.[^.]+)\.eth0\./;
const MODES_WITHOUT_INTERFACE = new Set(['host', 'none']);

/** Moves the sysctls of the first interface to its network endpoint, if an engine with `apiVersion` requires that. */
export function placeSysctls(
  sysctls: Readonly<Record<string, string>>,
  networking: TaskNetworking,
  apiVersion: string,
): { sysctls: Readonly<Record<string, string>>; networking: TaskNetworking } {
  const all = Object.entries(sysctls);
  const interfaceSysctls = all.filter(([name]) => ETH0_SYSCTL.test(name));
  if (
    interfaceSysctls.length === 0 ||
    MODES_WITHOUT_INTERFACE.has(networking.mode) ||
    !isVersionAtLeast(apiVersion, ENDPOINT_SYSCTLS_SINCE)
  )
    return { sysctls, networking };
  const mode = networking.mode || 'default'; // the engine's default network has this name
  const endpoint: EngineEndpoint = networking.endpoints.find(({ network }) => network === mode)?.endpoint ?? {
    addresses: [],
    mac: '',
    options: {},
  };
  const settings = interfaceSysctls.map(([name, value]) => `${name.replace(ETH0_SYSCTL, '$1.IFNAME.')}=${value}`);
  const { [SYSCTLS_OPTION]: existing } = endpoint.options;
  const options = { ...endpoint.options, [SYSCTLS_OPTION]: [...settings, ...(existing ? [existing] : [])].join() };
  const others = networking.endpoints.filter(({ network }) => network !== mode);
  return {
    sysctls: Object.fromEntries(all.filter(([name]) => !ETH0_SYSCTL.test(name))),
    networking: { ...networking, mode, endpoints: [{ network: mode, endpoint: { ...endpoint, options } }, ...others] },
  };
}

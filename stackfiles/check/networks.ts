import { contains, parseAddress, parseBlock } from '../../lib/ip.js';
import { someOf } from '../../lib/some-of.js';
import { suggestion } from '../../lib/suggestion.js';
import { DEFAULT_NETWORK, meshlessNetwork, networkKeysOf } from '../convert/networks.js';
import { isEngineNetwork } from '../engine-networks.js';
import type { Position, ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import type { NetworkConfig } from '../schema/networks.js';

interface Context {
  /** Whether a problem has already been reported for the value at this YAML path. */
  isRefused: (path: string) => boolean;
  at: (path: string) => Position;
  problem: (code: ProblemCode, at: Position, message: string) => void;
  warn: (at: Position, message: string) => void;
}

/** Returns a hint for an undefined name: a similar name that is defined, or else the advice to define it. */
export function defineIt(
  project: Project,
  section: 'networks' | 'volumes' | 'secrets' | 'configs',
  name: string,
): string {
  return suggestion(name, Object.keys(project[section])) || `: define it under the top-level key "${section}"`;
}

/** Checks the networks of services, and the networks that the stack creates for them. */
export function checkNetworks(project: Project, { isRefused, at, problem, warn }: Context): void {
  const { services, networks } = project;
  const used = new Set<string>();
  for (const [name, service] of Object.entries(services)) {
    const path = `services.${name}.networks`;
    if (service.network_mode !== undefined && service.networks) {
      const place = at(`services.${name}.network_mode`);
      problem('VALUE', place, `services.${name}: "network_mode" and "networks" exclude each other`);
    }
    const alone = meshlessNetwork(service, project);
    if (alone !== undefined && service.ports?.some(({ mode }) => mode !== 'host')) {
      const why =
        alone === 'host'
          ? 'in the network "host", processes listen on the ports of their node'
          : 'nothing reaches a task in the network "none"';
      warn(at(`services.${name}.ports`), `services.${name}.ports has no effect: ${why}`);
    }
    for (const key of networkKeysOf(service)) {
      used.add(key);
      const place = at(`${path}.${key}`);
      if (
        !Object.hasOwn(networks, key) &&
        key !== DEFAULT_NETWORK &&
        !['networks', `networks.${key}`].some(isRefused)
      ) {
        problem('REFERENCE', place, `${path}: undefined network "${key}"${defineIt(project, 'networks', key)}`);
      }
      const network = networks[key];
      const isEngines = network?.external === true && isEngineNetwork(network.name ?? key);
      if (isEngines && service.networks?.[key]?.aliases) {
        problem('VALUE', place, `${path}.${key}: in the network "${network.name}" of the engines there are no aliases`);
      }
    }
  }
  for (const [key, { driver = 'overlay', ipam, external }] of Object.entries(networks)) {
    if (external || !used.has(key)) continue;
    const path = `networks.${key}`;
    const why = 'networks of a stack span its nodes';
    if (driver === 'bridge') {
      warn(at(`${path}.driver`), `${path}.driver: "bridge" is treated as "overlay": ${why}`);
    } else if (driver !== 'overlay') {
      const message = `${path}.driver: "${driver}" is unsupported: ${why}: only "overlay"`;
      problem('UNSUPPORTED', at(`${path}.driver`), message);
    }
    if (ipam?.driver !== undefined && ipam.driver !== 'default') {
      const place = at(`${path}.ipam.driver`);
      problem('UNSUPPORTED', place, `${path}.ipam.driver: "${ipam.driver}" is unsupported: only "default"`);
    }
    const inConfig = `${path}.ipam.config`;
    const isTried = ipam?.config?.some((_, index) => isRefused(`${inConfig}[${index}].subnet`));
    const fault = subnetFault((ipam?.config ?? []).map(({ subnet }) => subnet));
    if (fault !== undefined && !isTried) problem('VALUE', at(inConfig), `${inConfig}: ${fault}`);
    const askers = Object.keys(services).filter((name) => services[name]?.dns?.some((ip) => isForTasks(ip, ipam)));
    if (askers.length > 0)
      warn(
        at(`services.${askers[0]}.dns`),
        `"dns" of ${someOf(askers)} has an address of the network ${key}, where no task has a fixed address. Lookups of outside names may fail: remove "dns", or name a server outside the stack`,
      );
  }
}

/** Whether the address is in a subnet of the network, and so may be given to any task. */
function isForTasks(ip: string, ipam: NetworkConfig['ipam']): boolean {
  const address = parseAddress(ip);
  return (ipam?.config ?? []).some(({ subnet = '', gateway }) => {
    const block = parseBlock(subnet);
    return address && block && ip !== gateway && contains(block, address);
  });
}

/** Finds invalid subnets. Managers would report them only after they have created the stack's earlier networks. */
function subnetFault(subnets: readonly (string | undefined)[]): string | undefined {
  const families = new Set<number>();
  for (const subnet of subnets) {
    if (subnet === undefined) return '"subnet" must be given';
    const block = parseBlock(subnet);
    if (!block) return `"${subnet}" is not a subnet such as 10.1.0.0/24`;
    if (families.has(block.family)) return 'a network has one subnet of IPv4, and one of IPv6, at most';
    families.add(block.family);
  }
  return undefined;
}

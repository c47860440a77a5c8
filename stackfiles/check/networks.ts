/**
 * Checks the networks in a loaded stack file (the Compose `project`), and reports errors and warnings with their
 * positions in the file. A `path` is a YAML path, such as `services.web.networks`, and a network's `key` is its name in
 * the file.
 */
import { blockContains, parseIpAddress, parseBlock } from '../../lib/ip.js';
import { formatShortList } from '../../lib/short-list.js';
import { suggestWord } from '../../lib/suggestion.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { DEFAULT_NETWORK, findHostOrNoneNetwork, listNetworkKeys } from '../convert/networks.js';
import { isEngineNetwork } from '../engine-networks.js';
import type { SourcePosition, ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import type { NetworkConfig } from '../schema/networks.js';

interface NetworkCheckContext {
  /** Whether a problem has already been reported for the value at this YAML path. */
  isRefused: (path: string) => boolean;
  locate: (path: string) => SourcePosition;
  addProblem: (code: ProblemCode, position: SourcePosition, message: string) => void;
  warn: (position: SourcePosition, message: Warning) => void;
}

/** Returns a hint for an undefined name: a similar name that is defined, or else the advice to define it. */
export function suggestDefinition(
  project: Project,
  section: 'networks' | 'volumes' | 'secrets' | 'configs',
  name: string,
): string {
  return suggestWord(name, Object.keys(project[section])) || `: define it under the top-level key "${section}"`;
}

/** Checks the networks of services, and the networks that the stack creates for them. */
export function checkNetworks(project: Project, { isRefused, locate, addProblem, warn }: NetworkCheckContext): void {
  const { services, networks } = project;
  const used = new Set<string>();
  for (const [name, service] of Object.entries(services)) {
    const path = `services.${name}.networks`;
    if (service.network_mode !== undefined && service.networks) {
      const position = locate(`services.${name}.network_mode`);
      addProblem('VALUE', position, `services.${name}: "network_mode" and "networks" exclude each other`);
    }
    const hostOrNone = findHostOrNoneNetwork(service, project);
    if (hostOrNone !== undefined && service.ports?.some(({ mode }) => mode !== 'host')) {
      const reason =
        hostOrNone === 'host'
          ? 'in the network "host", processes listen on the ports of their node'
          : 'nothing reaches a task in the network "none"';
      warn(
        locate(`services.${name}.ports`),
        createWarning('ports_without_network', `services.${name}.ports has no effect: ${reason}`),
      );
    }
    for (const key of listNetworkKeys(service)) {
      used.add(key);
      const position = locate(`${path}.${key}`);
      if (
        !Object.hasOwn(networks, key) &&
        key !== DEFAULT_NETWORK &&
        !['networks', `networks.${key}`].some(isRefused)
      ) {
        addProblem(
          'REFERENCE',
          position,
          `${path}: undefined network "${key}"${suggestDefinition(project, 'networks', key)}`,
        );
      }
      const network = networks[key];
      const isBuiltIn = network?.external === true && isEngineNetwork(network.name ?? key);
      if (isBuiltIn && service.networks?.[key]?.aliases) {
        addProblem(
          'VALUE',
          position,
          `${path}.${key}: in the network "${network.name}" of the engines there are no aliases`,
        );
      }
    }
  }
  for (const [key, { driver = 'overlay', ipam, external }] of Object.entries(networks)) {
    if (external || !used.has(key)) continue;
    const path = `networks.${key}`;
    if (driver !== 'overlay' && driver !== 'bridge') {
      const message = `${path}.driver: "${driver}" is unsupported: networks of a stack span its nodes: only "overlay"`;
      addProblem('UNSUPPORTED', locate(`${path}.driver`), message);
    }
    if (ipam?.driver !== undefined && ipam.driver !== 'default') {
      const position = locate(`${path}.ipam.driver`);
      addProblem('UNSUPPORTED', position, `${path}.ipam.driver: "${ipam.driver}" is unsupported: only "default"`);
    }
    const configPath = `${path}.ipam.config`;
    const hasReportedProblem = ipam?.config?.some((_, index) => isRefused(`${configPath}[${index}].subnet`));
    const subnetProblem = findSubnetProblem((ipam?.config ?? []).map(({ subnet }) => subnet));
    if (subnetProblem !== undefined && !hasReportedProblem)
      addProblem('VALUE', locate(configPath), `${configPath}: ${subnetProblem}`);
    const servicesWithTaskDns = Object.keys(services).filter((name) =>
      services[name]?.dns?.some((ip) => isTaskAddress(ip, ipam)),
    );
    if (servicesWithTaskDns.length > 0)
      warn(
        locate(`services.${servicesWithTaskDns[0]}.dns`),
        createWarning(
          'dns_in_task_network',
          `"dns" of ${formatShortList(servicesWithTaskDns)} has an address of the network ${key}, where no task has a fixed address. Lookups of outside names may fail: remove "dns", or name a server outside the stack`,
        ),
      );
  }
}

/** Whether the address is in a subnet of the network, and so may be given to any task. */
function isTaskAddress(ip: string, ipam: NetworkConfig['ipam']): boolean {
  const address = parseIpAddress(ip);
  return (ipam?.config ?? []).some(({ subnet = '', gateway }) => {
    const block = parseBlock(subnet);
    return address && block && ip !== gateway && blockContains(block, address);
  });
}

/** Finds invalid subnets. Managers would report them only after they have created the stack's earlier networks. */
function findSubnetProblem(subnets: readonly (string | undefined)[]): string | undefined {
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

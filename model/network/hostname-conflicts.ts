/**
 * A short DNS name such as "db" should resolve within the caller's own stack first. This file finds container hostnames
 * that break this rule. A hostname can do so because an engine resolves the hostnames of its own containers before it
 * asks our name server. Nodes prevent that only in the ingress network. Pure.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { ServiceSpec } from '../../proto/types.js';
import { readStackLabel } from '../labels.js';
import { listClusterNetworks } from './needs.js';

export interface HostnameConflict {
  hostname: string;
  /** The services with that hostname, sorted. */
  services: string[];
  /** The services of other stacks that may reach those services when they mean a service of their own stack, sorted. */
  callers: string[];
}

/**
 * Returns the normalized hostname, or "" if it has a template other than the slot. Such hostnames differ from stack to
 * stack, or are not DNS names of tasks.
 */
function readHostname({ task_template }: ServiceSpec): string {
  const hostname = task_template.container_spec.hostname.toLowerCase().replace(/\s/g, '');
  return hostname.replaceAll('{{.task.slot}}', '').includes('{{') ? '' : hostname;
}

/**
 * Returns the hostnames that shadow a DNS name of another stack, so that the services of that stack may get the wrong
 * address. Services without a stack (stack "") have no such names. `getNetworkName` resolves a specification's
 * reference to a network.
 */
export function findHostnameConflicts(
  specs: readonly ServiceSpec[],
  getNetworkName: (target: string) => string,
): HostnameConflict[] {
  const hostnames = new Set(specs.map(readHostname).filter(Boolean));
  if (hostnames.size === 0) return [];
  const serviceEntries = specs.map((spec) => {
    const attached = listClusterNetworks(spec.task_template);
    const hostname = readHostname(spec);
    const perSlotNames = hostname.includes('{{') ? [hostname] : [];
    const networks = attached.map(({ target }) => getNetworkName(target));
    const names = attached.flatMap(({ target, aliases }) =>
      [spec.name, ...aliases, ...perSlotNames].map((name) => ({
        name: name.toLowerCase(),
        network: getNetworkName(target),
      })),
    );
    return {
      ...{ service: spec.name, stack: readStackLabel(spec.labels), hostname },
      networks,
      names: names.filter(({ name }) => hostnames.has(name)),
    };
  });
  const byHostname = Map.groupBy(serviceEntries, ({ hostname }) => hostname);
  const conflicts = new Map<string, { services: Set<string>; callers: Set<string> }>();
  for (const [stack, stackServices] of Map.groupBy(serviceEntries, (member) => member.stack)) {
    const names = stack === '' ? [] : stackServices.flatMap((member) => member.names);
    for (const { service, networks, hostname } of stackServices) {
      for (const name of new Set(
        names.filter(({ network }) => networks.includes(network)).map((entry) => entry.name),
      )) {
        // No conflict: a container has its own hostname in /etc/hosts, so it never asks the engine for that name.
        if (name === hostname && !name.includes('{{')) continue;
        for (const other of byHostname.get(name) ?? []) {
          if (other.stack === stack || !other.networks.some((network) => networks.includes(network))) continue;
          const conflict = conflicts.get(name) ?? { services: new Set<string>(), callers: new Set<string>() };
          conflict.services.add(other.service);
          conflict.callers.add(service);
          conflicts.set(name, conflict);
        }
      }
    }
  }
  return [...conflicts].map(([hostname, { services, callers }]) => ({
    hostname: hostname.replaceAll('{{.task.slot}}', '{{.Task.Slot}}'),
    services: [...services].sort(),
    callers: [...callers].sort(),
  }));
}

export const describeHostnameConflict = ({ hostname, services, callers }: HostnameConflict): string =>
  `the hostname "${hostname}" of ${formatShortList(services, 3)} can take the calls that ${formatShortList(callers, 3)} mean${callers.length > 1 ? '' : 's'} for a service of ${callers.length > 1 ? 'their' : 'its'} own stack, since the engine of a node resolves hostnames first. Remove or change that hostname`;

/**
 * Finds DNS names that are ambiguous for a service, for warnings. A short name such as "db" resolves within the
 * caller's own stack first. If that stack lacks the name and several other stacks have it, the result depends on
 * chance, or on the order of the caller's networks. The "full name" of a service includes its stack ("shop_db"), and is
 * never ambiguous. Only a caller that mentions the name counts, so that the use of full names ends the warning. Pure.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { ConfigReference } from '../../proto/gen/swarm/v1/ConfigReference.js';
import type { ServiceSpec } from '../../proto/types.js';
import { mentionsHost } from '../disruption/callers.js';
import { readStackLabel } from '../labels.js';
import { isWalReceiver } from '../volume/archive.js';
import { isStandby } from '../volume/standby.js';
import { describeHostnameConflict, findHostnameConflicts } from './hostname-conflicts.js';
import { listClusterNetworks } from './needs.js';
import { searchOwnStackFirst } from './short-names.js';

interface AmbiguousDnsName {
  name: string;
  /** The networks in which the callers resolve the name. This and the following lists are sorted names. */
  networks: string[];
  /** The services that have the name in these networks. */
  services: string[];
  /** The services that mention the name, although their own stack does not have it. */
  callers: string[];
}

/**
 * A DNS name (the service's own name or an alias) that a service has in a network. Services without a stack have the
 * stack "", and count as one stack here.
 */
interface ServiceDnsName {
  name: string;
  network: string;
  service: string;
  stack: string;
}

export interface NameConflictLookups {
  /** Resolves a specification's reference to a network. */
  getNetworkName: (target: string) => string;
  /** Returns "" for a config that cannot be read. */
  readConfig: (reference: ConfigReference) => string;
}

/**
 * Returns warnings about ambiguous names and hostname conflicts. With `onlyServices`, returns just the warnings that
 * involve one of these services.
 */
export function describeNameConflicts(
  specs: readonly ServiceSpec[],
  lookups: NameConflictLookups,
  onlyServices?: ReadonlySet<string>,
): string[] {
  const isRelevant = ({ services, callers }: Pick<AmbiguousDnsName, 'services' | 'callers'>): boolean =>
    !onlyServices || [...services, ...callers].some((name) => onlyServices.has(name));
  return [
    ...findHostnameConflicts(specs, lookups.getNetworkName).filter(isRelevant).map(describeHostnameConflict),
    ...describeAmbiguousNames(findAmbiguousNames(specs, lookups).filter(isRelevant)),
  ];
}

export function findAmbiguousNames(
  specs: readonly ServiceSpec[],
  { getNetworkName, readConfig }: NameConflictLookups,
): AmbiguousDnsName[] {
  // The helper services that the swarm creates for databases (WAL receivers and standbys) only use full names.
  const attachedServices = specs
    .filter(({ labels }) => !isWalReceiver(labels) && !isStandby(labels))
    .map(({ name: service, labels, task_template }) => ({
      service,
      container: task_template.container_spec,
      stack: readStackLabel(labels),
      attached: listClusterNetworks(task_template).map(({ target, aliases }) => ({
        network: getNetworkName(target),
        aliases,
      })),
    }));
  const dnsNames = attachedServices.flatMap(({ service, stack, attached }) =>
    attached.flatMap(({ network, aliases }) =>
      [service, ...aliases].map((name): ServiceDnsName => ({ name: name.toLowerCase(), network, service, stack })),
    ),
  );
  const namesInSeveralStacks = [...Map.groupBy(dnsNames, ({ name }) => name).values()].filter(spansStacks).flat();
  const byNetwork = new Map<string, Map<string, ServiceDnsName[]>>();
  for (const [network, all] of Map.groupBy(namesInSeveralStacks, (dnsName) => dnsName.network))
    byNetwork.set(
      network,
      Map.groupBy(all, ({ name }) => name),
    );
  const byStack = Map.groupBy(namesInSeveralStacks, ({ stack, network, name }) => `${stack} ${network} ${name}`);

  /**
   * Keyed by the name and the networks that have it. A value of undefined means that the name is not ambiguous there.
   */
  const ambiguousByKey = new Map<string, AmbiguousDnsName | undefined>();
  for (const { service, container, stack, attached } of attachedServices) {
    const networkNames = attached.map(({ network }) => network).sort();
    for (const name of new Set(networkNames.flatMap((network) => [...(byNetwork.get(network)?.keys() ?? [])]))) {
      /** The callback is called with the service's own stack first, and then with undefined, which means all stacks. */
      const lookup = searchOwnStackFirst(stack, (onlyStack) => {
        const networks = networkNames.filter((network) =>
          onlyStack === undefined ? byNetwork.get(network)?.has(name) : byStack.has(`${onlyStack} ${network} ${name}`),
        );
        return networks.length > 0 ? { isOwn: onlyStack !== undefined, networks } : undefined;
      });
      if (!lookup || lookup.isOwn) continue;
      const { networks } = lookup;
      const key = [name, ...networks].join(' ');
      if (!ambiguousByKey.has(key)) {
        const all = networks.flatMap((network) => byNetwork.get(network)?.get(name) ?? []);
        const services = sortUnique(all.map((dnsName) => dnsName.service));
        ambiguousByKey.set(key, spansStacks(all) ? { name, networks, services, callers: [] } : undefined);
      }
      const ambiguous = ambiguousByKey.get(key);
      if (!ambiguous || (stack === '' && ambiguous.services.includes(service))) continue;
      const texts = [...container.env, [...container.command, ...container.args].join(' ')];
      if (mentionsHost([...texts, ...container.configs.map(readConfig)].join('\n'), [name]))
        ambiguous.callers.push(service);
    }
  }
  return [...ambiguousByKey.values()].flatMap((entry) =>
    entry?.callers.length ? { ...entry, callers: entry.callers.sort() } : [],
  );
}

const spansStacks = (dnsNames: readonly ServiceDnsName[]): boolean =>
  dnsNames.some(({ stack }) => stack !== dnsNames[0]?.stack);
const sortUnique = (texts: readonly string[]): string[] => [...new Set(texts)].sort();

/** Returns one text for each network, or set of networks. */
function describeAmbiguousNames(all: readonly AmbiguousDnsName[]): string[] {
  return [...Map.groupBy(all, ({ networks }) => networks.join(', '))].map(([networks, group]) => {
    const networksText = `network${networks.includes(',') ? 's' : ''} ${networks}`;
    const names = sortUnique(group.map(({ name, services }) => `"${name}" (${formatShortList(services, 3)})`));
    const callers = formatShortList(sortUnique(group.flatMap((entry) => entry.callers)), 3);
    const subject = names.length > 1 ? `the names ${formatShortList(names, 3)} are` : `the name ${names.join()} is`;
    return `in ${networksText}, ${subject} ambiguous for ${callers}. Calls from there need full names`;
  });
}

/**
 * The lookup table of the DNS server that answers this node's containers. It finds which container (the "client") has
 * sent a query, that container's networks, and the addresses of a DNS name in those networks. A name is looked up in
 * the client's own stack first, and then in all stacks; a "scope" has the names of one stack, or of all. An endpoint is
 * a container's attachment to one network. It is `serving` if it gets new connections: it runs, is healthy, and is not
 * about to stop.
 *
 * The names of a network are computed at the first query from the network records (networks, services and endpoints)
 * that the managers have sent, and cached. A change of the records requires a new table.
 */
import { BlockList, isIPv6, SocketAddress } from 'node:net';
import type { NetworkEndpoint } from '../../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NodeNetwork } from '../../../proto/gen/swarm/v1/NodeNetwork.js';
import type { NetworkRecords } from '../../../model/network/facts.js';
import {
  findStack,
  mapServicesToStacks,
  mayBeTaskDnsName,
  searchOwnStackFirst,
  selectStack,
} from '../../../model/network/short-names.js';
import { fitsMessage } from './message.js';
import { NameScope, type PendingNameChanges } from './scope.js';

export interface DnsClient {
  /** The id of the task, or of a standalone container (`docker run`). */
  id: string;
  /** "" if the client belongs to no stack. */
  stack: string;
  /** First the network whose gateway received the query, then the others, sorted by name. */
  networks: readonly NodeNetwork[];
  /** A standalone container may also be in networks that only its engine knows. */
  isStandalone: boolean;
  /**
   * Set if the task's service was removed. The records then no longer show which short names ("db" for "shop_db") its
   * stack had.
   */
  isRemoved?: boolean;
}

export class DnsNameTable {
  readonly #records: NetworkRecords;
  readonly #nodeId: string;
  readonly #subnets = new Map<string, BlockList>();
  /**
   * The changes of the records that are not yet applied to the kernel. Their new (`isArriving`) addresses are left out
   * of answers until packets can reach them.
   */
  readonly #pendingChanges: PendingNameChanges | undefined;
  /** By stack. The key undefined stands for the names of all stacks. */
  readonly #scopes = new Map<string | undefined, NameScope>();
  #stacks: ReadonlyMap<string, string> | undefined;
  #endpointIndex: EndpointIndex | undefined;
  #virtualIps: ReadonlySet<string> | undefined;

  constructor(records: NetworkRecords, nodeId: string, changes?: PendingNameChanges) {
    this.#records = records;
    this.#nodeId = nodeId;
    this.#pendingChanges = changes;
  }

  /**
   * Finds the container that sent a query from `address`. Returns undefined if no container of this node has the
   * address.
   */
  findClient(address: string, gateway: string): DnsClient | undefined {
    const { byAddress, byOwner } = this.#getEndpointIndex();
    const localEndpoint = byAddress.get(normalizeAddress(address))?.find(({ node_id }) => node_id === this.#nodeId);
    if (!localEndpoint) return this.#findUnrecordedClient(address);
    const id = getTaskOrContainerId(localEndpoint);
    const ids = new Set((byOwner.get(id) ?? []).map(({ network_id }) => network_id));
    const networks = [...ids].flatMap((networkId) => this.#records.networks.get(networkId) ?? []);
    const hasGateway = ({ ipam }: NodeNetwork): boolean => ipam.some((config) => config.gateway === gateway);
    networks.sort((a, b) => Number(hasGateway(b)) - Number(hasGateway(a)) || (a.name < b.name ? -1 : 1));
    const stacks = this.#getStacksByService();
    // A service without a record has been removed. The exception is a one-off task (`swarm run`), which never has a
    // service record, and whose service id is its task id.
    const isRemoved =
      localEndpoint.stack !== '' &&
      localEndpoint.service_id !== localEndpoint.task_id &&
      !stacks.has(localEndpoint.service_id);
    return {
      id,
      stack: findStack(localEndpoint, stacks),
      networks,
      isStandalone: localEndpoint.task_id === '',
      ...(isRemoved && { isRemoved }),
    };
  }

  /**
   * Finds a standalone container that has just started, and has no record yet. Its address is in a network's `range`,
   * from which this node's engine assigns addresses.
   */
  #findUnrecordedClient(address: string): DnsClient | undefined {
    const network = this.#records.networks.values().find(({ range }) => isInRange(address, range));
    return network && { id: address, stack: '', networks: [network], isStandalone: true };
  }

  /**
   * Returns the addresses of a name. As with Docker, the network's name may follow it: "web.backend". All addresses are
   * from the first network that has any, so that both IP families lead to the same service. The result is empty if the
   * name exists but no task serves, and undefined if these networks do not have the name.
   */
  findAddresses(
    client: Pick<DnsClient, 'stack' | 'networks' | 'isRemoved'>,
    name: string,
  ): readonly string[] | undefined {
    const { stack, networks, isRemoved } = client;
    return searchOwnStackFirst(stack, (onlyStack) => {
      const scope = this.#getScope(onlyStack);
      let emptyResult: readonly string[] | undefined;
      for (const [unqualified, candidateNetworks] of listNameInterpretations(name, networks)) {
        for (const { id } of candidateNetworks) {
          const addresses = scope.lookUp(id, unqualified);
          if (addresses === undefined || addresses.length === 0) emptyResult ??= addresses;
          else if (onlyStack !== undefined) return addresses;
          else if (isRemoved && this.#isShortName(id, unqualified)) return [];
          else return this.#isOtherStacksTaskName(stack, candidateNetworks, unqualified, addresses) ? [] : addresses;
        }
      }
      return emptyResult;
    });
  }

  /**
   * Whether the name is the short name ("db" for "shop_db") of a service in some stack. While the tasks of a removed
   * stack stop, they may reconnect to "db". They must not then reach the "db" of another stack, such as production.
   */
  #isShortName(networkId: string, name: string): boolean {
    const base = name.replace(/^(?:[^.]+\.)?tasks\./, '');
    return this.#records.services
      .values()
      .some(
        ({ network_id, stack, aliases }) =>
          network_id === networkId && stack !== '' && aliases.some((alias) => alias.toLowerCase() === base),
      );
  }

  /**
   * Whether the name resolves to a task of another stack, although it is also the DNS name of a task of this stack that
   * is not running yet. This concerns the per-task names that outlast task replacements (`lasting_names`), such as
   * "es02". Without this check, a clustered database that starts would join the database of another stack.
   */
  #isOtherStacksTaskName(
    stack: string,
    networks: readonly NodeNetwork[],
    name: string,
    [address = '']: readonly string[],
  ): boolean {
    if (stack === '') return false;
    const endpoints =
      this.#getEndpointIndex().byAddress.get(address) ??
      this.#getEndpointIndex().byAddress.get(normalizeAddress(address)) ??
      [];
    if (!endpoints.some(({ lasting_names }) => lasting_names.some((taskDnsName) => taskDnsName.toLowerCase() === name)))
      return false;
    return [...this.#getScope(stack).records.services.values()].some(
      (service) => networks.some(({ id }) => id === service.network_id) && mayBeTaskDnsName(service, name),
    );
  }

  /**
   * Returns the client's own addresses if it looks up the name of its own service, in two cases. (1) It is not serving
   * yet, and its health check calls the service by name (`checked_by_name`), which would otherwise find no task, or test
   * another task. (2) No other task of the service is serving. A program can then listen at its service's name, as under
   * Compose. In all other cases returns undefined, so that the name resolves to the serving tasks, which a new task may
   * want to join.
   */
  findOwnAddresses({ id, stack, networks }: DnsClient, name: string): readonly string[] | undefined {
    // If the client's service has the name, then the client's stack has it too.
    const scope = this.#getScope(stack === '' ? undefined : stack);
    for (const [unqualified, candidateNetworks] of listNameInterpretations(name, networks)) {
      for (const network of candidateNetworks) {
        const clientEndpoint = this.#records.endpoints.get(`${id}/${network.id}`);
        const service = clientEndpoint && this.#records.services.get(`${clientEndpoint.service_id}/${network.id}`);
        const hasName =
          service && [service.name, ...service.aliases].some((alias) => alias.toLowerCase() === unqualified);
        if (!clientEndpoint || !hasName) {
          if (scope.lookUp(network.id, unqualified)?.length) return undefined; // another service has the name first
          continue;
        }
        const { addresses, serving } = clientEndpoint;
        const backends = scope.lookUp(network.id, `tasks.${unqualified}`) ?? [];
        const isAlone = !backends.some((address) => !addresses.includes(address) && this.#isServing(address));
        return isAlone || (service.checked_by_name && !serving) ? addresses : undefined;
      }
    }
    return undefined;
  }

  /**
   * Returns the names of the containers with an address. The result is empty if the address is in these networks but
   * has no name, and undefined if it is not in these networks.
   */
  findNamesByAddress(networks: readonly NodeNetwork[], address: string): readonly string[] | undefined {
    const endpoints = this.#getEndpointIndex().byAddress.get(address) ?? [];
    const names = networks.flatMap((network) =>
      endpoints
        .filter(({ network_id }) => network_id === network.id && !network.ingress)
        .map(({ name }) => `${name}.${network.name}`),
    );
    if (names.length > 0) return names.filter(fitsMessage);
    const family = isIPv6(address) ? 'ipv6' : 'ipv4';
    return networks.some((network) => this.#getSubnets(network).check(address, family)) ? [] : undefined;
  }

  #getScope(stack: string | undefined): NameScope {
    let scope = this.#scopes.get(stack);
    if (!scope) {
      const [records, changes] = [this.#records, this.#pendingChanges];
      const isAssigned = (address: string): boolean => this.#isAssigned(address);
      if (stack === undefined) scope = new NameScope(records, isAssigned, changes);
      else {
        const stackChanges = changes && {
          isArriving: changes.isArriving.bind(changes),
          before: () => selectStack(changes.before(), stack),
        };
        scope = new NameScope(selectStack(records, stack, this.#getStacksByService()), isAssigned, stackChanges);
      }
      this.#scopes.set(stack, scope);
    }
    return scope;
  }
  #getStacksByService(): ReadonlyMap<string, string> {
    return (this.#stacks ??= mapServicesToStacks(this.#records));
  }
  #isServing(address: string): boolean {
    return (this.#getEndpointIndex().byAddress.get(normalizeAddress(address)) ?? []).some(({ serving }) => serving);
  }
  #isAssigned(address: string): boolean {
    this.#virtualIps ??= new Set([...this.#records.services.values()].map(({ virtual_ip }) => virtual_ip));
    return this.#virtualIps.has(address) || this.#getEndpointIndex().byAddress.has(normalizeAddress(address));
  }
  #getSubnets({ id, ipam }: NodeNetwork): BlockList {
    let subnets = this.#subnets.get(id);
    if (!subnets) {
      subnets = new BlockList();
      for (const { subnet } of ipam) {
        const [address = '', bits] = subnet.split('/');
        subnets.addSubnet(address, Number(bits), isIPv6(address) ? 'ipv6' : 'ipv4');
      }
      this.#subnets.set(id, subnets);
    }
    return subnets;
  }
  #getEndpointIndex(): EndpointIndex {
    this.#endpointIndex ??= buildEndpointIndex(this.#records.endpoints.values(), this.#nodeId);
    return this.#endpointIndex;
  }
}

function isInRange(address: string, range: string): boolean {
  const [first = '', bits] = range.split('/');
  if (range === '' || isIPv6(address)) return false;
  const block = new BlockList();
  block.addSubnet(first, Number(bits), 'ipv4');
  return block.check(address, 'ipv4');
}

/** Returns the address in a name under in-addr.arpa or ip6.arpa, or undefined if the name contains none. */
export function parseReverseName(name: string): string | undefined {
  const [, ipv4] = /^((?:\d{1,3}\.){4})in-addr\.arpa$/.exec(name) ?? [];
  if (ipv4 !== undefined) {
    const parts = ipv4.split('.').slice(0, 4).map(Number).reverse();
    return parts.every((part) => part <= 255) ? parts.join('.') : undefined;
  }
  const [, ipv6] = /^((?:[0-9a-f]\.){32})ip6\.arpa$/.exec(name) ?? [];
  if (ipv6 === undefined) return undefined;
  const digits = ipv6.replaceAll('.', '').split('').reverse().join('');
  return normalizeAddress((digits.match(/.{4}/g) ?? []).join(':'));
}

interface EndpointIndex {
  byAddress: ReadonlyMap<string, readonly NetworkEndpoint[]>;
  /** Endpoints of this node only, by task or container. */
  byOwner: ReadonlyMap<string, readonly NetworkEndpoint[]>;
}

function buildEndpointIndex(endpoints: Iterable<NetworkEndpoint>, nodeId: string): EndpointIndex {
  const byAddress = new Map<string, NetworkEndpoint[]>();
  const byOwner = new Map<string, NetworkEndpoint[]>();
  for (const endpoint of endpoints) {
    for (const address of endpoint.addresses) byAddress.getOrInsert(normalizeAddress(address), []).push(endpoint);
    if (endpoint.node_id === nodeId) byOwner.getOrInsert(getTaskOrContainerId(endpoint), []).push(endpoint);
  }
  return { byAddress, byOwner };
}

/** The key is "<task or container>/<network>". */
const getTaskOrContainerId = ({ key }: NetworkEndpoint): string => key.slice(0, key.lastIndexOf('/'));

/** The same IPv6 address has several notations. */
const normalizeAddress = (address: string): string =>
  isIPv6(address) ? new SocketAddress({ address, family: 'ipv6' }).address : address;

/**
 * Yields all ways to interpret a name: first as a whole, in all networks; then split at each dot, in the network whose
 * name is the second part. Both parts may contain dots.
 */
function* listNameInterpretations(
  name: string,
  networks: readonly NodeNetwork[],
): Generator<[string, readonly NodeNetwork[]]> {
  yield [name, networks];
  for (let dot = name.lastIndexOf('.'); dot > 0; dot = name.lastIndexOf('.', dot - 1)) {
    const candidateNetworks = networks.filter((network) => network.name.toLowerCase() === name.slice(dot + 1));
    if (candidateNetworks.length > 0) yield [name.slice(0, dot), candidateNetworks];
  }
}

/**
 * Decides which UDP flows in the kernel's connection tracking are stale: they lead somewhere else than a new flow
 * would. A steady sender keeps its flow alive for ever, so it would never notice a change. Pure.
 *
 * `records` has the networks, services, published ports and endpoints (containers in networks) that the managers have
 * sent. An endpoint is `serving` if it gets new connections. `records.mesh` has the ingress networks, without which no
 * port is published.
 */
import { stripPrefixLength, blockContains, parseIpAddress, parseSubnet, type IpBlock } from '../../lib/ip.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import type { HostDevice } from './readback.js';
import type { DirtyRecords, NetworkRecordIndex } from './records.js';

/** A connection that the kernel tracks. */
export interface ConntrackFlow {
  source: string;
  destination: string;
  sourcePort: string;
  destinationPort: string;
  /** The address and port that reply. They differ from the destination if a rule has translated it. */
  responder: string;
  responderPort: string;
  /**
   * Whether the connection has ended. A client that connects again from the same port starts a new connection (kernel,
   * nf_conntrack_proto_tcp).
   */
  isOver: boolean;
}

/** Where the rules send a new flow. */
interface FlowTarget {
  backends: readonly string[];
  port: string;
}

/**
 * Collects the changes that can make flows stale. Flows that no change concerns are never stale, because they may
 * belong to other programs.
 */
export class StaleFlowDetector {
  readonly #records: NetworkRecordIndex;
  /** Addresses that have stopped serving their service. */
  readonly #withdrawnAddresses = new Set<string>();
  readonly #virtualIps = new Set<string>();
  /** Numbers of published ports. */
  readonly #ports = new Set<string>();

  constructor(records: NetworkRecordIndex) {
    this.#records = records;
  }

  get isEmpty(): boolean {
    return this.#withdrawnAddresses.size + this.#virtualIps.size + this.#ports.size === 0;
  }
  get mayBeIpv6(): boolean {
    return this.#ports.size > 0 || [...this.#withdrawnAddresses].some(isIpv6);
  }

  /**
   * Takes the changed records, with their previous versions. `redirected` has the services with tasks on a node that
   * has become unreachable, or reachable again.
   */
  recordChanges({ endpoints, services, ports, redirected }: DirtyRecords): void {
    for (const { before, after } of endpoints.values()) {
      const stillServing = after?.serving || after?.starting ? after.addresses : [];
      for (const address of before?.serving || before?.starting ? before.addresses : [])
        if (!stillServing.includes(address)) this.#withdrawnAddresses.add(address);
    }
    for (const [key, before] of services) {
      if (before?.virtual_ip && before.virtual_ip !== this.#records.services.get(key)?.virtual_ip)
        this.#virtualIps.add(before.virtual_ip);
    }
    for (const key of redirected) {
      const address = this.#records.services.get(key)?.virtual_ip;
      if (address) this.#virtualIps.add(address);
    }
    this.#addPorts(ports);
  }
  /** Makes the flows to all virtual IPs and published ports candidates for the staleness check. */
  markAllSuspect(): void {
    for (const { virtual_ip } of this.#records.services.values())
      if (virtual_ip !== '') this.#virtualIps.add(virtual_ip);
    this.#addPorts(this.#records.ports.values());
  }
  #addPorts(ports: Iterable<PublishedPort>): void {
    for (const { protocol, published_port } of ports) if (protocol === 'udp') this.#ports.add(String(published_port));
  }

  /** Returns a function that tells whether a flow is stale. `devices` are this host's network devices. */
  createStaleCheck(devices: readonly HostDevice[]): (flow: ConntrackFlow) => boolean {
    const rules = new NatRuleModel(this.#records, devices);
    return ({ destination, destinationPort, responder, responderPort }) => {
      const isWithdrawn = this.#withdrawnAddresses.has(responder);
      if (!isWithdrawn && !this.#virtualIps.has(destination) && !this.#ports.has(destinationPort)) return false;
      const target = rules.findTarget(destination, destinationPort);
      if (target) return !target.backends.includes(responder) || target.port !== responderPort;
      if (isWithdrawn) return true;
      // The flow was translated for a virtual address or a port that no longer exists.
      const wasOurs = this.#virtualIps.has(destination) || rules.publishesPortsAt(destination);
      return wasOurs && rules.isInOverlayNetwork(responder);
    };
  }
}

/** Models where our nftables rules (host/network/table.ts) send a new UDP flow. */
class NatRuleModel {
  readonly #records: NetworkRecordIndex;
  /** The keys of services, by their virtual IPs. */
  readonly #services: ReadonlyMap<string, string>;
  readonly #ports: readonly PublishedPort[];
  readonly #localAddresses: ReadonlySet<string>;
  readonly #subnets: readonly IpBlock[];

  constructor(records: NetworkRecordIndex, devices: readonly HostDevice[]) {
    this.#records = records;
    this.#services = new Map([...records.services.values()].map(({ virtual_ip, key }) => [virtual_ip, key]));
    this.#ports = [...records.ports.values()].filter(({ protocol }) => protocol === 'udp');
    this.#localAddresses = new Set(devices.flatMap(({ addresses }) => addresses.map(stripPrefixLength)));
    this.#subnets = [...records.networks.values()].flatMap(({ ipam }) =>
      ipam.flatMap(({ subnet }) => parseSubnet(subnet) ?? []),
    );
  }

  /** Returns undefined if the destination is neither a virtual IP nor a published port. */
  findTarget(address: string, port: string): FlowTarget | undefined {
    const records = this.#records;
    const service = this.#services.get(address);
    if (service !== undefined) return { backends: records.listBackends(service), port };
    if (records.mesh.length === 0 || !this.publishesPortsAt(address)) return undefined;
    /** The host address "" stands for a port that is published at all addresses. */
    const findPortAtHostIp = (host: string): PublishedPort | undefined =>
      this.#ports.find(({ published_port, host_ip }) => String(published_port) === port && host_ip === host);
    const published = findPortAtHostIp(address) ?? findPortAtHostIp('');
    if (!published) return undefined;
    return {
      backends: records.listPortBackends(published.service_id, isIpv6(address) ? 6 : 4),
      port: String(published.target_port),
    };
  }
  /** Whether ports are published at this address. */
  publishesPortsAt(address: string): boolean {
    return (this.#localAddresses.has(address) || address.startsWith('127.')) && !this.isInOverlayNetwork(address);
  }
  isInOverlayNetwork(address: string): boolean {
    const parsed = parseIpAddress(address);
    return parsed !== undefined && this.#subnets.some((subnet) => blockContains(subnet, parsed));
  }
}

const isIpv6 = (address: string): boolean => address.includes(':');

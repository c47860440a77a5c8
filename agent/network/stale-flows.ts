/**
 * Decides which UDP flows in the kernel's connection tracking are stale: they lead somewhere else than a new flow
 * would. A steady sender keeps its flow alive for ever, so it would never notice a change. Pure.
 */
import { addressPart, contains, parseAddress, subnetOf, type Block } from '../../lib/ip.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import type { Device } from './readback.js';
import type { Dirty, Records } from './records.js';

/** A connection that the kernel tracks. */
export interface Flow {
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
interface Target {
  backends: readonly string[];
  port: string;
}

/**
 * Collects the changes that can make flows stale. Flows that no change concerns are never stale, because they may
 * belong to other programs.
 */
export class Suspects {
  readonly #records: Records;
  /** Addresses that have stopped serving their service. */
  readonly #responders = new Set<string>();
  readonly #virtualIps = new Set<string>();
  /** Numbers of published ports. */
  readonly #ports = new Set<string>();

  constructor(records: Records) {
    this.#records = records;
  }

  get isEmpty(): boolean {
    return this.#responders.size + this.#virtualIps.size + this.#ports.size === 0;
  }
  get mayBeIpv6(): boolean {
    return this.#ports.size > 0 || [...this.#responders].some(isIpv6);
  }

  note({ endpoints, services, ports, redirected }: Dirty): void {
    for (const { before, after } of endpoints.values()) {
      const kept = after?.serving ? after.addresses : [];
      for (const address of before?.serving ? before.addresses : [])
        if (!kept.includes(address)) this.#responders.add(address);
    }
    for (const [key, before] of services) {
      if (before?.virtual_ip && before.virtual_ip !== this.#records.services.get(key)?.virtual_ip)
        this.#virtualIps.add(before.virtual_ip);
    }
    for (const key of redirected) {
      const address = this.#records.services.get(key)?.virtual_ip;
      if (address) this.#virtualIps.add(address);
    }
    this.#notePorts(ports);
  }
  /** Makes the flows to all virtual IPs and published ports candidates for deletion. */
  noteAll(): void {
    for (const { virtual_ip } of this.#records.services.values())
      if (virtual_ip !== '') this.#virtualIps.add(virtual_ip);
    this.#notePorts(this.#records.ports.values());
  }
  #notePorts(ports: Iterable<PublishedPort>): void {
    for (const { protocol, published_port } of ports) if (protocol === 'udp') this.#ports.add(String(published_port));
  }

  /** Returns a function that tells whether a flow is stale. `devices` are this host's network devices. */
  judge(devices: readonly Device[]): (flow: Flow) => boolean {
    const rules = new Rules(this.#records, devices);
    return ({ destination, destinationPort, responder, responderPort }) => {
      const isWithdrawn = this.#responders.has(responder);
      if (!isWithdrawn && !this.#virtualIps.has(destination) && !this.#ports.has(destinationPort)) return false;
      const target = rules.targetOf(destination, destinationPort);
      if (target) return !target.backends.includes(responder) || target.port !== responderPort;
      if (isWithdrawn) return true;
      // The flow was translated for a virtual address or a port that no longer exists.
      const wasOurs = this.#virtualIps.has(destination) || rules.hasPorts(destination);
      return wasOurs && rules.isInNetworks(responder);
    };
  }
}

/** Models what our nftables chains `pre` and `published` (host/network/table.ts) do with a new UDP flow. */
class Rules {
  readonly #records: Records;
  /** The keys of services, by their virtual IPs. */
  readonly #services: ReadonlyMap<string, string>;
  readonly #ports: readonly PublishedPort[];
  readonly #local: ReadonlySet<string>;
  readonly #subnets: readonly Block[];

  constructor(records: Records, devices: readonly Device[]) {
    this.#records = records;
    this.#services = new Map([...records.services.values()].map(({ virtual_ip, key }) => [virtual_ip, key]));
    this.#ports = [...records.ports.values()].filter(({ protocol }) => protocol === 'udp');
    this.#local = new Set(devices.flatMap(({ addresses }) => addresses.map(addressPart)));
    this.#subnets = [...records.networks.values()].flatMap(({ ipam }) =>
      ipam.flatMap(({ subnet }) => subnetOf(subnet) ?? []),
    );
  }

  /** Returns undefined if the destination is neither a virtual IP nor a published port. */
  targetOf(address: string, port: string): Target | undefined {
    const records = this.#records;
    const service = this.#services.get(address);
    if (service !== undefined) return { backends: records.backends(service), port };
    if (records.mesh.length === 0 || !this.hasPorts(address)) return undefined;
    const at = (host: string): PublishedPort | undefined =>
      this.#ports.find(({ published_port, host_ip }) => String(published_port) === port && host_ip === host);
    const published = at(address) ?? at('');
    if (!published) return undefined;
    return {
      backends: records.portBackends(published.service_id, isIpv6(address) ? 6 : 4),
      port: String(published.target_port),
    };
  }
  /** Whether ports are published at this address. */
  hasPorts(address: string): boolean {
    return (this.#local.has(address) || address.startsWith('127.')) && !this.isInNetworks(address);
  }
  isInNetworks(address: string): boolean {
    const parsed = parseAddress(address);
    return parsed !== undefined && this.#subnets.some((subnet) => contains(subnet, parsed));
  }
}

const isIpv6 = (address: string): boolean => address.includes(':');

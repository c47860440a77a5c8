/** The types of the data that the web UI's server sends to the browser for the views of networks. */
import type { NetworkMember } from '../../proto/gen/swarm/v1/NetworkMember.js';
import type { CallSignature, EmptyRequest } from './messages.js';

export type NetworkFlag = 'ingress' | 'encrypted' | 'internal' | 'attachable';

export interface NetworkSummary {
  id: string;
  name: string;
  /** "" if the network belongs to no stack. */
  stack: string;
  driver: string;
  subnets: string[];
  flags: NetworkFlag[];
  /** The number of services that use the network. */
  services: number;
  /** Why no subnet could be allocated. "" if there is no error. */
  error: string;
  /** Whether the network will be deleted once its last task has terminated. */
  isLeaving: boolean;
}

/** Counts the addresses of the IPv4 subnet. */
export interface AddressCounts {
  used: number;
  total: number;
}

/** A task, service or other object that holds addresses in a network. */
export interface NetworkAddressHolder {
  kind: NetworkMember['kind'];
  id: string;
  name: string;
  /** The name of the holder's node. "" if it has none. */
  node: string;
  addresses: string[];
}

export interface NetworkDetail extends NetworkSummary, AddressCounts {
  createdAt: string;
  gateways: string[];
  /** The VXLAN network identifier. 0 if none is assigned yet. */
  vni: number;
  /**
   * The services in the network. `address` is the virtual IP, or "" if the service's name resolves directly to its
   * tasks.
   */
  users: { service: string; address: string; aliases: string[] }[];
  /** Everything that holds an address, sorted by address. */
  holders: NetworkAddressHolder[];
}

export interface NetworkCalls {
  networks: CallSignature<EmptyRequest, NetworkSummary[]>;
  /** More expensive for the manager than `networks`, so it is refreshed less often. */
  'networks.addresses': CallSignature<EmptyRequest, (AddressCounts & { id: string })[]>;
  network: CallSignature<{ name: string }, NetworkDetail>;
}

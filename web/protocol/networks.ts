/** The networks of the cluster. */
import type { NetworkMember } from '../../proto/gen/swarm/v1/NetworkMember.js';
import type { Call, Nothing } from './messages.js';

export type NetworkFlag = 'ingress' | 'encrypted' | 'internal' | 'attachable';

export interface NetworkSummary {
  id: string;
  name: string;
  /** "": none. */
  stack: string;
  driver: string;
  subnets: string[];
  flags: NetworkFlag[];
  /** How many services are in it. */
  services: number;
  /** Why it has no subnet. */
  error: string;
  /** It goes when its last task has ended. */
  isLeaving: boolean;
}

/** Of the IPv4 subnet. */
export interface Addresses {
  used: number;
  total: number;
}

export interface Holder {
  kind: NetworkMember['kind'];
  id: string;
  name: string;
  /** The name of its node. "": it has none. */
  node: string;
  addresses: string[];
}

export interface NetworkDetail extends NetworkSummary, Addresses {
  createdAt: string;
  gateways: string[];
  /** The VXLAN network identifier. 0: none yet. */
  vni: number;
  /** `address`: the virtual one. "": the name resolves to the tasks. */
  users: { service: string; address: string; aliases: string[] }[];
  /** All that have an address, in the order of the addresses. */
  holders: Holder[];
}

export interface NetworkCalls {
  networks: Call<Nothing, NetworkSummary[]>;
  /** It costs the manager more than the list does, and is renewed less often. */
  'networks.addresses': Call<Nothing, (Addresses & { id: string })[]>;
  network: Call<{ name: string }, NetworkDetail>;
}

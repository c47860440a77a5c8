/**
 * Decides who queries the name servers in a task's specification (`--dns`): this node's DNS server, which listens on
 * the gateway address of each network ("our gateway"), or the Docker engine's embedded resolver.
 *
 * The node cannot reach servers in the task's networks or in its container. The engine's resolver can, because it sends
 * from within the container. So the container lists those servers after our gateway, and the engine's resolver moves on
 * to them when the node's DNS server answers SERVFAIL.
 */
import { containsAddress } from '../../../lib/ip.js';
import type { NodeNetwork } from '../../../proto/gen/swarm/v1/NodeNetwork.js';

const ENGINE_RESOLVER = '127.0.0.11';
/** This address stands for the host's resolver, because containers do not run systemd-resolved. */
const SYSTEMD_RESOLVED = '127.0.0.53';

export interface SplitUpstreams {
  /** Our DNS server queries these first. */
  byNode: readonly string[];
  /** The engine's resolver queries these afterwards. */
  byEngine: readonly string[];
}

/**
 * Splits the servers at the first one that only the container can reach, which preserves their order. Omits servers
 * that would send the query back to us. Pure.
 */
export function splitUpstreams(specified: readonly string[], networks: readonly NodeNetwork[]): SplitUpstreams {
  const ipam = networks.flatMap((network) => network.ipam);
  const servers = specified.filter(
    (address) => address !== ENGINE_RESOLVER && !ipam.some(({ gateway }) => gateway === address),
  );
  const firstContainerOnly = servers.findIndex(
    (address) => isInContainer(address) || ipam.some(({ subnet }) => containsAddress(subnet, address)),
  );
  if (firstContainerOnly < 0) return { byNode: servers, byEngine: [] };
  return { byNode: servers.slice(0, firstContainerOnly), byEngine: servers.slice(firstContainerOnly) };
}

const isInContainer = (address: string): boolean =>
  address !== SYSTEMD_RESOLVED && ['127.0.0.0/8', '::1/128'].some((subnet) => containsAddress(subnet, address));

export interface TaskNameServers {
  /** Returns the name servers in a task's specification. Empty for unknown tasks. */
  specified(taskId: string): readonly string[];
  /** Returns the name servers with which the task's container was created. */
  ofContainer(taskId: string): Promise<readonly string[]>;
}

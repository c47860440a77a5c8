import { parseAddr, parseListenAddr, type HostPort } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { isLoopback } from '../network/reach.js';

/**
 * Returns the addresses at which managers serve the Docker API (`docker_api`) or the web UI (`page`). A node's
 * description has them as "address:port", or "" if it serves none. The node `localNodeId` comes first, and loopback
 * addresses of all other nodes are left out, since the caller could not reach them.
 */
export function listServedAddresses(
  nodes: Iterable<Node>,
  endpointKind: 'docker_api' | 'page',
  localNodeId?: string,
): HostPort[] {
  const localFirst = [...nodes].sort((a, b) => Number(b.id === localNodeId) - Number(a.id === localNodeId));
  return localFirst.flatMap(({ id, status, manager_status: manager, description }) => {
    if (!manager || !description?.[endpointKind] || status.state !== 'ready') return [];
    const { host, port } = parseListenAddr(description[endpointKind], endpointKind, 443);
    if (isLoopback(host) && id !== localNodeId) return [];
    return [{ host: isWildcardHost(host) ? parseAddr(manager.addr).host : host, port }];
  });
}

export const isWildcardHost = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host);

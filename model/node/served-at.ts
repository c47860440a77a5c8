import { parseAddr, parseListenAddr, type HostPort } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { isLoopback } from '../network/reach.js';

/**
 * Returns the addresses at which managers serve the Docker API or the web UI (`page`). The node `localNodeId` comes
 * first, and only its address may be a loopback address.
 */
export function servedAt(nodes: Iterable<Node>, what: 'docker_api' | 'page', here?: string): HostPort[] {
  const hereFirst = [...nodes].sort((a, b) => Number(b.id === here) - Number(a.id === here));
  return hereFirst.flatMap(({ id, status, manager_status: manager, description }) => {
    if (!manager || !description?.[what] || status.state !== 'ready') return [];
    const { host, port } = parseListenAddr(description[what], what, 443);
    if (isLoopback(host) && id !== here) return [];
    return [{ host: isEveryAddress(host) ? parseAddr(manager.addr).host : host, port }];
  });
}

export const isEveryAddress = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host);

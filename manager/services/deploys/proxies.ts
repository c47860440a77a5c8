/**
 * Queries the nodes' reverse proxies for their latest request and error counts, so that a healthy deploy need not wait
 * for the nodes' next periodic reports.
 */
import { limits } from '../../../lib/limits.js';
import { runsProxy } from '../../../model/route/settings.js';
import { addTallies, NO_REQUESTS, type RequestTally } from '../../../model/usage/requests.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/types.js';

/** The counts of the last 10 to 20 seconds, summed over all nodes, by service id. */
export type LatestRequestCounts = ReadonlyMap<string, RequestTally>;

/** Rejects if a node does not respond. Returns undefined if there are too many nodes to query. */
export type QueryProxies = (serviceIds: string[], signal: AbortSignal) => Promise<LatestRequestCounts | undefined>;

/** The node call 'route-answers' returns a proxy's counts, in the order of `serviceIds`. */
export function createProxyQuery(view: StoreView, callNode: CallNode): QueryProxies {
  return async (serviceIds, signal) => {
    const nodes = [...view.nodes.values()].filter((node) => runsProxy(node) && node.status.state !== 'down');
    if (nodes.length > limits.proxies_asked_max) return undefined;
    const responses = await Promise.all(
      nodes.map(({ id }) => callNode(id, 'route-answers', { serviceIds }, { signal })),
    );
    const sumAt = (index: number): RequestTally =>
      responses.map(({ counts }) => ({ ...NO_REQUESTS, ...counts[index] })).reduce(addTallies, NO_REQUESTS);
    return new Map(serviceIds.map((id, index) => [id, sumAt(index)]));
  };
}

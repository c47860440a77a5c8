/** Asks the proxies for their latest answers, so that a good deploy need not wait for their next samples. */
import { limits } from '../../../lib/limits.js';
import { runsProxy } from '../../../model/route/settings.js';
import { addTallies, NO_REQUESTS, type Tally } from '../../../model/usage/requests.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/types.js';

/** The requests of the last 10 to 20 seconds on all nodes, by the service's id. */
export type LatestAnswers = ReadonlyMap<string, Tally>;

/** Rejects if a node does not answer. Undefined: there are too many to ask. */
export type AskProxies = (serviceIds: string[], signal: AbortSignal) => Promise<LatestAnswers | undefined>;

export function askProxies(view: StoreView, callNode: CallNode): AskProxies {
  return async (serviceIds, signal) => {
    const nodes = [...view.nodes.values()].filter((node) => runsProxy(node) && node.status.state !== 'down');
    if (nodes.length > limits.proxies_asked_max) return undefined;
    const answers = await Promise.all(nodes.map(({ id }) => callNode(id, 'route-answers', { serviceIds }, { signal })));
    const sumAt = (at: number): Tally =>
      answers.map(({ counts }) => ({ ...NO_REQUESTS, ...counts[at] })).reduce(addTallies, NO_REQUESTS);
    return new Map(serviceIds.map((id, at) => [id, sumAt(at)]));
  };
}

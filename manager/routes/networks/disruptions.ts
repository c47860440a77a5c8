/**
 * Counts the HTTP requests to these services that were disrupted, by asking the reverse proxy of each node for its
 * counters (the call `route-answers`).
 * - `held`: requests that had to wait for a task, and were then answered.
 * - `lost`: requests that were answered with 502, 503 or 504.
 * - `cut`: requests that ran out of time at a task that had to stop.
 * - `waiting`: requests that wait for a task now.
 */
import { runsProxy } from '../../../model/route/settings.js';
import type { CountDisruptionsRequest } from '../../../proto/gen/swarm/v1/CountDisruptionsRequest.js';
import type { CountDisruptionsResponse } from '../../../proto/gen/swarm/v1/CountDisruptionsResponse.js';
import { pollNodes, type NodePollOptions } from '../../data/volumes/poll-nodes.js';

export async function countDisruptions(
  options: NodePollOptions,
  { service_ids }: CountDisruptionsRequest,
  signal: AbortSignal,
): Promise<CountDisruptionsResponse> {
  const { nodes, services } = options.store.view;
  const serviceIds = [...new Set(service_ids)].filter((id) => services.get(id));
  const proxyNodeIds = new Set(
    [...nodes.values()].filter((node) => runsProxy(node) && node.status.state !== 'down').map(({ id }) => id),
  );
  const answers = await pollNodes(options, 'route-answers', { serviceIds }, { among: proxyNodeIds, signal });
  const disruptions = answers.flatMap(({ node, counts }) =>
    serviceIds.flatMap((service_id, index) => {
      const counted = counts[index]?.disrupted;
      if (!counted) return [];
      const { held, lost, waiting = 0 } = counted;
      const cut = counts[index]?.cut ?? 0;
      return { node_id: node.id, service_id, held, cut, lost: Math.max(0, lost), waiting: Math.max(0, waiting) };
    }),
  );
  return { disruptions, proxies: proxyNodeIds.size };
}

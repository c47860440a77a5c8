/** Compares the network records of the witnesses with what the stored tasks demand. */
import type { Testimony } from '../../e2e/fleet/orders.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Task } from '../../proto/types.js';

export interface Truth {
  tasks: readonly Task[];
  ingressId: string;
  ports: number;
}

/** Returns a line for each difference. The cluster must be at rest. */
export function differences(testimonies: readonly Testimony[], { tasks, ingressId, ports }: Truth): string[] {
  const endpoints = tasks
    .filter(({ status, desired_state }) => status.state === 'running' && desired_state === 'running')
    .flatMap(({ id, node_id, networks }) =>
      networks.map(({ network_id }) => ({ key: `${id}/${network_id}`, node_id, network_id })),
    );
  const byNode = Map.groupBy(endpoints, ({ node_id }) => node_id);
  const byNetwork = Map.groupBy(endpoints, ({ network_id }) => network_id);
  return testimonies.flatMap((has) => {
    const own = [ingressId, ...(byNode.get(has.nodeId) ?? []).map(({ network_id }) => network_id)];
    // A node keeps a network for a while after its last task there. The records must be right then too.
    const due = [...new Set([...own, ...has.networks])].flatMap((id) => byNetwork.get(id) ?? []);
    const keys = due.map(({ key }) => key);
    const peers = due.map(({ node_id }) => node_id);
    const found = Object.entries({
      'lacks the networks': without(own, has.networks),
      'lacks the serving endpoints': without(keys, has.serving),
      'has endpoints that should not serve:': without(has.serving, keys),
      'lacks the peers': without(peers, [has.nodeId, ...has.peers]),
    }).flatMap(([what, wrong]) => (wrong.length > 0 ? [`${what} ${formatShortList(wrong, 2)}`] : []));
    if (has.ports.length !== ports) found.push(`has ${has.ports.length} of ${ports} ports`);
    return found.map((line) => `node ${has.nodeId} ${line}`);
  });
}

function without(all: readonly string[], some: readonly string[]): string[] {
  const rest = new Set(all);
  for (const each of some) rest.delete(each);
  return [...rest];
}

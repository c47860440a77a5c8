/** Refuses to publish a port on which a program of a node listens. The program would keep it (agent/network/host-ports.ts). */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { listPublicAddresses } from '../../../model/dns/addresses.js';
import { formatListenerPort, groupListenerHosts, isSameSocket } from '../../../model/network/listeners.js';
import { getNodeName } from '../../../model/node/name.js';
import type { NodeListener } from '../../../proto/gen/swarm/v1/NodeListener.js';
import type { PortConfig, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

const listMeshPorts = ({ endpoint_spec }: ServiceSpec): PortConfig[] =>
  (endpoint_spec?.ports ?? []).filter((port) => port.publish_mode === 'ingress' && port.published_port > 0);

/** The nodes are asked only about ports that the swarm does not publish yet. Throws HOST_PORT_IN_USE. */
export async function checkHostPorts(
  view: StoreView,
  specs: readonly ServiceSpec[],
  findListeners: (ports: string[]) => Promise<{ listeners: NodeListener[] }>,
): Promise<void> {
  const wanted = specs.flatMap((spec) => listMeshPorts(spec).map((port) => ({ name: spec.name, port })));
  if (wanted.length === 0) return;
  const published = [...view.services.values()].flatMap(({ spec }) => listMeshPorts(spec));
  const isPublished = (port: PortConfig): boolean =>
    published.some((each) => formatListenerPort(each) === formatListenerPort(port) && each.host_ip === port.host_ip);
  const added = wanted.filter(({ port }) => !isPublished(port));
  if (added.length === 0) return;
  const { listeners } = await findListeners(added.map(({ port }) => formatListenerPort(port)));
  const conflicts = added.flatMap(({ name, port }) => {
    const taken = listeners.filter((each) => isSameSocket(each, port, listHostAddresses(view, each.hostname)));
    return [...groupListenerHosts(taken)].map(([use, hosts]) => `${name}: ${use} on ${formatShortList(hosts)}`);
  });
  if (conflicts.length > 0) throw swarmError('HOST_PORT_IN_USE', { conflicts: conflicts.join('. ') });
}

const listHostAddresses = (view: StoreView, name: string): string[] =>
  [...view.nodes.values()]
    .filter((node) => getNodeName(node) === name)
    .flatMap((node) => [
      node.status.addr,
      ...listPublicAddresses(node),
      ...(node.description?.encryption?.addresses ?? []),
    ]);

/** Refuses to publish a port on which a program of a node listens. The program would keep it (agent/network/host-ports.ts). */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { listPublicAddresses } from '../../../model/dns/addresses.js';
import { LISTENER_ADDRESSES_LEVEL } from '../../../model/features/levels.js';
import { formatListenerPort, groupListenerHosts, isSameSocket, isSshServer } from '../../../model/network/listeners.js';
import { getNodeName } from '../../../model/node/name.js';
import type { NodeListener } from '../../../proto/gen/swarm/v1/NodeListener.js';
import type { Node, PortConfig, ServiceSpec } from '../../../proto/types.js';
import { getNodeLevel } from '../../rules/objects/levels.js';
import { getPortKey } from '../../store/ports.js';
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
  const isPublished = (port: PortConfig): boolean =>
    [...view.services.byPort(getPortKey(port))]
      .flatMap(({ spec }) => listMeshPorts(spec))
      .some((each) => getPortKey(each) === getPortKey(port) && each.host_ip === port.host_ip);
  const added = wanted.filter(({ port }) => !isPublished(port));
  if (added.length === 0) return;
  const { listeners } = await findListeners(added.map(({ port }) => formatListenerPort(port)));
  const conflicts = added.flatMap(({ name, port }) => {
    const taken = listeners.filter(
      (each) => isSameSocket(each, port, listHostAddresses(view, each.hostname)) && !mayBeOwnTask(view, name, each),
    );
    return [...groupListenerHosts(taken)].map(
      ([use, hosts]) => `${name}: ${use} on ${formatShortList(hosts)}${adviseUpgrade(view, port, hosts)}`,
    );
  });
  if (conflicts.length > 0) throw swarmError('HOST_PORT_IN_USE', { conflicts: conflicts.join('. ') });
}

const findNodes = (view: StoreView, name: string): Node[] =>
  [...view.nodes.values()].filter((node) => getNodeName(node) === name);

/**
 * A task on the network of its host looks like any other program. If the listener is another program after all, its node
 * leaves the port to it, and reports that.
 */
const mayBeOwnTask = (view: StoreView, service: string, listener: NodeListener): boolean =>
  !isSshServer(listener) &&
  findNodes(view, listener.hostname)
    .flatMap(({ id }) => [...view.tasks.byNode(id)])
    .some(
      ({ service_name, spec }) => service_name === service && spec.networks.some(({ target }) => target === 'host'),
    );

/** An older node reports no address. It would also take the port from the program, so the doubt must be a refusal. */
function adviseUpgrade(view: StoreView, { host_ip }: PortConfig, hosts: readonly string[]): string {
  const old = hosts.filter((host) =>
    findNodes(view, host).some((node) => getNodeLevel(node) < LISTENER_ADDRESSES_LEVEL),
  );
  if (host_ip === '' || old.length === 0) return '';
  return `. If it listens at another address, upgrade ${formatShortList(old)} first`;
}

const listHostAddresses = (view: StoreView, name: string): string[] =>
  findNodes(view, name).flatMap((node) => [
    node.status.addr,
    ...listPublicAddresses(node),
    ...(node.description?.encryption?.addresses ?? []),
  ]);

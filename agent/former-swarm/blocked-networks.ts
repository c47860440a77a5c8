/** Explains that the engine refuses a network because containers keep a former swarm's networks in use. */
import { NETWORK_LABEL, NODE_LABEL } from '../../engine/labels.js';
import { classifyOwnContainer } from '../../engine/own-containers.js';
import type { Engine, EngineNetworkDetails } from '../engine/engine.js';
import { adviseOnLeftovers, describeLeftovers, findLeftovers } from './leftovers.js';

/** `unneeded` are the engine's networks that this node wants to remove. Returns "" if they are not the cause. */
export async function explainBlockingNetworks(
  engine: Engine,
  nodeId: string,
  unneeded: readonly EngineNetworkDetails[],
): Promise<string> {
  const former = unneeded.filter(({ labels }) => NETWORK_LABEL in labels && labels[NODE_LABEL] !== nodeId);
  if (former.length === 0) return '';
  const leftovers = await findLeftovers(engine, nodeId);
  if (leftovers && former.some(({ name }) => leftovers.networks.includes(name)))
    return `A former swarm has left ${describeLeftovers(leftovers)}. ${adviseOnLeftovers(leftovers, 'on that host')}`;
  const [standalone] = await engine.listNetworkContainers(
    former.map(({ id }) => id),
    (container) => classifyOwnContainer(container) === undefined,
  );
  const network = former.find(({ id }) => id === standalone?.networkId);
  if (!standalone || !network) return '';
  return `The container ${standalone.name} keeps the network ${network.name} of a former swarm in use. Run "docker network disconnect ${network.name} ${standalone.name}" on that host`;
}

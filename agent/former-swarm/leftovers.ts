/** Finds and describes the containers and networks that an earlier node of this host has left in the engine. */
import { isDefaultDockerSocket } from '../../engine/docker-socket.js';
import { NETWORK_LABEL, NODE_LABEL } from '../../engine/labels.js';
import { classifyOwnContainer } from '../../engine/own-containers.js';
import { ignoreCodes } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ContainerSummary, Engine } from '../engine/engine.js';
import { OWNER_LABEL } from '../ingress/host.js';

/** These keep a fault's texts under the managers' limit, so that the command is never cut off. */
const COMMAND_IDS_MAX = 50;
const NAMES_MAX = 3;
const SHORT_ID_LENGTH = 12;

export interface FormerSwarmLeftovers {
  /** Never empty. Running ones come first. */
  containers: { id: string; name: string; isRunning: boolean }[];
  /** The names of the overlay networks in which these containers run. */
  networks: string[];
  /** Removes the containers, and no volume. */
  command: string;
}

/** Returns undefined if nothing is left. Throws the engine's errors. */
export async function findLeftovers(engine: Engine, nodeId: string): Promise<FormerSwarmLeftovers | undefined> {
  const ofOtherNodes = (await engine.listContainers({})).filter((container) => {
    const ownerId = findOwnerNodeId(container);
    return ownerId !== undefined && ownerId !== nodeId;
  });
  if (ofOtherNodes.length === 0) return undefined;
  // During a migration, the tasks of Docker Swarm have the same names and labels, and still serve.
  const { dockerSwarmNodeId } = await engine.info();
  const former = ofOtherNodes.filter((container) => findOwnerNodeId(container) !== dockerSwarmNodeId);
  const containers = (await Promise.all(former.map((container) => inspectLeftover(engine, container))))
    .flat()
    .sort((a, b) => Number(b.isRunning) - Number(a.isRunning) || a.name.localeCompare(b.name));
  if (containers.length === 0) return undefined;
  const ids = containers.map(({ id }) => id);
  return { containers, networks: await listNetworksInUse(engine, ids), command: formatRemovalCommand(engine, ids) };
}

/** Returns for example "2 containers (db.1.x, web.1.y) and the network shop_default". */
export function describeLeftovers({ containers, networks }: FormerSwarmLeftovers): string {
  const names = containers.map(({ name }) => name);
  const running = containers.filter(({ isRunning }) => isRunning).length;
  const count = `${names.length} ${names.length === 1 ? 'container' : 'containers'}`;
  const containerText = `${count} (${running} running: ${formatShortList(names, NAMES_MAX)})`;
  if (networks.length === 0) return containerText;
  return `${containerText} and the ${networks.length === 1 ? 'network' : 'networks'} ${formatShortList(networks, NAMES_MAX)}`;
}

/** `where` names the host for the reader: "here" or "on that host". */
export function adviseOnLeftovers({ containers, networks, command }: FormerSwarmLeftovers, where: string): string {
  const subject = containers.length > COMMAND_IDS_MAX ? `the first ${COMMAND_IDS_MAX}` : 'them';
  const networkNote = networks.length > 0 ? ', and the node then removes the unused networks' : '';
  return `To remove ${subject}, run "${command}" ${where}. Volumes stay${networkNote}`;
}

function findOwnerNodeId(container: ContainerSummary): string | undefined {
  const kind = classifyOwnContainer(container);
  if (kind === 'task') return container.labels[NODE_LABEL];
  return kind === 'proxy' ? container.labels[OWNER_LABEL] : undefined;
}

/** Returns nothing if the container was removed meanwhile. */
async function inspectLeftover(
  engine: Engine,
  container: ContainerSummary,
): Promise<FormerSwarmLeftovers['containers']> {
  const { id, name } = container;
  const details = await engine.inspectContainer(id).catch(ignoreCodes('CONTAINER_NOT_FOUND'));
  return details ? [{ id, name, isRunning: details.state === 'running' }] : [];
}

async function listNetworksInUse(engine: Engine, containerIds: readonly string[]): Promise<string[]> {
  const networks = (await engine.listNetworks()).filter(({ labels }) => NETWORK_LABEL in labels);
  const endpoints = await engine.listNetworkContainers(
    networks.map(({ id }) => id),
    ({ id }) => containerIds.includes(id),
  );
  return networks.flatMap(({ id, name }) => (endpoints.some(({ networkId }) => networkId === id) ? name : [])).sort();
}

/** Stops before it removes, so that a database shuts down cleanly. Ids cannot match a later container, as labels can. */
function formatRemovalCommand({ addr }: Engine, ids: readonly string[]): string {
  const docker = isDefaultDockerSocket(addr.replace('unix://', '')) ? 'docker' : `docker -H ${shellQuote(addr)}`;
  const shortIds = ids.slice(0, COMMAND_IDS_MAX).map((id) => id.slice(0, SHORT_ID_LENGTH));
  return `${docker} stop ${shortIds.join(' ')} | xargs ${docker} rm`;
}

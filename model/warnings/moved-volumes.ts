/**
 * Warns about changes that send a task away from its local volumes. The task then leaves the data behind, or waits for
 * it, as the volume's on-loss policy says (`empty` means that it starts without the data). The `forecast` is the
 * managers' dry run of the change, and `context` has their records of where each volume's data is.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { fetchForecastOrEmpty, type ChangeForecast, type ForecastAccess } from '../service/forecast.js';
import { listLocalVolumes, expandVolumeName } from '../service/local-volumes.js';
import { listCopiedVolumes } from '../volume/binding.js';
import { getDataNodeId } from '../volume/sharing.js';
import type { ProposedChanges } from './proposal.js';
import { listRequiredVolumes, listAllowedNodes, type VolumeWarningContext } from './volume-context.js';
import { createWarning, type Warning } from './warning.js';

export async function listMovedVolumeWarnings(
  proposal: ProposedChanges,
  access: ForecastAccess,
  context: VolumeWarningContext,
): Promise<Warning[]> {
  const { previews, restarted, nodes } = proposal.forecast ?? (await fetchVolumeForecast(proposal, access));
  const moved = new Set(previews.flatMap(({ moved_task_ids }) => moved_task_ids));
  return restarted.flatMap((task) => {
    const change = proposal.services.find(({ spec }) => spec.name === task.service_name);
    const dataNodeId = getDataNodeId(task);
    if (!moved.has(task.id) || !change || dataNodeId === '') return [];
    // Replicas with a copy on each node are meant to run anywhere.
    const stillMounted = new Set(listLocalVolumes(change.spec.task_template)).difference(
      new Set(listCopiedVolumes(change.spec)),
    );
    const node = nodes.get(dataNodeId);
    const awaitedVolumes = listRequiredVolumes(change.spec, context).filter(({ onLoss }) => onLoss !== 'empty');
    const volumes = listLocalVolumes(task.spec)
      .filter((volume) => stillMounted.has(volume) && !awaitedVolumes.some(({ source }) => source === volume))
      .map((volume) => expandVolumeName(volume, task, node));
    if (volumes.length === 0) return [];
    const from = node ? getNodeName(node) : dataNodeId;
    const stayingText = volumes.length === 1 ? `volume ${volumes[0]} stays` : `volumes ${volumes.join(', ')} stay`;
    return [
      createWarning(
        'task_leaves_volume',
        `${task.service_name}.${task.slot} moves away from ${from}, but its local ${stayingText} there`,
      ),
    ];
  });
}

/**
 * Warns if the constraints forbid the node with the data, and the task may not start without it. There is no warning if
 * a user has `copied` the volume to an allowed node.
 */
export function listStrandedWarnings(spec: ServiceSpec, context: VolumeWarningContext): Warning[] {
  const allowed = listAllowedNodes(spec, context);
  const isAllowed = (nodeId: string): boolean => allowed.some(({ id }) => id === nodeId);
  return listRequiredVolumes(spec, context).flatMap(({ name, record, onLoss }) => {
    const dataNode = context.nodes.find(({ id }) => id === record?.node_id);
    if (!record?.has_data || !dataNode || onLoss === 'empty' || isAllowed(dataNode.id)) return [];
    if (record.copies.some(({ node_id, state }) => state === 'copied' && isAllowed(node_id))) return [];
    const [onlyNode, secondNode] = allowed;
    const move = `swarm volume move ${name} ${onlyNode && !secondNode ? getNodeName(onlyNode) : 'NODE'}`;
    return [
      createWarning(
        'constraints_exclude_volume',
        `${spec.name}: its constraints exclude ${getNodeName(dataNode)}, which has its volume ${name}. The task does not move without its data: run "${move}"`,
      ),
    ];
  });
}

function fetchVolumeForecast({ services }: ProposedChanges, access: ForecastAccess): Promise<ChangeForecast> {
  const updates = services.filter(({ spec, before }) => before && listLocalVolumes(spec.task_template).length > 0);
  return fetchForecastOrEmpty(
    updates.map(({ spec }) => spec),
    access,
  );
}

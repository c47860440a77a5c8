/**
 * Warns about changes that send a task away from its local volumes. The task then leaves the data behind, or waits for
 * it.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { forecastOrNone, type Forecast, type ForecastAccess } from '../service/forecast.js';
import { localVolumes, volumeName } from '../service/local-volumes.js';
import { placeOfData } from '../volume/sharing.js';
import type { Proposal } from './proposal.js';
import { needsOf, nodesFor, type VolumeFacts } from './volume-facts.js';

export async function movedVolumeWarnings(
  proposal: Proposal,
  access: ForecastAccess,
  facts: VolumeFacts | undefined,
): Promise<string[]> {
  const { previews, restarted, nodes } = proposal.forecast ?? (await forecastForVolumes(proposal, access));
  const moved = new Set(previews.flatMap(({ moved_task_ids }) => moved_task_ids));
  return restarted.flatMap((task) => {
    const next = proposal.services.find(({ spec }) => spec.name === task.service_name);
    const place = placeOfData(task);
    if (!moved.has(task.id) || !next || place === '') return [];
    const still = new Set(localVolumes(next.spec.task_template));
    const node = nodes.get(place);
    const kept = (facts ? needsOf(next.spec, facts) : []).filter(({ onLoss }) => onLoss !== 'empty');
    const volumes = localVolumes(task.spec)
      .filter((volume) => still.has(volume) && !kept.some(({ source }) => source === volume))
      .map((volume) => volumeName(volume, task, node));
    if (volumes.length === 0) return [];
    const from = node ? nodeName(node) : place;
    const left = volumes.length === 1 ? `volume ${volumes[0]} stays` : `volumes ${volumes.join(', ')} stay`;
    return [`${task.service_name}.${task.slot} moves away from ${from}, but its local ${left} there`];
  });
}

/** Warns if the constraints forbid the node with the data, and the task may not start without it. */
export function strandedWarnings(spec: ServiceSpec, facts: VolumeFacts): string[] {
  const allowed = nodesFor(spec, facts);
  const isAllowed = (nodeId: string): boolean => allowed.some(({ id }) => id === nodeId);
  return needsOf(spec, facts).flatMap(({ name, record, onLoss }) => {
    const home = facts.nodes.find(({ id }) => id === record?.node_id);
    if (!record?.has_data || !home || onLoss === 'empty' || isAllowed(home.id)) return [];
    if (record.copies.some(({ node_id, state }) => state === 'copied' && isAllowed(node_id))) return [];
    const [only, more] = allowed;
    const move = `swarm volume move ${name} ${only && !more ? nodeName(only) : 'NODE'}`;
    return [
      `${spec.name}: its constraints exclude ${nodeName(home)}, which has its volume ${name}. The task does not move without its data: run "${move}"`,
    ];
  });
}

function forecastForVolumes({ services }: Proposal, access: ForecastAccess): Promise<Forecast> {
  const updates = services.filter(({ spec, before }) => before && localVolumes(spec.task_template).length > 0);
  return forecastOrNone(
    updates.map(({ spec }) => spec),
    access,
  );
}

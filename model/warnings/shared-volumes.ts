/**
 * Warns when a deploy marks a local volume as shared (`x-shared` in the stack file), so that all tasks of its services
 * use one copy on one node. Until then, each node may have its own copy, each with a record (`Volume`) in the cluster
 * store. The warnings say which tasks will move, and which copies will no longer be used.
 *
 * A service is "bound" to a record if its tasks must run on that record's node. A volume with a driver needs no
 * sharing, since every node may reach its data.
 */
import { compareNaturally } from '../../lib/human.js';
import { collectItems } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Node, ServiceSpec, Volume } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { formatTaskName } from '../task/name.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import { isSharedBy, sharesVolumeName } from '../volume/binding.js';
import { isServiceBoundTo } from '../volume/copies.js';
import { resolveNodeIndependentVolumeName, listNodeIndependentVolumeNames, writesToVolume } from '../volume/names.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { chooseSharedRecord, type MountingService } from '../volume/sharing.js';
import { fetchSpecsAfterChanges, type ProposedChanges, type WarningRuleAccess } from './proposal.js';
import { hasLocalData, listAllowedNodes, fetchVolumeContext, type VolumeWarningContext } from './volume-context.js';
import { createWarning, type Warning } from './warning.js';

interface PlaceableService extends MountingService {
  /** The nodes that meet the service's constraints. */
  nodes: readonly Node[];
}

export async function listSharedVolumeWarnings(
  proposal: ProposedChanges,
  access: WarningRuleAccess,
): Promise<Warning[]> {
  const names = new Set(proposal.services.flatMap(({ spec, before }) => listNewlySharedVolumes(spec, before)));
  if (names.size === 0) return [];
  const context = await fetchVolumeContext(access);
  const specs = await fetchSpecsAfterChanges(proposal, access);
  const warnings: Warning[] = [];
  for (const name of names)
    warnings.push(...describeSharing(name, await fetchServicesUsingVolume(name, specs, context, access), context));
  return warnings;
}

/**
 * Returns the volumes that this change of the service turns into shared volumes. Returns none for a job, which does not
 * choose a copy: it goes to the copy that the services use.
 */
function listNewlySharedVolumes(spec: ServiceSpec, before: ServiceSpec | null): string[] {
  if (isJob(spec)) return [];
  return listLocalVolumes(spec.task_template)
    .filter((source) => isSharedBy(spec, source) && !(before && isSharedBy(before, source)))
    .flatMap((source) => resolveNodeIndependentVolumeName(source, buildFirstSlotTask(spec)) ?? []);
}

async function fetchServicesUsingVolume(
  name: string,
  allSpecs: readonly ServiceSpec[],
  context: VolumeWarningContext,
  { cluster, call }: WarningRuleAccess,
): Promise<PlaceableService[]> {
  const specs = allSpecs.filter((spec) => listNodeIndependentVolumeNames(buildFirstSlotTask(spec)).includes(name));
  const isKnown = context.volumes.some((volume) => volume.name === name);
  const filters = { 'desired-state': { values: ['ready', 'running'] } };
  const tasks = isKnown ? await collectItems((await cluster.listTasks({ filters }, call)).tasks) : [];
  const byService = Map.groupBy(
    tasks.filter((task) => isDesiredToRun(task) && listNodeIndependentVolumeNames(task).includes(name)),
    ({ service_name }) => service_name,
  );
  return specs.map((spec) => ({
    name: spec.name,
    writes: writesToVolume(buildFirstSlotTask(spec), name),
    shares: sharesVolumeName(spec, name, buildFirstSlotTask(spec)) && !isJob(spec),
    tasks: byService.get(spec.name) ?? [],
    nodes: listAllowedNodes(spec, context),
  }));
}

function describeSharing(
  name: string,
  services: readonly PlaceableService[],
  context: VolumeWarningContext,
): Warning[] {
  const sharingServices = services.filter(({ shares }) => shares);
  const records = context.volumes.filter((volume) => volume.name === name);
  const getNode = ({ node_id }: Volume): Node | undefined => context.nodes.find(({ id }) => id === node_id);
  const isPlaceable = (volume: Volume): boolean => {
    const node = getNode(volume);
    return !node || sharingServices.some(({ nodes }) => nodes.includes(node));
  };
  const chosenRecord = chooseSharedRecord(services, { records, getNode, isPlaceable });
  if (chosenRecord?.has_driver) return [];
  const dataNode = chosenRecord?.has_data ? getNode(chosenRecord) : undefined;
  if (!chosenRecord || !dataNode) return listDisjointConstraintWarnings(name, sharingServices);

  const unusedCopyNodes = records
    .filter((volume) => volume !== chosenRecord && hasLocalData(volume))
    .flatMap((volume) => getNode(volume) ?? []);
  const movingTasks = sharingServices
    .flatMap(({ tasks }) => tasks)
    .filter(({ node_id, status }) => node_id !== '' && node_id !== dataNode.id && !isTerminal(status.state));
  const details = [
    movingTasks.length > 0 &&
      `These tasks are replaced there: ${formatShortList(movingTasks.map(formatTaskName).sort(compareNaturally))}`,
    unusedCopyNodes.length > 0 &&
      `The files on ${formatShortList(unusedCopyNodes.map(getNodeName).sort(compareNaturally))} are kept, but no longer served. To go on with one of those copies, use "swarm volume use ${shellQuote(name)} NODE", now or later`,
  ].filter((sentence) => sentence !== false);
  // Services that already use this copy get the general warning about constraints that exclude a task's data.
  const excludedServices = sharingServices.filter(
    (service) => !service.nodes.includes(dataNode) && !isServiceBoundTo(chosenRecord, service.name),
  );
  return [
    ...(details.length > 0
      ? [
          createWarning(
            'shared_copy_chosen',
            [`volume ${name}: all tasks will use the copy on ${getNodeName(dataNode)}`, ...details].join('. '),
          ),
        ]
      : []),
    ...excludedServices.map((service) =>
      createWarning(
        'constraints_exclude_shared_volume',
        `${service.name}: its constraints exclude ${getNodeName(dataNode)}, which has the shared volume ${name}. So its tasks wait`,
      ),
    ),
  ];
}

function listDisjointConstraintWarnings(name: string, sharingServices: readonly PlaceableService[]): Warning[] {
  const placeable = sharingServices.filter(({ nodes }) => nodes.length > 0);
  const [first] = placeable;
  if (!first || first.nodes.some((node) => placeable.every(({ nodes }) => nodes.includes(node)))) return [];
  const names = formatShortList(placeable.map((service) => service.name));
  return [
    createWarning(
      'sharers_have_no_node',
      `volume ${name}: no node meets the constraints of all services that share it (${names}). So some tasks wait`,
    ),
  ];
}

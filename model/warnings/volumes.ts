/**
 * Warnings about the data of local volumes that depend on the cluster's state. Each change has a service's new `spec`
 * and its spec `before` (null if it is new). `context` has the managers' records of which node has each volume's data.
 * A service's "required" volumes are those that tie its tasks to a node, and it is "stranded" if its
 * constraints forbid the node with its data.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { ServiceSpec } from '../../proto/types.js';
import { EXEC_LABEL, isExecOff } from '../labels.js';
import { getNodeName } from '../node/name.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isSharedBy } from '../volume/binding.js';
import { runsCommands } from '../volume/methods/table.js';
import { listMovedVolumeWarnings, listStrandedWarnings } from './moved-volumes.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { listReplacedVolumeWarnings } from './replaced-volumes.js';
import {
  listRequiredVolumes,
  listAllowedNodes,
  fetchVolumeContext,
  type VolumeWarningContext,
} from './volume-context.js';
import { createWarning, type Warning } from './warning.js';

export async function listVolumeWarnings(proposal: ProposedChanges, access: WarningRuleAccess): Promise<Warning[]> {
  const services = proposal.services.filter(({ spec }) => listLocalVolumes(spec.task_template).length > 0);
  if (services.length === 0) return [];
  const context = await fetchVolumeContext(access);
  const movedWarnings = await listMovedVolumeWarnings(proposal, access, context);
  const specs = services.map(({ spec }) => spec);
  const perService = services.flatMap(({ spec, before }) => [
    ...(before ? listReplacedVolumeWarnings(spec, before, context) : []),
    ...listStrandedWarnings(spec, context),
    ...listSeparateDataWarnings(spec, before, specs.slice(0, specs.indexOf(spec)), context),
    ...listExecOffWarnings(spec, context),
  ]);
  return [...movedWarnings, ...new Set(perService)];
}

/**
 * Warns if a volume's backup policy (`x-backup`) must run commands in a task, although the cluster or the service
 * forbids exec.
 */
function listExecOffWarnings({ volumes, labels }: ServiceSpec, { cluster }: VolumeWarningContext): Warning[] {
  if (!cluster.spec.exec_off && !isExecOff(labels)) return [];
  const cause = cluster.spec.exec_off ? '"swarm update --exec=off"' : `the label ${EXEC_LABEL}=off`;
  return volumes
    .filter(({ backup }) => backup && runsCommands(backup))
    .map(({ source }) =>
      createWarning(
        'backup_needs_exec',
        `volume ${source}: its backups will fail, since ${cause} forbids the commands of x-backup`,
      ),
    );
}

/**
 * Warns once, when a service gets a volume name that other services use on other nodes, so that it has separate data.
 * Skips volumes that the managers already have a `record` of, or that the service's tasks share (`x-shared`). `earlier`
 * are the preceding services of the same change.
 */
function listSeparateDataWarnings(
  spec: ServiceSpec,
  before: ServiceSpec | null,
  earlier: readonly ServiceSpec[],
  context: VolumeWarningContext,
): Warning[] {
  if (isJob(spec)) return []; // a job waits for the other service's data
  const allowedNodes = listAllowedNodes(spec, context);
  const isDisjoint = (ids: readonly string[]): boolean =>
    ids.length > 0 && !allowedNodes.some(({ id }) => ids.includes(id));
  const previous = before ? listLocalVolumes(before.task_template) : [];
  return listRequiredVolumes(spec, context).flatMap(({ source, name, record }) => {
    if (record || previous.includes(source) || isSharedBy(spec, source) || allowedNodes.length === 0) return [];
    const usedRecords = context.volumes.filter((volume) => volume.name === name && volume.in_use && !volume.has_driver);
    const existingUsers = usedRecords.flatMap(({ services, node_id }) => {
      const dataNode = context.nodes.find(({ id }) => id === node_id);
      return services.length > 0 && dataNode
        ? [{ user: `${services.at(-1)} on ${getNodeName(dataNode)}`, ids: [node_id] }]
        : [];
    });
    const proposedUsers = earlier
      .filter(
        (other) =>
          !isJob(other) && listRequiredVolumes(other, context).some((need) => need.name === name && !need.record),
      )
      .map((other) => ({ user: other.name, ids: listAllowedNodes(other, context).map(({ id }) => id) }));
    const others = [...existingUsers, ...proposedUsers];
    if (others.length === 0 || !others.every(({ ids }) => isDisjoint(ids))) return [];
    return [
      createWarning(
        'separate_volume_copy',
        `${spec.name}: its volume ${name} is a separate copy from that of ${formatShortList(others.map(({ user }) => user))}, since their constraints keep them on different nodes`,
      ),
    ];
  });
}

/**
 * Handles project folders in the backup and restore of a whole stack. Such a backup is a "backup set". A project folder
 * is a volume that a deploy fills with local files from the folder of the stack file (the "project").
 *
 * Until a task writes to a project folder, the managers have no record of the volume, and a backup set contains only
 * the uploaded files. The managers learn of a first write with a delay, so a backup or restore first asks the nodes.
 */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { formatShortList } from '../../../lib/short-list.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { listFolderMounts, isReproducibleVolume } from '../../../model/project/mounts.js';
import { findWantedBackupPolicy } from '../../../model/stack/backup.js';
import { ensureVolumeAllows } from '../../../model/volume/arbiter.js';
import { findCopyOnNode } from '../../../model/volume/copies.js';
import { writesToVolume } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { hasStarted } from '../../../model/task/state.js';
import type { Service, Volume } from '../../../proto/types.js';
import { isNodeUp } from '../../data/backups/nodes.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/kinds.js';
import { toBackupSetVolume } from './contents.js';
import type { RestoreStep } from './plan-objects.js';
import { placeRestoredVolumes, type RestoredVolumePlacement } from './plan-volumes.js';
import type { StackOperationRun } from './stack-run.js';

type PlacedVolume = Omit<RestoredVolumePlacement, 'source'>;

/**
 * Returns the names of the services' writable project folders, except those that are excluded from backups.
 * `isReproducibleVolume` selects the volumes that can be recreated from the uploaded files until a task writes to them.
 */
function listWritableFolders(services: readonly Service[]): string[] {
  const names = services.flatMap(({ spec }) =>
    listFolderMounts(spec.task_template)
      .map(({ volume }) => volume)
      .filter(
        (name) =>
          isReproducibleVolume(buildFirstSlotTask(spec), spec, name) && writesToVolume(buildFirstSlotTask(spec), name),
      )
      .filter((name) => !findWantedBackupPolicy(spec)?.excluded.includes(name)),
  );
  return [...new Set(names)];
}

/**
 * Resolves when every copy of the services' project folders that a task has written to has a volume record. Returns
 * warnings for nodes that do not answer, since a lost worker must fail neither a backup nor a restore. Throws
 * STACK_OPERATION_FAILED.
 */
export async function recordFirstWrites(operation: StackOperationRun, services: readonly Service[]): Promise<string[]> {
  const { view } = operation;
  /** `survey` is `done` once the leader has asked the nodes which of them have a volume of this name. */
  const isRecorded = (name: string, nodeId: string): boolean =>
    [...view.volumes.byName(name)].some(
      (volume) =>
        (volume.node_id === nodeId && volume.has_data && volume.survey === 'done') || findCopyOnNode(volume, nodeId),
    );
  const unrecorded = listWritableFolders(services).flatMap((name) =>
    [...view.tasks.byVolume(name)]
      .filter((task) => hasStarted(task) && !isRecorded(name, task.node_id))
      .map(({ node_id }) => ({ name, node_id })),
  );
  const checkNode = async (nodeId: string, names: string[]): Promise<string[]> => {
    const node = formatNodeName(view, nodeId);
    if (!view.nodes.get(nodeId)) return [];
    const call = () => operation.options.callNode(nodeId, 'project-volumes', { names }, { signal: operation.signal });
    const [answer] = isNodeUp(view, nodeId) ? await Promise.allSettled([call().catch(call)]) : [];
    if (answer?.status !== 'fulfilled')
      return [
        `${node} has not answered, so it is unknown whether a task has written to ${formatShortList(names)} there`,
      ];
    const { volumes } = answer.value;
    for (const { name } of volumes.filter(({ has_data }) => has_data)) {
      if (await operation.waitUntil(() => isRecorded(name, nodeId), 2 * limits.volume_watch_ms)) continue;
      throw swarmError('STACK_OPERATION_FAILED', {
        why: `${node} has not reported the first write to ${name}. Try again`,
      });
    }
    return [];
  };
  const byNode = [...Map.groupBy(unrecorded, ({ node_id }) => node_id)];
  return (
    await mapConcurrently(byNode, limits.backup_lists_max, ([id, nodeFolders]) =>
      checkNode(id, [...new Set(nodeFolders.map(({ name }) => name))]),
    )
  ).flat();
}

/**
 * Returns the folders that had only the project's files when the backup set was made, but have data now. The restore
 * sets that data aside, and the next task fills the folder with the project's files again. `restored` are the volumes
 * that are restored from a backup. Throws VOLUME_BUSY, STACK_RESTORE_IMPOSSIBLE.
 */
export function planFolderResets(
  view: StoreView,
  stack: string,
  services: readonly Service[],
  restored: readonly PlacedVolume[],
): RestoredVolumePlacement[] {
  const isWrittenOnlyByStack = (name: string): boolean =>
    [...view.tasks.byVolume(name)].every(
      (task) => task.service_labels[STACK_LABEL] === stack || !writesToVolume(task, name),
    );
  const writtenFolders = listWritableFolders(services)
    .filter(isWrittenOnlyByStack)
    .flatMap((name) => [...view.volumes.byName(name)])
    .filter(
      ({ id, has_data, has_driver }) => has_data && !has_driver && !restored.some(({ record }) => record.id === id),
    );
  /**
   * A volume record lists the `services` that must run on the volume's node. If it lists none, the volume is the copy
   * that one replica has on its node.
   */
  const nodeBoundFolders = writtenFolders.filter(({ services: users }) => users.length > 0);
  // Returns the node to which another volume of the same services is restored, since a service needs all its volumes on
  // one node.
  const findSiblingNode = ({ services: users }: Volume): string | undefined =>
    restored.find(({ record }) => record.services.some((name) => users.includes(name)))?.nodeId;
  const { placed } = placeRestoredVolumes(view, stack, {
    volumes: nodeBoundFolders.map((record) => toBackupSetVolume(view, record)),
    services,
  });
  const replicaCopies = writtenFolders.filter(
    (record) => !nodeBoundFolders.includes(record) && isNodeUp(view, record.node_id),
  );
  const placements = [
    ...placed.map((placement) => ({ ...placement, nodeId: findSiblingNode(placement.record) ?? placement.nodeId })),
    ...replicaCopies.map((record) => ({ source: toBackupSetVolume(view, record), record, nodeId: record.node_id })),
  ];
  for (const { record } of placements) ensureVolumeAllows(view, record, 'restore');
  return placements;
}

/**
 * Returns a warning for each replica's copy of a folder that has data, but cannot be reset because its node is not up.
 */
export const describeUnreachableCopies = (view: StoreView, services: readonly Service[]): string[] =>
  listWritableFolders(services)
    .flatMap((name) => [...view.volumes.byName(name)])
    .filter((record) => record.has_data && record.services.length === 0 && !isNodeUp(view, record.node_id))
    .map(
      ({ name, node_id }) =>
        `${formatNodeName(view, node_id)} is not ready, so its copy of ${name} stays as it is. When it is back, remove that with "swarm volume rm", or restore again`,
    );

/** Returns the resets to show in the plan. Includes folders whose first write may not be recorded yet. */
export function listResetSteps(
  view: StoreView,
  stack: string,
  services: readonly Service[],
  restored: readonly PlacedVolume[],
): RestoreStep[] {
  const writtenFolders = planFolderResets(view, stack, services, restored).map(({ record }) => record.name);
  const mayBeWritten = (name: string): boolean =>
    [...view.tasks.byVolume(name)].some(hasStarted) && !restored.some(({ record }) => record.name === name);
  return listWritableFolders(services)
    .filter((name) => writtenFolders.includes(name) || mayBeWritten(name))
    .map((name) => ({
      kind: 'volume',
      name,
      action: 'replace',
      detail: "the project's files. Any data that it has is set aside",
    }));
}

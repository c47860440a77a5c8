/**
 * Handles project folders in backup sets. A project folder is a volume that a deploy fills with the project's files.
 * Until a task writes to it, it has no volume record, and a set contains only those files. The store learns of a first
 * write with a delay, so a backup or restore first asks the nodes.
 */
import { swarmError } from '../../../lib/errors.js';
import { groupBy } from '../../../lib/group-by.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { someOf } from '../../../lib/some-of.js';
import { FOLDER_VERSIONS_LEVEL } from '../../../model/features/table.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { folderMountsOf, isReproducible } from '../../../model/project/mounts.js';
import { checkAdmits } from '../../../model/volume/arbiter.js';
import { copyOn } from '../../../model/volume/copies.js';
import { writesTo } from '../../../model/volume/names.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import type { Service, Volume } from '../../../proto/types.js';
import { isUp } from '../../data/backups/nodes.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { hasStarted, shownNode } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/kinds.js';
import { memberOf } from './contents.js';
import type { RestoreStep } from './plan-objects.js';
import { placeVolumes, type VolumePlacement } from './plan-volumes.js';
import type { StackRun } from './stack-run.js';

type Placed = Omit<VolumePlacement, 'source'>;

/**
 * Returns the names of the writable project folders that the services' backup sets cover. They may still have only the
 * project's files.
 */
function lazyFoldersOf(services: readonly Service[]): string[] {
  const names = services.flatMap(({ spec }) =>
    folderMountsOf(spec.task_template)
      .map(({ volume }) => volume)
      .filter((name) => isReproducible(firstTaskOf(spec), spec, name) && writesTo(firstTaskOf(spec), name))
      .filter((name) => !spec.stack_backup?.excluded.includes(name)),
  );
  return [...new Set(names)];
}

/**
 * Resolves when every copy of the services' project folders that a task has written to has a volume record. Returns
 * warnings for nodes that do not answer, since a lost worker must fail neither a backup nor a restore. Throws
 * STACK_OPERATION_FAILED.
 */
export async function recordFirstWrites(run: StackRun, services: readonly Service[]): Promise<string[]> {
  const { view } = run;
  const isRecorded = (name: string, nodeId: string): boolean =>
    [...view.volumes.byName(name)].some(
      (volume) => (volume.node_id === nodeId && volume.has_data && volume.survey === 'done') || copyOn(volume, nodeId),
    );
  const open = lazyFoldersOf(services).flatMap((name) =>
    [...view.tasks.byVolume(name)]
      .filter((task) => hasStarted(task) && !isRecorded(name, task.node_id))
      .map(({ node_id }) => ({ name, node_id })),
  );
  const ask = async (nodeId: string, names: string[]): Promise<string[]> => {
    const node = shownNode(view, nodeId);
    if (!view.nodes.get(nodeId)) return [];
    const call = () => run.options.callNode(nodeId, 'project-volumes', { names }, { signal: run.signal });
    const [answer] = isUp(view, nodeId) ? await Promise.allSettled([call().catch(call)]) : [];
    if (answer?.status !== 'fulfilled')
      return [`${node} has not answered, so it is unknown whether a task has written to ${someOf(names)} there`];
    const { volumes } = answer.value;
    for (const { name } of volumes.filter(({ has_data }) => has_data)) {
      if (await run.until(() => isRecorded(name, nodeId), 2 * limits.volume_watch_ms)) continue;
      throw swarmError('STACK_OPERATION_FAILED', {
        why: `${node} has not reported the first write to ${name}. Try again`,
      });
    }
    return [];
  };
  const byNode = [...groupBy(open, ({ node_id }) => node_id)];
  return (
    await mapConcurrently(byNode, limits.backup_lists_max, ([id, own]) =>
      ask(id, [...new Set(own.map(({ name }) => name))]),
    )
  ).flat();
}

/**
 * Returns the folders that had only the project's files when the set was made, but have data now. The restore sets that
 * data aside, and the next task fills the folder with the project's files again. `restored` are the volumes that are
 * restored from a backup. Throws VOLUME_BUSY, STACK_RESTORE_IMPOSSIBLE.
 */
export function foldersToReset(
  view: StoreView,
  stack: string,
  services: readonly Service[],
  restored: readonly Placed[],
): VolumePlacement[] {
  const isOwn = (name: string): boolean =>
    [...view.tasks.byVolume(name)].every((task) => task.service_labels[STACK_LABEL] === stack || !writesTo(task, name));
  const written = lazyFoldersOf(services)
    .filter(isOwn)
    .flatMap((name) => [...view.volumes.byName(name)])
    .filter(
      ({ id, has_data, has_driver }) => has_data && !has_driver && !restored.some(({ record }) => record.id === id),
    );
  const bound = written.filter(({ services: users }) => users.length > 0);
  // A service needs all its volumes on one node.
  const beside = ({ services: users }: Volume): string | undefined =>
    restored.find(({ record }) => record.services.some((name) => users.includes(name)))?.nodeId;
  const { placed } = placeVolumes(view, stack, { volumes: bound.map((record) => memberOf(view, record)), services });
  const ofReplicas = written.filter((record) => !bound.includes(record) && isUp(view, record.node_id));
  const all = [
    ...placed.map((placement) => ({ ...placement, nodeId: beside(placement.record) ?? placement.nodeId })),
    ...ofReplicas.map((record) => ({ source: memberOf(view, record), record, nodeId: record.node_id })),
  ];
  for (const { record, nodeId } of all) {
    checkAdmits(view, record, 'restore');
    if (nodeLevel(resolveNode(view, nodeId)) >= FOLDER_VERSIONS_LEVEL) continue;
    const why = `${shownNode(view, nodeId)} runs an older version of swarm-ts, which cannot return ${record.name} to the project's files. Use "swarm upgrade"`;
    throw swarmError('STACK_RESTORE_IMPOSSIBLE', { stack, why });
  }
  return all;
}

/**
 * Returns a warning for each replica's copy of a folder that has data, but cannot be reset because its node is not up.
 */
export const unreachedCopies = (view: StoreView, services: readonly Service[]): string[] =>
  lazyFoldersOf(services)
    .flatMap((name) => [...view.volumes.byName(name)])
    .filter((record) => record.has_data && record.services.length === 0 && !isUp(view, record.node_id))
    .map(
      ({ name, node_id }) =>
        `${shownNode(view, node_id)} is not ready, so its copy of ${name} stays as it is. When it is back, remove that with "swarm volume rm", or restore again`,
    );

/** Returns the resets to show in the plan. Includes folders whose first write may not be recorded yet. */
export function resetSteps(
  view: StoreView,
  stack: string,
  services: readonly Service[],
  restored: readonly Placed[],
): RestoreStep[] {
  const written = foldersToReset(view, stack, services, restored).map(({ record }) => record.name);
  const mayBeWritten = (name: string): boolean =>
    [...view.tasks.byVolume(name)].some(hasStarted) && !restored.some(({ record }) => record.name === name);
  return lazyFoldersOf(services)
    .filter((name) => written.includes(name) || mayBeWritten(name))
    .map((name) => ({
      kind: 'volume',
      name,
      action: 'replace',
      detail: "the project's files. Any data that it has is kept",
    }));
}

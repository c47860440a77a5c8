/** Says which directories a service has now, and what is known of the data in a directory. Pure. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { isHostFolder, resolveDevice } from '../../../model/directories/directory.js';
import type { WrittenDirectory } from '../../../model/directories/empty-data.js';
import type { NodeWriteRecord } from '../../../model/directories/older-data.js';
import { isStaticPath } from '../../../model/directories/state.js';
import {
  compareByTime,
  getStartEpoch,
  hasSameDirectories,
  isSameLocation,
  isWritten,
  listWritableMounts,
  type DataLocation,
  type TrackedMount,
} from '../../../model/directories/write-records.js';
import type { HostPathState } from '../../../model/host-paths/calls.js';
import { getHostPathState, hasContent } from '../../../model/host-paths/entries.js';
import { readStackLabel } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { fillPlaceholders } from '../../../model/variables/placeholders.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { hasLocalData } from '../../../model/warnings/volume-context.js';
import type { Service, ServiceRevision, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { ProposedServices } from './former-name.js';
import { inferWrites, listOwnWrites, listWritesOfUsers } from './node-writes.js';

/** A node stamps the records of one task one after the other. */
const SAME_TASK_MS: Millis = 100;

/** An automatic rollback may leave what a release has written if that has never become ready. */
export type LeavingActor = 'user' | 'rollback';

export interface StackComparison {
  view: StoreView;
  proposed: ProposedServices;
  actor: LeavingActor;
}

/** Unlike `isSameLocation`, it reads a missing data folder as the top of the mount, and not as unknown. */
export const isSameDataFolder = (a: DataLocation, b: DataLocation): boolean =>
  isSameLocation(a, b) && (a.data_folder || '/') === (b.data_folder || '/');

/**
 * A sealed variable hides the data folder of `old`. If one of the `next` mounts names that same folder, as after the
 * variable has become plain, returns `old` with it. Any other sealed value stays hidden.
 */
export function withUnsealedDataFolder(
  view: StoreView,
  stored: ServiceSpec,
  old: TrackedMount,
  next: readonly TrackedMount[],
): TrackedMount {
  const task = buildFirstSlotTask(stored);
  const container = task.spec.container_spec;
  if (old.data_folder !== '' || container.variables.length === 0) return old;
  const readValue = (name: string): string | undefined => {
    const data = view.secrets.get(container.variables.find((each) => each.name === name)?.secret_id ?? '')?.spec.data;
    return data && Buffer.from(data).toString();
  };
  const fill = (texts: readonly string[]): string[] => texts.map((text) => fillPlaceholders(text, readValue));
  const filled = {
    ...container,
    env: fill(container.env),
    command: fill(container.command),
    args: fill(container.args),
  };
  const real = listWritableMounts({ ...task, spec: { ...task.spec, container_spec: filled } }).find(
    (mount) => mount.target === old.target && isSameLocation(mount, old),
  );
  return real && next.some((mount) => isSameDataFolder(mount, real)) ? { ...old, data_folder: real.data_folder } : old;
}

/**
 * Returns the directories of the stored service with this name, also those of an earlier version that still runs. For a
 * service that was removed, they are the last ones that the nodes have recorded.
 */
export function listPresentMounts(view: StoreView, spec: ServiceSpec): TrackedMount[] {
  const stored = view.services.byName(spec.name);
  if (stored) {
    const tasks = [...view.tasks.byService(stored.id)].filter((task) => isDesiredToRun(task) && !task.run);
    const mounts = [buildFirstSlotTask(stored.spec), ...tasks].flatMap(listWritableMounts);
    return mounts.filter((mount, index) => mounts.findIndex((other) => isSameMount(other, mount)) === index);
  }
  const records = listOwnWrites(view, spec, '').filter(({ stack }) => stack === readStackLabel(spec.labels));
  const lastEpoch = Math.max(...records.map(getStartEpoch));
  const last = records.filter((record) => getStartEpoch(record) === lastEpoch);
  // A change of only the target begins no epoch, so the time tells which target was the last.
  const isFormerTarget = (record: NodeWriteRecord): boolean =>
    last.some(
      (other) =>
        other.target !== record.target &&
        isSameDataFolder(other, record) &&
        compareByTime(other, record) > SAME_TASK_MS,
    );
  return last
    .filter((record) => !isFormerTarget(record))
    .map((record) => ({ ...record, source: record.volume || record.path, isWritable: true }));
}

const isSameMount = (a: TrackedMount, b: TrackedMount): boolean => a.target === b.target && isSameDataFolder(a, b);

export const listDirectoryWrites = (view: StoreView, mount: TrackedMount): NodeWriteRecord[] =>
  listWritesOfUsers(view, [mount]).filter((record) => isSameLocation(record, mount));

function listHostPathStates(view: StoreView, mount: DataLocation): HostPathState[] {
  const real = resolveDevice(mount);
  return isHostFolder(real) ? [...view.nodes.values()].map((node) => getHostPathState(node, real.path)) : [];
}

/** A single file is nearly always a configuration file that lacks `:ro`. */
export const isSingleFile = (view: StoreView, mount: DataLocation): boolean =>
  listHostPathStates(view, mount).some(({ content }) => content === 'file');

const writesTo = (spec: ServiceSpec, location: DataLocation): boolean =>
  listWritableMounts(buildFirstSlotTask(spec)).some((mount) => isSameLocation(mount, location));

/** Whether the service had left the record's directory by the last of the `earlier` revisions that is like `target`. */
function isFromBeforeTarget(
  earlier: readonly ServiceRevision[],
  target: ServiceSpec,
  record: NodeWriteRecord,
): boolean {
  const index = earlier.findLastIndex(({ spec }) => hasSameDirectories(spec, target));
  const restored = earlier[index];
  if (!restored || earlier.slice(index + 1).some(({ spec }) => writesTo(spec, record))) return false;
  // An automatic rollback has no consent to leave what the release before it turns out to have written while ready.
  const isAutomatic = restored.cause === 'rolled_back' && restored.author === '';
  const first = (isAutomatic && earlier[index - 1]) || restored;
  // A forced update begins an epoch without a revision, so the revisions alone do not show who has written.
  return record.epoch < parseTime(first.created_at);
}

/**
 * Whether a rollback would undo a release that has written the record while it was ready. Besides the failed release,
 * that is the last ready one before it, if the rollback's target is older still and lacks the directory.
 */
function isOfUndoneRelease({ view, proposed }: StackComparison, stored: Service, record: NodeWriteRecord): boolean {
  if (record.epoch >= stored.data_epoch) return true;
  const target = proposed.specs.find(({ name }) => name === stored.spec.name);
  if (!target || record.epoch === 0 || record.isExpendable) return false;
  return (
    !writesTo(target, record) &&
    !isFromBeforeTarget(view.serviceRevisions.byService(stored.id).slice(0, -1), target, record) &&
    !listOwnWrites(view, stored.spec, '').some(({ epoch }) => epoch > record.epoch && epoch < stored.data_epoch)
  );
}

/** Returns undefined if the directory has nothing that the comparison's actor must not leave behind. */
export function findWrittenDirectory(
  comparison: StackComparison,
  service: string,
  mount: TrackedMount,
): WrittenDirectory | undefined {
  const { view, actor } = comparison;
  const stored = view.services.byName(service);
  const inferred = stored ? inferWrites(view, stored).filter((record) => isSameLocation(record, mount)) : [];
  const hasServed = (record: NodeWriteRecord): boolean =>
    stored !== undefined && record.service === service && isOfUndoneRelease(comparison, stored, record);
  const isStatic = isStaticPath(mount.target);
  // Without a recorded change, it may still have the files from before its first task, or since the node's last look.
  const mayHaveData = (record: NodeWriteRecord): boolean => isWritten(record) || !(record.isExpendable || isStatic);
  const records = [...listDirectoryWrites(view, mount), ...inferred].filter(actor === 'user' ? mayHaveData : hasServed);
  const volumes = [...view.volumes.byName(mount.volume)].filter(hasLocalData);
  // The records of a removed node are gone with it.
  const hasData =
    records.length > 0 || (actor === 'user' && !isStatic && volumes.some(({ node_id }) => !view.nodes.get(node_id)));
  if (!hasData || isSingleFile(view, mount)) return undefined;
  // A volume that has moved leaves a record on its former node.
  const volumeNodes = volumes.flatMap(({ node_id }) => view.nodes.get(node_id) ?? []).map(getNodeName);
  return {
    ...mount,
    service,
    nodes: [...new Set(volumes.length > 0 ? volumeNodes : records.map(({ node }) => node))],
    isDatabase: records.some(({ database }) => database !== ''),
    hasChanged: records.some(isWritten),
  };
}

/** Whether the directory has files that no record explains. Nothing tells that of a folder within a volume. */
export function hasOtherData(view: StoreView, mount: TrackedMount): boolean {
  const { volume, path } = resolveDevice(mount);
  if (volume === '') return listHostPathStates(view, mount).some(hasContent);
  const isUnused = listDirectoryWrites(view, mount).length === 0;
  return path === '/' && isUnused && [...view.volumes.byName(volume)].some(hasLocalData);
}

/** Whether two paths lead to one folder of a host, through a symbolic link. */
export function areLinkedFolders(view: StoreView, a: DataLocation, b: DataLocation): boolean {
  const resolveLinks = (mount: DataLocation): string[] =>
    listHostPathStates(view, mount).map(({ real_path }) => real_path || resolveDevice(mount).path);
  const others = resolveLinks(b);
  return a.data_folder === b.data_folder && resolveLinks(a).some((path, index) => path === others[index]);
}

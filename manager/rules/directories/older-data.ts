/**
 * Detects when a change would silently switch a service back to older data. For example, a service used volume A, then
 * volume B, and a rollback mounts A again: the writes to B would be left behind. Such a switch needs a user's consent
 * (--accept-older-data). A "directory" is a volume or a host folder.
 *
 * The evidence is the nodes' write records: notes that a service has run there with a writable directory. They are
 * ordered by the service's data epoch, a number that rises whenever its directories change. Each finding has the
 * `newer` write that would be left behind, and the `older` write, if any, to the directory that is mounted. Its
 * `isData` is false for a probable cache or deployed code. The rule itself is in model/directories/older-data.ts. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { hasDefault } from '../../../model/defaults.js';
import {
  containsDirectory,
  formatDirectory,
  isHostFolder,
  isSameDirectory,
  type DataDirectory,
} from '../../../model/directories/directory.js';
import {
  adviseOnProjectVolume,
  describeOlderData,
  findOlderData,
  isConvertedOriginal,
  listTrackedMounts,
  buildWriteRecords,
  type NodeWriteRecord,
  type OlderDataMount,
} from '../../../model/directories/older-data.js';
import { WRITE_RECORDS_LEVEL } from '../../../model/features/table.js';
import { listConvertedFolders, listConvertedMounts } from '../../../model/host-paths/conversion.js';
import { findHostPathEntry } from '../../../model/host-paths/entries.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { isServiceBoundTo } from '../../../model/volume/copies.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { getClusterLevel, getNodeLevel } from '../objects/levels.js';
import { findHighestEpoch, listNodeWrites } from './node-writes.js';

export interface ViewAtTime {
  view: StoreView;
  now: Millis;
}

/** Returns a view of the store without the named services. */
export function withoutServices(view: StoreView, names: readonly string[]): StoreView {
  const draft = createStoreDraft(view);
  for (const name of names) draft.services.remove(view.services.byName(name)?.id ?? '');
  return draft;
}

/**
 * Returns the older data that the specification mounts, whether or not a user has accepted it before. `unrecorded` are
 * further writes, of which no node has sent a record. A record with `is_project_folder` is for a volume that replaces a
 * folder beside the user's stack file.
 */
function findOlderDataInSpec(
  view: StoreView,
  spec: ServiceSpec,
  unrecorded: readonly NodeWriteRecord[] = [],
): OlderDataMount[] {
  if (!spec.task_template.container_spec.mounts.some(({ read_only }) => !read_only)) return [];
  const hasEarlierData = (directory: DataDirectory, newer: NodeWriteRecord): boolean =>
    isHostFolder(directory)
      ? newer.is_project_folder && wasFolderUsed(view, spec.name, directory)
      : [...view.volumes.byName(directory.volume)].some(
          (volume) => volume.has_data && isServiceBoundTo(volume, spec.name),
        );
  const task = buildFirstSlotTask(spec, view.services.byName(spec.name)?.id);
  const writesToDirectories = listNodeWrites(view, 'byDirectory', listWritableDirectories(spec).map(formatDirectory));
  const isRemoved = (name: string): boolean => name !== spec.name && !view.services.byName(name);
  const stack = spec.labels[STACK_LABEL];
  const stackWrites =
    stack !== undefined && writesToDirectories.length > 0 ? listNodeWrites(view, 'byStack', [stack]) : [];
  const writers = [...writesToDirectories, ...stackWrites.filter(({ service }) => isRemoved(service))].map(
    ({ service }) => service,
  );
  const writes = listNodeWrites(view, 'byService', [...new Set([spec.name, ...writers])]);
  const fromWriteRecords = findOlderData(task, [...writes, ...unrecorded], { hasEarlierData, isRemoved });
  const convertedOriginals = findConvertedOriginals(view, spec);
  return [
    ...fromWriteRecords,
    ...convertedOriginals.filter(
      ({ directory }) => !fromWriteRecords.some((one) => isSameMessage(one.directory, directory)),
    ),
  ];
}

function wasFolderUsed(view: StoreView, name: string, folder: DataDirectory): boolean {
  const stored = view.services.byName(name);
  const versions = stored ? [stored, ...view.serviceRevisions.byService(stored.id)] : [];
  return (
    versions.some(({ spec }) =>
      listWritableDirectories(spec).some((directory) => isSameDirectory(directory, folder)),
    ) || [...view.nodes.values()].some((node) => findHostPathEntry(node, folder.path)?.written)
  );
}

/**
 * Finds mounts of host folders that an earlier deploy has converted (copied) into volumes, which leaves the original
 * folder outdated. The stack's history records a conversion before any task has run, and also for nodes without write
 * records.
 */
function findConvertedOriginals(view: StoreView, spec: ServiceSpec): OlderDataMount[] {
  const { name: service, labels } = spec;
  const history = view.stackRevisions.byStack(labels[STACK_LABEL] ?? '');
  return history.flatMap((revision) =>
    listConvertedFolders(revision).flatMap((folder) => {
      const { node_id, path, volume } = folder;
      // A later deploy may have stopped using the volume on purpose.
      const versions = history.flatMap(({ number, state, services }) =>
        number === revision.number || (number > revision.number && state === 'succeeded') ? services : [],
      );
      const last = versions.findLast(({ name }) => name === service);
      const hasData = [...view.volumes.byName(volume)].some(({ has_data }) => has_data);
      const [mount] = last && hasData ? listConvertedMounts(last, folder) : [];
      if (!mount) return [];
      const times = { epoch: parseTime(revision.created_at), last_write: revision.created_at, in_use: false };
      const node = view.nodes.get(node_id);
      const write = {
        service,
        stack: revision.stack,
        target: mount.target,
        node: node ? getNodeName(node) : '',
        is_project_folder: true,
        database: '',
        ...times,
      };
      return listTrackedMounts(buildFirstSlotTask(spec))
        .filter(({ directory }) => containsDirectory({ volume: '', path }, directory))
        .map(({ directory, target }) => ({
          service,
          directory,
          target,
          isData: true,
          older: undefined,
          newer: { ...write, volume, path: '/' },
        }));
    }),
  );
}

/**
 * Returns the older data that blocks the tasks of a stored service. This happens after the managers were restored from
 * a backup: the nodes have recorded a switch of directories that the store does not know about.
 */
export const findUnacceptedData = (view: StoreView, service: Service): OlderDataMount[] =>
  findOlderDataInSpec(view, service.spec).filter(
    (olderData) => olderData.isData && isUnknownSwitch(view, service, olderData),
  );

/** Describes why a task is blocked by older data, and the two ways to unblock it. */
export function describeUnacceptedData(olderData: OlderDataMount, { name, labels }: ServiceSpec): string {
  const stack = labels[STACK_LABEL];
  const keepNewerAdvice =
    stack === undefined
      ? `mount the ${formatDirectory(olderData.newer)} in its place`
      : `deploy the current file of stack ${stack} again`;
  const acceptOlderAdvice = `use "swarm service update --accept-older-data ${shellQuote(name)}"`;
  return `${describeOlderData(olderData)}. To go on with the newer data, ${keepNewerAdvice}. To go on without it, ${acceptOlderAdvice}`;
}

/** Whether the newer write has a higher epoch than the store knows, so that the store must have lost the switch. */
const isUnknownSwitch = (view: StoreView, { data_epoch }: Service, { newer }: OlderDataMount): boolean =>
  newer.epoch > Math.max(data_epoch, view.services.byName(newer.service)?.data_epoch ?? 0);

const listWritableDirectories = (spec: ServiceSpec): DataDirectory[] =>
  listTrackedMounts(buildFirstSlotTask(spec)).flatMap(({ directory, isWritable }) => (isWritable ? directory : []));

export const hasDirectories = (spec: ServiceSpec): boolean => listWritableDirectories(spec).length > 0;

export const hasSameDirectories = (a: ServiceSpec, b: ServiceSpec): boolean =>
  isSameMessage(listWritableDirectories(a), listWritableDirectories(b));

/** Returns the older data to which `spec` would switch a service. `stored` is undefined for a new service. */
export function findSwitchToOlderData(
  view: StoreView,
  stored: Service | undefined,
  spec: ServiceSpec,
): OlderDataMount[] {
  if (stored && hasSameDirectories(stored.spec, spec)) return [];
  const currentDirectories = stored ? listWritableDirectories(stored.spec) : [];
  const isStillMounted = ({ directory }: OlderDataMount): boolean =>
    currentDirectories.some((one) => isSameMessage(one, directory));
  const unrecorded = stored ? inferWrites(view, stored, spec) : [];
  return findOlderDataInSpec(view, spec, unrecorded).filter(
    (olderData) => !stored || !isStillMounted(olderData) || isUnknownSwitch(view, stored, olderData),
  );
}

/**
 * Infers the writes to the directories that `next` no longer mounts, from tasks whose nodes are too old to keep write
 * records or have not sent them yet.
 */
function inferWrites(view: StoreView, stored: Service, next: ServiceSpec): NodeWriteRecord[] {
  const nextDirectories = listWritableDirectories(next);
  return [...view.tasks.byService(stored.id)].flatMap((task) => {
    const node = view.nodes.get(task.node_id);
    const in_use = task.status.state === 'running' && node?.status.state === 'ready';
    if (!node || task.running_since === '' || (!in_use && getNodeLevel(node) >= WRITE_RECORDS_LEVEL)) return [];
    return buildWriteRecords(task, task.status.written_volumes)
      .filter((write) => !nextDirectories.some((directory) => isSameDirectory(directory, write)))
      .map((write) => ({
        ...write,
        in_use,
        epoch: task.data_epoch,
        last_write: task.updated_at,
        node: getNodeName(node),
      }));
  });
}

/**
 * Whether the switch needs --accept-older-data. A return to a host folder that was converted into a volume always does.
 * Other switches do only if the cluster has turned on the default behaviour `older_data_refused`.
 */
export function needsConsent(view: StoreView, olderData: OlderDataMount): boolean {
  const cluster = view.cluster();
  return (
    isConvertedOriginal(olderData) ||
    (olderData.isData && cluster !== undefined && hasDefault(cluster, 'older_data_refused'))
  );
}

/** Whether the leader may roll the service back to `earlier` automatically, without a user's consent. */
export const mayRollBackTo = (view: StoreView, stored: Service, earlier: ServiceSpec): boolean =>
  !findSwitchToOlderData(view, stored, earlier).some((olderData) => needsConsent(view, olderData));

/**
 * Whether a slot may continue with an earlier version. This is allowed as long as other tasks still use that version's
 * data.
 */
export const mayContinueWith = (view: StoreView, stored: Service, earlier: ServiceSpec): boolean =>
  !findSwitchToOlderData(view, stored, earlier).some(
    (olderData) => needsConsent(view, olderData) && !olderData.older?.in_use,
  );

/**
 * Returns the directories that the service has never written to, and that replace a directory that it has written to.
 */
export function findReplacements(view: StoreView, stored: Service | undefined, spec: ServiceSpec): OlderDataMount[] {
  const writes = listNodeWrites(view, 'byService', [spec.name]);
  const currentDirectories = stored ? listWritableDirectories(stored.spec) : [];
  return findOlderData(buildFirstSlotTask(spec), writes, { hasEarlierData: () => true }).filter(
    ({ directory, older }) => !older && !currentDirectories.some((one) => isSameDirectory(one, directory)),
  );
}

/** Throws OLDER_DATA if one of the specifications needs a user's consent. */
export function checkNoOlderData(
  viewAtTime: ViewAtTime,
  specs: readonly ServiceSpec[],
  removed: readonly string[] = [],
): void {
  const { now } = viewAtTime;
  const view = removed.length > 0 ? withoutServices(viewAtTime.view, removed) : viewAtTime.view;
  const switches = specs.flatMap((spec) => findSwitchToOlderData(view, view.services.byName(spec.name), spec));
  const changes = switches
    .filter((one) => needsConsent(view, one))
    .flatMap((one) => [describeOlderData(one, now), ...adviseOnProjectVolume(one)]);
  if (changes.length > 0) throw swarmError('OLDER_DATA', { changes: changes.join('. ') });
}

/**
 * Returns a data epoch above those of all known write records, even if the leader's clock has gone back. After a
 * restore of the managers, nodes that have not been asked yet (`unsurveyed_nodes`) may still report later records. The
 * epoch normally jumps to the current time, which would override those records. So in that situation it only does with
 * a user's consent. Returns 0 if the cluster's feature level (its version) is too low for write records.
 */
export function computeNextEpoch({ view, now }: ViewAtTime, stored: Service | undefined, hasConsent: boolean): number {
  if (getClusterLevel(view) < WRITE_RECORDS_LEVEL) return 0;
  const mayMissRecords = Boolean(view.cluster()?.unsurveyed_nodes.length) && !hasConsent;
  const next = Math.max(
    mayMissRecords ? 0 : Math.floor(now),
    (stored?.data_epoch ?? 0) + 1,
    findHighestEpoch(view) + 1,
  );
  return Math.min(next, limits.data_epoch_max);
}

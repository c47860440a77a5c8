/**
 * Detects when a service would silently switch to older data: a directory (volume or host folder) that it wrote to
 * before the one it wrote to last. Applies the rule in model/directories/older-data.ts to the store. The evidence is
 * the nodes' write records, which are ordered by the service's data epoch, a number that rises whenever its directories
 * change. Pure.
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
  type Directory,
} from '../../../model/directories/directory.js';
import {
  adviseOnProjectVolume,
  describeOlderData,
  findOlderData,
  isConvertedOriginal,
  listTrackedMounts,
  listWrites,
  type NodeWrite,
  type OlderData,
} from '../../../model/directories/older-data.js';
import { WRITE_RECORDS_LEVEL } from '../../../model/features/table.js';
import { convertedBy, volumeMountsOf } from '../../../model/host-paths/conversion.js';
import { entryOf } from '../../../model/host-paths/entries.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { nodeName } from '../../../model/node/name.js';
import { isUsedBy } from '../../../model/volume/copies.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { draftOf } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { clusterLevel, nodeLevel } from '../objects/levels.js';
import { findHighestEpoch, listNodeWrites } from './node-writes.js';

export interface ViewAtTime {
  view: StoreView;
  now: Millis;
}

/** Returns a view of the store without the named services. */
export function withoutServices(view: StoreView, names: readonly string[]): StoreView {
  const draft = draftOf(view);
  for (const name of names) draft.services.remove(view.services.byName(name)?.id ?? '');
  return draft;
}

/** Returns the older data that the specification mounts, whether or not a user has accepted it before. */
function findInSpec(view: StoreView, spec: ServiceSpec, unrecorded: readonly NodeWrite[] = []): OlderData[] {
  if (!spec.task_template.container_spec.mounts.some(({ read_only }) => !read_only)) return [];
  const hasEarlierData = (directory: Directory, newer: NodeWrite): boolean =>
    isHostFolder(directory)
      ? newer.is_project_folder && wasFolderUsed(view, spec.name, directory)
      : [...view.volumes.byName(directory.volume)].some((volume) => volume.has_data && isUsedBy(volume, spec.name));
  const task = firstTaskOf(spec, view.services.byName(spec.name)?.id);
  const here = listNodeWrites(view, 'byDirectory', listDirectories(spec).map(formatDirectory));
  const isRemoved = (name: string): boolean => name !== spec.name && !view.services.byName(name);
  const stack = spec.labels[STACK_LABEL];
  const ofStack = stack !== undefined && here.length > 0 ? listNodeWrites(view, 'byStack', [stack]) : [];
  const writers = [...here, ...ofStack.filter(({ service }) => isRemoved(service))].map(({ service }) => service);
  const writes = listNodeWrites(view, 'byService', [...new Set([spec.name, ...writers])]);
  const recorded = findOlderData(task, [...writes, ...unrecorded], { hasEarlierData, isRemoved });
  const converted = findConvertedOriginals(view, spec);
  return [
    ...recorded,
    ...converted.filter(({ directory }) => !recorded.some((one) => sameMessage(one.directory, directory))),
  ];
}

function wasFolderUsed(view: StoreView, name: string, folder: Directory): boolean {
  const stored = view.services.byName(name);
  const versions = stored ? [stored, ...view.serviceRevisions.byService(stored.id)] : [];
  return (
    versions.some(({ spec }) => listDirectories(spec).some((directory) => isSameDirectory(directory, folder))) ||
    [...view.nodes.values()].some((node) => entryOf(node, folder.path)?.written)
  );
}

/**
 * Finds mounts of host folders that an earlier deploy has converted into volumes. The stack's history records a
 * conversion before any task has run, and also for nodes without write records.
 */
function findConvertedOriginals(view: StoreView, spec: ServiceSpec): OlderData[] {
  const { name: service, labels } = spec;
  const history = view.stackRevisions.byStack(labels[STACK_LABEL] ?? '');
  return history.flatMap((revision) =>
    convertedBy(revision).flatMap((folder) => {
      const { node_id, path, volume } = folder;
      // A later deploy may have stopped using the volume on purpose.
      const versions = history.flatMap(({ number, state, services }) =>
        number === revision.number || (number > revision.number && state === 'succeeded') ? services : [],
      );
      const last = versions.findLast(({ name }) => name === service);
      const hasData = [...view.volumes.byName(volume)].some(({ has_data }) => has_data);
      const [mount] = last && hasData ? volumeMountsOf(last, folder) : [];
      if (!mount) return [];
      const times = { epoch: parseTime(revision.created_at), last_write: revision.created_at, in_use: false };
      const node = view.nodes.get(node_id);
      const write = {
        service,
        stack: revision.stack,
        target: mount.target,
        node: node ? nodeName(node) : '',
        is_project_folder: true,
        ...times,
      };
      return listTrackedMounts(firstTaskOf(spec))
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
export const findUnacceptedData = (view: StoreView, service: Service): OlderData[] =>
  findInSpec(view, service.spec).filter((found) => found.isData && isUnknownSwitch(view, service, found));

/** Describes why a task is blocked by older data, and the two ways to unblock it. */
export function describeUnacceptedData(found: OlderData, { name, labels }: ServiceSpec): string {
  const stack = labels[STACK_LABEL];
  const newer =
    stack === undefined
      ? `mount the ${formatDirectory(found.newer)} in its place`
      : `deploy the current file of stack ${stack} again`;
  const older = `use "swarm service update --accept-older-data ${shellQuote(name)}"`;
  return `${describeOlderData(found)}. To go on with the newer data, ${newer}. To go on without it, ${older}`;
}

/** Whether the newer write has a higher epoch than the store knows, so that the store must have lost the switch. */
const isUnknownSwitch = (view: StoreView, { data_epoch }: Service, { newer }: OlderData): boolean =>
  newer.epoch > Math.max(data_epoch, view.services.byName(newer.service)?.data_epoch ?? 0);

const listDirectories = (spec: ServiceSpec): Directory[] =>
  listTrackedMounts(firstTaskOf(spec)).flatMap(({ directory, isWritable }) => (isWritable ? directory : []));

export const hasDirectories = (spec: ServiceSpec): boolean => listDirectories(spec).length > 0;

export const hasSameDirectories = (a: ServiceSpec, b: ServiceSpec): boolean =>
  sameMessage(listDirectories(a), listDirectories(b));

/** Returns the older data to which `spec` would switch a service. `stored` is undefined for a new service. */
export function findSwitchToOlderData(view: StoreView, stored: Service | undefined, spec: ServiceSpec): OlderData[] {
  if (stored && hasSameDirectories(stored.spec, spec)) return [];
  const present = stored ? listDirectories(stored.spec) : [];
  const isKept = ({ directory }: OlderData): boolean => present.some((one) => sameMessage(one, directory));
  const unrecorded = stored ? inferWrites(view, stored, spec) : [];
  return findInSpec(view, spec, unrecorded).filter(
    (found) => !stored || !isKept(found) || isUnknownSwitch(view, stored, found),
  );
}

/**
 * Infers the writes to the directories that `next` no longer mounts, from tasks whose nodes are too old to keep write
 * records or have not sent them yet.
 */
function inferWrites(view: StoreView, stored: Service, next: ServiceSpec): NodeWrite[] {
  const kept = listDirectories(next);
  return [...view.tasks.byService(stored.id)].flatMap((task) => {
    const node = view.nodes.get(task.node_id);
    const in_use = task.status.state === 'running' && node?.status.state === 'ready';
    if (!node || task.running_since === '' || (!in_use && nodeLevel(node) >= WRITE_RECORDS_LEVEL)) return [];
    return listWrites(task, task.status.written_volumes)
      .filter((write) => !kept.some((directory) => isSameDirectory(directory, write)))
      .map((write) => ({
        ...write,
        in_use,
        epoch: task.data_epoch,
        last_write: task.updated_at,
        node: nodeName(node),
      }));
  });
}

/**
 * Whether the switch needs a user's consent. A return to a converted folder always does, whatever the cluster's
 * defaults are.
 */
export function needsConsent(view: StoreView, found: OlderData): boolean {
  const cluster = view.cluster();
  return (
    isConvertedOriginal(found) || (found.isData && cluster !== undefined && hasDefault(cluster, 'older_data_refused'))
  );
}

/** Whether the leader may roll the service back to `earlier` automatically, without a user's consent. */
export const mayRollBackTo = (view: StoreView, stored: Service, earlier: ServiceSpec): boolean =>
  !findSwitchToOlderData(view, stored, earlier).some((found) => needsConsent(view, found));

/**
 * Whether a slot may continue with an earlier version. This is allowed as long as other tasks still use that version's
 * data.
 */
export const mayContinueWith = (view: StoreView, stored: Service, earlier: ServiceSpec): boolean =>
  !findSwitchToOlderData(view, stored, earlier).some((found) => needsConsent(view, found) && !found.older?.in_use);

/**
 * Returns the directories that the service has never written to, and that replace a directory that it has written to.
 */
export function findReplacements(view: StoreView, stored: Service | undefined, spec: ServiceSpec): OlderData[] {
  const writes = listNodeWrites(view, 'byService', [spec.name]);
  const present = stored ? listDirectories(stored.spec) : [];
  return findOlderData(firstTaskOf(spec), writes, { hasEarlierData: () => true }).filter(
    ({ directory, older }) => !older && !present.some((one) => isSameDirectory(one, directory)),
  );
}

/** Throws OLDER_DATA if one of the specifications needs a user's consent. */
export function checkNoOlderData(
  moment: ViewAtTime,
  specs: readonly ServiceSpec[],
  removed: readonly string[] = [],
): void {
  const { now } = moment;
  const view = removed.length > 0 ? withoutServices(moment.view, removed) : moment.view;
  const found = specs.flatMap((spec) => findSwitchToOlderData(view, view.services.byName(spec.name), spec));
  const changes = found
    .filter((one) => needsConsent(view, one))
    .flatMap((one) => [describeOlderData(one, now), ...adviseOnProjectVolume(one)]);
  if (changes.length > 0) throw swarmError('OLDER_DATA', { changes: changes.join('. ') });
}

/**
 * Returns a data epoch above those of all known write records, even if the leader's clock has gone back. After a
 * restore of the managers, nodes may still report later records. Only a user's consent may override those, so the epoch
 * does not jump to the current time without it.
 */
export function computeNextEpoch({ view, now }: ViewAtTime, stored: Service | undefined, hasConsent: boolean): number {
  if (clusterLevel(view) < WRITE_RECORDS_LEVEL) return 0;
  const mayMissRecords = Boolean(view.cluster()?.unsurveyed_nodes.length) && !hasConsent;
  const next = Math.max(
    mayMissRecords ? 0 : Math.floor(now),
    (stored?.data_epoch ?? 0) + 1,
    findHighestEpoch(view) + 1,
  );
  return Math.min(next, limits.data_epoch_max);
}

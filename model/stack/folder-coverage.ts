/**
 * Decides which files and folders of the hosts the backup sets of a stack include, and which written data they lack
 * although no user has excluded it. Pure.
 */
import type { FolderRecord } from '../../proto/gen/swarm/v1/FolderRecord.js';
import type { MissingVolume } from '../../proto/gen/swarm/v1/MissingVolume.js';
import type { StackFiles } from '../../proto/gen/swarm/v1/StackFiles.js';
import type { Cluster, Mount, Node, ServiceSpec, StackDefinition } from '../../proto/types.js';
import { getServiceMounts } from '../dataset/service-mounts.js';
import { hasChanged, listDirectoryUses, type DataView } from '../dataset/use.js';
import { classifyStorage, findHostFolder } from '../directories/storage.js';
import { mayHaveData, isUserPath, isWithin } from '../host-paths/binds.js';
import { cleanPath, getHostPathState } from '../host-paths/entries.js';
import { BACKUP_INCLUDE_LABEL } from '../labels.js';
import { formatSetting, isTargetListed } from '../service/label-settings.js';
import { isCacheVolume } from '../volume/anonymous.js';
import { findMountedFolder, formatFolderRecordName } from '../volume/host-folder.js';
import { findUntrackedReason } from '../volume/policy.js';
import { findStackBackupPolicy, resolveStackBackup } from './backup.js';

export interface CoverageView extends DataView {
  stackDefinitions: { byStack(stack: string): Iterable<StackDefinition> };
  cluster(): Cluster | undefined;
}

export type CoveredFolder = Pick<FolderRecord, 'path' | 'is_in_project' | 'is_read_only' | 'is_written'>;

interface ServiceMount {
  spec: ServiceSpec;
  mount: Mount;
}

/** Whether a user has said that the mount's data needs no backup, or the service has no backups at all. */
function isExcludedMount({ spec, mount }: ServiceMount, cluster: Cluster | undefined): boolean {
  return (
    (resolveStackBackup(spec, cluster)?.excluded.includes(mount.source) ?? true) || isCacheVolume(spec, mount.target)
  );
}

export const isIncludedMount = ({ spec, mount }: ServiceMount): boolean =>
  isTargetListed(spec.labels[BACKUP_INCLUDE_LABEL], mount.target);

/** Returns the mounts that the stack's backups should have. */
function listWantedMounts(view: CoverageView, stack: string): ServiceMount[] {
  const services = [...view.services.byStack(stack)];
  if (!findStackBackupPolicy(services, view.cluster())) return [];
  return services
    .flatMap(({ spec }) => spec.task_template.container_spec.mounts.map((mount) => ({ spec, mount })))
    .filter((each) => !isExcludedMount(each, view.cluster()));
}

/**
 * Returns the paths that get a record each: those in the project, and those that a user has included. A path within
 * another is part of that one. Read-only paths are there so that the stack can start on a new host.
 */
export function listCoveredFolders(view: CoverageView, stack: string): CoveredFolder[] {
  const mounted = listWantedMounts(view, stack).flatMap((each) => {
    const path = findMountedFolder(each.mount);
    return path === undefined ? [] : { ...each, path };
  });
  const candidates = mounted.filter(
    (each) => (isIncludedMount(each) || isInProject(view, stack, each.path)) && isLocalPath(view, each.path),
  );
  const isWritable = ({ mount }: ServiceMount): boolean => !mount.read_only;
  // A read-only path is only restored where it is missing, so it must not stand for a writable part of it.
  const eligible = candidates.filter(
    (each) => isWritable(each) || !mounted.some((other) => isWritable(other) && isWithin(other.path, each.path)),
  );
  const paths = [...new Set(eligible.map(({ path }) => path))];
  return paths
    .filter((path) => !paths.some((outer) => outer !== path && hasPart(view, outer, path)))
    .map((path) => {
      const parts = mounted.filter((each) => hasPart(view, path, each.path));
      return {
        path,
        is_in_project: isInProject(view, stack, path),
        is_read_only: !parts.some(isWritable),
        is_written: parts.some((each) => isWrittenMount(view, each)),
      };
    });
}

export type ProjectLocation = Pick<StackFiles, 'folder' | 'is_remote' | 'is_uploaded'>;

/** Whether the stack files were read on a node, from a folder that has the path. */
export const isInCheckout = (files: ProjectLocation | undefined, path: string): boolean =>
  files !== undefined &&
  !files.is_remote &&
  !files.is_uploaded &&
  isUserPath(files.folder) &&
  isWithin(path, files.folder);

/**
 * A specification does not say that its file had a relative path, but the stored files say where they were. The record
 * keeps the answer, since the next deploy may come from another machine, and a set has no stack files.
 */
export function isInProject(
  view: Pick<CoverageView, 'stackDefinitions' | 'volumes'>,
  stack: string,
  path: string,
): boolean {
  return (
    [...view.stackDefinitions.byStack(stack)].some(({ files }) => isInCheckout(files, path)) ||
    [...view.volumes.byName(formatFolderRecordName(path))].some(({ host_folder }) => host_folder?.is_in_project)
  );
}

/** Other hosts may write to a network file system, so no node could freeze it. */
const isLocalPath = (view: CoverageView, path: string): boolean =>
  ![...view.nodes.values()].some((node) => getHostPathState(node, path).shared || isSpecial(node, path));

const isSpecial = (node: Node, path: string): boolean => getHostPathState(node, path).content === 'special';

/** Whether a backup of `outer` has the files of `path`. It has only the link, if a symbolic link leads out of it. */
function hasPart(view: CoverageView, outer: string, path: string): boolean {
  if (!isWithin(path, outer)) return false;
  return [...view.nodes.values()].every((node) => {
    const real = getHostPathState(node, path).real_path;
    return !real || isWithin(real, getHostPathState(node, outer).real_path || outer);
  });
}

/** A node reports a first write with a delay, so a target at which programs keep their state counts from the start. */
function isWrittenMount(view: CoverageView, { spec, mount }: ServiceMount): boolean {
  if (mount.read_only) return false;
  const mounts = getServiceMounts(spec);
  const tracked = mounts.findAt(cleanPath(mount.target));
  // No node keeps a record of a source that has the node or the task in its name.
  if (!tracked) return true;
  return (
    !mounts.isMarkedAsCache(tracked) &&
    (mounts.holdsData(tracked) ||
      listDirectoryUses(view, tracked).some((use) => use.owner === spec.name && hasChanged(use)))
  );
}

/** Returns the written data that the stack's sets lack, each with the cure. */
export function listUncoveredData(view: CoverageView, stack: string): MissingVolume[] {
  const covered = listCoveredFolders(view, stack);
  const found = listWantedMounts(view, stack).flatMap((each) => {
    const obstacle = explainUncovered(view, each, covered);
    if (obstacle === undefined || !isWrittenMount(view, each)) return [];
    const id = findMountedFolder(each.mount) ?? each.mount.source;
    return { id, reason: `${id} of ${each.spec.name} ${obstacle}`, backup_time: '', is_skipped: false, label: '' };
  });
  return [...new Map(found.map((each) => [each.id, each])).values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function explainUncovered(
  view: CoverageView,
  { spec, mount }: ServiceMount,
  covered: readonly CoveredFolder[],
): string | undefined {
  const [folder, path] = [findHostFolder(mount), findMountedFolder(mount)];
  const exclusion = formatSetting('x-backup-exclude', [mount.target]);
  const describe = (obstacle: string): string =>
    `cannot be backed up, since ${obstacle}. Back it up in another way, and give the service ${exclusion}`;
  if (mount.source === '' || classifyStorage(mount).kind === 'memory') return undefined;
  if (path !== undefined) {
    if (!mayHaveData(path) || covered.some((each) => hasPart(view, each.path, path))) return undefined;
    if ([...view.nodes.values()].some((node) => isSpecial(node, path))) return undefined;
    if (!isLocalPath(view, path)) return describe('it is on a network file system');
    const inclusion = formatSetting('x-backup-include', [mount.target]);
    return `is outside the project. To back it up, give the service ${inclusion}. To leave it out, use ${exclusion}`;
  }
  if (folder !== undefined)
    return mayHaveData(folder) ? describe('its path is a template, or leads into a volume') : undefined;
  const hasDriver = [...view.volumes.byName(mount.source)].some(({ has_driver }) => has_driver);
  const reason = hasDriver ? 'it was created with a driver or options' : findUntrackedReason(spec, mount.source);
  return reason && describe(reason);
}

/**
 * Finds out which data of stacks is backed up, by default or by `x-backup`, and which is not, for warnings. Local
 * volumes can be backed up, including the "project folders" that a deploy uploads into volumes, and so can the host
 * folders that folder-coverage.ts selects. Pure.
 */
import { formatShortList } from '../../lib/short-list.js';
import { makeMount } from '../../proto/blank.js';
import type { BackupPolicy, Cluster, Mount, ServiceSpec, Volume } from '../../proto/types.js';
import { classifyStorage, findHostFolder } from '../directories/storage.js';
import { isUserPath, mayHaveData } from '../host-paths/binds.js';
import { COPY_LABEL, STACK_LABEL } from '../labels.js';
import { isReproducibleVolume } from '../project/mounts.js';
import { isKeptForNextTask, isCacheVolume } from '../volume/anonymous.js';
import { findMountedFolder, listEnclosingRecordNames } from '../volume/host-folder.js';
import { UNTRACKED_REASONS, findUntrackedReason } from '../volume/policy.js';
import { isExcludedTarget, ADD_STACK_BACKUP_ADVICE, buildInheritedPolicy, resolveStackBackup } from './backup.js';
import { isIncludedMount } from './folder-coverage.js';
import { formatSetting } from '../service/label-settings.js';

/** A volume or folder that a stack writes to. */
export interface StackDataLocation {
  stack: string;
  /** The name of a volume, or the path of a folder. */
  name: string;
  /** The source of its mounts. */
  source: string;
  /** Undefined if the data is not backed up. */
  policy?: BackupPolicy | undefined;
  /** Why `x-backup` cannot cover the data. */
  obstacle?: 'host folder' | 'bind volume' | 'volume driver' | 'named by node or task';
}

/**
 * Lists the data of all stacks, except volumes that have opted out of backups, caches without a backup, and stacks
 * that were restored as a copy under another name. A project folder that the managers have no record of (in `volumes`)
 * has no data yet, and is left out too. `specs` must include all services, since stacks may share a volume.
 */
export function listStackData(
  specs: readonly ServiceSpec[],
  volumes: Iterable<Volume>,
  cluster?: Cluster,
  isInProject: (stack: string, path: string) => boolean = () => false,
): StackDataLocation[] {
  const volumeRecords = Map.groupBy(volumes, ({ name }) => name);
  const anonymous = Map.groupBy([...volumeRecords.values()].flat(), (volume) => volume.anonymous?.service);
  const dataMounts = specs.flatMap((spec) =>
    [...spec.task_template.container_spec.mounts, ...listKeptMounts(spec, anonymous.get(spec.name))]
      .filter((mount) => mayHoldData(mount) || isNeededFromHost(spec, mount))
      .map((mount) => ({ spec, mount })),
  );
  const policies = new Map([
    ...dataMounts.flatMap(({ spec, mount: { source } }) => {
      const policy = resolveStackBackup(spec, cluster);
      return policy && !policy.excluded.includes(source)
        ? [[source, buildInheritedPolicy(policy, spec.name)] as const]
        : [];
    }),
    ...specs
      .flatMap((spec) => spec.volumes)
      .flatMap(({ source, backup }) => (backup ? [[source, backup] as const] : [])),
  ]);
  const locations = dataMounts.flatMap(({ spec, mount }): StackDataLocation[] => {
    const { labels, task_template: task, stack_backup, backup_opt_out: optOut } = spec;
    const { source, target } = mount;
    const stack = labels[STACK_LABEL];
    if (stack === undefined || COPY_LABEL in labels || isExcludedTarget(spec, target)) return [];
    if ((stack_backup?.excluded ?? optOut?.sources)?.includes(source) || (optOut?.stack && !policies.has(source)))
      return [];
    if (isReproducibleVolume({ spec: task }, spec, source) && !volumeRecords.has(source)) return [];
    const path = findMountedFolder(mount);
    const isCoverable =
      path !== undefined &&
      (isIncludedMount({ spec, mount }) ||
        isInProject(stack, path) ||
        listEnclosingRecordNames(path).some((name) =>
          volumeRecords.get(name)?.some(({ host_folder }) => host_folder?.is_in_project),
        ));
    if (isCoverable && mount.read_only) return [];
    const obstacle = isCoverable ? undefined : findBackupObstacle(spec, mount, volumeRecords.get(source));
    const policy = obstacle ? undefined : policies.get(source);
    if (policy === undefined && isCacheVolume(spec, target)) return [];
    const name = volumeRecords.get(source)?.[0]?.anonymous
      ? `the anonymous volume of ${spec.name} at ${target}`
      : (task.container_spec.project_mounts.find(({ volume }) => volume === source)?.path ?? source);
    return [{ stack, name, source, policy, ...(obstacle && { obstacle }) }];
  });
  const distinct = new Map(locations.map((data) => [`${data.stack} ${data.name}`, data]));
  return [...distinct].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, data]) => data);
}

/** Returns the anonymous volumes that the service's slots keep, as if it mounted them by their names. */
const listKeptMounts = (spec: ServiceSpec, records: readonly Volume[] = []): Mount[] =>
  records.flatMap(({ name, anonymous }) =>
    anonymous && isKeptForNextTask(spec, anonymous)
      ? makeMount({ type: 'volume', source: name, target: anonymous.target })
      : [],
  );

function mayHoldData(mount: Mount): boolean {
  if (mount.read_only || mount.source === '') return false;
  const storage = classifyStorage(mount);
  return storage.kind === 'folder' ? mayHaveData(storage.path) : storage.kind !== 'memory';
}

/**
 * Whether this is a host folder with the user's own files in a stack that is backed up as a whole. Even a read-only one
 * counts: the user expects to restore the stack on a new host, which would lack those files.
 */
const isNeededFromHost = ({ stack_backup }: ServiceSpec, mount: Mount): boolean =>
  stack_backup !== null && isUserPath(findHostFolder(mount) ?? '');

/**
 * Returns why the mount cannot be backed up. The managers do not track volumes that have a driver, or whose name is a
 * template that depends on the node or task. For an external volume, only the managers' record of it shows whether it
 * has a driver.
 */
function findBackupObstacle(
  spec: ServiceSpec,
  mount: Mount,
  records: readonly Volume[] = [],
): StackDataLocation['obstacle'] {
  if (findHostFolder(mount) !== undefined) return mount.type === 'bind' ? 'host folder' : 'bind volume';
  if (records.some(({ anonymous }) => anonymous)) return undefined;
  const reason = findUntrackedReason(spec, mount.source);
  if (reason === UNTRACKED_REASONS.name) return 'named by node or task';
  return reason !== undefined || records.some(({ has_driver }) => has_driver) ? 'volume driver' : undefined;
}

const MAX_STACKS_SHOWN = 3;

/**
 * Returns a note about the data that is not backed up, if there is any. `maxNames` limits the names for each stack.
 */
export function describeMissingBackups(all: readonly StackDataLocation[], maxNames?: number): string[] {
  const unprotected = all.filter(({ policy }) => policy === undefined);
  if (unprotected.length === 0) return [];
  const formatLocation = ({ name, obstacle }: StackDataLocation): string =>
    name.replace(/\{\{.*?\}\}/g, '*') + (obstacle ? ` (${obstacle})` : '');
  const stacks = [...Map.groupBy(unprotected, ({ stack }) => stack)].map(
    ([stack, data]) => `${formatShortList(data.map(formatLocation), maxNames)} in stack ${stack}`,
  );
  const more = stacks.length > MAX_STACKS_SHOWN ? '; and more, which "swarm stack plan" names' : '';
  const has = (...obstacles: StackDataLocation['obstacle'][]): boolean =>
    unprotected.some(({ obstacle }) => obstacles.includes(obstacle));
  const advice = [
    has(undefined) && `To back up local volumes and the folders of the project, ${ADD_STACK_BACKUP_ADVICE}`,
    has('host folder', 'bind volume') &&
      `To back up a host folder outside the project, give its service ${formatSetting('x-backup-include', ['TARGET'])}`,
    unprotected.some(({ obstacle }) => obstacle) &&
      `For data that needs no backup here, add ${formatSetting('x-backup-exclude', ['TARGET'])}`,
  ].filter(Boolean);
  return [`data without a backup: ${stacks.slice(0, MAX_STACKS_SHOWN).join('; ')}${more}. ${advice.join('. ')}`];
}

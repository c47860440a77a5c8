/**
 * Reconciles the records of host folders (model/volume/host-folder.ts) with the stacks whose sets include them. A folder
 * has a record for each node on which tasks have it. A record follows its tasks, so that its backups stay in one
 * repository, and a start on an empty folder makes the next one suspect. Pure.
 */
import { getHostPathState, pathExists } from '../../../model/host-paths/entries.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isGlobal } from '../../../model/service/job-runs.js';
import { buildInheritedPolicy, findStackBackupPolicy, findDefaultBackupPolicy } from '../../../model/stack/backup.js';
import { listCoveredFolders, type CoveredFolder } from '../../../model/stack/folder-coverage.js';
import { hasStarted, isDesiredToRun, isTerminal } from '../../../model/task/state.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { formatFolderRecordName, listMountedFolders, mountsFolder } from '../../../model/volume/host-folder.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { hasAnyGoodBackup } from '../../../model/volume/secondary-backups.js';
import { makeVolumePolicy } from '../../../proto/blank.js';
import { makeVolume } from '../../../proto/objects.js';
import type { BackupPolicy, Service, Task, Volume } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { findFreeId, formatNodeName } from './find.js';
import { diffRecords } from './records.js';
import { hasHeldBackup } from './retention.js';
import { withSecondaryBackups, type DefaultCoverage } from './secondary-backups.js';
import { withWriteGap } from './write-gap.js';

type StackFolder = CoveredFolder & { stack: string };

/** A service that mounts the folder or a part of it, with the nodes on which it has that. */
interface FolderUser {
  service: Service;
  nodeIds: string[];
}

/**
 * Returns the changes of all such records. A folder without data of the tasks gets its first record only for a set of
 * the stack `preparedStack`, so that it does not make its stack one that needs backups. `now` is an RFC 3339 time.
 */
export function reconcileFolderRecords(view: StoreView, now: string, preparedStack = ''): StoreChange[] {
  const stacks = new Set(
    [...view.services.values()].flatMap(({ spec }) =>
      listMountedFolders(spec.task_template).length > 0 ? (spec.labels[STACK_LABEL] ?? []) : [],
    ),
  );
  const covered = [...stacks].flatMap((stack) =>
    listCoveredFolders(view, stack).map((folder) => ({ ...folder, stack })),
  );
  const foldersByPath = Map.groupBy(covered, ({ path }) => path);
  const recordsByPath = Map.groupBy(view.volumes.values(), ({ host_folder }) => host_folder?.path);
  return [...new Set([...foldersByPath.keys(), ...recordsByPath.keys()])].flatMap((path) => {
    if (path === undefined) return [];
    const stored = recordsByPath.get(path) ?? [];
    if (!stored.every((record) => volumeAllows(view, record, 'change of records'))) return [];
    const folders = selectOwners(foldersByPath.get(path) ?? []);
    const isWanted =
      stored.length > 0 || folders.some(({ is_written, stack }) => is_written || stack === preparedStack);
    return diffRecords(stored, isWanted ? computeRecords(view, { path, folders, stored, now }) : []);
  });
}

/** A stack that only reads must neither stop the writers nor restore older data over theirs. */
function selectOwners(folders: readonly StackFolder[]): readonly StackFolder[] {
  const writers = folders.filter(({ is_read_only }) => !is_read_only);
  return writers.length > 0 ? writers : folders;
}

interface FolderInput {
  path: string;
  folders: readonly StackFolder[];
  stored: readonly Volume[];
  now: string;
}

function computeRecords(view: StoreView, { path, folders, stored, now }: FolderInput): Volume[] {
  const is_read_only = folders.every((folder) => folder.is_read_only);
  const is_written =
    !is_read_only && [...folders, ...stored.flatMap(({ host_folder }) => host_folder ?? [])].some((f) => f.is_written);
  const records = stored.map((record) => withoutArrivedServices(view, record));
  const users = folders
    .flatMap(({ stack }) => [...view.services.byStack(stack)])
    .filter(({ spec }) => spec.task_template.container_spec.mounts.some((mount) => mountsFolder(mount, path)))
    // Each node has its own settings for a global service, and no restore needs them elsewhere.
    .filter((service) => is_written || !isGlobal(service))
    .map((service) => ({ service, nodeIds: listUsedNodes(view, service, path, records) }));
  const nodeIds = [...new Set(users.flatMap((user) => user.nodeIds))].filter(
    (id) => is_written || records.some(({ node_id }) => node_id === id) || canBackUpSettings(view, id, path),
  );
  placeRecords(view, records, { path, nodeIds, mayMove: nodeIds.length === 1 || !is_written });
  const backup = buildFolderPolicy(view, folders, users, is_written);
  const coverage = findFolderCoverage(view, folders, users);
  return records.flatMap((record): Volume[] => {
    // Tasks that wait for a removed node still have their data there.
    const isAwaited = nodeIds.length === 0 && users.length > 0 && record.in_use;
    if (!backup || !(isAwaited || nodeIds.includes(record.node_id)))
      return isWorthKeeping(record) || hasHeldBackup(view, record)
        ? [withSecondaryBackups(view, { ...record, in_use: false, stacks: [] }, undefined)]
        : [];
    const residents = users.filter(
      ({ service, nodeIds: ids }) => !isGlobal(service) && ids.every((id) => id === record.node_id),
    );
    const next = makeVolume({
      ...record,
      in_use: true,
      services: residents.map(({ service }) => service.spec.name).sort(),
      stacks: folders.map(({ stack }) => stack).sort(),
      policy: makeVolumePolicy({ backup }),
      host_folder: {
        ...record.host_folder,
        ...{ path, is_read_only, is_written, is_in_project: folders.some((folder) => folder.is_in_project) },
      },
    });
    const consumers = residents.map(({ service }) => ({ service, sample: buildFirstSlotTask(service.spec) }));
    return [withWriteGap(view, withSecondaryBackups(view, next, coverage), consumers, now)];
  });
}

const isWorthKeeping = (record: Volume): boolean =>
  hasAnyGoodBackup(record) ||
  record.backup_status.restored !== null ||
  Boolean(record.host_folder?.arriving_services.length);

/** Settings must not make a set partial, as they would on a node that cannot read them. */
function canBackUpSettings(view: StoreView, nodeId: string, path: string): boolean {
  const node = view.nodes.get(nodeId);
  return node !== undefined && pathExists(getHostPathState(node, path));
}

const listMountingTasks = (view: StoreView, { id }: Service, path: string): Task[] =>
  [...view.tasks.byService(id)].filter(
    (task) => !task.run && hasStarted(task) && task.spec.container_spec.mounts.some((m) => mountsFolder(m, path)),
  );

/** Returns where the last task of each slot has started. */
function listUsedNodes(view: StoreView, service: Service, path: string, records: readonly Volume[]): string[] {
  const arrivals = records.filter(({ host_folder }) => host_folder?.arriving_services.includes(service.spec.name));
  if (arrivals.length > 0) return arrivals.map(({ node_id }) => node_id);
  const last = new Map(listMountingTasks(view, service, path).map((task) => [task.slot || task.node_id, task]));
  return [...last.values()].flatMap(({ node_id, desired_state }) =>
    desired_state !== 'remove' && view.nodes.get(node_id) ? node_id : [],
  );
}

function withoutArrivedServices(view: StoreView, record: Volume): Volume {
  const { host_folder: folder } = record;
  if (!folder?.arriving_services.length) return record;
  const runs = (task: Task): boolean =>
    isDesiredToRun(task) && !isTerminal(task.status.state) && view.nodes.get(task.node_id)?.status.state === 'ready';
  const arriving_services = folder.arriving_services.filter((name) => {
    const service = view.services.byName(name);
    return !service || !listMountingTasks(view, service, folder.path).some(runs);
  });
  return { ...record, host_folder: { ...folder, arriving_services } };
}

/** Changes `records`, so that each of the nodes has one. */
function placeRecords(
  view: StoreView,
  records: Volume[],
  { path, nodeIds, mayMove }: { path: string; nodeIds: readonly string[]; mayMove: boolean },
): void {
  const name = formatFolderRecordName(path);
  const isTaken = (id: string): boolean => view.volumes.get(id) !== undefined || records.some((r) => r.id === id);
  for (const node_id of nodeIds.filter((id) => !records.some((record) => record.node_id === id))) {
    const index = mayMove ? records.findIndex((record) => !nodeIds.includes(record.node_id)) : -1;
    const left = records[index];
    if (left) {
      records[index] = { ...left, node_id, generation: left.generation + 1, has_data: true };
      continue;
    }
    const id = isTaken(name) ? findFreeId(`${name}@${formatNodeName(view, node_id)}`, isTaken) : name;
    records.push(makeVolume({ id, name, node_id, generation: 1, has_data: true }));
  }
}

/** Files that no task changes need no stop. A user's own target comes before the built-in one. */
function buildFolderPolicy(
  view: StoreView,
  folders: readonly StackFolder[],
  [user]: readonly FolderUser[],
  isWritten: boolean,
): BackupPolicy | undefined {
  const policies = folders.flatMap(
    ({ stack }) => findStackBackupPolicy(view.services.byStack(stack), view.cluster()) ?? [],
  );
  const policy = policies.find((each) => !isBuiltIn(each)) ?? policies[0];
  const backup = policy && user && buildInheritedPolicy(policy, user.service.spec.name);
  return backup?.method === 'stop' && !isWritten ? { ...backup, method: 'live' } : backup;
}

function findFolderCoverage(
  view: StoreView,
  folders: readonly StackFolder[],
  [user]: readonly FolderUser[],
): DefaultCoverage | undefined {
  const covering = folders.flatMap(({ stack }) => {
    const policy = findDefaultBackupPolicy(view.services.byStack(stack), view.cluster());
    return policy ? { stack, policy } : [];
  });
  const stacks = covering.map(({ stack }) => stack).sort();
  return covering[0] && user && { policy: buildInheritedPolicy(covering[0].policy, user.service.spec.name), stacks };
}

/**
 * Decides which version of its files a writable project folder should have. The "project" is the user's folder with the
 * stack file. A deploy uploads each of its subfolders that a service mounts, as a "fileset" that is identified by a
 * digest. A writable folder is kept in a volume, so all tasks share one version of it: that of the stack's last deploy
 * or rollback. Each deploy is stored as a revision. A "migration" is a service that must complete before others of its
 * stack start. Pure.
 */
import { findLastAdmittedRevision } from '../../../model/app-upgrade/state.js';
import { readStackLabel } from '../../../model/labels.js';
import { findFolderMount, listFolderMounts } from '../../../model/project/mounts.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isMigration } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import type { FolderVersion } from '../../../proto/gen/swarm/v1/FolderVersion.js';
import type { ProjectVersions } from '../../../proto/gen/swarm/v1/ProjectVersions.js';
import type { Service, ServiceRevision, StackRevision, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';

export interface DesiredFolder {
  stack: string;
  version: FolderVersion;
  /**
   * Whether running tasks get this version too. False until the folder's services have run stably with it, so that old
   * tasks keep their files until a new task starts.
   */
  is_due: boolean;
}

/**
 * Returns the desired versions of the stack's mounted folders. Empty for a stack without revisions, whose tasks carry
 * their own versions.
 */
export function listDesiredFolders(view: StoreView, stack: string): DesiredFolder[] {
  const lastRevision = findLastAdmittedRevision(view.stackRevisions.byStack(stack));
  if (!lastRevision) return [];
  const services = [...view.services.byStack(stack)];
  const isMounted = ({ volume }: FolderVersion): boolean => services.some(({ spec }) => findFolderMount(spec, volume));
  return lastRevision.folders
    .filter(isMounted)
    .map((stored) => ({ stack, ...computeDesiredFolder(view, lastRevision, stored) }));
}

function computeDesiredFolder(
  view: StoreView,
  lastRevision: StackRevision,
  stored: FolderVersion,
): Omit<DesiredFolder, 'stack'> {
  // After a failed deploy, the folder is reverted to its former files (`is_reverted`). A retry of a migration resumes
  // that deploy, so the folder gets the new files again. On the old files, the migration would succeed without doing
  // its work.
  const isResumed = ({ status }: Task): boolean => status.state !== 'complete' || status.timestamp > stored.since;
  if (stored.is_reverted && !listFolderMigrations(view, lastRevision, stored).some(isResumed))
    return { version: { ...stored, digest: stored.former_digest }, is_due: true };
  const rolledBackVersion = findRolledBackVersion(view, lastRevision, stored);
  if (rolledBackVersion || lastRevision.cause !== 'deployed' || lastRevision.state === 'succeeded')
    return { version: rolledBackVersion ?? stored, is_due: true };
  const hasRunStably =
    !isRevisionInProgress(lastRevision) &&
    listFolderServices(view, lastRevision, stored).every((service) => hasRunStablyWithFolder(view, service, stored));
  return { version: stored, is_due: hasRunStably };
}

/** Whether a revision of the service that mounts these files has run stably (its outcome is 'well'). */
export const hasRunStablyWithFolder = (view: StoreView, { id }: Service, { digest }: FolderVersion): boolean =>
  listRevisionsWithFileset(view, id, digest).some(({ outcome }) => outcome === 'well');

/**
 * Returns the tasks of migrations that run on this version of a folder, are about to, or have succeeded. One-off tasks
 * of `swarm run` (`task.run`) do not count.
 */
export function listFolderMigrations(
  view: StoreView,
  { services }: StackRevision,
  { volume, digest }: FolderVersion,
): Task[] {
  const isActive = (task: Task): boolean =>
    task.node_id !== '' && task.desired_state !== 'ready' && isDesiredToRun(task) && !isTerminal(task.status.state);
  return [...view.tasks.byVolume(volume)]
    .filter((task) => !task.run && (isActive(task) || task.status.state === 'complete'))
    .filter(
      ({ spec, service_name }) =>
        findFolderMount({ task_template: spec }, volume)?.digest === digest && isMigration(services, service_name),
    );
}

export const listDesiredFolderVersions = (view: StoreView, stack: string): FolderVersion[] =>
  listDesiredFolders(view, stack).map(({ version }) => version);

/**
 * Returns the revision's services that mount this version of a folder. Jobs and migrations count only if there are no
 * other such services.
 */
export function listFolderServices(
  view: StoreView,
  revision: StackRevision,
  { volume, digest }: FolderVersion,
): Service[] {
  const specs = revision.services.filter((spec) => findFolderMount(spec, volume)?.digest === digest);
  const serving = specs.filter((spec) => !isJob(spec) && !isMigration(revision.services, spec.name));
  return (serving.length > 0 ? serving : specs).flatMap(({ name }) => view.services.byName(name) ?? []);
}

export const hasPendingDeployStep = ({ steps, steps_done }: StackRevision, { spec }: Service): boolean =>
  steps.slice(steps_done).some(({ service }) => service === spec.name);

/**
 * Returns the folder's version if one of its services was rolled back. The folder is rolled back with the service, or
 * the old image would run on new files. `is_data` marks a folder that began without files from the project.
 */
function findRolledBackVersion(
  view: StoreView,
  lastRevision: StackRevision,
  stored: FolderVersion,
): FolderVersion | undefined {
  for (const service of listFolderServices(view, lastRevision, stored)) {
    const { digest, is_data } = findFolderMount(service.spec, stored.volume) ?? stored;
    if (digest === stored.digest || hasPendingDeployStep(lastRevision, service)) continue;
    return {
      ...stored,
      digest,
      is_data,
      since: listRevisionsWithFileset(view, service.id, digest)[0]?.created_at ?? stored.since,
    };
  }
  return undefined;
}

/** Returns the service's last consecutive revisions that mount the fileset with this digest, oldest first. */
export function listRevisionsWithFileset(view: StoreView, serviceId: string, digest: string): ServiceRevision[] {
  const mountsFileset = ({ spec }: ServiceRevision): boolean =>
    spec.task_template.container_spec.project_mounts.some((mount) => mount.digest === digest);
  const history = view.serviceRevisions.byService(serviceId);
  const historyUpToLastMount = history.slice(0, history.findLastIndex(mountsFileset) + 1);
  return historyUpToLastMount.slice(historyUpToLastMount.findLastIndex((revision) => !mountsFileset(revision)) + 1);
}

/**
 * Returns the versions of the project files that the tasks mount. `folders` are the writable folders, which are kept in
 * volumes. `copies` are the other files, of which each task gets its own copy.
 */
export function computeProjectVersions(
  view: StoreView,
  tasks: readonly Task[],
): { folders: DesiredFolder[]; copies: ProjectVersions['copies'] } {
  const mounting = tasks.filter(({ spec }) => spec.container_spec.project_mounts.length > 0);
  const folders = [...Map.groupBy(mounting, ({ service_labels }) => readStackLabel(service_labels))].flatMap(
    ([stack, groupTasks]) => {
      const volumes = new Set(groupTasks.flatMap(({ spec }) => listFolderMounts(spec).map(({ volume }) => volume)));
      return listDesiredFolders(view, stack).filter(({ version }) => volumes.has(version.volume));
    },
  );
  const copies = [...Map.groupBy(mounting, ({ service_id }) => service_id)].flatMap(([service_id, groupTasks]) => {
    const mounts = groupTasks
      .flatMap(({ spec }) => spec.container_spec.project_mounts)
      .filter(({ volume }) => volume === '');
    return [...new Set(mounts.map(({ digest }) => digest))].flatMap((digest) => {
      const [first] = listRevisionsWithFileset(view, service_id, digest);
      return first ? { service_id, digest, since: first.created_at } : [];
    });
  });
  return { folders, copies };
}

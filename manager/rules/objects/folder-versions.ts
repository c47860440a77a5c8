/**
 * Decides which version of its files a writable project folder should have. A deploy sends each mounted folder of the
 * user's project as a fileset, identified by a digest. A writable folder is kept in a volume, so it has a single
 * desired version for all tasks: that of the stack's last deploy or rollback. Pure.
 */
import { groupBy } from '../../../lib/group-by.js';
import { readStackLabel } from '../../../model/labels.js';
import { foldersOf } from '../../../model/project/folder-versions.js';
import { folderMountOf, folderMountsOf } from '../../../model/project/mounts.js';
import { isUnderWay } from '../../../model/revision/stack-history.js';
import { isMigration } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isTerminal, isWanted } from '../../../model/task/state.js';
import type { FolderVersion } from '../../../proto/gen/swarm/v1/FolderVersion.js';
import type { ProjectVersions } from '../../../proto/gen/swarm/v1/ProjectVersions.js';
import type { Service, ServiceRevision, StackRevision, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';

export interface WantedFolder {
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
export function wantedFolders(view: StoreView, stack: string): WantedFolder[] {
  const last = view.stackRevisions.byStack(stack).at(-1);
  if (!last) return [];
  const live = [...view.services.byStack(stack)];
  const isMounted = ({ volume }: FolderVersion): boolean => live.some(({ spec }) => folderMountOf(spec, volume));
  return foldersOf(last)
    .filter(isMounted)
    .map((stored) => ({ stack, ...wantedOf(view, last, stored) }));
}

function wantedOf(view: StoreView, last: StackRevision, stored: FolderVersion): Omit<WantedFolder, 'stack'> {
  // Retrying a migration resumes its release. On the old files, the migration would succeed without doing its work.
  const isResumed = ({ status }: Task): boolean => status.state !== 'complete' || status.timestamp > stored.since;
  if (stored.is_reverted && !migrationsOn(view, last, stored).some(isResumed))
    return { version: { ...stored, digest: stored.former_digest }, is_due: true };
  const earlier = rolledBack(view, last, stored);
  if (earlier || last.cause !== 'deployed' || last.state === 'succeeded')
    return { version: earlier ?? stored, is_due: true };
  const isTaken =
    !isUnderWay(last) && servicesWith(view, last, stored).every((service) => hasRunWell(view, service, stored));
  return { version: stored, is_due: isTaken };
}

export const hasRunWell = (view: StoreView, { id }: Service, { digest }: FolderVersion): boolean =>
  revisionsWith(view, id, digest).some(({ outcome }) => outcome === 'well');

/** Returns the tasks of migrations that run on this version of a folder, are about to, or have succeeded. */
export function migrationsOn(view: StoreView, { services }: StackRevision, { volume, digest }: FolderVersion): Task[] {
  const isActive = (task: Task): boolean =>
    task.node_id !== '' && task.desired_state !== 'ready' && isWanted(task) && !isTerminal(task.status.state);
  return [...view.tasks.byVolume(volume)]
    .filter((task) => !task.run && (isActive(task) || task.status.state === 'complete'))
    .filter(
      ({ spec, service_name }) =>
        folderMountOf({ task_template: spec }, volume)?.digest === digest && isMigration(services, service_name),
    );
}

export const wantedVersions = (view: StoreView, stack: string): FolderVersion[] =>
  wantedFolders(view, stack).map(({ version }) => version);

/**
 * Returns the revision's services that mount this version of a folder. Jobs and migrations count only if there are no
 * other such services.
 */
export function servicesWith(view: StoreView, revision: StackRevision, { volume, digest }: FolderVersion): Service[] {
  const specs = revision.services.filter((spec) => folderMountOf(spec, volume)?.digest === digest);
  const serving = specs.filter((spec) => !isJob(spec) && !isMigration(revision.services, spec.name));
  return (serving.length > 0 ? serving : specs).flatMap(({ name }) => view.services.byName(name) ?? []);
}

export const awaitsStep = ({ steps, steps_done }: StackRevision, { spec }: Service): boolean =>
  steps.slice(steps_done).some(({ service }) => service === spec.name);

/**
 * Returns the folder's version if one of its services was rolled back. The folder is rolled back with the service, or
 * the old image would run on new files.
 */
function rolledBack(view: StoreView, last: StackRevision, stored: FolderVersion): FolderVersion | undefined {
  for (const service of servicesWith(view, last, stored)) {
    const { digest, is_data } = folderMountOf(service.spec, stored.volume) ?? stored;
    if (digest === stored.digest || awaitsStep(last, service)) continue;
    return {
      ...stored,
      digest,
      is_data,
      since: revisionsWith(view, service.id, digest)[0]?.created_at ?? stored.since,
    };
  }
  return undefined;
}

/** Returns the service's last consecutive revisions that mount the fileset with this digest, oldest first. */
export function revisionsWith(view: StoreView, serviceId: string, digest: string): ServiceRevision[] {
  const mounts = ({ spec }: ServiceRevision): boolean =>
    spec.task_template.container_spec.project_mounts.some((mount) => mount.digest === digest);
  const history = view.serviceRevisions.byService(serviceId);
  const until = history.slice(0, history.findLastIndex(mounts) + 1);
  return until.slice(until.findLastIndex((revision) => !mounts(revision)) + 1);
}

/** Returns the versions of the project files that the tasks mount. */
export function projectVersionsFor(
  view: StoreView,
  tasks: readonly Task[],
): { folders: WantedFolder[]; copies: ProjectVersions['copies'] } {
  const mounting = tasks.filter(({ spec }) => spec.container_spec.project_mounts.length > 0);
  const folders = [...groupBy(mounting, ({ service_labels }) => readStackLabel(service_labels))].flatMap(
    ([stack, own]) => {
      const volumes = new Set(own.flatMap(({ spec }) => folderMountsOf(spec).map(({ volume }) => volume)));
      return wantedFolders(view, stack).filter(({ version }) => volumes.has(version.volume));
    },
  );
  const copies = [...groupBy(mounting, ({ service_id }) => service_id)].flatMap(([service_id, own]) => {
    const mounts = own.flatMap(({ spec }) => spec.container_spec.project_mounts).filter(({ volume }) => volume === '');
    return [...new Set(mounts.map(({ digest }) => digest))].flatMap((digest) => {
      const [first] = revisionsWith(view, service_id, digest);
      return first ? { service_id, digest, since: first.created_at } : [];
    });
  });
  return { folders, copies };
}

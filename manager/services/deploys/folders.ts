/**
 * Decides which version of the project's files each writable project folder gets in a revision of a stack. A project
 * folder is a volume that a deploy fills with files from the user's project; a digest identifies each version. If a
 * release fails, its folders are reverted to the former files. Pure.
 */
import { rfc3339 } from '../../../lib/clock.js';
import { someOf } from '../../../lib/some-of.js';
import { FOLDER_VERSIONS_LEVEL } from '../../../model/features/table.js';
import { foldersOf, versionsIn } from '../../../model/project/folder-versions.js';
import { folderMountOf } from '../../../model/project/mounts.js';
import { isJob } from '../../../model/service/mode.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import type { FolderVersion } from '../../../proto/gen/swarm/v1/FolderVersion.js';
import type { Service, StackRevision } from '../../../proto/types.js';
import {
  awaitsStep,
  hasRunWell,
  migrationsOn,
  servicesWith,
  wantedFolders,
  wantedVersions,
} from '../../rules/objects/folder-versions.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { standingOf } from '../../rules/specs/good-version.js';
import type { Moment } from '../../rules/tasks/plan.js';
import type { StoreView } from '../../store/kinds.js';
import { specOf } from './steps.js';

interface Origin {
  /** The revision to which a rollback returns. */
  target?: StackRevision | undefined;
  /** The `lost_folders` of the DeployStackRequest. */
  lost?: readonly string[];
}

/** Returns a new revision with the versions of its folders filled in. */
export function withFolders(
  { view, now }: Moment,
  revision: StackRevision,
  { target, lost = [] }: Origin = {},
): StackRevision {
  if (clusterLevel(view) < FOLDER_VERSIONS_LEVEL) return revision;
  const present = wantedFolders(view, revision.stack);
  const updates = revision.steps.filter(({ removes }) => !removes);
  const folders = versionsIn(revision.services, rfc3339(now)).map((own): FolderVersion => {
    const { version: before, is_due: isSettled } = present.find(({ version }) => version.volume === own.volume) ?? {};
    const steps = updates.filter((step) => folderMountOf(specOf(revision, step), own.volume));
    const restored = target && foldersOf(target).find(({ volume }) => volume === own.volume);
    const { digest, is_data } = restored ?? (steps.length === 0 ? before : undefined) ?? own;
    if (!before || before.is_data || lost.includes(own.volume)) return { ...own, digest, is_data, is_first: true };
    // If there are no old tasks, as after a restore, nothing needs the old files.
    const mayRevert = revision.cause === 'deployed' && steps.some(({ service_id }) => service_id !== '');
    const former = (!isSettled && before.former_digest) || before.digest;
    const { since, is_first } = digest === before.digest ? before : own;
    return { ...own, digest, is_data, since, is_first, former_digest: mayRevert && former !== digest ? former : '' };
  });
  return withRestarts(view, { ...revision, folders });
}

/** Returns the folders whose files the revision changes. */
export function changedFolders(view: StoreView, { stack, folders }: StackRevision): FolderVersion[] {
  const present = wantedVersions(view, stack);
  return folders.filter((next) =>
    present.some(({ volume, digest }) => volume === next.volume && digest !== next.digest),
  );
}

/**
 * Forces a restart of services whose specification already names the new files. After a failed release, their tasks may
 * have started with the old files.
 */
function withRestarts(view: StoreView, revision: StackRevision): StackRevision {
  const changed = revision.cause === 'deployed' ? changedFolders(view, revision) : [];
  const steps = revision.steps.map((step) => {
    const spec = view.services.get(step.service_id)?.spec;
    const names = ({ volume, digest }: FolderVersion): boolean =>
      spec !== undefined && !isJob(spec) && folderMountOf(spec, volume)?.digest === digest;
    return changed.some(names) ? { ...step, forces: true } : step;
  });
  return { ...revision, steps };
}

/**
 * For a failed or superseded revision, reverts each folder whose services have not adopted the new files. The folders
 * of other services keep the new files, since their migrations have run. A reverted folder gets the new files again if
 * a retry of its migration succeeds. Returns undefined if no folder changes.
 */
export function withRevertedFolders(moment: Moment, revision: StackRevision): StackRevision | undefined {
  if (revision.state !== 'failed' && revision.state !== 'superseded') return undefined;
  const resumed = revision.folders.filter((folder) => folder.is_reverted && hasResumed(moment.view, revision, folder));
  if (resumed.length > 0)
    return {
      ...revision,
      folders: revision.folders.map((one) => (resumed.includes(one) ? { ...one, is_reverted: false } : one)),
    };
  const failed = revision.folders.filter(
    (folder) => folder.former_digest !== '' && !folder.is_reverted && hasFailedIn(moment, revision, folder),
  );
  if (failed.length === 0) return undefined;
  const volumes = someOf(failed.map(({ volume }) => volume));
  const note = revision.rollback_on_failure ? '' : `. Tasks read the old project files in ${volumes} again`;
  // Use the latest time, since a node's clock may be ahead, and a migration that has already ended must not count as a
  // retry.
  const ends = failed
    .flatMap((folder) => migrationsOn(moment.view, revision, folder))
    .map(({ status }) => status.timestamp);
  const reverted = {
    is_reverted: true,
    since: ends.reduce((last, end) => (end > last ? end : last), rfc3339(moment.now)),
  };
  return {
    ...revision,
    message: revision.message.replace(note, '') + note,
    folders: revision.folders.map((one) => (failed.includes(one) ? { ...one, ...reverted } : one)),
  };
}

const waits = ({ update_status }: Service): boolean => (update_status?.awaited_services.length ?? 0) > 0;

/** Whether a retry of the migration has succeeded and unblocked the services. They may still fail for other reasons. */
const hasResumed = (view: StoreView, revision: StackRevision, folder: FolderVersion): boolean =>
  migrationsOn(view, revision, folder).some(
    ({ status }) => status.state === 'complete' && status.timestamp > folder.since,
  ) && !servicesWith(view, revision, folder).some(waits);

function hasFailedIn(moment: Moment, revision: StackRevision, folder: FolderVersion): boolean {
  const { view } = moment;
  // A migration may run past the timeout of its deploy, and still succeed.
  const isMigrating = migrationsOn(view, revision, folder).some(({ status }) => status.state !== 'complete');
  return servicesWith(view, revision, folder).some((service) => {
    if (awaitsStep(revision, service)) return true;
    if (hasRunWell(view, service, folder)) return false;
    return waits(service) ? !isMigrating : isUpdatePaused(service) || standingOf(moment, service) === 'failed';
  });
}

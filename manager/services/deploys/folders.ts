/**
 * Decides which files each writable project folder gets in a revision of a stack. A project folder is a volume that a
 * deploy fills with files from the user's project, the folder with the stack file. A digest identifies each version of
 * those files. If the deploy fails, a folder is reverted to its `former_digest`, where "" means that it is not
 * reverted. A folder with `is_data` gets no files from the project. A "migration" is a job that other services wait
 * for. Pure.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { formatShortList } from '../../../lib/short-list.js';
import { isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { deriveFolderVersions } from '../../../model/project/folder-versions.js';
import { findFolderMount } from '../../../model/project/mounts.js';
import { isJob } from '../../../model/service/mode.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import type { FolderVersion } from '../../../proto/gen/swarm/v1/FolderVersion.js';
import type { Service, StackRevision } from '../../../proto/types.js';
import {
  hasPendingDeployStep,
  hasRunStablyWithFolder,
  listFolderMigrations,
  listFolderServices,
  listDesiredFolders,
  listDesiredFolderVersions,
} from '../../rules/objects/folder-versions.js';
import { getVersionOutcome } from '../../rules/specs/good-version.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreMoment } from '../../store/types.js';
import { getStepSpec } from './steps.js';

interface FolderOrigin {
  /** The revision to which a rollback returns. */
  target?: StackRevision | undefined;
  /**
   * The volumes whose deployed files no manager could provide when the deploy was planned. They start without an
   * earlier version.
   */
  lost?: readonly string[];
}

/**
 * Returns a new revision with the versions of its folders filled in. `is_first` means that the managers have no earlier
 * files of the folder to return to.
 */
export function withFolders(
  { view, now }: StoreMoment,
  revision: StackRevision,
  { target, lost = [] }: FolderOrigin = {},
): StackRevision {
  const current = listDesiredFolders(view, revision.stack);
  const updates = revision.steps.filter(({ removes }) => !removes);
  const folders = deriveFolderVersions(revision.services, formatRfc3339(now)).map((requested): FolderVersion => {
    const { version: before, is_due: isInEffect } =
      current.find(({ version }) => version.volume === requested.volume) ?? {};
    const steps = updates.filter((step) => findFolderMount(getStepSpec(revision, step), requested.volume));
    const restored = target?.folders.find(({ volume }) => volume === requested.volume);
    const { digest, is_data } = restored ?? (steps.length === 0 ? before : undefined) ?? requested;
    if (!before || before.is_data || lost.includes(requested.volume))
      return { ...requested, digest, is_data, is_first: true };
    // If there are no old tasks, as after a restore, nothing needs the old files.
    const mayRevert = revision.cause === 'deployed' && steps.some(({ service_id }) => service_id !== '');
    const formerDigest = (!isInEffect && before.former_digest) || before.digest;
    const { since, is_first } = digest === before.digest ? before : requested;
    return {
      ...requested,
      digest,
      is_data,
      since,
      is_first,
      former_digest: mayRevert && formerDigest !== digest ? formerDigest : '',
    };
  });
  return withForcedRestarts(view, { ...revision, folders });
}

/** Returns the folders whose files the revision changes. */
export function listChangedFolders(view: StoreView, { stack, folders }: StackRevision): FolderVersion[] {
  const current = listDesiredFolderVersions(view, stack);
  return folders.filter((next) =>
    current.some(({ volume, digest }) => volume === next.volume && digest !== next.digest),
  );
}

/**
 * Forces a restart of services whose specification already names the new files. After a failed deploy, their tasks may
 * have started with the old files.
 */
function withForcedRestarts(view: StoreView, revision: StackRevision): StackRevision {
  const changed = revision.cause === 'deployed' ? listChangedFolders(view, revision) : [];
  const steps = revision.steps.map((step) => {
    const spec = view.services.get(step.service_id)?.spec;
    const isNamedBySpec = ({ volume, digest }: FolderVersion): boolean =>
      spec !== undefined && !isJob(spec) && findFolderMount(spec, volume)?.digest === digest;
    return changed.some(isNamedBySpec) ? { ...step, forces: true } : step;
  });
  return { ...revision, steps };
}

/**
 * For a failed or superseded revision, reverts each folder whose services have not run with the new files. The folders
 * of other services keep the new files, since their migrations have run. A reverted folder gets the new files again if
 * a retry of its migration succeeds. Returns undefined if no folder changes.
 */
export function withRevertedFolders(moment: StoreMoment, revision: StackRevision): StackRevision | undefined {
  if ((revision.state !== 'failed' && revision.state !== 'superseded') || isRevisionHeldAtGate(revision))
    return undefined;
  const foldersToResume = revision.folders.filter(
    (folder) => folder.is_reverted && hasResumed(moment.view, revision, folder),
  );
  if (foldersToResume.length > 0)
    return {
      ...revision,
      folders: revision.folders.map((folder) =>
        foldersToResume.includes(folder) ? { ...folder, is_reverted: false } : folder,
      ),
    };
  const failed = revision.folders.filter(
    (folder) => folder.former_digest !== '' && !folder.is_reverted && hasFolderDeployFailed(moment, revision, folder),
  );
  if (failed.length === 0) return undefined;
  const volumes = formatShortList(failed.map(({ volume }) => volume));
  const note = revision.rollback_on_failure ? '' : `. Tasks read the old project files in ${volumes} again`;
  // A migration that completes after `since` counts as a retry. A node's clock may be ahead, so `since` is set no
  // earlier than the end of any migration that has already ended.
  const endTimes = failed
    .flatMap((folder) => listFolderMigrations(moment.view, revision, folder))
    .map(({ status }) => status.timestamp);
  const reverted = {
    is_reverted: true,
    since: endTimes.reduce((last, end) => (end > last ? end : last), formatRfc3339(moment.now)),
  };
  return {
    ...revision,
    message: revision.message.replace(note, '') + note,
    folders: revision.folders.map((folder) => (failed.includes(folder) ? { ...folder, ...reverted } : folder)),
  };
}

const isAwaitingDependencies = ({ update_status }: Service): boolean =>
  (update_status?.awaited_services.length ?? 0) > 0;

/** Whether a retry of the migration has succeeded and unblocked the services. They may still fail for other reasons. */
const hasResumed = (view: StoreView, revision: StackRevision, folder: FolderVersion): boolean =>
  listFolderMigrations(view, revision, folder).some(
    ({ status }) => status.state === 'complete' && status.timestamp > folder.since,
  ) && !listFolderServices(view, revision, folder).some(isAwaitingDependencies);

function hasFolderDeployFailed(moment: StoreMoment, revision: StackRevision, folder: FolderVersion): boolean {
  const { view } = moment;
  // A migration may run past the timeout of its deploy, and still succeed.
  const isMigrating = listFolderMigrations(view, revision, folder).some(({ status }) => status.state !== 'complete');
  return listFolderServices(view, revision, folder).some((service) => {
    if (hasPendingDeployStep(revision, service)) return true;
    if (hasRunStablyWithFolder(view, service, folder)) return false;
    return isAwaitingDependencies(service)
      ? !isMigrating
      : isUpdatePaused(service) || getVersionOutcome(moment, service) === 'failed';
  });
}

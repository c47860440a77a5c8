/** Migrations of the records about volumes, project folders and backup targets. */
import { deriveFolderVersions } from '../../../../model/project/folder-versions.js';
import { markSplit, withoutStandby } from '../../../../model/volume/copies.js';
import { hasUsedTarget, isOrBecomesManager } from '../../../../model/volume/target-passwords.js';
import type { Volume } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import { planRewrites, type Migration } from '../migration.js';

/**
 * Below feature level 16, no revision stored the versions of its folders. Up to 0.24.0, neither did the one that the
 * removal of a stack finds. The first service has the right version, because a revision lists the deployed services
 * before those that the deploy left unchanged.
 */
export const FOLDER_VERSIONS: Migration = {
  name: 'the folder versions of revisions',
  plan: planRewrites({
    stack_revision: (revision) =>
      revision.folders.length > 0
        ? revision
        : { ...revision, folders: deriveFolderVersions(revision.services, revision.created_at) },
  }),
};

/** Before 0.16.0, a restore, a move or the choice of a copy left the standby of the former data in the status. */
export const FORMER_STANDBYS: Migration = {
  name: 'the standbys of replaced data',
  plan: planRewrites({
    volume: (volume) =>
      volume.standby?.id && volume.standby.generation !== volume.generation
        ? withoutStandby(volume, markSplit('lost'), volume.updated_at)
        : volume,
  }),
};

const wasOnWorker = ({ nodes }: StoreView, { node_id, copies }: Volume): boolean =>
  [node_id, ...copies.map((copy) => copy.node_id)].some((id) => id !== '' && !isOrBecomesManager(nodes.get(id)));

/** A target did not record that a worker had got its password. The volumes with backups there show it. */
export const PASSWORD_EXPOSURES: Migration = {
  name: 'the passwords that workers know',
  plan: planRewrites({
    backup_target: (target, view) =>
      target.password_known_to === 'unrecorded' &&
      [...view.volumes.values()].some((volume) => hasUsedTarget(volume, target) && wasOnWorker(view, volume))
        ? { ...target, password_known_to: 'workers' }
        : target,
  }),
};

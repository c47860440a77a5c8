/**
 * A deploy uploads the local folders that a stack mounts, and merges each writable one into a volume. This file says
 * which version of the files a stack revision has for each such folder. A version is identified by the digest of the
 * uploaded files. Pure.
 */
import type { FolderVersion } from '../../proto/gen/swarm/v1/FolderVersion.js';
import type { ServiceSpec } from '../../proto/types.js';
import { listFolderMounts } from './mounts.js';

/**
 * Returns a version for each folder that the services mount. If services disagree, the first one wins. `since` becomes
 * the modification time of the files. `is_data` marks a folder whose content only tasks write. Three fields matter only
 * for rollbacks, and get their defaults: `is_first` (no earlier version exists), `former_digest` (the version to return
 * to if the deploy fails) and `is_reverted` (the folder has returned to it).
 */
export function deriveFolderVersions(specs: readonly ServiceSpec[], since: string): FolderVersion[] {
  const mounts = specs.flatMap(({ task_template }) => listFolderMounts(task_template));
  return mounts
    .filter((mount) => mounts.find(({ volume }) => volume === mount.volume) === mount)
    .map(({ volume, digest, is_data }) => ({
      volume,
      digest,
      is_data,
      since,
      is_first: false,
      former_digest: '',
      is_reverted: false,
    }));
}

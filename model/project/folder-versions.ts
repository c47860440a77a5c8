/** Which files a revision of a stack has for its writable folders. Pure. */
import type { FolderVersion } from '../../proto/gen/swarm/v1/FolderVersion.js';
import type { ServiceSpec, StackRevision } from '../../proto/types.js';
import { folderMountsOf } from './mounts.js';

/** Returns a version for each folder of the services. If they disagree, the first service decides. */
export function versionsIn(specs: readonly ServiceSpec[], since: string): FolderVersion[] {
  const mounts = specs.flatMap(({ task_template }) => folderMountsOf(task_template));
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

/** Older managers have stored no folders. But a deploy lists its own services before those that it has left out. */
export const foldersOf = ({ folders, services, created_at }: StackRevision): FolderVersion[] =>
  folders.length > 0 ? folders : versionsIn(services, created_at);

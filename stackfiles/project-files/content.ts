/**
 * Decides which local files a deploy uploads for one bind-mounted path of the project (the folder of the stack file). A
 * read-only path becomes a copy for each task, and a writable path becomes a volume. A "data folder" (`is_data`) is
 * such a volume whose content tasks have written, and which gets no files from the project. A mount's `file` is the
 * path's name if it is a file, and "" for a folder. Pure, except that a listing reads files.
 */
import { posix } from 'node:path';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import type { MountListing, LocalFileset, ProjectReader } from './reader.js';

export interface MountContentInput {
  path: string;
  /**
   * What the local path contains, or 'missing', or 'ignored' if .swarmignore lists it. Its `localData` are the files in
   * which local programs, such as databases, keep their data.
   */
  listing: ReturnType<ProjectReader['list']>;
  /** The mount as the running services have it. */
  deployed: ProjectMount | undefined;
}

export interface MountContent extends Pick<ProjectMount, 'digest' | 'file' | 'is_data'> {
  /** The files to upload. Undefined: nothing is uploaded. */
  fileset?: LocalFileset;
  warnings: Warning[];
}

/** Returns the content of a read-only mount. */
export function resolveReadOnlyContent({ path, listing, deployed }: MountContentInput): MountContent {
  if (typeof listing === 'object') return { ...readContent(path, listing), is_data: false };
  const deployedContent = { ...keepDeployedContent(deployed), is_data: false };
  if (listing === 'ignored') return deployedContent;
  return deployed?.digest ? withMissingWarning(path, deployedContent) : deployedContent;
}

/**
 * Warns about missing read-only paths. There is one warning for all, and only for new mounts, since projects have many
 * optional folders, such as for plugins.
 */
export function listEmptyCopyWarnings(readOnlyMounts: readonly MountContentInput[]): Warning[] {
  const paths = readOnlyMounts.flatMap(({ path, listing, deployed }) =>
    listing === 'missing' && !deployed ? path : [],
  );
  if (paths.length === 0) return [];
  const outcome =
    paths.length === 1 ? 'does not exist, so tasks get an empty folder' : 'do not exist, so tasks get empty folders';
  return [createWarning('missing_folder_empty', `${formatShortList(paths)} ${outcome}`)];
}

/** Whether `resolveVolumeContent` needs to know what the volume on the nodes contains. */
export const needsVolumeState = ({ listing, deployed }: MountContentInput): boolean =>
  typeof listing === 'object' && (listing.hasFiles || listing.localData.length > 0) && (deployed?.is_data ?? true);

/**
 * Returns the content of a writable mount. Two kinds of folder become data folders, and get no local files:
 * - One whose volume started empty, and was filled by tasks. Local files there would only be data that the same program
 *   has written during development.
 * - One that holds a database locally before its first deploy.
 *
 * `volumeState.is_seeded` means that the volume has already received project files.
 */
export function resolveVolumeContent(
  input: MountContentInput,
  volume: string,
  volumeState: ProjectVolume | undefined,
): MountContent {
  const { path, listing, deployed } = input;
  const deployedContent = keepDeployedContent(deployed);
  if (typeof listing !== 'object')
    return listing === 'missing' && !deployedContent.is_data
      ? withMissingWarning(path, deployedContent)
      : deployedContent;
  const { file, hasFiles, localData } = listing;
  const toDataFolder = (warning: Warning): MountContent => ({
    ...deployedContent,
    file: deployed?.file ?? file,
    warnings: [warning],
  });
  if (needsVolumeState(input) && !volumeState?.is_seeded) {
    if (volumeState?.has_data)
      return toDataFolder(
        createWarning(
          'volume_holds_data',
          `${path} is not sent, since its volume ${volume} holds data. List it in .swarmignore to end this warning`,
        ),
      );
    const [localDataItem] = localData;
    // The project's own folder is always uploaded, since it has the code, whatever else it contains.
    if (localDataItem && !/^[./]+$/.test(path)) {
      const advice = hasFiles
        ? ` To send the other files, list ${localDataItem.path.replace(/^(\.\.?\/)+/, '')} in .swarmignore.`
        : '';
      return toDataFolder(
        createWarning(
          'local_data_folder',
          `${path} is not sent, and its volume starts empty: ${localDataItem.path === path ? 'it' : localDataItem.path} is ${localDataItem.what}.${advice} ` +
            `To start with this data, first run "${buildFillCommand(path, file, `NODE:${volume}`)}"`,
        ),
      );
    }
  }
  if (!hasFiles && (deployed?.is_data || localData.length > 0) && deployed) return deployedContent;
  const content = readContent(path, listing);
  const skippedWarnings = localData.map((localDataItem) =>
    createWarning('local_data_skipped', `${localDataItem.path} is not sent: it is ${localDataItem.what}`),
  );
  return {
    ...content,
    is_data: !hasFiles && (deployed?.is_data ?? !volumeState?.is_seeded),
    warnings: [...skippedWarnings, ...content.warnings],
  };
}

/** Returns the shell command that copies a path into a volume. */
export function buildFillCommand(path: string, file: string, destination: string): string {
  const [folder, entry] = file === '' ? [path, '.'] : [posix.dirname(path), file];
  return `tar -cf - -C ${shellQuote(folder)} ${shellQuote(entry)} | swarm volume cp - ${shellQuote(destination)}`;
}

function readContent(path: string, listing: MountListing): Omit<MountContent, 'is_data'> {
  const fileset = listing.read();
  const { file, special } = listing;
  const warnings =
    special.length > 0
      ? [
          createWarning(
            'special_files_skipped',
            `${path}: sockets, pipes and devices are not sent: ${formatShortList(special)}`,
          ),
        ]
      : [];
  return { digest: fileset.digest, file, fileset, warnings };
}

const keepDeployedContent = (deployed: ProjectMount | undefined): MountContent => ({
  digest: deployed?.digest ?? '',
  file: deployed?.file ?? '',
  is_data: deployed?.is_data ?? true,
  warnings: [],
});

/**
 * For a deployed path that is missing locally, such as a git-ignored folder of certificates in the checkout of a CI
 * pipeline.
 */
const withMissingWarning = (path: string, deployedContent: MountContent): MountContent => ({
  ...deployedContent,
  warnings: [
    createWarning(
      'missing_path_kept',
      `${path} does not exist on this machine, so tasks keep the files of the last deploy`,
    ),
  ],
});

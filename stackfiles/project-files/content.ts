/**
 * Decides which local files a deploy uploads for one bind-mounted path of the project. A read-only path becomes a copy
 * for each task, and a writable path becomes a volume. A data folder (`is_data`) is a volume whose content tasks have
 * written, and which gets no files from the project. Pure, except that a listing reads files.
 */
import { posix } from 'node:path';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import type { Listing, LocalFileset, ProjectReader } from './reader.js';

export interface ContentInput {
  path: string;
  listing: ReturnType<ProjectReader['list']>;
  /** The mount as the running services have it. */
  deployed: ProjectMount | undefined;
}

export interface Content extends Pick<ProjectMount, 'digest' | 'file' | 'is_data'> {
  /** The files to upload. Undefined: nothing is uploaded. */
  fileset?: LocalFileset;
  warnings: string[];
}

/** Returns the content of a read-only mount. */
export function copyContent({ path, listing, deployed }: ContentInput): Content {
  if (typeof listing === 'object') return { ...sent(path, listing), is_data: false };
  const kept = { ...unsent(deployed), is_data: false };
  if (listing === 'ignored') return kept;
  return deployed?.digest ? missing(path, kept) : kept;
}

/**
 * Warns about missing read-only paths. There is one warning for all, and only for new mounts, since projects have many
 * optional folders, such as for plugins.
 */
export function emptyCopyWarnings(copies: readonly ContentInput[]): string[] {
  const paths = copies.flatMap(({ path, listing, deployed }) => (listing === 'missing' && !deployed ? path : []));
  if (paths.length === 0) return [];
  const outcome =
    paths.length === 1 ? 'does not exist, so tasks get an empty folder' : 'do not exist, so tasks get empty folders';
  return [`${someOf(paths)} ${outcome}`];
}

/** Whether `resolveVolumeContent` needs to know what the volume on the nodes contains. */
export const asksNodes = ({ listing, deployed }: ContentInput): boolean =>
  typeof listing === 'object' && (listing.hasFiles || listing.localData.length > 0) && (deployed?.is_data ?? true);

/**
 * Returns the content of a writable mount. A volume that started empty and that tasks have filled is a data folder, and
 * never gets local files: these would be what the same program has written during development. A local folder that
 * holds a database before its first deploy is a data folder too.
 */
export function volumeContent(input: ContentInput, volume: string, found: ProjectVolume | undefined): Content {
  const { path, listing, deployed } = input;
  const kept = unsent(deployed);
  if (typeof listing !== 'object') return listing === 'missing' && !kept.is_data ? missing(path, kept) : kept;
  const { file, hasFiles, localData } = listing;
  const asData = (warning: string): Content => ({ ...kept, file: deployed?.file ?? file, warnings: [warning] });
  if (asksNodes(input) && !found?.is_seeded) {
    if (found?.has_data)
      return asData(
        `${path} is not sent, since its volume ${volume} holds data. List it in .swarmignore to end this warning`,
      );
    const [data] = localData;
    // The project's own folder is always uploaded, since it has the code, whatever else it contains.
    if (data && !/^[./]+$/.test(path)) {
      const others = hasFiles
        ? ` To send the other files, list ${data.path.replace(/^(\.\.?\/)+/, '')} in .swarmignore.`
        : '';
      return asData(
        `${path} is not sent, and its volume starts empty: ${data.path === path ? 'it' : data.path} is ${data.what}.${others} ` +
          `To start with this data, first run "${fillCommand(path, file, `NODE:${volume}`)}"`,
      );
    }
  }
  if (!hasFiles && (deployed?.is_data || localData.length > 0) && deployed) return kept;
  const content = sent(path, listing);
  const left = localData.map((data) => `${data.path} is not sent: it is ${data.what}`);
  return {
    ...content,
    is_data: !hasFiles && (deployed?.is_data ?? !found?.is_seeded),
    warnings: [...left, ...content.warnings],
  };
}

/**
 * Returns the shell command that copies a path into a volume. `file`: the path's name if it is a file, and "" for a
 * folder.
 */
export function fillCommand(path: string, file: string, destination: string): string {
  const [folder, entry] = file === '' ? [path, '.'] : [posix.dirname(path), file];
  return `tar -cf - -C ${shellQuote(folder)} ${shellQuote(entry)} | swarm volume cp - ${shellQuote(destination)}`;
}

function sent(path: string, listing: Listing): Omit<Content, 'is_data'> {
  const fileset = listing.read();
  const { file, special } = listing;
  const warnings = special.length > 0 ? [`${path}: sockets, pipes and devices are not sent: ${someOf(special)}`] : [];
  return { digest: fileset.digest, file, fileset, warnings };
}

const unsent = (deployed: ProjectMount | undefined): Content => ({
  digest: deployed?.digest ?? '',
  file: deployed?.file ?? '',
  is_data: deployed?.is_data ?? true,
  warnings: [],
});

/**
 * For a deployed path that is missing locally, such as a git-ignored folder of certificates in the checkout of a CI
 * pipeline.
 */
const missing = (path: string, kept: Content): Content => ({
  ...kept,
  warnings: [`${path} does not exist on this machine, so tasks keep the files of the last deploy`],
});

/** Decides which of this machine's files a mount gets. Pure, but for the reading of files through a listing. */
import { posix } from 'node:path';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import type { Listing, LocalFileset, ProjectReader } from './reader.js';

export interface ContentInput {
  path: string;
  listing: ReturnType<ProjectReader['list']>;
  /** What the services have now. */
  deployed: ProjectMount | undefined;
}

export interface Content extends Pick<ProjectMount, 'digest' | 'file' | 'is_data'> {
  /** Undefined: nothing is sent. */
  fileset?: LocalFileset;
  warnings: string[];
}

/** For a read-only mount. */
export function copyContent({ path, listing, deployed }: ContentInput): Content {
  if (typeof listing === 'object') return { ...sent(path, listing), is_data: false };
  const kept = { ...unsent(deployed), is_data: false };
  if (listing === 'ignored') return kept;
  return deployed?.digest ? missing(path, kept) : kept;
}

/** One warning, and only for new mounts: projects have many optional folders, such as those for plugins. */
export function emptyCopyWarnings(copies: readonly ContentInput[]): string[] {
  const paths = copies.flatMap(({ path, listing, deployed }) => (listing === 'missing' && !deployed ? path : []));
  if (paths.length === 0) return [];
  const outcome =
    paths.length === 1 ? 'does not exist, so tasks get an empty folder' : 'do not exist, so tasks get empty folders';
  return [`${someOf(paths)} ${outcome}`];
}

/** Whether `volumeContent` must know what the nodes have. */
export const asksNodes = ({ listing, deployed }: ContentInput): boolean =>
  typeof listing === 'object' && (listing.hasFiles || listing.localData.length > 0) && (deployed?.is_data ?? true);

/**
 * For a volume. One that tasks have filled from nothing is a data folder, and never gets files of this machine: these are
 * what the same program has written during development. So is one that has a database here before its first deploy.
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
    // The folder of the project has the code, whatever else it has.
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

/** Returns the command that copies a path into a volume. `file`: as in a listing. */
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

/** Such as a folder of certificates that git ignores, in the checkout of a pipeline. */
const missing = (path: string, kept: Content): Content => ({
  ...kept,
  warnings: [`${path} does not exist on this machine, so tasks keep the files of the last deploy`],
});

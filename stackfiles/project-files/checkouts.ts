/**
 * A deploy uploads the local folders that a stack file bind-mounts. Two git checkouts of the same commit differ in the
 * files that git ignores, so a deploy from another checkout would delete such files. This module keeps them: it adds
 * them to the upload if they are deployed and this checkout lacks them. It also warns when such a file is uploaded.
 *
 * A fileset is the uploaded folder, and its manifest lists the files. `getTracking` classifies a path as `tracked` (an
 * ordinary file), `private` (an env file, or ignored by git), `left out` (not uploaded, as when `.swarmignore` lists
 * it) or `included` (named with "!" in `.swarmignore`).
 */
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import {
  computeManifestDigest,
  isEnvFile,
  isLeaf,
  isPlaceholderFile,
  serializeManifest,
  getParentPath,
  parseManifest,
  hasSameContent,
  type ManifestEntry,
  type FilesetManifest,
} from '../../model/project/manifest.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { MountContent, MountContentInput } from './content.js';
import type { MountListing } from './reader.js';

const LISTED_PATHS_MAX = 5;

interface MountedFolder extends MountContentInput {
  stack: string;
  isWritable: boolean;
}

/**
 * Adds the deployed files that this checkout lacks but must not delete. The managers assemble the result from its two
 * `parts`: the uploaded fileset and the deployed one. Changes nothing for a single file (`file` is not empty), or for a
 * path that is missing or ignored (`listing` is a string). Throws PROJECT_FILES_PILED_UP if the result exceeds the
 * limits.
 */
export async function withKeptFiles(
  { cluster, call }: ClusterAccess<'previewFileset'>,
  folder: MountedFolder,
  content: MountContent,
): Promise<MountContent> {
  const { stack, path, listing, deployed } = folder;
  const { fileset } = content;
  if (!fileset || typeof listing !== 'object' || listing.file !== '' || fileset.digest === deployed?.digest)
    return content;
  /**
   * "" if there is no deployed folder with uploaded files. A deployed folder that `is_data` is a volume that holds only
   * what tasks have written.
   */
  const deployedDigest = deployed?.file === '' && !deployed.is_data ? deployed.digest : '';
  const request = {
    fileset: { stack, digest: deployedDigest },
    with_manifest: true,
    manifest: Buffer.alloc(0),
    deployed_digest: '',
    volume: '',
  };
  const deployedText = deployedDigest === '' ? '' : (await cluster.previewFileset(request, call)).manifest.toString();
  const [localManifest, deployedManifest] = [
    parseManifest(fileset.manifest),
    deployedText === '' ? new Map<string, ManifestEntry>() : parseManifest(deployedText),
  ];
  const kept = selectKeptEntries(listing, localManifest, deployedManifest, folder.isWritable);
  const uploaded = listFilePaths(localManifest).filter(
    (filePath) => !hasSameContent(localManifest.get(filePath), deployedManifest.get(filePath)),
  );
  const warnings = [
    ...content.warnings,
    ...listPrivateFileWarnings(path, listing, uploaded),
    ...listKeptFileWarnings(path, listing, listFilePaths(kept)),
  ];
  if (kept.size === 0) return { ...content, warnings };
  const manifest = serializeWithinLimits(path, new Map([...kept, ...localManifest]));
  const combined = {
    ...fileset,
    digest: computeManifestDigest(manifest),
    manifest,
    parts: { packed: fileset.digest, deployed: deployedDigest },
  };
  return { ...content, digest: combined.digest, fileset: combined, warnings };
}

const listFilePaths = (manifest: FilesetManifest): string[] =>
  [...manifest].flatMap(([path, entry]) => (isLeaf(entry) && !isPlaceholderFile(path) ? path : []));

const listAncestors = (path: string): string[] =>
  path === '' ? [] : [getParentPath(path), ...listAncestors(getParentPath(path))];

/**
 * Returns the deployed entries to keep. In a read-only mount, a git-ignored folder that has files in this checkout is
 * taken for build output, so its old files are not kept. In a writable mount, ordinary files are kept if their folder
 * has no files in this checkout, and all other files unless they are `included`.
 */
function selectKeptEntries(
  listing: MountListing,
  localManifest: FilesetManifest,
  deployedManifest: FilesetManifest,
  isWritable: boolean,
): FilesetManifest {
  const nonEmptyFolders = new Set(listFilePaths(localManifest).flatMap(listAncestors));
  const shouldKeep = (path: string, entry: ManifestEntry): boolean => {
    const nearestLocalFolder = listAncestors(path).find((folder) => localManifest.has(folder)) ?? '';
    if (localManifest.has(path) || isLeaf(localManifest.get(nearestLocalFolder))) return false;
    const tracking = listing.getTracking(path, !isLeaf(entry));
    if (!isWritable)
      return (
        tracking === 'private' &&
        !(nonEmptyFolders.has(nearestLocalFolder) && listing.getTracking(nearestLocalFolder, true) === 'private')
      );
    return tracking === 'tracked' ? !nonEmptyFolders.has(nearestLocalFolder) : tracking !== 'included';
  };
  const paths = new Set(
    [...deployedManifest].flatMap(([path, entry]) => (shouldKeep(path, entry) ? [path, ...listAncestors(path)] : [])),
  );
  return new Map([...deployedManifest].filter(([path]) => paths.has(path)));
}

function serializeWithinLimits(path: string, manifest: FilesetManifest): string {
  const text = serializeManifest(manifest);
  const bytes = [...manifest.values()].reduce((sum, entry) => sum + (entry.kind === 'file' ? entry.size : 0), 0);
  const fits = manifest.size <= limits.fileset_entries_max && bytes <= limits.fileset_bytes_max;
  if (fits && Buffer.byteLength(text) < limits.fileset_manifest_bytes_max) return text;
  throw swarmError('PROJECT_FILES_PILED_UP', { path });
}

/** Returns the `.swarmignore` pattern for a file, or for the whole ignored folder that contains it. */
function toIgnorePattern(folder: string, listing: MountListing, path: string): string {
  const top = listAncestors(path).findLast((ancestor) => listing.getTracking(ancestor, true) === 'private') ?? path;
  return `/${posix
    .join(folder, top)
    .replace(/^(\.\.\/)+/, '')
    .replace(/[*?[\\]/g, '\\$&')}`;
}

function listPrivateFileWarnings(folder: string, listing: MountListing, uploaded: readonly string[]): Warning[] {
  // Only a few paths are listed. Shallow paths come first, since they are more likely to be keys than build output.
  const paths = uploaded
    .filter((path) => listing.getTracking(path, false) === 'private')
    .sort((a, b) => listAncestors(a).length - listAncestors(b).length);
  const [first] = paths;
  if (first === undefined) return [];
  const pattern = toIgnorePattern(folder, listing, first);
  return [
    createWarning(
      'private_files_uploaded',
      `the upload of ${folder} has env files or files that git ignores, and nodes store it unencrypted: ${formatShortList(paths, LISTED_PATHS_MAX)}. ` +
        `If tasks do not need them, put a line like "${pattern}" into .swarmignore`,
    ),
  ];
}

function listKeptFileWarnings(folder: string, listing: MountListing, kept: readonly string[]): Warning[] {
  const paths = kept.filter((path) => listing.getTracking(path, false) !== 'left out' || isEnvFile(path));
  const [first] = paths;
  if (first === undefined) return [];
  return [
    createWarning(
      'deployed_files_kept',
      `${folder} keeps deployed files that this upload lacks, since they are ignored or their folder is empty here: ${formatShortList(paths, LISTED_PATHS_MAX)}. ` +
        `To delete them, deploy from a checkout without them, with a line like "!${toIgnorePattern(folder, listing, first)}" in .swarmignore`,
    ),
  ];
}

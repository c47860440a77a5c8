/**
 * Reconciles an upload of project files with the deployed files. Checkouts of the same commit differ in the files that
 * git ignores. So a deployed file of that kind is kept if this checkout lacks it, and uploading such a file causes a
 * warning.
 */
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { someOf } from '../../lib/some-of.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import {
  digestOf,
  isEnvFile,
  isLeaf,
  isPlaceholder,
  manifestText,
  parentOf,
  parseManifest,
  sameContent,
  type Entry,
  type Manifest,
} from '../../model/project/manifest.js';
import type { Content, ContentInput } from './content.js';
import type { Listing } from './reader.js';

const NAMES_MAX = 5;

interface Folder extends ContentInput {
  stack: string;
  isWritable: boolean;
}

/**
 * Adds the deployed files that this checkout lacks but must not delete. Throws PROJECT_FILES_PILED_UP if the result
 * exceeds the limits.
 */
export async function withKeptFiles(
  { cluster, call }: ClusterAccess<'previewFileset'>,
  folder: Folder,
  content: Content,
): Promise<Content> {
  const { stack, path, listing, deployed } = folder;
  const { fileset } = content;
  if (!fileset || typeof listing !== 'object' || listing.file !== '' || fileset.digest === deployed?.digest)
    return content;
  const digest = deployed?.file === '' && !deployed.is_data ? deployed.digest : '';
  const request = {
    fileset: { stack, digest },
    with_manifest: true,
    manifest: Buffer.alloc(0),
    deployed_digest: '',
    volume: '',
  };
  const text = digest === '' ? '' : (await cluster.previewFileset(request, call)).manifest.toString();
  const [own, before] = [parseManifest(fileset.manifest), text === '' ? new Map<string, Entry>() : parseManifest(text)];
  const kept = keptEntries(listing, own, before, folder.isWritable);
  const uploaded = leavesOf(own).filter((one) => !sameContent(own.get(one), before.get(one)));
  const warnings = [
    ...content.warnings,
    ...privateWarnings(path, listing, uploaded),
    ...keptWarnings(path, listing, leavesOf(kept)),
  ];
  if (kept.size === 0) return { ...content, warnings };
  const manifest = checkedText(path, new Map([...kept, ...own]));
  const whole = {
    ...fileset,
    digest: digestOf(manifest),
    manifest,
    parts: { packed: fileset.digest, deployed: digest },
  };
  return { ...content, digest: whole.digest, fileset: whole, warnings };
}

const leavesOf = (manifest: Manifest): string[] =>
  [...manifest].flatMap(([path, entry]) => (isLeaf(entry) && !isPlaceholder(path) ? path : []));

const foldersAbove = (path: string): string[] => (path === '' ? [] : [parentOf(path), ...foldersAbove(parentOf(path))]);

/**
 * Returns the deployed entries to keep. A read-only mount holds no data: an ignored folder there that this checkout has
 * filled is build output, whose old files must be deleted.
 */
function keptEntries(listing: Listing, own: Manifest, before: Manifest, isWritable: boolean): Manifest {
  const filled = new Set(leavesOf(own).flatMap(foldersAbove));
  const stays = (path: string, entry: Entry): boolean => {
    const place = foldersAbove(path).find((folder) => own.has(folder)) ?? '';
    if (own.has(path) || isLeaf(own.get(place))) return false;
    const tracking = listing.trackingOf(path, !isLeaf(entry));
    if (!isWritable)
      return tracking === 'private' && !(filled.has(place) && listing.trackingOf(place, true) === 'private');
    return tracking === 'tracked' ? !filled.has(place) : tracking !== 'included';
  };
  const paths = new Set(
    [...before].flatMap(([path, entry]) => (stays(path, entry) ? [path, ...foldersAbove(path)] : [])),
  );
  return new Map([...before].filter(([path]) => paths.has(path)));
}

function checkedText(path: string, manifest: Manifest): string {
  const text = manifestText(manifest);
  const bytes = [...manifest.values()].reduce((sum, entry) => sum + (entry.kind === 'file' ? entry.size : 0), 0);
  const fits = manifest.size <= limits.fileset_entries_max && bytes <= limits.fileset_bytes_max;
  if (fits && Buffer.byteLength(text) < limits.fileset_manifest_bytes_max) return text;
  throw swarmError('PROJECT_FILES_PILED_UP', { path });
}

/** Returns the `.swarmignore` pattern for a file, or for the whole ignored folder that contains it. */
function patternOf(folder: string, listing: Listing, path: string): string {
  const top = foldersAbove(path).findLast((above) => listing.trackingOf(above, true) === 'private') ?? path;
  return `/${posix
    .join(folder, top)
    .replace(/^(\.\.\/)+/, '')
    .replace(/[*?[\\]/g, '\\$&')}`;
}

function privateWarnings(folder: string, listing: Listing, uploaded: readonly string[]): string[] {
  // Only a few paths are listed. Shallow paths come first, since they are more likely to be keys than build output.
  const paths = uploaded
    .filter((path) => listing.trackingOf(path, false) === 'private')
    .sort((a, b) => foldersAbove(a).length - foldersAbove(b).length);
  const [first] = paths;
  if (first === undefined) return [];
  const pattern = patternOf(folder, listing, first);
  return [
    `the upload of ${folder} has env files or files that git ignores, and nodes store it unencrypted: ${someOf(paths, NAMES_MAX)}. ` +
      `If tasks do not need them, put a line like "${pattern}" into .swarmignore`,
  ];
}

function keptWarnings(folder: string, listing: Listing, kept: readonly string[]): string[] {
  const paths = kept.filter((path) => listing.trackingOf(path, false) !== 'left out' || isEnvFile(path));
  const [first] = paths;
  if (first === undefined) return [];
  return [
    `${folder} keeps deployed files that this upload lacks, since they are ignored or their folder is empty here: ${someOf(paths, NAMES_MAX)}. ` +
      `To delete them, deploy from a checkout without them, with a line like "!${patternOf(folder, listing, first)}" in .swarmignore`,
  ];
}

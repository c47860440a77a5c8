/** Stands in for the checkout in a deploy of stored files, of whose mounted files a user may have edited some. */
import { createHash } from 'node:crypto';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { packFileset } from '../../model/project/fileset.js';
import {
  computeManifestDigest,
  getParentPath,
  isInsideFolder,
  isLeaf,
  looksBinary,
  parseManifest,
  serializeManifest,
  type FilesetManifest,
  type ManifestEntry,
} from '../../model/project/manifest.js';
import { findInnerPath, guessFileMode, toCheckoutPath, type UploadedMount } from '../../model/project/mounted-files.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { LocalFileset, MountListing, ProjectReader } from '../../stackfiles/project-files/reader.js';
import type { DeployContext } from '../context.js';

export interface FileChange {
  /** As in `StackFiles.files`. */
  path: string;
  /** The content that the user has seen. Undefined for a new file. */
  before: Buffer | undefined;
  /** Undefined for a deleted file. */
  after: Buffer | undefined;
}

const hashContent = (content: Buffer): string => createHash('sha256').update(content).digest('hex');

/**
 * To the reader, a mount without changes is ignored, so it keeps the files of its last deploy. A mount may also have a
 * copy of a stack file or an env file. That copy is only replaced if it is what the user has seen, and otherwise gets a
 * warning. Throws FILESET_MISSING.
 */
export async function createEditedMountsReader(
  context: DeployContext<'previewFileset'>,
  stack: string,
  mounts: readonly UploadedMount[],
  changes: readonly FileChange[],
): Promise<{ reader: ProjectReader; warnings: Warning[] }> {
  const listings: { mount: UploadedMount; listing: MountListing }[] = [];
  const warnings: Warning[] = [];
  for (const mount of mounts) {
    const candidates = changes.flatMap((change) => {
      const innerPath = findInnerPath(mount, mounts, change.path);
      return innerPath === undefined ? [] : { ...change, innerPath };
    });
    if (candidates.length === 0) continue;
    const manifest = await findManifest(context, stack, mount.digest);
    if (!manifest) throw swarmError('FILESET_MISSING', { stack });
    const contents = new Map<string, Buffer | undefined>();
    for (const { path, innerPath, before, after } of candidates) {
      const entry = manifest.get(innerPath);
      if (before && entry?.kind !== 'file') continue;
      const isAsSeen = before
        ? entry?.kind === 'file' && entry.hash === hashContent(before)
        : !entry && !listFolders(innerPath).some((folder) => isLeaf(manifest.get(folder)));
      if (isAsSeen && (after || mount.file === '')) contents.set(innerPath, after);
      else
        warnings.push(
          createWarning(
            'mounted_copy_stays',
            `the copy of ${path} that tasks mount stays as it is. Only a deploy of the project's folder replaces it`,
          ),
        );
    }
    if (contents.size > 0)
      listings.push({ mount, listing: toListing(mount, replaceFiles(mount.digest, manifest, contents)) });
  }
  const list: ProjectReader['list'] = (path, { isWritable }) =>
    listings.find(({ mount }) => mount.path === path && (mount.volume !== '') === isWritable)?.listing ?? 'ignored';
  return { reader: { exists: () => false, isFile: () => undefined, list }, warnings };
}

/** Returns the entries of all mounts, by their paths in the checkout. Leaves out the mounts whose files are lost. */
export async function fetchDeployedEntries(
  context: DeployContext<'previewFileset'>,
  stack: string,
  mounts: readonly UploadedMount[],
): Promise<Map<string, ManifestEntry>> {
  const entries = new Map<string, ManifestEntry>();
  // An inner mount comes later, since the outer one has only its mount point.
  for (const mount of mounts.toSorted((a, b) => a.path.length - b.path.length))
    for (const [path, entry] of (await findManifest(context, stack, mount.digest)) ?? [])
      entries.set(toCheckoutPath(mount, path), entry);
  return entries;
}

async function findManifest(
  { cluster, call }: DeployContext<'previewFileset'>,
  stack: string,
  digest: string,
): Promise<FilesetManifest | undefined> {
  const { manifest } = await cluster.previewFileset(
    { fileset: { stack, digest }, with_manifest: true, manifest: Buffer.alloc(0), deployed_digest: '', volume: '' },
    call,
  );
  return manifest.length === 0 ? undefined : parseManifest(manifest.toString());
}

/** Returns the folders above a path, the innermost first. */
const listFolders = (path: string): string[] =>
  path === '' ? [] : [getParentPath(path), ...listFolders(getParentPath(path))];

/**
 * Packs only the new contents. The managers add all other files from the deployed fileset. A file without content is
 * deleted, and so is a folder that it leaves empty, as in a checkout.
 */
function replaceFiles(
  digest: string,
  deployed: FilesetManifest,
  contents: ReadonlyMap<string, Buffer | undefined>,
): LocalFileset {
  const entries = new Map(deployed);
  for (const [path, data] of contents) {
    const old = entries.get(path);
    if (!data) {
      for (const gone of [path, ...listFolders(path).slice(0, -1)])
        if (!entries.keys().some((other) => other.startsWith(`${gone}/`))) entries.delete(gone);
      continue;
    }
    for (const folder of listFolders(path))
      if (!entries.has(folder)) entries.set(folder, deployed.get(folder) ?? { kind: 'folder', mode: 0o755 });
    const mode = old?.kind === 'file' ? old.mode : guessFileMode(data);
    entries.set(path, { kind: 'file', mode, size: data.length, hash: hashContent(data), isBinary: looksBinary(data) });
  }
  const paths = ['', ...contents.keys().filter((path) => entries.has(path))];
  const packedEntries = [...entries].filter(([path]) => paths.some((changed) => isInsideFolder(changed, path)));
  const [manifest, packed] = [serializeManifest(entries), serializeManifest(new Map(packedEntries))];
  return {
    digest: computeManifestDigest(manifest),
    manifest,
    ...(packed !== manifest && { parts: { packed: computeManifestDigest(packed), deployed: digest } }),
    pack: () => packFileset(packed, (path) => Promise.resolve(must(contents.get(path), path))),
  };
}

const toListing = ({ file }: UploadedMount, fileset: LocalFileset): MountListing => ({
  file,
  hasFiles: true,
  localData: [],
  special: [],
  // The fileset has all that stays, so no deployed file may be added to it.
  getTracking: () => 'included',
  read: () => fileset,
});

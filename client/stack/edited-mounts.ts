/** Stands in for the checkout in a deploy of stored files, of whose mounted files a user may have edited some. */
import { createHash } from 'node:crypto';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { packFileset } from '../../model/project/fileset.js';
import {
  computeManifestDigest,
  isInsideFolder,
  looksBinary,
  parseManifest,
  serializeManifest,
  type FilesetManifest,
} from '../../model/project/manifest.js';
import { findInnerPath, type UploadedMount } from '../../model/project/mounted-files.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { LocalFileset, MountListing, ProjectReader } from '../../stackfiles/project-files/reader.js';
import type { DeployContext } from '../context.js';

export interface FileChange {
  /** As in `StackFiles.files`. */
  path: string;
  /** The content that the user has seen. */
  before: Buffer;
  after: Buffer;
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
    const manifest = await fetchManifest(context, stack, mount.digest);
    const contents = new Map<string, Buffer>();
    for (const { path, innerPath, before, after } of candidates) {
      const entry = manifest.get(innerPath);
      if (entry?.kind !== 'file') continue;
      if (entry.hash === hashContent(before)) contents.set(innerPath, after);
      else
        warnings.push(
          createWarning(
            'mounted_copy_stays',
            `the copy of ${path} that tasks mount stays as it is. Only "swarm stack deploy" replaces it`,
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

async function fetchManifest(
  { cluster, call }: DeployContext<'previewFileset'>,
  stack: string,
  digest: string,
): Promise<FilesetManifest> {
  const { manifest } = await cluster.previewFileset(
    { fileset: { stack, digest }, with_manifest: true, manifest: Buffer.alloc(0), deployed_digest: '', volume: '' },
    call,
  );
  if (manifest.length === 0) throw swarmError('FILESET_MISSING', { stack });
  return parseManifest(manifest.toString());
}

/** Packs only the new contents. The managers add all other files from the deployed fileset. */
function replaceFiles(digest: string, deployed: FilesetManifest, contents: ReadonlyMap<string, Buffer>): LocalFileset {
  const entries = [...deployed].map(([path, entry]) => {
    const data = contents.get(path);
    if (!data || entry.kind !== 'file') return [path, entry] as const;
    return [path, { ...entry, size: data.length, hash: hashContent(data), isBinary: looksBinary(data) }] as const;
  });
  const paths = [...contents.keys()];
  const packedEntries = entries.filter(([path]) => paths.some((changed) => isInsideFolder(changed, path)));
  const [manifest, packed] = [serializeManifest(new Map(entries)), serializeManifest(new Map(packedEntries))];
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
  getTracking: () => 'tracked',
  read: () => fileset,
});

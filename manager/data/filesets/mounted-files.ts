/** Reads the small text files of a stack's mounts, for the web UI's editor and for `swarm stack export`. */
import { buffer } from 'node:stream/consumers';
import { hasCode } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { readFileset } from '../../../model/project/fileset.js';
import { isLeaf, isPlaceholderFile, type FilesetManifest } from '../../../model/project/manifest.js';
import {
  findInnerPath,
  hasPrivateKey,
  isSmallTextFile,
  toCheckoutPath,
  type UploadedMount,
} from '../../../model/project/mounted-files.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { MountedFile } from '../../../proto/gen/swarm/v1/MountedFile.js';
import type { FilesetReplicator } from './fileset-replicator.js';

/**
 * A mount gives all its small text files, or none if they exceed the limits: an arbitrary part of a program's source
 * would help nobody. Mounts with few files come first, since those are settings. `omitted` names the mounts and files
 * that are left out.
 */
export async function readMountedFiles(
  getFilesets: () => FilesetReplicator,
  stack: string,
  mounts: readonly UploadedMount[],
): Promise<{ files: MountedFile[]; omitted: string[] }> {
  const [files, omitted] = [new Map<string, MountedFile>(), new Set<string>()];
  const listed: { mount: UploadedMount; manifest: FilesetManifest }[] = [];
  for (const mount of mounts) {
    const manifest = await findManifest(getFilesets(), { stack, digest: mount.digest });
    if (manifest) listed.push({ mount, manifest });
    else omitted.add(toCheckoutPath(mount, ''));
  }
  let [count, bytes] = [0, 0];
  for (const { mount, manifest } of listed.sort((a, b) => a.manifest.size - b.manifest.size)) {
    const entries = [...manifest].filter(
      ([path, entry]) =>
        isLeaf(entry) && !isPlaceholderFile(path) && findInnerPath(mount, mounts, toCheckoutPath(mount, path)),
    );
    const sizes = new Map(
      entries.flatMap(([path, entry]) =>
        entry.kind === 'file' && isSmallTextFile(path, entry) ? [[path, entry.size] as const] : [],
      ),
    );
    const size = [...sizes.values()].reduce((sum, fileSize) => sum + fileSize, 0);
    const fits = count + sizes.size <= limits.mounted_files_max && bytes + size <= limits.mounted_files_bytes_max;
    if (!fits || sizes.size === 0) {
      if (entries.length > 0) omitted.add(toCheckoutPath(mount, ''));
      continue;
    }
    [count, bytes] = [count + sizes.size, bytes + size];
    for (const file of await readFiles(getFilesets(), { stack, digest: mount.digest }, new Set(sizes.keys()))) {
      const path = toCheckoutPath(mount, file.path);
      if (!hasPrivateKey(file.data)) files.set(path, { ...file, path });
    }
    for (const [path] of entries) omitted.add(toCheckoutPath(mount, path));
  }
  return {
    files: [...files.values()].sort((a, b) => (a.path < b.path ? -1 : 1)),
    omitted: [...omitted].filter((path) => !files.has(path)).sort(),
  };
}

/** Returns undefined if no reachable manager has the fileset. */
export async function findManifest(
  filesets: FilesetReplicator,
  fileset: FilesetRef,
): Promise<FilesetManifest | undefined> {
  try {
    await filesets.fetch(fileset);
    return await filesets.disk.readManifest(fileset);
  } catch (error) {
    if (hasCode(error, 'FILESET_MISSING') || hasCode(error, 'FILESET_UNREACHABLE')) return undefined;
    throw error;
  }
}

async function readFiles(
  { disk }: FilesetReplicator,
  fileset: FilesetRef,
  paths: ReadonlySet<string>,
): Promise<MountedFile[]> {
  return readFileset((await disk.openPacked(fileset)).content, fileset.digest, async ({ files }) => {
    const found: MountedFile[] = [];
    for await (const { path, entry, content } of files) {
      if (paths.has(path)) found.push({ path, data: await buffer(content), mode: entry.mode });
      if (found.length === paths.size) break;
    }
    return found;
  });
}

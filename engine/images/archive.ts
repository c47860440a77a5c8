/**
 * Reads the archives that `docker save` writes. Docker 20.10 stores layers as ID/layer.tar and configurations as
 * ID.json, with a link for a layer that occurs twice. From Docker 25 on, and with containerd, both are in
 * blobs/sha256/. All versions write manifest.json, often after the layers.
 */
import { posix } from 'node:path';
import { text } from 'node:stream/consumers';
import { throttleBulk } from '../../lib/bulk-throttle.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readTarEntries, ENTRY_TYPES, type TarEntry } from '../archives/tar-entries.js';

export const MANIFEST = 'manifest.json';
const CONFIG_OR_LAYER_PATH = /^(blobs\/sha256\/[0-9a-f]{64}|[0-9a-f]{64}(\.json|\.tar|\/layer\.tar))$/;

/** An image in an archive. `Part` is what the caller's `read` function returns for a configuration or layer file. */
export interface SavedImage<Part> {
  names: string[];
  config: Part;
  layers: Part[];
}

const createUnreadableError = (why: string): SwarmError => swarmError('ARCHIVE_UNREADABLE', { why });

/**
 * Calls `read` for each regular file that may be a configuration or a layer, and ignores all other files. Returns the
 * images of the manifest, with links resolved. Throws ARCHIVE_UNREADABLE.
 */
export async function readImageArchive<Part>(
  archive: AsyncIterable<Buffer>,
  read: (file: TarEntry) => Promise<Part>,
): Promise<SavedImage<Part>[]> {
  const parts = new Map<string, Part>();
  const links = new Map<string, string>();
  let manifest: string | undefined;
  let count = 0;
  for await (const entry of readTarEntries(throttleBulk(archive))) {
    if (++count > limits.image_archive_files_max) throw createUnreadableError('it has too many files');
    const name = entry.name.replace(/^\.\//, '');
    if (name === MANIFEST && entry.type === ENTRY_TYPES.file) {
      if (entry.size > limits.image_manifest_bytes_max) throw createUnreadableError(`its ${MANIFEST} is too long`);
      manifest = await text(entry.content);
    } else if (CONFIG_OR_LAYER_PATH.test(name)) {
      if (parts.has(name) || links.has(name)) throw createUnreadableError(`it has ${name} twice`);
      if (entry.type === ENTRY_TYPES.file) parts.set(name, await read({ ...entry, name }));
      else links.set(name, resolveLinkTarget(name, entry));
    }
  }
  if (manifest === undefined) throw createUnreadableError(`it has no ${MANIFEST}. Make it with "docker save"`);
  return parseManifest(manifest, (name) => {
    const part = parts.get(links.get(name) ?? name);
    if (part === undefined) throw createUnreadableError(`its ${MANIFEST} names a file that it lacks`);
    return part;
  });
}

function resolveLinkTarget(name: string, { type, link }: TarEntry): string {
  const target = posix.normalize(type === ENTRY_TYPES.symbolicLink ? `${posix.dirname(name)}/${link}` : link);
  if (!CONFIG_OR_LAYER_PATH.test(target))
    throw createUnreadableError(`${name} is neither a file nor a link to a layer`);
  return target;
}

function parseManifest<Part>(manifest: string, getPart: (name: string) => Part): SavedImage<Part>[] {
  const createInvalidError = (): SwarmError => createUnreadableError(`its ${MANIFEST} is no list of images`);
  const parseStrings = (value: unknown): string[] => {
    const list = value ?? [];
    if (Array.isArray(list) && list.every((item): item is string => typeof item === 'string')) return list;
    throw createInvalidError();
  };
  let images: unknown;
  try {
    images = JSON.parse(manifest);
  } catch {
    throw createInvalidError();
  }
  if (!Array.isArray(images) || images.length === 0) throw createInvalidError();
  return (images as (Record<string, unknown> | null)[]).map((image) => {
    const config = image?.['Config'];
    if (typeof config !== 'string') throw createInvalidError();
    return {
      names: parseStrings(image?.['RepoTags']),
      config: getPart(config),
      layers: parseStrings(image?.['Layers']).map(getPart),
    };
  });
}

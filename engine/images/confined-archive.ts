/**
 * Rewrites an image archive for POST /images/load, so that it can set only image names that the caller may use. Engines
 * take names from manifest.json, index.json or repositories, and each engine parses them differently. So none of these
 * files is forwarded: the engine gets the layers and configurations as regular files, followed by our own manifest.
 */
import type { Readable } from 'node:stream';
import { swarmError } from '../../lib/errors.js';
import { createTextFile, writeTar } from '../archives/write-tar.js';
import { MANIFEST, readImageArchive } from './archive.js';

/**
 * Returns the new archive as a stream. If `checkName` throws, or `archive` fails or is invalid (ARCHIVE_UNREADABLE),
 * the stream fails before its manifest is written. `archive` is then no longer read, but stays open, so that its sender
 * can still get a response.
 */
export function restrictArchiveImageNames(archive: Readable, checkName: (name: string) => void): Readable {
  return rewriteArchive(archive, (names) => {
    if (names.length === 0)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'an image in it has no name. Save it by its name, not its id' });
    for (const name of names) checkName(name);
    return names;
  });
}

/** Like `restrictArchiveImageNames`, for an archive of one image, whose names are replaced by `names`. */
export const renameArchive = (archive: Readable, ...names: string[]): Readable => rewriteArchive(archive, () => names);

/** Maps an image's names in the old archive to its names in the new archive. */
type NameMapper = (names: string[]) => string[];

const rewriteArchive = (archive: Readable, mapNames: NameMapper): Readable =>
  writeTar(async (add) => {
    const chunks = archive.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
    const images = await readImageArchive(chunks, (file) => add(file).then(() => file.name));
    const manifest = images.map(({ names, config, layers }) => ({
      Config: config,
      RepoTags: mapNames(names),
      Layers: layers,
    }));
    await add(createTextFile(MANIFEST, JSON.stringify(manifest)));
  });

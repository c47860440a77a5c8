/**
 * Rewrites the archive of an image for POST /images/load, so that it can set only names that the caller may use.
 * Engines take names from manifest.json, index.json or repositories, and each parses them in its own way. So nothing of
 * these is passed on: the engine gets layers and configurations as plain files, and last a manifest of our own.
 */
import type { Readable } from 'node:stream';
import { swarmError } from '../../lib/errors.js';
import { textFile, writeTar } from '../archives/write-tar.js';
import { MANIFEST, readImageArchive } from './archive.js';

/**
 * Returns the new archive. It breaks before its manifest with the error of `checkName`, with that of `archive`, or with
 * ARCHIVE_UNREADABLE. `archive` is then no longer read, but stays open, so that its sender can still get an answer.
 */
export function confineArchive(archive: Readable, checkName: (name: string) => void): Readable {
  return rewritten(archive, (names) => {
    if (names.length === 0)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'an image in it has no name. Save it by its name, not its id' });
    for (const name of names) checkName(name);
    return names;
  });
}

/** The same for the archive of one image, which gets these names instead of its own. */
export const renameArchive = (archive: Readable, ...names: string[]): Readable => rewritten(archive, () => names);

/** Returns the names of an image in the new archive, from those in the old one. */
type Naming = (names: string[]) => string[];

const rewritten = (archive: Readable, naming: Naming): Readable =>
  writeTar(async (add) => {
    const pieces = archive.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
    const images = await readImageArchive(pieces, (file) => add(file).then(() => file.name));
    const manifest = images.map(({ names, config, layers }) => ({
      Config: config,
      RepoTags: naming(names),
      Layers: layers,
    }));
    await add(textFile(MANIFEST, JSON.stringify(manifest)));
  });

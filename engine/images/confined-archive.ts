/**
 * Rewrites the archive of an image for POST /images/load, so that it can set only names that the caller may use.
 * Engines take names from manifest.json, index.json or repositories, and each parses them in its own way. So nothing of
 * these is passed on: the engine gets layers and configurations as plain files, and last a manifest of our own.
 */
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pack, type Pack } from 'tar-stream';
import { swarmError } from '../../lib/errors.js';
import type { TarEntry } from '../archives/tar-entries.js';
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

/** The same for the archive of one image, which gets this name instead of its own. */
export const renameArchive = (archive: Readable, name: string): Readable => rewritten(archive, () => [name]);

/** Returns the names of an image in the new archive, from those in the old one. */
type Naming = (names: string[]) => string[];

function rewritten(archive: Readable, naming: Naming): Readable {
  const packing = pack();
  const result = packing.pipe(new PassThrough()); // it breaks on an error, while `packing` only closes
  result.once('close', () => packing.destroy());
  rewrite(archive, packing, naming).catch((error: Error) => result.destroy(error));
  return result;
}

async function rewrite(archive: Readable, packing: Pack, naming: Naming): Promise<void> {
  const pieces = archive.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  const images = await readImageArchive(pieces, (file) => copy(file, packing));
  const manifest = images.map(({ names, config, layers }) => ({
    Config: config,
    RepoTags: naming(names),
    Layers: layers,
  }));
  packing.entry({ name: MANIFEST, mtime: NO_TIME }, JSON.stringify(manifest));
  packing.finalize();
}

const NO_TIME = new Date(0);
/** tar-stream would cut a larger size down to this one, and the engine would take the rest of the file for headers. */
const PLAIN_SIZE_MAX = 0o77777777777;

/** Resolves to the file's name. */
async function copy({ name, size, content }: TarEntry, packing: Pack): Promise<string> {
  const header = { name, size, mtime: NO_TIME, pax: size > PLAIN_SIZE_MAX ? { size: String(size) } : undefined };
  await new Promise<void>((resolve, reject) => {
    const writing = packing.entry(header, (error) => {
      if (!error) resolve(); // otherwise the pipeline has the cause
    });
    pipeline(content, writing).catch(reject);
  });
  return name;
}

/**
 * Ensures that the name of a built image matches its content on this node. Such a name is derived from the content
 * (model/image/built.ts), so archives are verified on their way to the engine, and managers can ask for the content
 * digests of an image.
 */
import type { Readable } from 'node:stream';
import type { EngineClient } from '../../engine/client.js';
import { readImageArchive } from '../../engine/images/archive.js';
import { contentReader, provenDigests } from '../../engine/images/content-digest.js';
import { watchedArchive } from '../../engine/images/watched-archive.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { checkBuiltName } from '../../model/image/built.js';

/**
 * Returns the archive stream to pass to the engine. The stream fails with IMAGE_NOT_AS_NAMED if a name does not match.
 */
export const checkedArchive = (archive: Readable, variants: string | null): Readable =>
  watchedArchive(archive, {
    read: contentReader(),
    isLenient: true,
    accept: (images) => {
      for (const image of images)
        for (const name of image.names)
          checkBuiltName(name, { digests: () => provenDigests(image), variants, isTrusted: true });
    },
  });

export class ImageContents {
  readonly #engine: Pick<EngineClient, 'stream'>;
  readonly #log: Log;
  /** The content of an image id never changes, so entries stay valid. */
  readonly #known = new Map<string, string[]>();

  constructor(engine: Pick<EngineClient, 'stream'>, log: Log) {
    this.#engine = engine;
    this.#log = log;
  }

  /** Reads the whole image at the first call. Returns undefined if that fails. */
  async digestsOf(id: string, signal: AbortSignal): Promise<string[] | undefined> {
    if (this.#known.has(id)) return this.#known.get(id);
    try {
      const archive = await this.#engine.stream('GET', `/images/${id}/get`, { signal });
      const digests = (await readImageArchive(archive, contentReader())).flatMap(provenDigests);
      if (this.#known.size >= limits.image_contents_max) this.#known.clear();
      this.#known.set(id, digests);
      return digests;
    } catch (error) {
      this.#log.warn({ id, reason: messageOf(error) }, 'cannot read the content of an image');
      return undefined;
    }
  }
}

/**
 * Guards against a built image whose name does not match its content. When a deploy builds an image, it derives the
 * image's name from a digest of the content (model/image/built.ts). So this node verifies image archives on their way
 * to its engine, and computes the content digests of a local image when a manager asks for them.
 */
import type { Readable } from 'node:stream';
import type { EngineClient } from '../../engine/client.js';
import { readImageArchive } from '../../engine/images/archive.js';
import { createContentReader, listPossibleContentDigests } from '../../engine/images/content-digest.js';
import { inspectArchiveInTransit } from '../../engine/images/watched-archive.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { checkBuiltName } from '../../model/image/built.js';

/**
 * Returns the archive stream to pass to the engine. The stream fails with IMAGE_NOT_AS_NAMED if a name does not match.
 * For a multi-platform image, `platformImageNames` has the image names of the single platforms, separated by commas
 * (`variants`). The sender is a manager (`isTrusted`), so names that cannot be verified are accepted.
 */
export const verifyImageArchive = (archive: Readable, platformImageNames: string | null): Readable =>
  inspectArchiveInTransit(archive, {
    read: createContentReader(),
    isLenient: true,
    accept: (images) => {
      for (const image of images)
        for (const name of image.names)
          checkBuiltName(name, {
            digests: () => listPossibleContentDigests(image),
            variants: platformImageNames,
            isTrusted: true,
          });
    },
  });

/** Computes and caches the content digests of the engine's images. */
export class ImageDigestCache {
  readonly #engine: Pick<EngineClient, 'stream'>;
  readonly #log: Log;
  /** The content of an image id never changes, so entries stay valid. */
  readonly #digestsById = new Map<string, string[]>();

  constructor(engine: Pick<EngineClient, 'stream'>, log: Log) {
    this.#engine = engine;
    this.#log = log;
  }

  /** Reads the whole image at the first call. Returns undefined if that fails. */
  async getDigests(id: string, signal: AbortSignal): Promise<string[] | undefined> {
    if (this.#digestsById.has(id)) return this.#digestsById.get(id);
    try {
      const archive = await this.#engine.stream('GET', `/images/${id}/get`, { signal });
      const digests = (await readImageArchive(archive, createContentReader())).flatMap(listPossibleContentDigests);
      if (this.#digestsById.size >= limits.image_contents_max) this.#digestsById.clear();
      this.#digestsById.set(id, digests);
      return digests;
    } catch (error) {
      this.#log.warn({ id, reason: getErrorMessage(error) }, 'cannot read the content of an image');
      return undefined;
    }
  }
}

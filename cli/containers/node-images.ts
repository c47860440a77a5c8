/** Inspects and loads images in the engines of nodes. */
import { PassThrough, type Readable } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import {
  choosePlatformImage,
  listPlatformImages,
  checkImageLoaded,
  mayHaveFailedToUnpack,
  type PlatformChoice,
  type InspectedImage,
} from '../../engine/images/platforms.js';
import { pipeBuffered } from '../../lib/buffered-pipe.js';
import type { Clock } from '../../lib/clock.js';
import type { App } from '../app.js';
import { isNotFound, NodeEngineClient } from './engine.js';
import type { NodeTarget } from './node-engines.js';
import type { ImageContent } from './same-image.js';

export interface ImageInspectResponse extends ImageContent, InspectedImage {
  /** Names with tags. The engine leaves out its default registry: "busybox:latest". */
  RepoTags?: string[] | null;
  Size?: number;
  /** With overlay2, the layers' folders, from the highest. `LowerDir` is a colon-separated list. */
  GraphDriver?: { Data?: { UpperDir?: string; LowerDir?: string } | null };
}

export const getImagePath = (image: string): string => `/images/${encodeURIComponent(image)}`;

export class EngineImageClient {
  readonly #engine: NodeEngineClient;
  readonly #clock: Clock;

  constructor(app: App) {
    this.#engine = new NodeEngineClient(app);
    this.#clock = app.io.clock;
  }

  /** Returns undefined if the node has no image of that name. */
  async inspect(node: NodeTarget, image: string): Promise<ImageInspectResponse | undefined> {
    try {
      return await this.#engine.get<ImageInspectResponse>(node, `${getImagePath(image)}/json`, { manifests: 1 });
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  /**
   * Returns the digests of the image's content, which swarmd on the node computes (`content=1`). Returns undefined if
   * the node cannot compute them. The node may have to read the whole image.
   */
  async fetchDigests(node: NodeTarget, image: string): Promise<string[] | undefined> {
    const response = await this.#engine.stream('GET', node, `${getImagePath(image)}/json?content=1`);
    return ((await json(response)) as { ContentDigests?: string[] }).ContentDigests;
  }

  /**
   * Sends an image's archive to the node. For a multi-platform name, `variants` lists the names of the images for each
   * platform (see model/image/built.ts).
   */
  async load(node: NodeTarget, archive: Readable, variants?: string): Promise<void> {
    const upload = new PassThrough();
    const request = { query: { quiet: 1, variants }, upload, headers: { 'Content-Type': 'application/x-tar' } };
    try {
      const response = this.#engine.stream('POST', node, '/images/load', request);
      await Promise.all([pipeBuffered(archive, upload, this.#clock), response.then(text).then(checkImageLoaded)]);
    } finally {
      upload.destroy(); // otherwise the command would wait until the whole archive is read
    }
  }
}

/**
 * Whether the node can keep the `image` that it has, instead of getting the `offered` one. The node must be able to run
 * its image. If the offered image would run without an emulator, the node's image must do so too. The node's image must
 * also be intact: an engine keeps even an image that it could not unpack.
 */
export function isImageUsable(image: InspectedImage, { host }: NodeTarget, offered: PlatformChoice): boolean {
  const existing = choosePlatformImage(listPlatformImages(image), host);
  return (
    existing !== undefined &&
    !mayHaveFailedToUnpack(existing) &&
    (existing.runs === 'natively' || offered.runs !== 'natively')
  );
}

/** Inspects and loads images in the engines of nodes. */
import { PassThrough, type Readable } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import {
  buildFor,
  buildsOf,
  checkLoaded,
  mayBeBroken,
  type Choice,
  type InspectedImage,
} from '../../engine/images/answers.js';
import { bufferedPipe } from '../../lib/buffered-pipe.js';
import type { Clock } from '../../lib/clock.js';
import type { App } from '../app.js';
import { isAbsent, NodeEngine } from './engine.js';
import type { NodeSpot } from './node-engines.js';
import type { ImageContent } from './same-image.js';

export interface Inspected extends ImageContent, InspectedImage {
  /** Names with tags. The engine leaves out its default registry: "busybox:latest". */
  RepoTags?: string[] | null;
  Size?: number;
  /** With overlay2, the layers' folders, from the highest. `LowerDir` is a colon-separated list. */
  GraphDriver?: { Data?: { UpperDir?: string; LowerDir?: string } | null };
}

export const imagePath = (image: string): string => `/images/${encodeURIComponent(image)}`;

export class NodeImages {
  readonly #engine: NodeEngine;
  readonly #clock: Clock;

  constructor(app: App) {
    this.#engine = new NodeEngine(app);
    this.#clock = app.io.clock;
  }

  /** Returns undefined if the node has no image of that name. */
  async inspect(node: NodeSpot, image: string): Promise<Inspected | undefined> {
    try {
      return await this.#engine.get<Inspected>(node, `${imagePath(image)}/json`, { manifests: 1 });
    } catch (error) {
      if (isAbsent(error)) return undefined;
      throw error;
    }
  }

  /**
   * Returns the digests of the image's content, or undefined if the node cannot compute them. The node may have to read
   * the whole image.
   */
  async digests(node: NodeSpot, image: string): Promise<string[] | undefined> {
    const answer = await this.#engine.stream('GET', node, `${imagePath(image)}/json?content=1`);
    return ((await json(answer)) as { ContentDigests?: string[] }).ContentDigests;
  }

  /**
   * Sends an image's archive to the node. For a multi-platform name, `variants` lists the names of the images for each
   * platform (see model/image/built.ts).
   */
  async load(node: NodeSpot, archive: Readable, variants?: string): Promise<void> {
    const upload = new PassThrough();
    const request = { query: { quiet: 1, variants }, upload, headers: { 'Content-Type': 'application/x-tar' } };
    try {
      const answer = this.#engine.stream('POST', node, '/images/load', request);
      await Promise.all([bufferedPipe(archive, upload, this.#clock), answer.then(text).then(checkLoaded)]);
    } finally {
      upload.destroy(); // otherwise the command would wait until the whole archive is read
    }
  }
}

/**
 * Whether the node's image is as good as the offered build. An image may exist and still be broken: an engine keeps an
 * image that it could not unpack.
 */
export function isUsable(image: InspectedImage, { host }: NodeSpot, offered: Choice): boolean {
  const own = buildFor(buildsOf(image), host);
  return own !== undefined && !mayBeBroken(own) && (own.runs === 'natively' || offered.runs !== 'natively');
}

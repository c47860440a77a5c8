/**
 * A manager's disk cache of the configurations of the images that it has verified, with one file for each image name
 * and platform. A configuration lists the digests of the image's layers. The manager uses it to assemble the complete
 * image from its cached layers, and to verify layers that come from a worker.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listPlatformImages, formatPlatform, type PlatformImage } from '../../../engine/images/platforms.js';
import { parseLayerIds } from '../../../engine/images/content-digest.js';
import { must } from '../../../lib/assert.js';
import type { Clock, Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { toFullImageName } from '../../../model/image/reference.js';

interface CatalogFile {
  name: string;
  config: string;
  /** The ids that engines give the image. */
  ids: readonly string[];
}

export interface CatalogEntry extends CatalogFile {
  /** The platform for which this variant of the image was built. */
  build: PlatformImage;
  layers: readonly string[];
  /** The name of the entry's file. It is the digest of the file's content, which reveals corruption. */
  file: string;
  /** In monotonic time. */
  addedAt: Millis;
}

interface Options {
  folder: string;
  clock: Clock;
  log: Log;
}

const hashText = (text: string): string => createHash('sha256').update(text).digest('hex');

export class ImageCatalog {
  readonly #options: Options;
  readonly #entries = new Map<string, CatalogEntry[]>();
  /** The image names that the last call of `keepOnly` has listed. */
  #needed: ReadonlySet<string> = new Set();
  #bytes = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  start(): void {
    const { folder } = this.#options;
    this.#runOrWarn(() => {
      for (const file of existsSync(folder) ? readdirSync(folder) : []) {
        const text = readFileSync(join(folder, file), 'utf8');
        if (hashText(text) === file) this.#addToIndex(JSON.parse(text) as CatalogFile, file);
        else rmSync(join(folder, file));
      }
    });
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  /** Returns the image's entries, one for each platform. */
  list(image: string): readonly CatalogEntry[] {
    return this.#entries.get(toFullImageName(image)) ?? [];
  }
  find(image: string, { platform }: PlatformImage): CatalogEntry | undefined {
    return this.list(image).find(({ build }) => formatPlatform(build.platform) === formatPlatform(platform));
  }

  /**
   * Replaces the entry with the same name and platform. The caller must have verified that the name may refer to this
   * image.
   */
  add({ name, config, ids }: CatalogFile): void {
    const { folder } = this.#options;
    const existing = this.list(name).find((entry) => entry.config === config);
    if (existing && ids.every((id) => existing.ids.includes(id))) return;
    const content = { name: toFullImageName(name), config, ids };
    const text = JSON.stringify(content);
    const entry = this.#addToIndex(content, hashText(text));
    const isFull = this.#bytes > limits.image_catalog_bytes_max && !this.#needed.has(entry.name);
    if (isFull || config.length > limits.image_config_kept_bytes_max) return this.remove(entry);
    this.#runOrWarn(() => {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      writeFileSync(join(folder, entry.file), text, { mode: 0o600 });
    });
  }

  remove(entry: CatalogEntry): void {
    const others = this.list(entry.name).filter((other) => other !== entry);
    if (others.length > 0) this.#entries.set(entry.name, others);
    else this.#entries.delete(entry.name);
    this.#bytes -= estimateDiskSize(entry);
    this.#runOrWarn(() => rmSync(join(this.#options.folder, entry.file), { force: true }));
  }

  /** Removes all other images, except recently added ones, whose deploy may not be stored yet. */
  keepOnly(images: readonly string[]): void {
    this.#needed = new Set(images.map(toFullImageName));
    const graceStart = this.#options.clock.monotonic() - limits.built_image_grace_ms;
    for (const entry of [...this.#entries.values()].flat())
      if (!this.#needed.has(entry.name) && entry.addedAt < graceStart) this.remove(entry);
  }

  #addToIndex(content: CatalogFile, file: string): CatalogEntry {
    const { name, config } = content;
    const { os = '', architecture = '', variant = '' } = JSON.parse(config) as Partial<PlatformImage['platform']>;
    const build = must(
      listPlatformImages({ Os: os, Architecture: architecture, Variant: variant })[0],
      'the only build',
    );
    const replaced = this.find(name, build);
    if (replaced) this.remove(replaced);
    const entry = {
      ...content,
      build,
      file,
      layers: parseLayerIds(config) ?? [],
      addedAt: this.#options.clock.monotonic(),
    };
    this.#entries.set(name, [...this.list(name), entry]);
    this.#bytes += estimateDiskSize(entry);
    return entry;
  }

  /** The catalog is only a cache, so a disk error must not stop the manager. */
  #runOrWarn(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#options.log.warn({ reason: getErrorMessage(error) }, 'cannot read or write the catalog of images');
    }
  }
}

const BLOCK_BYTES = 4096;
const estimateDiskSize = ({ config }: CatalogFile): number => Math.max(BLOCK_BYTES, config.length);

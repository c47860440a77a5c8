/** Looks up images in registries, using as few of Docker Hub's rate-limited pulls as possible. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { toCanonicalImageName } from '../../../model/image/pulled.js';
import { DOCKER_HUB_CONFIG_KEY, parseImageRegistry, withDigest } from '../../../model/image/reference.js';
import type { Platform } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import type { ImageRegistry, RegistrySettings } from './digests.js';

interface Options {
  engine: ImageRegistry;
  /**
   * Asks Docker Hub directly for a tag's digest. Returns undefined if Docker Hub does not show it to these credentials
   * (`login`). The request does not count as a pull.
   */
  peekDigest: (tag: { image: string; login: string }, signal: AbortSignal) => Promise<string | undefined>;
  store: Pick<Store, 'view'>;
  clock: Clock;
}

export class RegistryLookup implements ImageRegistry {
  readonly #options: Options;
  /** A cache, keyed by the canonical name with its digest. The platforms of a digest never change. */
  readonly #platforms = new Map<string, Platform[]>();
  /**
   * After a timeout, Docker Hub is not contacted directly until this monotonic time. A firewall that drops the requests
   * would otherwise delay each deploy.
   */
  #skipPeekUntil: Millis = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  async getSettings(): Promise<RegistrySettings | undefined> {
    return this.#options.engine.getSettings?.();
  }

  /**
   * Returns the image's digest and platforms, like the engine's `/distribution` call. A dry run may get no platforms.
   */
  async distribution(
    image: string,
    login: string,
    { isDryRun = false } = {},
  ): ReturnType<ImageRegistry['distribution']> {
    const { engine } = this.#options;
    const digest = await this.#peek(image, login);
    if (digest === undefined) return engine.distribution(image, login);
    const knownPlatforms = this.#findPlatforms(toCanonicalImageName(withDigest(image, digest)));
    if (knownPlatforms || isDryRun) return { digest, platforms: knownPlatforms ?? [] };
    const resolved = await engine.distribution(image, login);
    if (this.#platforms.size >= limits.image_contents_max) this.#platforms.clear();
    this.#platforms.set(toCanonicalImageName(withDigest(image, resolved.digest)), resolved.platforms);
    return resolved;
  }

  async #peek(image: string, login: string): Promise<string | undefined> {
    const { engine, peekDigest, clock } = this.#options;
    if (parseImageRegistry(image) !== DOCKER_HUB_CONFIG_KEY || clock.monotonic() < this.#skipPeekUntil)
      return undefined;
    if (!(await engine.getSettings?.())?.reachesHubDirectly) return undefined;
    const timeout = new AbortController();
    const cancel = clock.after(limits.hub_lookup_ms, () => {
      this.#skipPeekUntil = clock.monotonic() + limits.registry_pause_ms_first;
      timeout.abort();
    });
    return peekDigest({ image, login }, timeout.signal).finally(cancel);
  }

  #findPlatforms(image: string): Platform[] | undefined {
    for (const { pulled_images } of this.#options.store.view.services.values())
      for (const { name, platforms } of pulled_images) if (name === image) return platforms;
    return this.#platforms.get(image);
  }
}

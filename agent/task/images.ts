import type { Clock, Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError, type SwarmError } from '../../lib/errors.js';
import { isRegistryUnresponsive } from '../../lib/registry-unreachable.js';
import { parseImageRegistry } from '../../model/image/reference.js';
import { RegistryTimeoutError } from '../engine/docker-errors.js';
import type { Engine } from '../engine/engine.js';

/**
 * How long a task waits for a registry that did not answer the previous pull. The limit applies if the node may already
 * have the image.
 */
const UNRESPONSIVE_REGISTRY_WAIT: Millis = 1_000;

export type ImagePuller = Pick<Engine, 'pullImage'>;

interface ActivePull {
  /** Rejects with IMAGE_NOT_FOUND and the reason. */
  done: Promise<void>;
  /** Resolves when the registry answers, or when the pull ends. */
  answered: Promise<unknown>;
}

/** Pulls images. Tasks that need the same image at the same time share one pull. */
export class ImageCoordinator {
  readonly #engine: ImagePuller;
  readonly #clock: Clock;
  readonly #pulls = new Map<string, ActivePull>();
  /** Registries that did not answer the last pull. */
  readonly #unresponsiveRegistries = new Set<string>();

  constructor(engine: ImagePuller, clock: Clock) {
    this.#engine = engine;
    this.#clock = clock;
  }

  /** Throws IMAGE_NOT_FOUND with the reason. */
  pull(image: string, registryAuth: string): Promise<void> {
    return this.#pull(image, registryAuth).done;
  }
  /**
   * Like `pull`, but gives a registry that did not answer last time only one second to start its response. After that
   * it throws an error for which `isPullStillRunning` is true, while the pull continues. Otherwise each task that
   * replaces a task of a lost node would wait for the engine's own timeout, up to half a minute.
   */
  async pullUnlessUnresponsive(image: string, registryAuth: string): Promise<void> {
    const { done, answered } = this.#pull(image, registryAuth);
    if (this.#unresponsiveRegistries.has(parseImageRegistry(image))) {
      const isAnswered = await this.#resolvesWithin(UNRESPONSIVE_REGISTRY_WAIT, answered);
      if (!isAnswered)
        throw swarmError(
          'IMAGE_NOT_FOUND',
          { image, detail: UNRESPONSIVE_DETAIL },
          { cause: new PullStillRunningError() },
        );
    }
    return done;
  }

  #pull(image: string, registryAuth: string): ActivePull {
    const key = `${image} ${registryAuth}`;
    const existing = this.#pulls.get(key);
    if (existing) return existing;
    const registry = parseImageRegistry(image);
    const { promise: manifestReceived, resolve: onManifest } = Promise.withResolvers<void>();
    const done = this.#engine
      .pullImage(image, registryAuth, onManifest)
      .then(
        () => void this.#unresponsiveRegistries.delete(registry),
        (error: unknown) => {
          this.#unresponsiveRegistries[isRegistryUnreachable(error) ? 'add' : 'delete'](registry);
          throw error;
        },
      )
      .finally(() => this.#pulls.delete(key));
    const pull = { done, answered: Promise.race([manifestReceived, Promise.allSettled([done])]) };
    this.#pulls.set(key, pull);
    return pull;
  }
  #resolvesWithin(limit: Millis, event: Promise<unknown>): Promise<boolean> {
    return new Promise((resolve) => {
      const cancel = this.#clock.after(limit, () => resolve(false));
      void event.then(() => {
        cancel();
        resolve(true);
      });
    });
  }
}

/** Whether the reference always means the same image, because it has a digest or is an image id. */
export const isImmutableImage = (image: string): boolean => /(^|@)sha\d+:[0-9a-f]+$/.test(image);

/**
 * Returns the `name:tag` of `name:tag@digest`. An image that was loaded from a file has no registry digest, so only its
 * tag finds it.
 */
export function withoutDigest(image: string): string | undefined {
  return /^(.*:[^/@]+)@/.exec(image)?.[1];
}

const UNRESPONSIVE_DETAIL = `its registry has not answered for ${UNRESPONSIVE_REGISTRY_WAIT / 1000} s`;
class PullStillRunningError extends RegistryTimeoutError {}

/** Whether a pull failed because no registry answered, and not because a registry refused. */
export function isRegistryUnreachable(error: unknown): error is SwarmError {
  if (!hasCode(error, 'IMAGE_NOT_FOUND')) return false;
  return (error as SwarmError).cause instanceof RegistryTimeoutError || isRegistryUnresponsive(getErrorMessage(error));
}
/** Whether the pull is still running and may yet find the image. See `pullUnlessUnresponsive`. */
export function isPullStillRunning(error: unknown): error is SwarmError {
  return error instanceof Error && error.cause instanceof PullStillRunningError;
}

import { isDiskFull } from '../../lib/disk.js';
import { hasCode, getErrorMessage, swarmError, type SwarmError } from '../../lib/errors.js';
import type { ContainerConfig } from '../engine/engine.js';
import { createTaskContainer, type ContainerCreationDeps, type CreatedTaskContainer } from './create.js';

/**
 * Lets one task wait for its image after a failed pull. If the managers have set `expects_image` on the task, they copy
 * the image from another node when this node cannot pull it.
 */
export class ImageCopyWaiter {
  /** Set by the first failed pull, and thrown again in place of any further pull. */
  #copyAwaitedError: SwarmError | undefined;

  /**
   * Like `createTaskContainer`, but also throws IMAGE_COPY_AWAITED, so that the task retries until the copy arrives.
   */
  createContainer(deps: ContainerCreationDeps, config: ContainerConfig): Promise<CreatedTaskContainer | undefined> {
    if (!deps.expectsImage || deps.spec.never_pull) return createTaskContainer(deps, config);
    const pull = (image: string, registryLogin: string): Promise<void> => this.#pullOnce(deps, image, registryLogin);
    return createTaskContainer({ ...deps, images: { pull, pullUnlessUnresponsive: pull } }, config);
  }

  /**
   * Pulls only until the first failure, since registries lock accounts after many failed logins. After that failure,
   * the task waits for the copy even if the node has an image with the same tag, because that image may be another
   * version.
   */
  async #pullOnce({ images }: ContainerCreationDeps, image: string, registryLogin: string): Promise<void> {
    if (this.#copyAwaitedError) throw this.#copyAwaitedError;
    try {
      await images.pullUnlessUnresponsive(image, registryLogin);
    } catch (error) {
      if (!hasCode(error, 'IMAGE_NOT_FOUND') || isDiskFull(error)) throw error;
      this.#copyAwaitedError = swarmError('IMAGE_COPY_AWAITED', { detail: getErrorMessage(error) });
      throw this.#copyAwaitedError;
    }
  }
}

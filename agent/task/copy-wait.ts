import { isDiskFull } from '../../lib/disk.js';
import { hasCode, messageOf, swarmError, type SwarmError } from '../../lib/errors.js';
import type { ContainerConfig } from '../engine/engine.js';
import { makeContainer, type CreateDeps, type Made } from './create.js';

/**
 * After a failed pull, lets one task wait for the managers to copy its image from another node, if the task has
 * `expects_image`.
 */
export class CopyWait {
  #awaited: SwarmError | undefined;

  /**
   * Like `createTaskContainer`, but also throws IMAGE_COPY_AWAITED, so that the task retries until the copy arrives.
   */
  makeContainer(deps: CreateDeps, config: ContainerConfig): Promise<Made | undefined> {
    if (!deps.expectsImage || deps.spec.never_pull) return makeContainer(deps, config);
    const pull = (image: string, login: string): Promise<void> => this.#pullOnce(deps, image, login);
    return makeContainer({ ...deps, images: { pull, pullUnlessSilent: pull } }, config);
  }

  /**
   * Pulls only until the first failure, since registries lock accounts after many failed logins. Waiting for a copy is
   * preferred to the node's own image with the same tag, which may be another version.
   */
  async #pullOnce({ images }: CreateDeps, image: string, login: string): Promise<void> {
    if (this.#awaited) throw this.#awaited;
    try {
      await images.pullUnlessSilent(image, login);
    } catch (error) {
      if (!hasCode(error, 'IMAGE_NOT_FOUND') || isDiskFull(error)) throw error;
      this.#awaited = swarmError('IMAGE_COPY_AWAITED', { detail: messageOf(error) });
      throw this.#awaited;
    }
  }
}

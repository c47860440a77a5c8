import { isDiskFull } from '../../lib/disk.js';
import { hasCode, messageOf, swarmError, type SwarmError } from '../../lib/errors.js';
import type { ContainerConfig } from '../engine/engine.js';
import { makeContainer, type CreateDeps, type Made } from './create.js';

/** Lets one task wait for a copy of its image after a failed pull, for as long as the managers may send one. */
export class CopyWait {
  #awaited: SwarmError | undefined;

  /** Like `makeContainer`, and also throws IMAGE_COPY_AWAITED. */
  makeContainer(deps: CreateDeps, config: ContainerConfig): Promise<Made | undefined> {
    if (!deps.expectsImage || deps.spec.never_pull) return makeContainer(deps, config);
    const pull = (image: string, login: string): Promise<void> => this.#pullOnce(deps, image, login);
    return makeContainer({ ...deps, images: { pull, pullUnlessSilent: pull } }, config);
  }

  /**
   * Registries lock accounts after many wrong logins. A copy goes before the node's own image with the same tag, which
   * may be another version.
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

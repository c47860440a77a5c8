import { isDiskFull } from '../../lib/disk.js';
import { hasCode, messageOf, swarmError, type SwarmError } from '../../lib/errors.js';
import type { ContainerConfig } from '../engine/engine.js';
import { makeContainer, type CreateDeps, type Made } from './create.js';

/** Lets one task wait for a copy of its image after a failed pull, for as long as the managers may send one. */
export class CopyWait {
  #awaited: SwarmError | undefined;

  /** Like `makeContainer`, and also throws IMAGE_COPY_AWAITED. */
  async makeContainer(deps: CreateDeps, config: ContainerConfig): Promise<Made | undefined> {
    if (!deps.expectsImage || deps.spec.never_pull) return makeContainer(deps, config);
    const awaited = this.#awaited;
    if (awaited) {
      // Registries lock accounts after many wrong logins.
      const pull = (): Promise<void> => Promise.reject(awaited);
      return makeContainer({ ...deps, images: { pull, pullUnlessSilent: pull } }, config);
    }
    try {
      return await makeContainer(deps, config);
    } catch (error) {
      if (!hasCode(error, 'IMAGE_NOT_FOUND') || isDiskFull(error)) throw error;
      this.#awaited = swarmError('IMAGE_COPY_AWAITED', { detail: messageOf(error) });
      throw this.#awaited;
    }
  }
}

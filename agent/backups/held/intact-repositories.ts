/**
 * Remembers the files of a held repository as restic has last left them. While they are the same, a brief check needs no
 * restic, so that a user's backup of an unchanged stack starts no container.
 */
import { limits } from '../../../lib/limits.js';
import type { Restic } from '../restic.js';
import type { HolderClient } from './link.js';

export class IntactRepositories {
  /** By the id of the repository, with the latest digest last. */
  readonly #digests = new Map<string, string>();

  /** Call it after restic has used the repository without finding a fault. */
  async record({ container: { held, holder } }: Restic): Promise<void> {
    if (!held || !holder) return;
    this.#digests.delete(held.id);
    // A failure only costs a later check its shortcut.
    const [digest] = await Promise.allSettled([holder.readDigest()]);
    if (digest.status === 'fulfilled') this.#digests.set(held.id, digest.value);
    const [oldest = ''] = this.#digests.keys();
    if (this.#digests.size > limits.held_listings_max) this.#digests.delete(oldest);
  }

  async has(repositoryId: string, holder: HolderClient): Promise<boolean> {
    const digest = this.#digests.get(repositoryId);
    return digest !== undefined && digest === (await holder.readDigest());
  }
}

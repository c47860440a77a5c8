/**
 * Lists the snapshots of a held repository without restic, so that the backup of an unchanged volume starts no
 * container. A snapshot never changes, so only the names of their files are needed from the holder.
 */
import { limits } from '../../../lib/limits.js';
import type { ResticSnapshot } from '../snapshots.js';
import type { HolderClient } from './link.js';

export class KnownSnapshots {
  /** By the id of the repository, with the latest listing last. */
  readonly #listings = new Map<string, ResticSnapshot[]>();

  record(repositoryId: string, snapshots: ResticSnapshot[]): void {
    this.#listings.delete(repositoryId);
    this.#listings.set(repositoryId, snapshots);
    const [oldest = ''] = this.#listings.keys();
    if (this.#listings.size > limits.held_listings_max) this.#listings.delete(oldest);
  }

  /** Adds one that this node has just stored. */
  add(repositoryId: string, snapshot: ResticSnapshot): void {
    const known = this.get(repositoryId);
    if (known) this.record(repositoryId, [...known, snapshot]);
  }

  /** Snapshots may have been added or removed since. */
  get(repositoryId: string): ResticSnapshot[] | undefined {
    return this.#listings.get(repositoryId);
  }

  /** Returns undefined if restic is needed: for a snapshot that it has not yet listed, or to tell why there is none. */
  async list(repositoryId: string, client: HolderClient): Promise<ResticSnapshot[] | undefined> {
    const known = this.get(repositoryId);
    if (!known) return undefined;
    const names = new Set(await client.list('snapshots'));
    const present = known.filter(({ id }) => names.has(id));
    return names.size > 0 && present.length === names.size ? present : undefined;
  }
}

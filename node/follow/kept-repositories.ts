/** Keeps each stack's repository from one commit to the next, so that a fetch downloads only what has changed. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { StackFollow } from '../../proto/types.js';

/** Each fetch adds up to three files, and nothing repacks them. With more, the repository starts anew. */
const PACK_FILES_MAX = 100;

/** Returns the size of each file in which a repository has objects. */
export async function listPackSizes(repository: string): Promise<number[]> {
  const packs = join(repository, 'objects/pack');
  return Promise.all((await readdir(packs)).map(async (name) => (await stat(join(packs, name))).size));
}

interface KeptRepository {
  folder: string;
  /** Another server must not learn which commits an earlier one had. */
  source: string;
  bytes: number;
}

export class KeptRepositories {
  readonly #bytesMax: number;
  readonly #remove: (folder: string) => Promise<void>;
  /** By stack, the least recently used first. One that is in use is not here. */
  readonly #kept = new Map<string, KeptRepository>();
  #wanted: ReadonlySet<string> = new Set();
  #removals: Promise<unknown> = Promise.resolve();

  /** `bytesMax` is for all together. `remove` must not reject. */
  constructor(bytesMax: number, remove: (folder: string) => Promise<void>) {
    this.#bytesMax = bytesMax;
    this.#remove = remove;
  }

  /** `folder` is the same for each use by a stack. The work creates it if it is new. After a failure, nothing is kept. */
  async use<Result>(
    { follow, folder, head }: { follow: StackFollow; folder: string; head: string },
    work: (isNew: boolean) => Promise<Result>,
  ): Promise<Result> {
    const { id: stack, created_at, spec } = follow;
    const source = JSON.stringify([created_at, spec.url, head.length]);
    if (this.#kept.get(stack)?.source !== source) this.#discard(stack);
    const isNew = !this.#kept.delete(stack);
    await this.#removals;
    let sizes: number[] | undefined;
    try {
      const result = await work(isNew);
      sizes = await listPackSizes(folder);
      return result;
    } finally {
      const bytes = sizes?.reduce((sum, size) => sum + size, 0) ?? 0;
      this.#kept.set(stack, { folder, source, bytes });
      if (!sizes || sizes.length > PACK_FILES_MAX) this.#discard(stack);
      await this.keepOnly(this.#wanted);
    }
  }

  /** Resolves when the others have been removed. */
  async keepOnly(stacks: ReadonlySet<string>): Promise<void> {
    this.#wanted = stacks;
    let bytes = 0;
    for (const [stack, kept] of [...this.#kept].reverse()) {
      if (stacks.has(stack) && bytes + kept.bytes <= this.#bytesMax) bytes += kept.bytes;
      else this.#discard(stack);
    }
    await this.#removals;
  }

  #discard(stack: string): void {
    const kept = this.#kept.get(stack);
    this.#kept.delete(stack);
    if (kept) this.#removals = this.#removals.then(() => this.#remove(kept.folder));
  }
}

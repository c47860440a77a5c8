/** The folders and symbolic links of a host, which containers use through bind mounts. */
import { posix } from 'node:path';
import type { Millis } from '../../../lib/clock.js';
import { isWithin } from '../../../model/host-paths/binds.js';

/** As the content of a volume. */
interface Folder {
  writes: bigint;
  modified: Millis;
}

export class Folders {
  /** By their real paths. A parent exists without an entry. */
  readonly #folders = new Map<string, Folder>();
  readonly #links = new Map<string, string>();

  /** As `ln -s`. `target`: a real path. */
  link(target: string, path: string): void {
    this.#links.set(path, target);
  }
  /** Returns the path without symbolic links. */
  resolve(path: string): string {
    const link = [...this.#links].find(([name]) => isWithin(path, name));
    return link ? posix.join(link[1], posix.relative(link[0], path)) : path;
  }
  /** As `mkdir -p`. Returns the folder. */
  create(path: string): Folder {
    const real = this.resolve(path);
    const folder = this.#folders.get(real) ?? { writes: 0n, modified: 0 };
    this.#folders.set(real, folder);
    return folder;
  }
  exists(path: string): boolean {
    return this.#listWithin(path).length > 0;
  }
  hasFiles(path: string): boolean {
    return this.#listWithin(path).some(({ writes }) => writes !== 0n);
  }

  #listWithin(path: string): Folder[] {
    const real = this.resolve(path);
    return [...this.#folders].flatMap(([name, folder]) => (isWithin(name, real) ? folder : []));
  }
}

/** The folders and symbolic links of a host, which containers use through bind mounts. */
import { posix } from 'node:path';
import type { Millis } from '../../../lib/clock.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import type { DataFolder } from '../postgres/files.js';

/** As the content of a volume. */
interface Folder {
  writes: bigint;
  modified: Millis;
  database?: DataFolder | undefined;
}

/** A network file system, which all its hosts mount at the same path. */
export interface SharedMount {
  readonly path: string;
  readonly folders: Folders;
}

export class Folders {
  /** By their real paths. A parent exists without an entry. */
  readonly #folders = new Map<string, Folder>();
  readonly #links = new Map<string, string>();
  readonly #shared: SharedMount | undefined;

  constructor(shared?: SharedMount) {
    this.#shared = shared;
  }

  /** As `ln -s`. `target`: a real path. */
  link(target: string, path: string): void {
    this.#findOwner(path).#links.set(path, target);
  }
  /** Returns the path without symbolic links. */
  resolve(path: string): string {
    const link = [...this.#findOwner(path).#links].find(([name]) => isWithin(path, name));
    return link ? posix.join(link[1], posix.relative(link[0], path)) : path;
  }
  /** As `mkdir -p`. Returns the folder. */
  create(path: string): Folder {
    const real = this.resolve(path);
    const folders = this.#findOwner(real).#folders;
    return folders.getOrInsertComputed(real, () => ({ writes: 0n, modified: 0 }));
  }
  exists(path: string): boolean {
    return this.listWithin(path).length > 0;
  }
  hasFiles(path: string): boolean {
    return this.listWithin(path).some(({ writes, database }) => writes !== 0n || database);
  }
  /** Returns the folders below the path, with their relative paths. */
  listSubfolders(path: string): [string, Folder][] {
    const real = this.resolve(path);
    const below = [...this.#findOwner(real).#folders].filter(([name]) => name !== real && isWithin(name, real));
    return below.map(([name, folder]) => [posix.relative(real, name), folder]);
  }
  isShared(path: string): boolean {
    return this.#findOwner(path) !== this;
  }

  #findOwner(path: string): Folders {
    return this.#shared && isWithin(path, this.#shared.path) ? this.#shared.folders : this;
  }
  listWithin(path: string): Folder[] {
    const real = this.resolve(path);
    return [...this.#findOwner(real).#folders].flatMap(([name, folder]) => (isWithin(name, real) ? folder : []));
  }
}

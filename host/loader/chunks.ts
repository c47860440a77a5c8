/**
 * Loads the chunks of the JavaScript bundle, with V8's code cache. Each chunk is one function expression, as
 * scripts/bundle-link.ts writes it.
 */
import { readFileSync } from 'node:fs';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import type { CodeCache } from './code-cache.js';

/** `loadChunk` returns the exports of another chunk. `require` serves `import()`, Node.js's modules and native code. */
type Chunk = (loadChunk: Require, require: Require, chunkFolder: string) => object;
type Require = (specifier: string) => unknown;

/**
 * When a program saves its compiled code to the cache. "exit" includes all functions that the program has called.
 * "load" suits programs that run for long or get killed: it includes only the code that ran during loading.
 */
export type CacheSaveTime = 'load' | 'exit';

interface CompiledChunk {
  entry: string;
  sourceChecksum: number;
  script: Script;
}

export class ChunkLoader {
  readonly #folder: string;
  readonly #cache: CodeCache;
  readonly #saveAt: CacheSaveTime;
  readonly #requireExternal: Require;
  readonly #exports = new Map<string, object>();
  readonly #unsaved: CompiledChunk[] = [];
  #hadCacheMiss = false;

  constructor(folder: string, cache: CodeCache, saveAt: CacheSaveTime, requireExternal: Require) {
    this.#folder = folder;
    this.#cache = cache;
    this.#saveAt = saveAt;
    this.#requireExternal = requireExternal;
    // Saves at the exit even if `saveAt` is "load": `swarmd --version` exits while it is being loaded.
    process.once('exit', () => this.#save());
  }

  readonly require: Require = (specifier) => {
    if (!specifier.startsWith('./')) return this.#requireExternal(specifier);
    const exports = this.#load(specifier);
    if (this.#saveAt === 'load') this.#save();
    return exports;
  };

  /** Chunks import each other without cycles. */
  readonly #load: Require = (specifier) => {
    const name = specifier.slice('./'.length);
    return this.#exports.getOrInsertComputed(name, () => this.#compile(name)(this.#load, this.require, this.#folder));
  };

  #compile(name: string): Chunk {
    const filename = `${this.#folder}/${name}`;
    const source = readFileSync(filename);
    const [entry, sourceChecksum] = [`${name}.cache`, crc32(source)];
    const cachedData = this.#cache.read(entry, sourceChecksum);
    const script = new Script(source.toString(), { filename, ...(cachedData && { cachedData }) });
    if (!cachedData || script.cachedDataRejected) this.#hadCacheMiss = true;
    this.#unsaved.push({ entry, sourceChecksum, script });
    return script.runInThisContext() as Chunk;
  }

  /**
   * Saves the compiled code. After one cache miss, it rewrites the cache entries of all loaded chunks. A miss usually
   * means that a command runs for the first time. Such a command also compiles more functions in the chunks that were
   * already cached, so their entries improve too.
   */
  #save(): void {
    const compiled = this.#unsaved.splice(0);
    if (this.#hadCacheMiss && this.#cache.prepare())
      for (const { entry, sourceChecksum, script } of compiled)
        this.#cache.write(entry, sourceChecksum, () => script.createCachedData());
    this.#hadCacheMiss = false;
  }
}

/**
 * The main file of each bundled program. It loads the program's JavaScript chunks, with V8's code cache for a faster
 * start. scripts/bundle.ts builds this file as CommonJS, and defines `PROGRAM` for each program.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { trySystemCall } from '../../lib/system-errors.js';
import { ChunkLoader, type CacheSaveTime } from './chunks.js';
import { CodeCache } from './code-cache.js';
import { CACHE_FOLDER, CHUNK_FOLDER } from './layout.js';

export interface BundledProgram {
  name: string;
  /** The path from the folder of the main file to dist/bundle. */
  bundle: string;
  /** The first chunk. Its name has a hash of the whole program. */
  chunk: string;
  /** When the compiled code is saved to the cache: after loading, or at the exit. */
  saveAt: CacheSaveTime;
}
declare const PROGRAM: BundledProgram;

/**
 * The size of the binary distinguishes builds of one version of Node.js, which V8's own check of the cache does not.
 * The size is 0 if an upgrade has removed the binary.
 */
const nodeBinaryBytes = trySystemCall(
  () => statSync(process.execPath).size,
  () => 0,
);
const nodeIdentity = [process.version, process.arch, nodeBinaryBytes, ...process.execArgv, process.env['NODE_OPTIONS']];
const bundleFolder = join(__dirname, PROGRAM.bundle);
// Everything that the compiled code depends on. It includes the folder, because compiled code contains the path of its
// source, for stack traces.
const cacheKey = [bundleFolder, PROGRAM.chunk, ...nodeIdentity].join('\n');
const cache = new CodeCache(join(bundleFolder, CACHE_FOLDER), PROGRAM.name, cacheKey);
new ChunkLoader(join(bundleFolder, CHUNK_FOLDER), cache, PROGRAM.saveAt, require).require(`./${PROGRAM.chunk}`);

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
 * The size of the binary distinguishes builds of one version of Node.js, which V8 does not do. An upgrade may have
 * removed the file.
 */
const runtimeBytes = trySystemCall(
  () => statSync(process.execPath).size,
  () => 0,
);
const runtime = [process.version, process.arch, runtimeBytes, ...process.execArgv, process.env['NODE_OPTIONS']];
const bundle = join(__dirname, PROGRAM.bundle);
// Everything that the compiled code depends on. It includes the folder, because compiled code contains the path of its
// source, for stack traces.
const variant = [bundle, PROGRAM.chunk, ...runtime].join('\n');
const cache = new CodeCache(join(bundle, CACHE_FOLDER), PROGRAM.name, variant);
new ChunkLoader(join(bundle, CHUNK_FOLDER), cache, PROGRAM.saveAt, require).require(`./${PROGRAM.chunk}`);

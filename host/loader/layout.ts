/**
 * Where the loader of the bundled programs finds their JavaScript chunks and V8's code cache, relative to dist/bundle.
 */
export const CHUNK_FOLDER = 'shared';
/**
 * The cache is outside the bundle, so that no package contains it, whichever version of swarm-ts packs the installed
 * files.
 */
export const CACHE_FOLDER = '../code-cache';

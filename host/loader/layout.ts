/**
 * Where the loader of the bundled programs finds their JavaScript chunks and V8's code cache, relative to dist/bundle.
 */
export const CHUNK_FOLDER = 'shared';
/**
 * The cache is outside the bundle's folder, because swarm-ts packs that folder to install itself on other hosts. So no
 * version of swarm-ts includes the cache in such a package.
 */
export const CACHE_FOLDER = '../code-cache';

/**
 * The programs of swarm-ts are bundled into JavaScript chunks, which a loader compiles with V8's code cache. These are
 * the folders of the chunks and of the cache, relative to dist/bundle.
 */
export const CHUNK_FOLDER = 'shared';
/**
 * The cache is outside the bundle's folder, because swarm-ts packs that folder to install itself on other hosts. So no
 * version of swarm-ts includes the cache in such a package.
 */
export const CACHE_FOLDER = '../code-cache';

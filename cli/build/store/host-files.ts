/**
 * Reads files on the host of a Docker engine, wherever that is: here, in a virtual machine or remote. The files'
 * folders are mounted read-only in a placeholder container, which never starts, and the engine sends them as it does
 * for `docker cp`.
 */
import { randomBytes } from 'node:crypto';
import { readTarEntries, type TarEntry } from '../../../engine/archives/tar-entries.js';
import type { EngineClient } from '../../../engine/client.js';
import { createPlaceholder, removePlaceholder } from '../../../engine/placeholders.js';
import { swarmError } from '../../../lib/errors.js';

/**
 * Each path begins with the name of a mounted folder. Read one response at a time: the engine locks the container for
 * each.
 */
export interface EngineHostFiles {
  readFile(path: string): AsyncIterable<Buffer>;
  /** Yields all entries in the folder, recursively. Each entry's name begins with the folder's name. */
  readTree(folder: string): AsyncGenerator<TarEntry>;
}

const MOUNT_ROOT = '/.swarm-layers';

/**
 * Runs `use` with access to folders of the engine's host. `image` is any image that the engine has, for the placeholder
 * container. `folders` maps a name of the caller's choice to a path on the host. The engine rejects a missing path, and
 * does not create it.
 */
export async function withHostFiles<Result>(
  engine: EngineClient,
  { image, folders }: { image: string; folders: Readonly<Record<string, string>> },
  use: (files: EngineHostFiles) => Promise<Result>,
): Promise<Result> {
  const Mounts = Object.entries(folders).map(([name, Source]) => ({
    Type: 'bind',
    Source,
    Target: `${MOUNT_ROOT}/${name}`,
    ReadOnly: true,
  }));
  const id = await createPlaceholder(engine, {
    name: `swarm-layers-${randomBytes(8).toString('hex')}`,
    Image: image,
    Labels: {},
    HostConfig: { NetworkMode: 'none', Mounts },
  });
  if (id === undefined) throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'the engine makes no container of it' });
  async function* readTree(path: string): AsyncGenerator<TarEntry> {
    yield* readTarEntries(
      await engine.stream('GET', `/containers/${id}/archive`, { query: { path: `${MOUNT_ROOT}/${path}` } }),
    );
  }
  async function* readFile(path: string): AsyncGenerator<Buffer> {
    for await (const { content } of readTree(path)) yield* content;
  }
  return use({ readFile, readTree }).finally(() => removePlaceholder(engine, id));
}

import { join } from 'node:path';
import { unpacked } from './debian.js';
import type { Image } from './image.js';
import { layerOf } from './layer.js';
import { base, programs } from './programs.js';

/** Debian's sqlite3 with a shell, for a service that keeps its database in /data. */
export async function sqliteImage(): Promise<Image> {
  const root = await unpacked(['sqlite3']);
  const sqlite = await programs({ 'usr/bin/sqlite3': join(root, 'usr/bin/sqlite3') }, root);
  return {
    name: 'sqlite:3',
    config: { Volumes: { '/data': {} } },
    layers: [await layerOf([...(await base()), ...sqlite])],
  };
}

import { join } from 'node:path';
import { unpacked } from './debian.js';
import type { Image } from './image.js';
import { layerOf } from './layer.js';
import { base, programs, UID } from './programs.js';

/** Debian's Redis. It stores its data in /data. */
export async function redisImage(): Promise<Image> {
  const root = await unpacked(['redis-tools']);
  const bin = join(root, 'usr/bin');
  // This package also contains the server: redis-check-rdb is the same program under another name.
  const paths = { 'usr/bin/redis-server': join(bin, 'redis-check-rdb'), 'usr/bin/redis-cli': join(bin, 'redis-cli') };
  return {
    name: 'redis:7',
    config: {
      User: String(UID),
      WorkingDir: '/data',
      // The official image has no protected mode either, which would refuse clients of other hosts without a password.
      Cmd: ['redis-server', '--protected-mode', 'no'],
      ExposedPorts: { '6379/tcp': {} },
      Volumes: { '/data': {} },
    },
    layers: [await layerOf([...(await base({ name: 'redis', home: 'data' })), ...(await programs(paths, root))])],
  };
}

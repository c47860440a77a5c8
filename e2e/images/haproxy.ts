/** Debian's HAProxy, in the likeness of the official image. */
import { basename, join } from 'node:path';
import { DEFAULT_PROXY_IMAGE } from '../../model/route/settings.js';
import { loaderOf, rootOf } from '../lab/debian.js';
import { must } from '../lab/run.js';
import type { Image } from './image.js';
import { file, folder, layerOf, text, type Entry } from './layer.js';
import { base } from './programs.js';

/** Debian 12 has HAProxy 2.6, the oldest that proxies may be. Debian 13 has 3.0. */
export type HaproxyRelease = 'bookworm' | 'trixie' | 'sid';

const UID = 99;
const ENTRYPOINT = `#!/bin/sh
[ "$1" = haproxy ] || exec "$@"
shift
exec haproxy -W -db "$@"
`;

/** Throws SoftwareUnavailable. */
export async function haproxyImage(name = DEFAULT_PROXY_IMAGE, release: HaproxyRelease = 'sid'): Promise<Image> {
  const entries = [
    ...(await base()),
    ...(await programWithLibraries(await rootOf('haproxy', release))),
    text('usr/local/bin/docker-entrypoint.sh', ENTRYPOINT, 0o755),
    folder('var/lib/haproxy', 0o755, UID),
  ];
  return {
    name,
    config: {
      Entrypoint: ['docker-entrypoint.sh'],
      Cmd: ['haproxy', '-f', '/usr/local/etc/haproxy/haproxy.cfg'],
      User: String(UID),
      WorkingDir: '/var/lib/haproxy',
      StopSignal: 'SIGUSR1',
    },
    layers: [await layerOf(entries)],
  };
}

/** The machine's `ldd` cannot read programs that need a newer C library, so the release's own loader lists them. */
async function programWithLibraries(root: string): Promise<Entry[]> {
  const [loader, ...options] = loaderOf(root);
  const program = join(root, 'usr/sbin/haproxy');
  const listed = await must([loader, ...options, '--list', program]);
  const libraries = [...listed.matchAll(/^\s+(\S+) => (\/\S+) \(0x/gm)].map(([, name = '', path = '']) =>
    // The program names the loader by its path, and libraries by their names.
    file(name.startsWith('/') ? name.slice(1) : `usr/lib/${basename(name)}`, path, 0o755),
  );
  return [file('usr/local/sbin/haproxy', program, 0o755), ...libraries];
}

/** Stand-ins for well-known images. Each is `postgres:15` with the traits that backups and standbys must cope with. */
import { join } from 'node:path';
import { unpacked } from './debian.js';
import type { Image } from './image.js';
import { file, folder, layerOf, text, tree, type Entry } from './layer.js';
import { postgresImage } from './postgres.js';

export const OUTSIDE_SETTINGS = '/etc/postgresql/postgresql.conf';
const Cmd = ['postgres', '-c', `config_file=${OUTSIDE_SETTINGS}`];

async function variant(name: string, entries: Entry[], changes: Image['config'] = {}): Promise<Image> {
  const { config, layers } = await postgresImage(15);
  return { name, config: { ...config, ...changes }, layers: [...layers, await layerOf(entries)] };
}

/** Its pg_hba.conf is outside the data, and lets nobody replicate. */
export const supabaseImage = (): Promise<Image> =>
  variant(
    'supabase/postgres:15.8.1.085',
    [
      folder('etc/postgresql'),
      text(OUTSIDE_SETTINGS.slice(1), "listen_addresses = '*'\nhba_file = '/etc/postgresql/pg_hba.conf'\n"),
      text('etc/postgresql/pg_hba.conf', 'local all all scram-sha-256\nhost all all all scram-sha-256\n'),
    ],
    { Cmd },
  );

const WRITE_SETTINGS = `#!/bin/sh
printf '%s\\n' "listen_addresses = '*'" "shared_preload_libraries = 'pg_cron'" >${OUTSIDE_SETTINGS}
exec docker-entrypoint.sh "$@"
`;

/** Its entry point writes the settings. They preload pg_cron, which refuses to load later, as VectorChord does. */
export async function immichImage(): Promise<Image> {
  const root = await unpacked(['postgresql-15-cron']);
  const [library, scripts] = ['usr/lib/postgresql/15/lib/pg_cron.so', 'usr/share/postgresql/15/extension'];
  const entries = [
    file(library, join(root, library)),
    ...(await tree(scripts, join(root, scripts))),
    folder('etc/postgresql', 0o1777),
    text('usr/local/bin/write-settings.sh', WRITE_SETTINGS, 0o755),
  ];
  return variant('immich-app/postgres:15-vectorchord', entries, { Entrypoint: ['write-settings.sh'], Cmd });
}

/** It only calls itself Alpine: its C library is still Debian's. */
export const alpineImage = (): Promise<Image> =>
  variant('postgres:15-alpine', [text('etc/alpine-release', '3.22.0\n')]);

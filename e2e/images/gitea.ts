import { condaProgram } from './conda.js';
import type { Image } from './image.js';
import { layerOf, text, type Layer } from './layer.js';
import { base, programs } from './programs.js';

/** An older and a newer release. */
export const GITEA_VERSIONS = ['1.25.4', '1.25.5'] as const;
export const GITEA_USER = { name: 'ana', password: 'a-long-password' };

/** Gitea's default hash of passwords would make each request with a login expensive. */
export const GITEA_SETTINGS = `I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
[server]
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 60000
[security]
INSTALL_LOCK = true
PASSWORD_HASH_ALGO = pbkdf2$1$16
[cron.update_checker]
ENABLED = false
[api]
MAX_RESPONSE_ITEMS = 100000
[log]
LEVEL = warn
`;

const ENTRYPOINT = `#!/bin/sh -e
if [ ! -e /data/custom/conf/app.ini ]; then
  mkdir -p /data/custom/conf
  cp /etc/app.ini /data/custom/conf
  gitea migrate
  gitea admin user create --admin --username ${GITEA_USER.name} --password ${GITEA_USER.password} --email ana@example.com
fi
sh -ec "$BEFORE_START"
exec gitea web
`;

/**
 * Gitea from conda-forge, with SQLite and its data in /data. Like the official image, it has no health check.
 * `beforeStart` is a script that runs before each start. Throws SoftwareUnavailable.
 */
export async function giteaImage(name: string, version: string, beforeStart = ''): Promise<Image> {
  const gitea = await programs({ 'usr/local/bin/gitea': await condaProgram('gitea', version) });
  const config = {
    Entrypoint: ['/entrypoint.sh'],
    Env: ['PATH=/usr/local/bin:/usr/bin:/bin', 'GITEA_WORK_DIR=/data', `BEFORE_START=${beforeStart}`],
    ExposedPorts: { '3000/tcp': {} },
  };
  return { name, config, layers: [await createBaseLayer(), await layerOf(gitea)] };
}

async function createBaseLayer(): Promise<Layer> {
  return layerOf([
    ...(await base()),
    ...(await programs({ 'usr/bin/git': '/usr/bin/git' })),
    text('etc/app.ini', GITEA_SETTINGS),
    text('entrypoint.sh', ENTRYPOINT, 0o755),
  ]);
}

/** Debian's MariaDB, with the folder and the variables of the official image. */
import { join } from 'node:path';
import { unpacked } from './debian.js';
import type { Image } from './image.js';
import { file, folder, layerOf, text, tree } from './layer.js';
import { base, programs, UID } from './programs.js';

const DATA = 'var/lib/mysql';
const PROGRAMS = ['sbin/mariadbd', 'bin/mariadb', 'bin/mariadb-dump', 'bin/my_print_defaults'];
const INSTALLER = 'usr/bin/mariadb-install-db';

const SETTINGS = `[mariadbd]
user = mysql
datadir = /${DATA}
skip-name-resolve
innodb_log_file_size = 8M
`;

const ENTRYPOINT = `#!/bin/sh -e
chown -R mysql /${DATA}
if [ ! -d /${DATA}/mysql ]; then
  mariadb-install-db --force --skip-test-db --auth-root-authentication-method=normal >/dev/null
  mariadbd --bootstrap <<END
FLUSH PRIVILEGES;
DROP USER IF EXISTS root@'127.0.0.1', root@'::1';
GRANT ALL ON *.* TO root@'%' IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
ALTER USER root@localhost IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
CREATE DATABASE $MARIADB_DATABASE;
END
fi
exec "$@"
`;

export async function mariadbImage(): Promise<Image> {
  const root = await unpacked(['mariadb-server', 'mariadb-server-core', 'mariadb-client', 'mariadb-client-core']);
  const layer = await layerOf([
    ...(await base({ name: 'mysql', home: DATA })),
    ...(await programs(Object.fromEntries(PROGRAMS.map((path) => [`usr/${path}`, join(root, 'usr', path)])), root)),
    ...(await tree('usr/share/mysql', join(root, 'usr/share/mysql'))),
    file(INSTALLER, join(root, INSTALLER), 0o755),
    folder('run/mysqld', 0o755, UID),
    text('etc/mysql/my.cnf', SETTINGS),
    text('usr/local/bin/docker-entrypoint.sh', ENTRYPOINT, 0o755),
  ]);
  return {
    name: 'mariadb:10',
    config: { Entrypoint: ['docker-entrypoint.sh'], Cmd: ['mariadbd'], Volumes: { [`/${DATA}`]: {} } },
    layers: [layer],
  };
}

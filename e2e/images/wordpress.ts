/**
 * Debian's WordPress on PHP's own web server. Like the official image, it copies itself to /var/www/html at its first
 * start, does not serve as root, and reads the settings in /usr/local/etc/php/conf.d.
 */
import { join } from 'node:path';
import { unpacked } from './debian.js';
import type { Image } from './image.js';
import { layerOf, text, tree } from './layer.js';
import { base, programs } from './programs.js';

const [SOURCE, SITE, SETTINGS] = ['usr/src/wordpress', 'var/www/html', 'usr/local/etc/php/conf.d'];
const MODULES = ['mysqlnd', 'mysqli', 'ctype', 'fileinfo'].map((name) => `usr/lib/php/20220829/${name}.so`);

const CONFIG = `<?php
foreach (['HOST', 'NAME', 'USER', 'PASSWORD'] as $key) define("DB_$key", getenv("WORDPRESS_DB_$key"));
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
`;

const ENTRYPOINT = `#!/bin/sh -e
if [ ! -e index.php ]; then
  chown www-data .
  su -p www-data -c 'tar -cf - -C /${SOURCE} . | tar -xf -'
fi
exec su -p www-data -c 'exec /usr/bin/php -S 0.0.0.0:80'
`;

export async function wordpressImage(): Promise<Image> {
  const php = ['php8.2-cli', 'php8.2-common', 'php8.2-mysql'];
  const root = await unpacked(['wordpress', 'wordpress-theme-twentytwentythree', ...php, 'tzdata']);
  const modules = Object.fromEntries(MODULES.map((path) => [path, join(root, path)]));
  const layer = await layerOf([
    ...(await base({ name: 'www-data', home: SITE, mode: 0o755 })),
    ...(await programs({ 'usr/bin/php': join(root, 'usr/bin/php8.2'), ...modules }, root)),
    ...(await tree('usr/share/zoneinfo', join(root, 'usr/share/zoneinfo'))),
    ...(await tree(SOURCE, join(root, 'usr/share/wordpress'), (name) => name !== 'wp-config.php')),
    text(`${SOURCE}/wp-config.php`, CONFIG),
    text(`${SETTINGS}/modules.ini`, `${MODULES.map((path) => `extension=/${path}\n`).join('')}display_errors=0\n`),
    text('usr/local/bin/docker-entrypoint.sh', ENTRYPOINT, 0o755),
  ]);
  return {
    name: 'wordpress:6',
    config: {
      Env: [`PHP_INI_SCAN_DIR=/${SETTINGS}`, 'PHP_CLI_SERVER_WORKERS=2'],
      Entrypoint: ['docker-entrypoint.sh'],
      WorkingDir: `/${SITE}`,
      Volumes: { [`/${SITE}`]: {} },
      StopSignal: 'SIGKILL',
    },
    layers: [layer],
  };
}

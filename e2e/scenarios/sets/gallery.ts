/** A Compose project whose app writes a file and then its row in PostgreSQL, ten times a second, and serves both. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { stringify } from 'yaml';
import type { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { folder } from '../folder.js';

export const DB_PASSWORD = 'kept-from-the-workers';

const SQL = `#!/bin/sh
PGPASSWORD=$(cat /run/secrets/db_password) exec psql -h shop_db -U postgres -qAt -v ON_ERROR_STOP=1 "$@"`;
const PAGE = `#!/bin/sh
echo Content-Type: text/plain; echo
case $QUERY_STRING in
  files) cat /www/uploads/*.txt ;;
  *) sql -c "SELECT * FROM $QUERY_STRING" ;;
esac`;
const SERVE = `#!/bin/sh
trap 'touch /tmp/stop; wait; exit' TERM
until sql -c 'SELECT FROM photos LIMIT 0' >/dev/null; do sleep 1; done
httpd -p 80 -h /www
n=0; run=$(head -c 13 /proc/sys/kernel/random/uuid)
while [ ! -e /tmp/stop ]; do
  n=$((n + 1)); echo $run-$n >/www/uploads/$run-$n.txt
  echo "INSERT INTO photos VALUES ('$run-$n');"; usleep 100000
done | sql &
wait`;
const DOCKERFILE = `FROM postgres:15
COPY . /usr/local/bin/
RUN chmod +x /usr/local/bin/* && mkdir -p /www/cgi-bin && cp /usr/local/bin/page /www/cgi-bin/ && cp /usr/local/bin/built /www/
STOPSIGNAL SIGTERM`;
const MIGRATION =
  'CREATE TABLE IF NOT EXISTS photos (name text); CREATE TABLE IF NOT EXISTS migrations (n int); INSERT INTO migrations VALUES (1)';

export class Gallery {
  readonly #lab: Lab;
  readonly #write: ReturnType<typeof folder>;
  readonly #folder: string;

  constructor(t: TestContext, lab: Lab) {
    this.#lab = lab;
    this.#write = folder(t);
    this.#folder = dirname(this.#write('password.txt', DB_PASSWORD));
    for (const name of ['app', 'static']) mkdirSync(join(this.#folder, name));
    for (const [name, text] of Object.entries({ sql: SQL, page: PAGE, serve: SERVE, Dockerfile: DOCKERFILE }))
      this.#write(`app/${name}`, text);
  }

  /** `version` is in the image, a project file and a config. Returns all that the command has printed. */
  deploy(host: string, version: string, { backup = {}, services = {}, flags = '' } = {}): Promise<string> {
    for (const name of ['app/built', 'static/index.html', 'settings.txt']) this.#write(name, version);
    const deploy = { update_config: { monitor: '1s' } };
    const web = {
      build: 'app',
      command: 'serve',
      ports: ['8080:80'],
      secrets: ['db_password'],
      configs: [{ source: 'settings', target: '/www/settings' }],
      volumes: ['./uploads:/www/uploads', './static:/www/static:ro'],
      depends_on: { db: { condition: 'service_healthy' } },
      'x-pre-deploy': ['sql', '-c', MIGRATION],
      'x-ready': '/built',
      deploy,
    };
    const db = {
      image: 'postgres:15',
      secrets: ['db_password'],
      environment: { POSTGRES_PASSWORD_FILE: '/run/secrets/db_password', PEPPER: '${PEPPER}' },
      volumes: ['db:/var/lib/postgresql/data'],
      healthcheck: { test: 'pg_isready -h 127.0.0.1 -t 30', interval: '3s', start_period: '2m' },
      deploy,
    };
    const file = {
      // No set may begin by itself at midnight.
      'x-backup': { to: 'vault', schedule: '@never', ...backup },
      services: { web, db, ...services },
      volumes: { db: null },
      secrets: { db_password: { file: 'password.txt' } },
      configs: { settings: { file: 'settings.txt' } },
    };
    this.#write('compose.yaml', stringify(file));
    // As on a laptop, only the command sees the project at its path. Otherwise the mounts would be folders of the host.
    return this.#lab.must(host, [
      'unshare',
      '--mount',
      'sh',
      '-c',
      `mount --bind ${this.#folder} /mnt && cd /mnt && swarm stack env set -q --generate shop PEPPER && swarm stack deploy --build --resolve-image never ${flags} shop 2>&1`,
    ]);
  }

  deleteProject(): void {
    for (const name of readdirSync(this.#folder)) rmSync(join(this.#folder, name), { recursive: true });
  }

  /** Returns the lines of a page, as a visitor gets them. */
  async visit(host: string, path: string): Promise<string[]> {
    let page = '';
    await until(`the site serves ${path}`, async () => {
      const { code, stdout } = await this.#lab.exec(host, [
        'curl',
        '-fsS',
        '--noproxy',
        '*',
        '-m',
        '20',
        `http://127.0.0.1:8080/${path}`,
      ]);
      page = stdout;
      return code === 0 && page !== '';
    });
    return page.trim().split('\n');
  }
  rows(host: string): Promise<string[]> {
    return this.visit(host, 'cgi-bin/page?photos');
  }

  /** Checks that the site is of this version, has the `kept` rows, and that rows and files are of one moment. */
  async assertWhole(host: string, version: string, kept: readonly string[]): Promise<void> {
    for (const path of ['built', 'static/', 'settings']) assert.deepEqual(await this.visit(host, path), [version]);
    const rows = await this.rows(host);
    const files = await this.visit(host, 'cgi-bin/page?files');
    assert.deepEqual(lacking(kept, rows), [], 'rows from before the backup are lost');
    assert.deepEqual(lacking(rows, files), [], 'rows have no files');
    await until('each file has its row', async () => lacking(files, await this.rows(host)).length === 0);
  }
}

export const lacking = (wanted: readonly string[], found: readonly string[]): string[] =>
  wanted.filter((one) => !found.includes(one));

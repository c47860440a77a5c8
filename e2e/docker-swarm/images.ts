/** Images with the VOLUMEs of real ones, whose programs write the files that the real ones write there. */
import { join } from 'node:path';
import type { Image } from '../images/image.js';
import { file, folder, layerOf, text } from '../images/layer.js';
import { base } from '../images/programs.js';
import { CHECKOUT } from '../lab/programs.js';

export const FOLDER = join(CHECKOUT, 'e2e/docker-swarm');

/** The release whose apps exit at their start. */
export const BROKEN_TAG = '3.0';
const TAGS = ['1.0', '2.0', BROKEN_TAG, '4.0', '5.0'];

interface Shape {
  port: number;
  /** The image's VOLUMEs. The stack file adds others. */
  volumes: readonly string[];
  /** The file from which the program reads its version. */
  code: string;
  /** What the program writes at its start and for each request, as lines for the shell. */
  writes: readonly string[];
  /** Where a database keeps its orders. */
  orders?: string;
}

const APP_SHAPES = {
  php: {
    port: 80,
    volumes: ['/var/www/html'],
    code: '/var/www/html/index.php',
    writes: [
      'cd /var/www/html && mkdir -p var/cache/prod var/sessions',
      'date >var/cache/prod/App_KernelProdContainer.php',
      'date >var/sessions/sess_$(hostname)',
    ],
  },
  jvm: {
    port: 8080,
    volumes: ['/tmp'],
    code: '/app/app.jar',
    writes: [
      'mkdir -p /tmp/hsperfdata_root /tmp/tomcat.8080.1/work',
      'head -c 32768 /dev/urandom >/tmp/hsperfdata_root/1',
    ],
  },
  rails: {
    port: 3000,
    volumes: [],
    code: '/rails/config/application.rb',
    writes: [
      'cd /rails && mkdir -p log public/assets tmp/pids',
      'date >>log/production.log',
      'cp -n "$CODE" "public/assets/application-$(cat "$CODE").js"',
      'echo 1 >tmp/pids/server.pid',
    ],
  },
  node: {
    port: 3000,
    volumes: [],
    code: '/app/node_modules/express/package.json',
    writes: ['mkdir -p /app/node_modules/.cache/@babel', 'date >/app/node_modules/.cache/@babel/register.json'],
  },
} as const satisfies Record<string, Shape>;

const DATABASE_SHAPES = {
  postgres: {
    port: 5432,
    volumes: ['/var/lib/postgresql/data'],
    code: '/usr/bin/postgres',
    orders: '/var/lib/postgresql/data/base/5/16384',
    writes: [
      'cd /var/lib/postgresql/data && mkdir -p base/5 global pg_wal',
      '[ -e PG_VERSION ] || date | tee global/pg_control postgresql.conf >pg_wal/000000010000000000000001',
      '[ -e PG_VERSION ] || echo 17 >PG_VERSION',
    ],
  },
  mariadb: {
    port: 3306,
    volumes: ['/var/lib/mysql'],
    code: '/usr/sbin/mariadbd',
    orders: '/var/lib/mysql/blog/orders.ibd',
    writes: [
      'cd /var/lib/mysql && mkdir -p mysql blog',
      '[ -e ibdata1 ] || date | tee aria_log_control ib_logfile0 mysql/user.frm >ibdata1',
    ],
  },
} as const satisfies Record<string, Shape>;

/** Each is the name of an image, and of the service that runs it. */
export type ProgramName = keyof typeof APP_SHAPES | keyof typeof DATABASE_SHAPES;

const SHAPES: Readonly<Record<ProgramName, Shape>> = { ...APP_SHAPES, ...DATABASE_SHAPES };
export const APPS = Object.keys(APP_SHAPES) as readonly ProgramName[];
export const DATABASES = Object.keys(DATABASE_SHAPES) as readonly ProgramName[];

export const getPort = (name: ProgramName): number => SHAPES[name].port;

export async function buildImages(): Promise<Image[]> {
  const system = await layerOf([
    ...(await base()),
    file('usr/local/bin/docker-entrypoint.sh', join(FOLDER, 'program.sh'), 0o755),
    file('usr/local/www/cgi-bin/page', join(FOLDER, 'page.sh'), 0o755),
  ]);
  const build = async (name: ProgramName, tag: string): Promise<Image> => {
    const { port, volumes, code, writes, orders = '' } = SHAPES[name];
    const own = await layerOf([
      ...volumes.map((path) => folder(path.slice(1), 0o1777)),
      text(code.slice(1), tag === BROKEN_TAG ? 'broken' : tag),
      text('usr/local/bin/write-files', ['#!/bin/sh', ...writes, ''].join('\n'), 0o755),
    ]);
    const config = {
      Entrypoint: ['docker-entrypoint.sh'],
      Env: ['PATH=/usr/local/bin:/bin', `PORT=${port}`, `CODE=${code}`, `ORDERS=${orders}`],
      ExposedPorts: { [`${port}/tcp`]: {} },
      Volumes: Object.fromEntries(volumes.map((path) => [path, {}])),
    };
    return { name: `${name}:${tag}`, config, layers: [system, own] };
  };
  return Promise.all([
    ...APPS.flatMap((name) => TAGS.map((tag) => build(name, tag))),
    build('postgres', '17'),
    build('mariadb', '11'),
  ]);
}

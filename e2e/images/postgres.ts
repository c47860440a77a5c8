/**
 * PostgreSQL, laid out and started like the official images. Those come with the tools of Alpine or of Debian, so here
 * version 15 has the former, and version 18 the latter. See postgres-entrypoint.sh.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '../lab/programs.js';
import { run } from '../lab/run.js';
import { condaPackage } from './conda.js';
import { unpacked } from './debian.js';
import type { Image } from './image.js';
import { file, folder, layerOf, text, tree, type Entry } from './layer.js';
import { base, debianTools, programs, UID } from './programs.js';

export type PostgresVersion = 15 | 18;

const HOME = 'var/lib/postgresql';
const SOCKETS = 'var/run/postgresql';
const USER = { name: 'postgres', home: HOME, mode: 0o1777 };
const IS_PROGRAM = /^(postgres|initdb|psql|pgbench|pg_.*|(create|drop|vacuum|reindex)(db|user))$/;
/** Libraries are found by the programs that need them. Queries are not compiled, which needs a library of 100 MB. */
const IS_MODULE = /^(?!llvmjit|lib(?!pqwalreceiver)).*\.so$/;

const prefixOf = (version: number): string => `usr/lib/postgresql/${version}`;

/** Returns where users mount their volume, and the database's folder. Both have changed with version 18. */
export function postgresFolders(version: number): { volume: string; data: string } {
  return version < 18
    ? { volume: `/${HOME}/data`, data: `/${HOME}/data` }
    : { volume: `/${HOME}`, data: `/${HOME}/${version}/docker` };
}

/** Returns `postgres:15` from Debian, or `postgres:18` from conda-forge, which can throw SoftwareUnavailable. */
export async function postgresImage(version = 15): Promise<Image> {
  const { volume, data } = postgresFolders(version);
  const path = `/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/${prefixOf(version)}/bin`;
  const entries = [
    ...(await (version < 18 ? fromDebian(version) : fromConda(version))),
    ...(await tree('usr/lib/locale/C.utf8', '/usr/lib/locale/C.utf8')),
    file('usr/local/bin/gosu', join(await unpacked(['gosu']), 'usr/sbin/gosu'), 0o755),
    file('usr/local/bin/docker-entrypoint.sh', join(CHECKOUT, 'e2e/images/postgres-entrypoint.sh'), 0o755),
    folder('docker-entrypoint-initdb.d'),
    folder(SOCKETS, 0o3777, UID),
  ];
  return {
    name: `postgres:${version}`,
    config: {
      Env: [`PATH=${path}`, 'LANG=C.UTF-8', `PG_MAJOR=${version}`, `PGDATA=${data}`],
      Entrypoint: ['docker-entrypoint.sh'],
      Cmd: ['postgres'],
      ExposedPorts: { '5432/tcp': {} },
      Volumes: { [volume]: {} },
      StopSignal: 'SIGINT', // closes the clients' connections; with SIGTERM, it would wait for the clients
    },
    layers: [await layerOf(lastOfEach(entries))],
  };
}

/** Returns the major version that this machine's distribution has. */
export async function packagedPostgres(): Promise<number> {
  const { stdout } = await run(['apt-cache', 'depends', 'postgresql']);
  return Number(/postgresql-(\d+)/.exec(stdout)?.[1] ?? 15);
}

const POSTGIS_EXTENSIONS = ['postgis', 'postgis_topology', 'postgis_tiger_geocoder'];

/** Returns an image that is built on `postgres:15`. Its new database has the extensions and schemas of the real one. */
export async function postgisImage(): Promise<Image> {
  const { config, layers } = await postgresImage(15);
  const root = await unpacked(['postgresql-15-postgis-3', 'postgresql-15-postgis-3-scripts', 'proj-data']);
  const modules = ['postgis', 'postgis_topology'].map((name) => `${prefixOf(15)}/lib/${name}-3.so`);
  const scripts = 'usr/share/postgresql/15/extension';
  const creation = POSTGIS_EXTENSIONS.map((name) => `CREATE EXTENSION ${name} CASCADE;\n`).join('');
  const layer = await layerOf([
    ...(await programs(Object.fromEntries(modules.map((path) => [path, join(root, path)])), root)),
    ...(await tree(scripts, join(root, scripts), (name) =>
      POSTGIS_EXTENSIONS.includes(name.replace(/--[\d.]+\.sql$/, '')),
    )),
    ...POSTGIS_EXTENSIONS.map((name) => file(`${scripts}/${name}.control`, join(root, scripts, `${name}-3.control`))),
    file('usr/share/proj/proj.db', join(root, 'usr/share/proj/proj.db')),
    text('docker-entrypoint-initdb.d/postgis.sql', creation),
  ]);
  return { name: 'postgis/postgis:15', config, layers: [...layers, layer] };
}

async function fromDebian(version: number): Promise<Entry[]> {
  const root = await unpacked([`postgresql-${version}`, `postgresql-client-${version}`, 'libc-bin', 'tzdata']);
  const share = `usr/share/postgresql/${version}`;
  return [
    ...(await base(USER)),
    folder(`${HOME}/data`, 0o1777, UID),
    ...(await programs(loadedIn(join(root, prefixOf(version)), `${prefixOf(version)}/`), root)),
    ...(await tree('usr/share/zoneinfo', join(root, 'usr/share/zoneinfo'))),
    ...(await tree(share, join(root, share), (name) => !name.endsWith('.gz'))),
    defaultSettings(share, join(root, share), []),
  ];
}

async function fromConda(version: number): Promise<Entry[]> {
  const prefix = prefixOf(version);
  const root = await condaPackage('postgresql', String(version), `/${prefix}`);
  const isOwn = (entry: Entry): boolean => entry.kind === 'file' && entry.from.startsWith(`${root}/`);
  const loaded = await programs(loadedIn(root, ''), root);
  const share = await tree(`${prefix}/share`, join(root, 'share'));
  return [
    ...(await base(USER, debianTools)),
    ...loaded.map((entry) => (isOwn(entry) ? { ...entry, path: `${prefix}/${entry.path}` } : entry)),
    ...share.filter(({ path }) => !/\/share\/(doc|gtk-doc|info|locale|man|terminfo)\//.test(path)),
    // The clients of this build look for the socket in /tmp.
    defaultSettings(`${prefix}/share`, join(root, 'share'), [`unix_socket_directories = '/${SOCKETS}, /tmp'`]),
  ];
}

/** Returns the programs and modules in PostgreSQL's folder `from`, by their paths after `start`. */
function loadedIn(from: string, start: string): Record<string, string> {
  const found = (below: string, wanted: RegExp): [string, string][] =>
    readdirSync(join(from, below))
      .filter((name) => wanted.test(name))
      .map((name) => [`${start}${below}/${name}`, join(from, below, name)]);
  return Object.fromEntries([...found('bin', IS_PROGRAM), ...found('lib', IS_MODULE)]);
}

/** Returns the file from which `initdb` makes postgresql.conf. */
function defaultSettings(share: string, from: string, more: string[]): Entry {
  const name = 'postgresql.conf.sample';
  const lines = [readFileSync(join(from, name), 'utf8'), "listen_addresses = '*'", ...more];
  return text(`${share}/${name}`, `${lines.join('\n')}\n`);
}

const lastOfEach = (entries: Entry[]): Entry[] => [...new Map(entries.map((entry) => [entry.path, entry])).values()];

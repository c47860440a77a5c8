/** Recognizes the programs that must have their data directory to themselves. Pure. */
import { posix } from 'node:path';
import { cleanPath } from '../host-paths/entries.js';
import { POSTGRES_HOME } from '../image/postgres.js';
import { withoutDigest } from '../image/reference.js';

export interface ServerKind {
  name: string;
  /** Matches the last part of the names of images that run it by default. */
  images: RegExp;
  /** The names of its executables. */
  programs: readonly string[];
  /** Where its images keep the data. */
  dataPaths: readonly string[];
  /** The flags and the environment variable that choose another place. */
  flags?: readonly string[];
  variable?: string;
  /** It often runs without persistence, so several of them on one directory may have worked. */
  mayBeCache?: true;
}

const SERVERS: readonly ServerKind[] = [
  {
    name: 'PostgreSQL',
    images: /^(postgres|postgresql|postgis|pgvector|pgvecto-rs|timescaledb|timescaledb-ha|pgautoupgrade|paradedb)$/,
    programs: ['postgres', 'postmaster'],
    dataPaths: [POSTGRES_HOME, '/bitnami/postgresql', '/home/postgres/pgdata'],
    flags: ['-D'],
    variable: 'PGDATA',
  },
  {
    name: 'MySQL',
    images: /^(mysql|mysql-server|mariadb|percona|percona-server)$/,
    programs: ['mysqld', 'mysqld_safe', 'mariadbd', 'mariadbd-safe'],
    dataPaths: ['/var/lib/mysql', '/bitnami/mysql', '/bitnami/mariadb'],
    flags: ['--datadir'],
  },
  {
    name: 'MongoDB',
    images: /^(mongo|mongodb|mongodb-community-server|percona-server-mongodb)$/,
    programs: ['mongod'],
    dataPaths: ['/data/db', '/bitnami/mongodb'],
    flags: ['--dbpath'],
  },
  {
    name: 'Redis',
    images: /^(redis|redis-stack|redis-stack-server|valkey|keydb)$/,
    programs: ['redis-server', 'valkey-server', 'keydb-server'],
    dataPaths: ['/data', '/bitnami/redis/data', '/bitnami/valkey/data'],
    flags: ['--dir'],
    mayBeCache: true,
  },
  {
    name: 'Elasticsearch',
    images: /^(elasticsearch|opensearch)$/,
    programs: ['elasticsearch', 'opensearch'],
    dataPaths: ['/usr/share/elasticsearch/data', '/usr/share/opensearch/data'],
  },
  {
    name: 'ClickHouse',
    images: /^(clickhouse|clickhouse-server)$/,
    programs: ['clickhouse-server'],
    dataPaths: ['/var/lib/clickhouse'],
  },
  {
    name: 'SQL Server',
    images: /^(mssql-server|azure-sql-edge)$/,
    programs: ['sqlservr'],
    dataPaths: ['/var/opt/mssql'],
  },
  {
    name: 'InfluxDB',
    images: /^influxdb$/,
    programs: ['influxd'],
    dataPaths: ['/var/lib/influxdb', '/var/lib/influxdb2'],
  },
  { name: 'CouchDB', images: /^couchdb$/, programs: ['couchdb'], dataPaths: ['/opt/couchdb/data'] },
];

/** What a container runs. */
export interface Process {
  image: string;
  /** The entrypoint and its arguments, as far as they are known. */
  words: readonly string[];
  env: readonly string[];
}

export interface Server {
  kind: ServerKind;
  /** In the container. */
  dataPaths: readonly string[];
}

/** Undefined: it runs another program, such as a client from a server's image, or one that is not known. */
export function recognizeServer({ image, words, env }: Process): Server | undefined {
  const commands = splitCommands(words);
  const programs = commands.map(findProgram);
  const name = /([^/:]+)(?::[^/]*)?$/.exec(withoutDigest(image))?.[1] ?? '';
  const runsDefault = programs.every((program) => program === undefined);
  const kind = SERVERS.find((one) =>
    runsDefault ? one.images.test(name) : programs.some((program) => one.programs.includes(program ?? '')),
  );
  if (!kind) return undefined;
  const own = runsDefault ? commands : commands.filter((one) => kind.programs.includes(findProgram(one) ?? ''));
  const chosen = findFlag(own.flat(), kind.flags ?? []) ?? findVariable(env, kind.variable);
  return { kind, dataPaths: chosen?.startsWith('/') ? [cleanPath(chosen)] : kind.dataPaths };
}

/** Whether an image of any name that writes there is most likely built from that of a database. */
export const isDatabasePath = (target: string): boolean =>
  SERVERS.some(
    ({ dataPaths, mayBeCache }) => !mayBeCache && dataPaths.some((path) => `${target}/`.startsWith(`${path}/`)),
  );

/** Splits a command line at the operators of the shell, since servers are often started by `sh -c`. */
function splitCommands(words: readonly string[]): string[][] {
  const commands = words
    .join(' ')
    .replaceAll('\\\n', ' ')
    .split(/[;&|\n]+/);
  return commands.map((command) => command.split(/[\s'"]+/).filter((word) => word !== ''));
}

/** Programs that only start the next word. */
const WRAPPER = /^(sh|ash|bash|dash|exec|env|tini|dumb-init|.*entrypoint.*|then|else|do)$/;
/** The same, after the name of a user. */
const USER_SWITCH = /^(gosu|su-exec)$/;

/** Undefined: the command leaves that to its image, as with `-c max_connections=200`. */
function findProgram(command: readonly string[]): string | undefined {
  if (command[0]?.startsWith('-')) return undefined;
  for (let at = 0; at < command.length; at++) {
    const word = command[at] ?? '';
    const name = posix.basename(word);
    if (USER_SWITCH.test(name)) at++;
    else if (!word.startsWith('-') && !word.includes('=') && !WRAPPER.test(name)) return name;
  }
  return undefined;
}

function findFlag(words: readonly string[], flags: readonly string[]): string | undefined {
  const parts = words.flatMap((word) => (word.startsWith('--') ? word.split('=') : word));
  const at = parts.findLastIndex((part) => flags.includes(part));
  return at < 0 ? undefined : parts[at + 1];
}

const findVariable = (env: readonly string[], name: string | undefined): string | undefined =>
  name && env.findLast((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);

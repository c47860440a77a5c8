/**
 * Recognizes database servers, which need exclusive use of their data directory, from a container's image, command and
 * environment.
 */
import { posix } from 'node:path';
import type { ContainerSpec } from '../../proto/types.js';
import { cleanPath } from '../host-paths/entries.js';
import { POSTGRES_HOME } from '../image/postgres.js';
import { withoutDigest } from '../image/reference.js';

export interface ServerKind {
  name: string;
  /** Matches the repositories of images that run the server by default. */
  images: RegExp;
  /** The names of the server's executables. */
  programs: readonly string[];
  /** Where the server's images keep the data by default. */
  dataPaths: readonly string[];
  /** The flags and the environment variable that select another data directory. */
  flags?: readonly string[];
  variable?: string;
  /** A flag that gives the server another role, and the default data directory of that role. */
  role?: { flag: string; dataPath: string };
  /** Matches the environment variables with which the server's images, and derived images, initialize a database. */
  setup?: RegExp;
  /**
   * The server often runs without persistence, so a user may have run several instances on one directory without
   * noticing a problem.
   */
  mayBeCache?: true;
  /** Matches the command and variables of the server, if its executable is also its client. */
  invocation?: RegExp;
}

const SERVERS: readonly ServerKind[] = [
  {
    name: 'PostgreSQL',
    images:
      /(^|\/)(postgres|postgresql|postgis|pgvector|pgvecto-rs|timescaledb|timescaledb-ha|pgautoupgrade|paradedb)$/,
    programs: ['postgres', 'postmaster'],
    dataPaths: [POSTGRES_HOME, '/bitnami/postgresql', '/home/postgres/pgdata'],
    flags: ['-D'],
    variable: 'PGDATA',
    setup: /^POSTGRES_(PASSWORD|HOST_AUTH_METHOD)/,
  },
  {
    name: 'MySQL',
    images: /(^|\/)(mysql|mysql-server|mariadb|percona|percona-server)$/,
    programs: ['mysqld', 'mysqld_safe', 'mariadbd', 'mariadbd-safe'],
    dataPaths: ['/var/lib/mysql', '/bitnami/mysql', '/bitnami/mariadb'],
    flags: ['--datadir'],
    setup: /^(MYSQL|MARIADB)_\w*(ROOT|EMPTY)_PASSWORD/,
  },
  {
    name: 'MongoDB',
    images: /(^|\/)(mongo|mongodb|mongodb-community-server|percona-server-mongodb)$/,
    programs: ['mongod'],
    dataPaths: ['/data/db', '/bitnami/mongodb'],
    flags: ['--dbpath'],
    role: { flag: '--configsvr', dataPath: '/data/configdb' },
    setup: /^MONGO_INITDB_/,
  },
  {
    name: 'Redis',
    images: /(^|\/)(redis|redis-stack|redis-stack-server|valkey|keydb)$/,
    programs: ['redis-server', 'valkey-server', 'keydb-server'],
    dataPaths: ['/data', '/bitnami/redis/data', '/bitnami/valkey/data'],
    flags: ['--dir'],
    mayBeCache: true,
  },
  {
    name: 'Elasticsearch',
    images: /(^|\/)(elasticsearch|opensearch)$/,
    programs: ['elasticsearch', 'eswrapper', 'opensearch'],
    dataPaths: ['/usr/share/elasticsearch/data', '/usr/share/opensearch/data'],
  },
  {
    name: 'ClickHouse',
    images: /(^|\/)(clickhouse|clickhouse-server)$/,
    programs: ['clickhouse-server'],
    dataPaths: ['/var/lib/clickhouse'],
  },
  {
    name: 'SQL Server',
    images: /(^|\/)(mssql\/server|mssql-server|azure-sql-edge)$/,
    programs: ['sqlservr'],
    dataPaths: ['/var/opt/mssql'],
  },
  {
    name: 'InfluxDB',
    images: /(^|\/)influxdb$/,
    programs: ['influxd'],
    dataPaths: ['/var/lib/influxdb', '/var/lib/influxdb2'],
  },
  {
    name: 'InfluxDB 3',
    images: /(^|\/)influxdb3-core$/,
    programs: [],
    // The nodes of an Enterprise cluster share one directory.
    invocation: /^(?!.*cluster[-_]id)((\S+ ){0,3}(\S*\/)?influxdb3 serve\b|serve .*(--node-id|INFLUXDB3_NODE))/is,
    dataPaths: ['/var/lib/influxdb3'],
    flags: ['--data-dir'],
    variable: 'INFLUXDB3_DB_DIR',
  },
  {
    name: 'PostgreSQL',
    images: /(^|\/)postgresql-repmgr$/,
    programs: [],
    dataPaths: ['/bitnami/postgresql'],
  },
  { name: 'CouchDB', images: /(^|\/)couchdb$/, programs: ['couchdb'], dataPaths: ['/opt/couchdb/data'] },
];

/** What a container runs. */
export interface ContainerInvocation {
  image: string;
  /** The entrypoint and its arguments, as far as they are known. */
  words: readonly string[];
  env: readonly string[];
}

export interface DatabaseServer {
  kind: ServerKind;
  /** The data directories, as paths in the container. */
  dataPaths: readonly string[];
  /** The data directory that a flag or variable selects, as written. */
  chosenPath: string | undefined;
  /** The server was recognized only by environment variables, which a client may have too. */
  isGuess: boolean;
}

const CLIENT_VARIABLE = /^(PGHOST|(POSTGRES|MYSQL|MARIADB|MONGO|DB)_HOST)=/;

/** Returns undefined if the container runs an unknown program, or a client or Redis Sentinel from a server's image. */
export function recognizeServer({ image, words, env }: ContainerInvocation): DatabaseServer | undefined {
  const commands = splitCommands(words);
  const programs = commands.map(findProgram);
  const repository = withoutDigest(image).replace(/:[^/]*$/, '');
  const runsDefault = runsImageDefault(words);
  const runsServer = (server: ServerKind, index: number): boolean =>
    server.programs.includes(programs[index] ?? '') ||
    (server.invocation?.test([...(commands[index] ?? []), ...env].join(' ')) ?? false);
  const recognized = SERVERS.find((server) =>
    runsDefault ? server.images.test(repository) : commands.some((_, index) => runsServer(server, index)),
  );
  const mayBeServer = runsDefault && !env.some((entry) => CLIENT_VARIABLE.test(entry));
  const kind = recognized ?? SERVERS.find(({ setup }) => mayBeServer && env.some((entry) => setup?.test(entry)));
  if (!kind) return undefined;
  const serverArgs = commands.filter((_, index) => runsDefault || runsServer(kind, index)).flat();
  if (serverArgs.includes('--sentinel')) return undefined;
  const chosen = findChosenPath(kind, serverArgs, env);
  const defaultPaths =
    kind.role && serverArgs.includes(kind.role.flag) ? [...kind.dataPaths, kind.role.dataPath] : kind.dataPaths;
  return {
    kind,
    dataPaths: chosen?.startsWith('/') ? [cleanPath(chosen)] : defaultPaths,
    chosenPath: chosen,
    isGuess: !recognized,
  };
}

export const recognizeContainerServer = (container: ContainerSpec): DatabaseServer | undefined =>
  recognizeServer({ ...container, words: [...container.command, ...container.args] });

/**
 * Matches the paths of data folders, relative to a server's default data path. Other folders there hold archives, dumps
 * or keys, which servers may share.
 */
const DATA_FOLDER = /^((data|pgdata|\d+)(\/(data|pgdata|docker|main))?)?$/;

/** Whether a mount at `target` has the data of a server whose default data path is `dataPath`. */
export const isDataTarget = (target: string, dataPath: string): boolean =>
  DATA_FOLDER.test(posix.relative(dataPath, target));

/** Whether a mount at this path most likely has the files of a database, whatever the image's name. */
export const isDatabasePath = (target: string): boolean =>
  SERVERS.some(({ dataPaths, mayBeCache }) => !mayBeCache && dataPaths.some((path) => isDataTarget(target, path)));

/** Whether the words at most add flags to the image's own command. */
export const runsImageDefault = (words: readonly string[]): boolean =>
  splitCommands(words).every((command) => findProgram(command) === undefined);

/** Programs and shell keywords of a container that only waits or dumps. Any other program may start a server. */
const TOOL = /^(sleep|tail|pg_dump|pg_dumpall|gzip|while|done)$/;

export function runsOnlyTools({ command, args }: ContainerSpec): boolean {
  const programs = splitCommands([...command, ...args]).map(findProgram);
  return programs.length > 0 && programs.every((program) => TOOL.test(program ?? ''));
}

/** Splits a command line at shell operators, since servers are often started by `sh -c`. */
export function splitCommands(words: readonly string[]): string[][] {
  const commands = words
    .join(' ')
    .replaceAll('\\\n', ' ')
    .split(/[;&|\n]+/);
  return commands.map((command) => command.match(/[^\s'"]+/g) ?? []).filter(({ length }) => length > 0);
}

/** Programs and shell keywords that only run the next word. */
const WRAPPER =
  /^(sh|ash|bash|dash|exec|env|tini|dumb-init|.*entrypoint.*|launch_sqlservr\.sh|permissions_check\.sh|then|else|do)$/;
/** Programs that take a user name, and then run the next word. */
const USER_SWITCH = /^(gosu|su-exec)$/;
/** The scripts with which images start their own server. */
const IMAGE_START_SCRIPT = /(^|\/)docker-entrypoint\.sh$|^\/opt\/bitnami\/scripts\/[\w-]+\/run\.sh$/;

/**
 * Returns the program that a command runs. Returns undefined if the image's default runs, as with `-c
 * max_connections=200`.
 */
function findProgram(command: readonly string[]): string | undefined {
  if (command[0]?.startsWith('-')) return undefined;
  let wrapper = '';
  for (let index = 0; index < command.length; index++) {
    const word = command[index] ?? '';
    const name = posix.basename(word);
    if (word.startsWith('-') && IMAGE_START_SCRIPT.test(wrapper)) break;
    if (USER_SWITCH.test(name)) index++;
    else if (word.startsWith('-') || word.includes('=')) continue;
    else if (WRAPPER.test(name) || IMAGE_START_SCRIPT.test(word)) wrapper = word;
    else return name;
  }
  return IMAGE_START_SCRIPT.test(wrapper) ? undefined : wrapper;
}

/** Returns the data directory that a flag or variable selects, if the container runs the server with this name. */
export function findServerDataPath(name: string, { command, args, env }: ContainerSpec): string | undefined {
  const kind = SERVERS.find((server) => server.name === name);
  return kind && findChosenPath(kind, splitCommands([...command, ...args]).flat(), env);
}

/** Returns the data directory that etcd, and many other programs that are no known servers, are told to use. */
export const findDataDirOption = ({ command, args, env }: ContainerSpec): string | undefined =>
  findFlag(splitCommands([...command, ...args]).flat(), ['--data-dir', '--datadir']) ??
  findVariable(env, 'PGDATA') ??
  findVariable(env, 'ETCD_DATA_DIR');

const findChosenPath = (kind: ServerKind, args: readonly string[], env: readonly string[]): string | undefined =>
  findFlag(args, kind.flags ?? []) ?? findVariable(env, kind.variable);

function findFlag(words: readonly string[], flags: readonly string[]): string | undefined {
  const parts = words.flatMap((word) => (word.startsWith('--') ? word.split('=') : word));
  const index = parts.findLastIndex((part) => flags.includes(part));
  return index < 0 ? undefined : parts[index + 1];
}

const findVariable = (env: readonly string[], name: string | undefined): string | undefined =>
  name && env.findLast((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);

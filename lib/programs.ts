/**
 * All that the product knows of the programs that users run. Rules read this table and name no program, so a new
 * program is a new row. It is in lib/ because the web UI's page reads it too.
 */

export interface KnownProgram {
  /** Write records store the name of a server, so it must not change. */
  name: string;
  /** The ends of the repositories whose images run it by default. */
  images?: readonly string[];
  /** Ports that other programs leave to it, so that they identify it in any image. */
  ports?: readonly number[];
  /** Its ports that other programs use too. */
  sharedPorts?: readonly number[];
  /** Where its images keep the data by default. */
  dataPaths?: readonly [string, ...string[]];
  /** The flags and the variable that select another data directory. */
  dataFlags?: readonly string[];
  dataVariable?: string;
  /** Files that only its data directory has. */
  markerFiles?: readonly (string | RegExp)[];
  /** For a database that is one file: its usual extensions, and the bytes at `offset` that identify it. */
  file?: { extensions: readonly string[]; offset: number; magic: string };
  /** It confirms a write before that is in a file. `isRedis`: it has BGSAVE, and the option `appendonly`. */
  memory?: { isRedis: boolean };
  /** A broker or store that is known only by its image, and has state in memory or in a VOLUME. */
  isStateful?: true;
  /** Matches the flag or variable with which its replicas join each other. */
  clusterSetting?: RegExp;
  /** Its data is in a `folder` that is named for its host, unless `fixedBy` matches its image or a variable. */
  dataByHostname?: { folder: string; fixedBy: RegExp };
  /**
   * A new minor version migrates its database at the start, which the old one then cannot use. An image of any name
   * runs it if `command` matches its command line, and `setting` that line or a variable.
   */
  migratesAtStart?: { command: RegExp; setting: RegExp };
  /** Matches a command line of its client, up to the password. */
  passwordFlag?: RegExp;
  /** Matches the labels with which it finds services, as a reverse proxy. */
  proxyLabel?: RegExp;
  /** Its file of settings, if no extension shows that. */
  settingsFile?: string;
}

/** A server that needs exclusive use of its data directory, and that is told from its clients by its command. */
export interface ServerKind extends KnownProgram {
  dataPaths: readonly [string, ...string[]];
  executables: readonly string[];
  markerFiles?: readonly string[];
  /** Matches its command and variables, if its executable is also its client. */
  invocation?: RegExp;
  /** Scripts of its images that only run the next word. */
  wrappers?: readonly string[];
  /** A flag that gives it another role, and the default data directory of that role. */
  role?: { flag: string; dataPath: string };
  /** Matches the variables with which its images, and derived images, initialize a database. */
  setupVariable?: RegExp;
  /** Variables that only its clients have. */
  hostVariables?: readonly string[];
  /** The accounts that its images create, only for empty data. */
  accounts?: readonly DatabaseAccount[];
  /** From this version on, one number names a series of releases with one data format. Otherwise two do. */
  singleNumberSeriesSince?: number;
  /** It often runs without persistence, so several instances may have shared a directory without visible harm. */
  mayBeCache?: true;
}

/** The variables that may give a password and its user, in their order of precedence. */
export interface DatabaseAccount {
  passwordKeys: readonly string[];
  userKeys: readonly string[];
  defaultUser?: string;
}

export const POSTGRES: ServerKind = {
  name: 'PostgreSQL',
  images: [
    ...['postgres', 'postgresql', 'postgresql-repmgr', 'pgautoupgrade'],
    ...['postgis', 'pgvector', 'pgvecto-rs', 'timescaledb', 'timescaledb-ha', 'paradedb'],
  ],
  executables: ['postgres', 'postmaster'],
  ports: [5432],
  dataPaths: ['/var/lib/postgresql', '/bitnami/postgresql', '/home/postgres/pgdata'],
  dataFlags: ['-D'],
  dataVariable: 'PGDATA',
  markerFiles: ['PG_VERSION'],
  setupVariable: /^POSTGRES_(PASSWORD|HOST_AUTH_METHOD)/,
  hostVariables: ['PGHOST', 'POSTGRES_HOST'],
  accounts: [{ passwordKeys: ['POSTGRES_PASSWORD'], userKeys: ['POSTGRES_USER'], defaultUser: 'postgres' }],
  singleNumberSeriesSince: 10,
};

export const MYSQL: ServerKind = {
  name: 'MySQL',
  images: ['mysql', 'mysql-server', 'mariadb', 'percona', 'percona-server'],
  executables: ['mysqld', 'mysqld_safe', 'mariadbd', 'mariadbd-safe'],
  ports: [3306],
  dataPaths: ['/var/lib/mysql', '/bitnami/mysql', '/bitnami/mariadb'],
  dataFlags: ['--datadir'],
  markerFiles: ['ibdata1', 'mysql.ibd', 'aria_log_control'],
  setupVariable: /^(MYSQL|MARIADB)_\w*(ROOT|EMPTY)_PASSWORD/,
  hostVariables: ['MYSQL_HOST', 'MARIADB_HOST'],
  accounts: [
    { passwordKeys: ['MARIADB_ROOT_PASSWORD', 'MYSQL_ROOT_PASSWORD'], userKeys: [], defaultUser: 'root' },
    { passwordKeys: ['MARIADB_PASSWORD', 'MYSQL_PASSWORD'], userKeys: ['MARIADB_USER', 'MYSQL_USER'] },
  ],
  clusterSetting: /--wsrep[-_]cluster[-_]address\b/,
  passwordFlag: /(?:mysql|mariadb)[\w-]{0,20}(?![\w-]).{0,200}? "?-p/,
};

export const SERVER_KINDS: readonly ServerKind[] = [
  POSTGRES,
  MYSQL,
  {
    name: 'MongoDB',
    images: ['mongo', 'mongodb', 'mongodb-community-server', 'percona-server-mongodb'],
    executables: ['mongod'],
    ports: [27_017],
    dataPaths: ['/data/db', '/bitnami/mongodb'],
    dataFlags: ['--dbpath'],
    role: { flag: '--configsvr', dataPath: '/data/configdb' },
    markerFiles: ['WiredTiger'],
    setupVariable: /^MONGO_INITDB_/,
    hostVariables: ['MONGO_HOST'],
    accounts: [{ passwordKeys: ['MONGO_INITDB_ROOT_PASSWORD'], userKeys: ['MONGO_INITDB_ROOT_USERNAME'] }],
    clusterSetting: /--replSet[= ]+[\w-]+/,
  },
  {
    name: 'Redis',
    images: ['redis', 'redis-stack', 'redis-stack-server', 'valkey', 'keydb', 'redict'],
    executables: ['redis-server', 'valkey-server', 'keydb-server', 'redict-server'],
    ports: [6379],
    dataPaths: ['/data', '/bitnami/redis/data', '/bitnami/valkey/data'],
    dataFlags: ['--dir'],
    markerFiles: ['dump.rdb', 'appendonly.aof', 'appendonly.aof.manifest'],
    memory: { isRedis: true },
    mayBeCache: true,
    clusterSetting: /--cluster-enabled[= ]yes/,
    passwordFlag: /(?:redis|valkey)-cli\b.{0,200}? -a,? /,
  },
  {
    name: 'Elasticsearch',
    images: ['elasticsearch', 'opensearch'],
    executables: ['elasticsearch', 'eswrapper', 'opensearch'],
    ports: [9200],
    dataPaths: ['/usr/share/elasticsearch/data', '/usr/share/opensearch/data'],
    markerFiles: ['node.lock'],
  },
  {
    name: 'ClickHouse',
    images: ['clickhouse', 'clickhouse-server'],
    executables: ['clickhouse-server'],
    sharedPorts: [8123, 9000],
    dataPaths: ['/var/lib/clickhouse'],
  },
  {
    name: 'SQL Server',
    images: ['mssql/server', 'mssql-server', 'azure-sql-edge'],
    executables: ['sqlservr'],
    wrappers: ['launch_sqlservr.sh', 'permissions_check.sh'],
    ports: [1433],
    dataPaths: ['/var/opt/mssql'],
  },
  {
    name: 'InfluxDB',
    images: ['influxdb'],
    executables: ['influxd'],
    sharedPorts: [8086],
    dataPaths: ['/var/lib/influxdb', '/var/lib/influxdb2'],
  },
  {
    name: 'InfluxDB 3',
    images: ['influxdb3-core'],
    executables: [],
    // The nodes of an Enterprise cluster share one directory.
    invocation: /^(?!.*cluster[-_]id)((\S+ ){0,3}(\S*\/)?influxdb3 serve\b|serve .*(--node-id|INFLUXDB3_NODE))/is,
    sharedPorts: [8181],
    dataPaths: ['/var/lib/influxdb3'],
    dataFlags: ['--data-dir'],
    dataVariable: 'INFLUXDB3_DB_DIR',
  },
  {
    name: 'CouchDB',
    images: ['couchdb'],
    executables: ['couchdb'],
    sharedPorts: [5984],
    dataPaths: ['/opt/couchdb/data'],
  },
];

export const SQLITE = {
  name: 'SQLite',
  file: { extensions: ['db', 'db3', 's3db', 'sqlite', 'sqlite3', 'sqlitedb'], offset: 0, magic: 'SQLite format 3\0' },
} satisfies KnownProgram;

export const TRAEFIK = { name: 'Traefik', proxyLabel: /^traefik\./i } satisfies KnownProgram;

export const PROGRAMS: readonly KnownProgram[] = [
  ...SERVER_KINDS,

  SQLITE,
  { name: 'Bolt', file: { extensions: ['db'], offset: 16, magic: '\xed\xda\x0c\xed' } },
  { name: 'LevelDB or RocksDB', markerFiles: [/^MANIFEST-\d{6}$/] },

  { name: 'Cassandra', images: ['cassandra'], isStateful: true },
  { name: 'CockroachDB', clusterSetting: /--join\b/ },
  { name: 'Consul', images: ['consul'], isStateful: true },
  { name: 'Dragonfly', images: ['dragonfly'], isStateful: true, dataPaths: ['/data'], memory: { isRedis: false } },
  { name: 'EMQX', images: ['emqx'], isStateful: true },
  {
    name: 'etcd',
    images: ['etcd'],
    isStateful: true,
    ports: [2379],
    dataVariable: 'ETCD_DATA_DIR',
    clusterSetting: /--initial-cluster\b|ETCD_INITIAL_CLUSTER=/,
  },
  {
    name: 'Kafka',
    images: ['kafka', 'cp-kafka'],
    isStateful: true,
    dataPaths: ['/tmp/kraft-combined-logs', '/tmp/kafka-logs', '/bitnami/kafka'],
  },
  { name: 'Meilisearch', images: ['meilisearch'], isStateful: true },
  { name: 'Memcached', images: ['memcached'], isStateful: true, ports: [11_211] },
  { name: 'MinIO', images: ['minio'], isStateful: true },
  {
    name: 'Mosquitto',
    images: ['mosquitto', 'eclipse-mosquitto'],
    isStateful: true,
    dataPaths: ['/mosquitto/data'],
    memory: { isRedis: false },
  },
  { name: 'NATS', images: ['nats'], isStateful: true },
  { name: 'Neo4j', images: ['neo4j'], isStateful: true },
  { name: 'Prometheus', images: ['prometheus'], isStateful: true },
  { name: 'Qdrant', images: ['qdrant'], isStateful: true },
  {
    name: 'RabbitMQ',
    images: ['rabbitmq'],
    isStateful: true,
    // Bitnami's image calls its node rabbit@localhost.
    dataByHostname: { folder: 'mnesia/rabbit@NAME', fixedBy: /^RABBITMQ_NODENAME=.+@|bitnami\w*\/rabbitmq/ },
  },
  { name: 'Typesense', images: ['typesense'], isStateful: true },
  { name: 'Vault', images: ['vault'], isStateful: true },
  { name: 'ZooKeeper', images: ['zookeeper', 'cp-zookeeper'], isStateful: true },

  {
    name: 'Keycloak',
    images: ['keycloak'],
    migratesAtStart: { command: /^$|(^|kc\.sh )start(-dev)?( |$)/, setting: / --optimized|^KC_DB(_\w+)?=/ },
  },
  { name: 'Caddy', proxyLabel: /^caddy(_\d+)?($|\.)/i, settingsFile: 'Caddyfile' },
  TRAEFIK,
];

/**
 * Matches the paths of data folders, relative to a server's default data path. Other folders there hold archives, dumps
 * or keys, which servers may share.
 */
export const DATA_FOLDER = /^((data|pgdata|\d+)(\/(data|pgdata|docker|main))?)?$/;

/** Where frameworks and package managers write what they can make again. */
export const GENERATED_FOLDERS: readonly string[] = [
  ...['templates_c', 'compiled', 'framework/views', '__pycache__', '.next', '.nuxt', '.npm'],
  ...['vendor', 'pids', 'work/Catalina'],
];

const PROGRAM_BY_IMAGE = new Map(PROGRAMS.flatMap((program) => program.images?.map((image) => [image, program]) ?? []));

/** Only whole components of the repository count, so an exporter or an admin tool is not its program. */
export function findProgramByImage(image: string): KnownProgram | undefined {
  const components = image.replace(/(:[^/@]*)?(@.*)?$/, '').split('/');
  return PROGRAM_BY_IMAGE.get(components.slice(-2).join('/')) ?? PROGRAM_BY_IMAGE.get(components.at(-1) ?? '');
}

/** Returns the source of a pattern that matches what this column of any program matches. */
export const joinPatterns = (column: 'clusterSetting' | 'passwordFlag'): string =>
  PROGRAMS.flatMap((program) => program[column]?.source ?? []).join('|');

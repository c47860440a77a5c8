/** A shop whose database has `method: postgres`, for the scenarios about its restores. The manager is h1. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { postgresFolders, postgresImage, type PostgresVersion } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { hostOf } from '../probe.js';
import { findBackupCommands } from '../backup-commands.js';
import { clusterWith, PostgresStack, psql } from './postgres-stack.js';

const USER = 'shop';
/** psql prints a row only after its commit. */
const ORDER = `INSERT INTO orders VALUES (gen_random_uuid()) RETURNING id, extract(epoch FROM clock_timestamp()) \\watch 0.02`;

export interface Order {
  id: string;
  seconds: number;
}

interface Release {
  /** Keys of x-backup. */
  backup?: object;
  /** A statement that runs before a new version of a second service. */
  migration?: string;
  /** See `holdBaseBackups`. */
  isGated?: boolean;
}

export class Shop extends PostgresStack {
  readonly version: PostgresVersion;
  /** The folder of the target, and the file with its password. */
  readonly vault: string;
  readonly password: string;
  readonly #inGate: ReturnType<typeof folder>;

  private constructor(t: TestContext, cluster: Cluster, version: PostgresVersion) {
    super(t, cluster);
    this.version = version;
    this.#inGate = folder(t);
    this.password = this.write('password', 'a long password');
    this.vault = dirname(folder(t)('empty'));
  }

  /** Gives a cluster the images and a target. Returns undefined if the test is skipped. */
  static async open(t: TestContext, version: PostgresVersion, up: () => Promise<Cluster>): Promise<Shop | undefined> {
    const cluster = await clusterWith(t, [postgresImage(version)], up);
    if (!cluster) return undefined;
    const shop = new Shop(t, cluster, version);
    const { target } = await findBackupCommands(cluster);
    await cluster.swarm(...target, 'create', '--password-file', shop.password, 'vault', shop.vault);
    return shop;
  }

  get image(): string {
    return `postgres:${this.version}`;
  }

  /** Base backups of a gated shop wait, as those of a large database would, until the returned file is removed. */
  holdBaseBackups(): string {
    return this.#inGate('closed');
  }

  async deploy({ backup = {}, migration = '', isGated = false }: Release = {}): Promise<void> {
    const gate = isGated ? [`${dirname(this.#inGate('empty'))}:/gate:ro`] : [];
    const waiting = isGated && { before: ['sh', '-c', 'while [ -e /gate/closed ]; do sleep 1; done'] };
    const db = {
      image: this.image,
      // No role "postgres" exists, and the server has a setting that only its command line knows.
      environment: { POSTGRES_USER: USER, POSTGRES_PASSWORD: 'open' },
      command: ['postgres', '-c', 'max_connections=150'],
      volumes: [`db:${postgresFolders(this.version).volume}`, ...gate],
      deploy: { placement: { constraints: ['node.role == worker'] } },
    };
    const web = {
      image: this.image,
      environment: { PGPASSWORD: 'open', PGHOST: 'db' },
      command: ['sh', '-c', 'trap exit INT; sleep 100000 & wait'],
      'x-pre-deploy': psql(USER, [migration]),
      deploy: { update_config: { monitor: '1s' } },
    };
    const volumes = { db: { 'x-backup': { to: 'vault', method: 'postgres', ...waiting, ...backup } } };
    const file = this.write('shop.yml', JSON.stringify({ services: { db, ...(migration && { web }) }, volumes }));
    await this.cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'shop');
  }

  async hostOf(name = 'shop_db'): Promise<string> {
    return hostOf(this.cluster, await this.volume(name));
  }
  async receiverHost(): Promise<string> {
    return hostOf(this.cluster, must((await this.volume()).backup_status.archive, 'the archive'));
  }

  /** Waits until the present data has a base backup, and a receiver. */
  async isProtected(): Promise<void> {
    // A receiver follows a task only once its chain is decided.
    await this.isReceived();
    await until('the database has a base backup', async () => {
      const { generation, operation, backup_status: status } = await this.volume();
      return status.archive?.generation === generation && status.archive.has_base && !operation;
    });
    await this.isReceived();
  }
  /** Waits until the database says that the receiver has all that was committed before. */
  async isReceived(): Promise<void> {
    const position = await this.sql('SELECT pg_current_wal_flush_lsn()');
    const query = `SELECT count(*) FROM pg_stat_replication WHERE flush_lsn >= '${position}'`;
    await until('the receiver has the log', async () => (await this.sql(query)) !== '0', { everyMs: 500 });
  }
  /** Waits until the target has all that was committed before. */
  async isStored(): Promise<void> {
    const now = parseTime(await this.now());
    const storedUntil = async () => parseTime((await this.volume()).backup_status.archive?.stored_until ?? '');
    await until('the target has the log', async () => (await storedUntil()) > now);
  }

  /** Copies the files of the running database at one instant. Returns how to put them back, once it is stopped. */
  async snapshotDisk(): Promise<() => Promise<unknown>> {
    const { host, container } = await this.server();
    const data = 'data=$(docker volume inspect --format {{.Mountpoint}} shop_db)';
    const shell = (script: string) => this.cluster.lab.must(host, ['sh', '-ec', `${data}; ${script}`, container]);
    await shell('docker pause $0; cp -a --sparse=always $data $data.snapshot; docker unpause $0');
    return () => shell('rm -r $data; mv $data.snapshot $data');
  }

  async sql(...statements: string[]): Promise<string> {
    const { host, container } = await this.server();
    return (await this.cluster.lab.must(host, psqlIn(container, statements))).trim();
  }
  /** Returns the task on the true copy, once that takes connections. */
  async server(): Promise<{ host: string; container: string }> {
    let [host, container] = ['', ''];
    await until('the database answers', async () => {
      host = await this.hostOf();
      const task = this.cluster.running('shop_db').find((task) => hostOf(this.cluster, task) === host);
      container = task?.status.container_status?.container_id ?? 'none';
      return this.#answers(host, container);
    });
    return { host, container };
  }
  now(): Promise<string> {
    return this.sql(`SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`);
  }
  /** Starts the image on a volume that no task uses, runs statements, and stops it. */
  async sqlOn(host: string, volume: string, ...statements: string[]): Promise<string> {
    const { lab } = this.cluster;
    const mount = ['--volume', `${volume}:${postgresFolders(this.version).volume}`];
    const container = (await lab.must(host, ['docker', 'run', '-d', '--network', 'none', ...mount, this.image])).trim();
    await until(`the database in ${volume} answers`, () => this.#answers(host, container));
    const output = await lab.must(host, psqlIn(container, statements));
    await lab.must(host, ['docker', 'rm', '--force', container]);
    return output.trim();
  }
  async #answers(host: string, container: string): Promise<boolean> {
    // The image's first server listens on no address.
    return (
      (await this.cluster.lab.exec(host, ['docker', 'exec', container, 'pg_isready', '-h', '127.0.0.1'])).code === 0
    );
  }

  restore(...args: string[]): Promise<string> {
    return this.cluster.swarm('volume', 'restore', ...args);
  }
  /** Returns what a restore says that must fail. */
  async refusal(...args: string[]): Promise<string> {
    const { code, stderr } = await this.cluster.trySwarm('volume', 'restore', ...args);
    assert.equal(code, 1, stderr);
    return stderr;
  }
  /** Restores shop_db into a new volume, and runs statements there. */
  async copy(name: string, flags: string[], ...statements: string[]): Promise<string> {
    await this.restore('--from', 'shop_db', ...flags, name);
    return this.sqlOn(await this.hostOf(name), name, ...statements);
  }

  /** Starts a client on a host. It orders until its connection ends. Returns what it has got confirmed by then. */
  async startClient(host: string): Promise<() => Promise<Order[]>> {
    const { cluster } = this;
    await this.sql('DROP TABLE IF EXISTS orders', 'CREATE TABLE orders (id uuid)');
    const name = `client-${cluster.services.length}`;
    await cluster.swarm(
      ...['service', 'create', '--detach', '--no-resolve-image', '--name', name, '--network', 'shop_default'],
      ...['--constraint', `node.hostname==${host}`, '--restart-condition', 'none', '--env', 'PGPASSWORD=open'],
      ...[this.image, 'sh', '-c', `printf '%s\\n' '${ORDER}' | ${psql(USER).join(' ')} --host db; sleep 100000`],
    );
    await cluster.until('the client runs', () => cluster.running(name).length > 0);
    const { container_id: id } = must(cluster.running(name)[0]?.status.container_status, 'its container');
    return async () => {
      const lines = (await cluster.lab.must(host, ['docker', 'logs', id])).matchAll(/^(\S{36})\|([\d.]+)$/gm);
      return [...lines].map(([, id = '', seconds]) => ({ id, seconds: Number(seconds) }));
    };
  }

  async isDown(host: string): Promise<void> {
    await this.cluster.until(`${host} is down`, () => this.cluster.node(host).status.state === 'down');
  }
}

const psqlIn = (container: string, statements: string[]): string[] => [
  'docker',
  'exec',
  container,
  ...psql(USER, statements),
];

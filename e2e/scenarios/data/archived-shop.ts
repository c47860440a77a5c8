/** A stack with PostgreSQL and the method `postgres`, for the scenarios about the archive of its log. */
import type { TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import type { ArchiveStatus } from '../../../proto/types.js';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { BACKUP_PASSWORD } from '../../backups/store.js';
import type { Image } from '../../images/image.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { hostOf } from '../probe.js';
import { clusterWith, PostgresStack, psql } from './postgres-stack.js';

export const RECEIVER = 'swarm-archive-shop_db';
export const FOLDER = '/var/lib/vault';
const USER = 'keeper';
export const PASSWORD = 'open sesame';

export interface Shape {
  image: string;
  /** Where the volume is mounted. */
  mount: string;
  backup?: object;
  environment?: object;
}

export class ArchivedShop extends PostgresStack {
  /** The target. A single host has a folder instead. */
  readonly s3: S3Store | undefined;

  private constructor(t: TestContext, cluster: Cluster, s3: S3Store | undefined) {
    super(t, cluster);
    this.s3 = s3;
  }

  /** Starts the hosts, with the target "vault" on h1. Returns undefined if the test is skipped. */
  static async up(t: TestContext, hosts: number, wanted: Promise<Image>[]): Promise<ArchivedShop | undefined> {
    const cluster = await clusterWith(t, wanted, () => Cluster.up(t, hosts));
    if (!cluster) return undefined;
    const { lab } = cluster;
    const s3 = hosts > 1 ? await available(t, S3Store.start(lab, 'h1')) : undefined;
    if (hosts > 1 && !s3) return undefined;
    const shop = new ArchivedShop(t, cluster, s3);
    const keys = s3 && { 'access-key-id': ACCESS_KEY_ID, 'secret-access-key': SECRET_ACCESS_KEY };
    const files = Object.entries({ ...keys, password: BACKUP_PASSWORD });
    const access = files.flatMap(([name, text]) => [`--${name}-file`, shop.write(name, text)]);
    if (!s3) await lab.must('h1', ['mkdir', FOLDER]);
    await cluster.swarm('backup-target', 'create', ...access, 'vault', s3?.address ?? FOLDER);
    return shop;
  }

  /** The user and the password are secrets, and the network is internal. */
  file({ image, mount, backup = { method: 'postgres', max_log_size: '64M' }, environment }: Shape): string {
    const db = {
      image,
      environment: {
        POSTGRES_USER_FILE: '/run/secrets/user',
        POSTGRES_PASSWORD_FILE: '/run/secrets/pass',
        ...environment,
      },
      // PostgreSQL itself keeps up to max_wal_size.
      command: ['postgres', '-c', 'max_wal_size=32MB', '-c', 'min_wal_size=32MB'],
      secrets: ['user', 'pass'],
      volumes: [`db:${mount}`],
    };
    const stack = {
      services: { db },
      secrets: { user: { file: this.write('user', USER) }, pass: { file: this.write('pass', `${PASSWORD}\n`) } },
      networks: { default: { internal: true } },
      volumes: { db: { 'x-backup': { to: 'vault', ...backup } } },
    };
    return this.write('shop.yml', JSON.stringify(stack));
  }
  deploy(shape: Shape, ...flags: string[]): Promise<string> {
    return this.cluster.swarm(
      'stack',
      'deploy',
      '--resolve-image',
      'never',
      '--prune',
      ...flags,
      '-c',
      this.file(shape),
      'shop',
    );
  }

  /** Returns the host and the container of a service's task, once that runs. */
  async place(service = 'shop_db'): Promise<{ host: string; id: string }> {
    const { cluster } = this;
    const running = () => (cluster.services.some(({ spec }) => spec.name === service) ? cluster.running(service) : []);
    await cluster.until(`${service} runs`, () => running().length > 0);
    const task = must(running()[0], 'its task');
    return { host: hostOf(cluster, task), id: must(task.status.container_status, 'its container').container_id };
  }
  async exec(service: string, ...command: string[]): Promise<string> {
    const { host, id } = await this.place(service);
    return (await this.cluster.lab.must(host, ['docker', 'exec', id, ...command])).trim();
  }
  sql(...statements: string[]): Promise<string> {
    return this.exec('shop_db', ...psql(USER, statements));
  }

  /** Waits until all that is committed now can be restored from the target. */
  stored(): Promise<ArchiveStatus> {
    const now = new Date().toISOString();
    return this.reaches(
      'the target has all rows',
      ({ has_base, stored_until, failure }, { operation }) =>
        has_base && stored_until > now && failure === '' && !operation,
    );
  }

  /** Restores the volume in its place, and waits for the new chain. */
  async restore(...flags: string[]): Promise<void> {
    const { chain } = await this.reaches('no backup runs', (_, { operation }) => !operation);
    await this.cluster.swarm('volume', 'restore', '--yes', ...flags, 'shop_db');
    await this.reaches('a new chain has its base backup', (status) => status.chain !== chain && status.has_base);
  }
}

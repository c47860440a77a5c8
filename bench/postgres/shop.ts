/** A cluster with two databases, and a container with PostgreSQL's programs on each host. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadImage } from '../../e2e/images/load.js';
import { postgresFolders, postgresImage, type PostgresVersion } from '../../e2e/images/postgres.js';
import { resticImage } from '../../e2e/images/restic.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { asSoonAs, until } from '../../e2e/lab/run.js';

export const MANAGER = 'h1';
/** The worker on which both databases begin. */
export const HOME = 'h2';
const OTHER = 'h3';

/** Each is the name of a service and of its volume. Only `ours` has backups. */
export type Database = 'ours' | 'plain';

function stackOf(version: PostgresVersion): object {
  const image = `postgres:${version}`;
  const database = (name: Database) => ({
    image,
    environment: { POSTGRES_PASSWORD: 'open' },
    volumes: [`${name}:${postgresFolders(version).volume}`],
    deploy: { placement: { constraints: ['node.labels.data == yes'] } },
  });
  const environment = { PGUSER: 'postgres', PGPASSWORD: 'open', PGCONNECT_TIMEOUT: '2' };
  const tools = { image, init: true, command: ['sleep', '1d'], environment, stop_signal: 'SIGKILL' };
  return {
    services: { ours: database('ours'), plain: database('plain'), tools: { ...tools, deploy: { mode: 'global' } } },
    volumes: { ours: { 'x-backup': { to: 'vault', method: 'postgres' } }, plain: { 'x-backup': false } },
  };
}

export class Shop {
  readonly lab: Lab;

  private constructor(lab: Lab) {
    this.lab = lab;
  }

  /** `folder`: for the target and the stack file. */
  static async open(lab: Lab, folder: string, version: PostgresVersion): Promise<Shop> {
    const shop = new Shop(lab);
    const images = await Promise.all([postgresImage(version), resticImage()]);
    await Promise.all([
      ...images.map((image) => loadImage(lab, image)),
      ...lab.hosts.map(({ name }) => lab.startSwarmd(name)),
    ]);
    await shop.swarm('init', '--advertise-addr', lab.address(MANAGER));
    const token = (await shop.swarm('join-token', '-q', 'worker')).trim();
    for (const host of [HOME, OTHER]) await lab.swarm(host, ['join', '--token', token, `${lab.address(MANAGER)}:2377`]);
    const [password, stack, vault] = [join(folder, 'password'), join(folder, 'shop.yml'), join(folder, 'vault')];
    writeFileSync(password, 'a long password');
    writeFileSync(stack, JSON.stringify(stackOf(version)));
    mkdirSync(vault);
    await shop.swarm('backup-target', 'create', '--password-file', password, 'vault', vault);
    await shop.swarm('node', 'update', '--label-add', 'data=yes', HOME);
    await shop.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', stack, 'shop');
    await shop.swarm('node', 'update', '--label-add', 'data=yes', OTHER);
    for (const database of ['ours', 'plain'] as const) await shop.untilAnswers(database, 'SELECT 1');
    await shop.untilStored();
    return shop;
  }

  swarm(...args: string[]): Promise<string> {
    return this.lab.swarm(MANAGER, args);
  }

  /** Returns the command that runs a program in a service's container on a host. */
  async inContainer(host: string, service: Database | 'tools', ...argv: string[]): Promise<string[]> {
    const id = await this.lab.must(host, ['docker', 'ps', '--quiet', '--filter', `name=shop_${service}`]);
    return ['docker', 'exec', id.trim(), ...argv];
  }

  /** Runs one of PostgreSQL's programs on the manager. */
  async client(...argv: string[]): Promise<string> {
    return this.lab.must(MANAGER, await this.inContainer(MANAGER, 'tools', ...argv));
  }
  async sql(database: Database, query: string): Promise<string> {
    return (await this.client('psql', '--host', database, '-qAtc', query)).trim();
  }
  async untilAnswers(database: Database, query: string): Promise<void> {
    const command = await this.inContainer(MANAGER, 'tools', 'psql', '--host', database, '-c', query);
    await asSoonAs(`${database} answers`, async () => (await this.lab.exec(MANAGER, command)).code === 0, {
      everyMs: 200,
    });
  }

  /** Creates the tables of pgbench. Each step of `scale` adds 15 MiB. */
  async fill(database: Database, scale: number): Promise<void> {
    await this.client('pgbench', '--host', database, '--initialize', '--init-steps', 'dtGvp', '--scale', String(scale));
    await this.sql(database, 'CHECKPOINT');
  }
  /** Returns the transactions a second. */
  async pgbench(database: Database, seconds: number): Promise<number> {
    const output = await this.client('pgbench', '--host', database, '--client', '4', '--time', String(seconds));
    return Number(/^tps = ([\d.]+)/m.exec(output)?.[1]);
  }

  /** Waits until the target has all that is committed now, and no backup runs. */
  async untilStored(): Promise<void> {
    const now = Date.now();
    const isStored = async (): Promise<boolean> => {
      const lines = await this.swarm('volume', 'backups', '--format', '{{.RestorableUntil}} {{.State}}');
      const [, time = '', state] = /^(\d\S+) (\S+)$/m.exec(lines) ?? [];
      return Date.parse(time) >= now && state === 'ok';
    };
    await until('the target has the log', isStored, { everyMs: 1500 });
  }

  async receiverHost(): Promise<string> {
    for (const { name } of this.lab.hosts)
      if ((await this.lab.must(name, ['docker', 'ps', '--quiet', '--filter', 'name=swarm-archive-'])) !== '')
        return name;
    throw new Error('no host runs the receiver');
  }
}

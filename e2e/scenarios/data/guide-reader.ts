/** A user who follows the guides about databases: a shell on h1 in a project's folder, and the target "vault". */
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { parse } from 'yaml';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';
import { folder, OTHER_DISK } from '../folder.js';
import { printedIn } from '../printed.js';
import { psql } from './postgres-stack.js';

export interface StackFile {
  services: Record<string, object>;
  volumes: Record<string, object>;
}

/** Volumes with a backup of PostgreSQL. Those with a dump are as the guide prints them. */
export const BACKED_UP = {
  dump: parse(printedIn('stack-backups.md', 'and one that loads it:', 'yaml')) as object,
  roles: parse(printedIn('../reference/backup-sets.md', '### Dump PostgreSQL with its roles', 'yaml')) as object,
  postgres: { 'x-backup': { to: 'vault', method: 'postgres' } },
};

export const database = (more: object = {}): object => ({
  image: 'postgres:15',
  environment: { POSTGRES_PASSWORD: 'open' },
  volumes: ['db:/var/lib/postgresql/data'],
  healthcheck: { test: 'pg_isready --host 127.0.0.1', interval: '1s', start_period: '10m' },
  ...more,
});

export class GuideReader {
  /** The project and the target outlast it. */
  cluster: Cluster;
  readonly #write: ReturnType<typeof folder>;
  readonly #project: string;
  readonly #password: string;

  constructor(t: TestContext, cluster: Cluster) {
    this.cluster = cluster;
    this.#write = folder(t);
    this.#project = dirname(this.#write('.env', 'DB_PASSWORD=open'));
    this.#password = folder(t, OTHER_DISK)('password', 'a long password');
  }

  /** A default backup must not become the last one. */
  async addTarget(): Promise<void> {
    await this.type(`swarm backup-target create --password-file ${this.#password} vault ${dirname(this.#password)}`);
    await this.type('swarm update --default-backups=false');
  }
  /** Returns the output and the errors of commands, all of which must succeed. */
  type(script: string): Promise<string> {
    const offline = script.replace(/swarm stack (deploy|plan)/g, '$& --resolve-image never');
    return this.cluster.lab.must('h1', ['sh', '-ec', `exec 2>&1; cd ${this.#project}; ${offline}`]);
  }
  /** The same for one command that must fail. */
  refusal(command: string): Promise<string> {
    return this.type(`! ${command}`);
  }
  /** Leaves out schedules, so that no backup begins in the middle of a scenario. */
  write(file: StackFile): void {
    this.#write(
      'compose.yaml',
      JSON.stringify(file, (key, value: unknown) => (key === 'schedule' ? undefined : value)),
    );
  }
  deploy(file: StackFile, stack = 'shop', flags = ''): Promise<string> {
    this.write(file);
    return this.type(`swarm stack deploy ${flags} ${stack}`);
  }

  /** Runs a command in the service's task as soon as `ready` succeeds there. */
  async exec(service: string, ready: string[], command = ready): Promise<string> {
    const isReady = async (): Promise<boolean> => (await this.cluster.trySwarm('exec', service, ...ready)).code === 0;
    await until(`${service} answers`, isReady, { everyMs: 1000 });
    return (await this.cluster.swarm('exec', service, ...command)).trim();
  }
  sql(service: string, statements: string, user = 'postgres'): Promise<string> {
    return this.exec(service, ['pg_isready', '--host', '127.0.0.1'], psql(user, [statements]));
  }

  /** The method `postgres` begins one by itself. */
  async untilBaseBackup(name: string): Promise<void> {
    const hasOne = async (): Promise<boolean> =>
      (await this.cluster.volumes()).some(
        ({ id, generation, operation, backup_status: { archive } }) =>
          id === name && !operation && archive?.has_base && archive.generation === generation,
      );
    await until(`${name} has a base backup`, hasOne, { everyMs: 500 });
  }
  /** Returns the output of `swarm status` once it matches. */
  async statusWith(pattern: RegExp): Promise<string> {
    let status = '';
    const matches = async (): Promise<boolean> =>
      pattern.test((status = (await this.type('swarm status || true')).replace(/\s+/g, ' ')));
    await until(`the status has ${pattern.source}`, matches, { everyMs: 2000 });
    return status;
  }
}

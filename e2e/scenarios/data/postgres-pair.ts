/** A primary and its standby as plain containers of one engine. They run the managers' scripts, without a swarm. */
import type { TestContext } from 'node:test';
import { limits } from '../../../lib/limits.js';
import {
  admitStandby,
  examinePrimary,
  buildStandbyProgram,
  type PrimaryExamination,
  type PrimaryExec,
} from '../../../manager/data/standby/postgres/server.js';
import { makeTask } from '../../../proto/objects.js';
import { loadImage } from '../../images/load.js';
import { postgresFolders, postgresImage, type PostgresVersion } from '../../images/postgres.js';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { psql } from './postgres-stack.js';

const ID = 'abcdefghijkl';

export class PostgresPair {
  readonly #lab: Lab;
  readonly #image: string;
  readonly #mount: string;

  private constructor(lab: Lab, version: PostgresVersion) {
    this.#lab = lab;
    this.#image = `postgres:${version}`;
    this.#mount = postgresFolders(version).volume;
  }

  /** Starts the container "primary". Returns undefined if the test is skipped. */
  static async up(t: TestContext, version: PostgresVersion): Promise<PostgresPair | undefined> {
    const image = await available(t, postgresImage(version));
    if (!image) return undefined;
    const lab = await Lab.up({ name: `e2e-${process.pid}-${version}`, hosts: 1, owned: true });
    t.after(() => lab.down());
    await loadImage(lab, image);
    const pair = new PostgresPair(lab, version);
    await pair.docker('create', ...pair.#container('primary'), '--env', 'POSTGRES_PASSWORD=secret', pair.#image);
    await pair.start();
    return pair;
  }

  #container(name: string): string[] {
    return ['--name', name, '--network', 'host', '--volume', `${name}:${this.#mount}`];
  }

  async docker(...args: string[]): Promise<string> {
    return (await this.#lab.must('h1', ['docker', ...args])).trim();
  }

  /** As a node, it returns only the end of the output. */
  readonly exec: PrimaryExec = async (command, input) => {
    const { code, stdout, stderr } = await this.#lab.exec('h1', ['docker', 'exec', '-i', 'primary', ...command], {
      input,
    });
    return { code, output: (code === 0 ? stdout : stderr).slice(-limits.backup_detail_bytes_max).trim() };
  };

  sql(...statements: string[]): Promise<string> {
    return this.docker('exec', 'primary', ...psql('postgres', statements));
  }

  examine(known = ''): Promise<PrimaryExamination> {
    return examinePrimary(this.exec, ID, known);
  }

  async start(): Promise<void> {
    await this.docker('start', 'primary');
    await until(
      'the primary is ready',
      async () => (await this.exec(['pg_isready', '-h', '127.0.0.1'], '')).code === 0,
    );
  }

  /** Runs a script while the primary is stopped. The folder /saved lasts from call to call. */
  async whileStopped(script: string): Promise<void> {
    await this.docker('stop', '-t', '600', 'primary');
    await this.docker(
      'run',
      '--rm',
      '--network',
      'none',
      '--volumes-from',
      'primary',
      '--volume',
      'saved:/saved',
      this.#image,
      'sh',
      '-ec',
      script,
    );
    await this.start();
  }

  /** Starts the container "standby". */
  async follow(): Promise<void> {
    await admitStandby(this.exec, ID, 'follow');
    await this.#lab.must('h1', ['sh', '-c', 'echo follow >/run/password']);
    const plan = { id: ID, host: '127.0.0.1', port: 5432, passwordFile: '/password' };
    const { command, args } = buildStandbyProgram(makeTask({}).spec.container_spec, plan);
    await this.docker(
      'run',
      '--detach',
      ...this.#container('standby'),
      '--volume',
      '/run/password:/password',
      '--entrypoint=',
      this.#image,
      ...command,
      ...args,
    );
    await this.replayed();
  }

  async replayed(): Promise<void> {
    const isDone = 'SELECT replay_lsn >= pg_current_wal_flush_lsn() FROM pg_stat_replication';
    await until('the standby has replayed all', async () => (await this.sql(isDone)) === 't');
  }

  async standbyLog(): Promise<string> {
    return (await this.#lab.exec('h1', ['docker', 'logs', 'standby'])).stderr;
  }
}

/**
 * A project with PostgreSQL that a user deploys on the server h1, and a ledger of the commits that its servers have
 * confirmed. Only the engine is asked which containers run on a directory.
 */
import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';
import { psql } from './postgres-stack.js';

export const HOST = 'h1';
export const PGDATA = '/var/lib/postgresql/data';
const ROWS_PER_WRITE = 3;
/** Prints a line for each writable mount of a running container: its real path, the container, and its service. */
const LIST_MOUNTS = `docker ps --quiet | xargs --no-run-if-empty docker inspect --format '{{range .Mounts}}{{if .RW}}\
{{.Source}} {{$.Id}} {{or (index $.Config.Labels "com.docker.swarm.service.name") ""}}{{println}}{{end}}{{end}}' |
  while read -r path rest; do [ -z "$path" ] || echo "$(realpath "$path") $rest"; done`;

interface Server {
  container: string;
  /** Empty for a container that is no task. */
  service: string;
}

/** Returns a service of a stack file, whose data is in this volume or folder. */
export const definePostgres = (source: string): object => ({
  image: 'postgres:15',
  pull_policy: 'never',
  environment: { POSTGRES_PASSWORD: 'open' },
  volumes: [`${source}:${PGDATA}`],
  deploy: {
    placement: { constraints: [`node.hostname==${HOST}`] },
    update_config: { monitor: '1ms' },
    restart_policy: { delay: '1s' },
  },
});

export const locateVolume = (name: string): string => `/var/lib/docker/volumes/${name}/_data`;

/** Returns the first command in quotes that begins with these words. */
export const findAdvice = (text: string, words: string): string =>
  new RegExp(`"(${words}[^"]*)"`).exec(text)?.[1] ?? assert.fail(`no "${words}" in: ${text}`);

export class DatabaseProject {
  readonly cluster: Cluster;
  readonly folder: string;
  /** The ids of all confirmed rows, in their order. */
  readonly confirmed: number[] = [];

  /** `stack` is also the name of the project's folder. */
  constructor(cluster: Cluster, stack: string) {
    this.cluster = cluster;
    this.folder = `/var/lib/${stack}`;
  }

  /** Runs commands in the project's folder, which must succeed. Returns all that they print, as one line. */
  async type(script: string, input = ''): Promise<string> {
    const whole = `exec 2>&1; mkdir -p ${this.folder}; cd ${this.folder}; ${script}`;
    return (await this.cluster.lab.must(HOST, ['sh', '-ec', whole], { input })).replace(/\s+/g, ' ');
  }
  async writeFile(file: object): Promise<void> {
    await this.type('cat >compose.yaml', JSON.stringify(file));
  }
  /** Runs a command that must fail with this code. Returns what it prints. */
  async assertRefused(command: string, code: string): Promise<string> {
    const printed = await this.type(`! ${command} --format json`);
    assert.ok(printed.includes(`"code":"${code}"`), printed);
    return printed.replaceAll('\\"', '"');
  }
  /** Returns the output of `swarm status` once it matches. */
  async waitForStatus(pattern: RegExp): Promise<string> {
    let status = '';
    await until(`the status has ${pattern.source}`, async () =>
      pattern.test((status = await this.type('swarm status || true'))),
    );
    return status;
  }
  /** Waits until the service's task runs or says why it does not, and asserts the latter. */
  async assertWaits(service: string, state: string, reason: string): Promise<void> {
    const { cluster } = this;
    const findStatus = () =>
      cluster.services.some(({ spec }) => spec.name === service)
        ? cluster.tasks(service).findLast(({ desired_state }) => desired_state === 'running')?.status
        : undefined;
    await cluster.caughtUp();
    await until(`${service} runs or waits`, async () => {
      const status = findStatus();
      if (status?.state !== 'running') return status?.reason_code === reason;
      // Restored managers first report the task of their backup as running.
      const containers = await Promise.all(cluster.lab.hosts.map(({ name }) => cluster.containers(name, service)));
      return containers.flat().some(({ id, running }) => running && id === status.container_status?.container_id);
    });
    assert.deepEqual([findStatus()?.state, findStatus()?.reason_code], [state, reason]);
  }

  /** Returns the running containers that can write to the directory. */
  async listServers(directory: string): Promise<Server[]> {
    const lines = (await this.cluster.lab.must(HOST, ['sh', '-c', LIST_MOUNTS])).split('\n');
    return lines.flatMap((line) => {
      const [path, container = '', service = ''] = line.split(' ');
      return path === directory ? { container, service } : [];
    });
  }
  /** Waits for a server on the directory, which must be the only one and belong to the service. Returns its container. */
  async waitForServer(directory: string, service: string): Promise<string> {
    let servers: Server[] = [];
    await until(`a server on ${directory} answers`, async () => {
      servers = await this.listServers(directory);
      // The image's first server listens on no address.
      const probe = ['docker', 'exec', servers[0]?.container ?? '', 'pg_isready', '--host', '127.0.0.1'];
      return servers.length > 0 && (await this.cluster.lab.exec(HOST, probe)).code === 0;
    });
    assert.deepEqual(
      servers.map((server) => server.service),
      [service],
    );
    return must(servers[0], 'a server').container;
  }

  /**
   * Asserts that only this service runs on the directory, and has exactly the confirmed rows. Then commits more rows.
   * Returns its container.
   */
  async verifyAndWrite(directory: string, service: string): Promise<string> {
    const container = await this.waitForServer(directory, service);
    const ids = Array.from({ length: ROWS_PER_WRITE }, (_, index) => (this.confirmed.at(-1) ?? 0) + index + 1);
    const statements = [
      ...(this.confirmed.length === 0 ? ['CREATE TABLE orders (id int)'] : []),
      'SELECT id FROM orders ORDER BY id',
      ...ids.map((id) => `INSERT INTO orders VALUES (${id})`),
    ];
    const rows = await this.cluster.lab.must(HOST, ['docker', 'exec', container, ...psql('postgres', statements)]);
    assert.deepEqual(rows.split('\n').slice(0, -1).map(Number), this.confirmed);
    this.confirmed.push(...ids);
    return container;
  }
  /** Removes the rows after the first `count` from the ledger, for a user who has chosen older data. */
  revertLedger(count: number): void {
    this.confirmed.splice(count);
  }
}

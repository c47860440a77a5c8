/** A stack of Redis servers without an append-only file, which the method `freeze` backs up. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';
import { containerOf } from '../compose/containers.js';
import { folder } from '../folder.js';

const PASSWORD = "it's a $secret";
/** For each service, its command and the options of its client. */
const SERVERS = {
  plain: { command: ['redis-server'], options: [] },
  locked: {
    command: ['sh', '-c', 'exec redis-server --port 7000 --requirepass "$$(cat /run/secrets/password)"'],
    options: ['-p', '7000', '--no-auth-warning', '-a', PASSWORD],
  },
  stubborn: { command: ['redis-server', '--rename-command', 'BGSAVE', 'hidden'], options: [] },
};
const NAMES = Object.keys(SERVERS);

export class Queues {
  readonly #cluster: Cluster;
  readonly #host: string;
  readonly #write: ReturnType<typeof folder>;

  constructor(t: TestContext, cluster: Cluster, host: string) {
    this.#cluster = cluster;
    this.#host = host;
    this.#write = folder(t);
  }

  async deploy(): Promise<void> {
    const deploy = { placement: { constraints: [`node.hostname == ${this.#host}`] } };
    const services = Object.entries(SERVERS).map(([name, { command }]): [string, object] => [
      name,
      { image: 'redis:7', command, volumes: [`${name}:/data`], secrets: ['password'], deploy },
    ]);
    const stack = {
      'x-backup': { to: 'vault', schedule: '@never', method: 'freeze', max_freeze: '10s' },
      services: Object.fromEntries(services),
      volumes: Object.fromEntries(NAMES.map((name) => [name, {}])),
      secrets: { password: { file: this.#write('password', PASSWORD) } },
    };
    const file = this.#write('compose.yaml', JSON.stringify(stack));
    await this.#cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'queues');
  }

  async findContainers(): Promise<string[]> {
    const { lab } = this.#cluster;
    const listRunning = () => lab.must(this.#host, ['docker', 'ps', '--format', '{{.Names}}']);
    await until('all servers run', async () => (await listRunning()).match(/^queues_/gm)?.length === NAMES.length);
    return Promise.all(NAMES.map(async (name) => (await containerOf(lab, [this.#host], `queues_${name}`)).id));
  }

  async callAll(command: string): Promise<void> {
    const containers = await this.findContainers();
    for (const [index, { options }] of Object.values(SERVERS).entries()) {
      const argv = ['docker', 'exec', containers[index] ?? '', 'redis-cli', ...options, ...command.split(' ')];
      await until('Redis confirms', async () => (await this.#cluster.lab.exec(this.#host, argv)).stdout === 'OK\n');
    }
  }

  /** Returns the command's output. */
  async backUp(): Promise<string> {
    const { code, stdout, stderr } = await this.#cluster.trySwarm('stack', 'backup', 'queues');
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  }

  /** Returns for each server those of the keys that its last backup has. Redis stores short names as they are. */
  findStoredKeys(keys: readonly string[]): Promise<string[][]> {
    return Promise.all(
      NAMES.map(async (name) => {
        const dump = await this.#cluster.swarm('volume', 'extract', '--quiet', `queues_${name}`, 'dump.rdb', '-');
        return keys.filter((key) => dump.includes(key));
      }),
    );
  }
}

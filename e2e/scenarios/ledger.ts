/**
 * A database whose confirmed writes are noted outside the cluster. It appends an id to a file in its volume, syncs, and
 * only then appends the id to a file of this machine.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { until } from '../lab/run.js';
import type { Cluster } from './cluster.js';
import { folder } from './folder.js';
import { hostOf } from './probe.js';

const WRITE = `trap "exit 0" TERM
run=$(cat /proc/sys/kernel/random/uuid)
while :; do
  id=$run-$((n += 1))
  echo $id >> /data/log && sync /data/log && echo $id >> /confirmed
  sleep 0.2 & wait $!
done`;

const idsIn = (text: string): string[] => text.split('\n').slice(0, -1);

export interface Changes {
  /** The key of its volume in the stack file. */
  volume?: string;
  /** What the stack file says about the volume. */
  settings?: object;
  /** Further mounts. */
  mounts?: string[];
  on?: string;
  /** Makes its volume a bind volume on this folder. */
  device?: string;
}

/** A stack with one service `db`. The service and its volume have the name NAME_db. */
export class Ledger {
  readonly name: string;
  /** The folder of its volume, on any host. */
  readonly folder: string;
  readonly #cluster: Cluster;
  readonly #stack: string;
  readonly #write: ReturnType<typeof folder>;
  readonly #confirmed: string;

  private constructor(t: TestContext, cluster: Cluster, stack: string, device: string | undefined) {
    this.name = `${stack}_db`;
    this.folder = device ?? `/var/lib/docker/volumes/${this.name}/_data`;
    this.#cluster = cluster;
    this.#stack = stack;
    this.#write = folder(t);
    this.#confirmed = this.#write('confirmed');
  }

  /** Starts it on the host. Only its data keeps it there. `flags` are for its first deploy. */
  static async start(
    t: TestContext,
    cluster: Cluster,
    stack: string,
    changes: Changes,
    ...flags: string[]
  ): Promise<Ledger> {
    const ledger = new Ledger(t, cluster, stack, changes.device);
    const { on: _, ...anywhere } = changes;
    await cluster.swarm(...ledger.deployment(changes), ...flags);
    await cluster.swarm(...ledger.deployment(anywhere));
    await ledger.writes();
    return ledger;
  }

  /** Returns the arguments of `swarm` that deploy it. */
  deployment({ volume = 'db', settings = {}, mounts = [], on, device }: Changes): string[] {
    const db = {
      image: 'busybox',
      pull_policy: 'never',
      command: ['sh', '-c', WRITE.replaceAll('$', () => '$$')],
      volumes: [`${volume}:/data`, `${this.#confirmed}:/confirmed`, ...mounts],
      deploy: { placement: { constraints: on ? [`node.hostname==${on}`] : [] }, restart_policy: { delay: '1s' } },
    };
    const volumes = { [volume]: { ...settings, ...(device && { driver_opts: { type: 'none', o: 'bind', device } }) } };
    const file = this.#write('stack.yml', JSON.stringify({ services: { db }, volumes }));
    return ['stack', 'deploy', '-c', file, this.#stack];
  }

  get confirmed(): string[] {
    return idsIn(readFileSync(this.#confirmed, 'utf8')).filter((id) => id !== '');
  }
  /** Waits for two more confirmed writes. */
  async writes(): Promise<void> {
    const before = this.confirmed.length;
    await until(`${this.name} confirms writes`, () => Promise.resolve(this.confirmed.length >= before + 2));
  }

  /** Returns the confirmed writes that are on none of the hosts. */
  async missingOn(...hosts: string[]): Promise<string[]> {
    const { confirmed } = this;
    const logs = await Promise.all(hosts.map((host) => this.#cluster.lab.exec(host, ['cat', `${this.folder}/log`])));
    const stored = new Set(logs.flatMap(({ stdout }) => idsIn(stdout)));
    return confirmed.filter((id) => !stored.has(id));
  }

  /** Waits until it runs or says what it waits for. Returns its host, or that reason. */
  async outcome(): Promise<string> {
    const cluster = this.#cluster;
    const find = (): string[] =>
      cluster.tasks(this.name).flatMap((task) => {
        if (task.desired_state !== 'running' && task.desired_state !== 'ready') return [];
        if (task.status.reason_code === 'awaits_volume') return task.status.err;
        return task.status.state === 'running' && !task.status.unheard ? hostOf(cluster, task) : [];
      });
    await cluster.until(`${this.name} runs or waits`, () => find().length === 1);
    return find().join();
  }
  /** Waits until it writes on the host. */
  async runsOn(host: string): Promise<void> {
    const cluster = this.#cluster;
    const hosts = (): string[] =>
      cluster.running(this.name).flatMap((task) => (task.status.unheard ? [] : hostOf(cluster, task)));
    await cluster.until(`${this.name} runs on ${host}`, () => hosts().join() === host);
    await this.writes();
  }
  async hasAllOn(host: string): Promise<void> {
    await this.runsOn(host);
    assert.deepEqual(await this.missingOn(host), [], `${host} lacks confirmed writes`);
  }

  /** Returns the lines of `swarm status`, as one line, if it names the volume. Otherwise "". */
  async status(): Promise<string> {
    const text = (await this.#cluster.trySwarm('status')).stdout.replace(/\s+/g, ' ');
    return text.includes(`volume ${this.name}`) ? text : '';
  }
  /** Runs the command that the text advises first, of those that begin with these words. */
  async follow(text: string, words: string): Promise<string> {
    const command = new RegExp(`"swarm (${words}[^"]*)"`).exec(text)?.[1] ?? assert.fail(`no "${words}" in: ${text}`);
    return this.#cluster.swarm(...command.split(' '));
  }

  async remove(): Promise<void> {
    await this.#cluster.swarm('stack', 'rm', this.#stack);
  }
}

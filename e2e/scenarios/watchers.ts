/**
 * Clients on every node that continuously look up a service's names and connect to it. never-stale.e2e.ts checks their
 * observations.
 */
import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { must } from '../../lib/assert.js';
import type { Task } from '../../proto/types.js';
import { show, Wait } from '../lab/patience.js';
import { until } from '../lab/run.js';
import { loadProbeImage } from '../load/probe-image.js';
import type { Cluster } from './cluster.js';
import { attachedAt, createProbe, HTTP, networkId } from './probe.js';

/**
 * Runs inside a container, and reports changes and failures.
 *
 * Lookups run one after the other. An answer counts for the time of its request. So an address that is missing in the
 * answer was removed by then at the latest. A connection counts for the time when it started. For all connections
 * before `decided`, the outcome is known.
 *
 * A client that is sent to an address without an answer retries after a second (RFC 6298). So a connection counts as
 * slow if it took that long and the kernel has resent a first packet. A connection that only waited for a processor
 * does not count. The timeout is five seconds, counted in turns of this program.
 */
const WATCH = `
const dns = require('dns').promises, fs = require('fs'), net = require('net');
const tell = (what, value, at = Date.now()) => console.log(JSON.stringify({ at, told: Date.now(), what, value }));
let last = '';
const names = async () => {
  const asked = Date.now();
  const found = await dns.resolve4('tasks.web').then((all) => all.sort().join(' '), (error) => error.code);
  if (found !== last) tell('names', (last = found), asked);
  setTimeout(names, 20);
};
const sentAgain = () => {
  const [head, values] = fs.readFileSync('/proc/net/netstat', 'utf8').split('\\n').map((line) => line.split(' '));
  return Number(values[head.indexOf('TCPSynRetrans')]);
};
const open = new Set();
let again = sentAgain();
const connection = () => {
  const begun = { at: Date.now(), again, turns: 0 };
  open.add(begun);
  const socket = net.connect({ host: process.argv[1], port: ${HTTP} });
  begun.end = (failure) => {
    if (!open.delete(begun)) return;
    if (failure) tell('failure', failure, begun.at);
    socket.destroy();
  };
  socket.once('connect', () => begun.end(Date.now() - begun.at > 900 && sentAgain() > begun.again ? 'slow' : ''));
  socket.once('error', (error) => begun.end(error.code));
  for (const each of open) if (++each.turns > 250) each.end('timeout');
};
names(); setInterval(connection, 20);
setInterval(() => { again = sentAgain(); const [first] = open; tell('decided', '', first ? first.at : Date.now()); }, 100);
`;

export interface Line {
  at: number;
  /** The time of the report. */
  told: number;
  what: 'names' | 'failure' | 'decided';
  value: string;
}

export class Watcher {
  readonly host: string;
  readonly lines: Line[] = [];
  /** The outcome of all connections before this time is known. */
  decided = 0;
  readonly #child: ChildProcess;
  readonly #onLine = new Set<() => void>();

  constructor(cluster: Cluster, host: string, vip: string) {
    this.host = host;
    this.#child = cluster.lab.start(host, ['docker', 'exec', '-i', 'watcher', 'node', '-e', WATCH, vip]);
    createInterface({ input: must(this.#child.stdout, 'its output') }).on('line', (line) => {
      const told = JSON.parse(line) as Line;
      if (told.what === 'decided') this.decided = told.at;
      else this.lines.push(told);
      for (const look of this.#onLine) look();
    });
  }
  /** The last answer. */
  get names(): string {
    return this.lines.findLast(({ what }) => what === 'names')?.value ?? '';
  }
  knows(address: string): boolean {
    return this.names.split(' ').includes(address);
  }
  failures(since: number): Line[] {
    return this.lines.filter(({ at, what }) => what === 'failure' && at >= since);
  }
  until(what: string, condition: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const wait = new Wait(`the client on ${this.host}: ${what}`, (error) => {
        this.#onLine.delete(look);
        reject(new Error(`${error.message}\nits names: ${this.names}`));
      });
      const look = (): void => {
        wait.hear(this.names);
        if (!condition()) return;
        wait.end();
        this.#onLine.delete(look);
        resolve();
      };
      this.#onLine.add(look);
      look();
    });
  }
  /** Waits until the outcome of all connections in the first second after `moment` is known. */
  untilDecided(moment: number): Promise<void> {
    return this.until('its connections have had their fate', () => this.decided > moment + 1_000);
  }
  end(): void {
    this.#child.kill();
  }
}

/** A service `web` with four tasks in a network `net`, and a client on each host. All hosts are nodes. */
export class WatchedService {
  readonly watchers: readonly Watcher[];
  readonly #cluster: Cluster;
  #networkId: string | undefined;

  private constructor(cluster: Cluster, watchers: readonly Watcher[]) {
    this.#cluster = cluster;
    this.watchers = watchers;
  }

  static async create(cluster: Cluster): Promise<WatchedService> {
    await loadProbeImage(cluster.lab);
    await cluster.swarm('network', 'create', '--attachable', 'net');
    await createProbe(cluster, 'web', ['--replicas', '4', '--network', 'net', '--restart-delay', '100ms']);
    const hosts = cluster.lab.hosts.map(({ name }) => name);
    // The clients are run by hand, because containers of services are removed when their node is considered down.
    const run = [...'docker run -d --name watcher --network net probe'.split(' '), 'sleep', '100000'];
    await Promise.all(hosts.map((host) => cluster.lab.must(host, run)));
    const vip = must(cluster.service('web').endpoint?.virtual_ips[0], 'a virtual address').addr.replace(/\/.*/, '');
    const service = new WatchedService(
      cluster,
      hosts.map((host) => new Watcher(cluster, host, vip)),
    );
    await service.settled();
    // Other nodes need some time to learn about a container that was run by hand.
    await Promise.all(
      service.watchers.map((each) =>
        each.until('its connections succeed', () => each.decided > (each.failures(0).at(-1)?.at ?? 0) + 1_000),
      ),
    );
    return service;
  }

  /** Returns the addresses of the running tasks, in the format of the clients. */
  async truth(): Promise<string> {
    const id = (this.#networkId ??= await networkId(this.#cluster, 'net'));
    const running = this.#cluster.running('web');
    return running
      .map((task) => attachedAt(task, id))
      .sort()
      .join(' ');
  }
  /**
   * Waits until the clients know exactly the running tasks. On a busy machine, these may change meanwhile because a
   * task fails.
   */
  async settled(who = this.watchers): Promise<void> {
    const hide = show(() => who.map(({ host, names }) => `names on ${host}: ${names}`).join('\n'));
    try {
      await until('clients know the tasks that run', async () => {
        const names = await this.truth();
        return who.every((each) => each.names === names);
      });
    } finally {
      hide();
    }
  }
  async forgotten(address: string, who = this.watchers): Promise<void> {
    await Promise.all(who.map((each) => each.until(`${address} is no name any more`, () => !each.knows(address))));
  }
  /** Waits until the networks of these nodes match the managers' state. */
  async inForce(who = this.watchers): Promise<void> {
    await until('what is stored is in force', async () => {
      const { stdout } = await this.#cluster.trySwarm('network', 'verify');
      return who.every(({ host }) => stdout.includes(`${host}: ok,`));
    });
  }
  replaced(victim: Task): Promise<void> {
    return this.#cluster.until('it is replaced', () => {
      const running = this.#cluster.running('web');
      return running.length === 4 && !running.some(({ id }) => id === victim.id);
    });
  }
  end(): void {
    for (const watcher of this.watchers) watcher.end();
  }
}

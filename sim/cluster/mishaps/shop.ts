/** A healthy stack on three simulated hosts, a minute after its second release. */
import assert from 'node:assert/strict';
import type { ImageBehaviour } from '../../../agent/testing/fake-engine-containers.js';
import type { Result } from '../../../cli/testing/fake-swarm.js';
import { must } from '../../../lib/assert.js';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import { Dice } from '../../dice.js';
import { ClusterClock } from '../clock.js';
import { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import { NodeCalls } from '../host/node-calls.js';
import type { Surroundings } from '../surroundings.js';
import { ask } from '../users/ask.js';
import { openTerminal, type Terminal } from './terminal.js';

export const VOLUME = 'shop_data';
/** What the database has written before its backup. */
const ORDERS = 0b111n;
const REPLICAS = { db: 1, web: 2, mail: 1, search: 1 };
export type Name = keyof typeof REPLICAS;

const IMAGES: Record<string, ImageBehaviour> = {
  'app:1': {},
  'app:2': {},
  'app:3': {},
  'app:crashes': { exitsAfter: { ms: 700, code: 1 } },
};

/** Keys that replace those of a service in the stack file. */
export type Edits = Partial<Record<Name, object>>;
export const placed = (constraint: string): object => ({ deploy: { placement: { constraints: [constraint] } } });

/** To simulate the kernel's tables is costly, and no mishap needs them. */
const OFFLINE = { network_mode: 'none' };

/** h1 manages, h2 has the database, and h3 has two services that can run only there. */
const stackFile = (image: string, edits: Edits): string =>
  JSON.stringify({
    services: {
      db: { image, ...OFFLINE, volumes: ['data:/data'], deploy: { 'x-converts-data': false }, ...edits.db },
      web: { image, ...OFFLINE, deploy: { replicas: REPLICAS.web }, ...edits.web },
      mail: { image, ...OFFLINE, ...placed('node.hostname==h3'), ...edits.mail },
      search: { image, ...OFFLINE, ...placed('node.labels.disk==ssd'), ...edits.search },
    },
    volumes: { data: { 'x-backup': { to: 'vault', method: 'stop' } } },
  });

const ignore = (): void => undefined;

export class Shop {
  readonly cluster: Cluster;
  readonly #clock = new ClusterClock();
  readonly #around: Surroundings;
  #terminal: Terminal | undefined;
  #fatal: Error | undefined;

  constructor() {
    const onFatal = (where: string, cause: unknown): void => void (this.#fatal ??= new Error(where, { cause }));
    const around = { clock: this.#clock, dice: new Dice(1), trace: ignore, showsLogs: false, onFatal };
    const hooks = { onStart: ignore, onCommit: ignore, onAssignments: ignore };
    this.#around = around;
    this.cluster = new Cluster(
      around,
      { ...hooks, nodeCalls: (host, caller) => calls.from(host, caller) },
      { managers: 1, hosts: 3 },
    );
    const calls: NodeCalls = new NodeCalls(this.cluster, around, { noteRestored: ignore, noteRemoved: ignore });
    for (const { engine } of this.cluster.hosts)
      for (const [image, behaviour] of Object.entries(IMAGES)) engine.images.set(image, behaviour);
  }

  /** `edits`: of the second release. */
  async open(edits: Edits = {}): Promise<void> {
    this.cluster.found();
    await this.pass(1_500);
    const manager = must(this.cluster.managers[0], 'the manager');
    this.#terminal = await openTerminal(manager, (ms) => this.pass(ms));
    const { spec } = makeBackupTarget({ spec: { name: 'vault', address: '/vault', credentials: { password: 'p' } } });
    ask(this.#around, 'create vault', (call) =>
      manager.api.createBackupTarget({ spec, node: '', recovery_key: '' }, call),
    );
    await this.pass(1_500);
    await this.swarm('swarm manager recovery-key');
    await this.swarm('swarm update --task-history-limit 5');
    await this.swarm('swarm node update --label-add disk=ssd h3');
    succeeded(await this.deploy('app:1', { db: placed('node.hostname==h2') }));
    Object.assign(this.host('h2').disk.mount(VOLUME), { writes: ORDERS, modified: this.#clock.now() });
    await this.swarm(`swarm volume backup ${VOLUME}`);
    succeeded(await this.deploy('app:2', edits));
    await this.pass(60_000);
  }
  async close(): Promise<void> {
    await this.#terminal?.close();
  }

  /** Runs a command that may fail. */
  attempt(line: string, files?: Record<string, string>): Promise<Result> {
    return must(this.#terminal, 'an open shop').run(line, files);
  }
  async swarm(line: string): Promise<void> {
    succeeded(await this.attempt(line), line);
  }
  deploy(image: string, edits: Edits = {}, flags = ''): Promise<Result> {
    const line = `swarm stack deploy -c shop.yml --resolve-image never --accept upgrade-without-backup ${flags} shop`;
    return this.attempt(line, { 'shop.yml': stackFile(image, edits) });
  }
  async pass(ms: Millis): Promise<void> {
    await this.#clock.advance(ms, () => !this.#fatal);
    if (this.#fatal) throw this.#fatal;
  }
  everySecond(act: () => void): void {
    this.#clock.after(1_000, () => {
      act();
      this.everySecond(act);
    });
  }

  host(name: string): Host {
    const host = this.cluster.hosts.find(({ hostname }) => hostname === name);
    return must(host, `host ${name}`);
  }
  cutOff(name: string): Cancel {
    const all = this.cluster.hosts.map(({ ip }) => ip);
    return this.cluster.network.cut(this.host(name).ip, all);
  }
  lose(name: string): void {
    this.cutOff(name);
    this.host(name).powerOff();
  }
  /** Asks the engines for the running containers of a service. */
  running(name: Name): { host: Host; id: string; image: string }[] {
    return this.cluster.hosts.flatMap((host) =>
      host.engine.containers
        .filter(({ state, config }) => state === 'running' && config.name.startsWith(`shop_${name}.`))
        .map(({ id, config }) => ({ host, id, image: config.Image })),
    );
  }

  /** Judges by the engines and the disks: all runs in this version, and the database has its orders. */
  assertWhole(image: string): void {
    for (const name of Object.keys(REPLICAS) as Name[]) {
      const images = this.running(name).map((container) => container.image);
      assert.deepEqual(images, Array(REPLICAS[name]).fill(image), `the containers of ${name}: ${images.join()}`);
    }
    assert.equal(this.running('db')[0]?.host.disk.volumes.get(VOLUME)?.writes, ORDERS, 'the orders are lost');
  }
}

export const succeeded = ({ code, out, err }: Result, line = ''): void =>
  assert.equal(code, 0, `${line}\n${out}${err}`);

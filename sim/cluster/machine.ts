/** A host that runs tasks: a real agent with an engine in memory. */
import { Agent } from '../../agent/agent.js';
import type { Database, Databases, Operation } from '../../agent/database.js';
import type { TaskFiles } from '../../agent/dependencies/folder.js';
import { FakeEngine, type ImageBehaviour } from '../../agent/testing/fake-engine.js';
import { FakeHost } from '../../agent/testing/network.js';
import type { Transport } from '../../agent/transport.js';
import { SeededRandom } from '../../lib/random.js';
import { FakeProbes } from '../../agent/testing/probes.js';
import type { Surroundings } from './surroundings.js';

export interface MachineOptions {
  id: string;
  addr: string;
  images: Record<string, ImageBehaviour>;
  managers: readonly string[];
  transport: Transport;
}

export class Machine {
  readonly id: string;
  readonly engine: FakeEngine;
  readonly #options: MachineOptions;
  readonly #around: Surroundings;
  readonly #databases = inMemory();
  #agent: Agent | undefined;
  /** Runs the starts and stops of the agent one after the other. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: MachineOptions, around: Surroundings) {
    this.id = options.id;
    this.#options = options;
    this.#around = around;
    this.engine = new FakeEngine({ clock: around.clock, images: options.images });
    this.engine.facts.hostname = options.id;
    Object.assign(this.engine.latency, { create: 20, start: 50, stop: 10 });
  }
  get isUp(): boolean {
    return this.#agent !== undefined;
  }

  /** Returns at once, since the start takes virtual time. */
  start(): void {
    this.#next(() => this.#open());
  }
  /** Stops the agent. Its containers continue to run. */
  stop(): void {
    this.#next(async () => {
      const agent = this.#agent;
      this.#agent = undefined;
      await agent?.stop();
    });
  }
  /** Turns the whole host off, and on again after `ms`. */
  powerOff(ms: number): void {
    this.engine.disconnect();
    this.stop();
    this.#around.clock.after(ms, () => {
      this.engine.restarted();
      this.start();
    });
  }

  #next(work: () => Promise<void>): void {
    this.#turn = this.#turn.then(work).catch((error: unknown) => this.#around.onFatal(this.id, error));
  }
  async #open(): Promise<void> {
    if (this.#agent) return;
    const { clock, dice, log } = this.#around;
    const { id, addr, managers, transport } = this.#options;
    const agent = new Agent({
      probes: new FakeProbes().probes,
      nodeId: id,
      transport,
      managers: () => managers,
      engine: this.engine,
      stateDir: id,
      databases: this.#databases,
      tasksDir: id,
      taskFiles: NO_FILES,
      allowed: [],
      commands: new FakeHost(this.engine),
      ownPort: () => undefined,
      dataPath: () => Promise.resolve({ announced: addr, local: addr }),
      clock,
      random: new SeededRandom(dice.int(2 ** 31)),
      log,
    });
    await agent.start();
    this.#agent = agent;
  }
}

const NO_FILES: TaskFiles = {
  sweep: () => Promise.resolve(),
  has: () => Promise.resolve(false),
  write: () => Promise.resolve([]),
  release: () => Promise.resolve(),
  remove: () => Promise.resolve(),
};

/** Creates databases in memory. Like a disk, they keep their records when the agent stops. */
function inMemory(): Databases {
  const disks = new Map<string, Map<string, Uint8Array>>();
  return (path) => {
    const records = disks.get(path) ?? new Map<string, Uint8Array>();
    disks.set(path, records);
    const done = (_change?: void): Promise<void> => Promise.resolve();
    const write = (operation: Operation): void => {
      if (operation.type === 'put') records.set(operation.key, operation.value);
      else records.delete(operation.key);
    };
    const database: Database = {
      open: done,
      close: done,
      get: (key) => Promise.resolve(records.get(key)),
      put: (key, value) => done(void records.set(key, value)),
      batch: (operations) => done(void operations.forEach(write)),
      clear: () => done(void records.clear()),
      async *iterator({ gt, lt } = { gt: '', lt: '\uffff' }) {
        await Promise.resolve();
        yield* [...records].filter(([key]) => key > gt && key < lt).sort(([a], [b]) => (a < b ? -1 : 1));
      },
    };
    return database;
  };
}

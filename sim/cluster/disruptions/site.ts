/** The hosts of the world, with the programs and the clients on them. */
import { sleep, type Millis } from '../../../lib/clock.js';
import { Cluster } from '../cluster.js';
import { Faults } from '../faults.js';
import { Folders } from '../host/folders.js';
import { NodeCalls } from '../host/node-calls.js';
import type { Run } from '../run.js';
import type { Surroundings } from '../surroundings.js';
import { SimulatedClients } from './clients.js';
import { ActionForecast } from './forecast.js';
import { SimulatedPrograms } from './programs.js';
import { drawSetup, HOST_FILE, listVolumeNames, type StackSetup } from './stack.js';

const POLL: Millis = 500;
/** Longer than a new task is watched before the next one is replaced. */
const QUIET: Millis = 7_000;
const ignore = (): void => undefined;

export class DisruptionSite {
  readonly around: Surroundings;
  readonly setup: StackSetup;
  readonly cluster: Cluster;
  readonly calls: NodeCalls;
  readonly faults: Faults;
  readonly programs: SimulatedPrograms;
  readonly clients: SimulatedClients;
  readonly forecast = new ActionForecast();

  constructor(run: Run) {
    const around = (this.around = run.around);
    this.setup = drawSetup(around.dice);
    this.programs = new SimulatedPrograms(around.clock, this.setup.services);
    const check = (): void => run.judge(() => this.clients.check());
    this.cluster = new Cluster(
      around,
      {
        nodeCalls: (host, caller) => this.calls.from(host, caller),
        onStart: (machine) => {
          for (const host of this.cluster.hosts) if (host === machine) this.programs.noteStart(host);
          this.#write();
          check();
        },
        onCommit: () => run.judge(() => run.countCommit(this.cluster)),
        onAssignments: check,
      },
      this.setup,
    );
    this.calls = new NodeCalls(this.cluster, around, { noteRestored: ignore, noteRemoved: ignore });
    this.faults = new Faults(this.cluster, around);
    this.clients = new SimulatedClients(this.cluster.hosts, this.setup.services, this.programs, this.forecast);
    for (const host of this.cluster.hosts) {
      host.bootId = 'first';
      host.disk.folders = new Folders();
      host.disk.folders.create(HOST_FILE).writes = 1n;
      this.programs.install(host, check);
    }
  }

  get volumes(): string[] {
    return this.setup.services.flatMap(listVolumeNames);
  }
  /** Whether each service has all its replicas, and no more. */
  get isComplete(): boolean {
    const { serving } = this.programs;
    return this.setup.services.every(
      (each) => serving.filter(({ service }) => service === each).length === each.replicas,
    );
  }

  wait(ms: Millis): Promise<void> {
    return sleep(this.around.clock, ms);
  }
  /** Returns whether it has come true in that time. */
  async waitUntil(timeout: Millis, isMet: () => boolean): Promise<boolean> {
    for (let waited = 0; waited < timeout && !isMet(); waited += POLL) await this.wait(POLL);
    return isMet();
  }
  /** Waits for the work that the managers do after a command has ended. */
  async waitUntilQuiet(): Promise<void> {
    await this.wait(2_000);
    await this.waitUntil(120_000, () => this.around.clock.monotonic() - this.programs.changedAt >= QUIET);
  }

  /** An empty volume would not count as data. */
  #write(): void {
    const modified = this.around.clock.now();
    for (const { engine, disk } of this.cluster.hosts)
      for (const name of this.volumes.filter((each) => engine.runsOn(each)))
        Object.assign(disk.mount(name), { writes: 1n, modified });
  }
}

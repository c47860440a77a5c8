/** The hosts of the world, with the checks that watch their engines. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { must } from '../../../lib/assert.js';
import { sleep, type Cancel, type Millis } from '../../../lib/clock.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { Cluster } from '../cluster.js';
import { Faults } from '../faults.js';
import { Folders } from '../host/folders.js';
import { NodeCalls } from '../host/node-calls.js';
import type { Container } from '../postgres/programs.js';
import type { Run } from '../run.js';
import type { Surroundings } from '../surroundings.js';
import { HostAdmin } from '../users/host-admin.js';
import { Exclusion } from './exclusion.js';
import { Ledger } from './ledger.js';
import { APP_IMAGE, drawSetup, FOLDER, LINK, PROJECT, type Setup } from './project.js';
import { describeServer, findServers, getServiceName, type RunningServer } from './servers.js';

const ignore = (): void => undefined;

export class Site {
  readonly around: Surroundings;
  readonly setup: Setup;
  readonly cluster: Cluster;
  readonly calls: NodeCalls;
  readonly faults: Faults;
  readonly hostAdmin: HostAdmin;
  readonly ledger: Ledger;
  readonly exclusion = new Exclusion();
  readonly #started = new WeakSet<Container>();

  constructor(run: Run) {
    const around = (this.around = run.around);
    this.setup = drawSetup(around.dice);
    this.ledger = new Ledger(around);
    this.cluster = new Cluster(
      around,
      {
        nodeCalls: (host, caller) => this.calls.from(host, caller),
        onStart: () => run.judge(() => this.#checkStarts()),
        onCommit: () => run.judge(() => run.countCommit(this.cluster)),
        onAssignments: ignore,
      },
      this.setup,
    );
    this.calls = new NodeCalls(this.cluster, around, {
      noteRestored: ({ disk }, name) => this.ledger.noteRestored(disk.mount(name)),
      noteRemoved: ignore,
    });
    this.faults = new Faults(this.cluster, around);
    this.hostAdmin = new HostAdmin(this.cluster, around, ignore);
    for (const { disk, engine } of this.cluster.hosts) {
      disk.folders = new Folders();
      for (const image of [APP_IMAGE, ...this.setup.server.images]) engine.images.set(image, {});
    }
    this.#projectFolders.create(`${PROJECT}/${FOLDER}`);
    this.#projectFolders.link(`${PROJECT}/${FOLDER}`, `${PROJECT}/${LINK}`);
  }

  get servers(): RunningServer[] {
    return this.cluster.hosts.flatMap((host) => findServers(host, this.setup.server));
  }
  countRunning(service: string): number {
    return this.cluster.hosts
      .flatMap(({ engine }) => engine.containers)
      .filter((container) => container.state === 'running' && getServiceName(container) === service).length;
  }

  /** A deploy asks the real file system whether its own machine has a folder. Until cancelled, the first host answers. */
  mountProject(): Cancel {
    const { existsSync, statSync } = fs;
    const isSimulated = (path: fs.PathLike): boolean =>
      isWithin(String(path), PROJECT) && this.#projectFolders.exists(String(path));
    const install = (functions: object): void => {
      Object.assign(fs, functions);
      syncBuiltinESMExports();
    };
    install({
      existsSync: (path: fs.PathLike) => isSimulated(path) || existsSync(path),
      statSync: (path: fs.PathLike, options?: fs.StatSyncOptions) => statSync(isSimulated(path) ? '/' : path, options),
    });
    return () => install({ existsSync, statSync });
  }

  /** Waits for one of the times. */
  wait(...times: Millis[]): Promise<void> {
    return sleep(this.around.clock, this.around.dice.pick(times));
  }
  /** Returns whether it has come true in that time. */
  async waitUntil(timeout: Millis, isMet: () => boolean): Promise<boolean> {
    for (let waited = 0; waited < timeout && !isMet(); waited += 500) await sleep(this.around.clock, 500);
    return isMet();
  }

  get #projectFolders(): Folders {
    return must(this.cluster.hosts[0]?.disk.folders, 'the folders of the first host');
  }
  #checkStarts(): void {
    const { servers } = this;
    for (const server of servers.filter(({ container }) => !this.#started.has(container))) {
      this.#started.add(server.container);
      this.around.trace(`start: ${describeServer(server)}`);
      this.exclusion.checkStart(server, servers);
      this.ledger.checkStart(server);
    }
  }
}

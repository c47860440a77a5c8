/** The simulated back end of the history test: real managers, agents and commands, in virtual time. */
import type { App as CommandApp } from '../../../cli/app.js';
import { restoreLostManagerData } from '../../../cli/commands/swarm/lost-manager.js';
import { renderList } from '../../../cli/render/list.js';
import { toRawOutput } from '../../../cli/render/escape.js';
import { buildNodeColumns } from '../../../cli/render/node.js';
import { renderStatus } from '../../../cli/render/status.js';
import { BACKUP_TARGET, PROJECT_ROOT, SHARED_ROOT } from '../../../history/backend.js';
import type * as History from '../../../history/backend.js';
import { must } from '../../../lib/assert.js';
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { toTemplateValue } from '../../../proto/api-json.js';
import { Cluster } from '../cluster.js';
import { deriveKeysAtOnce } from '../data/real-time.js';
import { Terminal } from '../data/terminal.js';
import { Folders } from '../host/folders.js';
import type { Host } from '../host/host.js';
import { NodeCalls } from '../host/node-calls.js';
import type { Process } from '../host/process.js';
import { Run } from '../run.js';
import { App } from './app.js';
import { Containers, IMAGES } from './containers.js';
import { HostFaults } from './faults.js';
import { DiskFiller } from './full-disk.js';
import { Membership } from './membership.js';
import { mountProjectFolder } from './project-folder.js';
import { rebootHost } from './reboot.js';
import { SimulatedRegistry } from './registry.js';
import { SimulatedRepository } from './repository.js';
import { Routing } from './routing.js';

const TICK: Millis = 500;
/** For all managers to have joined. */
const FOUNDING_TIME: Millis = 3_000;
const BOOT_TIME: Millis = 3_000;
/** That of PostgreSQL, which the projects keep on real engines too. */
const DEFAULT_MAX_CONNECTIONS = 100;
const ignore = (): void => undefined;

type StandIn = (app: CommandApp, host: Host, args: readonly string[]) => Promise<unknown> | void;

class SimulatedBackend implements History.Backend {
  readonly images = IMAGES;
  readonly hasNfs = true;
  readonly hasSubpaths = true;
  readonly canReboot = true;
  readonly clock: Clock;
  readonly cluster: Cluster;
  readonly calls: NodeCalls;
  readonly failedWrites: History.FailedWrite[];
  readonly registry = new SimulatedRegistry(() => this.cluster.hosts);
  readonly repository: SimulatedRepository;
  readonly #containers: Containers;
  readonly #routing: Routing;
  readonly #app: App;
  readonly #faults: HostFaults;
  readonly #membership: Membership;
  readonly #terminal: Terminal;
  /** As the user has saved it. */
  #recoveryKey = '';

  constructor(run: Run, { hosts, managers }: History.Topology) {
    const { around } = run;
    const observer = {
      nodeCalls: (...caller: Parameters<NodeCalls['from']>) => this.calls.from(...caller),
      getInternet: ({ hostname }: { hostname: string }, caller: Process) => ({
        registry: this.registry,
        followRunner: this.repository.createRunner(this.getHost(hostname), caller),
      }),
      onStart: ({ hostname }: { hostname: string }) =>
        run.judge(() => {
          this.#containers.noteStarts(this.getHost(hostname));
          this.calls.servers.step();
        }),
      onCommit: () => run.judge(() => run.countCommit(this.cluster)),
      onAssignments: ignore,
    };
    this.clock = around.clock;
    this.cluster = new Cluster(around, observer, { managers, hosts: hosts.length });
    this.calls = new NodeCalls(this.cluster, around, { noteRestored: ignore, noteRemoved: ignore });
    this.calls.servers.maxConnections = DEFAULT_MAX_CONNECTIONS;
    this.calls.freezer.mayBeSlow = false; // or a harmless backup would fail without a fault
    this.#containers = new Containers(
      around,
      this.registry,
      (client, name) => this.#routing.resolve(client, name) !== undefined,
    );
    this.calls.saveMemory = (host, containerId) => this.#containers.saveMemory(host, containerId);
    this.#routing = new Routing(this.cluster, this.#containers, around);
    this.#app = new App(this.#routing, this.calls, around);
    const filler = new DiskFiller(this.calls.holders, around.clock);
    this.failedWrites = filler.failedWrites;
    this.#faults = new HostFaults(this.cluster, this.#containers, filler);
    this.#membership = new Membership(this.cluster, around);
    this.#terminal = new Terminal(this.cluster, { ...around, trace: ignore });
    this.repository = new SimulatedRepository(this.clock, this.#terminal);
    const shared = { path: SHARED_ROOT, folders: new Folders() };
    for (const host of this.cluster.hosts) {
      host.bootId = 'first';
      host.disk.folders = new Folders(shared);
      host.disk.folders.create(PROJECT_ROOT);
      this.#containers.install(host);
    }
  }

  getHost(name: string): Host {
    return must(
      this.cluster.hosts.find(({ hostname }) => hostname === name),
      `the host ${name}`,
    );
  }
  getFolders(host: string): Folders {
    return must(this.getHost(host).disk.folders, 'the folders of a host');
  }
  /** Call it between two ticks of virtual time. */
  async tick(): Promise<void> {
    await this.#membership.runDeferred();
    this.#routing.refresh();
    this.calls.servers.step();
  }

  getAddress(host: string): string {
    return this.getHost(host).ip;
  }
  createFolder(host: string, path: string): Promise<void> {
    return Promise.resolve(void this.getFolders(host).create(path));
  }
  createLink(host: string, target: string, path: string): Promise<void> {
    return Promise.resolve(this.getFolders(host).link(target, path));
  }
  async addBackupTarget(): Promise<void> {
    const spec = { name: BACKUP_TARGET, address: '/vault', credentials: { password: 'secret' } };
    const { answer, output } = await this.#terminal.standIn('backup-target create', ({ cluster }) =>
      cluster.createBackupTarget({ spec, recovery_key: 'the recovery key of a simulation' }),
    );
    if (answer !== 'done') throw new Error(output);
  }

  async run({ host: name, args, files, answer, onOutput, timeout }: History.Invocation): Promise<History.Outcome> {
    const [host, line] = [this.getHost(name), args.join(' ')];
    const input = {
      host,
      files,
      onOutput,
      cwd: PROJECT_ROOT,
      patience: timeout,
      waitsForBackups: true,
      agrees: () => answer === 'y',
    };
    const [, standIn] = Object.entries(this.#standIns).find(([words]) => `${line} `.startsWith(`${words} `)) ?? [];
    // A command takes a moment to start.
    await sleep(this.clock, 100);
    const result = await (standIn
      ? this.#terminal.standIn(line, async (app) => standIn(app, host, args), input)
      : this.#terminal.run(line, input));
    // The terminal leaves this last step of the real program to its caller.
    if (/^stack follow .*--format json/.test(line)) onOutput(result.json);
    return ({ done: 'ok', refused: 'failed', unknown: 'unknown' } as const)[result.answer];
  }

  async send(name: string, site: History.SiteAddress, request: History.SiteRequest): Promise<History.SiteResponse> {
    const host = this.getHost(name);
    const task = await this.#routing.route(host, site);
    const response: History.SiteResponse =
      typeof task === 'number'
        ? { outcome: 'failed', status: task, error: task === 0 ? 'no connection' : 'an error of the proxy' }
        : await this.#app.handle(task, request);
    if ('hostname' in site && response.status !== 0)
      host.daemon?.proxy?.count(site.hostname, response.status, typeof task !== 'number');
    return response;
  }

  inject(fault: History.Fault): Promise<() => Promise<void>> {
    const end = this.#faults.inject(this.getHost(fault.host), fault);
    return Promise.resolve(() => Promise.resolve(end()));
  }
  listRuns(): Promise<History.ContainerRun[]> {
    return Promise.resolve(this.#containers.runs);
  }

  /** These commands need the local daemon, or SSH. */
  readonly #standIns: Readonly<Record<string, StandIn>> = {
    status: async ({ cluster, io }, _host, args) => {
      const health = await cluster.getHealth({});
      io.out(args.includes('json') ? `${JSON.stringify(toTemplateValue(health))}\n` : renderStatus(health, false));
    },
    'node ls': async ({ cluster, io }, { id }, args) => {
      const { nodes } = await cluster.listNodes({});
      io.out(toRawOutput(renderList(nodes, buildNodeColumns(id), { format: args.at(-1) ?? '', quiet: false })));
    },
    'node reboot': (app, _host, args) => {
      const host = this.#requireResponsive(this.getHost(args.at(-1) ?? ''));
      const fault = { type: 'power-loss', host: host.hostname, choice: 0 } as const;
      return rebootHost(app, host, () => {
        this.#containers.shutDown(host);
        this.clock.after(BOOT_TIME, this.#faults.inject(host, fault));
      });
    },
    // All simulated hosts run this release, so an upgrade only restarts the daemon.
    upgrade: (_app, host) => {
      this.#requireResponsive(host).stop();
      host.start();
      return sleep(this.clock, BOOT_TIME);
    },
    update: ({ cluster }) => cluster.getCluster({}),
    'join-token': ({ cluster, io }) => cluster.getCluster({}).then(() => io.out('token\n')),
    init: (_app, host) => this.#membership.init(this.#requireResponsive(host)),
    join: (_app, host) => this.#membership.join(this.#requireResponsive(host)),
    leave: async (_app, host, args) => {
      await this.#membership.leave(this.#requireResponsive(host), args.includes('--force'));
      this.#containers.install(host);
    },
    'manager backup': (_app, host, args) => this.#membership.backUp(this.#requireResponsive(host), args.at(-1) ?? ''),
    'manager recovery-key': async ({ cluster }) => {
      this.#recoveryKey = (await cluster.issueRecoveryKey({ rotate: false })).recovery_key;
    },
    'manager restore': async (app, host, args) => {
      this.#requireResponsive(host);
      if (args.length > 2) return this.#membership.restore(host, args.at(-1) ?? '');
      const lostId = await this.#membership.replaceManager(host, this.calls.workerCopies.read(host), this.#recoveryKey);
      app.exitCode = await restoreLostManagerData(app, lostId);
    },
  };

  #requireResponsive(host: Host): Host {
    if (!this.#faults.isResponsive(host)) throw swarmError('USAGE', { why: `${host.hostname} does not answer` });
    return host;
  }
}

/**
 * One at a time in a thread. Rejects with a `Violation` if a daemon throws or logs an error that it has not foreseen.
 * `trace` gets the logs of the daemons.
 */
export const createSimulatedBackend =
  (trace?: (line: string) => void): History.WithBackend =>
  async (topology, seed, play) => {
    const run = new Run(seed, trace);
    const backend = new SimulatedBackend(run, topology);
    const onUncaught = (error: unknown): void => run.around.onFatal('uncaught', error);
    const cleanups = [deriveKeysAtOnce(), mountProjectFolder(backend.getFolders('h1')), () => backend.calls.release()];
    const state = { isOver: false };
    process.on('uncaughtException', onUncaught);
    try {
      backend.cluster.found();
      const playing = sleep(backend.clock, FOUNDING_TIME).then(() => play(backend));
      playing.catch(onUncaught).finally(() => (state.isOver = true));
      do {
        await run.advance(TICK);
        await backend.tick();
      } while (!state.isOver);
      return await playing;
    } finally {
      process.off('uncaughtException', onUncaught);
      for (const cleanUp of cleanups) cleanUp();
    }
  };

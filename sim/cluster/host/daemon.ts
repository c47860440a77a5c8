/** One start of `swarmd`: the real agent, the real manager, and the real steps between the two roles. */
import { Agent } from '../../../agent/agent.js';
import { formatRfc3339, sleep, type Cancel, type Millis, type Clock } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import type { Log } from '../../../lib/log.js';
import { SeededRandom, type Random } from '../../../lib/random.js';
import { Manager } from '../../../manager/manager.js';
import type { ManagerStart } from '../../../manager/options.js';
import type { StoreChange } from '../../../manager/store/types.js';
import type { NetworkRecords } from '../../../model/network/facts.js';
import { RoleReconciler, type RoleActions } from '../../../node/membership/role-reconciler.js';
import { testCipher } from '../../../raft/testing/cipher.js';
import type { Party } from '../net/connection.js';
import { agentTransport, managerTransport } from '../net/transport.js';
import { createVolumeRetainer } from './anonymous-volumes.js';
import { CountingProxy } from './counting-proxy.js';
import { createDirectoryProbe } from './directories.js';
import type { Staged } from './disk.js';
import { createEngineClient } from './engine-client.js';
import { Inbox } from './inbox.js';
import { daemonLog } from './log.js';
import { PORT, type Machine } from './machine.js';
import { steadyMeter } from './meter.js';
import { Process } from './process.js';
import { RaftFolder, taskFiles } from './storage.js';
import { driverOptions, projectMounts, volumeWork } from './volume-work.js';

/** The simulated disks seal nothing. */
const KEYS = { cipher: testCipher(), lockWith: () => Promise.resolve(false) };

/** For how long a starved daemon has the processor at a time. */
const SLICE: readonly [Millis, Millis] = [1, 20];

export class Daemon {
  readonly inbox: Inbox;
  readonly proxy: CountingProxy | undefined;
  /** The agent's network records, as it has given them to its name server. */
  records: NetworkRecords | undefined;
  manager: Manager | undefined;
  /** The data of its staging volumes, by their names. The next daemon removes them. */
  readonly staged = new Map<string, Staged>();
  readonly holder = { evictedAt: '' };
  readonly #host: Machine;
  readonly #process: Process;
  readonly #party: Party;
  readonly #shared: { clock: Process['clock']; random: Random; log: Log };
  readonly #roles: RoleReconciler;
  readonly #agent: Agent;
  readonly #stopping = new AbortController();
  #successorAddr: string | undefined;
  #stalls = 0;
  #starvations = 0;

  constructor(host: Machine) {
    const { around, network, listeners } = host.world;
    const process = new Process(around.clock);
    const log = daemonLog(host.id, process, around);
    this.#host = host;
    this.#process = process;
    this.#party = { network, listeners, process, host: host.ip, identity: host.identity, log };
    this.#shared = { clock: process.clock, random: new SeededRandom(around.dice.int(2 ** 31)), log };
    this.inbox = new Inbox(around.clock, (assignments) => host.world.onAssignments(host, assignments));
    this.proxy = host.world.getInternet && new CountingProxy(process.clock, this.inbox);
    this.#roles = new RoleReconciler({ ...this.#shared, actions: this.#roleActs(), faults: undefined });
    this.#agent = this.#newAgent();
  }

  /** Its timers wait while it is stalled, and end with it. */
  get clock(): Clock {
    return this.#process.clock;
  }
  get isStalled(): boolean {
    return this.#stalls > 0;
  }
  get isStarved(): boolean {
    return this.#starvations > 0;
  }

  /** With a seed, it founds the cluster. */
  async start(seed?: readonly StoreChange[]): Promise<void> {
    if (seed) await this.#openManager({ kind: 'found', seed });
    await this.#agent.start();
    this.#roles.start();
  }
  /** Ends in good order, as for an upgrade. */
  async stop(): Promise<void> {
    await this.#process.receive(Promise.resolve());
    this.#stopping.abort();
    await this.#roles.stop();
    await this.#agent.stop('restart');
    await this.#closeManager();
    this.#process.end();
  }
  /** Tells the managers that the node leaves, and removes its containers. The caller then ends the daemon. */
  async leave(): Promise<void> {
    await this.#agent.leave();
  }
  /** Ends like `kill -9`. */
  kill(): void {
    this.#process.end();
    void this.#agent.stop(); // only takes its listeners out of the engine
  }

  reportEviction(): void {
    this.holder.evictedAt = formatRfc3339(this.clock.now());
    this.#agent.sendDescription();
  }

  /** As SIGSTOP. Call the result once, for SIGCONT. */
  stall(): Cancel {
    const resume = this.#process.suspend();
    this.#stalls++;
    return () => {
      this.#stalls--;
      resume();
    };
  }
  /** Gives it the processor only in short slices, which are up to `gap` apart. Call the result once to end that. */
  starve(gap: Millis): Cancel {
    // The slices of two would hardly ever meet, which is a stall.
    if (this.#starvations > 0) return () => undefined;
    const { clock, dice } = this.#host.world.around;
    let resume: Cancel;
    let cancelTimer: Cancel;
    const preempt = (): void => {
      resume = this.#process.suspend();
      cancelTimer = clock.after(dice.span(gap / 2, gap), () => {
        resume();
        cancelTimer = clock.after(dice.span(...SLICE), preempt);
      });
    };
    preempt();
    this.#starvations++;
    return () => {
      this.#starvations--;
      cancelTimer();
      resume();
    };
  }

  #newAgent(): Agent {
    const host = this.#host;
    const process = this.#process;
    const start = { name: generateId(this.#shared.random), isCopy: false };
    const storage = { disk: host.disk, engine: createEngineClient(host.engine, process) };
    const { proxy } = this;
    return new Agent({
      ...this.#shared,
      nodeId: host.id,
      bootId: host.bootId,
      transport: this.inbox.tap(agentTransport(this.#party, start)),
      managers: () => (this.manager ? [...new Set([...host.managers, host.addr])] : host.managers),
      engine: storage.engine,
      commands: process.reach(host.kernel),
      databases: (path) => process.reach(host.databases(path)),
      journalStorage: () => process.reach(host.journal),
      taskFiles: process.reach(taskFiles(host.filesOfTasks)),
      tunnels: () => ({
        open: () => undefined,
        close: () => undefined,
        volumeWork: process.reach(volumeWork(storage)),
        driverOptions: process.reach(driverOptions(storage)),
        projectMounts: process.reach(projectMounts(storage)),
        directoryProbe: process.reach(createDirectoryProbe(host, process.clock)),
        keptVolumes: host.world.getInternet && createVolumeRetainer(host, this.#shared),
        ...{ chownClone: undefined, freezes: undefined, holder: this.holder },
      }),
      probes: host.checks.probes,
      ...{ findShortcomings: undefined, disk: undefined, logHost: undefined },
      ...{ proxy: proxy && (() => proxy), sendProbe: undefined, sendSyn: undefined },
      meter: steadyMeter(host, process.clock),
      nameServer: {
        update: (records) => void (this.records = records),
        listen: () => Promise.resolve(''),
        close: () => Promise.resolve(),
      },
      stateDir: host.id,
      tasksDir: host.id,
      allowed: [],
      ownPort: () => this.manager && PORT,
      dataPath: () => Promise.resolve({ announced: host.ip, local: host.ip }),
      owner: {
        describe: () => ({ tlsInfo: {}, notice: '' }),
        onUpdate: ({ managers, role }) => {
          if (managers.length > 0) host.managers = managers;
          this.#roles.setDesiredRole(role);
        },
        onSessionEnded: () => undefined,
        onCopied: (reason) => this.#fail(reason),
      },
    });
  }

  #roleActs(): RoleActions {
    const host = this.#host;
    const { identity } = host;
    const { signal } = this.#stopping;
    const via = (): string[] => host.managers.filter((addr) => addr !== host.addr);
    return this.#process.reach({
      getState: () => ({
        certificateRole: identity.current.role,
        storedRole: host.recordedRole,
        hasLog: host.raftFolder !== undefined,
        isManagerRunning: this.manager !== undefined,
      }),
      renew: async () => {
        await sleep(this.#process.clock, 20, signal);
        const role = host.world.certify(host);
        identity.swap({ ...identity.current, role });
        return role;
      },
      storeRole: (role) => Promise.resolve(void (host.recordedRole = role)),
      open: () =>
        this.#openManager({ kind: 'resume', via }).catch((error: unknown) => {
          if (!(error instanceof SwarmError)) this.#fail(error);
          throw error;
        }),
      close: () => this.#closeManager(),
      wipe: () => Promise.resolve(void (host.raftFolder = undefined)),
    });
  }

  async #openManager(start: ManagerStart): Promise<void> {
    const host = this.#host;
    this.manager = await Manager.open({
      ...this.#shared,
      disk: (host.raftFolder ??= new RaftFolder()).openedBy(this.#process),
      transport: managerTransport(this.#party, host.addr),
      keys: KEYS,
      advertiseAddr: host.addr,
      start,
      signal: this.#stopping.signal,
      registry: { distribution: (image) => Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail: '' })) },
      ...host.world.getInternet?.(host, this.#process),
      callNode: host.world.nodeCalls(host, this.#process),
      onFatal: (error) => this.#fail(error),
      onRemoved: (succession) => {
        this.#successorAddr = succession?.addr;
        this.#roles.handleExpelled();
      },
      onRoots: () => undefined,
    });
    host.world.onManager(host, this.manager);
  }
  async #closeManager(): Promise<void> {
    const { manager } = this;
    this.manager = undefined;
    await manager?.close();
    if (this.#successorAddr) this.#host.managers = [this.#successorAddr];
    this.#successorAddr = undefined;
  }
  #fail(error: unknown): void {
    if (this.#process.isAlive) this.#host.world.around.onFatal(this.#host.id, error);
  }
}

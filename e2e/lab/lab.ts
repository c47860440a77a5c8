import type { ChildProcess, StdioOptions } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Accounting, type UsedByLab } from './accounting.js';
import { killAll, removeCgroups, stopAll, usedByLab } from './cgroups.js';
import { createDisk, hasDisk, mountSharedFolder, shutDownDisk, waitUntilDetached, type DiskOptions } from './disk.js';
import * as hosts from './host.js';
import { makeLocalImage } from './image.js';
import type { ProcessId } from './processes.js';
import { isAlive, thisProcess } from './processes.js';
import { labProblem } from './ready.js';
import type { Result, RunOptions } from './run.js';
import { must, run, start, until } from './run.js';
import { configureStore, foldersOf, usualSoftware, type Software } from './software.js';
import type { HostState, LabState, Wiring } from './state.js';
import { claim, hostDir, isInUse, labDir, listLabs, loadState, removeFolder, saveInit, saveState } from './state.js';

export interface LabOptions {
  name: string;
  hosts: number;
  /** Whether the lab ends with this process. The next `up` removes it after this process has ended. */
  owned: boolean;
  /** Additional configuration of the engines (dockerd's daemon.json), by host. */
  engines?: Readonly<Record<string, object>>;
  /** Default: the software chosen for the test run (software.ts). */
  software?: Software;
  /** Gives each host a disk for /var/lib and /srv that loses unsynced data in `powerOff`, and /mnt/shared. */
  disks?: DiskOptions;
  /** Receives a description of each step, for people. */
  progress?: (line: string) => void;
}

export type Daemon = 'swarmd' | 'engine' | 'containerd';
/** Patterns for the daemons' command lines. */
const PROGRAM: Record<Daemon, RegExp> = {
  swarmd: /\/node\/main\.js(?: |$)/,
  engine: /(?:^|\/)dockerd /,
  containerd: /(?:^|\/)containerd /,
};

const HOSTS_MAX = 250; // limited by the network 10.77.0.0/24

/**
 * Simulated hosts. Each is a set of namespaces of this machine with its own container engine. A switch, which is also a
 * network namespace, connects them. The machine's own network is not affected. A lab consists of its processes, its
 * cgroup and its folder, so removing these three removes everything.
 */
export class Lab {
  readonly #state: LabState;
  /** Only under the test runner, so that benchmarks do not pay for it. */
  readonly #accounting = process.connected ? new Accounting() : undefined;

  private constructor(state: LabState) {
    this.#state = state;
  }

  /** Creates a lab. Removes the leftovers of dead labs first. If it fails, nothing remains of the new lab. */
  static async up(options: LabOptions): Promise<Lab> {
    const problem = labProblem();
    if (problem !== undefined) throw new Error(problem);
    checkName(options.name);
    if (!(options.hosts >= 1 && options.hosts <= HOSTS_MAX)) throw new Error(`a lab has 1 to ${HOSTS_MAX} hosts`);
    await Lab.sweep(options.progress);
    const names = Array.from({ length: options.hosts }, (_, index) => `h${index + 1}`);
    const state: LabState = {
      name: options.name,
      owner: thisProcess(),
      hosts: names.map((name, index) => ({
        name,
        address: hosts.addressOf(index),
        gateway: hosts.GATEWAY,
        bridge: hosts.MAIN_BRIDGE,
      })),
    };
    if (!claim(state))
      throw new Error(`a lab named ${options.name} is up: remove it first, or name this one otherwise`);
    const lab = new Lab(state);
    try {
      await lab.#build(options);
      if (!options.owned) {
        delete lab.#state.owner;
        lab.#save();
      }
      return lab;
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  /** Opens an existing lab. */
  static open(name: string): Lab {
    const state = loadState(name);
    if (!state) throw new Error(`no lab is named ${name}: npm run lab -- up 3 --lab ${name}`);
    return new Lab(state);
  }

  /** Removes the leftovers of labs whose owner has died. */
  static async sweep(progress?: (line: string) => void): Promise<void> {
    for (const name of listLabs()) {
      const state = loadState(name);
      if (state && isInUse(state)) continue;
      progress?.(`removing what is left of lab ${name}`);
      await remove(name);
    }
  }

  get name(): string {
    return this.#state.name;
  }
  get hosts(): readonly HostState[] {
    return this.#state.hosts;
  }

  address(host: string): string {
    return this.#host(host).address;
  }

  async #build(options: LabOptions): Promise<void> {
    const { progress = () => undefined, engines = {}, software = usualSoftware(), disks } = options;
    const store = configureStore(software);
    if (disks && software.store !== 'classic') throw new Error('hosts with disks need the classic image store');
    const programs = await foldersOf(software);
    const names = this.hosts.map((host) => host.name);
    progress(`starting ${names.length} hosts: ${names.join(', ')}`);
    const image = makeLocalImage(join(labDir(this.name), 'busybox.tar'));
    this.#state.switch = await hosts.startInit(this.name, 'switch');
    this.#save();
    for (const name of names)
      hosts.furnish(this.name, name, { hosts: names, engine: { ...store, ...engines[name] }, programs });
    const start = async (name: string): Promise<void> => {
      if (disks) await createDisk(this.name, name, disks);
      await this.boot(name);
    };
    // Waits for all hosts even if one fails, because `down` must not run while a host is starting.
    const outcomes = await Promise.allSettled([image, ...names.map(start)]);
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    if (software.store === 'containerd') await hosts.checkContainerdStore(this.#on('h1'));
    await Promise.all(names.map((name) => hosts.loadLocalImage(this.#on(name))));
    progress('every host runs its own container engine');
  }

  /** Switches a host on: its namespaces, its network card and its engine. Its disk has kept its content. */
  async boot(host: string): Promise<void> {
    await this.powerOn(host);
    await this.startEngine(host);
  }

  /** Mounts the hosts' shared file system, until the host is switched off. Hosts with disks have it at /mnt/shared. */
  async mountSharedFolder(host: string, target: string): Promise<void> {
    await this.must(host, ['mkdir', '-p', target]);
    await mountSharedFolder(this.#on(host), target);
  }

  /** Like `boot`, without the engine. */
  async powerOn(host: string): Promise<void> {
    const state = this.#host(host);
    // Process ids begin at 1 again, so another process may soon have that of a daemon from before.
    for (const daemon of Object.keys(PROGRAM)) rmSync(this.#pidFile(host, daemon), { force: true });
    state.init = await hosts.startInit(this.name, host);
    saveInit(this.name, host, state.init);
    await this.#accounting?.begin(this.#on(host));
    if (hasDisk(this.name, host)) await mountSharedFolder(this.#on(host));
    await hosts.plugIn(this.#switch(), this.#on(host));
  }

  /**
   * Switches a host off like a power failure: all of its processes end at once. Its disk stays, with the option `disks`
   * only as far as it was synced.
   */
  async powerOff(host: string): Promise<void> {
    // The network card is removed first, because a machine without power cannot close its connections. This must not be
    // left to the kernel: it keeps a host's network while a connection still has data to resend. If the other end is
    // off too, that takes minutes.
    await must(hosts.inSwitch(this.#switch(), ['ip', 'link', 'delete', host]));
    const losesData = hasDisk(this.name, host);
    if (losesData) {
      stopAll(this.name, host); // no program may react to the errors of the disk
      await shutDownDisk(this.#on(host));
    }
    await killAll(this.name, host);
    await removeCgroups(this.name, host);
    if (losesData) await waitUntilDetached(this.name, host);
    delete this.#host(host).init;
    saveInit(this.name, host, undefined);
  }

  /** Runs a command in a host, in the checkout's folder. Ignores the exit code. */
  exec(host: string, argv: readonly string[], options?: RunOptions): Promise<Result> {
    return run(hosts.inHost(this.#on(host), argv), options);
  }

  /** Runs a command in a host, which must succeed. Returns its standard output. */
  must(host: string, argv: readonly string[], options?: RunOptions): Promise<string> {
    return must(hosts.inHost(this.#on(host), argv), options);
  }

  /** Starts a command in a host, with pipes to its input and outputs. */
  start(host: string, argv: readonly string[], stdio: 'pipe' | 'inherit' = 'pipe'): ChildProcess {
    return start(hosts.inHost(this.#on(host), argv), { stdio });
  }

  /** Starts a program in the network of the switch, which can reach every host. */
  startAtSwitch(argv: readonly string[], stdio: StdioOptions): ChildProcess {
    return start(hosts.inSwitch(this.#switch(), argv), { stdio });
  }

  /** Runs a command in the network of the switch, which must succeed. What it leaves running ends with the lab. */
  atSwitch(argv: readonly string[], options?: RunOptions): Promise<string> {
    return must(hosts.ownedBySwitch(this.name, this.#switch(), argv), options);
  }

  /** Runs `swarm ARGS` on a host, which must succeed. */
  swarm(host: string, args: readonly string[], options?: RunOptions): Promise<string> {
    return this.must(host, ['swarm', ...args], options);
  }

  /** Returns the text at a URL, requested from a host. Fails if there is no answer within some seconds. */
  fetch(host: string, url: string): Promise<string> {
    // Loading `fetch` would take several times as long as all the rest.
    const program = `import { afterTurns } from "${import.meta.resolve('./turns.js')}";
      import { get } from "node:http";
      const call = get(process.argv[1], { agent: false, signal: afterTurns(4000) });
      const answer = await new Promise((resolve, reject) => call.on("response", resolve).on("error", reject));
      for await (const chunk of answer) process.stdout.write(chunk);`;
    return this.must(host, [process.execPath, '--input-type=module', '-e', program, url]);
  }

  /** Disconnects the host from the switch. Its network card does not notice this. */
  async cut(host: string): Promise<void> {
    this.#host(host);
    await must(hosts.inSwitch(this.#switch(), ['ip', 'link', 'set', host, 'nomaster']));
  }

  /** Reconnects the host. */
  async heal(host: string): Promise<void> {
    await this.atSwitch(['ip', 'link', 'set', host, 'master', this.#host(host).bridge]);
  }

  /** Connects a host to another bridge of the switch, also for later boots. Returns the one that it had. */
  async setBridge(host: string, bridge: string): Promise<string> {
    const state = this.#host(host);
    const before = state.bridge;
    state.bridge = bridge;
    this.#save();
    await this.heal(host);
    return before;
  }

  /** Moves a host into another network, with a new network card. */
  async rewire(host: string, wiring: Wiring): Promise<void> {
    Object.assign(this.#host(host), wiring);
    this.#save();
    await this.atSwitch(['ip', 'link', 'delete', host]);
    await hosts.plugIn(this.#switch(), this.#on(host));
  }

  /** Installs another release (release.ts) on a host, or else this checkout again. Its daemon is not restarted. */
  install(host: string, release?: string): void {
    hosts.install(this.name, this.#host(host).name, release);
  }

  /**
   * Starts a host's swarmd as its systemd unit would (unit.ts), optionally with more flags and variables. Resolves when
   * its control socket accepts connections.
   */
  async startSwarmd(host: string, flags: readonly string[] = [], env: Record<string, string> = {}): Promise<void> {
    if (this.isRunning(host, 'swarmd')) throw new Error(`swarmd of ${host} is running already`);
    await hosts.startSwarmd(this.#on(host), { flags, env });
    const socket = this.controlSocket(host);
    await until(`swarmd of ${host} answers`, () => {
      if (!this.isRunning(host, 'swarmd')) throw new Error(`swarmd of ${host} has ended:\n${this.log(host, 'swarmd')}`);
      return hosts.accepts(socket);
    });
  }

  async startEngine(host: string, launcher?: readonly string[]): Promise<void> {
    await hosts.startEngine(this.#on(host), launcher);
  }

  /**
   * Starts another program of a host in the background. It ends with the host. Its output goes to NAME.log in the
   * host's folder.
   */
  async startProgram(host: string, name: string, argv: readonly string[]): Promise<void> {
    await hosts.startDaemon(this.#on(host), name, argv);
  }

  /**
   * Sends a signal to a daemon of a host and waits until it has ended. SIGKILL simulates a crash, and SIGTERM is a
   * clean stop.
   */
  async kill(host: string, what: Daemon, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const pid = await this.signal(host, what, signal);
    await until(`${what} of ${host} has ended`, () => !hosts.isRunningInside(this.#init(host), pid));
  }

  /** SIGSTOP makes a daemon hang, until SIGCONT. Returns its process id in the host. */
  async signal(host: string, what: Daemon, signal: NodeJS.Signals): Promise<string> {
    const pid = this.#pid(host, what);
    if (pid === undefined) throw new Error(`no ${what} is running in ${host}`);
    await this.must(host, ['bash', '-c', `kill -${signal.slice(3)} ${pid}`]);
    return pid;
  }

  isRunning(host: string, what: Daemon): boolean {
    return isAlive(this.#init(host)) && this.#pid(host, what) !== undefined;
  }

  /** Returns the path by which processes outside reach the host's root folder. It changes when the host boots. */
  getRoot(host: string): string {
    return `/proc/${this.#init(host).pid}/root`;
  }

  /** Returns the folder in proc(5) of a daemon that runs, as processes outside reach it. */
  procFolder(host: string, what: Daemon): string {
    const pid = this.#pid(host, what);
    if (pid === undefined) throw new Error(`no ${what} is running in ${host}`);
    return `/proc/${this.#init(host).pid}/root/proc/${pid}`;
  }

  /** Returns the last lines of a daemon's log. */
  log(host: string, what: Daemon, lines?: number): string {
    return hosts.tail(join(hostDir(this.name, host), `${what}.log`), lines);
  }

  /** Returns the path by which processes outside reach the host's Docker Engine. */
  engineSocket(host: string): string {
    return hosts.engineSocket(this.#init(host));
  }

  /** Returns the path by which processes outside reach the host's swarmd. It changes when the host boots. */
  controlSocket(host: string): string {
    return `/proc/${this.#init(host).pid}/root/run/swarm/swarm.sock`;
  }

  /** Removes the lab with everything in it. */
  async down(): Promise<void> {
    if (this.#accounting && process.connected) {
      await killAll(this.name); // a process gets its record when it ends
      const used: UsedByLab = { type: 'used by lab', seconds: usedByLab(this.name), programs: this.#accounting.end() };
      process.send?.(used);
    }
    await remove(this.name);
  }

  /** Returns the pid of the running daemon: the one that the lab has started, or another one in the host. */
  #pid(host: string, what: Daemon): string | undefined {
    const file = this.#pidFile(host, what);
    const ours = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
    if (ours !== '' && hosts.isRunningInside(this.#init(host), ours)) return ours;
    return hosts.findInside(this.#init(host), PROGRAM[what]);
  }
  #pidFile(host: string, daemon: string): string {
    return join(hostDir(this.name, host), `${daemon}.pid`);
  }
  #host(name: string): HostState {
    const host = this.hosts.find((each) => each.name === name);
    if (!host)
      throw new Error(`lab ${this.name} has no host ${name}: it has ${this.hosts.map((each) => each.name).join(', ')}`);
    return host;
  }
  #init(name: string): ProcessId {
    const { init } = this.#host(name);
    if (!init || !isAlive(init))
      throw new Error(`host ${name} of lab ${this.name} is off: npm run lab -- start ${name} host`);
    return init;
  }
  #on(name: string): hosts.RunningHost {
    return { ...this.#host(name), lab: this.name, init: this.#init(name) };
  }
  #switch(): ProcessId {
    if (!this.#state.switch) throw new Error(`lab ${this.name} has no switch yet`);
    return this.#state.switch;
  }
  #save(): void {
    saveState(this.#state);
  }
}

async function remove(lab: string): Promise<void> {
  await killAll(lab);
  await removeCgroups(lab);
  removeFolder(lab);
}

function checkName(name: string): void {
  if (!/^[a-z0-9][a-z0-9-]{0,30}$/.test(name)) throw new Error(`"${name}" is no name for a lab: use a-z, 0-9 and -`);
}

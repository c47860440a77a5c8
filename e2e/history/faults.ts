import type { Fault } from '../../history/backend.js';
import type { Lab } from '../lab/lab.js';
import { isolate, type Undo } from '../lab/links.js';
import type { EngineWatcher } from './engine-watcher.js';

type LastingFault = Exclude<Fault['type'], 'cut' | 'kill-container' | 'full-disk'>;

/** In the order of a boot. */
const DAEMONS = [
  { daemon: 'engine', kill: 'kill-engine', stall: 'stall-engine' },
  { daemon: 'swarmd', kill: 'kill-daemon', stall: 'stall-daemon' },
] as const;

/** Counts the current faults of one host, and brings the host into the state that they ask for together. */
export class FaultInjector {
  readonly #lab: Lab;
  readonly #host: string;
  readonly #watcher: EngineWatcher;
  readonly #active = new Set<{ type: LastingFault }>();
  /** The daemons that a fault has ended. One that has crashed by itself stays down, so that the test notices. */
  readonly #ended = new Set<string>();
  readonly #stalled = new Set<string>();
  #isOn = true;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(lab: Lab, host: string, watcher: EngineWatcher) {
    this.#lab = lab;
    this.#host = host;
    this.#watcher = watcher;
  }

  async inject({ type, choice }: Fault): Promise<Undo> {
    if (type === 'cut') return isolate(this.#lab, this.#host); // each cut has its own rules
    if (type === 'full-disk') return () => Promise.resolve(); // the hosts of a lab share one disk
    if (type === 'kill-container') {
      await this.#enqueue(() => this.#killContainer(choice));
      return () => Promise.resolve();
    }
    const fault = { type };
    const change = (edit: () => void): Promise<void> =>
      this.#enqueue(() => {
        edit();
        return this.#reconcile();
      });
    await change(() => this.#active.add(fault));
    return () => change(() => this.#active.delete(fault));
  }

  /** Installs this checkout. A daemon that a fault holds gets it with its next start. */
  upgrade(): Promise<void> {
    return this.#enqueue(async () => {
      const [lab, host] = [this.#lab, this.#host];
      lab.install(host);
      if (!lab.isRunning(host, 'swarmd')) return;
      await lab.kill(host, 'swarmd', this.#active.size === 0 ? 'SIGTERM' : 'SIGKILL');
      this.#stalled.delete('swarmd');
      this.#ended.add('swarmd');
      await this.#reconcile();
    });
  }

  /** Waits for the current change and drops later ones, since a host must not boot while its lab is removed. */
  async close(): Promise<void> {
    const current = this.#queue;
    this.#queue = new Promise(() => undefined);
    await current;
  }

  #enqueue(step: () => Promise<void>): Promise<void> {
    const done = this.#queue.then(step);
    this.#queue = Promise.allSettled([done]); // the caller gets the error
    return done;
  }

  #has(type: LastingFault): boolean {
    return [...this.#active].some((fault) => fault.type === type);
  }

  async #reconcile(): Promise<void> {
    if (this.#has('power-loss')) {
      if (this.#isOn) await this.#lab.powerOff(this.#host);
      this.#isOn = false;
      this.#stalled.clear();
      for (const { daemon } of DAEMONS) this.#ended.add(daemon);
      return;
    }
    if (!this.#isOn) await this.#lab.powerOn(this.#host);
    this.#isOn = true;
    for (const each of DAEMONS) await this.#reconcileDaemon(each);
  }

  async #reconcileDaemon({ daemon, kill, stall }: (typeof DAEMONS)[number]): Promise<void> {
    const [lab, host] = [this.#lab, this.#host];
    const isRunning = lab.isRunning(host, daemon);
    if (this.#has(kill)) {
      if (isRunning) await lab.kill(host, daemon);
      this.#stalled.delete(daemon);
      this.#ended.add(daemon);
    } else if (this.#has(stall)) {
      if (!isRunning || this.#stalled.has(daemon)) return;
      await lab.signal(host, daemon, 'SIGSTOP');
      this.#stalled.add(daemon);
    } else {
      if (this.#stalled.delete(daemon) && isRunning) await lab.signal(host, daemon, 'SIGCONT');
      if (this.#ended.delete(daemon) && !isRunning)
        await (daemon === 'engine' ? lab.startEngine(host) : lab.startSwarmd(host));
    }
  }

  /** It does not ask the engine, which may be stalled. A process that has just ended is no error. */
  async #killContainer(choice: number): Promise<void> {
    const pids = this.#isOn ? this.#watcher.listStackPids() : [];
    const pid = pids[choice % pids.length];
    if (pid !== undefined) await this.#lab.exec(this.#host, ['bash', '-c', `kill -KILL ${pid}`]);
  }
}

/** A machine, and the daemon while it runs there. */
import type { Manager } from '../../../manager/manager.js';
import type { StoreChange } from '../../../manager/store/types.js';
import type { NodeRole } from '../../../proto/types.js';
import { Daemon } from './daemon.js';
import { Machine } from './machine.js';

export class Host extends Machine {
  daemon: Daemon | undefined;
  #hasLeft = false;
  /** A daemon that is stopping. */
  #leaving: { daemon: Daemon; ended: Promise<void> } | undefined;

  get manager(): Manager | undefined {
    return this.daemon?.manager;
  }
  get isStalled(): boolean {
    return this.daemon?.isStalled === true;
  }
  get hasLeft(): boolean {
    return this.#hasLeft;
  }

  /** Starts the daemon, after the last one has ended. With a seed, it founds the cluster. */
  start(seed?: readonly StoreChange[]): void {
    if (this.daemon || !this.isOn || this.#hasLeft) return;
    if (this.#leaving) return void this.#leaving.ended.then(() => this.start());
    this.daemon = new Daemon(this);
    this.daemon.start(seed).catch((error: unknown) => this.world.around.onFatal(this.id, error));
  }
  /** Stops the daemon in good order. Its containers continue to run. */
  stop(): void {
    const { daemon } = this;
    if (!daemon) return;
    const ended = daemon.stop().then(
      () => void (this.#leaving = undefined),
      (error: unknown) => this.world.around.onFatal(this.id, error),
    );
    this.daemon = undefined;
    this.#leaving = { daemon, ended };
  }
  kill(): void {
    (this.daemon ?? this.#leaving?.daemon)?.kill();
    this.daemon = this.#leaving = undefined;
  }
  /** As `swarm leave --force`, of which no manager hears. */
  leave(): void {
    this.kill();
    this.clear();
    this.#hasLeft = true;
  }
  /** Continues as a new worker, which the store has already. */
  join(id: string, managers: readonly string[]): void {
    this.enter(id, 'worker', managers);
    this.start();
  }
  /** Makes a host that has left a new node, without starting its daemon. */
  enter(id: string, role: NodeRole, managers: readonly string[]): void {
    this.become(id, role);
    this.managers = managers;
    this.#hasLeft = false;
  }
  override powerOff(): void {
    this.kill();
    super.powerOff();
  }
  override powerOn(): void {
    super.powerOn();
    this.start();
  }
}

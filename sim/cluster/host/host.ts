/** A machine, and the daemon while it runs there. */
import type { Manager } from '../../../manager/manager.js';
import type { StoreChange } from '../../../manager/store/types.js';
import { Daemon } from './daemon.js';
import { Machine } from './machine.js';

export class Host extends Machine {
  daemon: Daemon | undefined;
  /** A daemon that is stopping. */
  #leaving: { daemon: Daemon; ended: Promise<void> } | undefined;

  get manager(): Manager | undefined {
    return this.daemon?.manager;
  }

  /** Starts the daemon, after the last one has ended. With a seed, it founds the cluster. */
  start(seed?: readonly StoreChange[]): void {
    if (this.daemon || !this.isOn) return;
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
  override powerOff(): void {
    this.kill();
    super.powerOff();
  }
  override powerOn(): void {
    super.powerOn();
    this.start();
  }
}

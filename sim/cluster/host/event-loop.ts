/** The event loop of a simulated process. While the process is suspended, its timers and its input wait here. */
import { runAtEndOfTurn, type Cancel, type Clock } from '../../../lib/clock.js';

export class EventLoop {
  /** Its timers fire in this loop. */
  readonly clock: Clock;
  readonly #outerClock: Clock;
  readonly #timers: (() => void)[] = [];
  readonly #inputs: (() => void)[] = [];
  #suspensions = 0;
  /** Also true between the end of the last suspension and the turn that handles what has waited. */
  #isBehind = false;
  #isAlive = true;

  constructor(clock: Clock) {
    this.#outerClock = clock;
    this.clock = {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      after: (ms, fn) => {
        let isCancelled = false;
        const cancel = clock.after(ms, () => this.#run(() => isCancelled || fn(), this.#timers));
        return () => {
          isCancelled = true;
          cancel();
        };
      },
    };
  }
  get isAlive(): boolean {
    return this.#isAlive;
  }
  get isSuspended(): boolean {
    return this.#suspensions > 0;
  }

  /** Handles an input now, or when the process continues. Drops it if the process has ended. */
  handle(input: () => void): void {
    this.#run(input, this.#inputs);
  }
  /** Settles like `result`, but not while the process is suspended. */
  receive<T>(result: Promise<T>): Promise<T> {
    return result.finally(() => (this.#isBehind ? new Promise<void>((resolve) => this.handle(resolve)) : undefined));
  }
  /** Takes the processor away, until all suspensions are cancelled. */
  suspend(): Cancel {
    let isOver = false;
    this.#suspensions++;
    this.#isBehind = true;
    return () => {
      if (isOver) return;
      isOver = true;
      if (--this.#suspensions === 0) this.#outerClock.after(0, () => this.#catchUp());
    };
  }
  end(): void {
    this.#isAlive = false;
  }

  #run(callback: () => unknown, backlog: (() => void)[]): void {
    if (!this.#isAlive) return;
    if (this.#isBehind) backlog.push(callback);
    else callback();
  }
  /**
   * One turn as in Node.js: the overdue timers, then the input, then what these have left for the end of the turn. The
   * promises that a callback wakes continue before the next callback.
   */
  #catchUp(): void {
    if (this.isSuspended) return;
    this.#isBehind = false;
    for (const backlog of [this.#timers, this.#inputs])
      for (const callback of backlog.splice(0)) runAtEndOfTurn(() => this.#run(callback, backlog));
    // Without a timer right behind the turn, virtual time would jump before the turn has ended.
    this.#outerClock.after(0, () => undefined);
  }
}

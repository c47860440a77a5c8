/**
 * Detects an engine that answers pings but cannot start containers, as when containerd hangs. Like the kubelet, it
 * probes the container runtime itself, so it needs no task to notice a problem or a recovery. It also notices container
 * starts that hang, which covers components that the probe does not reach, such as runc.
 *
 * The runtime is "stalled" as soon as a probe fails or takes longer than STALL_TIMEOUT. It has a "fault", which the
 * node reports to the managers, only after PROBE_TIMEOUT or START_TIMEOUT.
 */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import type { TaskSpec } from '../../proto/types.js';
import { setResponseTimeout } from '../pause.js';
import type { Engine } from './engine.js';

/**
 * The engine gives up starting a health check after 30 s. PROBE_PERIOD plus STALL_TIMEOUT is less than that, so a stall
 * is detected before it has failed a health check.
 */
const PROBE_PERIOD: Millis = 15_000;
const STALL_TIMEOUT: Millis = 10_000;
const RETRY_PERIOD: Millis = 5_000;
/** Longer than a restart of containerd. */
const PROBE_TIMEOUT: Millis = 30_000;
const START_TIMEOUT: Millis = 60_000;

const PROBE_FAULT: KnownNodeFault = {
  code: 'runtime_unavailable',
  text: 'its container runtime (containerd) does not answer',
  detail: '',
  advice: 'Run "systemctl status containerd" on that host, and restart it if it hangs',
};
const START_FAULT: KnownNodeFault = {
  code: 'runtime_unavailable',
  text: 'its engine has not finished the start of a container for a minute',
  detail: '',
  advice: 'Run "journalctl --unit docker --unit containerd" on that host',
};

export interface RuntimeMonitorOptions {
  engine: Pick<Engine, 'pingRuntime'>;
  clock: Clock;
  log: Log;
  /** Called when `faults` has changed while the engine is up. */
  onChange: () => void;
}

/** The part of the monitor that tasks use. */
export type RuntimeStatus = Pick<RuntimeMonitor, 'hasBeenResponsiveFor' | 'trackStart'>;

/** A timeout that stays expired until it is cleared. */
class Deadline {
  isExpired = false;
  readonly #clock: Clock;
  readonly #timeout: Millis;
  readonly #onChange: () => void;
  #cancel: Cancel | undefined;

  constructor(clock: Clock, timeout: Millis, onChange: () => void) {
    this.#clock = clock;
    this.#timeout = timeout;
    this.#onChange = onChange;
  }
  /** Does nothing if it is set already. */
  set(): void {
    this.#cancel ??= setResponseTimeout(this.#clock, this.#timeout, () => {
      this.isExpired = true;
      this.#onChange();
    });
  }
  clear(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    if (!this.isExpired) return;
    this.isExpired = false;
    this.#onChange();
  }
}

export class RuntimeMonitor {
  readonly #options: RuntimeMonitorOptions;
  readonly #probeDeadline: Deadline;
  readonly #startDeadline: Deadline;
  #pendingProbe: Promise<void> | undefined;
  #pendingStarts = 0;
  #isWatching = false;
  #isStalled = false;
  /** On the monotonic clock. */
  #stallEndedAt: Millis = -Infinity;

  constructor(options: RuntimeMonitorOptions) {
    this.#options = options;
    this.#probeDeadline = new Deadline(options.clock, PROBE_TIMEOUT, () => this.#notifyFaultChange());
    this.#startDeadline = new Deadline(options.clock, START_TIMEOUT, () => this.#notifyFaultChange());
  }

  get faults(): KnownNodeFault[] {
    if (this.#probeDeadline.isExpired) return [PROBE_FAULT];
    return this.#startDeadline.isExpired ? [START_FAULT] : [];
  }

  /**
   * Probes periodically until cancelled. Call this only while the engine is up, since an unreachable engine is a
   * different problem.
   */
  watch(): Cancel {
    const run = async (): Promise<NextRun> => {
      await this.#probe();
      return this.#isStalled ? RETRY_PERIOD : PROBE_PERIOD;
    };
    this.#probeDeadline.clear();
    this.#isWatching = true;
    const worker = new BackgroundWorker({ clock: this.#options.clock, run }).start();
    return () => {
      this.#isWatching = false;
      void worker.stop();
      this.#probeDeadline.clear();
    };
  }

  /**
   * Whether the runtime answers now, and has not stalled within `duration`. Health checks run through the runtime, so
   * after a stall a failed check says nothing about its container.
   */
  async hasBeenResponsiveFor(duration: Millis): Promise<boolean> {
    const since = this.#options.clock.monotonic() - duration;
    if (!this.#isStalled) await this.#probe();
    return !this.#isStalled && this.#stallEndedAt <= since;
  }

  /**
   * Awaits the engine's start of a container, and reports a fault if starts hang. Each successful start resets the
   * deadlines, since it shows that the engine is merely slow.
   */
  async trackStart(spec: TaskSpec, start: Promise<void>): Promise<void> {
    const countedStarts = dependsOnlyOnNode(spec) ? 1 : 0;
    this.#pendingStarts += countedStarts;
    if (this.#pendingStarts > 0) this.#startDeadline.set();
    try {
      await start;
      this.#startDeadline.clear();
      this.#probeDeadline.clear();
    } finally {
      this.#pendingStarts -= countedStarts;
      if (this.#pendingStarts > 0) this.#startDeadline.set();
      else this.#startDeadline.clear();
    }
  }

  /** Resolves when the runtime has answered or counts as stalled. At most one probe is in flight. */
  #probe(): Promise<void> {
    return (this.#pendingProbe ??= new Promise((resolve) => void this.#sendProbe(resolve)));
  }
  async #sendProbe(onResult: () => void): Promise<void> {
    const { engine, clock, log } = this.#options;
    this.#probeDeadline.set();
    const cancel = setResponseTimeout(clock, STALL_TIMEOUT, () => {
      this.#isStalled = true;
      onResult();
    });
    try {
      await engine.pingRuntime();
      if (this.#isStalled) this.#stallEndedAt = clock.monotonic();
      this.#isStalled = false;
      this.#probeDeadline.clear();
    } catch (error) {
      this.#isStalled = true;
      log.debug({ err: getErrorMessage(error) }, 'the container runtime did not answer');
    }
    cancel();
    this.#pendingProbe = undefined;
    onResult();
  }
  #notifyFaultChange(): void {
    if (!this.#isWatching) return;
    const { log, onChange } = this.#options;
    const [fault] = this.faults;
    if (fault) log.warn({ cause: fault.text }, 'this node cannot start containers');
    else log.info('this node accepts tasks again');
    onChange();
  }
}

/**
 * Whether a hanging start of this task can be blamed on the node. Other starts may wait for the server of a mount or a
 * log driver, or for a custom runtime. That would happen on every node, so a single task could make all nodes unhealthy
 * in turn.
 */
function dependsOnlyOnNode({ container_spec: { mounts, runtime }, log_driver }: TaskSpec): boolean {
  return mounts.every(({ type }) => type === 'tmpfs') && runtime === '' && isLocalLogDriver(log_driver?.name ?? '');
}

const isLocalLogDriver = (name: string): boolean => ['', 'json-file', 'local', 'none'].includes(name);

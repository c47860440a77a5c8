/**
 * Tracks the Docker engine as a systemd service: blocks requests while the engine is stopping or stopped, and delays a
 * stop until the agent has prepared for it.
 *
 * With docker.socket, systemd accepts connections while the engine does not. Such a connection waits while the engine
 * is stopping, and then starts it again. So only systemd can tell whether a request may be sent.
 *
 * Never: refuses a request because systemd does not answer.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { isShuttingDown, systemState, unitProperties, type RunProgram } from '../../lib/systemd.js';
import { takeStopLock, type StopLock } from './stop-lock.js';
import type { EngineStop, EngineUnit } from './unit.js';

const SERVICE = 'docker.service';
const SOCKET = 'docker.socket';
const PROPERTIES = ['ActiveState', 'Job', 'InactiveEnterTimestampMonotonic'] as const;
type Properties = Partial<Record<(typeof PROPERTIES)[number], string>>;

/** How long systemd's answer is cached. Each query starts a process, and many callers retry. */
const ANSWER_FRESH: Millis = 1_000;

/** Returns why no request may be sent to the engine, or undefined. */
export function refusalOf(service: Properties, socket: Properties): string | undefined {
  const { ActiveState: state, Job: job = '', InactiveEnterTimestampMonotonic: stoppedAt } = service;
  if (state === 'deactivating' || (state === 'active' && job !== '')) return `systemd is stopping ${SERVICE}`;
  // Some hosts enable only the socket. There, the first connection after the boot must start the engine.
  const wasStopped = (state === 'inactive' || state === 'failed') && stoppedAt !== '0';
  // Without the socket unit, a connection starts nothing, and may reach an engine that was started by hand.
  if (wasStopped && socket.ActiveState === 'active') return `${SERVICE} is stopped: run "systemctl start docker"`;
  return undefined;
}

export interface SystemdUnitOptions {
  /** Address of the engine, for messages. */
  addr: string;
  /** A folder for short-lived sockets. */
  folder: string;
  run: RunProgram;
  clock: Clock;
  log: Log;
}

export class SystemdUnit implements EngineUnit {
  readonly #options: SystemdUnitOptions;
  /** While a stop lock is held, systemd cannot stop the engine, so there is no need to query systemd. */
  readonly #locks = new Set<StopLock>();
  #answer: { refusal: Promise<string | undefined>; until: Millis } | undefined;

  constructor(options: SystemdUnitOptions) {
    this.#options = options;
  }

  readonly guard = async (): Promise<void> => {
    if (this.#locks.size === 0) await this.#assertRuns();
  };

  async delayStop(prepare: (stop: EngineStop) => Promise<void>): Promise<Cancel> {
    const { folder, run, clock, log } = this.#options;
    const lock = await takeStopLock({ unit: SERVICE, folder, run, clock }).catch((error: unknown) => {
      log.warn({ err: messageOf(error) }, 'systemd will not announce a stop of the engine: requests may fail then');
    });
    const release = (): void => {
      if (!lock) return;
      this.#locks.delete(lock);
      this.#answer = undefined;
      lock.release();
    };
    try {
      this.#answer = undefined;
      await this.#assertRuns(); // a stop that is already under way ignores the lock
    } catch (error) {
      release();
      throw error;
    }
    if (!lock) return release;
    this.#locks.add(lock);
    const prepareStop = async (): Promise<void> => {
      if (!(await lock.isAwaited)) return;
      const withHost = isShuttingDown(await systemState(run));
      if (this.#locks.has(lock)) await prepare({ withHost });
    };
    void prepareStop().finally(release);
    return release;
  }

  async #assertRuns(): Promise<void> {
    const { addr, clock } = this.#options;
    if (!this.#answer || this.#answer.until < clock.monotonic()) {
      const answer = { refusal: this.#ask(), until: Infinity };
      this.#answer = answer;
      void answer.refusal.then(() => (answer.until = clock.monotonic() + ANSWER_FRESH));
    }
    const detail = await this.#answer.refusal;
    if (detail !== undefined) throw swarmError('ENGINE_UNREACHABLE', { addr, detail });
  }
  async #ask(): Promise<string | undefined> {
    const [service = {}, socket = {}] = await unitProperties(this.#options.run, [SERVICE, SOCKET], PROPERTIES);
    return refusalOf(service, socket);
  }
}

/**
 * Tracks the Docker engine as a systemd service: blocks requests while the engine is stopping or stopped, and delays a
 * stop until the agent has prepared for it.
 *
 * With docker.socket, systemd accepts connections while the engine does not. Such a connection waits while the engine
 * is stopping, and then starts it again. So only systemd can tell whether a request may be sent.
 *
 * If systemd does not answer, requests are let through.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { isShuttingDown, querySystemState, queryUnitProperties, type RunProgram } from '../../lib/systemd.js';
import { takeStopLock, type StopLock } from './stop-lock.js';
import type { EngineStop, EngineUnit } from './unit.js';

const SERVICE = 'docker.service';
const SOCKET = 'docker.socket';
const PROPERTIES = ['ActiveState', 'Job', 'InactiveEnterTimestampMonotonic'] as const;
type UnitProperties = Partial<Record<(typeof PROPERTIES)[number], string>>;

/** How long systemd's answer is cached. Each query starts a process, and many callers retry. */
const STATUS_CACHE_TTL: Millis = 1_000;

/**
 * Returns why no request may be sent to the engine, or undefined. An active service with a queued systemd job is about
 * to be stopped or restarted.
 */
export function findRefusalReason(service: UnitProperties, socket: UnitProperties): string | undefined {
  const { ActiveState: state, Job: job = '', InactiveEnterTimestampMonotonic: stoppedAt } = service;
  if (state === 'deactivating' || (state === 'active' && job !== '')) return `systemd is stopping ${SERVICE}`;
  // A `stoppedAt` of '0' means that the engine has not run since the boot. That does not count as stopped: some hosts
  // enable only the socket, and there the first connection must start the engine.
  const wasStopped = (state === 'inactive' || state === 'failed') && stoppedAt !== '0';
  // Without the socket unit, a connection starts nothing, and may reach an engine that was started by hand.
  if (wasStopped && socket.ActiveState === 'active') return `${SERVICE} is stopped: run "systemctl start docker"`;
  return undefined;
}

export interface SystemdEngineUnitOptions {
  /** Address of the engine, for messages. */
  addr: string;
  /** A folder for the short-lived Unix sockets through which systemd announces a stop. */
  folder: string;
  run: RunProgram;
  clock: Clock;
  log: Log;
}

export class SystemdEngineUnit implements EngineUnit {
  readonly #options: SystemdEngineUnitOptions;
  /**
   * A stop lock makes systemd wait for this process before it stops the engine. While one is held, the engine cannot
   * stop, so there is no need to query systemd.
   */
  readonly #locks = new Set<StopLock>();
  #cachedStatus: { refusal: Promise<string | undefined>; until: Millis } | undefined;

  constructor(options: SystemdEngineUnitOptions) {
    this.#options = options;
  }

  /** Must resolve before each request to the engine. Rejects while the engine is stopping or stopped. */
  readonly guard = async (): Promise<void> => {
    if (this.#locks.size === 0) await this.#assertRunning();
  };

  /**
   * Makes the next stop or restart of the engine wait for `prepare`. `withHost` tells it whether the whole host is
   * shutting down.
   */
  async delayStop(prepare: (stop: EngineStop) => Promise<void>): Promise<Cancel> {
    const { folder, run, clock, log } = this.#options;
    const lock = await takeStopLock({ unit: SERVICE, folder, run, clock }).catch((error: unknown) => {
      log.warn(
        { err: getErrorMessage(error) },
        'systemd will not announce a stop of the engine: requests may fail then',
      );
    });
    const release = (): void => {
      if (!lock) return;
      this.#locks.delete(lock);
      this.#cachedStatus = undefined;
      lock.release();
    };
    try {
      this.#cachedStatus = undefined;
      await this.#assertRunning(); // a stop that is already under way ignores the lock
    } catch (error) {
      release();
      throw error;
    }
    if (!lock) return release;
    this.#locks.add(lock);
    const prepareStop = async (): Promise<void> => {
      if (!(await lock.stopRequested)) return;
      const withHost = isShuttingDown(await querySystemState(run));
      if (this.#locks.has(lock)) await prepare({ withHost });
    };
    void prepareStop().finally(release);
    return release;
  }

  async #assertRunning(): Promise<void> {
    const { addr, clock } = this.#options;
    if (!this.#cachedStatus || this.#cachedStatus.until < clock.monotonic()) {
      const cached = { refusal: this.#querySystemd(), until: Infinity };
      this.#cachedStatus = cached;
      void cached.refusal.then(() => (cached.until = clock.monotonic() + STATUS_CACHE_TTL));
    }
    const detail = await this.#cachedStatus.refusal;
    if (detail !== undefined) throw swarmError('ENGINE_UNREACHABLE', { addr, detail });
  }
  async #querySystemd(): Promise<string | undefined> {
    const [service = {}, socket = {}] = await queryUnitProperties(this.#options.run, [SERVICE, SOCKET], PROPERTIES);
    return findRefusalReason(service, socket);
  }
}

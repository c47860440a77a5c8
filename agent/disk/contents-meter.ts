/**
 * Wraps the meter that samples this node's resource usage, and adds to each sample a breakdown of what takes up the
 * disks' space (the "fillers": logs, images, volumes and so on).
 *
 * It covers two disks, which may be the same: the one with the engine's data, and the one with the state of swarmd,
 * this node's daemon. Measuring may take minutes, so it runs in the background and its results are cached: it never
 * delays a sample for long or makes it fail.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { EngineClient, type EngineGuard } from '../../engine/client.js';
import { measureDiskUsage, listContainerLogs, hasUnlimitedLog } from '../../engine/log-files.js';
import { VersionNegotiator } from '../../engine/version-choice.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/timeout.js';
import { isNearlyFull } from '../../model/usage/disks.js';
import type { DiskFill } from '../../proto/gen/swarm/v1/DiskFill.js';
import type { DiskFiller } from '../../proto/gen/swarm/v1/DiskFiller.js';
import type { MeteredFolders, UsageMeter, MeterReading, MeteredContainer } from '../usage/meter.js';
import { measureBackupFolders } from './backup-folders.js';
import {
  sumBytes,
  toEngineFillers,
  createFiller,
  selectLargestFillers,
  toLogFillers,
  type DiskUsageResponse,
} from './fillers.js';

/** How long a sample waits for a measurement. After that, a later sample gets the result. */
const MEASUREMENT_WAIT: Millis = 3_000;
/** The interval between measurements while there is no sign of a problem. */
const IDLE_INTERVAL: Millis = 300_000;
/** A measurement is repeated no sooner than this multiple of its own duration, so that it does not keep a disk busy. */
const COOLDOWN_FACTOR = 20;

export interface DiskContentsMeterOptions {
  meter: UsageMeter;
  engine: Pick<EngineClient, 'get' | 'find'>;
  /** The folder in which this node retains the logs of its tasks, beyond the life of their containers. */
  keptLogs: string;
  clock: Clock;
  log: Log;
}

/**
 * Creates a client that pins the agent's API version, because API 1.53 drops the fields of /system/df that the meter
 * reads.
 */
export function createMeterClient(addr: string, guard?: EngineGuard): EngineClient {
  const options = { guard, timeout: limits.engine_act_ms, keepAlive: false };
  return new EngineClient(addr, { ...options, version: VersionNegotiator.forTasks(new EngineClient(addr, options)) });
}

export class DiskContentsMeter implements UsageMeter {
  readonly #options: DiskContentsMeterOptions;
  readonly #containerLogSizes: CachedMeasurement;
  readonly #engineUsage: CachedMeasurement;
  readonly #keptLogSizes: CachedMeasurement;
  /** The used bytes of the engine's disk when the engine last measured it. */
  #usedAtLastMeasurement = 0;

  constructor(options: DiskContentsMeterOptions) {
    this.#options = options;
    this.#containerLogSizes = new CachedMeasurement(options);
    this.#engineUsage = new CachedMeasurement(options);
    this.#keptLogSizes = new CachedMeasurement(options);
  }

  async read(containers: readonly MeteredContainer[], folders: MeteredFolders): Promise<MeterReading> {
    const reading = await this.#options.meter.read(containers, folders);
    const { engine_disk: engine, state_disk: state } = reading.host;
    const isSameDisk = await areOnSameDisk(folders);
    const [engineContents, keptLogFillers] = await Promise.all([
      engine && folders.engine !== undefined
        ? this.#measureEngineDisk(engine, folders.engine)
        : { known: [], isComplete: false },
      state && isNearlyFull(state) ? this.#keptLogSizes.get(0, () => this.#measureKeptLogs()) : undefined,
    ]);
    const stateContents = { known: keptLogFillers ?? [], isComplete: keptLogFillers !== undefined };
    const combined = {
      known: [...engineContents.known, ...stateContents.known],
      isComplete: engineContents.isComplete,
    };
    const engine_disk = engine && withFillers(engine, isSameDisk ? combined : engineContents);
    const state_disk = state && withFillers(state, isSameDisk ? combined : stateContents);
    return { ...reading, host: { ...reading.host, engine_disk, state_disk } };
  }

  /**
   * Measures everything only if the disk is nearly full. Otherwise it reports just the large container logs that have
   * no size limit.
   */
  async #measureEngineDisk(disk: DiskFill, engineDataFolder: string): Promise<DiskContents> {
    const isUnlimited = ({ is_unlimited }: DiskFiller): boolean => is_unlimited;
    const measureLogs = () => this.#measureContainerLogs(engineDataFolder, disk);
    if (!isNearlyFull(disk)) {
      this.#engineUsage.forget();
      const logs = await this.#containerLogSizes.get(
        this.#containerLogSizes.last?.some(isUnlimited) ? 0 : IDLE_INTERVAL,
        measureLogs,
      );
      return { known: logs?.filter(isUnlimited) ?? [], isComplete: false };
    }
    const measureUsage = async () => {
      this.#usedAtLastMeasurement = disk.used;
      const usage = await this.#options.engine.get<DiskUsageResponse>('/system/df');
      return [...toEngineFillers(usage), ...(await measureBackupFolders(engineDataFolder))];
    };
    /** Whether the used space has changed by less than 1% of the disk since the last measurement. */
    const isUnchanged =
      this.#engineUsage.last !== undefined && Math.abs(disk.used - this.#usedAtLastMeasurement) < disk.total / 100;
    const [logs, usage] = await Promise.all([
      this.#containerLogSizes.get(0, measureLogs),
      this.#engineUsage.get(isUnchanged ? IDLE_INTERVAL : 0, measureUsage),
    ]);
    return { known: [...(logs ?? []), ...(usage ?? [])], isComplete: logs !== undefined && usage !== undefined };
  }

  /** A log is flagged as unlimited (it has no size limit) only if it is also large and its task is running. */
  async #measureContainerLogs(engineDataFolder: string, { total }: DiskFill): Promise<DiskFiller[]> {
    const { engine } = this.#options;
    const logs = await listContainerLogs(engine, engineDataFolder);
    const largeBytes = Math.min(limits.unlimited_log_bytes, total / 10);
    const unlimited = new Set<string>();
    for (const { id, task, isRunning, bytes } of logs)
      if (task && isRunning && bytes >= largeBytes && (await hasUnlimitedLog(engine, id))) unlimited.add(id);
    return toLogFillers(logs, unlimited);
  }

  async #measureKeptLogs(): Promise<DiskFiller[]> {
    const { keptLogs } = this.#options;
    const names = (await findDeviceId(keptLogs)) === undefined ? [] : await readdir(keptLogs);
    return [createFiller('kept_logs', await measureDiskUsage(names.map((name) => join(keptLogs, name))))];
  }
}

interface DiskContents {
  known: DiskFiller[];
  /** Whether everything measurable was measured. Only then is the remaining used space attributed to other files. */
  isComplete: boolean;
}

function withFillers(disk: DiskFill, { known, isComplete }: DiskContents): DiskFill {
  const otherFiles = isComplete ? [createFiller('other_files', disk.used - sumBytes(known))] : [];
  return { ...disk, fillers: selectLargestFillers([...known, ...otherFiles], disk.used) };
}

const findDeviceId = (folder: string): Promise<number | undefined> =>
  stat(folder).then(
    ({ dev }) => dev,
    () => undefined,
  );

async function areOnSameDisk({ engine, state }: MeteredFolders): Promise<boolean> {
  return engine !== undefined && (await findDeviceId(engine)) === (await findDeviceId(state));
}

/** A measurement whose result is cached. It is repeated on demand, but never runs twice at once. */
class CachedMeasurement {
  /** Undefined if there is no result yet, or the last attempt failed. */
  last: DiskFiller[] | undefined;
  readonly #options: Pick<DiskContentsMeterOptions, 'clock' | 'log'>;
  #isRunning = false;
  #endedAt = -Infinity;
  #duration: Millis = 0;

  constructor(options: Pick<DiskContentsMeterOptions, 'clock' | 'log'>) {
    this.#options = options;
  }

  /**
   * Measures again if the cached result is older than `maxAge`. With a `maxAge` of 0, only the cooldown limits how
   * often that happens. Returns the latest result.
   */
  async get(maxAge: Millis, measure: () => Promise<DiskFiller[]>): Promise<DiskFiller[] | undefined> {
    const { clock } = this.#options;
    const isDue = clock.monotonic() - this.#endedAt >= Math.max(maxAge, COOLDOWN_FACTOR * this.#duration);
    if (isDue && !this.#isRunning) await resolvesWithin(clock, MEASUREMENT_WAIT, this.#run(measure));
    return this.last;
  }

  forget(): void {
    this.last = undefined;
  }

  async #run(measure: () => Promise<DiskFiller[]>): Promise<void> {
    const { clock, log } = this.#options;
    const startedAt = clock.monotonic();
    this.#isRunning = true;
    try {
      this.last = await measure();
    } catch (error) {
      this.last = undefined;
      log.debug({ reason: getErrorMessage(error) }, 'cannot measure what fills the disk');
    }
    this.#isRunning = false;
    this.#endedAt = clock.monotonic();
    this.#duration = this.#endedAt - startedAt;
  }
}

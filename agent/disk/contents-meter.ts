/**
 * Wraps a usage meter, and adds to its readings a breakdown of what takes up the disks' space (the "fillers": logs,
 * images, volumes and so on).
 *
 * Owns: the cached results, since measuring may take minutes. Never: delays a usage sample for long, or makes it fail.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { EngineClient, type EngineGuard } from '../../engine/client.js';
import { bytesOf, containerLogs, hasUnlimitedLog } from '../../engine/log-files.js';
import { VersionChoice } from '../../engine/version-choice.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/within.js';
import { isNearlyFull } from '../../model/usage/disks.js';
import type { DiskFill } from '../../proto/gen/swarm/v1/DiskFill.js';
import type { DiskFiller } from '../../proto/gen/swarm/v1/DiskFiller.js';
import type { Folders, Meter, Reading, RunningContainer } from '../usage/meter.js';
import { bytesIn, engineFillers, filler, largest, logFillers, type DiskUsageAnswer } from './fillers.js';

/** How long a sample waits for a measurement. After that, a later sample gets the result. */
const WITHIN: Millis = 3_000;
/** The interval between measurements while there is no sign of a problem. */
const QUIET: Millis = 300_000;
/** A measurement is repeated no sooner than this multiple of its own duration, so that it does not keep a disk busy. */
const REST = 20;

export interface ContentsOptions {
  meter: Meter;
  engine: Pick<EngineClient, 'get' | 'find'>;
  /** The folder of the logs that this node keeps. */
  keptLogs: string;
  clock: Clock;
  log: Log;
}

/**
 * Creates a client that pins the agent's API version, because API 1.53 drops the fields of /system/df that the meter
 * reads.
 */
export function meterClient(addr: string, guard?: EngineGuard): EngineClient {
  const options = { guard, timeout: limits.engine_act_ms, keepAlive: false };
  return new EngineClient(addr, { ...options, version: VersionChoice.forTasks(new EngineClient(addr, options)) });
}

export class ContentsMeter implements Meter {
  readonly #options: ContentsOptions;
  readonly #logs: Measurement;
  readonly #usage: Measurement;
  readonly #kept: Measurement;
  /** The used bytes of the engine's disk when the engine last measured it. */
  #usedThen = 0;

  constructor(options: ContentsOptions) {
    this.#options = options;
    this.#logs = new Measurement(options);
    this.#usage = new Measurement(options);
    this.#kept = new Measurement(options);
  }

  async read(containers: readonly RunningContainer[], folders: Folders): Promise<Reading> {
    const reading = await this.#options.meter.read(containers, folders);
    const { engine_disk: engine, state_disk: state } = reading.host;
    const isShared = await isOneDisk(folders);
    const [ofEngine, kept] = await Promise.all([
      engine && folders.engine !== undefined ? this.#ofEngine(engine, folders.engine) : { known: [], isWhole: false },
      state && isNearlyFull(state) ? this.#kept.of(0, () => this.#keptLogs()) : undefined,
    ]);
    const ofState = { known: kept ?? [], isWhole: kept !== undefined };
    const both = { known: [...ofEngine.known, ...ofState.known], isWhole: ofEngine.isWhole };
    const engine_disk = engine && withFillers(engine, isShared ? both : ofEngine);
    const state_disk = state && withFillers(state, isShared ? both : ofState);
    return { ...reading, host: { ...reading.host, engine_disk, state_disk } };
  }

  async #ofEngine(disk: DiskFill, root: string): Promise<Contents> {
    const isUnlimited = ({ is_unlimited }: DiskFiller): boolean => is_unlimited;
    const measureLogs = () => this.#containerLogs(root, disk);
    if (!isNearlyFull(disk)) {
      this.#usage.forget();
      const logs = await this.#logs.of(this.#logs.last?.some(isUnlimited) ? 0 : QUIET, measureLogs);
      return { known: logs?.filter(isUnlimited) ?? [], isWhole: false };
    }
    const measureUsage = async () => {
      this.#usedThen = disk.used;
      return engineFillers(await this.#options.engine.get<DiskUsageAnswer>('/system/df'));
    };
    const isSame = this.#usage.last !== undefined && Math.abs(disk.used - this.#usedThen) < disk.total / 100;
    const [logs, usage] = await Promise.all([
      this.#logs.of(0, measureLogs),
      this.#usage.of(isSame ? QUIET : 0, measureUsage),
    ]);
    return { known: [...(logs ?? []), ...(usage ?? [])], isWhole: logs !== undefined && usage !== undefined };
  }

  /** A log is flagged as unlimited only if it is also large and its task is running. */
  async #containerLogs(root: string, { total }: DiskFill): Promise<DiskFiller[]> {
    const { engine } = this.#options;
    const logs = await containerLogs(engine, root);
    const large = Math.min(limits.unlimited_log_bytes, total / 10);
    const unlimited = new Set<string>();
    for (const { id, task, isRunning, bytes } of logs)
      if (task && isRunning && bytes >= large && (await hasUnlimitedLog(engine, id))) unlimited.add(id);
    return logFillers(logs, unlimited);
  }

  async #keptLogs(): Promise<DiskFiller[]> {
    const { keptLogs } = this.#options;
    const names = (await deviceOf(keptLogs)) === undefined ? [] : await readdir(keptLogs);
    return [filler('kept_logs', await bytesOf(names.map((name) => join(keptLogs, name))))];
  }
}

interface Contents {
  known: DiskFiller[];
  /** Whether everything measurable was measured. Only then is the remaining used space attributed to other files. */
  isWhole: boolean;
}

function withFillers(disk: DiskFill, { known, isWhole }: Contents): DiskFill {
  const rest = isWhole ? [filler('other_files', disk.used - bytesIn(known))] : [];
  return { ...disk, fillers: largest([...known, ...rest], disk.used) };
}

const deviceOf = (folder: string): Promise<number | undefined> =>
  stat(folder).then(
    ({ dev }) => dev,
    () => undefined,
  );

async function isOneDisk({ engine, state }: Folders): Promise<boolean> {
  return engine !== undefined && (await deviceOf(engine)) === (await deviceOf(state));
}

/** A measurement whose result is cached. It is repeated on demand, but never runs twice at once. */
class Measurement {
  /** Undefined if there is no result yet, or the last attempt failed. */
  last: DiskFiller[] | undefined;
  readonly #options: Pick<ContentsOptions, 'clock' | 'log'>;
  #isRunning = false;
  #endedAt = -Infinity;
  #took: Millis = 0;

  constructor(options: Pick<ContentsOptions, 'clock' | 'log'>) {
    this.#options = options;
  }

  /** Measures again if the cached result is older than `maxAge`. Returns the latest result. */
  async of(maxAge: Millis, measure: () => Promise<DiskFiller[]>): Promise<DiskFiller[] | undefined> {
    const { clock } = this.#options;
    const isDue = clock.monotonic() - this.#endedAt >= Math.max(maxAge, REST * this.#took);
    if (isDue && !this.#isRunning) await resolvesWithin(clock, WITHIN, this.#run(measure));
    return this.last;
  }

  forget(): void {
    this.last = undefined;
  }

  async #run(measure: () => Promise<DiskFiller[]>): Promise<void> {
    const { clock, log } = this.#options;
    const began = clock.monotonic();
    this.#isRunning = true;
    try {
      this.last = await measure();
    } catch (error) {
      this.last = undefined;
      log.debug({ reason: messageOf(error) }, 'cannot measure what fills the disk');
    }
    this.#isRunning = false;
    this.#endedAt = clock.monotonic();
    this.#took = this.#endedAt - began;
  }
}

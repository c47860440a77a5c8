/**
 * Copies one container's log from the engine into the node's archive on disk, where the lines are kept after the
 * container is removed ("kept logs"). It begins at the stored read position (the timestamps of the last lines that were
 * read).
 *
 * The engine's log stream fails silently: it skips or repeats files when the log rotates, and stays empty after the
 * file was truncated. So whenever that may have happened, the tailer opens another stream, which must overlap the lines
 * that were already read. Without an overlap, the engine has dropped lines, and the tailer records a gap (a period of
 * lost lines) with the cause `rotated`.
 */
import type { EngineLogQuery } from '../../engine/streams/logs.js';
import { parseTime, SECOND, sleep, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { resolvesWithin } from '../../lib/timeout.js';
import { toLogStamp, parseLogStamp, type LogStamp } from '../../lib/log-stamp.js';
import type { ContainerDetails, Engine } from '../engine/engine.js';
import type { LogArchive } from './archive.js';
import { estimateLineBytes, type KeptLine, type KeptLogOrigin } from './block.js';
import { createGap, type KeptLogGap } from './eviction.js';
import { LogFileWatcher, type LogFileProbe } from './log-file.js';
import { getLatestStamp, createNewLineFilter, type LogReadPosition } from './position.js';
import { shouldKeepLogs, computeServiceCutoff } from './rules.js';
import { createAnomalyFinder } from './stream-anomalies.js';

/** A task's container. `origin` describes the task. */
export interface TailedContainer {
  origin: KeptLogOrigin;
  containerId: string;
  createdAt: LogStamp;
  /** The result of an earlier inspection of the container, so that it need not be inspected again. */
  inspected?: Pick<ContainerDetails, 'logPath' | 'tty'> | undefined;
}

export interface TailerDependencies extends LogFileProbe {
  engine: Pick<Engine, 'logs'> & { inspectContainer(id: string): Promise<Pick<ContainerDetails, 'logPath'>> };
  archive: LogArchive;
  clock: Clock;
}

/**
 * How a stream ended.
 * - `ended`: it has delivered all its lines.
 * - `short`: it began after the read position, so a longer tail is needed.
 * - `doubt`: it may have skipped or repeated lines, or was aborted.
 * - `blocked`: the archive accepts no more lines.
 */
type StreamResult = 'ended' | 'short' | 'doubt' | 'blocked';

/**
 * To find the read position, the tailer first asks for only this many last lines. Asking by timestamp is the last
 * resort, since the engine then reads all its log files.
 */
const TAIL_SIZES = [500, 10_000];
const TAIL_ALL = -1;
/** The only query that works on a file that begins with a hole (zeros left by a truncation). */
const TAIL_LAST_LINE = 1;
/** The engine may deliver stdout and stderr lines out of timestamp order, but by less than this. */
const STREAM_SKEW_MAX: Millis = SECOND;
/** The rate of reading is limited in windows of this length. */
const THROTTLE_WINDOW: Millis = 100;
/** A tailer whose last line is younger than this has caught up. */
const CAUGHT_UP_LAG: Millis = 50;
/** How many periodic checks pass between two attempts to read a log that the engine refuses to read. */
const CHECKS_PER_RETRY = 30;

export class Tailer {
  readonly #deps: TailerDependencies;
  readonly #origin: KeptLogOrigin;
  readonly #containerId: string;
  readonly #createdAt: LogStamp;
  readonly #inspected: TailedContainer['inspected'];
  readonly #stop = new AbortController();
  #streamAbort = new AbortController();
  #wake: () => void = () => undefined;
  /** Ends the wait for more lines to accumulate. */
  #endBatchWait: () => void = () => undefined;
  #position: LogReadPosition = {};
  #hasContainerExited = false;
  /** True once `finish` was called: the container is removed as soon as this tailer is done. */
  #isRemovalWaiting = false;
  /** Set while the engine refuses to read the log. `checks` counts the calls of `check` since the refusal. */
  #engineError: { message: string; checks: number } | undefined;
  /** Set while the node lacks the values that it must redact. The lines wait in the engine's log. */
  #withheldReason: string | undefined;
  #logFile: LogFileWatcher | undefined;
  #mayBeTruncated = false;
  /** Whether received lines were discarded, and no stream has overlapped the read position since. */
  #hasDroppedLines = false;
  /** Whether lines have arrived since the last check. */
  #hasReceivedLines = false;
  /** How old the last line was at the time when the tailer read it. */
  #lag: Millis = 0;
  /** When the current throttle window began (`since`), and how many bytes were read in it (`weight`). */
  #throttle = { since: -Infinity, weight: 0 };
  /** Resolves when all lines are read, or after `stop`. */
  readonly done: Promise<void>;

  constructor(deps: TailerDependencies, { origin, containerId, createdAt, inspected }: TailedContainer) {
    this.#deps = deps;
    this.#origin = origin;
    this.#containerId = containerId;
    this.#createdAt = createdAt;
    this.#inspected = inspected;
    this.done = this.#run();
  }

  /** Why the lines after `since` are not in the archive. Undefined if the tailer is at most briefly behind. */
  get backlog(): { since: LogStamp; why: string } | undefined {
    const since = getLatestStamp(this.#position) ?? '';
    const why = this.#engineError?.message ?? this.#withheldReason;
    if (why !== undefined) return { since, why };
    const isBehind = this.#lag > limits.log_behind_ms && !this.#deps.archive.isBlocked;
    return isBehind ? { since, why: `the node has read them only up to ${since}` } : undefined;
  }

  handleContainerExit(): void {
    if (this.#hasContainerExited) return;
    this.#hasContainerExited = true;
    this.#endBatchWait();
    this.#wake();
  }
  /** Retries at once. Call it when the engine is back, or the container runs. */
  wake(): void {
    this.#wake();
  }
  stop(): void {
    this.#stop.abort();
    this.#streamAbort.abort();
    this.#wake();
  }

  /**
   * Reads the last lines of a container that is about to be removed. Lines that are not read in time are recorded as a
   * gap.
   */
  async finish(): Promise<void> {
    const { clock } = this.#deps;
    this.#isRemovalWaiting = true;
    this.handleContainerExit();
    this.#wake();
    const isDone = await resolvesWithin(clock, limits.log_last_lines_ms, this.done);
    this.stop();
    if (!isDone) this.#recordGap('rotated');
  }

  /** Called periodically. Retries after a failure, and notices a file that changes while its stream is silent. */
  check(): void {
    const isSilent = !this.#hasReceivedLines;
    this.#hasReceivedLines = false;
    if (isSilent) this.#lag = 0;
    const hasChanged = this.#logFile?.hasChanged() ?? false;
    if (isSilent && this.#logFile?.mayHaveUnreadLines()) {
      this.#mayBeTruncated = true;
      this.#streamAbort.abort();
    }
    if (hasChanged || !this.#engineError || ++this.#engineError.checks % CHECKS_PER_RETRY === 0) this.#wake();
  }

  get #isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  async #run(): Promise<void> {
    const { archive, clock } = this.#deps;
    let hasReadToEnd = false;
    while (!this.#isStopped) {
      const woken = new Promise<void>((resolve) => (this.#wake = resolve));
      try {
        this.#position = await archive.getPosition(this.#origin.task_id);
        if (this.#position.isFinal || !shouldKeepLogs(archive.rules, this.#origin)) return;
        this.#withheldReason = undefined;
        const isFinalRead = this.#hasContainerExited;
        const result = (await archive.waitForRoom(this.#origin.task_id)) ? await this.#read(!isFinalRead) : 'blocked';
        hasReadToEnd = result === 'ended';
        if (hasReadToEnd && isFinalRead) return this.#finalize();
        if (result === 'blocked' && this.#isRemovalWaiting) return this.#recordGap('disk_full');
        if (result === 'doubt') await resolvesWithin(clock, SECOND, woken);
        else await woken;
      } catch (error) {
        if (!(error instanceof SwarmError)) throw error;
        if (hasCode(error, 'CONTAINER_NOT_FOUND')) {
          if (!hasReadToEnd && getLatestStamp(this.#position)) this.#recordGap('rotated');
          return this.#finalize();
        }
        if (hasCode(error, 'HISTORY_UNAVAILABLE') && this.#isRemovalWaiting) return this.#recordGap('disk_full');
        this.#withheldReason = hasCode(error, 'LOG_WITHHELD') ? error.message : undefined;
        if (this.#withheldReason && this.#isRemovalWaiting) return this.#recordGap('rotated');
        if (hasCode(error, 'ENGINE_REFUSED')) this.#engineError = { message: error.message, checks: 0 };
        if (this.#engineError && this.#hasContainerExited) return;
        await woken;
      }
    }
  }

  /**
   * Reads the log from the read position on. It tries ever longer tails, until a stream overlaps the lines that were
   * already read.
   */
  async #read(follow: boolean): Promise<StreamResult> {
    const { engine, archive, clock } = this.#deps;
    if (follow && !this.#logFile) {
      const { logPath: path } = this.#inspected ?? (await engine.inspectContainer(this.#containerId));
      if (path) this.#logFile = new LogFileWatcher(this.#deps, path);
    }
    if (this.#logFile?.hasHole()) return this.#readStream({ follow, tail: TAIL_LAST_LINE, since: '' });
    const lastReadStamp = getLatestStamp(this.#position);
    // The engine counts a tail from where it believes that the file ends, which is wrong after a truncation.
    const tails = lastReadStamp === undefined || this.#mayBeTruncated ? [] : TAIL_SIZES;
    for (const tail of tails) {
      const result = await this.#readStream({ follow, tail, since: '' }).catch((error: unknown) => {
        if (hasCode(error, 'ENGINE_REFUSED')) return 'short' as const;
        throw error;
      });
      if (result !== 'short') return result;
    }
    this.#mayBeTruncated = false;
    const from = lastReadStamp ?? computeServiceCutoff(archive.rules, this.#origin.service_name, clock.now());
    return this.#readStream({
      follow,
      tail: TAIL_ALL,
      since: toLogStamp(Math.max(0, parseTime(from) - STREAM_SKEW_MAX)),
    });
  }

  async #readStream(query: Pick<EngineLogQuery, 'follow' | 'tail' | 'since'>): Promise<StreamResult> {
    const { engine, archive, clock } = this.#deps;
    if (this.#isStopped) return 'doubt';
    const { signal } = (this.#streamAbort = new AbortController());
    const lastReadStamp = getLatestStamp(this.#position);
    const isNew = createNewLineFilter(this.#position);
    const findAnomaly = createAnomalyFinder(clock, this.#logFile?.isReadable ?? false);
    this.#logFile?.handleStreamOpened();
    const isLastTry = !TAIL_SIZES.includes(query.tail);
    let hasOverlap = lastReadStamp === undefined;
    try {
      const bothStreams = { ...query, stdout: true, stderr: true };
      for await (const batch of engine.logs(this.#containerId, bothStreams, signal, this.#inspected?.tty)) {
        if (signal.aborted) break;
        const lines = normalizeTimestamps(batch, clock);
        const first = lines[0]?.timestamp;
        if (first === undefined) continue;
        if (!hasOverlap && lastReadStamp !== undefined) {
          if (!isLastTry && first >= lastReadStamp) return 'short';
          if (first > lastReadStamp) this.#recordGap('rotated', first);
          hasOverlap = true;
        }
        this.#hasDroppedLines = this.#logFile?.hasLostRotatedFiles() ?? false;
        if (this.#hasDroppedLines) return 'doubt';
        const anomalyIndex = query.follow ? findAnomaly(lines) : -1;
        const isSafe = anomalyIndex < 0 || this.#logFile?.isSameFile() === true;
        await this.#addThrottled((isSafe ? lines : lines.slice(0, anomalyIndex)).filter(isNew));
        if (!isSafe) return 'doubt';
        if (archive.isFull(this.#origin.task_id) && !(await archive.waitForRoom(this.#origin.task_id)))
          return 'blocked';
      }
      if (signal.aborted) return 'doubt';
      this.#engineError = undefined;
      this.#lag = 0;
      if (!hasOverlap && !isLastTry) return 'short';
      if (this.#hasDroppedLines) this.#recordGap('rotated');
      this.#hasDroppedLines = false;
      return 'ended';
    } finally {
      this.#streamAbort.abort(); // an open stream keeps the engine's rotated files on the disk
    }
  }

  /**
   * Adds lines to the archive, and may then sleep until the throttle window ends. If the task floods its log, the sleep
   * limits the CPU that it costs. If the tailer has caught up, the sleep lets lines accumulate: the engine sends each
   * fresh line separately, which costs several times as much as a line in a batch.
   */
  async #addThrottled(lines: readonly KeptLine[]): Promise<void> {
    const { archive, clock } = this.#deps;
    this.#hasReceivedLines = true;
    const last = lines.at(-1);
    if (!last) return;
    this.#engineError = undefined;
    this.#position = archive.add(this.#origin, lines, this.#position) ?? {};
    for (const line of lines) this.#throttle.weight += estimateLineBytes(line);
    const lag = clock.now() - parseTime(last.timestamp);
    const isFlood = this.#throttle.weight >= (limits.log_read_bytes_per_second * THROTTLE_WINDOW) / SECOND;
    if (!isFlood && (lag >= CAUGHT_UP_LAG || this.#hasContainerExited)) return;
    this.#lag = lag;
    const remaining = this.#throttle.since + THROTTLE_WINDOW - clock.monotonic();
    if (remaining > 0 && isFlood) await sleep(clock, remaining);
    else if (remaining > 0)
      await resolvesWithin(clock, remaining, new Promise<void>((resolve) => (this.#endBatchWait = resolve)));
    this.#throttle = { since: clock.monotonic(), weight: 0 };
  }

  /** Stores that the whole log has been read. */
  #finalize(): void {
    if (!this.#isStopped) this.#deps.archive.add(this.#origin, [], { ...this.#position, isFinal: true });
  }
  /** Records that the lines from the read position up to `last` are lost. */
  #recordGap(cause: KeptLogGap['cause'], last = toLogStamp(this.#deps.clock.now())): void {
    const first = getLatestStamp(this.#position) ?? this.#createdAt;
    this.#deps.archive.addGap(createGap(this.#origin, { first, last }, cause));
  }
}

/** Gives each line a timestamp in the format of `LogStamp`. Some log drivers write other formats. */
export function normalizeTimestamps(lines: KeptLine[], clock: Clock): KeptLine[] {
  return lines.map((line) => {
    const timestamp = parseLogStamp(line.timestamp) ?? toLogStamp(clock.now());
    return timestamp === line.timestamp ? line : { ...line, timestamp };
  });
}

/**
 * Copies one container's log from the engine into the node's archive, beginning at the stored read position.
 *
 * The engine's log stream fails silently: it skips or repeats files when the log rotates, and stays empty after the
 * file was truncated. So in any doubt the tailer opens another stream, which must overlap the lines that were already
 * read. Without an overlap, the engine has dropped lines, and the tailer records a gap.
 */
import type { LogQuery } from '../../engine/streams/logs.js';
import { parseTime, SECOND, sleep, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { resolvesWithin } from '../../lib/within.js';
import { stampAt, stampOf, type Stamp } from '../../lib/log-stamp.js';
import type { Container, Engine } from '../engine/engine.js';
import type { Archive } from './archive.js';
import { weightOf, type Line, type Origin } from './block.js';
import { gapOf, type Gap } from './bounds.js';
import { LogFile, type HostFiles } from './log-file.js';
import { latestOf, newSince, type Position } from './position.js';
import { isKept, keptFrom } from './rules.js';
import { suspectFinder } from './suspects.js';

/** A task's container. */
export interface Followed {
  origin: Origin;
  containerId: string;
  createdAt: Stamp;
  /** From an earlier inspection, which saves further ones. */
  inspected?: Pick<Container, 'logPath' | 'tty'> | undefined;
}

export interface TailerDeps extends HostFiles {
  engine: Pick<Engine, 'logs'> & { inspectContainer(id: string): Promise<Pick<Container, 'logPath'>> };
  archive: Archive;
  clock: Clock;
}

/**
 * How a stream ended. `short`: it began after the read position. `doubt`: it may have skipped or repeated lines.
 * `blocked`: the archive accepts no more lines.
 */
type Outcome = 'ended' | 'short' | 'doubt' | 'blocked';

/**
 * The read position is first sought among this many last lines, since the engine reads all its files to find a
 * timestamp.
 */
const TAILS = [500, 10_000];
const ALL = -1;
/** The only query that works on a file that begins with a hole (zeros left by a truncation). */
const LAST = 1;
/** Lines of stdout and stderr are out of order by less than this. */
const DISORDER: Millis = SECOND;
/** The rate of reading is limited in windows of this length. */
const PACE: Millis = 100;
/** A tailer whose last line is younger than this has caught up. */
const FRESH: Millis = 50;
/** How many periodic checks pass between two attempts to read a log that the engine refuses to read. */
const REFUSED_CHECKS = 30;

export class Tailer {
  readonly #deps: TailerDeps;
  readonly #origin: Origin;
  readonly #id: string;
  readonly #createdAt: Stamp;
  readonly #inspected: Followed['inspected'];
  readonly #stop = new AbortController();
  #stream = new AbortController();
  #wake: () => void = () => undefined;
  /** Ends the wait for more lines to accumulate. */
  #hurry: () => void = () => undefined;
  #position: Position = {};
  #hasEnded = false;
  /** Whether the removal of the container is waiting for this tailer. */
  #isAwaited = false;
  #refusal: { message: string; checks: number } | undefined;
  #file: LogFile | undefined;
  #mayBeTruncated = false;
  /** Whether received lines were discarded, and no stream has overlapped the read position since. */
  #lacksLines = false;
  /** Whether lines have arrived since the last check. */
  #hasHeard = false;
  #lag: Millis = 0;
  #pace = { since: -Infinity, weight: 0 };
  /** Resolves when all lines are read, or after `stop`. */
  readonly done: Promise<void>;

  constructor(deps: TailerDeps, { origin, containerId, createdAt, inspected }: Followed) {
    this.#deps = deps;
    this.#origin = origin;
    this.#id = containerId;
    this.#createdAt = createdAt;
    this.#inspected = inspected;
    this.done = this.#run();
  }

  /** Why the lines after `since` are not in the archive. Undefined if the tailer is at most briefly behind. */
  get trouble(): { since: Stamp; why: string } | undefined {
    const since = latestOf(this.#position) ?? '';
    if (this.#refusal) return { since, why: this.#refusal.message };
    const isBehind = this.#lag > limits.log_behind_ms && !this.#deps.archive.isBlocked;
    return isBehind ? { since, why: `the node has read them only up to ${since}` } : undefined;
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#hurry();
    this.#wake();
  }
  /** Retries at once. Call it when the engine is back, or the container runs. */
  wake(): void {
    this.#wake();
  }
  stop(): void {
    this.#stop.abort();
    this.#stream.abort();
    this.#wake();
  }

  /**
   * Reads the last lines of a container that is about to be removed. Lines that are not read in time are recorded as a
   * gap.
   */
  async finish(): Promise<void> {
    const { clock } = this.#deps;
    this.#isAwaited = true;
    this.end();
    this.#wake();
    const isDone = await resolvesWithin(clock, limits.log_last_lines_ms, this.done);
    this.stop();
    if (!isDone) this.#noteGap('rotated');
  }

  /** Called periodically. Retries after a failure, and notices a file that changes while its stream is silent. */
  check(): void {
    const isSilent = !this.#hasHeard;
    this.#hasHeard = false;
    if (isSilent) this.#lag = 0;
    const hasChanged = this.#file?.hasChanged() ?? false;
    if (isSilent && this.#file?.isAhead()) {
      this.#mayBeTruncated = true;
      this.#stream.abort();
    }
    if (hasChanged || !this.#refusal || ++this.#refusal.checks % REFUSED_CHECKS === 0) this.#wake();
  }

  get #isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  async #run(): Promise<void> {
    const { archive, clock } = this.#deps;
    let hasSeenEnd = false;
    while (!this.#isStopped) {
      const woken = new Promise<void>((resolve) => (this.#wake = resolve));
      try {
        this.#position = await archive.positionOf(this.#origin.task_id);
        if (this.#position.isFinal || !isKept(archive.rules, this.#origin)) return;
        const isLast = this.#hasEnded;
        const outcome = (await archive.hasRoom(this.#origin.task_id)) ? await this.#read(!isLast) : 'blocked';
        hasSeenEnd = outcome === 'ended';
        if (hasSeenEnd && isLast) return this.#finalize();
        if (outcome === 'blocked' && this.#isAwaited) return this.#noteGap('disk_full');
        if (outcome === 'doubt') await resolvesWithin(clock, SECOND, woken);
        else await woken;
      } catch (error) {
        if (!(error instanceof SwarmError)) throw error;
        if (hasCode(error, 'CONTAINER_NOT_FOUND')) {
          if (!hasSeenEnd && latestOf(this.#position)) this.#noteGap('rotated');
          return this.#finalize();
        }
        if (hasCode(error, 'HISTORY_UNAVAILABLE') && this.#isAwaited) return this.#noteGap('disk_full');
        if (hasCode(error, 'ENGINE_REFUSED')) this.#refusal = { message: error.message, checks: 0 };
        if (this.#refusal && this.#hasEnded) return;
        await woken;
      }
    }
  }

  async #read(follow: boolean): Promise<Outcome> {
    const { engine, archive, clock } = this.#deps;
    if (follow && !this.#file) {
      const { logPath: path } = this.#inspected ?? (await engine.inspectContainer(this.#id));
      if (path) this.#file = new LogFile(this.#deps, path);
    }
    if (this.#file?.hasHole()) return this.#take({ follow, tail: LAST, since: '' });
    const latest = latestOf(this.#position);
    // The engine counts a tail from where it believes that the file ends, which is wrong after a truncation.
    const tails = latest === undefined || this.#mayBeTruncated ? [] : TAILS;
    for (const tail of tails) {
      const outcome = await this.#take({ follow, tail, since: '' }).catch((error: unknown) => {
        if (hasCode(error, 'ENGINE_REFUSED')) return 'short' as const;
        throw error;
      });
      if (outcome !== 'short') return outcome;
    }
    this.#mayBeTruncated = false;
    const from = latest ?? keptFrom(archive.rules, this.#origin.service_name, clock.now());
    return this.#take({ follow, tail: ALL, since: stampAt(Math.max(0, parseTime(from) - DISORDER)) });
  }

  async #take(query: Pick<LogQuery, 'follow' | 'tail' | 'since'>): Promise<Outcome> {
    const { engine, archive, clock } = this.#deps;
    if (this.#isStopped) return 'doubt';
    const { signal } = (this.#stream = new AbortController());
    const latest = latestOf(this.#position);
    const isNew = newSince(this.#position);
    const findSuspect = suspectFinder(clock, this.#file?.isReadable ?? false);
    this.#file?.noteNewStream();
    const isLastTry = !TAILS.includes(query.tail);
    let isJoined = latest === undefined;
    try {
      const bothStreams = { ...query, stdout: true, stderr: true };
      for await (const batch of engine.logs(this.#id, bothStreams, signal, this.#inspected?.tty)) {
        if (signal.aborted) break;
        const lines = stamped(batch, clock);
        const first = lines[0]?.timestamp;
        if (first === undefined) continue;
        if (!isJoined && latest !== undefined) {
          if (!isLastTry && first >= latest) return 'short';
          if (first > latest) this.#noteGap('rotated', first);
          isJoined = true;
        }
        this.#lacksLines = this.#file?.hasLostParts() ?? false;
        if (this.#lacksLines) return 'doubt';
        const suspect = query.follow ? findSuspect(lines) : -1;
        const isSafe = suspect < 0 || this.#file?.isSame() === true;
        await this.#add((isSafe ? lines : lines.slice(0, suspect)).filter(isNew));
        if (!isSafe) return 'doubt';
        if (archive.isFull(this.#origin.task_id) && !(await archive.hasRoom(this.#origin.task_id))) return 'blocked';
      }
      if (signal.aborted) return 'doubt';
      this.#refusal = undefined;
      this.#lag = 0;
      if (!isJoined && !isLastTry) return 'short';
      if (this.#lacksLines) this.#noteGap('rotated');
      this.#lacksLines = false;
      return 'ended';
    } finally {
      this.#stream.abort(); // an open stream keeps the engine's rotated files on the disk
    }
  }

  /**
   * Adds lines to the archive, and may then sleep, for two reasons. A flood gets only a share of the CPU. And the
   * engine sends each fresh line separately, which costs several times as much as a line in a batch.
   */
  async #add(lines: readonly Line[]): Promise<void> {
    const { archive, clock } = this.#deps;
    this.#hasHeard = true;
    const last = lines.at(-1);
    if (!last) return;
    this.#refusal = undefined;
    this.#position = archive.add(this.#origin, lines, this.#position) ?? {};
    for (const line of lines) this.#pace.weight += weightOf(line);
    const lag = clock.now() - parseTime(last.timestamp);
    const isFlood = this.#pace.weight >= (limits.log_read_bytes_per_second * PACE) / SECOND;
    if (!isFlood && (lag >= FRESH || this.#hasEnded)) return;
    this.#lag = lag;
    const early = this.#pace.since + PACE - clock.monotonic();
    if (early > 0 && isFlood) await sleep(clock, early);
    else if (early > 0) await resolvesWithin(clock, early, new Promise<void>((resolve) => (this.#hurry = resolve)));
    this.#pace = { since: clock.monotonic(), weight: 0 };
  }

  #finalize(): void {
    if (!this.#isStopped) this.#deps.archive.add(this.#origin, [], { ...this.#position, isFinal: true });
  }
  /** Records that the lines from the read position up to `last` are lost. */
  #noteGap(cause: Gap['cause'], last = stampAt(this.#deps.clock.now())): void {
    const first = latestOf(this.#position) ?? this.#createdAt;
    this.#deps.archive.addGap(gapOf(this.#origin, { first, last }, cause));
  }
}

/** Gives each line a timestamp in the format of `LogStamp`. Some log drivers write other formats. */
export function stamped(lines: Line[], clock: Clock): Line[] {
  return lines.map((line) => {
    const timestamp = stampOf(line.timestamp) ?? stampAt(clock.now());
    return timestamp === line.timestamp ? line : { ...line, timestamp };
  });
}

/** Runs restic commands on one repository. Each command ends in bounded time if the backup target fails or hangs. */
import { readLines } from '../../engine/streams/lines.js';
import { throttleBulk } from '../../lib/bulk-throttle.js';
import type { Cancel, Millis } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import type { CallProgress } from '../../model/volume/calls/calls.js';
import type { ResticContainer } from './restic-container.js';
import { streamExec, type ExecRequest, type ByteSource } from '../exec/exec.js';
import {
  ResticErrorCollector,
  createProgressReader,
  parseResticLine,
  withoutTimes,
  type ResticLine,
} from './output.js';
import { ACTIVITY_SCRIPT, parseActivity } from './activity.js';
import type { ResticSnapshot } from './snapshots.js';
import { StallWatchdog } from './watchdog.js';

export interface ResticRunOptions {
  input?: ByteSource;
  onProgress?: (progress: CallProgress) => void;
  /** A restore prints its summary when it has written the files, and then verifies them. */
  onSummary?: () => void;
  /** Whether this failure is returned in the result instead of being thrown. */
  isAcceptable?: (failure: Error, errors: ResticErrorCollector) => boolean;
}

export interface ResticResult {
  /** The lines of standard output, without the progress lines. */
  lines: string[];
  summary: ResticLine;
  /** What restic has written to its standard error. */
  detail: string;
  /** The failure that `isAcceptable` has accepted, if any. */
  failure: Error | undefined;
}

/** The commands that may move much data. */
const LONG_RUNNING_COMMANDS = new Set(['backup', 'restore', 'dump', 'prune', 'check']);

export class Restic {
  readonly container: ResticContainer;
  /** The repository's path below the target's address. */
  readonly folder: string;
  /** For how long each command may wait at the memory gate, unless that is the gate's default. */
  readonly maxWait: Millis | undefined;

  constructor(container: ResticContainer, folder: string, maxWait?: Millis) {
    this.maxWait = maxWait;
    this.container = container;
    this.folder = folder;
  }

  /** The repository's address as users know it. */
  get address(): string {
    return `${this.container.access.address.text}/${this.folder}`;
  }

  /** Throws an error that names the cause if restic fails, and passes on errors of `options.input`. */
  async run(args: readonly string[], options: ResticRunOptions = {}): Promise<ResticResult> {
    const command = new ResticCommand(this, args, options, this.container.signal);
    const lines: string[] = [];
    let summary: ResticLine = {};
    let lastLine = '';
    const readProgress = createProgressReader(args[0] ?? '');
    for await (const line of readLines(command.output())) {
      if (withoutTimes(line) !== lastLine) command.watchdog.recordProgress();
      lastLine = withoutTimes(line);
      const json = parseResticLine(line);
      const progress = readProgress(json);
      if (progress) options.onProgress?.(progress);
      else if (json?.message_type !== 'summary') lines.push(line);
      else {
        summary = json;
        options.onSummary?.();
      }
    }
    return { lines, summary, detail: command.errors.detail, failure: command.acceptedFailure };
  }

  /** Streams the output of a command that prints data. */
  stream(args: readonly string[]): ByteSource {
    const start = (signal: AbortSignal): ResticCommand => new ResticCommand(this, args, {}, signal);
    return async function* (signal) {
      const command = start(signal);
      for await (const data of command.output()) {
        const resume = command.watchdog.pause();
        yield data;
        resume();
      }
    };
  }

  /** Runs a command with `--json`, and parses its output. */
  async runJson<Result>(args: readonly string[]): Promise<Result | undefined> {
    const text = (await this.run([...args, '--json'])).lines.join('\n');
    return text.trim() === '' ? undefined : (JSON.parse(text) as Result);
  }

  /**
   * Takes no lock by default, so that it also works with the lock of a restic that has crashed, and with a target that
   * is full or read-only.
   */
  async listSnapshots({ lock = false } = {}): Promise<ResticSnapshot[]> {
    return this.#cacheSnapshots(
      (await this.runJson<ResticSnapshot[] | null>(['snapshots', ...(lock ? [] : ['--no-lock'])])) ?? [],
    );
  }

  /** Lists the snapshots, and returns which of them `restic forget` would remove with these options. */
  async planRetention(
    keepOptions: readonly string[],
  ): Promise<{ snapshots: ResticSnapshot[]; expired: ResticSnapshot[] }> {
    if (keepOptions.length === 0) return { snapshots: await this.listSnapshots(), expired: [] };
    type Group = Record<'keep' | 'remove', ResticSnapshot[] | null>;
    const groups = (await this.runJson<Group[] | null>(['forget', '--dry-run', '--no-lock', ...keepOptions])) ?? [];
    const expired = groups.flatMap(({ remove }) => remove ?? []);
    return { snapshots: this.#cacheSnapshots([...groups.flatMap(({ keep }) => keep ?? []), ...expired]), expired };
  }

  /**
   * The snapshots that an earlier command has listed. Snapshots may have been added or
   * removed since, but they never change.
   */
  get cachedSnapshots(): ResticSnapshot[] | undefined {
    const { snapshotCache, held, deps } = this.container;
    return held ? deps.knownSnapshots.get(held.id) : snapshotCache.get(this.address);
  }

  async init(): Promise<void> {
    await this.run(['init', '--json']);
  }

  #cacheSnapshots(snapshots: ResticSnapshot[]): ResticSnapshot[] {
    const { snapshotCache, held, deps } = this.container;
    if (held) deps.knownSnapshots.record(held.id, snapshots);
    else snapshotCache.set(this.address, snapshots);
    return snapshots;
  }
}

/** Resolves with undefined if the repository does not exist. */
export const ignoreMissingRepository = <Result>(work: Promise<Result>): Promise<Result | undefined> =>
  work.catch((error: unknown) => {
    if (!hasCode(error, 'REPOSITORY_MISSING')) throw error;
    return undefined;
  });

/** One restic process, with a watchdog that aborts it if it stalls. */
class ResticCommand {
  readonly errors: ResticErrorCollector;
  readonly watchdog: StallWatchdog;
  acceptedFailure: Error | undefined;
  readonly #container: ResticContainer;
  readonly #folder: string;
  readonly #args: readonly string[];
  readonly #exec: Omit<ExecRequest, 'command'>;
  readonly #signal: AbortSignal;
  readonly #maxWait: Millis | undefined;

  constructor(
    { container, folder, address, maxWait }: Restic,
    args: readonly string[],
    options: ResticRunOptions,
    signal: AbortSignal,
  ) {
    const [name = ''] = args;
    const { clock } = container.deps;
    const { root, links, target } = container.layout;
    const stallTimeout =
      LONG_RUNNING_COMMANDS.has(name) || args.includes('--prune')
        ? limits.restic_stall_ms
        : limits.restic_short_stall_ms;
    const giveUp = new AbortController();
    this.#container = container;
    this.#folder = folder;
    this.#args = args;
    this.#signal = AbortSignal.any([signal, giveUp.signal]);
    this.#maxWait = maxWait;
    this.errors = new ResticErrorCollector(name, address, container.grant?.holderName);
    this.watchdog = new StallWatchdog({
      clock,
      stallTimeout,
      readActivity: async () => parseActivity(await container.runShell(ACTIVITY_SCRIPT)),
      onStall: () => giveUp.abort(this.errors.createStallError(stallTimeout)),
      onStarvation: (ms) => giveUp.abort(swarmError('RESTIC_STARVED', { command: name, limit: formatMillis(ms) })),
    });
    this.#exec = {
      containerId: container.id,
      name: 'restic',
      input: options.input && this.#pauseWatchdogDuringReads(options.input),
      onError: (line) => {
        const error = this.errors.handleLine(
          line.replaceAll(links, target).replaceAll(root, ''),
          clock.monotonic() - this.watchdog.starvedTime,
          stallTimeout,
        );
        if (error) giveUp.abort(error);
      },
      interrupt: () => container.remove(),
      failure: (code) => {
        const failure = this.errors.createExitError(code, container.memoryBytes);
        if (!options.isAcceptable?.(failure, this.errors)) return failure;
        this.acceptedFailure = failure;
        return undefined;
      },
    };
  }

  async *output(): AsyncGenerator<Buffer> {
    const { deps, access } = this.#container;
    let leaveGate: Cancel | undefined;
    try {
      const resume = this.watchdog.pause();
      leaveGate = await deps.memoryGate.enter({ maxWait: this.#maxWait, signal: this.#signal });
      const repository = await this.#container.locateRepository(this.#folder, this.#signal);
      resume();
      const command = [...access.program, '--repo', repository, ...access.options, ...this.#args];
      yield* streamExec(deps, { ...this.#exec, command }, this.#signal);
    } finally {
      leaveGate?.();
      this.watchdog.stop();
    }
  }

  /**
   * Pauses the watchdog while waiting for input. The input may be a database dump that prints nothing for a long time,
   * which does not mean that the backup target hangs.
   */
  #pauseWatchdogDuringReads(input: ByteSource): ByteSource {
    const { watchdog } = this;
    return async function* (signal) {
      let resume = watchdog.pause();
      for await (const data of throttleBulk(input(signal))) {
        resume();
        yield data;
        resume = watchdog.pause();
      }
      resume();
    };
  }
}

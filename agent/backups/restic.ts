/** Runs restic commands on one repository. Each command ends in bounded time if the backup target fails or hangs. */
import { linesOf } from '../../engine/streams/lines.js';
import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { CallProgress } from '../../model/volume/calls/calls.js';
import type { ResticContainer } from './container.js';
import { execute, type Exec, type Source } from '../exec/exec.js';
import { Complaints, createProgressReader, parseLine, withoutTimes, type ResticLine } from './output.js';
import type { Snapshot } from './snapshots.js';
import { Watchdog } from './watchdog.js';

export interface RunOptions {
  input?: Source;
  onProgress?: (progress: CallProgress) => void;
  /** Whether this failure is returned in the result instead of being thrown. */
  accepts?: (failure: Error, complaints: Complaints) => boolean;
}

export interface Ran {
  /** The lines of standard output, without the progress lines. */
  lines: string[];
  summary: ResticLine;
  /** What restic has written to its standard error. */
  detail: string;
  /** The failure that `isAcceptable` has accepted, if any. */
  failure: Error | undefined;
}

/** The commands that may move much data. */
const LONG = new Set(['backup', 'restore', 'dump', 'prune', 'check']);

export class Restic {
  readonly container: ResticContainer;
  /** The repository's path below the target's address. */
  readonly folder: string;

  constructor(container: ResticContainer, folder: string) {
    this.container = container;
    this.folder = folder;
  }

  /** The repository's address as users know it. */
  get address(): string {
    return `${this.container.access.address.text}/${this.folder}`;
  }

  /** Throws an error that names the cause if restic fails, and passes on errors of `options.input`. */
  async run(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    const command = new Command(this, args, options, this.container.signal);
    const lines: string[] = [];
    let summary: ResticLine = {};
    let last = '';
    const readProgress = createProgressReader(args[0] ?? '');
    for await (const line of linesOf(command.output())) {
      if (withoutTimes(line) !== last) command.watchdog.hear();
      last = withoutTimes(line);
      const json = parseLine(line);
      const progress = readProgress(json);
      if (progress) options.onProgress?.(progress);
      else if (json?.message_type === 'summary') summary = json;
      else lines.push(line);
    }
    return { lines, summary, detail: command.complaints.detail, failure: command.accepted };
  }

  /** Streams the output of a command that prints data. */
  source(args: readonly string[]): Source {
    const start = (signal: AbortSignal): Command => new Command(this, args, {}, signal);
    return async function* (signal) {
      const command = start(signal);
      for await (const data of command.output()) {
        const resume = command.watchdog.excuse();
        yield data;
        resume();
      }
    };
  }

  /** Runs a command with `--json`, and parses its output. */
  async json<Answer>(args: readonly string[]): Promise<Answer | undefined> {
    const text = (await this.run([...args, '--json'])).lines.join('\n');
    return text.trim() === '' ? undefined : (JSON.parse(text) as Answer);
  }

  /**
   * Takes no lock by default, so that it also works with a dead run's lock, and with a target that is full or
   * read-only.
   */
  async snapshots({ lock = false } = {}): Promise<Snapshot[]> {
    return this.#listed((await this.json<Snapshot[] | null>(['snapshots', ...(lock ? [] : ['--no-lock'])])) ?? []);
  }

  /** Lists the snapshots, and returns which of them `restic forget` would remove with these options. */
  async planRetention(policy: readonly string[]): Promise<{ snapshots: Snapshot[]; expired: Snapshot[] }> {
    if (policy.length === 0) return { snapshots: await this.snapshots(), expired: [] };
    type Group = Record<'keep' | 'remove', Snapshot[] | null>;
    const groups = (await this.json<Group[] | null>(['forget', '--dry-run', '--no-lock', ...policy])) ?? [];
    const expired = groups.flatMap(({ remove }) => remove ?? []);
    return { snapshots: this.#listed([...groups.flatMap(({ keep }) => keep ?? []), ...expired]), expired };
  }

  /**
   * The snapshots that an earlier call in the same container pool has listed. Snapshots may have been added or removed
   * since, but they never change.
   */
  get knownSnapshots(): Snapshot[] | undefined {
    return this.container.listings.get(this.address);
  }

  async init(): Promise<void> {
    await this.run(['init', '--json']);
  }

  #listed(snapshots: Snapshot[]): Snapshot[] {
    this.container.listings.set(this.address, snapshots);
    return snapshots;
  }
}

/** Resolves with undefined if the repository does not exist. */
export const unlessMissing = <Result>(work: Promise<Result>): Promise<Result | undefined> =>
  work.catch((error: unknown) => {
    if (!hasCode(error, 'REPOSITORY_MISSING')) throw error;
    return undefined;
  });

/** One restic process, with a watchdog that aborts it if it stalls. */
class Command {
  readonly complaints: Complaints;
  readonly watchdog: Watchdog;
  accepted: Error | undefined;
  readonly #container: ResticContainer;
  readonly #exec: Exec;
  readonly #signal: AbortSignal;

  constructor(
    { container, folder, address }: Restic,
    args: readonly string[],
    options: RunOptions,
    signal: AbortSignal,
  ) {
    const [name = ''] = args;
    const { clock } = container.deps;
    const { program, inside, options: common } = container.access;
    const patience = LONG.has(name) || args.includes('--prune') ? limits.restic_stall_ms : limits.restic_short_stall_ms;
    const hopeless = new AbortController();
    this.#container = container;
    this.#signal = AbortSignal.any([signal, hopeless.signal]);
    this.complaints = new Complaints(name, address);
    this.watchdog = new Watchdog({
      clock,
      patience,
      bytesRead: async () => Number(/rchar: (\d+)/.exec(await container.shell('cat /proc/$(pidof restic)/io'))?.[1]),
      onStall: () => hopeless.abort(this.complaints.stalled(patience)),
    });
    this.#exec = {
      containerId: container.id,
      command: [...program, '--repo', `${inside}/${folder}`, ...common, ...args],
      name: 'restic',
      input: options.input && this.#excused(options.input),
      onError: (line) => {
        const error = this.complaints.hear(line.replaceAll(container.layout.root, ''), clock.monotonic(), patience);
        if (error) hopeless.abort(error);
      },
      interrupt: () => container.remove(),
      failure: (code) => {
        const failure = this.complaints.failure(code);
        if (!options.accepts?.(failure, this.complaints)) return failure;
        this.accepted = failure;
        return undefined;
      },
    };
  }

  async *output(): AsyncGenerator<Buffer> {
    try {
      yield* execute(this.#container.deps, this.#exec, this.#signal);
    } finally {
      this.watchdog.stop();
    }
  }

  /**
   * Pauses the watchdog while waiting for input. A dump may print nothing for a long time, which is not the target's
   * fault.
   */
  #excused(input: Source): Source {
    const { watchdog } = this;
    return async function* (signal) {
      let resume = watchdog.excuse();
      for await (const data of input(signal)) {
        resume();
        yield data;
        resume = watchdog.excuse();
      }
      resume();
    };
  }
}

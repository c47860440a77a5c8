/** Records `swarm status` at intervals, as a monitoring system does. The rules compare what it says with what happens. */
import { parseTime, SECOND, sleep, type Millis } from '../lib/clock.js';
import type { Backend } from './backend.js';
import type { FollowReport, StatusReport, VolumeRisk } from './history.js';
import { MAIN_STACK } from './project/stack-file.js';

const INTERVAL: Millis = 10 * SECOND;
const TIMEOUT: Millis = 10 * SECOND;

/** What the test reads of `swarm status --format json`. It leaves out empty fields. */
interface StatusJson {
  readonly Time: string;
  readonly IsOwnCopy?: boolean;
  readonly Counts?: object;
  readonly UnderWay?: readonly string[];
  readonly Troubles?: readonly { Problems?: readonly { Rule: string; Labels?: Record<string, string> }[] }[];
  readonly DataAtRisk?: readonly {
    Volume: string;
    Protection: VolumeRisk['protection'];
    SavedUntil?: string;
    BackupAt?: string;
  }[];
}

const findJsonLine = (output: string): string | undefined =>
  output.split('\n').find((each) => each.startsWith('{') && each.endsWith('}'));

/** Returns undefined unless the managers have answered. `at`: when the command began. */
export function parseStatus(output: string, at: Millis): StatusReport | undefined {
  const line = findJsonLine(output);
  const status = line === undefined ? undefined : (JSON.parse(line) as StatusJson);
  if (!status?.Counts || status.IsOwnCopy) return undefined;
  const { Time, Troubles = [], UnderWay = [], DataAtRisk = [] } = status;
  return {
    at,
    isBusy: UnderWay.some((work) => !work.includes(' does not follow branch ')),
    problems: Troubles.flatMap(({ Problems = [] }) =>
      Problems.map(({ Rule, Labels = {} }) => ({ rule: Rule, labels: Labels })),
    ),
    risks: DataAtRisk.map(({ Volume, Protection, SavedUntil, BackupAt }) => ({
      ...(BackupAt && { backupAt: at - (parseTime(Time) - parseTime(BackupAt)) }),
      volume: Volume,
      protection: Protection,
      // People read an age, and that does not depend on the host's clock.
      savedUntil: SavedUntil ? at - (parseTime(Time) - parseTime(SavedUntil)) : undefined,
    })),
  };
}

interface FollowJson {
  readonly follow?: {
    readonly pause: { cause: string } | null;
    readonly commits: readonly { id: string; outcome: string; waits_for: string | null; revision: number | null }[];
  };
}

/** Returns undefined unless the stack follows a branch. */
function parseFollow(output: string, at: Millis, end: Millis): FollowReport | undefined {
  const { follow } = JSON.parse(findJsonLine(output) ?? '{}') as FollowJson;
  const commits = follow?.commits.map(({ id, outcome, waits_for, revision }) => ({
    ...{ id, outcome },
    ...{ waitsFor: waits_for ?? undefined, revision: revision ?? undefined },
  }));
  return commits && { at, end, pause: follow?.pause?.cause, commits };
}

export class Monitor {
  readonly reports: StatusReport[] = [];
  readonly followReports: FollowReport[] = [];
  /** Only `sample` adds reports. */
  isPaused = false;
  readonly #hasPushed: () => boolean;
  readonly #backend: Backend;
  readonly #host: string;
  #isStopped = false;

  constructor(backend: Backend, host: string, hasPushed: () => boolean) {
    this.#hasPushed = hasPushed;
    this.#backend = backend;
    this.#host = host;
  }

  /** Resolves soon after `stop`. */
  async run(): Promise<void> {
    const { clock } = this.#backend;
    for (let due = clock.now() + INTERVAL; !this.#isStopped; await sleep(clock, SECOND)) {
      if (this.isPaused || clock.now() < due) continue;
      await this.sample();
      if (this.#hasPushed()) await this.#sampleFollow();
      due = clock.now() + INTERVAL;
    }
  }
  stop(): void {
    this.#isStopped = true;
  }

  async sample(): Promise<StatusReport | undefined> {
    const at = this.#backend.clock.now();
    const report = parseStatus(await this.#readJson('status'), at);
    if (report) this.reports.push(report);
    return report;
  }

  async #sampleFollow(): Promise<void> {
    const { clock } = this.#backend;
    const at = clock.now();
    const report = parseFollow(await this.#readJson('stack', 'follow', MAIN_STACK), at, clock.now());
    if (report) this.followReports.push(report);
  }

  async #readJson(...args: string[]): Promise<string> {
    let output = '';
    await this.#backend.run({
      ...{ host: this.#host, args: [...args, '--format', 'json'], files: {}, answer: 'n', timeout: TIMEOUT },
      onOutput: (text) => (output += text),
    });
    return output;
  }
}

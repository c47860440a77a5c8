/** A git repository with one branch, and the leader's work on its host. The real `stack deploy-commit` deploys. */
import { hash } from 'node:crypto';
import { toFlagValue } from '../../../model/questions/consent.js';
import type { CommitDeploy, GitRepository } from '../../../history/backend.js';
import { must } from '../../../lib/assert.js';
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import type { CommitDeployOutcome, FollowRunner } from '../../../manager/services/follows/runner.js';
import { DEPLOY_COMMIT_COMMAND, type CommitDeployJob, type CommitDeployResult } from '../../../model/follow/job.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import type { Terminal } from '../data/terminal.js';
import type { Host } from '../host/host.js';
import type { Process } from '../host/process.js';
import { CHECKOUT } from './project-folder.js';

const [POLL_TIME, FETCH_TIME]: [Millis, Millis] = [100, 500];
const OUTCOMES = { done: 'ok', refused: 'failed', unknown: 'unknown' } as const;

const listFlags = (consents: readonly string[]): string[] =>
  consents.map((consent) => `--accept=${toFlagValue(consent)}`);
const refuseSsh = (): never => {
  throw new Error('the simulated repository has no SSH server');
};

export class SimulatedRepository implements GitRepository {
  readonly url = 'https://git.test/acme/shop.git';
  readonly #commits = new Map<string, Readonly<Record<string, string>>>();
  readonly #deploys: { -readonly [Key in keyof CommitDeploy]: CommitDeploy[Key] }[] = [];
  readonly #clock: Clock;
  readonly #terminal: Terminal;
  #head = '';

  constructor(clock: Clock, terminal: Terminal) {
    this.#clock = clock;
    this.#terminal = terminal;
  }

  push(files: Readonly<Record<string, string>>): string {
    this.#head = hash('sha1', this.#head + JSON.stringify(files));
    this.#commits.set(this.#head, files);
    return this.#head;
  }
  listDeploys(): readonly CommitDeploy[] {
    return this.#deploys;
  }

  createRunner(host: Host, process: Process): FollowRunner {
    return {
      generateDeployKey: refuseSsh,
      scanHostKeys: refuseSsh,
      findHead: (_follow, signal) => sleep(process.clock, POLL_TIME, signal).then(() => this.#head),
      checkOut: async ({ id: stack, spec }, _head, signal) => {
        const commit = { id: this.#head, author: 'ana', subject: 'Change the shop', is_modified: false };
        await sleep(process.clock, FETCH_TIME, signal);
        return {
          commit,
          usesBuildKit: false,
          deploy: ({ holder, consents, buildLimits }, deploySignal) => {
            const job = { stack, spec, commit, consents, buildLimits, checkout: CHECKOUT };
            const call = { caller: { kind: 'user', holder }, author: commit.author, signal: deploySignal } as const;
            return process.receive(this.#deploy(host, process, job, call));
          },
          remove: () => Promise.resolve(),
        };
      },
    };
  }

  /** The command ends with its daemon, and when the daemon cancels it. */
  async #deploy(host: Host, process: Process, job: CommitDeployJob, call: ClusterCall): Promise<CommitDeployOutcome> {
    const clock = this.#clock;
    const { id: commit } = job.commit;
    const chunks: { at: Millis; text: string }[] = [];
    const index = this.#deploys.push({
      ...{ commit, host: host.hostname, start: clock.now(), chunks },
      ...{ outcome: 'unknown', acceptedFlags: listFlags(job.consents), missingFlags: [] },
    });
    const deploy = must(this.#deploys[index - 1], 'the deploy of a commit');
    const isKilled = (): boolean => !process.isAlive || call.signal.aborted;
    const release = process.holds(() => (deploy.end ??= clock.now()));
    try {
      const running = this.#terminal.run(`stack ${DEPLOY_COMMIT_COMMAND} --format json`, {
        ...{ host, identity: call, isKilled, cwd: CHECKOUT, stdin: JSON.stringify(job), waitsForBackups: true },
        files: { ...this.#commits.get(commit) },
        patience: limits.follow_deploy_ms,
        onOutput: (text) => void (isKilled() || chunks.push({ at: clock.now(), text })),
      });
      const { answer, output: log, json } = await raceWithAbort(running, call.signal);
      const { error, missing_consents, warnings = [] } = JSON.parse(json) as CommitDeployResult;
      if (!isKilled())
        Object.assign(deploy, { outcome: OUTCOMES[answer], missingFlags: listFlags(missing_consents ?? []) });
      return { ...(error && { error }), ...(missing_consents && { missing_consents }), warnings, log };
    } finally {
      release();
      deploy.end ??= clock.now();
    }
  }
}

/** The deploy of the new head of a followed branch. */
import type { Clock } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import type { BuildCalls, BuildLimits } from '../../../model/follow/build-calls.js';
import { stripControlCharacters } from '../../../model/follow/output.js';
import type { GitCommit, StackFollow } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { BackgroundJobs } from '../../loops/background-jobs.js';
import { waitForStore } from '../../loops/wait-for-store.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { createStackLogRedactor } from '../../rules/objects/variables.js';
import type { Store, StoreMoment } from '../../store/types.js';
import {
  isRunObsolete,
  withAttempt,
  withFetchFailure,
  withOutcome,
  withoutNews,
  type FollowRunPlan,
} from './decide.js';
import { planFollowUpdate } from './record.js';
import type { CommitCheckout, CommitDeployOutcome, FollowRunner } from './runner.js';

/** The name under which histories and the timeline show the deploys of commits. */
const CLIENT_NAME = 'git';

export interface FollowRunOptions {
  store: Store;
  clock: Clock;
  log: Log;
  runner: FollowRunner;
  callNode: CallNode;
  dial: TaskContainerAccess['dial'];
  /** The leader's own node. */
  nodeId: string;
  jobs: Pick<BackgroundJobs, 'retry' | 'runWithTimeout'>;
  /** Called when another commit may be built, while this one may still roll out. */
  onBuilt: () => void;
}

interface BuildNode {
  id: string;
  limits: BuildLimits;
  /** Lines for the log. */
  notes: string[];
}

const toSwarmError = (error: unknown): SwarmError =>
  error instanceof SwarmError ? error : swarmError('INTERNAL', { detail: getErrorMessage(error) });

type RecordChange = (follow: StackFollow, moment: StoreMoment) => StackFollow;

export class FollowRun {
  readonly #options: FollowRunOptions;
  readonly #plan: FollowRunPlan;
  readonly #follow: StackFollow;
  readonly #attemptId: string;

  constructor(options: FollowRunOptions, plan: FollowRunPlan) {
    this.#options = options;
    this.#plan = plan;
    this.#follow = plan.started;
    this.#attemptId = plan.attemptId;
  }

  get isObsolete(): boolean {
    return isRunObsolete(this.#stored, this.#plan);
  }
  get phase(): 'fetching' | 'attempting' {
    return this.#stored?.attempt?.id === this.#attemptId ? 'attempting' : 'fetching';
  }

  /** Stores each failure. Rejects only with the reason of `signal`. */
  async run(signal: AbortSignal): Promise<void> {
    const checkout = await this.#checkOut(this.#plan.head, signal);
    if (!checkout) return;
    try {
      if (checkout.commit.id === this.#stored?.tried_commit)
        return await this.#writeUnlessObsolete((follow, { now }) => withoutNews(follow, now));
      if (!(await this.#begin(checkout.commit))) return;
      const outcome = await this.#deploy(checkout, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        return { error: toSwarmError(error), log: '' };
      });
      await this.#storeOutcome(this.#redact(outcome));
    } finally {
      await checkout.remove();
    }
  }

  #storeOutcome(outcome: CommitDeployOutcome): Promise<void> {
    return this.#write((follow, moment) => withOutcome(moment, follow, this.#attemptId, outcome));
  }

  /** Every role reads the outcome. The files of a commit may have a sealed value, and a build may print one. */
  #redact({ log, error, warnings = [], plan = '', ...outcome }: CommitDeployOutcome): CommitDeployOutcome {
    const redactor = createStackLogRedactor(this.#options.store.view, this.#follow.id);
    // A colour code within a value would hide it from the redactor.
    const redact = (text: string): string => redactor(stripControlCharacters(text));
    return {
      ...outcome,
      log: redact(log),
      plan: redact(plan),
      warnings: warnings.map((warning) => redact(warning)),
      ...(error && { error: { code: error.code, retryable: error.retryable, message: redact(error.message) } }),
    };
  }

  async #checkOut(head: string, signal: AbortSignal): Promise<CommitCheckout | undefined> {
    try {
      return await this.#options.runner.checkOut(this.#follow, head, signal);
    } catch (cause) {
      const error = toSwarmError(cause);
      if (error.code !== 'GIT_COMMIT_REFUSED') return this.#failFetch(cause, signal);
      if (await this.#begin({ id: head, author: '', subject: '', is_modified: false }))
        await this.#storeOutcome({ error, log: '' });
      return undefined;
    }
  }

  async #failFetch(cause: unknown, signal: AbortSignal): Promise<undefined> {
    signal.throwIfAborted();
    const error = toSwarmError(cause);
    const log = error.cause === undefined ? '' : getErrorMessage(error.cause);
    await this.#writeUnlessObsolete((follow, { now }) => withFetchFailure(follow, error, log, now));
  }

  /** Stores the attempt, and returns whether it may go on. */
  async #begin(commit: GitCommit): Promise<boolean> {
    await this.#writeUnlessObsolete((follow, { now }) => withAttempt(follow, this.#attemptId, commit, now));
    return this.#isPreparing;
  }

  async #deploy(checkout: CommitCheckout, signal: AbortSignal): Promise<CommitDeployOutcome> {
    const { store, clock, dial, nodeId, onBuilt } = this.#options;
    const { id: stack, spec } = this.#follow;
    const { usesBuildKit } = checkout;
    const node = await this.#chooseBuildNode(usesBuildKit, signal).catch((error: unknown) => {
      // A new leader's own agent may not have reconnected yet.
      throw swarmError('FOLLOW_INTERRUPTED', { why: getErrorMessage(error) });
    });
    let hasBuilt = false;
    const request = {
      holder: {
        ...{ id: '', name: CLIENT_NAME, role: spec.role, stacks: [stack], shared: spec.shared },
        followAttempt: { stack, attemptId: this.#attemptId },
      },
      consents: this.#stored?.approval?.error_codes ?? [],
      pullsImages: this.#stored?.pulls_images === true,
      buildLimits: node.limits,
      dialBuilder: node.id === nodeId ? undefined : () => dial(node.id, signal),
      onBuild: () => void (hasBuilt = true),
    };
    const ended = new AbortController();
    const deployed = checkout.deploy(request, signal).finally(() => ended.abort());
    const built = Promise.allSettled([waitForStore({ store, clock, signal: ended.signal }, () => !this.#isPreparing)])
      .then(() => this.#endBuild(node, { stack, usesBuildKit, hasBuilt }))
      .finally(onBuilt);
    await Promise.allSettled([deployed, built]);
    const [outcome, endError] = [await deployed, await built];
    const notes = [
      ...(hasBuilt ? node.notes : []),
      ...(endError ? [`the build cache was not trimmed: ${endError.message}`] : []),
    ];
    const noteLines = notes.map((note) => `Warning: ${note}\n`).join('');
    this.#options.runner.liveLogs?.append(stack, this.#attemptId, noteLines);
    const log = outcome.log + noteLines;
    const isNodeLost = endError?.code === 'NODE_AWAY' || endError?.code === 'NODE_CALL_BROKEN';
    if (!outcome.error || !isNodeLost) return { ...outcome, log };
    return { error: swarmError('FOLLOW_INTERRUPTED', { why: 'the node that built it does not answer' }), log };
  }

  /** The leader builds in place of a node that is lost or removed. */
  async #chooseBuildNode(usesBuildKit: boolean, signal: AbortSignal): Promise<BuildNode> {
    const { store, callNode, nodeId } = this.#options;
    const { build_node: ref } = this.#follow.spec;
    const begin = async (id: string, notes: string[]): Promise<BuildNode> => {
      const buildLimits = await callNode(id, 'build-begin', { stack: this.#follow.id, usesBuildKit }, { signal });
      return { id, limits: buildLimits, notes };
    };
    if (ref === '') return begin(nodeId, []);
    try {
      return await begin(resolveNode(store.view, ref).id, []);
    } catch (error) {
      signal.throwIfAborted();
      return begin(nodeId, [`the leader builds in place of node ${ref}: ${getErrorMessage(error)}`]);
    }
  }

  /** Also runs after a cancelled build, which leaves a cache too. Returns the call's error, if anything was built. */
  async #endBuild({ id }: BuildNode, request: BuildCalls['build-end']['request']): Promise<SwarmError | undefined> {
    const { callNode, jobs, log } = this.#options;
    try {
      await jobs.runWithTimeout(limits.follow_fetch_ms, (signal) => callNode(id, 'build-end', request, { signal }));
      return undefined;
    } catch (error) {
      log.info({ node: id, reason: getErrorMessage(error) }, 'a node has not cleaned up after a build');
      return request.hasBuilt ? toSwarmError(error) : undefined;
    }
  }

  get #stored(): StackFollow | undefined {
    return this.#options.store.view.stackFollows.get(this.#follow.id);
  }
  get #isPreparing(): boolean {
    const attempt = this.#stored?.attempt;
    return attempt?.id === this.#attemptId && attempt.state === 'preparing';
  }

  #writeUnlessObsolete(change: RecordChange): Promise<void> {
    return this.#write((follow, moment) => (isRunObsolete(follow, this.#plan) ? follow : change(follow, moment)));
  }
  #write(change: RecordChange): Promise<void> {
    const { store, clock, jobs } = this.#options;
    return jobs.retry(() =>
      store.update((view) => {
        const stored = view.stackFollows.get(this.#follow.id);
        return stored ? planFollowUpdate(view, change(stored, { view, now: clock.now() })) : [];
      }),
    );
  }
}

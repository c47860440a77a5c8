/** The deploy of the new head of a followed branch. */
import type { Clock } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { Mutex } from '../../../lib/mutex.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import type { BuildCalls, BuildLimits } from '../../../model/follow/build-calls.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { GitCommit, StackFollow } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { BackgroundJobs } from '../../loops/background-jobs.js';
import { waitForStore } from '../../loops/wait-for-store.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import { createStackLogRedactor } from '../../rules/objects/variables.js';
import type { Store } from '../../store/types.js';
import {
  isRunObsolete,
  toStorableOutcome,
  withAttempt,
  withFetchFailure,
  withOutcome,
  withPollDone,
} from './decide.js';
import { updateFollow } from './record.js';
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
  /** Held from the fetch until the revision is stored, so that the swarm builds one commit at a time. */
  buildMutex: Mutex;
}

interface BuildNode {
  id: string;
  limits: BuildLimits;
  /** Lines for the log. */
  notes: string[];
}

const toSwarmError = (error: unknown): SwarmError =>
  error instanceof SwarmError ? error : swarmError('INTERNAL', { detail: getErrorMessage(error) });

export class FollowRun {
  readonly #options: FollowRunOptions;
  /** The record as it was when this run began. */
  readonly #follow: StackFollow;
  readonly #attemptId: string;

  constructor(options: FollowRunOptions, follow: StackFollow, attemptId: string) {
    this.#options = options;
    this.#follow = follow;
    this.#attemptId = attemptId;
  }

  get isObsolete(): boolean {
    return isRunObsolete(this.#stored, this.#follow, this.#attemptId);
  }

  /** Stores each failure. Rejects only with the reason of `signal`. */
  async run(head: string, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const release = await acquire(this.#options.buildMutex, signal);
    let checkout: CommitCheckout | undefined;
    try {
      checkout = await this.#checkOut(head, signal);
      if (checkout?.commit.id === this.#follow.tried_commit) return await this.#writeUnlessObsolete(withPollDone);
      if (!checkout || !(await this.#begin(checkout.commit))) return;
      const outcome = await this.#deploy(checkout, release, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        return { error: toSwarmError(error), log: '' };
      });
      const level = getClusterLevel(this.#options.store.view);
      await this.#write((follow) =>
        withOutcome(follow, this.#attemptId, toStorableOutcome(this.#redact(outcome), level), clock.now()),
      );
    } finally {
      await checkout?.remove();
      release();
    }
  }

  /** Every role reads the outcome. A build gets no sealed variable, but the files of a commit may have the same value. */
  #redact({ log, error, ...outcome }: CommitDeployOutcome): CommitDeployOutcome {
    const redact = createStackLogRedactor(this.#options.store.view, this.#follow.id);
    return {
      ...outcome,
      log: redact(log),
      ...(error && { error: { code: error.code, retryable: error.retryable, message: redact(error.message) } }),
    };
  }

  async #checkOut(head: string, signal: AbortSignal): Promise<CommitCheckout | undefined> {
    const { runner, clock } = this.#options;
    try {
      return await runner.checkOut(this.#follow, head, signal);
    } catch (cause) {
      const error = toSwarmError(cause);
      if (error.code !== 'GIT_COMMIT_REFUSED') return this.#failFetch(cause, signal);
      if (await this.#begin({ id: head, author: '', subject: '', is_modified: false }))
        await this.#write((follow) => withOutcome(follow, this.#attemptId, { error, log: '' }, clock.now()));
      return undefined;
    }
  }

  async #failFetch(cause: unknown, signal: AbortSignal): Promise<undefined> {
    signal.throwIfAborted();
    const error = toSwarmError(cause);
    const log = error.cause === undefined ? '' : getErrorMessage(error.cause);
    await this.#writeUnlessObsolete((follow) => withFetchFailure(follow, error, log, this.#options.clock.now()));
  }

  /** Stores the attempt, and returns whether it may go on. */
  async #begin(commit: GitCommit): Promise<boolean> {
    await this.#writeUnlessObsolete((follow) =>
      withAttempt(follow, this.#attemptId, commit, this.#options.clock.now()),
    );
    return this.#isPreparing;
  }

  /** Calls `onBuilt` when the next commit may be built, while this one may still roll out. */
  async #deploy(checkout: CommitCheckout, onBuilt: () => void, signal: AbortSignal): Promise<CommitDeployOutcome> {
    const { store, clock, dial, nodeId } = this.#options;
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
      buildLimits: node.limits,
      dialBuilder: node.id === nodeId ? undefined : () => dial(node.id, signal),
      onBuild: () => void (hasBuilt = true),
    };
    const ended = new AbortController();
    const deployed = checkout.deploy(request, signal).finally(() => ended.abort());
    const built = Promise.allSettled([waitForStore({ store, clock, signal: ended.signal }, () => !this.#isPreparing)])
      .then(() => this.#endBuild(node, { usesBuildKit, hasBuilt }))
      .finally(onBuilt);
    await Promise.allSettled([deployed, built]);
    const [outcome, endError] = [await deployed, await built];
    const notes = [
      ...(hasBuilt ? node.notes : []),
      ...(endError ? [`the build cache was not trimmed: ${endError.message}`] : []),
    ];
    const log = [outcome.log, ...notes.map((note) => `Warning: ${note}\n`)].join('');
    const isNodeLost = endError?.code === 'NODE_AWAY' || endError?.code === 'NODE_CALL_BROKEN';
    if (!outcome.error || !isNodeLost) return { ...outcome, log };
    return { error: swarmError('FOLLOW_INTERRUPTED', { why: 'the node that built it does not answer' }), log };
  }

  /** The leader builds in place of a node that is lost or removed. */
  async #chooseBuildNode(usesBuildKit: boolean, signal: AbortSignal): Promise<BuildNode> {
    const { store, callNode, nodeId } = this.#options;
    const { build_node: ref } = this.#follow.spec;
    const begin = async (id: string, notes: string[]): Promise<BuildNode> => {
      const buildLimits = await callNode(id, 'build-begin', { usesBuildKit }, { signal });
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

  #writeUnlessObsolete(change: (follow: StackFollow) => StackFollow): Promise<void> {
    return this.#write((follow) => (isRunObsolete(follow, this.#follow, this.#attemptId) ? follow : change(follow)));
  }
  #write(change: (follow: StackFollow) => StackFollow): Promise<void> {
    const { store, jobs } = this.#options;
    return jobs.retry(() =>
      store.update((view) => {
        const stored = view.stackFollows.get(this.#follow.id);
        const next = stored && change(stored);
        return next && !isSameMessage(next, stored) ? [updateFollow(next)] : [];
      }),
    );
  }
}

/** Waits for the mutex, and returns the function that releases it. */
async function acquire(mutex: Mutex, signal: AbortSignal): Promise<() => void> {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const acquired = new Promise<void>((resolve) => {
    void mutex.run(() => {
      resolve();
      return released;
    });
  });
  await raceWithAbort(acquired, signal).catch((error: unknown) => {
    release();
    throw error;
  });
  return release;
}

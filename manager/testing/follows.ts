import assert from 'node:assert/strict';
import { sleep, type Millis } from '../../lib/clock.js';
import { SwarmError, swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import type { ClusterApi, ClusterCall } from '../../model/cluster-api.js';
import { getFollowState } from '../../model/follow/state.js';
import { findLastRequestedRevision } from '../../model/revision/stack-history.js';
import type { ControlStackFollowRequest } from '../../proto/gen/swarm/v1/ControlStackFollowRequest.js';
import type { FollowStackRequestInput } from '../../proto/gen/swarm/v1/FollowStackRequest.js';
import type { GitCommit, ServiceSpec, StackFollow } from '../../proto/types.js';
import type { CallNode } from '../access/tunnels/node-calls.js';
import { FollowLoop } from '../services/follows/follow-loop.js';
import type { CommitCheckout, FollowRunner } from '../services/follows/runner.js';
import { apiWith } from './api.js';
import { DeployWorld } from './deploys.js';
import { serviceOf, whole } from './roles.js';

export const BUILD_MS: Millis = 20_000;
const FAILED_BUILD_LOG = 'sent 1 MB\rsent 2 MB\r\r\n\x1b[91msyn\x1b[0mtax \u202eerror\n';
export const ANA: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };

export const createWebSpec = (tag: string, stack = 'shop'): ServiceSpec =>
  serviceOf(stack, 'web', {
    mode: { replicated: { replicas: 1 } },
    task_template: { container_spec: { image: `web:${tag}` } },
  });

const toCommit = (tag: string): GitCommit => ({
  id: Buffer.from(tag).toString('hex').padEnd(40, '0'),
  author: 'Bo',
  subject: tag,
  is_modified: false,
});

/**
 * For tests: a leader that follows a repository in memory. A commit is the tag of the stack's one image, as in
 * `DeployWorld`. Besides, the build of "unbuildable" fails, "loses-data" needs consent, and "huge-repository" is refused.
 * The build of "slow" takes half an hour, "warns" has a warning, and "TAG#2" is another commit with the files of "TAG".
 */
export class FollowWorld implements FollowRunner {
  readonly world: DeployWorld;
  readonly api: ClusterApi;
  /** The stack and the commit of each build that has begun. */
  readonly builds: string[] = [];
  /** The ids of the nodes that have prepared for a build. */
  readonly buildNodes: string[] = [];
  /** The consents that the last deploy has got. */
  consents: readonly string[] = [];
  head = 'v1';
  polls = 0;
  isReachable = true;
  hostKeys = ['ssh-ed25519 AAAA', 'ssh-rsa BBBB'];
  lostNodes: string[] = [];
  concurrentBuilds = { now: 0, most: 0 };
  #loop: FollowLoop | undefined;

  private constructor(world: DeployWorld) {
    this.world = world;
    this.api = apiWith({ store: world.store, clock: world.clock, random: world.random, sshKeys: this });
  }

  static async start(world?: DeployWorld): Promise<FollowWorld> {
    const follows = new FollowWorld(world ?? (await DeployWorld.start()));
    await follows.changeLeader();
    return follows;
  }
  /** Returns a world in which the stack "shop" follows the branch, and serves "v1". */
  static async startDeployed(): Promise<FollowWorld> {
    const follows = await FollowWorld.start();
    await follows.follow();
    await follows.awaitState('deployed');
    return follows;
  }

  get record(): StackFollow {
    return this.world.store.view.stackFollows.get('shop') ?? assert.fail('shop follows no branch');
  }
  /** The commits of the revisions that were no rollbacks. */
  get deployed(): string[] {
    return this.world.revisions.flatMap(({ cause, commit }) => (cause === 'deployed' && commit ? commit.subject : []));
  }

  follow(request: FollowStackRequestInput = {}): Promise<StackFollow> {
    const spec = { url: 'git@example.com:shop.git', ...request.spec };
    return this.api.followStack(whole('followStack', { stack: 'shop', ...request, spec }), ANA);
  }
  control(action: ControlStackFollowRequest['action'], commit = ''): Promise<StackFollow> {
    return this.api.controlStackFollow({ stack: 'shop', action, commit }, ANA);
  }
  awaitState(state: ReturnType<typeof getFollowState>): Promise<void> {
    return this.world.until(
      () => getFollowState(this.record) === state && this.record.attempt?.commit.subject === this.head,
    );
  }
  /** Pushes a commit, and lets time pass until it is in this state. */
  push(tag: string, state: ReturnType<typeof getFollowState>): Promise<void> {
    this.head = tag;
    return this.awaitState(state);
  }

  async changeLeader(): Promise<void> {
    await this.#loop?.stop();
    await this.world.changeLeader();
    const { store, clock, random } = this.world;
    const callNode = ((node: string, name: string) => {
      if (this.lostNodes.includes(node))
        return Promise.reject(swarmError('NODE_CALL_BROKEN', { node, detail: 'lost' }));
      if (name === 'build-begin') this.buildNodes.push(node);
      return Promise.resolve({ memoryBytes: 1 });
    }) as CallNode;
    const onFatal = (error: unknown): void => assert.ifError(error);
    const dial = () => assert.fail('nothing is built');
    this.#loop = new FollowLoop({
      store,
      clock,
      random,
      log: silentLog,
      onFatal,
      runner: this,
      callNode,
      dial,
      nodeId: 'n1',
    });
    this.#loop.start();
  }

  generateDeployKey(comment: string) {
    return Promise.resolve({ privateKey: 'the private key', publicKey: `ssh-ed25519 CCCC ${comment}` });
  }
  scanHostKeys(): Promise<string[]> {
    return Promise.resolve(this.hostKeys);
  }
  findHead(): Promise<string> {
    const detail = `no answer after ${++this.polls} ms`;
    if (!this.isReachable) return Promise.reject(swarmError('GIT_UNREACHABLE', { what: 'the branch', detail }));
    return Promise.resolve(toCommit(this.head).id);
  }
  checkOut({ id: stack }: StackFollow): Promise<CommitCheckout> {
    const { head: tag, world } = this;
    if (tag === 'huge-repository') return Promise.reject(swarmError('GIT_COMMIT_REFUSED', { why: 'it is too large' }));
    const commit = toCommit(tag);
    const deploy: CommitCheckout['deploy'] = async ({ holder, consents, pullsImages, onBuild }, signal) => {
      this.consents = consents;
      onBuild();
      await this.#build(
        `${stack} ${tag}${pullsImages ? ' --pull' : ''}`,
        tag.startsWith('slow') ? 30 * 60_000 : BUILD_MS,
        signal,
      );
      if (tag === 'unbuildable' || this.lostNodes.includes(this.buildNodes.at(-1) ?? ''))
        return { error: swarmError('BUILD_FAILED', { service: 'web', platform: 'linux' }), log: FAILED_BUILD_LOG };
      if (tag.startsWith('loses-data') && !consents.includes('EMPTY_DATA=shop_web'))
        return {
          error: swarmError('EMPTY_DATA', { changes: 'web starts empty' }),
          missing_consents: ['EMPTY_DATA=shop_web'],
          plan: 'environment.MODE: one -> two',
          log: '',
        };
      const spec = createWebSpec(tag.replace(/#.*/, ''), stack);
      const follows = findLastRequestedRevision(world.store.view.stackRevisions.byStack(stack))?.request_id ?? '';
      const request = world.request([spec], { stack, follows, commit, rollback_on_failure: true });
      try {
        await this.api.deployStack(request, { caller: { kind: 'user', holder }, signal });
        return { log: 'deployed', warnings: tag === 'warns' ? ['the key "build" has no effect'] : [] };
      } catch (error) {
        assert.ok(error instanceof SwarmError);
        return { error, log: '' };
      }
    };
    return Promise.resolve({ commit, usesBuildKit: false, deploy, remove: () => Promise.resolve() });
  }

  async #build(name: string, ms: Millis, signal: AbortSignal): Promise<void> {
    const count = this.concurrentBuilds;
    this.builds.push(name);
    count.most = Math.max(count.most, ++count.now);
    await sleep(this.world.clock, ms, signal).finally(() => count.now--);
  }
}

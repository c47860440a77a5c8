/**
 * This host's membership in a swarm. It is in one of three states:
 * - none: the host is in no swarm.
 * - running: a SwarmMember holds the agent, and the manager if there is one.
 * - blocked: the membership is stored in the state directory, but autolock or a damaged file keeps it from starting.
 *
 * The commands in this folder (such as init, join and leave) change the membership.
 *
 * This class owns the SwarmMember, and resumes it from the state directory.
 * It never runs two changes at the same time.
 */
import type { StopReason } from '../../agent/agent.js';
import { assert } from '../../lib/assert.js';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import type { Manager } from '../../manager/manager.js';
import { applyAddressChange, detectClone } from '../address/watch.js';
import { SwarmMember } from '../member.js';
import type { MemberDependencies } from '../member/dependencies.js';
import type { LifecyclePart } from '../parts.js';
import { saveNodeState } from '../state/directory.js';
import { isBlockingError, loadMembership } from './resume.js';

export interface MembershipWatcher {
  /** Called when this host has become a member, or has resumed its membership. */
  onMember?: () => void;
  onManager?: MemberDependencies['onManager'];
  /** Called when this node can begin to read the cluster's state through another node's manager. */
  onRemoteReads?: MemberDependencies['onRemoteReads'];
}

export class HostMembership implements LifecyclePart {
  /** What a new SwarmMember needs. */
  readonly dependencies: MemberDependencies;
  readonly #watchers: MembershipWatcher[] = [];
  #member: SwarmMember | undefined;
  #blockingError: SwarmError | undefined;
  #currentChange: string | undefined;

  constructor(dependencies: Omit<MemberDependencies, keyof MembershipWatcher>) {
    this.dependencies = {
      ...dependencies,
      onManager: (manager) => this.#watchers.forEach((watcher) => watcher.onManager?.(manager)),
      onRemoteReads: () => this.#watchers.forEach((watcher) => watcher.onRemoteReads?.()),
    };
  }

  start(): Promise<void> {
    return this.resumeOrBlock();
  }
  async stop(reason?: StopReason): Promise<void> {
    await this.#member?.stop(reason);
  }
  /** Watchers are called in the order in which they were added. */
  watch(watcher: MembershipWatcher): void {
    this.#watchers.push(watcher);
  }

  get member(): SwarmMember | undefined {
    return this.#member;
  }
  /** Why the membership in the state directory is not in use: it is locked, or one of its files is damaged. */
  get blocked(): SwarmError | undefined {
    return this.#blockingError;
  }
  get isChanging(): boolean {
    return this.#currentChange !== undefined;
  }

  /** Returns this host's manager. Throws the error of `createNoManagerError` if none is running. */
  requireManager(): Manager {
    const manager = this.#member?.manager;
    if (!manager) throw this.createNoManagerError();
    return manager;
  }
  createNoManagerError(): SwarmError {
    if (!this.#member) return this.#blockingError ?? swarmError('NO_MANAGER', {});
    const { error, state, lossAdvice } = this.#member;
    if (error instanceof SwarmError && error.code === 'NODE_REMOVED') return error;
    if (state.role === 'manager' && error) return swarmError('MANAGER_DOWN', { why: getErrorMessage(error) });
    const refusal = swarmError('NOT_A_MANAGER', {});
    return lossAdvice === '' ? refusal : new SwarmError(refusal.code, `${refusal.message} ${lossAdvice}.`);
  }
  assertNotBlocked(): void {
    if (this.#blockingError) throw this.#blockingError;
  }
  /** Throws unless this host is in no swarm. */
  assertInactive(): void {
    this.assertNotBlocked();
    if (this.#member) throw swarmError('ALREADY_IN_SWARM', {});
  }

  /** Runs a change of the membership, which may use the methods below. Throws MEMBERSHIP_BUSY if another is running. */
  async change<T>(description: string, run: () => Promise<T>): Promise<T> {
    if (this.#currentChange) throw swarmError('MEMBERSHIP_BUSY', { what: this.#currentChange });
    this.#currentChange = description;
    try {
      return await run();
    } finally {
      this.#currentChange = undefined;
    }
  }

  setMember(member: SwarmMember): void {
    assert(!this.#member, 'a host is a member of one cluster');
    this.#member = member;
    for (const watcher of this.#watchers) watcher.onMember?.();
  }
  /** Forgets the member, which must have stopped. */
  clearMember(): void {
    this.#member = undefined;
  }
  /** Call this when the reason for `blocked` is gone. */
  unblock(): void {
    this.#blockingError = undefined;
  }

  /**
   * Starts the member that is stored in the state directory, if any. First adopts a new address of the host, unless the
   * host turns out to be a clone of a machine that still runs. Throws SWARM_LOCKED, UNLOCK_KEY_WRONG, STATE_FORMAT,
   * NODE_DAMAGED, and STATE_DAMAGED for the agent's state.
   */
  async resume(unlockKey?: Uint8Array): Promise<void> {
    const { dependencies } = this;
    const opened = await loadMembership(dependencies, unlockKey);
    if (!opened) return;
    const { state: stored, identity, keys } = opened;
    const state = await detectClone(stored, applyAddressChange(stored, dependencies), identity, dependencies);
    if (state !== stored) {
      await saveNodeState(dependencies.stateDir, state).catch((error: unknown) =>
        dependencies.log.error(
          { reason: getErrorMessage(error) },
          'cannot save the new address of this host: the next start detects it again',
        ),
      );
    }
    const member = await SwarmMember.start(dependencies, state, identity, { keys });
    this.setMember(member);
    await member.finishResume();
  }

  /** Like `resume`, but a membership that is locked or damaged becomes `blocked`. */
  async resumeOrBlock(): Promise<void> {
    try {
      await this.resume();
    } catch (error) {
      if (!isBlockingError(error)) throw error;
      this.#blockingError = error;
      this.dependencies.log.error({ code: error.code }, error.message);
    }
  }

  /**
   * Resumes the membership that a change has left on disk. If that fails, exits the process. Otherwise the host would
   * appear to be in no swarm, and `swarm init` could delete its state.
   */
  async resumeOrExit(unlockKey: Uint8Array | undefined): Promise<void> {
    try {
      await this.resume(unlockKey);
    } catch (error) {
      this.dependencies.onFatal(error);
      throw error;
    }
  }

  /** Stops whatever still runs of the member, and resumes it from the state directory. Containers keep running. */
  async restart(member: SwarmMember, reason?: StopReason): Promise<void> {
    const { unlockKey } = member.keys ?? {};
    await member.stop(reason);
    this.clearMember();
    await this.resumeOrExit(unlockKey);
  }
}

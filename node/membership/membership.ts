/**
 * This host's membership in a swarm. There is either none, or a blocked one (locked or damaged), or a running
 * SwarmMember, which holds the agent and the manager. The commands in this folder change the membership.
 *
 * Owns: the SwarmMember, and resuming it from the state directory.
 * Never: runs two changes at the same time.
 */
import type { StopReason } from '../../agent/agent.js';
import { assert } from '../../lib/assert.js';
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import type { Manager } from '../../manager/manager.js';
import { hereNow, unlessCopied } from '../address/watch.js';
import { Member } from '../member.js';
import type { MemberDependencies } from '../member/dependencies.js';
import type { Part } from '../parts.js';
import { saveNodeState } from '../state/directory.js';
import { isBlocked, openMembership } from './resume.js';

export interface MembershipWatcher {
  /** Called when this host has become a member, or has resumed its membership. */
  onMember?: () => void;
  onManager?: MemberDependencies['onManager'];
  onRemoteReads?: MemberDependencies['onRemoteReads'];
}

export class Membership implements Part {
  /** What a new SwarmMember needs. */
  readonly dependencies: MemberDependencies;
  readonly #watchers: MembershipWatcher[] = [];
  #member: Member | undefined;
  #blocked: SwarmError | undefined;
  #changing: string | undefined;

  constructor(host: Omit<MemberDependencies, keyof MembershipWatcher>) {
    this.dependencies = {
      ...host,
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

  get member(): Member | undefined {
    return this.#member;
  }
  /** Why the membership in the state directory is not in use: it is locked, or one of its files is damaged. */
  get blocked(): SwarmError | undefined {
    return this.#blocked;
  }
  get isChanging(): boolean {
    return this.#changing !== undefined;
  }

  /** Returns this host's manager. Throws the error of `createNoManagerError` if none is running. */
  manager(): Manager {
    const manager = this.#member?.manager;
    if (!manager) throw this.whyNoManager();
    return manager;
  }
  whyNoManager(): SwarmError {
    if (!this.#member) return this.#blocked ?? swarmError('NO_MANAGER', {});
    const { error, state } = this.#member;
    if (error instanceof SwarmError && error.code === 'NODE_REMOVED') return error;
    return state.role === 'manager' && error
      ? swarmError('MANAGER_DOWN', { why: messageOf(error) })
      : swarmError('NOT_A_MANAGER', {});
  }
  assertNotBlocked(): void {
    if (this.#blocked) throw this.#blocked;
  }
  assertInactive(): void {
    this.assertNotBlocked();
    if (this.#member) throw swarmError('ALREADY_IN_SWARM', {});
  }

  /** Runs a change of the membership, which may use the methods below. Throws MEMBERSHIP_BUSY if another is running. */
  async change<T>(what: string, run: () => Promise<T>): Promise<T> {
    if (this.#changing) throw swarmError('MEMBERSHIP_BUSY', { what: this.#changing });
    this.#changing = what;
    try {
      return await run();
    } finally {
      this.#changing = undefined;
    }
  }

  adopt(member: Member): void {
    assert(!this.#member, 'a host is a member of one cluster');
    this.#member = member;
    for (const watcher of this.#watchers) watcher.onMember?.();
  }
  /** Forgets the member, which must have stopped. */
  dismiss(): void {
    this.#member = undefined;
  }
  /** Call this when the reason for `blocked` is gone. */
  unblock(): void {
    this.#blocked = undefined;
  }

  /**
   * Starts the member that is stored in the state directory, if any. Throws SWARM_LOCKED, UNLOCK_KEY_WRONG,
   * STATE_FORMAT, NODE_DAMAGED, and STATE_DAMAGED for the agent's state.
   */
  async resume(unlockKey?: Uint8Array): Promise<void> {
    const { dependencies } = this;
    const opened = await openMembership(dependencies, unlockKey);
    if (!opened) return;
    const { state: stored, identity, keys } = opened;
    const state = await unlessCopied(stored, hereNow(stored, dependencies), identity, dependencies);
    if (state !== stored) {
      await saveNodeState(dependencies.stateDir, state).catch((error: unknown) =>
        dependencies.log.error(
          { reason: messageOf(error) },
          'cannot save the new address of this host: the next start detects it again',
        ),
      );
    }
    const member = await Member.start(dependencies, state, identity, { keys });
    this.adopt(member);
    await member.resumed();
  }

  /** Like `resume`, but a membership that is locked or damaged becomes `blocked`. */
  async resumeOrBlock(): Promise<void> {
    try {
      await this.resume();
    } catch (error) {
      if (!isBlocked(error)) throw error;
      this.#blocked = error;
      this.dependencies.log.error({ code: error.code }, error.message);
    }
  }

  /**
   * Resumes what a change has left on disk, or exits the process: on an inactive host, `swarm init` could delete that
   * state.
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
  async restart(member: Member, reason?: StopReason): Promise<void> {
    const { unlockKey } = member.keys ?? {};
    await member.stop(reason);
    this.dismiss();
    await this.resumeOrExit(unlockKey);
  }
}

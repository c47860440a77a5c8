/**
 * Everything that runs while this host is a member of a swarm: its identity and certificate renewal, the agent, and on
 * a manager node the manager. The manager can start and stop at run time, while the agent and its containers keep
 * running.
 *
 * Owns: the list of these parts, and how they are wired together.
 * Never: decides whether this host is a member; membership/ does.
 */
import type { StopReason } from '../agent/agent.js';
import type { Measured } from '../agent/usage/measured.js';
import type { PublishedAt } from '../api/host.js';
import type { Clock, Millis } from '../lib/clock.js';
import { freeBytes } from '../lib/disk.js';
import { messageOf } from '../lib/errors.js';
import { resolvesWithin } from '../lib/within.js';
import type { Manager } from '../manager/manager.js';
import { LiveIdentity, type Identity } from '../proto/rpc/identity.js';
import { otherManagers } from './address/known-managers.js';
import { DiskRoom } from './disk-room.js';
import { earlinessOf, expiryOf } from './identity/files.js';
import { Renewal, throughManagers } from './identity/renewal.js';
import { RootReconciler } from './identity/root-reconciler.js';
import { IdentityStore } from './identity/store.js';
import type { KeyFile } from './keys/key-file.js';
import { AgentHost } from './member/agent-host.js';
import { ClockCheck } from './member/clock-check.js';
import { CopyGuard } from './member/copy-guard.js';
import type { MemberDependencies } from './member/dependencies.js';
import { ManagerHost, type ManagerOrigin } from './member/manager-host.js';
import { roleActs } from './member/role-acts.js';
import { requestDemotion } from './membership/demotion.js';
import { RoleReconciler } from './membership/role-reconciler.js';
import { inOrder, stoppedTogether, type Part } from './parts.js';
import { RemoteReads } from './remote-reads.js';
import type { NodeState } from './state/directory.js';
import { NodeFile } from './state/node-file.js';

/**
 * How long a resumed manager delays its start so that its agent can first connect to another manager. After a daemon
 * crash, the node is marked down unless it has a session within seconds, and reading the raft log would delay that.
 */
const AGENT_FIRST: Millis = 1_000;

export class Member {
  readonly identity: LiveIdentity;
  /** Reads the swarm's state through another node's manager. */
  readonly remote: RemoteReads;
  readonly #clock: Clock;
  readonly #file: NodeFile;
  readonly #managerHost: ManagerHost;
  readonly #agentHost: AgentHost;
  readonly #clockCheck: ClockCheck;
  readonly #copy: CopyGuard;
  readonly #roles: RoleReconciler;
  readonly #parts: Required<Part>;

  /** Starts all parts except a resumed manager, which opens after `commitMembership` or `finishResume`. */
  static async start(
    dependencies: MemberDependencies,
    state: NodeState,
    identity: Identity,
    origin: ManagerOrigin = {},
  ): Promise<Member> {
    const member = new Member(dependencies, state, new LiveIdentity(identity), origin);
    await member.#parts.start();
    return member;
  }

  private constructor(
    dependencies: MemberDependencies,
    state: NodeState,
    identity: LiveIdentity,
    origin: ManagerOrigin,
  ) {
    const { stateDir, clock, random, log } = dependencies;
    const file = new NodeFile(dependencies, state);
    const identities = new IdentityStore(stateDir, identity, origin.keys?.cipher);
    const room: DiskRoom = new DiskRoom({
      folder: stateDir,
      freeBytes: dependencies.freeBytes ?? freeBytes,
      fillers: () => agentHost.agent.measured?.host.state_disk?.fillers ?? [],
      clock,
      log,
      onChange: () => {
        roles.changed();
        agentHost.agent.describe();
      },
    });
    const manager: ManagerHost = new ManagerHost({
      ...dependencies,
      ...origin,
      identity,
      identities,
      file,
      room,
      onHalted: () => roles.halted(),
      onRemoved: () => roles.expelled(),
      onRoots: (stored) => roots.stored(stored),
    });
    const copy: CopyGuard = new CopyGuard({ identity, file, manager, onClosed: () => roles.changed(), log });
    const others = throughManagers(identity, () => otherManagers(file.state));
    const renewal: Renewal = new Renewal({
      identity,
      save: (next) => identities.save(next),
      // A manager signs its own certificate, since the old one may have expired. During a demotion, it asks the others.
      send: (csr, signal) =>
        manager.current && roles.step === 'rest' ? manager.current.renewCertificate(csr) : others(csr, signal),
      clock,
      random,
      log,
    });
    const acts = roleActs({ identity, identities, renewal, file, manager, copy });
    const roles = new RoleReconciler({ acts, faults: dependencies.faults, clock, random, log });
    const roots = new RootReconciler({
      identity,
      renew: () => renewal.now(),
      trust: (trusted) => identities.trust(trusted),
      clock,
      random,
      log,
    });
    const remote: RemoteReads = new RemoteReads({
      identity,
      mayRead: state.mayRead ?? false,
      absence: () => agentHost.agent.absence,
      onConnected: dependencies.onRemoteReads,
      clock,
      log,
    });
    const agentHost = new AgentHost({ ...dependencies, identity, file, manager, copy, room, roles, roots, remote });
    const clockCheck = new ClockCheck({
      identity,
      managers: () => otherManagers(file.state),
      hasSession: () => agentHost.hasSession,
      clock,
    });
    identity.watch(() => {
      roles.certified();
      agentHost.agent.describe();
    });

    // Started top to bottom, stopped in reverse. To add a part, create a file in member/, and list it here.
    this.#parts = inOrder([
      file,
      manager,
      agentHost,
      stoppedTogether([
        renewal,
        clockCheck,
        room,
        roots,
        { stop: () => manager.cancelAdmission() },
        // Is started once node.json exists. Stops first, so that the steps interrupted next do not count as failures.
        { stop: () => roles.stop() },
      ]),
    ]);

    this.identity = identity;
    this.remote = remote;
    this.#clock = clock;
    this.#file = file;
    this.#managerHost = manager;
    this.#agentHost = agentHost;
    this.#clockCheck = clockCheck;
    this.#copy = copy;
    this.#roles = roles;
  }

  get state(): NodeState {
    return this.#file.state;
  }
  get manager(): Manager | undefined {
    return this.#managerHost.current;
  }
  /** The encryption keys of a manager's files, once a manager has run here. */
  get keys(): KeyFile | undefined {
    return this.#managerHost.keys;
  }
  /** Why this node does not have its desired role yet, or undefined. */
  get error(): Error | undefined {
    if (this.isCopy) return this.#copy.reason;
    const wrongClock = this.#clockCheck.error ?? earlinessOf(this.identity.current, this.#clock.now());
    if (wrongClock) return wrongClock;
    if (this.#roles.error || this.state.role === 'manager') return this.#roles.error; // managers renew locally
    return expiryOf(this.identity.current, this.#clock.now());
  }
  /** A notice for the node's administrator, or "". */
  get notice(): string {
    return this.#agentHost.notice;
  }
  /** The resource usage of this node and its tasks at the last measurement. */
  get measured(): Measured | undefined {
    return this.#agentHost.agent.measured;
  }
  /** Sends the node's description to the managers again, e.g. because its faults have changed. */
  describe(): void {
    this.#agentHost.agent.describe();
  }
  isPublished(at: PublishedAt): boolean {
    return this.#agentHost.agent.isPublished(at);
  }
  /** Whether this machine is a clone: its state directory was copied, and another machine runs as this node. */
  get isCopy(): boolean {
    return this.#copy.isCopy;
  }

  /**
   * Writes node.json, which commits the membership, and keeps it up to date from then on. Stops all parts on failure.
   */
  async record(): Promise<void> {
    try {
      await this.#file.create();
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.#roles.start();
  }
  /** For a host that was a member before. Resolves when its manager runs, or when it is known why it does not. */
  async resumed(): Promise<void> {
    this.#file.adopt();
    if (this.state.role === 'manager' && otherManagers(this.state).length > 0) await this.isConnected(AGENT_FIRST);
    this.#roles.start();
    await this.#roles.until(() => this.#roles.step === 'rest' || this.#roles.error !== undefined);
  }

  /** Resolves to whether a manager has accepted this node's agent within `timeout`. */
  isConnected(timeout: Millis): Promise<boolean> {
    return resolvesWithin(this.#clock, timeout, this.#agentHost.accepted);
  }
  /** Resolves to whether this node has become a voter of the raft group within `timeout`. */
  isVoter(timeout: Millis): Promise<boolean> {
    const voting = async (): Promise<void> => {
      await this.#roles.until(() => this.manager !== undefined);
      await this.manager?.voting();
    };
    return resolvesWithin(this.#clock, timeout, voting());
  }

  /** Adds the address of a manager that has proved to belong to this cluster. It is tried first. */
  async learnManager(addr: string): Promise<void> {
    const saved = this.#file.update({ managers: [addr, ...this.state.managers.filter((known) => known !== addr)] });
    this.#roles.changed();
    await saved;
  }

  /**
   * Asks the managers to demote this one. Returns undefined if that happens within `timeout`, and otherwise the reason.
   */
  async stepDown(timeout: Millis): Promise<string | undefined> {
    try {
      await requestDemotion({ identity: this.identity, addrs: this.#managerHost.addresses, timeout });
    } catch (error) {
      return messageOf(error);
    }
    const done = this.#roles.until(() => this.manager === undefined);
    if (await resolvesWithin(this.#clock, timeout, done)) return undefined;
    return messageOf(this.error ?? `the others did not remove it within ${timeout / 1000} s`);
  }

  /** Stops all parts. Containers keep running. */
  async stop(reason?: StopReason): Promise<void> {
    await this.#parts.stop(reason);
  }

  /** Stops and removes this node's containers, then stops all parts. Returns the names of the networks that remain. */
  async leave(): Promise<string> {
    const left = await this.#agentHost.agent.leave();
    await this.stop();
    return left;
  }
}

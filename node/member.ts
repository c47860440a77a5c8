/**
 * Creates, wires together, starts and stops everything that runs while this host is a member of a swarm: its stored
 * settings (node.json), its identity and certificate renewal, the agent, and on a manager node the manager. The manager
 * can start and stop at run time, while the agent and its containers keep running.
 *
 * This file never decides whether this host is a member; membership/ does.
 */
import type { LogRedaction } from '../engine/proxy/redacted-logs.js';
import type { StopReason } from '../agent/agent.js';
import type { NodeUsageSample } from '../agent/usage/measured.js';
import type { HostPortBinding } from '../api/host.js';
import type { Clock, Millis } from '../lib/clock.js';
import { readFreeBytes } from '../lib/disk.js';
import { getErrorMessage } from '../lib/errors.js';
import { resolvesWithin } from '../lib/timeout.js';
import type { Manager } from '../manager/manager.js';
import { LiveIdentity, type Identity } from '../proto/rpc/identity.js';
import { listOtherManagers } from './address/known-managers.js';
import { DiskSpaceMonitor } from './disk-space.js';
import { findNotYetValidError, findExpiredError } from './identity/files.js';
import { CertificateRenewer, createManagerCsrSender } from './identity/renewal.js';
import { RootReconciler } from './identity/root-reconciler.js';
import { IdentityStore } from './identity/store.js';
import type { KeyFile } from './keys/key-file.js';
import { AgentHost } from './member/agent-host.js';
import { ClockSkewChecker } from './member/clock-check.js';
import { CloneGuard } from './member/clone-guard.js';
import type { MemberDependencies } from './member/dependencies.js';
import { ManagerHost, type ManagerBootstrap } from './member/manager-host.js';
import { createRoleActions } from './member/role-actions.js';
import { SuccessorSearch } from './member/successor-search.js';
import { requestDemotion } from './membership/demotion.js';
import { RoleReconciler } from './membership/role-reconciler.js';
import { composeInOrder, composeStoppingTogether, type LifecyclePart } from './parts.js';
import { RemoteReader } from './remote-reads.js';
import type { NodeState } from './state/directory.js';
import { NodeFile } from './state/node-file.js';

/**
 * How long a manager delays its start after a restart of the daemon, so that its agent can first connect to another
 * manager. After a daemon crash, the node is marked down unless it has a session within seconds, and reading the raft
 * log would delay that.
 */
const AGENT_CONNECT_WAIT: Millis = 1_000;

export class SwarmMember {
  readonly identity: LiveIdentity;
  /** Reads the swarm's state through another node's manager. */
  readonly remote: RemoteReader;
  readonly #clock: Clock;
  readonly #nodeFile: NodeFile;
  readonly #managerHost: ManagerHost;
  readonly #agentHost: AgentHost;
  readonly #clockCheck: ClockSkewChecker;
  /** Keeps a machine with a copied state directory from acting as the original node. */
  readonly #cloneGuard: CloneGuard;
  /** Carries out promotions and demotions. Its `step` is 'rest' when none is under way. */
  readonly #roleReconciler: RoleReconciler;
  readonly #parts: Required<LifecyclePart>;

  /**
   * Starts all parts, except a manager that continues from its stored state. That one opens after `commitMembership` or
   * `finishResume`.
   */
  static async start(
    dependencies: MemberDependencies,
    state: NodeState,
    identity: Identity,
    bootstrap: ManagerBootstrap = {},
  ): Promise<SwarmMember> {
    const member = new SwarmMember(dependencies, state, new LiveIdentity(identity), bootstrap);
    await member.#parts.start();
    return member;
  }

  private constructor(
    dependencies: MemberDependencies,
    state: NodeState,
    identity: LiveIdentity,
    bootstrap: ManagerBootstrap,
  ) {
    const { stateDir, clock, random, log } = dependencies;
    const nodeFile = new NodeFile(dependencies, state);
    const identities = new IdentityStore(stateDir, identity, bootstrap.keys?.cipher);
    /** Watches the free space of the state directory's disk. `fillers` are the largest consumers of that space. */
    const diskMonitor: DiskSpaceMonitor = new DiskSpaceMonitor({
      folder: stateDir,
      freeBytes: dependencies.freeBytes ?? readFreeBytes,
      listDiskFillers: () => agentHost.agent.latestUsage?.host.state_disk?.fillers ?? [],
      clock,
      log,
      onChange: () => {
        roleReconciler.handleChange();
        agentHost.agent.sendDescription();
      },
    });
    const manager: ManagerHost = new ManagerHost({
      ...dependencies,
      ...bootstrap,
      identity,
      identities,
      file: nodeFile,
      diskMonitor,
      onHalted: () => roleReconciler.handleHalted(),
      onRemoved: () => roleReconciler.handleExpelled(),
      onRoots: (stored) => rootReconciler.handleStoredRoots(stored),
    });
    const cloneGuard: CloneGuard = new CloneGuard({
      identity,
      file: nodeFile,
      manager,
      onClosed: () => roleReconciler.handleChange(),
      log,
    });
    const sendToOtherManagers = createManagerCsrSender(identity, () => listOtherManagers(nodeFile.state));
    const renewer: CertificateRenewer = new CertificateRenewer({
      identity,
      save: (next) => identities.save(next),
      // A manager signs its own certificate, since the old one may have expired. While its role changes, it asks the
      // other managers.
      send: (csr, signal) =>
        manager.current && roleReconciler.step === 'rest'
          ? manager.current.renewCertificate(csr)
          : sendToOtherManagers(csr, signal),
      clock,
      random,
      log,
    });
    const actions = createRoleActions({ identity, identities, renewer, file: nodeFile, manager, cloneGuard });
    const roleReconciler = new RoleReconciler({ actions, faults: dependencies.faults, clock, random, log });
    /** Follows a rotation of the root CA. */
    const rootReconciler = new RootReconciler({
      identity,
      renew: () => renewer.renewNow(),
      trust: (trusted) => identities.trust(trusted),
      clock,
      random,
      log,
    });
    const remote: RemoteReader = new RemoteReader({
      identity,
      mayRead: state.mayRead ?? false,
      getDisconnectReason: () => agentHost.agent.disconnectReason,
      onConnected: dependencies.onRemoteReads,
      clock,
      log,
    });
    const successorSearch: SuccessorSearch = new SuccessorSearch({
      ...dependencies,
      identity,
      isNeeded: () => nodeFile.state.role === 'worker' && !agentHost.hasSession,
      onFound: (addr) => (nodeFile.state.managers.includes(addr) ? Promise.resolve() : this.addManagerAddress(addr)),
    });
    const agentHost = new AgentHost({
      ...dependencies,
      identity,
      file: nodeFile,
      manager,
      cloneGuard,
      diskMonitor,
      roles: roleReconciler,
      roots: rootReconciler,
      remote,
      successorSearch,
    });
    const clockCheck = new ClockSkewChecker({
      identity,
      managers: () => listOtherManagers(nodeFile.state),
      hasSession: () => agentHost.hasSession,
      clock,
    });
    identity.watch(() => {
      roleReconciler.handleNewCertificate();
      agentHost.agent.sendDescription();
    });

    // Started top to bottom, stopped in reverse. To add a part, create a file in member/, and list it here.
    this.#parts = composeInOrder([
      nodeFile,
      manager,
      agentHost,
      composeStoppingTogether([
        renewer,
        clockCheck,
        successorSearch,
        diskMonitor,
        rootReconciler,
        { stop: () => manager.cancelJoin() },
        // `roleReconciler` starts later, once node.json exists. It stops first. Stopping the other parts may interrupt
        // a role change, which must not count as a failure.
        { stop: () => roleReconciler.stop() },
      ]),
    ]);

    this.identity = identity;
    this.remote = remote;
    this.#clock = clock;
    this.#nodeFile = nodeFile;
    this.#managerHost = manager;
    this.#agentHost = agentHost;
    this.#clockCheck = clockCheck;
    this.#cloneGuard = cloneGuard;
    this.#roleReconciler = roleReconciler;
  }

  get state(): NodeState {
    return this.#nodeFile.state;
  }
  get manager(): Manager | undefined {
    return this.#managerHost.current;
  }
  /** The encryption keys of a manager's files, once a manager has run here. */
  get keys(): KeyFile | undefined {
    return this.#managerHost.keys;
  }
  /**
   * Why this node does not have its desired role yet, or undefined. Causes include a cloned machine, a wrong clock and
   * an expired certificate.
   */
  get error(): Error | undefined {
    if (this.isCopy) return this.#cloneGuard.reason;
    if (this.#agentHost.agent.versionError) return this.#agentHost.agent.versionError;
    const wrongClock = this.#clockCheck.error ?? findNotYetValidError(this.identity.current, this.#clock.now());
    if (wrongClock) return wrongClock;
    if (this.#roleReconciler.error || this.state.role === 'manager') return this.#roleReconciler.error; // managers renew locally
    return findExpiredError(this.identity.current, this.#clock.now());
  }
  /** A notice for the node's administrator, or "". */
  get notice(): string {
    return this.#agentHost.notice;
  }
  get lossAdvice(): string {
    return this.#agentHost.lossAdvice;
  }
  /** The resource usage of this node and its tasks at the last measurement. */
  get measured(): NodeUsageSample | undefined {
    return this.#agentHost.agent.latestUsage;
  }
  /** Sends the node's description to the managers again, e.g. because the problems that it reports have changed. */
  reportDescription(): void {
    this.#agentHost.agent.sendDescription();
  }
  /** Whether a service publishes this port on this host. */
  isPublished(at: HostPortBinding): boolean {
    return this.#agentHost.agent.isPublished(at);
  }
  findLogRedaction(containerId: string): LogRedaction | undefined {
    return this.#agentHost.agent.findLogRedaction(containerId);
  }
  /** Whether this machine is a clone: its state directory was copied, and another machine runs as this node. */
  get isCopy(): boolean {
    return this.#cloneGuard.isCopy;
  }

  /**
   * Writes node.json, which commits the membership, and keeps it up to date from then on. Stops all parts on failure.
   */
  async commitMembership(): Promise<void> {
    try {
      await this.#nodeFile.create();
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.#roleReconciler.start();
  }
  /** For a host that was a member before. Resolves when its manager runs, or when it is known why it does not. */
  async finishResume(): Promise<void> {
    this.#nodeFile.markExisting();
    if (this.state.role === 'manager' && listOtherManagers(this.state).length > 0)
      await this.waitUntilConnected(AGENT_CONNECT_WAIT);
    this.#roleReconciler.start();
    await this.#roleReconciler.waitUntil(
      () => this.#roleReconciler.step === 'rest' || this.#roleReconciler.error !== undefined,
    );
  }

  /** Resolves to DAEMON_TOO_OLD if the first manager that answers within `timeout` is too old for this node. */
  async findVersionError(timeout: Millis): Promise<Error | undefined> {
    await resolvesWithin(this.#clock, timeout, this.#agentHost.agent.versionChecked);
    return this.#agentHost.agent.versionError;
  }
  /** Resolves to whether a manager has accepted this node's agent within `timeout`. */
  waitUntilConnected(timeout: Millis): Promise<boolean> {
    return resolvesWithin(this.#clock, timeout, this.#agentHost.accepted);
  }
  /** Resolves to whether this node has become a voter of the raft group within `timeout`. */
  waitUntilVoter(timeout: Millis): Promise<boolean> {
    const waitForVote = async (): Promise<void> => {
      await this.#roleReconciler.waitUntil(() => this.manager !== undefined);
      await this.manager?.waitUntilVoter();
    };
    return resolvesWithin(this.#clock, timeout, waitForVote());
  }

  /** Adds the address of a manager that has proved to belong to this cluster. It is tried first. */
  async addManagerAddress(addr: string): Promise<void> {
    const saved = this.#nodeFile.update({ managers: [addr, ...this.state.managers.filter((known) => known !== addr)] });
    this.#roleReconciler.handleChange();
    await saved;
  }

  /**
   * Asks the managers to demote this one. Returns undefined if that happens within `timeout`, and otherwise the reason.
   */
  async stepDown(timeout: Millis): Promise<string | undefined> {
    try {
      await requestDemotion({ identity: this.identity, addrs: this.#managerHost.addresses, timeout });
    } catch (error) {
      return getErrorMessage(error);
    }
    const done = this.#roleReconciler.waitUntil(() => this.manager === undefined);
    if (await resolvesWithin(this.#clock, timeout, done)) return undefined;
    return getErrorMessage(this.error ?? `the others did not remove it within ${timeout / 1000} s`);
  }

  /** Stops all parts. Containers keep running. */
  async stop(reason?: StopReason): Promise<void> {
    await this.#parts.stop(reason);
  }

  /** Stops and removes this node's containers, then stops all parts. Returns the names of the networks that remain. */
  async leave(): Promise<string> {
    const leftovers = await this.#agentHost.agent.leave();
    await this.stop();
    return leftovers;
  }
}

/**
 * The dispatcher runs on the leader, and stores what all agents report. An agent may have its session with any manager.
 * Each manager relays its sessions to the dispatcher over one stream, its "link".
 *
 * - Writes: the status and description of nodes, and the status of tasks from the state `assigned` on. It never sets a
 *   task back to an earlier state. (The orchestrator also sets one flag of a task's status, if the task's node is
 *   down.)
 * - Watches: the links, and the commits that remove nodes or managers.
 * - Never: decides what runs where, changes specs or desired states, or creates or removes objects. It admits no
 *   session before a majority has confirmed that this manager leads.
 */
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';
import { createNotLeaderError } from '../../loops/not-leader.js';
import type { LeaderLoop } from '../../store/types.js';
import type { RelayLink, RelayLinkEvents } from '../sessions/link.js';
import type { NetworkChecker } from './network-checks.js';
import { DispatcherTerm, type RelayCaller, type DispatcherTermOptions } from './term.js';

export interface DispatcherOptions extends DispatcherTermOptions {
  /** Returns host:port of the leader. Undefined if there is none, or if it is this manager. */
  leaderAddr: () => string | undefined;
  /** Called when the dispatcher begins to accept links. */
  onStart: () => void;
}

export class Dispatcher implements LeaderLoop {
  readonly name = 'dispatcher';
  readonly #options: DispatcherOptions;
  /** The dispatcher's state for the current raft term. Undefined while this manager does not lead. */
  #term: DispatcherTerm | undefined;
  #sessionsOpened = 0;

  constructor(options: DispatcherOptions) {
    this.#options = { ...options, log: options.log.child({ component: this.name }) };
  }

  start(): void {
    this.#term = new DispatcherTerm(this.#options, () => this.#sessionsOpened++);
    this.#options.onStart();
  }
  async stop(): Promise<void> {
    const term = this.#term;
    this.#term = undefined;
    await term?.stop(createNotLeaderError(this.#options.leaderAddr()));
  }
  get isRunning(): boolean {
    return this.#term !== undefined;
  }

  /** Accepts a manager's link, or closes it with RAFT_NOT_LEADER or ROLE_REFUSED. */
  accept(caller: RelayCaller, link: RelayLink<FromLeader>): RelayLinkEvents<ToLeader> {
    const events = this.#term?.accept(caller, link);
    if (!this.#term) link.close(createNotLeaderError(this.#options.leaderAddr()));
    return events ?? { onMessage: () => undefined, onEnd: () => undefined };
  }
  /**
   * `open` is the number of agent sessions on all managers now. `opened` counts all sessions that this manager has ever
   * admitted as the leader.
   */
  get sessions(): { open: number; opened: number } {
    return { open: this.#term?.sessions ?? 0, opened: this.#sessionsOpened };
  }
  /**
   * Sends a message through the manager that has the node's session. Returns false if no session of the node is known.
   */
  sendTo(nodeId: string, message: ManagerMessageInput): boolean {
    return this.#term?.sendTo(nodeId, message) ?? false;
  }
  /**
   * Returns the object that queries nodes about their networks. Throws RAFT_NOT_LEADER if this manager does not lead.
   */
  get checks(): NetworkChecker {
    if (!this.#term) throw createNotLeaderError(this.#options.leaderAddr());
    return this.#term.checks;
  }
}

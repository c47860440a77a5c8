/**
 * The leader's record of each node's health: ready or down, and the message that `node ls` shows. A node is silent when
 * its heartbeats have stopped. The failure detector then makes it suspect, and later evicts it (marks it down). A clone
 * is a second machine that runs with a copy of the node's identity.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { NO_MESSAGE, getNodeReason, type NodeMessage } from '../../../model/reasons.js';
import type { Farewell } from '../../../proto/gen/swarm/v1/Farewell.js';
import type { NodeStatus } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import type { ConnectingNode } from '../sessions/sessions.js';
import { computeGracePeriod } from '../sessions/timing.js';
import { CloneDetector } from './clone-detector.js';
import { FailureDetector, type FailureDetectorOptions, type SilenceReport } from './failure-detector.js';
import { NodeDenylist } from './node-denylist.js';
import type { StatusWriter } from './status-writer.js';

/**
 * The message of a node that has announced a restart of its daemon. It is stored because the restarting node may be the
 * leader itself: the next leader then reads it, and waits for the node to return.
 */
const RESTARTING_MESSAGE: NodeMessage = { message: 'its daemon restarts', reason_code: 'restarting' };
const SUSPECT_MESSAGES = {
  busy: { message: 'busy: its host answers, but its daemon is late', reason_code: 'busy' },
  unreachable: { message: 'unreachable, but it keeps its tasks', reason_code: 'unreachable' },
  too_old: { message: 'refused until it is upgraded, but it keeps its tasks', reason_code: 'unreachable' },
} as const satisfies Record<string, NodeMessage>;
const NO_HEARTBEAT_MESSAGE: NodeMessage = { message: 'heartbeat failure', reason_code: 'no_heartbeat' };
const toShutdownMessage = (why: string): NodeMessage => ({ message: why, reason_code: 'farewell' });
const toRefusalMessage = ({ message }: Error): NodeMessage => ({
  message: `refused: ${message}`,
  reason_code: 'refused',
});
const toCloneMessage = (addr: string): NodeMessage => ({
  message: `not alone: another machine, at ${addr}, also runs as this node, and is refused: run "swarm leave" there, then join it again`,
  reason_code: 'copied',
});

type DetectorInputs = 'delay' | 'period' | 'probeHost' | 'port' | 'countLateSessions' | 'onFailed' | 'onReconnectEnd';

export interface NodeStatusOptions extends LoopOptions, Pick<FailureDetectorOptions, DetectorInputs> {
  writer: StatusWriter;
  /** Returns how long a manager has sent no raft message, and 0 for other nodes. */
  getRaftSilence: (nodeId: string) => Millis;
  hasSession: (nodeId: string) => boolean;
  /** Ends the node's session, if it has one. */
  endSession: (nodeId: string, error: SwarmError) => void;
}

/**
 * Passes session events to the failure detector, and stores its decisions in the nodes' status. An instance lasts for
 * one term of the leader.
 */
export class NodeStatusTracker {
  readonly #options: NodeStatusOptions;
  readonly #detector: FailureDetector;
  readonly #denylist: NodeDenylist;
  readonly #cloneDetector: CloneDetector;
  /**
   * The shutdown notice (`Farewell`) that each node sent before its last session ended. It says whether the node
   * `leaves` the swarm, `returns` after a restart of its daemon, and `keeps_containers` running.
   */
  readonly #shutdownNotices = new Map<string, Farewell>();
  #isStopped = false;

  constructor(options: NodeStatusOptions) {
    const { store, clock, log } = options;
    this.#options = options;
    this.#denylist = new NodeDenylist(clock);
    this.#cloneDetector = new CloneDetector({
      clock,
      onClone: (nodeId, addr) => this.#storeCloneMessage(nodeId, addr),
    });
    this.#detector = new FailureDetector({
      ...options,
      view: store.view,
      onSuspect: (nodeId, reason) => {
        if (store.view.nodes.get(nodeId)?.status.state !== 'ready') return;
        log.warn({ node: nodeId }, SUSPECT_MESSAGES[reason].message);
        this.#storeMessage(nodeId, SUSPECT_MESSAGES[reason]);
      },
      onEvict: (nodeId, { isHostUp }) => this.#evict(nodeId, isHostUp),
      onHostGone: (nodeId) => this.#storeHostGone(nodeId),
    });
  }

  /**
   * Called when this manager begins to lead, and has heard from no node yet. Reports each node that is not down as
   * silent. For a manager, such as the previous leader, the time since its last raft message already counts as silence.
   * The hosts of nodes that are down are probed further if they still answered (`host_reachable`).
   */
  start(): void {
    const { store, getRaftSilence } = this.#options;
    this.#cloneDetector.reset();
    for (const { id, status } of store.view.nodes.values()) {
      const cause = getNodeReason(status) === 'restarting' ? 'restarting' : 'reconnecting';
      if (status.state !== 'down') this.#detector.reportSilence(id, { cause, duration: getRaftSilence(id) });
      else if (status.host_reachable) this.#detector.watchEvicted(id);
    }
  }
  stop(): void {
    this.#isStopped = true;
    this.#detector.stop();
    this.#cloneDetector.reset();
  }
  /** The nodes that have lost their manager and are looking for another. */
  get reconnecting(): ReadonlySet<string> {
    return this.#detector.reconnecting;
  }

  /** Throws NODE_COPIED, or the error for which the node was recently refused. */
  checkAdmission(node: ConnectingNode, lastAddr: string): void {
    this.#denylist.checkAdmission(node.id);
    this.#cloneDetector.checkAdmission(node, lastAddr);
  }
  sessionStarted(nodeId: string): void {
    this.#cloneDetector.sessionStarted(nodeId);
    this.#shutdownNotices.delete(nodeId);
    this.#detector.reportHeartbeat(nodeId);
  }
  /**
   * `host` is `up` if the node's host closed the connection, which a dead host cannot do. It is `gone` if the host no
   * longer answers, which counts as a whole grace period of silence. It is undefined if a manager ended the session.
   */
  sessionEnded(nodeId: string, host?: 'up' | 'gone'): void {
    const duration = host === 'gone' ? this.#gracePeriod : 0;
    this.#reportDisconnect(nodeId, { cause: 'unexplained', duration, ...(host && { host }) });
  }
  /** Called when the manager that had the node's session is lost, so that the node has to find another. */
  managerLost(nodeId: string): void {
    this.#reportDisconnect(nodeId, { cause: 'reconnecting' });
  }
  /**
   * Reports whether the heartbeats of a node are missing although it has a session and its host answers. `isSilent` is
   * true when they have been missing for the grace period, and false when they arrive again.
   */
  setSilent(nodeId: string, isSilent: boolean): void {
    const report = { cause: 'unexplained', host: 'up', duration: this.#gracePeriod, isConnected: true } as const;
    if (isSilent) return this.#detector.reportSilence(nodeId, report);
    this.#cloneDetector.sessionStarted(nodeId);
    if (!this.#detector.reportHeartbeat(nodeId)) return;
    this.#options.log.info({ node: nodeId }, "the node's heartbeats arrive on time again");
    this.#storeMessage(nodeId, NO_MESSAGE);
  }
  /** Called when the node was removed. */
  forget(nodeId: string): void {
    this.#denylist.forget(nodeId);
    this.#cloneDetector.forget(nodeId);
    this.#shutdownNotices.delete(nodeId);
    this.#detector.forget(nodeId);
  }

  /** Marks a node down that has sent invalid data, and refuses it for a while. Its session must have been ended. */
  refuse(nodeId: string, error: SwarmError): void {
    this.#denylist.refuse(nodeId, error);
    this.#detector.forget(nodeId);
    this.#storeDown(nodeId, toRefusalMessage(error));
  }
  recordShutdownNotice(nodeId: string, notice: Farewell): void {
    this.#shutdownNotices.set(nodeId, notice);
    if (notice.leaves) this.#storeDown(nodeId, toShutdownMessage(notice.why), { has_left: true });
    else if (notice.returns) this.#storeMessage(nodeId, RESTARTING_MESSAGE);
  }

  get #gracePeriod(): Millis {
    const { period, delay } = this.#options;
    return computeGracePeriod(period(), delay());
  }
  /**
   * Tells the failure detector that the node has no session any more. If the node has sent a shutdown notice, the
   * notice overrides the cause and the host's state in `report`.
   */
  #reportDisconnect(nodeId: string, report: SilenceReport): void {
    const node = this.#options.store.view.nodes.get(nodeId);
    const notice = this.#shutdownNotices.get(nodeId);
    this.#cloneDetector.sessionEnded(nodeId);
    if (!node || (node.status.has_left && notice?.leaves)) return;
    if (!notice) return this.#detector.reportSilence(nodeId, report);
    if (notice.returns) return this.#detector.reportSilence(nodeId, { ...report, cause: 'restarting' });
    const host = notice.keeps_containers && report.host !== 'gone' ? 'up' : 'gone';
    this.#detector.reportSilence(nodeId, { ...report, cause: 'stopped', host });
  }

  /** Stores that another machine, at `addr`, also runs as the node. With `addr` undefined, clears that message. */
  #storeCloneMessage(nodeId: string, addr: string | undefined): void {
    const nodeMessage = addr === undefined ? NO_MESSAGE : toCloneMessage(addr);
    const stored = this.#options.store.view.nodes.get(nodeId)?.status ?? NO_MESSAGE;
    // Clear the message only if it is still the one about the clone, so that a later one, such as why the node is down,
    // stays. Do not store the same message twice.
    if (addr === undefined ? getNodeReason(stored) !== 'copied' : stored.message === nodeMessage.message) return;
    this.#options.log.warn({ node: nodeId }, nodeMessage.message || 'the copy of the node is gone');
    this.#storeMessage(nodeId, nodeMessage);
  }
  /** Stores a message that `node ls` shows. The node's state does not change. */
  #storeMessage(nodeId: string, nodeMessage: NodeMessage): void {
    this.#storeStatus(nodeId, nodeMessage, (error) => {
      // If a message could not be cleared, ends the session: the start of the agent's next session clears it.
      if (nodeMessage === NO_MESSAGE) this.#options.endSession(nodeId, error);
    });
  }

  /** Marks the node down. `host_reachable` records that its host still answers. */
  #evict(nodeId: string, host_reachable: boolean): void {
    const refusalError = this.#denylist.findError(nodeId);
    if (refusalError) return this.#storeDown(nodeId, toRefusalMessage(refusalError));
    this.#options.log.warn({ node: nodeId, host_reachable }, 'node is down: no heartbeat');
    const notice = this.#shutdownNotices.get(nodeId);
    this.#storeDown(nodeId, notice ? toShutdownMessage(notice.why) : NO_HEARTBEAT_MESSAGE, { host_reachable });
  }
  /**
   * Stores that the node is down. If the write fails, hands the node back to the failure detector, which evicts it
   * again after one heartbeat period.
   */
  #storeDown(
    nodeId: string,
    reason: NodeMessage,
    extraFields: Partial<Pick<NodeStatus, 'has_left' | 'host_reachable'>> = {},
  ): void {
    const { period, clock, hasSession } = this.#options;
    const status = {
      state: 'down',
      ...reason,
      down_since: formatRfc3339(clock.now()),
      host_reachable: false,
      ...extraFields,
    } as const;
    this.#storeStatus(nodeId, status, () => {
      if (hasSession(nodeId)) return;
      const duration = this.#gracePeriod - period();
      this.#detector.forget(nodeId);
      this.#detector.reportSilence(nodeId, { cause: 'stopped', host: status.host_reachable ? 'up' : 'gone', duration });
    });
  }
  #storeHostGone(nodeId: string): void {
    this.#options.log.warn({ node: nodeId }, 'the host of a node that is down no longer answers');
    this.#storeStatus(nodeId, { host_reachable: false }, () => {
      if (!this.#options.hasSession(nodeId)) this.#detector.watchEvicted(nodeId);
    });
  }
  /**
   * Stores these fields of the node's status. If the write fails, calls `onFailure`, unless this manager's term as
   * leader is over.
   */
  #storeStatus(nodeId: string, status: Partial<NodeStatus>, onFailure: (error: SwarmError) => void): void {
    const { writer, log, onFatal } = this.#options;
    writer.writeNodePatch(nodeId, { status }).catch((error: unknown) => {
      if (!(error instanceof SwarmError)) return onFatal(error);
      log.warn({ node: nodeId, err: error }, 'cannot store the status of a node yet');
      if (!this.#isStopped) onFailure(error);
    });
  }
}

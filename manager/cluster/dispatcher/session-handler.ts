/**
 * The leader's handler of agent sessions. An agent may connect to any manager, which relays the session to the leader
 * over one stream (its link). The manager announces each session (an arrival) and its end (a departure). This file
 * admits the sessions, and stores what their agents report. An instance lasts for one term of the leader.
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { swarmError, SwarmError } from '../../../lib/errors.js';
import { isNodeTooOld } from '../../../model/features/too-old.js';
import { isLoopback, isValidHostAddress } from '../../../model/network/reach.js';
import { NO_MESSAGE } from '../../../model/reasons.js';
import type { FieldViolation } from '../../../proto/check.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { Sample } from '../../../proto/gen/swarm/v1/Sample.js';
import type { OpenRequests } from '../../../proto/gen/swarm/v1/OpenRequests.js';
import type { SessionArrival } from '../../../proto/gen/swarm/v1/SessionArrival.js';
import type { SessionDeparture } from '../../../proto/gen/swarm/v1/SessionDeparture.js';
import type { StatusReport } from '../../../proto/gen/swarm/v1/StatusReport.js';
import { makeNodeDescription } from '../../../proto/objects.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import { createCallerRefusal } from '../../../proto/rpc/feature-level.js';
import type { Node } from '../../../proto/types.js';
import { isTransient, type LoopOptions } from '../../loops/keyed-loop.js';
import { validateAttachedContainer } from '../../rules/networks/attached-containers.js';
import type { StoreView } from '../../store/types.js';
import { toInvalidFieldError } from '../sessions/agent-check.js';
import type { NodeStatusTracker } from './node-status.js';
import { sendSessionEnd, sendToSession, type RegisteredSession, type SessionRegistry } from './session-registry.js';
import type { StatusWriter } from './status-writer.js';

/**
 * After a transient write error, the session is ended only after this time. If the leader changes meanwhile, the
 * session continues, and the agent repeats the write.
 */
const LEADER_CHANGE_GRACE: Millis = 1_000;

export interface SessionHandlerOptions extends LoopOptions {
  /** This manager: its node, and the host:port at which others reach it. */
  self: { nodeId: string; addr: string };
  /** Resolves once a majority has confirmed that this store has everything that was committed before the call. */
  barrier: () => Promise<void>;
  /** Receives each usage sample that has passed validation. */
  onSample: (nodeId: string, sample: Sample) => void;
}

interface SessionHandlerDependencies {
  registry: SessionRegistry;
  nodes: NodeStatusTracker;
  writer: StatusWriter;
}

export class SessionHandler {
  readonly #options: SessionHandlerOptions & SessionHandlerDependencies;

  constructor(options: SessionHandlerOptions & SessionHandlerDependencies) {
    this.#options = options;
  }

  /** Registers the node's session, and ends its earlier one. Returns false if it is refused. */
  register(session: RegisteredSession, arrival: SessionArrival): boolean {
    const { registry, nodes } = this.#options;
    const { nodeId } = session;
    try {
      this.#checkAdmission(session, arrival);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      sendSessionEnd(session, error);
      return false;
    }
    this.end(nodeId, swarmError('SESSION_REPLACED', { id: nodeId }));
    registry.add(session);
    nodes.sessionStarted(nodeId);
    if (!this.#checkPlausibility(session, { description: arrival.description })) return false;
    this.#endOnError(session, this.#admit(session, arrival));
    return true;
  }
  /**
   * Handles one message of an agent: task statuses, a resource usage sample, a shutdown notice (`farewell`), the
   * standalone containers that are `attached` to overlay networks, its proxy's open requests, or the node's
   * description.
   */
  handleMessage(session: RegisteredSession, message: AgentMessage): void {
    const { writer, nodes, onSample } = this.#options;
    const { nodeId } = session;
    const { status_report, sample, farewell, description, attached, open_requests } = message;
    if (!this.#checkPlausibility(session, message)) return;
    if (status_report) this.#endOnError(session, this.#storeStatusReport(session, status_report));
    else if (open_requests) this.#endOnError(session, this.#storeOpenRequests(open_requests));
    else if (sample) onSample(nodeId, sample);
    else if (farewell) nodes.recordShutdownNotice(nodeId, farewell);
    else if (attached) this.#endOnError(session, writer.writeNodePatch(nodeId, { attached: attached.containers }));
    else if (description)
      this.#endOnError(session, writer.writeNodePatch(nodeId, { description: makeNodeDescription(description) }));
  }
  /**
   * Handles a manager's report that a session has ended. `session` is undefined if the session was never admitted, or
   * the leader has already ended it. The cause `invalid` means that the agent sent invalid data. The cause `silent`
   * means that its heartbeats stopped, so its host counts as 'gone'. If the host itself has closed the connection, the
   * host is known to be 'up'.
   */
  handleDeparture(
    nodeId: string,
    session: RegisteredSession | undefined,
    { cause, detail, closed_by_host }: SessionDeparture,
  ): void {
    const { registry, nodes, store } = this.#options;
    if (cause === 'invalid' && store.view.nodes.get(nodeId))
      this.#refuse(nodeId, new SwarmError('INVALID_FIELD', detail));
    else if (session) {
      registry.delete(session);
      nodes.sessionEnded(nodeId, cause === 'silent' ? 'gone' : closed_by_host ? 'up' : undefined);
    }
  }
  /** Ends the node's session, if it has one. */
  end(nodeId: string, error: SwarmError): void {
    const { registry, nodes } = this.#options;
    const session = registry.get(nodeId);
    if (!session) return;
    registry.delete(session);
    sendSessionEnd(session, error);
    nodes.sessionEnded(nodeId);
  }

  /**
   * Throws the error to send to the agent if the session is refused. `continues`: the session is not new, but began
   * before its manager's current link. `start` (an id for each start of the daemon) and `is_copy` (the node's state was
   * copied from another machine) serve to detect two machines that run as the same node.
   */
  #checkAdmission({ nodeId: id }: RegisteredSession, { addr, start, is_copy, continues }: SessionArrival): void {
    const { store, registry, nodes } = this.#options;
    const stored = store.view.nodes.get(id);
    if (!stored) throw swarmError('NODE_REMOVED', { id });
    const existing = registry.get(id);
    if (continues && existing) {
      // The arriving session is not new, and the node already has a registered session, so the agent has abandoned one
      // of the two. The arriving session is refused. If the registered session also began before its manager's current
      // link, either could be the abandoned one. Then both are ended, and the agent must reconnect.
      const error = swarmError('SESSION_REPLACED', { id });
      if (existing.continues) this.end(id, error);
      throw error;
    }
    nodes.checkAdmission({ id, addr, start, isCopy: is_copy }, stored.status.addr);
  }

  /**
   * Before a node gets its tasks, its state is stored, and a majority confirms that this manager leads: a deposed
   * leader would hand out outdated tasks. The write alone does not prove leadership, since nothing is written about an
   * unchanged node. A session that continues from an earlier link needs no confirmation, since its manager's store was
   * up to date when it began.
   */
  async #admit(session: RegisteredSession, { description }: SessionArrival): Promise<void> {
    const { store, writer, registry, barrier, log } = this.#options;
    const { nodeId, addr, relay, continues } = session;
    const status = { state: 'ready', ...NO_MESSAGE, addr, down_since: '' } as const;
    await writer.writeNodePatch(
      nodeId,
      description ? { status, description: makeNodeDescription(description) } : { status },
    );
    if (!continues) await barrier();
    if (!registry.isCurrent(session)) return;
    // The call has passed with the level that was stored before the node's downgrade. The next one will not.
    if (isNodeTooOld({ description })) return this.end(nodeId, createCallerRefusal('daemon'));
    sendToSession(session, { admitted: { index: store.view.index } });
    if (!continues) log.info({ node: nodeId, addr, manager: relay.managerId }, 'session started');
  }
  async #storeStatusReport(session: RegisteredSession, { sequence, updates }: StatusReport): Promise<void> {
    const { store, writer, registry, barrier } = this.#options;
    // If this store does not show a reported task as assigned yet, catch up first. A follower may have applied the
    // assignment, and its agent carried it out, before this busy leader has applied it.
    if (updates.some(({ task_id }) => !store.view.tasks.get(task_id)?.node_id)) await barrier();
    if (!registry.isCurrent(session)) return;
    await Promise.all(
      updates.flatMap(({ task_id, status }) =>
        status ? [writer.writeTaskStatus(session.nodeId, task_id, status)] : [],
      ),
    );
    if (registry.isCurrent(session)) sendToSession(session, { stored: { sequence } });
  }
  async #storeOpenRequests({ long_task_ids, cut_task_ids }: OpenRequests): Promise<void> {
    const { writer, clock } = this.#options;
    await Promise.all([
      ...long_task_ids.map((id) => writer.writeRequestFate(id, 'long', clock.now())),
      ...cut_task_ids.map((id) => writer.writeRequestFate(id, 'cut', clock.now())),
    ]);
  }

  /** Returns whether the message is plausible. If it is not, refuses the node. */
  #checkPlausibility({ nodeId, addr }: RegisteredSession, message: AgentMessage): boolean {
    const { store, self } = this.#options;
    const node = must(store.view.nodes.get(nodeId), 'a node with a session');
    const isOnLeaderHost = (): boolean => isLoopback(addr) || addr === parseAddr(self.addr).host;
    const violation = findImplausibleClaim(message, { node, isOnLeaderHost, view: store.view });
    if (violation) this.#refuse(nodeId, toInvalidFieldError(violation));
    return !violation;
  }
  #refuse(nodeId: string, error: SwarmError): void {
    this.end(nodeId, error);
    this.#options.nodes.refuse(nodeId, error);
  }
  #endOnError(session: RegisteredSession, work: Promise<void>): void {
    const { registry, clock, onFatal } = this.#options;
    work.catch((error: unknown) => {
      if (!(error instanceof SwarmError)) return onFatal(error);
      const end = (): void => void (registry.isCurrent(session) && this.end(session.nodeId, error));
      if (isTransient(error) && registry.isCurrent(session)) clock.after(LEADER_CHANGE_GRACE, end);
      else end();
    });
  }
}

/** The node that sent a message, and the state to check the message against. */
interface MessageSender {
  node: Node;
  /**
   * Whether the node is on this leader's host. That may be the cluster's only host, so a loopback address may be enough to
   * reach the node.
   */
  isOnLeaderHost: () => boolean;
  view: StoreView;
}

/**
 * Checks what a node reports about itself against the store. The form of the values is already validated
 * (sessions/agent-check.ts). Returns the first field that cannot be true, or undefined.
 */
function findImplausibleClaim(message: AgentMessage, sender: MessageSender): FieldViolation | undefined {
  const { data_path_addr: dataPathAddr = '', wireguard_key: key = '' } = message.description ?? {};
  if (
    dataPathAddr !== '' &&
    !(isValidHostAddress(dataPathAddr) && (!isLoopback(dataPathAddr) || sender.isOnLeaderHost()))
  )
    return { field: 'data_path_addr', value: dataPathAddr, expected: 'an address at which other nodes reach this one' };
  if (key !== '' && key !== sender.node.description?.wireguard_key && isKeyOfOtherNode(key, dataPathAddr, sender))
    return { field: 'wireguard_key', value: key, expected: 'a key of its own' };
  for (const container of message.attached?.containers ?? []) {
    const violation = validateAttachedContainer(container, sender.node, sender.view);
    if (violation) return { ...violation, field: `attached.containers.${violation.field}` };
  }
  return undefined;
}

/**
 * Whether the WireGuard key belongs to another node. A node that announces it would receive that node's packets. It
 * could not read them, but they would be lost. A host that joins again may still have the key of its earlier node.
 */
function isKeyOfOtherNode(key: string, addr: string, { node, view }: MessageSender): boolean {
  for (const { id, status, description } of view.nodes.values()) {
    const hasSameKey = description?.wireguard_key === key && id !== node.id;
    if (
      hasSameKey &&
      status.state !== 'down' &&
      (description.data_path_addr || status.addr) !== (addr || node.status.addr)
    )
      return true;
  }
  return false;
}

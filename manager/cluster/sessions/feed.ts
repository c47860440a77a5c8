/**
 * Turns the cluster store's commits into messages for the agent sessions that the leader has admitted: task
 * assignments, network records (the endpoints, services and peers that a node must know), the list of managers, and the
 * rules for keeping logs. A session begins with the agent's hello and the manager's "welcome" message, which tells the
 * agent its session id and heartbeat period. The welcome is repeated when the period or the leader changes.
 */
import { must } from '../../../lib/assert.js';
import type { Clock, Millis } from '../../../lib/clock.js';
import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { listWritableSharedPaths } from '../../../model/access/shares.js';
import { isReaderNode } from '../../../model/node/readers.js';
import { getNodeReason } from '../../../model/reasons.js';
import type { LogRules } from '../../../proto/gen/swarm/v1/LogRules.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Cluster, Node } from '../../../proto/types.js';
import { getTrustedRootsPem } from '../../access/ca/cluster.js';
import { getEffectiveRole } from '../../rules/objects/role.js';
import type { Commit, StoreEvent, StoreView } from '../../store/types.js';
import { isAssigned, listAssignmentChanges } from './assignments.js';
import { DeliveryScheduler } from './delivery-scheduler.js';
import { listAffectedNodes } from './dependencies.js';
import type { NetworkDistributor } from './networks/session-networks.js';
import type { SessionOutbox } from './session.js';
import {
  computeConnectTimeout,
  computeHeartbeatPeriod,
  computeOwnAgentPeriod,
  computeReconnectWindow,
} from './timing.js';

/**
 * Messages are sent in rounds over the sessions. The rounds that send network records may slow down by up to this
 * factor. Without that backoff, they would take most of a manager's time during a large deploy.
 */
const NETWORK_BACKOFF_FACTOR_MAX = 8;

/**
 * When the root CA is rotated, the nodes' certificate renewals are spread over this time per node. Issuing a
 * certificate takes 7 ms of processor time, and the node's new session some more.
 */
const RENEWAL_MS_PER_NODE: Millis = 20;

export interface AssignmentFeedOptions {
  /** This manager's node. */
  self: { nodeId: string };
  view: StoreView;
  clock: Clock;
  networks: NetworkDistributor;
  /** Returns the managers' addresses (host:port), the leader first. */
  getManagerAddrs: () => string[];
  /** Called when an agent is sent a welcome message, after which it sends heartbeats with this period. */
  onWelcome: (session: SessionOutbox, period: Millis) => void;
}

export class AssignmentFeed {
  readonly #options: AssignmentFeedOptions;
  /** By the id of the node. */
  readonly #sessions = new Map<string, SessionOutbox>();
  /**
   * One scheduler is for sessions with changes of their own node. The other is for sessions with only network records,
   * which all nodes share.
   */
  readonly #nodeDeliveries: DeliveryScheduler<SessionOutbox>;
  readonly #networkDeliveries: DeliveryScheduler<SessionOutbox>;
  /** Sessions that get a welcome message, the list of managers, or the rules for logs, with their next delivery. */
  readonly #needWelcome = new Set<SessionOutbox>();
  readonly #needManagerList = new Set<SessionOutbox>();
  readonly #needLogRules = new Set<SessionOutbox>();
  #logRules: { value?: LogRules; isStale: boolean } = { isStale: true };
  #heartbeatPeriod: Millis;
  #managerAddrs: string[] = [];

  constructor(options: AssignmentFeedOptions) {
    this.#options = options;
    this.#heartbeatPeriod = computeHeartbeatPeriod(options.view);
    this.#nodeDeliveries = new DeliveryScheduler(options.clock, (session) => this.#deliver(session));
    this.#networkDeliveries = new DeliveryScheduler(
      options.clock,
      (session) => session.flush(),
      NETWORK_BACKOFF_FACTOR_MAX,
    );
  }

  findSession(nodeId: string): SessionOutbox | undefined {
    return this.#sessions.get(nodeId);
  }
  /** Welcomes a new session, or one that a new leader has admitted. */
  admit(session: SessionOutbox): void {
    const { nodeId } = session;
    if (!this.#options.view.nodes.get(nodeId)) return session.end(swarmError('NODE_REMOVED', { id: nodeId }));
    const previous = this.#sessions.get(nodeId);
    if (previous !== session) previous?.end(swarmError('SESSION_REPLACED', { id: nodeId }));
    this.#refreshManagerAddrs();
    this.#sessions.set(nodeId, session);
    if (!session.isStarted)
      for (const pendingSet of [this.#needManagerList, this.#needLogRules]) pendingSet.add(session);
    this.#enqueue(session, this.#needWelcome);
    this.#nodeDeliveries.startRound();
  }
  forget(session: SessionOutbox): void {
    if (this.#sessions.get(session.nodeId) === session) this.#sessions.delete(session.nodeId);
    this.#needWelcome.delete(session);
    this.#needManagerList.delete(session);
    this.#needLogRules.delete(session);
  }
  /** Schedules the delivery of the session's pending changes. */
  scheduleFlush(session: SessionOutbox): void {
    this.#nodeDeliveries.enqueue(session);
    this.#nodeDeliveries.startRound();
  }
  stop(): void {
    this.#nodeDeliveries.clear();
    this.#networkDeliveries.clear();
  }

  handleCommit(commit: Commit): void {
    for (const session of this.#options.networks.handleCommit(commit)) this.#networkDeliveries.enqueue(session);
    for (const event of commit.events) {
      for (const change of listAssignmentChanges(event)) {
        const session = this.#sessions.get(change.nodeId);
        if (!session) continue;
        session.recordChange(change);
        this.#enqueue(session);
      }
      for (const session of this.#listSessions(listAffectedNodes(event))) {
        session.markDependenciesStale();
        this.#enqueue(session);
      }
      if (event.kind === 'node') this.#handleNodeEvent(event);
      if (event.kind === 'cluster' && (event.action !== 'update' || changesManagerList(event.old, event.object)))
        this.#enqueueAll(this.#needManagerList);
    }
    if (commit.events.some(changesLogRules)) {
      this.#logRules.isStale = true;
      this.#enqueueAll(this.#needLogRules);
    }
    const period = computeHeartbeatPeriod(this.#options.view);
    if (period !== this.#heartbeatPeriod) this.#enqueueAll(this.#needWelcome);
    this.#heartbeatPeriod = period;
    this.#nodeDeliveries.startRound();
    this.#networkDeliveries.startRound();
  }

  #handleNodeEvent(event: StoreEvent & { kind: 'node' }): void {
    const { object: node } = event;
    const previous = event.action === 'update' ? event.old : undefined;
    if (!isSameMessage(previous?.manager_status ?? null, node.manager_status)) this.#refreshManagerAddrs();
    const session = this.#sessions.get(node.id);
    if (!session) return;
    if (event.action === 'remove') session.end(swarmError('NODE_REMOVED', { id: node.id }));
    else if (previous && wentDown(previous, node))
      session.end(swarmError('SESSION_RENEWED', { why: 'it counts as down' }));
    else if (previous && affectsManagerList(previous, node)) this.#enqueue(session, this.#needManagerList);
  }
  #refreshManagerAddrs(): void {
    const managers = this.#options.getManagerAddrs();
    if (managers.join() === this.#managerAddrs.join()) return;
    this.#managerAddrs = managers;
    this.#enqueueAll(this.#needManagerList);
  }

  #listSessions(nodes: readonly string[] | 'all'): Iterable<SessionOutbox> {
    return nodes === 'all' ? this.#sessions.values() : nodes.flatMap((id) => this.#sessions.get(id) ?? []);
  }
  #enqueue(session: SessionOutbox, pendingSet?: Set<SessionOutbox>): void {
    pendingSet?.add(session);
    this.#nodeDeliveries.enqueue(session);
  }
  #enqueueAll(pendingSet: Set<SessionOutbox>): void {
    for (const session of this.#sessions.values()) this.#enqueue(session, pendingSet);
  }

  #deliver(session: SessionOutbox): void {
    if (session.isClosed) return;
    const { self, view, networks, onWelcome } = this.#options;
    if (this.#needWelcome.delete(session)) {
      const period = session.nodeId === self.nodeId ? computeOwnAgentPeriod(view) : this.#heartbeatPeriod;
      onWelcome(session, period);
      session.send(buildWelcomeMessage(session.id, period, view));
    }
    if (this.#needManagerList.delete(session))
      session.send(buildManagerListMessage(session.nodeId, this.#managerAddrs, view));
    if (this.#needLogRules.delete(session)) {
      if (this.#logRules.isStale)
        this.#logRules = { value: computeLogRules(view, this.#logRules.value), isStale: false };
      session.send({ log_rules: this.#logRules.value ?? null });
    }
    if (session.isStarted) session.flush();
    else session.start(networks.prepareFullSet(session, [...view.tasks.byNode(session.nodeId)].filter(isAssigned)));
  }
}

/**
 * Whether a leader that did not know of this session has marked the node down. The session must then be reopened, since
 * only a new hello makes the node ready again. A node that is leaving the swarm (`has_left`) is excluded, because it
 * must not send another hello.
 */
const wentDown = (previous: Node, { status }: Node): boolean =>
  previous.status.state !== 'down' && status.state === 'down' && !status.has_left;

/**
 * Returns the rules by which nodes keep task logs. `unkept_service_ids` lists the services whose logs are not kept. A
 * removed service stays in that list while it has tasks, so that their last lines are not kept either. `previous` is
 * the last result. `purges` are users' requests to delete the kept logs of services.
 */
function computeLogRules(view: StoreView, previous: LogRules | undefined): LogRules {
  const cluster = view.cluster();
  const disabledIds = [...view.services.values()].filter(({ spec }) => spec.keep_logs_off).map(({ id }) => id);
  const isRemovedWithTasks = (id: string): boolean =>
    !view.services.get(id) && [...view.tasks.byService(id)].length > 0;
  return {
    retention: cluster?.spec.log_retention ?? null,
    unkept_service_ids: [...disabledIds, ...(previous?.unkept_service_ids.filter(isRemovedWithTasks) ?? [])],
    purges: cluster?.log_purges ?? [],
  };
}

function changesLogRules(event: StoreEvent): boolean {
  if (event.kind === 'service' && event.action !== 'remove')
    return event.object.spec.keep_logs_off !== (event.action === 'update' && event.old.spec.keep_logs_off);
  if (event.kind !== 'cluster') return false;
  if (event.action !== 'update') return true;
  const { old, object } = event;
  return (
    !isSameMessage(old.spec.log_retention, object.spec.log_retention) ||
    !isSameMessage(old.log_purges, object.log_purges)
  );
}

/**
 * Builds the first message of a session. `connect_patience`: how long the agent waits for a connection to one manager.
 * `return_within`: the time over which the agents of a lost manager spread their reconnects.
 */
const buildWelcomeMessage = (sessionId: string, period: Millis, view: StoreView): ManagerMessageInput => ({
  welcome: {
    session_id: sessionId,
    heartbeat_period: millisToNanos(period),
    connect_patience: computeConnectTimeout(view),
    return_within: computeReconnectWindow(view),
    feature_level: FEATURE_LEVEL,
  },
});

/**
 * Builds the message with the managers' addresses, the node's role, and the trusted root CAs. `roots_within`: the time
 * over which nodes spread their certificate renewals. `may_read`: the node may read the cluster's API (a "reader
 * node").
 */
function buildManagerListMessage(nodeId: string, addrs: string[], view: StoreView): ManagerMessageInput {
  const node = must(view.nodes.get(nodeId), nodeId);
  const cluster = view.cluster();
  const roots = Buffer.from(cluster ? getTrustedRootsPem(cluster) : '');
  const roots_within = view.nodes.size * RENEWAL_MS_PER_NODE;
  const nodeFields = { role: getEffectiveRole(node), notice: getNodeNotice(node), may_read: isReaderNode(node) };
  return { managers: { addrs, ...nodeFields, roots, roots_within, shared_folders: listWritableSharedPaths(cluster) } };
}

const changesManagerList = (before: Cluster, after: Cluster): boolean =>
  getTrustedRootsPem(before) !== getTrustedRootsPem(after) || !isSameMessage(before.shares, after.shares);

/** Whether a change of a node affects the message that `buildManagerListMessage` builds for it. */
const affectsManagerList = (before: Node, after: Node): boolean =>
  getEffectiveRole(before) !== getEffectiveRole(after) ||
  getNodeNotice(before) !== getNodeNotice(after) ||
  isReaderNode(before) !== isReaderNode(after);

/**
 * Returns a warning for the node's administrator, which the node shows although it works, or "". The only such warning
 * is that another machine runs with a copy of this node's identity (`copied`).
 */
const getNodeNotice = ({ status }: Node): string => (getNodeReason(status) === 'copied' ? status.message : '');

/**
 * Turns the store's commits into messages for the agent sessions that the leader has admitted: assignments, network
 * records, the list of managers, and the rules for keeping logs.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { LogRules } from '../../../proto/gen/swarm/v1/LogRules.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import { rootsOf } from '../../access/ca/cluster.js';
import type { Commit, StoreEvent, StoreView } from '../../store/types.js';
import { assignmentChanges, isAssigned } from './assignments.js';
import { Deliveries } from './deliveries.js';
import { nodesConcerned } from './dependencies.js';
import { changesList, managerList, welcome } from './greetings.js';
import type { SessionNetworks } from './networks/session-networks.js';
import type { Session } from './session.js';
import { heartbeatPeriod } from './timing.js';

/** Without backoff, rounds of network records during a large deploy would take most of a manager's time. */
const SHARED_STRETCH = 8;

export interface FeedOptions {
  view: StoreView;
  clock: Clock;
  networks: SessionNetworks;
  /** Returns the managers' addresses (host:port), the leader first. */
  managers: () => string[];
  /** Called when an agent is sent a `welcome`, which begins its heartbeats with this period. */
  onWelcome: (session: Session, period: Millis) => void;
}

export class Feed {
  readonly #options: FeedOptions;
  /** By the id of the node. */
  readonly #sessions = new Map<string, Session>();
  /**
   * One scheduler is for sessions with changes of their own node. The other is for sessions with only network records,
   * which all nodes share.
   */
  readonly #own: Deliveries<Session>;
  readonly #shared: Deliveries<Session>;
  /** Sessions that get a `welcome`, the list of managers, or the rules for logs, with their next delivery. */
  readonly #toWelcome = new Set<Session>();
  readonly #toList = new Set<Session>();
  readonly #toRule = new Set<Session>();
  #logRules: { value?: LogRules; isStale: boolean } = { isStale: true };
  #period: Millis;
  #managers: string[] = [];

  constructor(options: FeedOptions) {
    this.#options = options;
    this.#period = heartbeatPeriod(options.view);
    this.#own = new Deliveries(options.clock, (session) => this.#deliver(session));
    this.#shared = new Deliveries(options.clock, (session) => session.flush(), SHARED_STRETCH);
  }

  sessionOf(nodeId: string): Session | undefined {
    return this.#sessions.get(nodeId);
  }
  /** Welcomes a new session, or one that a new leader has admitted. */
  admit(session: Session): void {
    const { nodeId } = session;
    if (!this.#options.view.nodes.get(nodeId)) return session.end(swarmError('NODE_REMOVED', { id: nodeId }));
    const before = this.#sessions.get(nodeId);
    if (before !== session) before?.end(swarmError('SESSION_REPLACED', { id: nodeId }));
    this.#followManagers();
    this.#sessions.set(nodeId, session);
    if (!session.isStarted) for (const due of [this.#toList, this.#toRule]) due.add(session);
    this.#mark(session, this.#toWelcome);
    this.#own.begin();
  }
  forget(session: Session): void {
    if (this.#sessions.get(session.nodeId) === session) this.#sessions.delete(session.nodeId);
    this.#toWelcome.delete(session);
    this.#toList.delete(session);
    this.#toRule.delete(session);
  }
  /** Schedules the delivery of the session's pending changes. */
  send(session: Session): void {
    this.#own.mark(session);
    this.#own.begin();
  }
  stop(): void {
    this.#own.clear();
    this.#shared.clear();
  }

  note(commit: Commit): void {
    for (const session of this.#options.networks.note(commit)) this.#shared.mark(session);
    for (const event of commit.events) {
      for (const change of assignmentChanges(event)) {
        const session = this.#sessions.get(change.nodeId);
        if (!session) continue;
        session.note(change);
        this.#mark(session);
      }
      for (const session of this.#sessionsOf(nodesConcerned(event))) {
        session.noteDependencies();
        this.#mark(session);
      }
      if (event.kind === 'node') this.#noteNode(event);
      if (event.kind === 'cluster' && (event.action !== 'update' || rootsOf(event.old) !== rootsOf(event.object)))
        this.#markAll(this.#toList);
    }
    if (commit.events.some(changesLogRules)) {
      this.#logRules.isStale = true;
      this.#markAll(this.#toRule);
    }
    const period = heartbeatPeriod(this.#options.view);
    if (period !== this.#period) this.#markAll(this.#toWelcome);
    this.#period = period;
    this.#own.begin();
    this.#shared.begin();
  }

  #noteNode(event: StoreEvent & { kind: 'node' }): void {
    const { object: node } = event;
    const before = event.action === 'update' ? event.old : undefined;
    if (!sameMessage(before?.manager_status ?? null, node.manager_status)) this.#followManagers();
    const session = this.#sessions.get(node.id);
    if (!session) return;
    if (event.action === 'remove') session.end(swarmError('NODE_REMOVED', { id: node.id }));
    else if (before && wentDown(before, node)) session.end(swarmError('SESSION_RENEWED', { why: 'it counts as down' }));
    else if (before && changesList(before, node)) this.#mark(session, this.#toList);
  }
  #followManagers(): void {
    const managers = this.#options.managers();
    if (managers.join() === this.#managers.join()) return;
    this.#managers = managers;
    this.#markAll(this.#toList);
  }

  #sessionsOf(nodes: readonly string[] | 'all'): Iterable<Session> {
    return nodes === 'all' ? this.#sessions.values() : nodes.flatMap((id) => this.#sessions.get(id) ?? []);
  }
  #mark(session: Session, due?: Set<Session>): void {
    due?.add(session);
    this.#own.mark(session);
  }
  #markAll(due: Set<Session>): void {
    for (const session of this.#sessions.values()) this.#mark(session, due);
  }

  #deliver(session: Session): void {
    if (session.isOver) return;
    const { view, networks, onWelcome } = this.#options;
    if (this.#toWelcome.delete(session)) {
      onWelcome(session, this.#period);
      session.send(welcome(session.id, view));
    }
    if (this.#toList.delete(session)) session.send(managerList(session.nodeId, this.#managers, view));
    if (this.#toRule.delete(session)) {
      if (this.#logRules.isStale) this.#logRules = { value: logRules(view, this.#logRules.value), isStale: false };
      session.send({ log_rules: this.#logRules.value ?? null });
    }
    if (session.isStarted) session.flush();
    else session.start(networks.fullSet(session, [...view.tasks.byNode(session.nodeId)].filter(isAssigned)));
  }
}

/**
 * Whether a leader has marked the node down without knowing of this session. Only a new hello makes the node ready
 * again, which a node that is leaving must not send.
 */
const wentDown = (before: Node, { status }: Node): boolean =>
  before.status.state !== 'down' && status.state === 'down' && !status.has_left;

/**
 * `previous`: the last result. A removed service stays in `unkept_service_ids` while it has tasks, so that their last
 * lines are not kept.
 */
function logRules(view: StoreView, before: LogRules | undefined): LogRules {
  const cluster = view.cluster();
  const off = [...view.services.values()].filter(({ spec }) => spec.keep_logs_off).map(({ id }) => id);
  const isLeaving = (id: string): boolean => !view.services.get(id) && [...view.tasks.byService(id)].length > 0;
  return {
    retention: cluster?.spec.log_retention ?? null,
    unkept_service_ids: [...off, ...(before?.unkept_service_ids.filter(isLeaving) ?? [])],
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
    !sameMessage(old.spec.log_retention, object.spec.log_retention) || !sameMessage(old.log_purges, object.log_purges)
  );
}

/**
 * Distributes network records to this manager's sessions: finds the sessions that a change of the projection (the
 * records derived from the store) affects. Also delays each task's stop order until its endpoints are withdrawn, that
 * is, until no node sends it new connections.
 */
import { must } from '../../../../lib/assert.js';
import { millisToNanos, type Clock, type Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import type { Log } from '../../../../lib/log.js';
import { runsForPeers } from '../../../../model/task/readiness.js';
import { drainOf } from '../../../../model/route/drain.js';
import { isAtLeast } from '../../../../model/task/state.js';
import type { AgentHello } from '../../../../proto/gen/swarm/v1/AgentHello.js';
import type { InForceAnswer } from '../../../../proto/gen/swarm/v1/InForceAnswer.js';
import type { InForceQuestion } from '../../../../proto/gen/swarm/v1/InForceQuestion.js';
import type { NetworkAck } from '../../../../proto/gen/swarm/v1/NetworkAck.js';
import type { ToLeader } from '../../../../proto/gen/swarm/v1/ToLeader.js';
import type { Task } from '../../../../proto/types.js';
import type { Commit, StoreEvent, StoreView } from '../../../store/types.js';
import type { IndexWaiters } from '../index-waiters.js';
import type { Session } from '../session.js';
import { Confirmations } from './confirmations.js';
import { lingerOf } from './lingering.js';
import { NodeNetworks } from './node-networks.js';
import { Packing, SessionPacker } from './packing.js';
import { NetworkProjection, type Touched } from './projection.js';
import { isWilling, type Group } from './records.js';
import { isRouted } from './route-records.js';
import { patienceFor, Withdrawals, type Withdrawal } from './withdrawals.js';

/** Removed records are remembered for at least this long. An agent that was away for longer may need all records. */
const REMOVALS_KEPT: Millis = 60_000;

export interface SessionNetworksOptions {
  view: StoreView;
  clock: Clock;
  log: Log;
  /** Names the raft group and the manager's version. An agent can only resume from a position of the same source. */
  source: string;
  applied: IndexWaiters;
  toLeader: (message: Partial<ToLeader>) => void;
  sessionOf: (nodeId: string) => Session | undefined;
  /** Schedules the delivery of the session's pending changes. */
  send: (session: Session) => void;
}

export class SessionNetworks {
  readonly #options: SessionNetworksOptions;
  readonly #withdrawals: Withdrawals;
  readonly #confirmations: Confirmations;
  readonly #packing = new Packing();
  /** Sessions between their hello and their first, full set of assignments. `#started` has those after it. */
  readonly #expected = new Set<Session>();
  readonly #started = new Set<Session>();
  readonly #subscribers = new Map<Group, Set<Session>>();
  /**
   * Sessions that get no more records of a group, but have not acknowledged that. Their nodes may still use the old
   * records.
   */
  readonly #leaving = new Set<{ session: Session; group: Group }>();
  /**
   * By task id: until when a stopping task keeps serving (lingering.ts). Every manager tracks this, since the task's
   * node may move to any manager.
   */
  readonly #lingering = new Map<string, Millis>();
  #projection: NetworkProjection | undefined;
  #swept = { at: 0, index: 0 };

  constructor(options: SessionNetworksOptions) {
    const { toLeader } = options;
    this.#options = options;
    this.#withdrawals = new Withdrawals({ ...options, ask: (question) => toLeader({ question }) });
    this.#confirmations = new Confirmations({
      ...options,
      sessionsIn: (networkIds) => this.#sessionsIn(networkIds),
      answer: (id) => toLeader({ answer: { id } }),
    });
  }

  /** Derives everything from the store. There must be no session. */
  rebuild(): void {
    const { view } = this.#options;
    this.#projection = new NetworkProjection(view);
    this.#lingering.clear();
    for (const task of view.tasks.values()) if (mayWait(task)) this.#noteStopping(task);
  }
  stop(): void {
    this.#confirmations.clear();
  }
  get projection(): NetworkProjection {
    return must(this.#projection, 'the projection of networks, once sessions are served');
  }

  forNode(nodeId: string): NodeNetworks {
    return new NodeNetworks(this.projection, nodeId, this.#options.source);
  }
  expect(session: Session, { network_position, unpacks_records }: AgentHello): void {
    this.#expected.add(session);
    if (network_position) session.networks.offer(network_position);
    if (unpacks_records) session.networks.packer = new SessionPacker(this.#packing);
    session.networks.onGroup = (group, isIn) => {
      this.#subscribe(session, group, isIn);
      if (!isIn) this.#noteLeaving(session, group);
    };
  }
  /**
   * Returns the tasks of a full set as the agent must see them: a task that waits for its withdrawal keeps the desired
   * state `running`. A node that was disconnected may still send its own clients to endpoints that the others have
   * removed, so its confirmation is always needed.
   */
  fullSet(session: Session, tasks: readonly Task[]): Task[] {
    this.#expected.delete(session);
    this.#started.add(session);
    const withdrawals = tasks.filter(mayWait).map((task) => this.#hold(session, task));
    this.#withdrawals.begin(withdrawals, this.projection.index);
    return tasks.map((task) => (mayWait(task) ? { ...task, desired_state: 'running' } : task));
  }
  ended(session: Session): void {
    this.#expected.delete(session);
    if (this.#started.delete(session)) {
      this.#withdrawals.drop(session.nodeId);
      for (const { id } of this.#options.view.tasks.byNode(session.nodeId)) this.#withdrawals.drop(id);
    }
    for (const group of session.networks.groups) this.#subscribe(session, group, false);
    session.progress.abandon();
  }

  /** Processes a commit. Returns the sessions that have something to send. */
  note(commit: Commit): Set<Session> {
    const changed = this.#concerned(this.projection.note(commit));
    for (const { progress } of changed) progress.noted();
    const withdrawals = commit.events.flatMap((event) => this.#noteTask(event) ?? []);
    this.#withdrawals.begin(withdrawals, commit.index);
    this.#sweep();
    return changed;
  }
  /**
   * For a node that shuts down: sends it a `withdrawal_ack` once all nodes that may send connections to its tasks have
   * applied what is stored now.
   */
  withdrawNode(session: Session): void {
    if (!session.isStarted) return;
    const tasks = [...this.#options.view.tasks.byNode(session.nodeId)];
    const networkIds = [...new Set(tasks.flatMap(networkIdsOf))];
    const routedIds = this.#routedIds(tasks);
    const onOut = (): void => session.send({ withdrawal_ack: {} });
    // A host that shuts down does not wait as long as open requests may take.
    const times = { drain: 0, linger: 0, patience: limits.endpoint_withdrawal_ms };
    this.#withdrawals.begin([{ id: session.nodeId, networkIds, routedIds, ...times, onOut }], this.projection.index);
  }
  acknowledged(session: Session, { sequence, err }: NetworkAck): void {
    const { log } = this.#options;
    if (err !== '') log.warn({ node: session.nodeId, err }, 'a node could not change its networks; it tries again');
    else session.progress.acknowledge(sequence);
  }

  /** Called when a new link to the leader is established. */
  linked(): void {
    this.#confirmations.clear();
    this.#withdrawals.askAgain();
  }
  asked(question: InForceQuestion): void {
    this.#confirmations.asked(question);
  }
  answered({ id }: InForceAnswer): void {
    this.#withdrawals.answered(id);
  }

  #concerned({ groups, networks, nodes }: Touched): Set<Session> {
    const { sessionOf } = this.#options;
    const regrouped = [...nodes].flatMap((nodeId) => sessionOf(nodeId) ?? []).filter(({ isStarted }) => isStarted);
    for (const id of networks)
      for (const session of this.#started) if (session.networks.has(id)) regrouped.push(session);
    for (const session of regrouped) session.networks.markStale();
    const concerned = new Set(regrouped);
    for (const group of groups) for (const session of this.#subscribers.get(group) ?? []) concerned.add(session);
    return concerned;
  }
  *#sessionsIn(networkIds: readonly string[]): Iterable<Session> {
    for (const id of networkIds) yield* this.#subscribers.get(id) ?? [];
    for (const { session, group } of this.#leaving) if (networkIds.includes(group)) yield session;
    for (const session of this.#expected) if (this.projection.takesPart(session.nodeId, networkIds)) yield session;
  }
  #subscribe(session: Session, group: Group, isIn: boolean): void {
    const sessions = this.#subscribers.get(group) ?? new Set();
    if (isIn) this.#subscribers.set(group, sessions.add(session));
    else if (sessions.delete(session) && sessions.size === 0) this.#subscribers.delete(group);
  }
  #noteLeaving(session: Session, group: Group): void {
    if (session.progress.isDoneWith([])) return;
    const leaving = { session, group };
    this.#leaving.add(leaving);
    session.progress.whenDoneWith([], () => this.#leaving.delete(leaving));
  }

  /** Returns the withdrawal that the event begins, if the task's node has its session with this manager. */
  #noteTask(event: StoreEvent): Withdrawal | undefined {
    if (event.kind !== 'task' || event.object.networks.length === 0) return undefined;
    const { object: task } = event;
    if (event.action === 'remove' || !mayWait(task)) {
      this.#lingering.delete(task.id);
      this.#withdrawals.end(task.id);
      return undefined;
    }
    if (event.action !== 'update' || !isWilling(event.old)) return undefined;
    this.#noteStopping(task);
    const session = this.#options.sessionOf(task.node_id);
    return session?.isStarted ? this.#hold(session, task) : undefined;
  }
  #noteStopping(task: Task): void {
    const { view, clock } = this.#options;
    const linger = lingerOf(task, view);
    if (linger > 0) this.#lingering.set(task.id, clock.monotonic() + linger);
  }
  #hold(session: Session, task: Task): Withdrawal {
    const { view, clock, send } = this.#options;
    session.hold(task.id);
    const onOut = (): void => {
      const stored = view.tasks.get(task.id);
      if (!stored) return;
      session.release(stored);
      send(session);
    };
    const linger = Math.max(0, (this.#lingering.get(task.id) ?? 0) - clock.monotonic());
    const routedIds = this.#routedIds([task]);
    const spec = view.services.get(task.service_id)?.spec;
    const drain = spec ? millisToNanos(drainOf(spec)) : 0;
    const patience = patienceFor({ task_ids: routedIds, drain }, view);
    return { id: task.id, networkIds: networkIdsOf(task), routedIds, drain, linger, patience, onOut };
  }
  #routedIds(tasks: readonly Task[]): string[] {
    return tasks.filter((task) => isRouted(task, this.#options.view)).map(({ id }) => id);
  }

  #sweep(): void {
    const now = this.#options.clock.monotonic();
    if (now - this.#swept.at < REMOVALS_KEPT) return;
    this.projection.forget(this.#swept.index);
    this.#swept = { at: now, index: this.projection.index };
  }
}

/** Whether the task is running in a network and must stop. */
const mayWait = ({ networks, status, desired_state }: Task): boolean =>
  networks.length > 0 && runsForPeers({ status }) && isAtLeast(desired_state, 'shutdown');

const networkIdsOf = ({ networks }: Task): string[] => networks.map(({ network_id }) => network_id);

/** The dispatcher's work during one term of the leader: the links of the managers, and what arrives over them. */
import { must } from '../../../lib/assert.js';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ManagerMessageInput } from '../../../proto/gen/swarm/v1/ManagerMessage.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';
import type { Commit } from '../../store/types.js';
import { fromLeader, type Link, type LinkEvents } from '../sessions/link.js';
import { Liveness } from '../sessions/liveness.js';
import type { NetworkProjection } from '../sessions/networks/projection.js';
import { managerMessages } from '../sessions/session.js';
import { RELAY_GRACE } from '../sessions/timing.js';
import { Balance } from './balance.js';
import { NetworkChecks } from './network-checks.js';
import { Presence, type PresenceOptions } from './presence.js';
import { Reception, type ReceptionOptions } from './reception.js';
import { Seats, tell, tellEnd, type Relay } from './seats.js';
import { StatusWriter } from './status-writer.js';
import { WithdrawalRounds } from './withdrawal-rounds.js';

export interface TermOptions extends ReceptionOptions, Pick<PresenceOptions, 'delay' | 'silenceOf'> {
  /** Returns what nodes must know about networks, by this manager's store. */
  projection: () => NetworkProjection;
}

/** A manager that links to the leader. */
export type Caller = Pick<Relay, 'managerId' | 'isHostResponsive'>;

export class Term {
  readonly checks: NetworkChecks;
  readonly #options: TermOptions;
  readonly #seats = new Seats();
  readonly #writer: StatusWriter;
  readonly #presence: Presence;
  readonly #reception: Reception;
  readonly #rounds: WithdrawalRounds;
  readonly #balance: Balance;
  /** Watches the managers. */
  readonly #liveness: Liveness;
  readonly #onOpened: () => void;
  readonly #unwatch: Cancel;

  /** `onOpened`: called for each new session. */
  constructor(options: TermOptions, onOpened: () => void) {
    const { store, clock, log, projection } = options;
    const { view } = store;
    const seats = this.#seats;
    const { relays } = seats;
    const writer = new StatusWriter(store, log);
    this.#options = options;
    this.#onOpened = onOpened;
    this.#writer = writer;
    this.#presence = new Presence({
      ...options,
      writer,
      sessions: () => ({ open: seats.size, late: [...relays.values()].reduce((sum, { late }) => sum + late, 0) }),
      hasSession: (nodeId) => seats.of(nodeId) !== undefined,
      endSession: (nodeId, error) => this.#reception.end(nodeId, error),
      onSearchOver: (nodeId) => this.#rounds.searchOver(nodeId),
    });
    this.#reception = new Reception({ ...options, seats, writer, presence: this.#presence });
    const searchingIn = (networkIds: readonly string[]): string[] =>
      [...this.#presence.searching.keys()].filter((nodeId) => projection().takesPart(nodeId, networkIds));
    this.#rounds = new WithdrawalRounds({ view, clock, relays, searchingIn });
    this.#balance = new Balance(view, clock);
    this.checks = new NetworkChecks({ ...options, view, sendTo: (nodeId, message) => this.sendTo(nodeId, message) });
    const relay = (managerId: string): Relay => must(relays.get(managerId), 'a manager that is watched');
    this.#liveness = new Liveness({
      clock,
      ask: (id) => this.#answerBeat(relay(id)),
      answers: async (id) => (await relay(id).isHostResponsive?.()) === true,
      busy: (id) => this.#noteBusy(relay(id), true),
      recovered: (id) => this.#noteBusy(relay(id), false),
      expired: (id) => this.#lose(relay(id), swarmError('CANCELLED', { why: 'no beat came in time' }), RELAY_GRACE),
    });
    this.#presence.start();
    if (view.cluster()?.tests_paths)
      this.checks.paths
        .storeState()
        .catch((error: unknown) => log.warn({ err: messageOf(error) }, 'cannot end the path test of the last leader'));
    this.#unwatch = store.watch((commit) => this.#note(commit));
  }

  /** `error`: for the managers. They keep their sessions for the next leader. */
  async stop(error: Error): Promise<void> {
    this.#unwatch();
    this.#liveness.clear();
    this.#presence.stop();
    this.#rounds.clear();
    this.checks.stop(error);
    for (const relay of [...this.#seats.relays.values()]) this.#close(relay, error);
    await this.#writer.stop();
  }

  get sessions(): number {
    return this.#seats.size;
  }
  /** Returns false if the node has no session. */
  sendTo(nodeId: string, message: ManagerMessageInput): boolean {
    const seat = this.#seats.of(nodeId);
    if (seat) tell(seat, { tell: managerMessages.encode(message) });
    return seat !== undefined;
  }

  /** Takes a manager's link, and ends its earlier one. Closes it, and returns undefined, if it is no manager. */
  accept(caller: Caller, link: Link<FromLeader>): LinkEvents<ToLeader> | undefined {
    const { clock } = this.#options;
    const { relays } = this.#seats;
    const { managerId } = caller;
    if (!this.#isManager(managerId)) return void link.close(noManager(managerId));
    const before = relays.get(managerId);
    if (before) this.#lose(before, swarmError('CANCELLED', { why: 'the manager has a newer link' }));
    const relay: Relay = { ...caller, link, since: clock.monotonic(), seats: new Set(), late: 0 };
    relays.set(managerId, relay);
    this.#watch(relay);
    this.#rounds.restart();
    const isCurrent = (): boolean => relays.get(managerId) === relay;
    return {
      onMessage: (message) => void (isCurrent() && this.#receive(relay, message)),
      onEnd: (error) => void (isCurrent() && this.#lose(relay, error)),
    };
  }

  #receive(relay: Relay, message: ToLeader): void {
    const { node_id: nodeId, session_id: sessionId, beat, question, answer, arrival, departure } = message;
    this.#liveness.heard(relay.managerId);
    if (beat) {
      relay.late = beat.late_sessions;
      this.#watch(relay);
      this.#answerBeat(relay);
      return this.#rebalance();
    }
    if (question) return this.#rounds.asked(relay, question);
    if (answer) return this.#rounds.answered(relay, answer.id);
    if (arrival) {
      const { addr, continues } = arrival;
      if (this.#reception.arrive({ nodeId, sessionId, relay, addr, continues }, arrival) && !continues)
        this.#onOpened();
      return;
    }
    const found = this.#seats.of(nodeId);
    const seat = found?.relay === relay && found.sessionId === sessionId ? found : undefined;
    if (departure) return this.#reception.departed(nodeId, seat, departure);
    if (!seat) return;
    if (message.said) this.#reception.said(seat, message.said);
    else if (message.checked) this.checks.answered(message.checked);
    else if (message.busy) this.#presence.noteBusy(nodeId, message.busy.is_busy);
  }
  #watch({ managerId }: Relay): void {
    this.#liveness.watch(managerId, RELAY_GRACE + 2 * this.#options.delay());
  }
  #answerBeat({ link }: Relay): void {
    link.send(fromLeader({ beat: { index: this.#options.store.view.index } }));
  }
  /** A manager's own agent is as late as the manager. The others notice that themselves, and move. */
  #noteBusy(relay: Relay, isBusy: boolean): void {
    if (this.#seats.of(relay.managerId)?.relay === relay) this.#presence.noteBusy(relay.managerId, isBusy);
  }
  /** Moves no sessions while nodes search for a manager, so those that were moved last have arrived. */
  #rebalance(): void {
    if (this.#presence.searching.size > 0) return;
    const moves = this.#balance.next(this.#seats.relays.values());
    for (const { seat, to } of moves) {
      this.#seats.delete(seat);
      tellEnd(seat, swarmError('SESSION_RENEWED', { why: `${to} has fewer sessions` }, { leader: to }));
      this.#presence.lostManager(seat.nodeId, 0);
    }
    if (moves.length > 0) this.#rounds.restart();
  }

  #note({ events }: Commit): void {
    for (const { kind, action, object } of events) {
      if (kind !== 'node') continue;
      const { id } = object;
      if (action === 'remove') {
        this.#reception.end(id, swarmError('NODE_REMOVED', { id }));
        this.#presence.forget(id);
      }
      // Its store no longer follows, so its agents, its own too, would not learn of that.
      const relay = this.#seats.relays.get(id);
      if (relay && !this.#isManager(id)) this.#lose(relay, noManager(id));
    }
  }
  #isManager(nodeId: string): boolean {
    const { self, store } = this.#options;
    return nodeId === self.nodeId || Boolean(store.view.nodes.get(nodeId)?.manager_status);
  }

  /** `silentFor`: how long the manager was silent before. */
  #lose(relay: Relay, error: Error, silentFor: Millis = 0): void {
    const { managerId: manager } = relay;
    const nodeIds = [...relay.seats].map(({ nodeId }) => nodeId);
    this.#options.log.info(
      { manager, sessions: nodeIds.length, why: messageOf(error) },
      'the link of a manager has ended',
    );
    this.#close(relay, error);
    for (const nodeId of nodeIds) this.#presence.lostManager(nodeId, silentFor);
    this.#rounds.restart();
  }
  #close(relay: Relay, error: Error): void {
    this.#seats.relays.delete(relay.managerId);
    this.#liveness.forget(relay.managerId);
    for (const seat of [...relay.seats]) this.#seats.delete(seat);
    relay.link.close(error);
  }
}

const noManager = (id: string): Error =>
  swarmError('ROLE_REFUSED', { method: 'serving agents', needed_role: 'manager', id, role: 'worker' });

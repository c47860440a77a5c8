/** Admits the sessions that managers announce, and stores what their agents say. It lasts for one term of the leader. */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { isLoopback } from '../../../model/network/reach.js';
import { NO_MESSAGE } from '../../../model/reasons.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { Sample } from '../../../proto/gen/swarm/v1/Sample.js';
import type { SessionArrival } from '../../../proto/gen/swarm/v1/SessionArrival.js';
import type { SessionDeparture } from '../../../proto/gen/swarm/v1/SessionDeparture.js';
import type { StatusReport } from '../../../proto/gen/swarm/v1/StatusReport.js';
import { makeNodeDescription } from '../../../proto/objects.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import { isTransient, type LoopOptions } from '../../loops/keyed-loop.js';
import { notLeader } from '../../loops/not-leader.js';
import { refusalFor } from '../sessions/agent-check.js';
import { claimFault } from './claims.js';
import type { Presence } from './presence.js';
import { tell, tellEnd, type Seat, type Seats } from './seats.js';
import type { StatusWriter } from './status-writer.js';

/** A write that has failed because the lead changes is repeated by the agent, once the next leader has its session. */
const NEXT_LEADER: Millis = 1_000;

export interface ReceptionOptions extends LoopOptions {
  /** This manager: its node, and the host:port at which others reach it. */
  self: { nodeId: string; addr: string };
  /** Resolves once a majority has confirmed that this store has everything that was committed before the call. */
  barrier: () => Promise<void>;
  /** Takes each sample that has passed the checks. */
  onSample: (nodeId: string, sample: Sample) => void;
}

interface Parts {
  seats: Seats;
  presence: Presence;
  writer: StatusWriter;
}

export class Reception {
  readonly #options: ReceptionOptions & Parts;

  constructor(options: ReceptionOptions & Parts) {
    this.#options = options;
  }

  /** Gives the node its seat, and ends its earlier session. Returns false if it is refused. */
  arrive(seat: Seat, arrival: SessionArrival): boolean {
    const { seats, presence } = this.#options;
    const { nodeId } = seat;
    try {
      this.#checkMayCome(seat, arrival);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      tellEnd(seat, error);
      return false;
    }
    this.end(nodeId, swarmError('SESSION_REPLACED', { id: nodeId }));
    seats.add(seat);
    presence.came(nodeId);
    if (!this.#isCredible(seat, { description: arrival.description })) return false;
    this.#endOnError(seat, this.#admit(seat, arrival));
    return true;
  }
  said(seat: Seat, message: AgentMessage): void {
    const { writer, presence, onSample } = this.#options;
    const { nodeId } = seat;
    const { status_report, sample, farewell, description, attached } = message;
    if (!this.#isCredible(seat, message)) return;
    if (status_report) this.#endOnError(seat, this.#report(seat, status_report));
    else if (sample) onSample(nodeId, sample);
    else if (farewell) presence.noteFarewell(nodeId, farewell);
    else if (attached) this.#endOnError(seat, writer.node(nodeId, { attached: attached.containers }));
    else if (description)
      this.#endOnError(seat, writer.node(nodeId, { description: makeNodeDescription(description) }));
  }
  /** `seat`: undefined if the session was never admitted, or the leader has ended it. */
  departed(nodeId: string, seat: Seat | undefined, { cause, detail }: SessionDeparture): void {
    const { seats, presence, store } = this.#options;
    if (cause === 'invalid' && store.view.nodes.get(nodeId))
      this.#refuse(nodeId, new SwarmError('INVALID_FIELD', detail));
    else if (seat) {
      seats.delete(seat);
      presence.left(nodeId, { wasSilent: cause === 'silent' });
    }
  }
  /** Ends the node's session, if it has one. */
  end(nodeId: string, error: SwarmError): void {
    const { seats, presence } = this.#options;
    const seat = seats.of(nodeId);
    if (!seat) return;
    seats.delete(seat);
    tellEnd(seat, error);
    presence.left(nodeId, { wasSilent: false });
  }

  /** Throws the error for the agent. */
  #checkMayCome({ nodeId: id, relay }: Seat, { addr, start, is_copy, description, continues }: SessionArrival): void {
    const { store, self, seats, presence } = this.#options;
    const stored = store.view.nodes.get(id);
    if (!stored) throw swarmError('NODE_REMOVED', { id });
    // Such an agent sends its logs to the manager of its session, and only the leader can ask for them.
    if (!description?.tunnels && relay.managerId !== self.nodeId) throw notLeader(self.addr);
    const other = seats.of(id);
    if (continues && other) {
      // One of the two is a connection that the agent has given up. If that may be either, it must open a third.
      const error = swarmError('SESSION_REPLACED', { id });
      if (other.continues) this.end(id, error);
      throw error;
    }
    presence.checkMayCome({ id, addr, start: start || undefined, isCopy: is_copy }, stored.status.addr);
  }

  /**
   * Before a node gets its tasks, its state is stored, and a majority confirms that this manager leads. Storing alone
   * does not prove that, since nothing is written about an unchanged node. A manager that others have replaced would
   * have outdated tasks. A session that continues already follows a store that was up to date.
   */
  async #admit(seat: Seat, { description }: SessionArrival): Promise<void> {
    const { store, writer, seats, barrier, log } = this.#options;
    const { nodeId, addr, relay, continues } = seat;
    const status = { state: 'ready', ...NO_MESSAGE, addr, down_since: '' } as const;
    await writer.node(nodeId, description ? { status, description: makeNodeDescription(description) } : { status });
    if (!continues) await barrier();
    if (!seats.isCurrent(seat)) return;
    tell(seat, { admitted: { index: store.view.index } });
    if (!continues) log.info({ node: nodeId, addr, manager: relay.managerId }, 'session started');
  }
  async #report(seat: Seat, { sequence, updates }: StatusReport): Promise<void> {
    const { store, writer, seats, barrier } = this.#options;
    // A follower may have applied an assignment, and its agent carried it out, before this busy leader has applied it.
    if (updates.some(({ task_id }) => !store.view.tasks.get(task_id)?.node_id)) await barrier();
    if (!seats.isCurrent(seat)) return;
    await Promise.all(
      updates.flatMap(({ task_id, status }) => (status ? [writer.task(seat.nodeId, task_id, status)] : [])),
    );
    if (seats.isCurrent(seat)) tell(seat, { stored: { sequence } });
  }

  /** Refuses the node if the message cannot be true. */
  #isCredible({ nodeId, addr }: Seat, message: AgentMessage): boolean {
    const { store, self } = this.#options;
    const node = must(store.view.nodes.get(nodeId), 'a node with a seat');
    const isHere = (): boolean => isLoopback(addr) || addr === parseAddr(self.addr).host;
    const fault = claimFault(message, { node, isHere, view: store.view });
    if (fault) this.#refuse(nodeId, refusalFor(fault));
    return !fault;
  }
  #refuse(nodeId: string, error: SwarmError): void {
    this.end(nodeId, error);
    this.#options.presence.refuse(nodeId, error);
  }
  #endOnError(seat: Seat, work: Promise<void>): void {
    const { seats, clock, onFatal } = this.#options;
    work.catch((error: unknown) => {
      if (!(error instanceof SwarmError)) return onFatal(error);
      const end = (): void => void (seats.isCurrent(seat) && this.end(seat.nodeId, error));
      if (isTransient(error) && seats.isCurrent(seat)) clock.after(NEXT_LEADER, end);
      else end();
    });
  }
}

/** The leader's record of which manager has the session of which node. */
import type { Millis } from '../../../lib/clock.js';
import type { SwarmError } from '../../../lib/errors.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import { fromLeader, type Link } from '../sessions/link.js';

/** A manager that serves sessions, for the time of one link. */
export interface Relay {
  readonly managerId: string;
  readonly link: Link<FromLeader>;
  readonly since: Millis;
  /** Whether the manager's kernel has acknowledged everything that was sent. Missing if that cannot be known. */
  readonly isHostResponsive?: (() => Promise<boolean>) | undefined;
  readonly seats: Set<Seat>;
  /** How many of its sessions have missed heartbeats. */
  late: number;
}

/** A session, as the leader knows it. */
export interface Seat {
  readonly nodeId: string;
  readonly sessionId: string;
  readonly relay: Relay;
  readonly addr: string;
  /** It began before this link did. */
  readonly continues: boolean;
}

export class Seats {
  /** By the id of the manager. */
  readonly relays = new Map<string, Relay>();
  readonly #byNode = new Map<string, Seat>();

  get size(): number {
    return this.#byNode.size;
  }
  of(nodeId: string): Seat | undefined {
    return this.#byNode.get(nodeId);
  }
  isCurrent(seat: Seat): boolean {
    return this.#byNode.get(seat.nodeId) === seat;
  }
  /** The node must have no other seat. */
  add(seat: Seat): void {
    this.#byNode.set(seat.nodeId, seat);
    seat.relay.seats.add(seat);
  }
  delete(seat: Seat): void {
    if (seat.relay.seats.delete(seat)) this.#byNode.delete(seat.nodeId);
  }
}

export function tell({ relay, sessionId }: Seat, message: Partial<FromLeader>): void {
  relay.link.send(fromLeader({ session_id: sessionId, ...message }));
}
/** Makes the manager end the session with this error. */
export function tellEnd(seat: Seat, { code, message, leader = '' }: SwarmError): void {
  tell(seat, { end: { code, text: message, manager: leader } });
}

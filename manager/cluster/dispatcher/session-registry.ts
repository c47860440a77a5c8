/**
 * The leader's record of which manager has the session of which node. A session is the stream between a node's agent
 * and one manager, which carries heartbeats, task statuses and assignments.
 */
import type { Millis } from '../../../lib/clock.js';
import type { SwarmError } from '../../../lib/errors.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { TcpConnection } from '../../../proto/rpc/tcp-connection.js';
import { buildFromLeaderMessage, type RelayLink } from '../sessions/link.js';

/**
 * A manager that relays its agents' sessions to the leader. An instance lasts as long as the manager's link (its stream
 * to the leader).
 */
export interface SessionRelay {
  readonly managerId: string;
  readonly link: RelayLink<FromLeader>;
  readonly since: Millis;
  /** Missing for the leader's link to itself. */
  readonly connection?: TcpConnection | undefined;
  readonly sessions: Set<RegisteredSession>;
  /** How many of its sessions have missed heartbeats. */
  lateSessionCount: number;
}

/** A session, as the leader knows it. */
export interface RegisteredSession {
  readonly nodeId: string;
  readonly sessionId: string;
  readonly relay: SessionRelay;
  readonly addr: string;
  /** The session began before its manager's current link, for example under the previous leader. */
  readonly continues: boolean;
  /** Its manager has reported that the agent's heartbeats have stopped, although its host still answers. */
  isSilent?: boolean;
}

export class SessionRegistry {
  /** By the id of the manager. */
  readonly relays = new Map<string, SessionRelay>();
  readonly #byNode = new Map<string, RegisteredSession>();

  get size(): number {
    return this.#byNode.size;
  }
  get(nodeId: string): RegisteredSession | undefined {
    return this.#byNode.get(nodeId);
  }
  isCurrent(session: RegisteredSession): boolean {
    return this.#byNode.get(session.nodeId) === session;
  }
  /** The node must have no other session. */
  add(session: RegisteredSession): void {
    this.#byNode.set(session.nodeId, session);
    session.relay.sessions.add(session);
  }
  delete(session: RegisteredSession): void {
    if (session.relay.sessions.delete(session)) this.#byNode.delete(session.nodeId);
  }
}

export function sendToSession({ relay, sessionId }: RegisteredSession, message: Partial<FromLeader>): void {
  relay.link.send(buildFromLeaderMessage({ session_id: sessionId, ...message }));
}
/**
 * Makes the relaying manager end the session with this error. If the error names the leader, that is passed on as
 * `manager`.
 */
export function sendSessionEnd(session: RegisteredSession, { code, message, leader = '' }: SwarmError): void {
  sendToSession(session, { end: { code, text: message, manager: leader } });
}

import type { Cancel } from '../lib/clock.js';
import type { PeerMessage } from './messages.js';

/** Carries messages between raft members. It may lose, delay, repeat and reorder them, but never change them. */
export interface RaftTransport {
  /** Sends without waiting, and never throws. It drops messages that it cannot send, since raft repeats them. */
  send(messages: readonly PeerMessage[]): void;
  /**
   * Delivers messages for this member until cancelled. `lost` reports that the connection to a peer broke or was
   * refused, which suggests that its process has exited. Such a report may be wrong, late, repeated or missing. Raft
   * uses it only to elect sooner, not for safety.
   */
  listen(receive: (message: PeerMessage) => void, lost: (peer: string) => void): Cancel;
  /**
   * Sets the members of the group. The transport may keep connections to them, so that an election need not wait for a
   * handshake, and may close all other connections.
   */
  setMembers?(ids: Iterable<string>): void;
}

/**
 * A link is the message channel over which a manager relays its agents' sessions to the leader (proto/relay.proto). The
 * leader has an in-process link to itself.
 */
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';

/** One end of a link. Messages arrive in order, and never during the call that sends them. */
export interface RelayLink<Message> {
  send(message: Message): void;
  /**
   * Closes the link. If the leader calls this, the other end receives all earlier messages and then the error. If the
   * relaying manager calls it, the stream is cancelled, which may lose its last messages and the error's text.
   */
  close(error: Error): void;
}

export interface RelayLinkEvents<Message> {
  onMessage(message: Message): void;
  /** Called once, unless this end has closed the link. No other call follows. */
  onEnd(error: Error): void;
}

/** Opens a link to the leader. */
export type RelayLinkDialer = (events: RelayLinkEvents<FromLeader>) => RelayLink<ToLeader>;
/** The leader's side: accepts a new link. */
export type RelayLinkAcceptor = (link: RelayLink<FromLeader>) => RelayLinkEvents<ToLeader>;

/** Fills in the default values, as if the message had been decoded. */
export const buildToLeaderMessage = (message: Partial<ToLeader>): ToLeader => ({
  node_id: '',
  session_id: '',
  ...message,
});
export const buildFromLeaderMessage = (message: Partial<FromLeader>): FromLeader => ({ session_id: '', ...message });

/**
 * Returns a dialer for a link whose two ends are in this process. `near` is the end that dials, and `far` the end that
 * accepts.
 */
export function createInProcessDialer(accept: RelayLinkAcceptor): RelayLinkDialer {
  return (near) => {
    const closed = { near: false, far: false };
    const createEnd = <Message>(side: 'near' | 'far', events: () => RelayLinkEvents<Message>): RelayLink<Message> => {
      const other = side === 'near' ? 'far' : 'near';
      const deliver = (call: () => void): void => {
        if (!closed[side]) queueMicrotask(() => void (closed[other] || call()));
      };
      return {
        send: (message) => deliver(() => events().onMessage(message)),
        close: (error) => {
          deliver(() => events().onEnd(error));
          closed[side] = true;
        },
      };
    };
    const far = accept(createEnd('far', () => near));
    return createEnd('near', () => far);
  };
}

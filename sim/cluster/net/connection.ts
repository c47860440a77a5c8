/** The client's side of a connection: the handshake, in which both sides learn who the other is. */
import type { Millis } from '../../../lib/clock.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Identity } from '../../../proto/rpc/identity.js';
import type { Accepted } from './server.js';
import { Socket } from './socket.js';
import type { Party } from './transport.js';

export interface Connection {
  socket: Socket;
  far: Accepted;
  /** What the server's certificate says. */
  identity: Identity;
}

/**
 * Calls `onOpen` when the server has answered. Returns the socket at once. It closes if no server listens, or if a cut
 * lasts longer than `patience`.
 */
export function dial(party: Party, addr: string, patience: Millis, onOpen: (connection: Connection) => void): Socket {
  const { network, process: owner, host } = party;
  const socket = new Socket({ network, owner, from: host, to: parseAddr(addr).host, patience });
  const own = party.identity.current;
  socket.send(() => {
    const server = network.servers.get(addr);
    if (!server || !socket.isOpen) return socket.close();
    const far = server.accept(host, own);
    [socket.peer, far.socket.peer] = [far.socket, socket];
    far.socket.send(() => onOpen({ socket, far, identity: server.party.identity.current }));
  });
  return socket;
}

/** Returns who answers at `addr` within `timeout`, or undefined. */
export function handshake(party: Party, addr: string, timeout: Millis): Promise<Identity | undefined> {
  return new Promise((resolve) => {
    const socket = dial(party, addr, timeout, ({ identity }) => {
      resolve(identity);
      socket.close();
    });
    socket.onClose = () => resolve(undefined);
  });
}

/** The handshake of a connection, in which both sides learn who the other is. */
import type { Metadata } from '@grpc/grpc-js';
import type { Millis } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Identity, LiveIdentity } from '../../../proto/rpc/identity.js';
import type { Process } from '../host/process.js';
import type { Network } from './network.js';
import { Socket } from './socket.js';
import type { Method, ToClient, ToServer } from './stream.js';

/** A daemon, as the network sees it. */
export interface Party {
  network: Network;
  /** All servers, by host:port. */
  listeners: Map<string, Listener>;
  process: Process;
  host: string;
  /** Stands for its certificate. */
  identity: LiveIdentity;
  log: Log;
}

export interface Listener {
  /** `identity`: what the client's certificate says. */
  accept(host: string, identity: Identity): Accepted;
}

/** The server's side of a connection. */
export interface Accepted {
  socket: Socket;
  /** What the server's certificate says. */
  identity: Identity;
  begin(method: Method, metadata: Metadata, client: ToClient): ToServer;
}

/**
 * Calls `onOpen` when the server has answered. Returns the socket at once. It closes if no server listens, or if a cut
 * lasts longer than `patience`.
 */
export function dial(party: Party, addr: string, patience: Millis, onOpen: (far: Accepted) => void): Socket {
  const { network, process: owner, host } = party;
  const socket = new Socket({ network, owner, from: host, to: parseAddr(addr).host, patience });
  const own = party.identity.current;
  socket.send(() => {
    const server = party.listeners.get(addr);
    if (!server || !socket.isOpen) return socket.close();
    const far = server.accept(host, own);
    [socket.peer, far.socket.peer] = [far.socket, socket];
    far.socket.send(() => onOpen(far));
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

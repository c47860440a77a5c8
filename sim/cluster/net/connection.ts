/** The handshake of a connection, in which both sides learn who the other is. */
import type { Metadata } from '@grpc/grpc-js';
import { runAtEndOfTurn, type Millis } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { HostProbeResult } from '../../../proto/rpc/host-probe.js';
import type { Identity, LiveIdentity } from '../../../proto/rpc/identity.js';
import type { Process } from '../host/process.js';
import type { Network } from './network.js';
import { Socket, type Keepalive } from './socket.js';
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

export interface DialEvents {
  /** The server's kernel has accepted the connection. */
  onConnection?: ((socket: Socket) => void) | undefined;
  /** The server's process has answered. */
  onOpen?: (far: Accepted) => void;
}

const PROBE_TIMEOUT: Millis = 1_000;

/** Returns the socket at once. It closes if no server listens, or if a cut lasts too long. */
export function dial(party: Party, addr: string, keepalive: Keepalive, { onConnection, onOpen }: DialEvents): Socket {
  const { network, process: owner, host } = party;
  const socket = new Socket({ network, owner, from: host, to: parseAddr(addr).host, keepalive });
  const own = party.identity.current;
  socket.sendToKernel(() => {
    const server = party.listeners.get(addr);
    if (!server || !socket.isOpen) return socket.reset();
    const far = server.accept(host, own);
    [socket.peer, far.socket.peer] = [far.socket, socket];
    far.socket.send(() => onConnection?.(socket));
    far.socket.owner.handle(() => far.socket.send(() => onOpen?.(far)));
  });
  return socket;
}

/** Returns who answers at `addr` within `timeout`, or undefined. */
export function handshake(party: Party, addr: string, timeout: Millis): Promise<Identity | undefined> {
  return new Promise((resolve) => {
    const onOpen = ({ identity }: Accepted): void => {
      resolve(identity);
      socket.destroy();
    };
    const socket = dial(party, addr, { period: timeout, timeout }, { onOpen });
    const cancelTimeout = party.process.clock.after(timeout, () => socket.destroy());
    socket.onClose = () => {
      cancelTimeout();
      resolve(undefined);
    };
  });
}

/** As proto/rpc/host-probe.ts. No process at `addr` takes part, and a lost packet is not repeated in time. */
export function probeHost({ network, listeners, process, host }: Party, addr: string): Promise<HostProbeResult> {
  const { clock, dice } = network.around;
  const target = parseAddr(addr).host;
  return new Promise((resolve) => {
    const cancelTimeout = process.clock.after(PROBE_TIMEOUT, () => runAtEndOfTurn(() => resolve('silent')));
    clock.after(dice.span(0.2, 10), () => {
      const isOpen = listeners.has(addr);
      if (network.isCut(host, target) || (!isOpen && network.dropsProbes(target))) return;
      process.handle(() => {
        cancelTimeout();
        resolve(isOpen ? 'open' : 'closed');
      });
    });
  });
}

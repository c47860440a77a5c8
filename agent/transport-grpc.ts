/** The agent's transport to managers: gRPC over mutual TLS. */
import { createConnection } from 'node:net';
import { connectivityState, type Metadata, type ServiceError } from '@grpc/grpc-js';
import { swarmError } from '../lib/errors.js';
import { Dispatcher } from '../proto/load.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';
import { parseAddr } from '../proto/rpc/address.js';
import { toCallError, connect, type ConnectOptions } from '../proto/rpc/client.js';
import { incarnationToMetadata, type DaemonIncarnation } from '../proto/rpc/incarnation.js';
import type { LiveIdentity } from '../proto/rpc/identity.js';
import type { TcpConnection } from '../proto/rpc/tcp-connection.js';
import type { ManagerLink, SessionEvents, SessionStream, AgentTransport } from './transport.js';

/**
 * `getDaemonStart` returns the incarnation of this daemon, which tells one start of its process from another. It is
 * called for each session.
 */
export function createGrpcTransport(identity: LiveIdentity, getDaemonStart: () => DaemonIncarnation): AgentTransport {
  const open = (addr: string): ManagerLink =>
    new GrpcLink(addr, (options) => connect(Dispatcher, { addr, identity }, options), getDaemonStart());
  return { open, canConnect };
}

function canConnect(addr: string, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection(parseAddr(addr));
    const settle = (isConnected: boolean): void => {
      resolve(isConnected);
      socket.destroy();
    };
    socket.once('connect', () => settle(true));
    socket.once('error', () => settle(false));
    signal.addEventListener('abort', () => settle(false), { once: true });
  });
}

type Client = InstanceType<typeof Dispatcher>;

/**
 * Calls back once the client has a connection for its calls, but never if the client is closed first. This replaces
 * `waitForReady` of grpc-js, which requests a connection at each check, even when the client is closed. Such a client
 * would reconnect forever and never be freed.
 */
function whenConnected(client: Client, callback: () => void): void {
  const channel = client.getChannel();
  const checkState = (): void => {
    const state = channel.getConnectivityState(false);
    if (state === connectivityState.READY) callback();
    else if (state !== connectivityState.SHUTDOWN) channel.watchConnectivityState(state, Infinity, checkState);
  };
  checkState();
}

export class GrpcLink implements ManagerLink {
  readonly #addr: string;
  readonly #client: Client;
  readonly #metadata: Metadata;
  #cancelSession: (() => void) | undefined;
  #connection: TcpConnection | undefined;
  #onAccepted: (() => void) | undefined;

  /**
   * `addr` is only used in messages. `daemonStart` tells the manager which start of this daemon's process is calling.
   * Closing the link also closes the client. gRPC keepalive pings are sent `seldom`, since the agent monitors the
   * manager itself.
   */
  constructor(addr: string, createClient: (options: ConnectOptions) => Client, daemonStart: DaemonIncarnation) {
    this.#metadata = incarnationToMetadata(daemonStart);
    this.#addr = addr;
    const onConnection = (connection: TcpConnection): void => {
      this.#connection = connection;
      this.#onAccepted?.();
    };
    this.#client = createClient({ keepalive: 'seldom', onConnection });
  }

  async isHostResponsive(): Promise<boolean> {
    return (await this.#connection?.isHostResponsive()) ?? false;
  }

  openSession(events: SessionEvents): SessionStream {
    const call = this.#client.Session(this.#metadata);
    let isEnded = false;
    this.#cancelSession = (): void => {
      isEnded = true;
      call.cancel();
    };
    const end = (reason: Error): void => {
      this.#cancelSession = undefined;
      if (isEnded) return;
      isEnded = true;
      events.onEnd(reason);
    };
    this.#onAccepted = () => void (isEnded || events.onAccepted());
    whenConnected(this.#client, () => {
      if (!isEnded) events.onConnected();
    });
    call.on('data', (message: ManagerMessage) => {
      if (!isEnded) events.onMessage(message);
    });
    call.on('error', (error: ServiceError) => end(toCallError(this.#client, 'Session', error)));
    call.on('end', () => end(swarmError('UNREACHABLE', { addr: this.#addr, detail: 'the manager ended the session' })));
    return { send: (message) => void (isEnded || call.write(message)), isBehind: () => call.writableNeedDrain };
  }

  close(): void {
    this.#cancelSession?.();
    this.#client.close();
  }
}

/** A client of any gRPC service, with as much of grpc-js's client and channel as the product uses. */
import { connectivityState, Metadata, status, type ServiceError, type StatusObject } from '@grpc/grpc-js';
import { stateOwnLevel } from '../../../proto/rpc/feature-level.js';
import type { TimedCallOptions } from '../../../proto/rpc/client.js';
import { PEER_SILENCE_MAX } from '../../../proto/rpc/tcp-connection.js';
import type { DialOptions } from '../../../proto/rpc/transport.js';
import { dial, type Accepted, type Party } from './connection.js';
import type { Socket } from './socket.js';
import { ending, Stream, type Method, type ToClient, type ToServer } from './stream.js';

/** As the pings of proto/rpc/client.ts, and the kernel's probes of an idle connection. */
const KEEPALIVES = {
  often: { period: 2_500, timeout: 7_000 },
  host: { period: 2_500, timeout: 7_000 },
  seldom: { period: 11_000, timeout: PEER_SILENCE_MAX },
  never: { period: 11_000, timeout: 120_000 },
};

type Packet = Parameters<Socket['send']>;
type Callback = (error: ServiceError | null, response?: object) => void;

export class Channel {
  readonly #party: Party;
  readonly #addr: string;
  readonly #options: DialOptions;
  /** Functions that end the open calls. */
  readonly #calls = new Set<(status: StatusObject) => void>();
  #socket: Socket | undefined;
  /** Set by the handshake. */
  #far: Accepted | undefined;
  /** Packets that wait for the handshake. */
  #early: Packet[] = [];
  #watchers: (() => void)[] = [];
  #isClosed = false;

  constructor(party: Party, addr: string, options: DialOptions) {
    this.#party = party;
    this.#addr = addr;
    this.#options = options;
  }

  /** Returns an object with a function for each method, like a client that grpc-js generates. */
  client(service: Record<string, Method>): object {
    const own = { close: () => this.#close(), getChannel: () => this };
    return new Proxy(own, {
      get: (_, name: string) => {
        const method = service[name];
        return method ? (...parameters: unknown[]) => this.#call(method, parameters) : own[name as keyof typeof own];
      },
    });
  }
  getTarget(): string {
    return this.#addr;
  }
  getConnectivityState(): connectivityState {
    if (this.#isClosed) return connectivityState.SHUTDOWN;
    return this.#far ? connectivityState.READY : connectivityState.CONNECTING;
  }
  watchConnectivityState(_state: connectivityState, _deadline: number, watcher: () => void): void {
    this.#watchers.push(watcher);
  }

  /** `parameters`: the request unless it is a stream, then any of metadata, options and a callback. */
  #call(method: Method, parameters: unknown[]): Stream {
    if (this.#isClosed) throw new Error('Channel has been shut down');
    const request = method.requestStream ? undefined : (parameters.shift() as object);
    const metadata = stateOwnLevel(parameters.find((each) => each instanceof Metadata)?.clone() ?? new Metadata());
    const callback = parameters.find((each) => typeof each === 'function') as Callback | undefined;
    const options = parameters.find((each) => typeof each === 'object' && !(each instanceof Metadata));
    const { timeoutMs } = (options ?? {}) as TimedCallOptions;
    let server: ToServer | undefined;
    let response: object | undefined;
    const isOpen = (): boolean => this.#calls.has(finish);
    const send = (...packet: Packet): void => void (isOpen() && this.#send(packet));
    const call = new Stream({
      write: (message, arrived) => {
        const bytes = method.requestSerialize(message);
        send(() => server?.message(bytes), arrived);
      },
      end: () => send(() => server?.halfClose()),
    });
    const finish = (end: StatusObject): void => {
      if (!this.#calls.delete(finish)) return;
      cancelTimeout?.();
      if (this.#isClosed && this.#calls.size === 0) this.#socket?.destroy();
      const error = end.code === status.OK ? null : Object.assign(new Error(end.details), end);
      queueMicrotask(() => {
        if (callback) return callback(error, response);
        if (error) call.emit('error', error);
        call.push(null);
      });
    };
    const giveUp = (code: status, details: string): void => {
      send(() => server?.cancel());
      finish(ending(code, details));
    };
    const cancelTimeout =
      timeoutMs === undefined
        ? undefined
        : this.#party.process.clock.after(timeoutMs, () => giveUp(status.DEADLINE_EXCEEDED, 'Deadline exceeded'));
    const client: ToClient = {
      metadata: (headers) => void (isOpen() && call.emit('metadata', headers)),
      message: (bytes) => {
        if (!isOpen()) return;
        response = method.responseDeserialize(bytes);
        if (method.responseStream) call.push(response);
      },
      status: finish,
    };
    this.#calls.add(finish);
    send(() => {
      if (isOpen()) server = this.#far?.begin(method, metadata, client);
    });
    if (request) call.write(request);
    return Object.assign(call, { cancel: () => giveUp(status.CANCELLED, 'Cancelled on client') });
  }

  #send(packet: Packet): void {
    if (this.#far) return this.#socket?.send(...packet);
    this.#early.push(packet);
    this.#socket ??= this.#connect();
  }
  #connect(): Socket {
    const { nodeId, keepalive = 'never', onConnection } = this.#options;
    const onOpen = (far: Accepted): void => {
      const { identity } = far;
      if (identity.role !== 'manager' || identity.nodeId !== (nodeId ?? identity.nodeId)) return socket.destroy();
      this.#far = far;
      for (const packet of this.#early.splice(0)) socket.send(...packet);
      for (const watcher of this.#watchers.splice(0)) watcher();
    };
    const socket = dial(this.#party, this.#addr, KEEPALIVES[keepalive], { onConnection, onOpen });
    socket.onClose = () => {
      const detail = this.#far ? 'Connection dropped' : 'No connection established';
      this.#socket = this.#far = undefined;
      this.#early = [];
      for (const finish of [...this.#calls]) finish(ending(status.UNAVAILABLE, detail));
    };
    return socket;
  }
  /** Calls that have begun continue. */
  #close(): void {
    this.#isClosed = true;
    if (!this.#far || this.#calls.size === 0) this.#socket?.destroy();
  }
}

/** A cluster port. It serves any gRPC service, after the real checks of who may call what. */
import {
  type Metadata,
  status,
  type ServiceDefinition,
  type StatusObject,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { swarmError } from '../../../lib/errors.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import { authorizeCall, type AuthorizationOptions } from '../../../proto/rpc/authorize.js';
import type { Identity } from '../../../proto/rpc/identity.js';
import type { NodeAuthState } from '../../../proto/rpc/server.js';
import { toStatus } from '../../../proto/rpc/to-status.js';
import type { ClusterServer } from '../../../proto/rpc/transport.js';
import type { Accepted, Listener, Party } from './connection.js';
import { Socket } from './socket.js';
import { ending, Stream, type Method, type ToClient, type ToServer } from './stream.js';

/** As long as the real server's pings take to find a client that has vanished. */
const KEEPALIVE = { period: 10_000, timeout: 30_000 };
const FIRST_PORT = 32_768;

type Answer = (error: StatusObject | null, response?: object) => void;
type Handler = (call: Stream, answer: Answer) => void;

export class Server implements ClusterServer, Listener {
  onTunnel: ClusterServer['onTunnel'] = () => undefined;
  readonly #party: Party;
  readonly #addr: string;
  readonly #standings: NodeAuthState;
  /** By the method's path. */
  readonly #handlers = new Map<string, Handler>();
  /** By host:port of their clients. */
  readonly #sockets = new Map<string, Socket>();
  #accepted = 0;

  constructor(party: Party, addr: string, standings: NodeAuthState) {
    this.#party = party;
    this.#addr = addr;
    this.#standings = standings;
  }

  addService(definition: ServiceDefinition, handlers: UntypedServiceImplementation): void {
    for (const [name, { path }] of Object.entries(definition))
      if (name in handlers) this.#handlers.set(path, handlers[name] as unknown as Handler);
  }
  listen(): Promise<void> {
    const { listeners, process } = this.#party;
    if (listeners.has(this.#addr))
      return Promise.reject(swarmError('ADDRESS_IN_USE', { addr: this.#addr, detail: '' }));
    if (process.isAlive) listeners.set(this.#addr, this);
    process.holds(() => this.#stopListening());
    return Promise.resolve();
  }
  close(): Promise<void> {
    this.#stopListening();
    for (const socket of [...this.#sockets.values()]) socket.destroy();
    return Promise.resolve();
  }

  accept(host: string, { nodeId, clusterId, role }: Identity): Accepted {
    const { network, process: owner, log } = this.#party;
    const peer = `${host}:${FIRST_PORT + this.#accepted++}`;
    const socket = new Socket({ network, owner, from: parseAddr(this.#addr).host, to: host, keepalive: KEEPALIVE });
    const { isRemoved, isReader } = this.#standings;
    const caller = { kind: 'node', nodeId, clusterId, role } as const;
    const gate = { caller, isRemoved, isReader, connection: socket, peer, log, rejectionLog: log };
    const calls = new Set<() => void>();
    this.#sockets.set(peer, socket);
    socket.onClose = () => {
      this.#sockets.delete(peer);
      for (const cancel of [...calls]) cancel();
    };
    return {
      socket,
      identity: this.#party.identity.current,
      begin: (method, metadata, client) => this.#serve({ method, metadata, client, socket, gate, calls }),
    };
  }

  #serve(options: {
    method: Method;
    metadata: Metadata;
    client: ToClient;
    socket: Socket;
    gate: AuthorizationOptions;
    calls: Set<() => void>;
  }): ToServer {
    const { method, metadata, client, socket, gate, calls } = options;
    let outcome = ending(status.OK, 'OK');
    // As in grpc-js, a call counts as cancelled after any end.
    const cancel = (): void => {
      if (!calls.delete(cancel)) return;
      call.cancelled = true;
      call.emit('cancelled');
      call.destroy();
    };
    const stream = new Stream({
      write: (message, arrived) => {
        const bytes = method.responseSerialize(message);
        socket.send(() => client.message(bytes), arrived);
      },
      end: () => {
        const last = outcome;
        socket.send(() => client.status(last));
        queueMicrotask(cancel);
      },
    });
    const sendMetadata = (headers: Metadata): void => socket.send(() => client.metadata(headers));
    const call = Object.assign(stream, { metadata, cancelled: false, request: {}, sendMetadata });
    const answer: Answer = (error, response = {}) => {
      if (call.writableEnded) return;
      if (error) outcome = error;
      else call.write(response);
      call.end();
    };
    calls.add(cancel);
    call.on('error', answer);
    const handler = this.#handlers.get(method.path);
    const refusal = authorizeCall(method.path, metadata, gate);
    if (refusal) answer(toStatus(refusal));
    else if (!handler) answer(ending(status.UNIMPLEMENTED, method.path));
    else if (method.requestStream) handler(call, answer);
    return {
      message: (bytes) => {
        if (call.writableEnded) return;
        if (method.requestStream) return call.push(method.requestDeserialize(bytes));
        call.request = method.requestDeserialize(bytes);
        handler?.(call, answer);
      },
      halfClose: () => call.push(null),
      cancel,
    };
  }

  #stopListening(): void {
    const { listeners } = this.#party;
    if (listeners.get(this.#addr) === this) listeners.delete(this.#addr);
  }
}

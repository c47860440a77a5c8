/** One gRPC stream of raft messages to one member, on its own connection, from the connection attempt to its end. */
import type { ClientWritableStream, Metadata, ServiceError } from '@grpc/grpc-js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { hasCode, type ErrorCode, type SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { RaftBatchInput } from '../proto/gen/swarm/v1/RaftBatch.js';
import type { RaftHelloInput } from '../proto/gen/swarm/v1/RaftHello.js';
import type { RaftClient } from '../proto/gen/swarm/v1/Raft.js';
import { Raft } from '../proto/load.js';
import { toCallError } from '../proto/rpc/client.js';
import { createDaemonTooOldError, isPeerTooOld } from '../proto/rpc/feature-level.js';
import type { Identity } from '../proto/rpc/identity.js';
import type { TcpConnection } from '../proto/rpc/tcp-connection.js';
import type { ManagerDialer } from '../proto/rpc/transport.js';
import type { PeerMessage } from './messages.js';
import { estimateMessageSize, toWire } from './wire.js';

/**
 * How long the other member may take to accept the stream. A network partition drops packets silently. The attempt is
 * then abandoned, so that the next one finds the member soon after the network is restored.
 */
const ACCEPT_TIMEOUT_MS: Millis = 2_000;
/**
 * How many times that timeout is extended while the member's host responds, since the member may merely be overloaded.
 * The number is limited, since another address of the member may work better.
 */
const ACCEPT_EXTENSIONS_MAX = 15;
/** Errors with which the other side rejects this member. */
const REJECTION_CODES: readonly ErrorCode[] = [
  'NODE_REMOVED',
  'RAFT_OTHER_GROUP',
  'RAFT_FORGED',
  'RAFT_MISDIRECTED',
  'RAFT_MALFORMED',
  'ROLE_REFUSED',
  'CERTIFICATE_MISSING',
  'CERTIFICATE_REFUSED',
];

export type PeerLinkEnd =
  /** This side ended it. */
  | { readonly kind: 'closed' }
  /** No reply in time. */
  | { readonly kind: 'timeout' }
  /** The other member rejects this one, or is too old. */
  | { readonly kind: 'refused'; readonly error: SwarmError }
  /** No process listens there, or the connection broke. */
  | { readonly kind: 'broken'; readonly error: SwarmError };

export interface PeerLinkOptions {
  readonly addr: string;
  /** The first message of the stream, which names the sender, the receiver and their raft group. */
  readonly hello: RaftHelloInput & { readonly to: string };
  readonly dialer: ManagerDialer;
  readonly clock: Clock;
  /** The other side accepted the stream. */
  readonly onAccepted: () => void;
  /** The link can accept messages again. */
  readonly onWritable: () => void;
  /** Called once, as the last callback. */
  readonly onEnd: (end: PeerLinkEnd) => void;
}

export class PeerLink {
  readonly addr: string;
  readonly #options: PeerLinkOptions;
  readonly #identity: Identity;
  readonly #client: RaftClient;
  readonly #call: ClientWritableStream<RaftBatchInput>;
  #cancelTimeout: Cancel;
  #connection: TcpConnection | undefined;
  #accepted = false;
  #ended = false;
  /** Bytes that the connection has not accepted yet. */
  #pendingBytes = 0;
  /**
   * Messages that are batched until the current write completes. gRPC needs one iteration of the event loop for each
   * write. With one write per message, a busy member with slow iterations would fall further and further behind.
   */
  #waiting: PeerMessage[] = [];
  #isWriting = false;

  constructor(options: PeerLinkOptions) {
    const { addr, hello, dialer, clock } = options;
    this.#options = options;
    this.addr = addr;
    this.#identity = dialer.identity.current;
    this.#client = dialer.connect(Raft, addr, {
      nodeId: hello.to,
      keepalive: 'host',
      unbuffered: true,
      onConnection: (connection) => (this.#connection = connection),
    });
    this.#cancelTimeout = clock.after(ACCEPT_TIMEOUT_MS, () => void this.#handleAcceptTimeout(ACCEPT_EXTENSIONS_MAX));
    this.#call = this.#client.Stream((error) => this.#finish(error ? this.#classifyError(error) : { kind: 'closed' }));
    this.#call.on('metadata', (metadata: Metadata) => {
      if (this.#ended) return;
      // Such a member would drop the fields that it does not know from its copy of the state.
      if (isPeerTooOld(metadata)) return this.#finish({ kind: 'refused', error: createDaemonTooOldError(addr) });
      this.#accepted = true;
      this.#cancelTimeout();
      options.onAccepted();
    });
    this.#call.write({ hello });
  }
  /** Whether messages may be written now. */
  get isWritable(): boolean {
    return this.#accepted && !this.#ended && this.#pendingBytes < limits.raft_batch_bytes_max;
  }
  get isAccepted(): boolean {
    return this.#accepted;
  }
  /** Whether this member's certificate has been renewed since this link was opened. */
  get isOutdated(): boolean {
    return this.#identity !== this.#options.dialer.identity.current;
  }
  write(messages: readonly PeerMessage[]): void {
    this.#pendingBytes += sumMessageBytes(messages);
    this.#waiting = this.#waiting.concat(messages);
    if (!this.#isWriting) this.#writeWaiting();
  }
  /** Ends the stream after everything written has arrived. Then `onEnd` follows. */
  end(): void {
    this.#writeWaiting();
    if (!this.#ended) this.#call.end();
  }
  /** Ends the stream at once. */
  destroy(): void {
    this.#finish({ kind: 'closed' });
  }
  async #handleAcceptTimeout(extensions: number): Promise<void> {
    const mayWait = extensions > 0 && (await this.#connection?.isHostResponsive());
    if (this.#accepted || this.#ended) return;
    if (mayWait)
      this.#cancelTimeout = this.#options.clock.after(
        ACCEPT_TIMEOUT_MS,
        () => void this.#handleAcceptTimeout(extensions - 1),
      );
    else this.#finish({ kind: 'timeout' });
  }
  #writeWaiting(): void {
    const messages = this.#waiting.splice(0);
    this.#isWriting = messages.length > 0 && !this.#ended;
    if (!this.#isWriting) return;
    this.#call.write({ messages: messages.map(toWire) }, () => {
      const wasFull = !this.isWritable;
      this.#pendingBytes -= sumMessageBytes(messages);
      this.#writeWaiting();
      if (wasFull && this.isWritable) this.#options.onWritable();
    });
  }
  #classifyError(serviceError: ServiceError): PeerLinkEnd {
    const error = toCallError(this.#client, 'Raft.Stream', serviceError);
    return { kind: REJECTION_CODES.some((code) => hasCode(error, code)) ? 'refused' : 'broken', error };
  }
  #finish(end: PeerLinkEnd): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#cancelTimeout();
    this.#call.cancel();
    this.#client.close();
    this.#options.onEnd(end);
  }
}

const sumMessageBytes = (messages: readonly PeerMessage[]): number =>
  messages.reduce((sum, message) => sum + estimateMessageSize(message), 0);

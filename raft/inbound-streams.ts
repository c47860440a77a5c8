/**
 * The gRPC streams on which other raft members send their messages to this one. Each begins with a hello, whose sender
 * must match the stream's certificate. The hello also has `life`, a random id of the sender's process (its
 * incarnation).
 *
 * Messages are never accepted from two processes of a member at once: the hello of a new process closes the streams of
 * earlier ones, whose last messages may still be in flight. The member may have restarted with an empty log on purpose,
 * and its old votes and acknowledgements must then not count (docs/internals/raft.md, "Members that come back empty").
 */
import { Metadata, type ServerReadableStream } from '@grpc/grpc-js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import type { RaftHandlers } from '../proto/gen/swarm/v1/Raft.js';
import type { RaftBatch } from '../proto/gen/swarm/v1/RaftBatch.js';
import type { RaftHello } from '../proto/gen/swarm/v1/RaftHello.js';
import type { RaftStreamEndInput } from '../proto/gen/swarm/v1/RaftStreamEnd.js';
import { getAuthorizedCall, getCaller } from '../proto/rpc/authorize.js';
import { stateOwnLevel } from '../proto/rpc/feature-level.js';
import { toCallStatus } from '../proto/rpc/handlers.js';
import type { Caller } from '../proto/rpc/caller.js';
import { findMessageProblem } from './message-check.js';
import type { PeerMessage } from './messages.js';
import { fromWire } from './wire.js';

type InboundCall = ServerReadableStream<RaftBatch, RaftStreamEndInput>;

export interface InboundStreamsOptions {
  readonly id: string;
  /** Returns the id of this member's raft group. Streams from members of another group are rejected. */
  readonly group: () => string;
  readonly onHello: (from: string, addr: string) => void;
  readonly onMessage: (message: PeerMessage) => void;
  /**
   * Called when a member has no open stream to this one any more. The way the last stream ended does not matter: the
   * stream of a killed process can appear to end normally, and a member that renews its stream opens the new one first.
   */
  readonly onLost: (from: string) => void;
}

export class InboundStreams {
  readonly handlers: RaftHandlers;
  readonly #options: InboundStreamsOptions;
  /** The sender of each accepted stream. `life` is the incarnation id of the process that opened it. */
  readonly #senders = new Map<InboundCall, { readonly from: string; readonly life: string }>();
  /** A function for each open stream that ends it. */
  readonly #closers = new Map<InboundCall, (reason: SwarmError) => void>();
  #closed = false;

  constructor(options: InboundStreamsOptions) {
    this.#options = options;
    this.handlers = { Stream: (call, callback) => this.#serve(call, callback) };
  }
  close(): void {
    this.#closed = true;
    for (const close of [...this.#closers.values()]) close(swarmError('RAFT_STOPPED', {}));
  }
  /** Closes all streams from a member, and drops messages that were not handled yet. The member may connect again. */
  disconnect(from: string): void {
    this.#closeStreams(from, () => true);
  }

  #serve(call: InboundCall, callback: Parameters<RaftHandlers['Stream']>[1]): void {
    let open = true;
    const end = (respond: () => void): void => {
      if (!open) return;
      open = false;
      this.#closers.delete(call);
      const sender = this.#senders.get(call);
      this.#senders.delete(call);
      respond();
      if (sender && !this.#senders.values().some(({ from }) => from === sender.from)) {
        this.#options.onLost(sender.from);
      }
    };
    const fail = (error: unknown): void => end(() => callback(toCallStatus(call, error)));
    this.#closers.set(call, fail);
    call.on('data', (batch: RaftBatch) => {
      if (!open) return;
      try {
        this.#handleBatch(call, batch);
      } catch (error) {
        fail(error);
      }
    });
    call.on('end', () => end(() => callback(null, {})));
    call.on('cancelled', () => end(() => undefined));
    call.on('error', fail);
    if (this.#closed) fail(swarmError('RAFT_STOPPED', {}));
  }
  /** Throws the errors of `#verifyHello`, MISSING_FIELD, RAFT_MALFORMED. */
  #handleBatch(call: InboundCall, { hello, messages }: RaftBatch): void {
    const { id, onHello, onMessage } = this.#options;
    if (hello) {
      this.#verifyHello(hello, getCaller(call));
      this.#senders.set(call, { from: hello.from, life: hello.life });
      this.#closeStreams(hello.from, (incarnation) => incarnation !== hello.life);
      call.sendMetadata(stateOwnLevel(new Metadata()));
      onHello(hello.from, hello.addr);
    }
    const from = this.#senders.get(call)?.from;
    if (from === undefined) throw swarmError('MISSING_FIELD', { field: 'hello', expected: 'in the first batch' });
    for (const wireMessage of messages) {
      const message = fromWire(from, id, wireMessage);
      if (!message) continue;
      const detail = findMessageProblem(message);
      if (detail !== undefined) {
        const error = swarmError('RAFT_MALFORMED', { from, detail });
        getAuthorizedCall(call).log.warn({ peer: from, code: error.code }, error.message);
        throw error;
      }
      onMessage(message);
    }
  }
  #closeStreams(from: string, shouldClose: (incarnation: string) => boolean): void {
    for (const [call, sender] of [...this.#senders]) {
      if (sender.from !== from || !shouldClose(sender.life)) continue;
      this.#closers.get(call)?.(swarmError('CANCELLED', { why: 'it belongs to an earlier process of this member' }));
    }
  }
  /** Throws RAFT_FORGED, RAFT_MISDIRECTED, RAFT_OTHER_GROUP. */
  #verifyHello({ from, to, group }: RaftHello, caller: Caller): void {
    const { id } = this.#options;
    const certifiedId = caller.kind === 'node' ? caller.nodeId : '';
    if (from !== certifiedId) throw swarmError('RAFT_FORGED', { from, id: certifiedId });
    if (to !== id) throw swarmError('RAFT_MISDIRECTED', { id, to });
    if (group !== this.#options.group()) throw swarmError('RAFT_OTHER_GROUP', { from });
  }
}

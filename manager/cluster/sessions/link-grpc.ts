/**
 * Implements a link (the message channel between a manager and the leader) over a gRPC stream. The messages of one turn
 * of the event loop are sent as one batch, and so are all messages that are queued while a write is in progress. gRPC
 * needs a turn for each write, so many small writes would delay a busy manager's heartbeats.
 */
import { runAtEndOfTurn } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { RelayBatch } from '../../../proto/gen/swarm/v1/RelayBatch.js';
import type { Codec } from '../../../proto/messages.js';
import type { RelayLink, RelayLinkEvents } from './link.js';

/** The methods that the client and the server end of the stream have in common. */
export interface BatchStream {
  write(batch: RelayBatch, written: () => void): unknown;
  on(event: 'data', listener: (batch: RelayBatch) => void): unknown;
}

interface Options<Out extends object, In extends object> {
  stream: BatchStream;
  encoder: Pick<Codec<Out, object>, 'encode'>;
  decoder: Pick<Codec<object, In>, 'decode'>;
  /** Ends the stream from this side. */
  endStream: (error: Error) => void;
}

export class StreamLink<Out extends object, In extends object> implements RelayLink<Out> {
  readonly #options: Options<Out, In>;
  #events: RelayLinkEvents<In> | undefined;
  #queue: Buffer[] = [];
  #queuedBytes = 0;
  #isWriting = false;
  #isClosed = false;

  constructor(options: Options<Out, In>) {
    this.#options = options;
  }

  /** Starts to pass the stream's messages to `events`. */
  listen(events: RelayLinkEvents<In>): void {
    const { stream, decoder } = this.#options;
    this.#events = events;
    stream.on('data', ({ messages }) => {
      for (const bytes of messages) if (!this.#isClosed) events.onMessage(decoder.decode(bytes));
    });
  }
  /** Must be called when the stream has ended. */
  handleStreamEnd(error: Error): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#events?.onEnd(error);
  }

  send(message: Out): void {
    if (this.#isClosed) return;
    const bytes = this.#options.encoder.encode(message);
    this.#queuedBytes += bytes.length;
    if (this.#queue.push(bytes) === 1 || this.#isFull) runAtEndOfTurn(() => this.#flush());
  }
  close(error: Error): void {
    if (this.#isClosed) return;
    while (this.#queue.length > 0) this.#writeBatch();
    this.#isClosed = true;
    this.#options.endStream(error);
  }

  get #isFull(): boolean {
    return this.#queuedBytes > limits.relay_queue_bytes_max;
  }
  #flush(): void {
    if (this.#isClosed) return;
    if (!this.#isWriting) this.#writeBatch();
    if (!this.#isFull) return;
    const what = 'the queue of messages between two managers';
    const error = swarmError('LIMIT_REACHED', { what, limit: limits.relay_queue_bytes_max });
    this.handleStreamEnd(error);
    this.#options.endStream(error);
  }
  #writeBatch(): void {
    if (this.#queue.length === 0) return;
    this.#isWriting = true;
    this.#options.stream.write({ messages: this.#takeBatch() }, () => {
      this.#isWriting = false;
      this.#flush();
    });
  }
  #takeBatch(): Buffer[] {
    let bytesLeft: number = limits.relay_batch_bytes_max;
    const fitCount = this.#queue.findIndex(({ length }, index) => (bytesLeft -= length) < 0 && index > 0);
    const batch = this.#queue.splice(0, fitCount < 0 ? Infinity : fitCount);
    for (const { length } of batch) this.#queuedBytes -= length;
    return batch;
  }
}

import { copyPiecesRange, countPiecesBytes, type BufferList } from '../lib/pieces.js';
import type { RaftSnapshot } from './messages.js';

/**
 * Sends a raft snapshot to one follower, in chunks (raft paper, section 7 and figure 13). A few chunks are sent at a
 * time. The follower reports how much it has received without a gap. If there is no progress, the leader asks for the
 * follower's position as soon as the follower is known to be reachable. Only the reply to that query may move the
 * transfer back. Otherwise, every late reply would cause chunks to be sent twice.
 */
export class SnapshotSender {
  readonly snapshot: Omit<RaftSnapshot, 'data'>;
  /** Size of the data in bytes. */
  readonly total: number;
  readonly #data: BufferList;
  readonly #chunkBytes: number;
  /** The most bytes that may be sent but not yet acknowledged. */
  readonly #window: number;
  #acknowledged = 0;
  #next = 0;
  #idleTicks = 0;
  /**
   * The query for the follower's position is an ordinary chunk, whose reply is awaited. `due`: the next chunk is the
   * query. Each transfer begins with one.
   */
  #positionQuery: 'none' | 'due' | 'sent' = 'due';

  /** Sends at most `chunks` chunks of `chunkBytes` at a time. */
  constructor({ data, ...snapshot }: RaftSnapshot, chunkBytes: number, chunks: number) {
    this.snapshot = snapshot;
    this.total = countPiecesBytes(data);
    this.#data = data;
    this.#chunkBytes = chunkBytes;
    this.#window = chunks * chunkBytes;
  }
  /** Whether a chunk should be sent now. */
  get isDue(): boolean {
    if (this.#positionQuery !== 'none') return this.#positionQuery === 'due';
    return this.#next < this.total && this.#next - this.#acknowledged < this.#window;
  }
  /** Returns the next chunk. It is empty if everything was sent and only the confirmation is missing. */
  nextChunk(): { readonly offset: number; readonly data: Uint8Array } {
    const offset = this.#next;
    const data = copyPiecesRange(this.#data, offset, offset + this.#chunkBytes);
    this.#next += data.length;
    if (this.#positionQuery === 'due') this.#positionQuery = 'sent';
    return { offset, data };
  }
  /** Records that the follower has all bytes before `offset`. */
  acknowledge(offset: number): void {
    const isQueryReply = this.#positionQuery === 'sent';
    if (!isQueryReply && offset <= this.#acknowledged) return;
    this.#acknowledged = offset;
    this.#next = isQueryReply ? offset : Math.max(this.#next, offset);
    this.#positionQuery = 'none';
    this.#idleTicks = 0;
  }
  tick(): void {
    this.#idleTicks++;
  }
  /** The connection broke, so the chunks in flight are lost. */
  handleConnectionLost(): void {
    this.#idleTicks = Infinity;
  }
  /**
   * Call this when the follower is known to be reachable. Returns true if there was no progress for `timeoutTicks`. The
   * next chunk then queries the follower's position.
   */
  retryIfStalled(timeoutTicks: number): boolean {
    if (this.#idleTicks < timeoutTicks) return false;
    this.#idleTicks = 0;
    this.#next = this.#acknowledged;
    this.#positionQuery = 'due';
    return true;
  }
}

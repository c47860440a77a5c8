import { assert } from '../lib/assert.js';
import type { BufferList } from '../lib/pieces.js';
import type { InstallSnapshot } from './messages.js';

/**
 * Assembles a raft leader's snapshot from its chunks. Chunks belong together if index and term are equal, since a term
 * has one leader. A chunk that leaves a gap is dropped, and the leader learns where to continue.
 */
export class SnapshotReceiver {
  readonly #term: number;
  readonly #index: number;
  readonly #total: number;
  readonly #data: Uint8Array[] = [];
  #received = 0;

  constructor({ term, snapshot, total }: InstallSnapshot) {
    this.#term = term;
    this.#index = snapshot.index;
    this.#total = total;
  }
  /** Number of bytes received without a gap, from the start. */
  get received(): number {
    return this.#received;
  }
  /** The complete snapshot, or undefined while bytes are missing. */
  get completeData(): BufferList | undefined {
    return this.#received === this.#total ? this.#data : undefined;
  }
  matches({ term, snapshot, total }: InstallSnapshot): boolean {
    return term === this.#term && snapshot.index === this.#index && total === this.#total;
  }
  /** Whether this snapshot is older than the message's, or from an earlier leader. Then the transfer starts over. */
  isOlderThan({ term, snapshot }: InstallSnapshot): boolean {
    return term > this.#term || snapshot.index > this.#index;
  }
  addChunk({ offset, data }: InstallSnapshot): void {
    if (offset > this.#received || offset + data.length <= this.#received) return;
    this.#data.push(data.subarray(this.#received - offset));
    this.#received = offset + data.length;
    assert(this.#received <= this.#total, 'a chunk ends within its snapshot');
  }
}

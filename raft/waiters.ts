import type { Millis } from '../lib/clock.js';
import type { ConfirmedReads } from './read-state.js';

export interface Waiter<Result> {
  resolve(result: Result): void;
  reject(error: Error): void;
}

/**
 * Callers that wait until a raft log entry is applied, by the entry's index. The index is enough, since all waiters are
 * rejected when the leadership ends.
 */
export class IndexWaiters<Result> {
  readonly #waiting = new Map<number, Waiter<Result>>();

  add(index: number, waiter: Waiter<Result>): void {
    this.#waiting.set(index, waiter);
  }
  resolve(index: number, result: Result): void {
    this.#waiting.get(index)?.resolve(result);
    this.#waiting.delete(index);
  }
  resolveUpTo(index: number, result: Result): void {
    for (const waitedIndex of this.#waiting.keys()) if (waitedIndex <= index) this.resolve(waitedIndex, result);
  }
  rejectAll(reason: () => Error): void {
    for (const waiter of this.#waiting.values()) waiter.reject(reason());
    this.#waiting.clear();
  }
}

interface WaitingRead {
  readonly number: number;
  readonly deadline: Millis;
  /** The log index that must be applied before the read may be answered. Set when the leader has confirmed the read. */
  index: number | undefined;
  readonly waiter: Waiter<void>;
}

/**
 * Callers that wait until everything committed at the time of their call is applied here (linearizable reads). Reads
 * have increasing numbers, and the leader's confirmation of one number also confirms all smaller ones.
 */
export class ReadWaiters {
  #waiting: WaitingRead[] = [];

  add(number: number, deadline: Millis, waiter: Waiter<void>): void {
    this.#waiting.push({ number, deadline, index: undefined, waiter });
  }
  confirm({ number, index }: ConfirmedReads): void {
    for (const read of this.#waiting) if (read.number <= number) read.index ??= index;
  }
  handleApplied(index: number): void {
    for (const { waiter } of this.#removeWhere((read) => read.index !== undefined && read.index <= index))
      waiter.resolve();
  }
  expire(now: Millis, reason: () => Error): void {
    for (const { waiter } of this.#removeWhere(({ deadline }) => deadline <= now)) waiter.reject(reason());
  }
  rejectAll(reason: () => Error): void {
    for (const { waiter } of this.#removeWhere(() => true)) waiter.reject(reason());
  }
  #removeWhere(matches: (read: WaitingRead) => boolean): WaitingRead[] {
    if (this.#waiting.length === 0) return [];
    const taken = this.#waiting.filter(matches);
    if (taken.length > 0) this.#waiting = this.#waiting.filter((read) => !matches(read));
    return taken;
  }
}

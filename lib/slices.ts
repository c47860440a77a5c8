/**
 * Cooperative time slicing: long work yields to the event loop between slices, since raft's heartbeats share the
 * thread.
 *
 * Slices are measured in time, so they also suit a slow machine. Only the time spent inside the steps counts. The fake
 * clock of simulated tests stands still during a step, so work never pauses there, and the tests stay deterministic.
 */
import { nextTurn, type Clock, type Millis } from './clock.js';

/** The length of a slice. Several pieces of work may each take a slice in the same turn of the event loop. */
export const SLICE_MS: Millis = 5;
/**
 * A turn of the event loop accepts only one connection, and writes one message to each gRPC stream. So the network gets
 * several turns for each slice. An idle turn takes microseconds.
 */
const TURNS_BETWEEN_SLICES = 4;

/** Work that may be paused wherever it yields. Any state that it reads may have changed after a `yield`. */
export type PausableWork<Result = void> = Generator<undefined, Result, undefined>;

/** Measures the time spent in the steps of some work, and says when the work must pause for the event loop. */
export class TimeSlicer {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #sliceMs: Millis;
  #spent: Millis = 0;

  constructor(clock: Pick<Clock, 'monotonic'>, slice = SLICE_MS) {
    this.#clock = clock;
    this.#sliceMs = slice;
  }
  /** Runs and times one step. For an asynchronous step, only the part before its first `await` counts. */
  step<Result>(run: () => Result): Result {
    const start = this.#clock.monotonic();
    const result = run();
    this.#spent += this.#clock.monotonic() - start;
    return result;
  }
  get isFull(): boolean {
    return this.#spent >= this.#sliceMs;
  }
  /** Resolves when other events have had their turn. */
  async pause(turns = TURNS_BETWEEN_SLICES): Promise<void> {
    this.#spent = 0;
    for (let turn = 0; turn < turns; turn++) await nextTurn();
  }
}

/** The first slice runs at once. Rejects with the signal's reason if it was aborted during a pause. */
export async function runInSlices<Result>(
  steps: PausableWork<Result>,
  clock: Pick<Clock, 'monotonic'>,
  signal?: AbortSignal,
): Promise<Result> {
  const slicer = new TimeSlicer(clock);
  for (;;) {
    const step = slicer.step(() => steps.next());
    if (step.done) return step.value;
    if (!slicer.isFull) continue;
    await slicer.pause();
    signal?.throwIfAborted();
  }
}

/** Runs all steps without pausing. For work that is known to be short, or that has the thread to itself. */
export function runToCompletion<Result>(steps: PausableWork<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** Visits one item in each step. The items are copied in the first step, so their source may change meanwhile. */
export function* forEachInSteps<Item>(items: Iterable<Item>, visit: (item: Item) => void): PausableWork {
  for (const item of [...items]) {
    visit(item);
    yield;
  }
}

/** Like `forEachInSteps`, but collects the results. */
export function* mapInSteps<From, To>(items: Iterable<From>, convert: (item: From) => To): PausableWork<To[]> {
  const results: To[] = [];
  yield* forEachInSteps(items, (item) => results.push(convert(item)));
  return results;
}

/**
 * Waits by polling, which suits a state that depends on many objects, and a connection that may fail over to another
 * manager during the wait.
 */
import { sleep, type Millis } from '../../lib/clock.js';
import type { App } from '../app.js';
import type { ProgressDisplay, ProgressLine } from './display.js';
import { describeTransientError } from './waiting.js';

/** 'late' means that the deadline has passed, and 'interrupted' that the user has pressed Ctrl-C. */
export type PollOutcome = 'done' | 'late' | 'interrupted';

export interface PollResult<Line = ProgressLine> {
  done: boolean;
  /** Lines that show the progress. */
  lines: readonly Line[];
}

const EAGER_PAUSE_MIN: Millis = 50;
/** Of the time that has passed. */
const EAGER_SHARE = 0.04;

/**
 * Calls `check` every `pause` milliseconds until it reports `done`, until Ctrl-C, or until `deadline` (on the monotonic
 * clock). Keeps polling while no manager can respond. With `isEager`, the first pauses are shorter, for work that often
 * ends within a second.
 */
export async function poll(
  app: App,
  display: ProgressDisplay,
  check: () => Promise<PollResult>,
  { deadline = Infinity, pause = 500, isEager = false }: { deadline?: Millis; pause?: Millis; isEager?: boolean } = {},
): Promise<PollOutcome> {
  const { clock } = app.io;
  const startedAt = clock.monotonic();
  const interrupt = new AbortController();
  const removeListener = app.io.onInterrupt(() => interrupt.abort());
  try {
    while (!interrupt.signal.aborted) {
      const result = await checkOnce(check);
      display.show(result.lines);
      if (result.done) return 'done';
      if (clock.monotonic() >= deadline) return 'late';
      const eagerPause = Math.max(EAGER_PAUSE_MIN, EAGER_SHARE * (clock.monotonic() - startedAt));
      await sleep(clock, isEager ? Math.min(pause, eagerPause) : pause, interrupt.signal);
    }
    return 'interrupted';
  } catch (error) {
    if (interrupt.signal.aborted) return 'interrupted';
    throw error;
  } finally {
    removeListener();
  }
}

async function checkOnce(check: () => Promise<PollResult>): Promise<PollResult> {
  try {
    return await check();
  } catch (error) {
    const waitingMessage = describeTransientError(error);
    if (waitingMessage === undefined) throw error;
    return { done: false, lines: [waitingMessage] };
  }
}

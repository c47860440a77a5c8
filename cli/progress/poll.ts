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

/**
 * Calls `check` every `pause` milliseconds until it reports `done`, until Ctrl-C, or until `deadline` (on the monotonic
 * clock). Keeps polling while no manager can respond.
 */
export async function poll(
  app: App,
  display: ProgressDisplay,
  check: () => Promise<PollResult>,
  { deadline = Infinity, pause = 500 }: { deadline?: Millis; pause?: Millis } = {},
): Promise<PollOutcome> {
  const { clock } = app.io;
  const interrupt = new AbortController();
  const removeListener = app.io.onInterrupt(() => interrupt.abort());
  try {
    while (!interrupt.signal.aborted) {
      const result = await checkOnce(check);
      display.show(result.lines);
      if (result.done) return 'done';
      if (clock.monotonic() >= deadline) return 'late';
      await sleep(clock, pause, interrupt.signal);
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

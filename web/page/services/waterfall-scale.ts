/**
 * Time calculations for the waterfall chart, which has one bar for each task of an update or a job run. A bar consists
 * of `spans`, one for each stage that the task has gone through.
 */
import { HOUR, type Millis } from '../../../lib/clock.js';
import type { WaterfallBar } from '../../protocol/services.js';

/** Returns "0.4 s", "12 s", "1 min 20 s" or "2 h 5 min". This is more precise than the format for ages. */
export function formatElapsed(duration: Millis): string {
  const seconds = Math.round(duration / 1_000);
  if (duration < 9_950) return `${Number((Math.max(0, duration) / 1_000).toFixed(1))}\u00a0s`;
  if (seconds < 60) return `${seconds}\u00a0s`;
  const [count, large, small] = seconds < 3_600 ? [seconds, 'min', 's'] : [Math.round(seconds / 60), 'h', 'min'];
  return `${Math.floor(count / 60)}\u00a0${large}${count % 60 === 0 ? '' : ` ${count % 60}\u00a0${small}`}`;
}

const TICK_STEPS = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600].map(
  (step) => step * 1_000,
);
const TICK_COUNT_MAX = 5;

/**
 * Returns round tick values from 0 to at least `duration`. While the duration grows, the ticks change only
 * occasionally.
 */
export function computeDurationTicks(duration: Millis): Millis[] {
  const step =
    TICK_STEPS.find((candidate) => candidate * TICK_COUNT_MAX >= duration) ??
    Math.ceil(duration / TICK_COUNT_MAX / HOUR) * HOUR;
  return Array.from({ length: Math.max(1, Math.ceil(duration / step)) + 1 }, (_, index) => index * step);
}

export const getBarStart = ({ spans }: WaterfallBar): Millis => spans[0]?.from ?? 0;

/** Returns when the task reached its goal: running for a service, or terminated for a job. Null if it has not yet. */
export function getGoalReachedTime({ spans }: WaterfallBar, isJob: boolean): Millis | null {
  const last = spans.at(-1);
  return last?.stage === 'running' && !isJob ? last.from : (last?.to ?? null);
}

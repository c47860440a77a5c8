/**
 * Filters log lines by a search pattern on the manager's own thread. That thread also sends raft's heartbeats, so the
 * work is split into short slices.
 */
import { createContext, Script } from 'node:vm';
import { nextTurn, type Clock } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { SLICE_MS } from '../../../../lib/slices.js';
import type { LogLineMatcher } from '../../../../model/logs/pattern.js';

/**
 * Returns the lines that match. Throws LOG_PATTERN_SLOW if matching times out. All later calls of the filter then throw
 * it too.
 */
export type LogLineFilter = <Line extends { data: Buffer }>(lines: readonly Line[]) => Promise<Line[]>;

/**
 * Concurrent calls of one filter are queued, so together they run only one time slice in each turn of the event loop.
 */
export function createLineFilter(pattern: LogLineMatcher, clock: Clock): LogLineFilter {
  let queue: Promise<unknown> = Promise.resolve();
  const filterInSlices: LogLineFilter = async (lines) => {
    const matched: (typeof lines)[number][] = [];
    for (let index = 0; index < lines.length; await nextTurn()) {
      const end = clock.monotonic() + SLICE_MS;
      runWithTimeout(() => {
        for (let line = lines[index]; line; line = lines[index]) {
          if (pattern(line.data)) matched.push(line);
          index++;
          if (clock.monotonic() >= end) return;
        }
      });
    }
    return matched;
  };
  return (lines) => {
    const matched = queue.then(() => filterInSlices(lines));
    queue = matched;
    return matched;
  };
}

let runner: { script: Script; context: object } | undefined;

/**
 * Runs `work` inside a `node:vm` script, since only a script's timeout can interrupt a match in the middle of a long
 * line.
 */
function runWithTimeout(work: () => void): void {
  const { script, context } = (runner ??= { script: new Script('work()'), context: createContext() });
  try {
    script.runInContext(Object.assign(context, { work }), { timeout: limits.log_match_on_manager_ms });
  } catch (error) {
    const isTimeout = (error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    throw isTimeout ? swarmError('LOG_PATTERN_SLOW', { seconds: limits.log_match_on_manager_ms / 1000 }) : error;
  } finally {
    Object.assign(context, { work: undefined });
  }
}

/**
 * Detects where the engine's log stream may have gone wrong. When the log file rotates, the stream can skip a file, or
 * send a file twice.
 */
import { parseTime, type Clock, type Millis } from '../../lib/clock.js';
import type { Line } from './block.js';

/** A skipped file of a megabyte leaves at least this much time between two consecutive lines. */
const SKIP: Millis = 20;

/**
 * Returns a function that finds the index of the first suspicious line in each batch of a new stream, or -1. Lines that
 * are older than the stream are safe, since the engine opens all its files at the start.
 *
 * If the log file is readable, a false alarm is cheap to rule out. Any time between two lines then counts as a possible
 * gap.
 */
export function suspectFinder(clock: Clock, isWatched: boolean): (lines: readonly Line[]) => number {
  const opened = clock.now();
  const last: Partial<Record<Line['stream'], Line>> = {};
  let before = { written: Infinity, arrived: 0 };
  return (lines) => {
    const arrived = clock.now();
    let found = -1;
    lines.forEach((line, i) => {
      const written = parseTime(line.timestamp);
      const pause = written - before.written;
      // The engine skips files while its reader is behind.
      const isSkip = isWatched ? pause > 0 : pause >= SKIP && written < before.arrived;
      if (found < 0 && written > opened && (isSkip || isRepeat(line, last[line.stream]))) found = i;
      before = { written, arrived };
      last[line.stream] = line;
    });
    return found;
  };
}

const isRepeat = ({ timestamp, data }: Line, last: Line | undefined): boolean =>
  last !== undefined && (timestamp < last.timestamp || (timestamp === last.timestamp && data.equals(last.data)));

/**
 * Detects where the engine's log stream may have gone wrong. When the log file rotates, the stream can skip a file, or
 * send a file twice.
 */
import { parseTime, type Clock, type Millis } from '../../lib/clock.js';
import type { KeptLine } from './block.js';

/** A skipped file of a megabyte leaves at least this much time between two consecutive lines. */
const SKIPPED_FILE_MIN_GAP: Millis = 20;

/**
 * Returns a function that finds the index of the first suspicious line in each batch of a new stream, or -1. Lines that
 * are older than the stream are safe, since the engine opens all its files at the start.
 *
 * If the log file is readable, a false alarm is cheap to rule out. Any time between two lines then counts as a possible
 * gap.
 */
export function createAnomalyFinder(clock: Clock, isFileReadable: boolean): (lines: readonly KeptLine[]) => number {
  const openedAt = clock.now();
  const lastByStream: Partial<Record<KeptLine['stream'], KeptLine>> = {};
  let previous = { written: Infinity, arrived: 0 };
  return (lines) => {
    const arrived = clock.now();
    let anomalyIndex = -1;
    lines.forEach((line, i) => {
      const writtenAt = parseTime(line.timestamp);
      const interval = writtenAt - previous.written;
      // The engine skips files only while its reader is behind, that is, if this line was written before the previous
      // one arrived.
      const mayHaveSkipped = isFileReadable
        ? interval > 0
        : interval >= SKIPPED_FILE_MIN_GAP && writtenAt < previous.arrived;
      if (anomalyIndex < 0 && writtenAt > openedAt && (mayHaveSkipped || isRepeat(line, lastByStream[line.stream])))
        anomalyIndex = i;
      previous = { written: writtenAt, arrived };
      lastByStream[line.stream] = line;
    });
    return anomalyIndex;
  };
}

const isRepeat = ({ timestamp, data }: KeptLine, last: KeptLine | undefined): boolean =>
  last !== undefined && (timestamp < last.timestamp || (timestamp === last.timestamp && data.equals(last.data)));

/**
 * Detects where the stream of a container's log lines from the Docker engine may have gone wrong. When the log file
 * rotates, the stream can skip a file, or send a file twice. A `KeptLine` is a log line that this node stores.
 */
import { parseTime, type Clock, type Millis } from '../../lib/clock.js';
import type { KeptLine } from './block.js';

/**
 * If the stream skips a log file of a megabyte, the timestamps of the lines before and after that file are at least
 * this far apart.
 */
const SKIPPED_FILE_MIN_GAP: Millis = 20;

/**
 * Returns a function that takes each batch of lines of a newly opened stream, and returns the index of the first line
 * that may follow a skipped file or be a repeat, or -1. Lines that were written before the stream was opened are never
 * reported, since the engine opens all existing log files at the start.
 *
 * `isFileReadable` says that this node can read the engine's log file directly. The caller can then rule out a false
 * alarm cheaply, so any time between two lines counts as a possible gap.
 */
export function createAnomalyFinder(clock: Clock, isFileReadable: boolean): (lines: readonly KeptLine[]) => number {
  const openedAt = clock.now();
  const lastByStream: Partial<Record<KeptLine['stream'], KeptLine>> = {};
  /**
   * When the previous line was written, and when it arrived. `Infinity` keeps the first line from counting as a gap.
   */
  let previous = { written: Infinity, arrived: 0 };
  return (lines) => {
    const arrived = clock.now();
    let anomalyIndex = -1;
    lines.forEach((line, i) => {
      const writtenAt = parseTime(line.timestamp);
      const interval = writtenAt - previous.written;
      // The engine skips files only while the stream lags behind the log, that is, if this line was written before the
      // previous one arrived here.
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

/**
 * Tracks how far the agent has read a container's log, so that it can resume without storing a line twice. The agent
 * keeps its own copy of each log on disk. The engine provides no offsets, so a position consists of timestamps. A
 * `KeptLine` is a line of that copy, whose timestamp (`LogStamp`) is normalized to sort as text. Pure.
 */
import type { LogStamp } from '../../lib/log-stamp.js';
import type { KeptLine } from './block.js';

/** The timestamp of a stream's last line, and how many consecutive lines had that timestamp. */
interface StreamPosition {
  stamp: LogStamp;
  count: number;
}

/** Each stream has its own position, since the engine does not write the two in exact order. */
export interface LogReadPosition {
  readonly stdout?: StreamPosition;
  readonly stderr?: StreamPosition;
  /** Whether the container has exited, and all its lines have been read. */
  readonly isFinal?: boolean;
}

/** Returns undefined if no line was read. */
export function getLatestStamp({ stdout, stderr }: LogReadPosition): LogStamp | undefined {
  return stdout && (!stderr || stdout.stamp > stderr.stamp) ? stdout.stamp : stderr?.stamp;
}

export function advancePosition(position: LogReadPosition, lines: readonly KeptLine[]): LogReadPosition {
  const next = { ...position };
  for (const { stream, timestamp: stamp } of lines) {
    const streamPosition = next[stream];
    next[stream] = { stamp, count: streamPosition?.stamp === stamp ? streamPosition.count + 1 : 1 };
  }
  return next;
}

/**
 * Returns a filter that drops the lines up to `position`, for when the engine sends lines again that were already read.
 * The filter is stateful, and must see the lines in order.
 */
export function createNewLineFilter(position: LogReadPosition): (line: KeptLine) => boolean {
  const positionsToReach = {
    stdout: position.stdout && { ...position.stdout },
    stderr: position.stderr && { ...position.stderr },
  };
  return ({ stream, timestamp }) => {
    const streamPosition = positionsToReach[stream];
    if (!streamPosition) return true;
    const isNew = timestamp > streamPosition.stamp;
    // Once the position is reached, stop filtering this stream: all further lines are new, even if the clock is set
    // back.
    if (isNew || (timestamp === streamPosition.stamp && --streamPosition.count === 0))
      positionsToReach[stream] = undefined;
    return isNew;
  };
}

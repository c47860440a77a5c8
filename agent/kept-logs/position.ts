/** How far a container's log has been read. An engine has no offsets, so a position consists of times. Pure. */
import type { Stamp } from '../../lib/log-stamp.js';
import type { Line } from './block.js';

/** The stamp of a stream's last line, and how many lines in a row have had it. */
interface Mark {
  stamp: Stamp;
  count: number;
}

/** Each stream has its own mark, since the engine writes the two in no exact order. */
export interface Position {
  readonly stdout?: Mark;
  readonly stderr?: Mark;
  /** The container has ended, and all its lines are read. */
  readonly isFinal?: boolean;
}

/** Undefined: no line was read. */
export function latestOf({ stdout, stderr }: Position): Stamp | undefined {
  return stdout && (!stderr || stdout.stamp > stderr.stamp) ? stdout.stamp : stderr?.stamp;
}

export function after(position: Position, lines: readonly Line[]): Position {
  const marks = { ...position };
  for (const { stream, timestamp: stamp } of lines) {
    const mark = marks[stream];
    marks[stream] = { stamp, count: mark?.stamp === stamp ? mark.count + 1 : 1 };
  }
  return marks;
}

/** Returns a test for the lines of a reading that begins before `position`, in their order: whether a line is new. */
export function newSince(position: Position): (line: Line) => boolean {
  const ahead = {
    stdout: position.stdout && { ...position.stdout },
    stderr: position.stderr && { ...position.stderr },
  };
  return ({ stream, timestamp }) => {
    const mark = ahead[stream];
    if (!mark) return true;
    const isNew = timestamp > mark.stamp;
    // All lines after the mark are new, even if the clock is set back.
    if (isNew || (timestamp === mark.stamp && --mark.count === 0)) ahead[stream] = undefined;
    return isNew;
  };
}

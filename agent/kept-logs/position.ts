/**
 * A position says how far a container's log has been read. The engine provides no offsets, so a position consists of
 * timestamps. Pure.
 */
import type { Stamp } from '../../lib/log-stamp.js';
import type { Line } from './block.js';

/** The timestamp of a stream's last line, and how many consecutive lines had that timestamp. */
interface Mark {
  stamp: Stamp;
  count: number;
}

/** Each stream has its own position, since the engine does not write the two in exact order. */
export interface Position {
  readonly stdout?: Mark;
  readonly stderr?: Mark;
  /** Whether the container has exited, and all its lines have been read. */
  readonly isFinal?: boolean;
}

/** Returns undefined if no line was read. */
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

/**
 * For a read that begins before `position`. Returns a stateful filter that must see the lines in order, and accepts
 * those after the position.
 */
export function newSince(position: Position): (line: Line) => boolean {
  const ahead = {
    stdout: position.stdout && { ...position.stdout },
    stderr: position.stderr && { ...position.stderr },
  };
  return ({ stream, timestamp }) => {
    const mark = ahead[stream];
    if (!mark) return true;
    const isNew = timestamp > mark.stamp;
    // All lines after the position are new, even if the clock is set back.
    if (isNew || (timestamp === mark.stamp && --mark.count === 0)) ahead[stream] = undefined;
    return isNew;
  };
}

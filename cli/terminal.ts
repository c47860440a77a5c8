/** The standard streams of this process, to be attached to a program in a container as if it ran locally. */
import type { Readable, Writable } from 'node:stream';
import type { Cancel } from '../lib/clock.js';

/** In characters. */
export interface Size {
  rows: number;
  columns: number;
}

export interface Terminal {
  input: Readable;
  output: Writable;
  errors: Writable;
  /** Whether stdin is a terminal. */
  isTyped: boolean;
  /** Returns undefined if the output is not a terminal. */
  size(): Size | undefined;
  onResize(listener: () => void): Cancel;
  /** Delivers each key as it is pressed, even Ctrl-C, until the returned function is called. */
  raw(): Cancel;
}

export function ownTerminal(): Terminal {
  const { stdin, stdout, stderr } = process;
  return {
    input: stdin,
    output: stdout,
    errors: stderr,
    isTyped: stdin.isTTY,
    size: () => (stdout.isTTY ? { rows: stdout.rows, columns: stdout.columns } : undefined),
    onResize: (listener) => {
      stdout.on('resize', listener);
      return () => void stdout.off('resize', listener);
    },
    raw: () => {
      if (!stdin.isTTY) return () => undefined;
      stdin.setRawMode(true);
      return () => void stdin.setRawMode(false);
    },
  };
}

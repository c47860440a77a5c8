/** The standard streams of this process, to be attached to a program in a container as if it ran locally. */
import type { Readable, Writable } from 'node:stream';
import type { Cancel } from '../lib/clock.js';

/** In characters. */
export interface TerminalSize {
  rows: number;
  columns: number;
}

export interface Terminal {
  input: Readable;
  output: Writable;
  errors: Writable;
  /** Whether stdin is a terminal. */
  isInputTty: boolean;
  /** Returns undefined if the output is not a terminal. */
  size(): TerminalSize | undefined;
  onResize(listener: () => void): Cancel;
  /** Delivers each key as it is pressed, even Ctrl-C, until the returned function is called. */
  enterRawMode(): Cancel;
}

export function getProcessTerminal(): Terminal {
  const { stdin, stdout, stderr } = process;
  return {
    input: stdin,
    output: stdout,
    errors: stderr,
    isInputTty: stdin.isTTY,
    size: () => (stdout.isTTY ? { rows: stdout.rows, columns: stdout.columns } : undefined),
    onResize: (listener) => {
      stdout.on('resize', listener);
      return () => void stdout.off('resize', listener);
    },
    enterRawMode: () => {
      if (!stdin.isTTY) return () => undefined;
      stdin.setRawMode(true);
      return () => void stdin.setRawMode(false);
    },
  };
}

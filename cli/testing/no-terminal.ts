import { PassThrough } from 'node:stream';
import type { Terminal } from '../terminal.js';

/** Streams that are not a terminal. */
export const noTerminal = (): Promise<Terminal> => {
  const nothing = (): undefined => undefined;
  const [input, output] = [new PassThrough(), new PassThrough()];
  const streams = { input, output, errors: output, isInputTty: false };
  return Promise.resolve({ ...streams, size: nothing, onResize: () => nothing, enterRawMode: () => nothing });
};

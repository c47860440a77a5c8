/** Connects a program in a container to this process's stdin, stdout and stderr, for `exec`, `attach` and `run`. */
import type { Duplex } from 'node:stream';
import { sleep, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import type { App } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import type { Terminal } from '../terminal.js';
import { createNonClosingWriter, createDemultiplexer } from '../../engine/streams/frames.js';

export interface AttachStreamsOptions {
  /** The program has its own terminal. */
  tty: boolean;
  /** The program reads the input of this process. */
  takesInput: boolean;
  /** Called at the start, and when the terminal's size changes. */
  onResize: (size: { rows: number; columns: number }) => Promise<unknown>;
  clock: Clock;
  /** The keys that detach this command and leave the program running. */
  detachKeys: string;
}

/** Resizing is retried: a program has no terminal before it has started, or after it has exited. */
const RESIZE_ATTEMPTS = 5;
const RESIZE_RETRY_DELAY: Millis = 20;
const returnTrue = (): boolean => true;
const returnFalse = (): boolean => false;

/**
 * Why the stream ended. 'detached': the user typed the detach keys. 'ended': the program's output ended, or the
 * connection broke.
 */
export type AttachOutcome = 'ended' | 'detached';

/** Tells the user that the program keeps running, with Docker's message and exit code. */
export function reportDetached({ io }: App): ExitCode {
  io.err('read escape sequence\n');
  return exitCodes.failed;
}

export function attachStreams(
  terminal: Terminal,
  stream: Duplex,
  options: AttachStreamsOptions,
): Promise<AttachOutcome> {
  const { tty, takesInput, onResize, detachKeys, clock } = options;
  const { input, output, errors } = terminal;
  const cleanups: Cancel[] = [];
  let lastTyped = Buffer.alloc(0);
  const detachBytes = parseDetachKeys(detachKeys);
  const sink = tty ? createNonClosingWriter(output) : createDemultiplexer(output, errors);
  const isDetached = (): boolean => detachBytes.length > 0 && lastTyped.equals(detachBytes);
  const ended = new Promise<AttachOutcome>((resolve) => {
    sink.on('finish', () => resolve(isDetached() ? 'detached' : 'ended'));
    stream.on('error', () => sink.end());
    stream.on('close', () => sink.end());
    stream.pipe(sink);
  });
  if (tty) {
    const sendSize = async (): Promise<void> => {
      const size = terminal.size();
      for (let attempt = 1; size && attempt <= RESIZE_ATTEMPTS; attempt++) {
        if (await onResize(size).then(returnTrue, returnFalse)) return;
        await sleep(clock, attempt * RESIZE_RETRY_DELAY);
      }
    };
    cleanups.push(terminal.onResize(() => void sendSize()));
    void sendSize();
  }
  if (takesInput) {
    if (tty) cleanups.push(terminal.enterRawMode());
    const watchForDetachKeys = (chunk: Buffer): void => {
      lastTyped = Buffer.concat([lastTyped, chunk]).subarray(-detachBytes.length);
      // The engine reports the detach keys as an error in the program's output, so the rest of the output is dropped.
      if (!isDetached()) return;
      stream.unpipe(sink).resume();
      sink.end();
    };
    if (tty && detachBytes.length > 0) input.on('data', watchForDetachKeys);
    input.pipe(stream);
    cleanups.push(() => {
      input.off('data', watchForDetachKeys).unpipe(stream);
      input.pause();
      if (isDetached()) stream.end(() => stream.destroy());
    });
  } else if (!tty) stream.end();
  return ended.finally(() => cleanups.forEach((cleanup) => cleanup()));
}

/** Converts keys in Docker's notation, such as "ctrl-p,ctrl-q", to the bytes that they send. */
function parseDetachKeys(text: string): Buffer {
  const codes = text.split(',').map((key) => {
    const code = (/^ctrl-(.)$/i.exec(key)?.[1] ?? key).toUpperCase().charCodeAt(0);
    return key.length === 1 ? key.charCodeAt(0) : code & CONTROL_KEY_MASK;
  });
  return text === '' ? Buffer.alloc(0) : Buffer.from(codes);
}
const CONTROL_KEY_MASK = 0x1f;

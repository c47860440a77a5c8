/** Connects a program in a container to this process's stdin, stdout and stderr, for `exec`, `attach` and `run`. */
import type { Duplex } from 'node:stream';
import { sleep, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import type { App } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import type { Terminal } from '../terminal.js';
import { kept, unframed } from '../../engine/streams/frames.js';

export interface Joining {
  /** The program has its own terminal. */
  tty: boolean;
  /** The program reads the input of this process. */
  takesInput: boolean;
  /** Called at the start, and when the terminal's size changes. */
  onSize: (size: { rows: number; columns: number }) => Promise<unknown>;
  clock: Clock;
  /** The keys that detach this command and leave the program running. */
  detachKeys: string;
}

/** Resizing is retried: a program has no terminal before it has started, or after it has exited. */
const SIZE_TRIES = 5;
const SIZE_PAUSE: Millis = 20;
const yes = (): boolean => true;
const no = (): boolean => false;

/** Why the stream ended. A broken connection also counts as 'ended'. */
export type Ended = 'ended' | 'detached';

/** Tells the user that the program keeps running, with Docker's message and exit code. */
export function detached({ io }: App): ExitCode {
  io.err('read escape sequence\n');
  return exitCodes.failed;
}

export function joinStreams(terminal: Terminal, stream: Duplex, options: Joining): Promise<Ended> {
  const { tty, takesInput, onSize, detachKeys, clock } = options;
  const { input, output, errors } = terminal;
  const stops: Cancel[] = [];
  let typed = Buffer.alloc(0);
  const keys = keysOf(detachKeys);
  const into = tty ? kept(output) : unframed(output, errors);
  const isLeft = (): boolean => keys.length > 0 && typed.equals(keys);
  const ended = new Promise<Ended>((resolve) => {
    into.on('finish', () => resolve(isLeft() ? 'detached' : 'ended'));
    stream.on('error', () => into.end());
    stream.on('close', () => into.end());
    stream.pipe(into);
  });
  if (tty) {
    const tell = async (): Promise<void> => {
      const size = terminal.size();
      for (let tries = 1; size && tries <= SIZE_TRIES; tries++) {
        if (await onSize(size).then(yes, no)) return;
        await sleep(clock, tries * SIZE_PAUSE);
      }
    };
    stops.push(terminal.onResize(() => void tell()));
    void tell();
  }
  if (takesInput) {
    if (tty) stops.push(terminal.raw());
    const note = (chunk: Buffer): void => {
      typed = Buffer.concat([typed, chunk]).subarray(-keys.length);
      // The engine reports the detach keys as an error in the program's output, so the rest of the output is dropped.
      if (!isLeft()) return;
      stream.unpipe(into).resume();
      into.end();
    };
    if (tty && keys.length > 0) input.on('data', note);
    input.pipe(stream);
    stops.push(() => {
      input.off('data', note).unpipe(stream);
      input.pause();
      if (isLeft()) stream.end(() => stream.destroy());
    });
  } else if (!tty) stream.end();
  return ended.finally(() => stops.forEach((stop) => stop()));
}

/** Converts keys in Docker's notation, such as "ctrl-p,ctrl-q", to the bytes that they send. */
function keysOf(text: string): Buffer {
  const codes = text.split(',').map((key) => {
    const code = (/^ctrl-(.)$/i.exec(key)?.[1] ?? key).toUpperCase().charCodeAt(0);
    return key.length === 1 ? key.charCodeAt(0) : code & CONTROL;
  });
  return text === '' ? Buffer.alloc(0) : Buffer.from(codes);
}
const CONTROL = 0x1f;

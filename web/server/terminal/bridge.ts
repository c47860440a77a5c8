/**
 * Pipes data between a shell and a browser tab. Both directions have flow control, so neither side can make the server
 * buffer more than a few chunks. Each side acknowledges the bytes that it has processed with a `confirmation` message.
 */
import type { Readable } from 'node:stream';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import {
  UNCONFIRMED_BYTES_MAX,
  type ShellSize,
  type TerminalInput,
  type TerminalItem,
} from '../../protocol/terminal.js';
import type { CallChannel } from '../call-handler.js';
import type { TaskShell } from './shell.js';

type TerminalChannel = CallChannel<TerminalItem, TerminalInput>;

const CTRL_C = 3;
/**
 * After Ctrl-C, a backlog of output is skipped. Skipping ends when the shell has been quiet for SKIP_IDLE_MS, and after
 * SKIP_MAX_MS at the latest.
 */
const [SKIP_IDLE_MS, SKIP_MAX_MS]: [Millis, Millis] = [150, 3_000];
const SKIP_TAIL_BYTES = 8 * 1024;

/** Resolves when the shell's stream has closed. */
export async function bridgeShell(
  shell: Pick<TaskShell, 'stream' | 'resize'>,
  initialSize: ShellSize,
  tab: TerminalChannel,
  clock: Clock,
): Promise<void> {
  const { stream } = shell;
  const resize = createResizer(shell);
  let unconfirmedInputBytes = 0;
  const writeInput = (keys: Buffer): void => {
    unconfirmedInputBytes += keys.length;
    if (unconfirmedInputBytes > UNCONFIRMED_BYTES_MAX)
      throw swarmError('LIMIT_REACHED', { what: 'the unconfirmed input of a terminal', limit: UNCONFIRMED_BYTES_MAX });
    if (keys.length === 1 && keys[0] === CTRL_C) output.skipBacklog();
    stream.write(keys, () => {
      unconfirmedInputBytes -= keys.length;
      tab.write({ is: 'confirmation', bytes: keys.length });
    });
  };
  tab.onInput((input) => {
    if (input.is === 'keys') writeInput(Buffer.from(input.data, 'base64'));
    else if (input.is === 'size') resize(input.size);
    else output.confirm(input.bytes);
  });
  tab.write({ is: 'open' });
  resize(initialSize); // older engines ignore the size that is given at the start
  const output = new OutputForwarder(stream, tab, clock);
  if (!stream.closed) await new Promise((resolve) => stream.on('close', resolve));
  output.stopSkipping();
}

class OutputForwarder {
  readonly #stream: Readable;
  readonly #tab: TerminalChannel;
  readonly #clock: Clock;
  #unconfirmed = 0;
  #isTabBehind = false;
  #skipping: { last: Buffer; until: Millis; cancel?: Cancel } | undefined;

  constructor(stream: Readable, tab: TerminalChannel, clock: Clock) {
    this.#stream = stream;
    this.#tab = tab;
    this.#clock = clock;
    stream
      .on('data', (chunk: Buffer) => (this.#skipping ? this.#discardAllButTail(chunk) : this.#send(chunk)))
      .resume();
  }

  confirm(bytes: number): void {
    this.#unconfirmed = Math.max(0, this.#unconfirmed - bytes);
    this.#applyBackpressure();
  }

  /**
   * Called on Ctrl-C. The connections to a node can buffer megabytes of output, which would take the tab many seconds
   * to display. A user who interrupts a flood of output wants the prompt, so only the end of that backlog is sent.
   */
  skipBacklog(): void {
    if (this.#skipping || this.#unconfirmed < UNCONFIRMED_BYTES_MAX / 4) return;
    this.#skipping = { last: Buffer.alloc(0), until: this.#clock.monotonic() + SKIP_MAX_MS };
    this.#discardAllButTail(Buffer.alloc(0));
    this.#applyBackpressure();
  }

  stopSkipping(): void {
    const { last, cancel } = this.#skipping ?? {};
    this.#skipping = undefined;
    cancel?.();
    if (last?.length) this.#send(last);
    this.#applyBackpressure();
  }

  #discardAllButTail(chunk: Buffer): void {
    const skipping = this.#skipping;
    if (!skipping) return;
    skipping.last = Buffer.concat([skipping.last, chunk]).subarray(-SKIP_TAIL_BYTES);
    skipping.cancel?.();
    skipping.cancel = this.#clock.after(SKIP_IDLE_MS, () => this.stopSkipping());
    if (this.#clock.monotonic() >= skipping.until) this.stopSkipping();
  }

  #send(chunk: Buffer): void {
    this.#unconfirmed += chunk.length;
    if (!this.#tab.write({ is: 'output', data: chunk.toString('base64') })) {
      this.#isTabBehind = true;
      this.#tab.onDrain(() => {
        this.#isTabBehind = false;
        this.#applyBackpressure();
      });
    }
    this.#applyBackpressure();
  }

  #applyBackpressure(): void {
    if (!this.#skipping && (this.#isTabBehind || this.#unconfirmed >= UNCONFIRMED_BYTES_MAX)) this.#stream.pause();
    else this.#stream.resume();
  }
}

/** Returns a function that resizes the shell. It sends one request at a time, always with the latest size. */
function createResizer(shell: Pick<TaskShell, 'resize'>): (size: ShellSize) => void {
  let pendingSize: ShellSize | undefined;
  let isBusy = false;
  const sendNext = (): void => {
    isBusy = pendingSize !== undefined;
    if (pendingSize) shell.resize(pendingSize).then(sendNext, sendNext); // fails only if the shell is exiting
    pendingSize = undefined;
  };
  return (latest) => {
    pendingSize = latest;
    if (!isBusy) sendNext();
  };
}

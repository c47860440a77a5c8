/**
 * Pipes data between a shell and a browser tab. Both directions have flow control, so neither side can make the server
 * buffer more than a few chunks.
 */
import type { Readable } from 'node:stream';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { UNCONFIRMED_BYTES_MAX, type Size, type TerminalInput, type TerminalItem } from '../../protocol/terminal.js';
import type { Channel } from '../row.js';
import type { Shell } from './shell.js';

type Tab = Channel<TerminalItem, TerminalInput>;

const CTRL_C = 3;
/** Skipping output ends when the shell has been quiet for SKIP_IDLE_MS, and after SKIP_MAX_MS at the latest. */
const [SKIP_PAUSE, SKIP_MAX]: [Millis, Millis] = [150, 3_000];
const SKIP_KEPT_BYTES = 8 * 1024;

/** Resolves when the shell's stream has closed. */
export async function join(
  shell: Pick<Shell, 'stream' | 'resize'>,
  first: Size,
  tab: Tab,
  clock: Clock,
): Promise<void> {
  const { stream } = shell;
  const resize = resizer(shell);
  let unconfirmed = 0;
  const type = (keys: Buffer): void => {
    unconfirmed += keys.length;
    if (unconfirmed > UNCONFIRMED_BYTES_MAX)
      throw swarmError('LIMIT_REACHED', { what: 'the unconfirmed input of a terminal', limit: UNCONFIRMED_BYTES_MAX });
    if (keys.length === 1 && keys[0] === CTRL_C) output.skipBacklog();
    stream.write(keys, () => {
      unconfirmed -= keys.length;
      tab.write({ is: 'confirmation', bytes: keys.length });
    });
  };
  tab.onInput((input) => {
    if (input.is === 'keys') type(Buffer.from(input.data, 'base64'));
    else if (input.is === 'size') resize(input.size);
    else output.confirm(input.bytes);
  });
  tab.write({ is: 'open' });
  resize(first); // older engines ignore the size that is given at the start
  const output = new Output(stream, tab, clock);
  if (!stream.closed) await new Promise((resolve) => stream.on('close', resolve));
  output.stopSkipping();
}

class Output {
  readonly #stream: Readable;
  readonly #tab: Tab;
  readonly #clock: Clock;
  #unconfirmed = 0;
  #isTabBehind = false;
  #skipping: { last: Buffer; until: Millis; cancel?: Cancel } | undefined;

  constructor(stream: Readable, tab: Tab, clock: Clock) {
    this.#stream = stream;
    this.#tab = tab;
    this.#clock = clock;
    stream.on('data', (chunk: Buffer) => (this.#skipping ? this.#skip(chunk) : this.#send(chunk))).resume();
  }

  confirm(bytes: number): void {
    this.#unconfirmed = Math.max(0, this.#unconfirmed - bytes);
    this.#regulate();
  }

  /**
   * Called on Ctrl-C. The connections to a node can buffer megabytes of output, which would take the tab many seconds
   * to display. A user who interrupts a flood of output wants the prompt, so only the end of that backlog is sent.
   */
  skipBacklog(): void {
    if (this.#skipping || this.#unconfirmed < UNCONFIRMED_BYTES_MAX / 4) return;
    this.#skipping = { last: Buffer.alloc(0), until: this.#clock.monotonic() + SKIP_MAX };
    this.#skip(Buffer.alloc(0));
    this.#regulate();
  }

  stopSkipping(): void {
    const { last, cancel } = this.#skipping ?? {};
    this.#skipping = undefined;
    cancel?.();
    if (last?.length) this.#send(last);
    this.#regulate();
  }

  #skip(chunk: Buffer): void {
    const skipping = this.#skipping;
    if (!skipping) return;
    skipping.last = Buffer.concat([skipping.last, chunk]).subarray(-SKIP_KEPT_BYTES);
    skipping.cancel?.();
    skipping.cancel = this.#clock.after(SKIP_PAUSE, () => this.stopSkipping());
    if (this.#clock.monotonic() >= skipping.until) this.stopSkipping();
  }

  #send(chunk: Buffer): void {
    this.#unconfirmed += chunk.length;
    if (!this.#tab.write({ is: 'output', data: chunk.toString('base64') })) {
      this.#isTabBehind = true;
      this.#tab.onDrain(() => {
        this.#isTabBehind = false;
        this.#regulate();
      });
    }
    this.#regulate();
  }

  #regulate(): void {
    if (!this.#skipping && (this.#isTabBehind || this.#unconfirmed >= UNCONFIRMED_BYTES_MAX)) this.#stream.pause();
    else this.#stream.resume();
  }
}

/** Returns a function that resizes the shell. It sends one request at a time, always with the latest size. */
function resizer(shell: Pick<Shell, 'resize'>): (size: Size) => void {
  let wanted: Size | undefined;
  let isBusy = false;
  const next = (): void => {
    isBusy = wanted !== undefined;
    if (wanted) shell.resize(wanted).then(next, next); // fails only if the shell is exiting
    wanted = undefined;
  };
  return (latest) => {
    wanted = latest;
    if (!isBusy) next();
  };
}

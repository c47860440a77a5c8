/**
 * Reads the output of a command in a container at the pace of its consumer, without losing its end.
 *
 * Two seconds after the command has ended, Docker stops copying its output, and still reports its exit code
 * (daemon/monitor.go of moby). A dump could be cut off without a sign. So reading only pauses while the engine keeps
 * saying that the command runs. Otherwise, all that can be on its way is read into memory.
 */
import { PassThrough, type Readable } from 'node:stream';
import { FrameReader, STDOUT } from '../../engine/streams/frames.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

const LOOK_MS = 250;
/** Less than the engine's two seconds. */
const SAFE_MS = 1500;
const USUAL_BYTES = 256 * 1024;
/** The engine itself holds a megabyte, and drops nothing before that is full. Pipes and sockets hold some more. */
const BUFFERED_BYTES = { least: 900_000, most: 4 * 1024 ** 2 };

export interface OutputOptions {
  clock: Clock;
  /** Asks the engine. It does not answer during those two seconds. */
  isRunning: () => Promise<boolean>;
  onErrors: (data: Buffer) => void;
}

export class ExecOutput {
  /** The command's standard output. It ends when the connection closes, for whatever reason. */
  readonly data = new PassThrough();
  readonly #connection: Readable;
  readonly #options: OutputOptions;
  /** Reading pauses while more bytes than these wait for the consumer. */
  #room = USUAL_BYTES;
  #received = 0;
  /** The last time at which nothing was about to be dropped. */
  #safeAt: Millis;
  /** The bytes that had arrived each time when that was too long ago. */
  #lapses: number[] = [];
  #hasPaused = false;
  #isAsking = false;
  #stopLooking: Cancel;

  constructor(connection: Readable, options: OutputOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#safeAt = options.clock.monotonic();
    this.#stopLooking = options.clock.after(LOOK_MS, () => this.#look());
    const frames = new FrameReader();
    connection.on('data', (chunk: Buffer) => {
      this.#noteLapse();
      this.#received += chunk.length;
      for (const { stream, data } of frames.read(chunk)) {
        if (stream === STDOUT) this.data.write(data, () => this.#pace());
        else options.onErrors(data);
      }
      this.#pace();
    });
    const end = (): void => {
      this.#stopLooking();
      this.data.end();
    };
    connection.once('end', end).once('close', end);
  }

  /** After the end: whether it came just where it would if the engine had dropped the rest. */
  get mayBeCut(): boolean {
    return this.#lapses.some(
      (at) => this.#received - at >= BUFFERED_BYTES.least && this.#received - at <= BUFFERED_BYTES.most,
    );
  }

  #pace(): void {
    if (this.data.writableLength <= this.#room) return void this.#connection.resume();
    this.#hasPaused = true;
    this.#connection.pause();
  }

  #look(): void {
    this.#noteLapse();
    if (!this.#hasPaused) this.#safeAt = this.#options.clock.monotonic();
    else if (this.#isAsking) this.#makeRoom();
    else void this.#ask();
    this.#hasPaused = this.#connection.isPaused();
    this.#stopLooking = this.#options.clock.after(LOOK_MS, () => this.#look());
  }

  async #ask(): Promise<void> {
    const askedAt = this.#options.clock.monotonic();
    this.#isAsking = true;
    const runs = await this.#options.isRunning().catch(() => false); // then the connection fails too
    this.#isAsking = false;
    if (!runs) return this.#makeRoom();
    this.#safeAt = Math.max(this.#safeAt, askedAt);
    this.#room = USUAL_BYTES;
  }

  #makeRoom(): void {
    const room = this.data.writableLength + BUFFERED_BYTES.most;
    if (room > limits.exec_output_bytes_max) return;
    this.#room = room;
    this.#pace();
    // What was on its way is read at once.
    this.#safeAt = this.#options.clock.monotonic();
  }

  #noteLapse(): void {
    const now = this.#options.clock.monotonic();
    if (now - this.#safeAt <= SAFE_MS) return;
    this.#safeAt = now;
    this.#lapses = [
      ...this.#lapses.filter((at) => at < this.#received && this.#received - at <= BUFFERED_BYTES.most),
      this.#received,
    ];
  }
}

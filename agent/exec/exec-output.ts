/**
 * Reads the output of a command in a container with backpressure, without losing the end of the output.
 *
 * Two seconds after the command has exited, Docker stops copying its output, and still reports its exit code
 * (daemon/monitor.go of moby). So a dump could be truncated silently. Therefore reading pauses only while the engine
 * keeps confirming that the command is running. Otherwise, everything that can still be in flight is read into memory.
 */
import { PassThrough, type Readable } from 'node:stream';
import { FrameReader, STDOUT } from '../../engine/streams/frames.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

const LOOK_MS = 250;
/** How long reading may pause without a confirmation. Less than the engine's two seconds. */
const SAFE_MS = 1500;
const USUAL_BYTES = 256 * 1024;
/**
 * How much output can be in flight. The engine itself buffers a megabyte, and drops nothing before that buffer is full.
 * Pipes and sockets hold some more.
 */
const BUFFERED_BYTES = { least: 900_000, most: 4 * 1024 ** 2 };

export interface OutputOptions {
  clock: Clock;
  /**
   * Asks the engine whether the command is running. The engine does not answer during the two seconds after the exit.
   */
  isRunning: () => Promise<boolean>;
  onErrors: (data: Buffer) => void;
}

export class ExecOutput {
  /** The command's standard output. It ends when the connection closes, for whatever reason. */
  readonly data = new PassThrough();
  readonly #connection: Readable;
  readonly #options: OutputOptions;
  /** Reading pauses while more than this many bytes wait for the consumer. */
  #room = USUAL_BYTES;
  #received = 0;
  /** The last time at which the engine was certainly not about to drop output. */
  #safeAt: Millis;
  /** The number of bytes received at each point when `#lastSafeAt` was older than SAFE_WINDOW_MS. */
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

  /** After the output has ended: whether it ended just where it would have if the engine had dropped the rest. */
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
    const runs = await this.#options.isRunning().catch(() => false); // the connection then fails too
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
    // The data that was in flight is now read at once.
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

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

const CHECK_INTERVAL_MS = 250;
/** How long reading may pause without a confirmation. Less than the engine's two seconds. */
const SAFE_WINDOW_MS = 1500;
const HIGH_WATER_MARK = 256 * 1024;
/**
 * How much output can be in flight. The engine itself buffers a megabyte, and drops nothing before that buffer is full.
 * Pipes and sockets hold some more.
 */
const IN_FLIGHT_BYTES = { least: 900_000, most: 4 * 1024 ** 2 };

export interface ExecOutputOptions {
  clock: Clock;
  /**
   * Asks the engine whether the command is running. The engine does not answer during the two seconds after the exit.
   */
  isRunning: () => Promise<boolean>;
  onStderr: (data: Buffer) => void;
}

export class ExecOutput {
  /** The command's standard output. It ends when the connection closes, for whatever reason. */
  readonly data = new PassThrough();
  readonly #connection: Readable;
  readonly #options: ExecOutputOptions;
  /** Reading pauses while more than this many bytes wait for the consumer. */
  #bufferLimit = HIGH_WATER_MARK;
  #receivedBytes = 0;
  /** The last time at which the engine was certainly not about to drop output. */
  #lastSafeAt: Millis;
  /**
   * The values of `#receivedBytes` at the moments when the engine may have begun to drop output, because `#lastSafeAt`
   * was older than SAFE_WINDOW_MS.
   */
  #riskyOffsets: number[] = [];
  #hasPaused = false;
  #isPolling = false;
  #cancelCheck: Cancel;

  constructor(connection: Readable, options: ExecOutputOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#lastSafeAt = options.clock.monotonic();
    this.#cancelCheck = options.clock.after(CHECK_INTERVAL_MS, () => this.#check());
    const frames = new FrameReader();
    connection.on('data', (chunk: Buffer) => {
      this.#recordRiskyOffset();
      this.#receivedBytes += chunk.length;
      for (const { stream, data } of frames.read(chunk)) {
        if (stream === STDOUT) this.data.write(data, () => this.#applyBackpressure());
        else options.onStderr(data);
      }
      this.#applyBackpressure();
    });
    const end = (): void => {
      this.#cancelCheck();
      this.data.end();
    };
    connection.once('end', end).once('close', end);
  }

  /**
   * Whether the engine may have dropped the end of the output. That is so if the output ended about one engine buffer
   * (IN_FLIGHT_BYTES) after a point at which reading had paused for too long. Valid once the output has ended.
   */
  get mayBeTruncated(): boolean {
    return this.#riskyOffsets.some(
      (offset) =>
        this.#receivedBytes - offset >= IN_FLIGHT_BYTES.least && this.#receivedBytes - offset <= IN_FLIGHT_BYTES.most,
    );
  }

  #applyBackpressure(): void {
    if (this.data.writableLength <= this.#bufferLimit) return void this.#connection.resume();
    this.#hasPaused = true;
    this.#connection.pause();
  }

  /**
   * Runs periodically. If reading has paused since the last check, asks the engine whether the command is still
   * running. If the engine has not answered the previous question, the command may have exited, so reading resumes.
   */
  #check(): void {
    this.#recordRiskyOffset();
    if (!this.#hasPaused) this.#lastSafeAt = this.#options.clock.monotonic();
    else if (this.#isPolling) this.#growBuffer();
    else void this.#pollEngine();
    this.#hasPaused = this.#connection.isPaused();
    this.#cancelCheck = this.#options.clock.after(CHECK_INTERVAL_MS, () => this.#check());
  }

  async #pollEngine(): Promise<void> {
    const polledAt = this.#options.clock.monotonic();
    this.#isPolling = true;
    const isRunning = await this.#options.isRunning().catch(() => false); // the connection then fails too
    this.#isPolling = false;
    if (!isRunning) return this.#growBuffer();
    this.#lastSafeAt = Math.max(this.#lastSafeAt, polledAt);
    this.#bufferLimit = HIGH_WATER_MARK;
  }

  /**
   * Makes room for all output that may be in flight, and resumes reading, unless that would exceed the memory limit.
   */
  #growBuffer(): void {
    const bufferLimit = this.data.writableLength + IN_FLIGHT_BYTES.most;
    if (bufferLimit > limits.exec_output_bytes_max) return;
    this.#bufferLimit = bufferLimit;
    this.#applyBackpressure();
    // The data that was in flight is now read at once.
    this.#lastSafeAt = this.#options.clock.monotonic();
  }

  #recordRiskyOffset(): void {
    const now = this.#options.clock.monotonic();
    if (now - this.#lastSafeAt <= SAFE_WINDOW_MS) return;
    this.#lastSafeAt = now;
    this.#riskyOffsets = [
      ...this.#riskyOffsets.filter(
        (offset) => offset < this.#receivedBytes && this.#receivedBytes - offset <= IN_FLIGHT_BYTES.most,
      ),
      this.#receivedBytes,
    ];
  }
}

import { Transform, type TransformCallback } from 'node:stream';

/** How much of the skipped output is kept: enough for an error message. */
const SKIPPED_BYTES_KEPT = 4096;

/**
 * Drops the bytes of a stream up to a marker, emits "mark" there, and passes on the rest. This removes whatever an ssh
 * login prints before a script's output.
 */
export class SkipToMarker extends Transform {
  readonly #marker: string;
  #skipped = Buffer.alloc(0);
  #isFound = false;

  constructor(marker: string) {
    super();
    this.#marker = marker;
  }

  /** The last part of the output before the marker. */
  get skippedText(): string {
    return this.#skipped.toString();
  }

  override _transform(chunk: Buffer, _: BufferEncoding, done: TransformCallback): void {
    if (this.#isFound) return done(null, chunk);
    const buffered = Buffer.concat([this.#skipped, chunk]);
    const index = buffered.indexOf(this.#marker);
    this.#skipped = (index < 0 ? buffered : buffered.subarray(0, index)).subarray(-SKIPPED_BYTES_KEPT);
    if (index < 0) return done();
    this.#isFound = true;
    this.emit('mark');
    done(null, buffered.subarray(index + Buffer.byteLength(this.#marker)));
  }
}

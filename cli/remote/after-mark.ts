import { Transform, type TransformCallback } from 'node:stream';

/** How much of the skipped output is kept: enough for an error message. */
const KEPT_BYTES = 4096;

/**
 * Drops the bytes of a stream up to a marker, emits "mark" there, and passes on the rest. This removes whatever an ssh
 * login prints before a script's output.
 */
export class AfterMark extends Transform {
  readonly #mark: string;
  #before = Buffer.alloc(0);
  #isFound = false;

  constructor(mark: string) {
    super();
    this.#mark = mark;
  }

  /** The last part of the output before the marker. */
  get before(): string {
    return this.#before.toString();
  }

  override _transform(chunk: Buffer, _: BufferEncoding, done: TransformCallback): void {
    if (this.#isFound) return done(null, chunk);
    const seen = Buffer.concat([this.#before, chunk]);
    const at = seen.indexOf(this.#mark);
    this.#before = (at < 0 ? seen : seen.subarray(0, at)).subarray(-KEPT_BYTES);
    if (at < 0) return done();
    this.#isFound = true;
    this.emit('mark');
    done(null, seen.subarray(at + Buffer.byteLength(this.#mark)));
  }
}

/**
 * Without a TTY, the engine multiplexes a program's output into frames: a byte for the stream, three zero bytes, four
 * bytes for the length (big endian), and the data (Docker Engine API, "Attach to a container", stream format).
 */
import { Writable } from 'node:stream';

const HEADER_BYTES = 8;
export const STDOUT = 1;
export const STDERR = 2;
/** Number of the stream with the engine's own errors. Docker calls it "Systemerr". */
export const ENGINE_ERROR_STREAM = 3;

/** The part of a frame's data that one chunk contains. Never empty. */
export interface FramePart {
  stream: number;
  data: Buffer;
  endsFrame: boolean;
}

/** Parses frames from chunks of any size. It neither buffers nor copies their data, so a frame may have any length. */
export class FrameReader {
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerLength = 0;
  /** Bytes of the current frame that have not arrived yet. */
  #remainingBytes = 0;

  *read(chunk: Buffer): Generator<FramePart> {
    for (let offset = 0; offset < chunk.length;) {
      if (this.#remainingBytes === 0) {
        offset += this.#readHeader(chunk, offset);
        continue;
      }
      const data = chunk.subarray(offset, offset + this.#remainingBytes);
      offset += data.length;
      this.#remainingBytes -= data.length;
      yield { stream: this.#header.readUInt8(0), data, endsFrame: this.#remainingBytes === 0 };
    }
  }

  /** Returns the number of bytes consumed. */
  #readHeader(chunk: Buffer, offset: number): number {
    const used = chunk.copy(this.#header, this.#headerLength, offset);
    this.#headerLength = (this.#headerLength + used) % HEADER_BYTES;
    if (this.#headerLength === 0) this.#remainingBytes = this.#header.readUInt32BE(4);
    return used;
  }
}

/** Prepends the header. The output of a terminal has only one stream, and no frames. */
export function buildFrame(stream: number, data: Buffer, tty: boolean): Buffer {
  if (tty) return data;
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt8(stream, 0);
  header.writeUInt32BE(data.length, 4);
  return Buffer.concat([header, data]);
}

/** Returns a stream that splits frames into `output` and `errors`, and respects their backpressure. */
export function createDemultiplexer(output: Writable, errors: Writable): Writable {
  const frames = new FrameReader();
  const write = async (chunk: Buffer): Promise<void> => {
    for (const { stream, data } of frames.read(chunk)) await writeAsync(stream === STDERR ? errors : output, data);
  };
  return new Writable({ write: (chunk: Buffer, _, done) => void write(chunk).then(() => done(), done) });
}

/** Returns a stream that writes to `output`, but leaves it open at its own end. */
export const createNonClosingWriter = (output: Writable): Writable =>
  new Writable({ write: (chunk: Buffer, _, done) => void output.write(chunk, done) });

const writeAsync = (to: Writable, data: Buffer): Promise<void> =>
  new Promise((resolve, reject) => to.write(data, (error) => (error ? reject(error) : resolve())));

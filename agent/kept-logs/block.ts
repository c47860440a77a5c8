/**
 * The format of "kept logs": the log lines that a node stores on its disk for later searches. A block contains log
 * lines of one task, in order of arrival, and is compressed as a whole. It consists of: the number of lines; three
 * columns with the lines' seconds, nanoseconds and lengths; then the text, with a newline after each line. So a search
 * for a word scans the text in one pass, and decodes no line that lacks the word.
 */
import type { EngineLogLine } from '../../engine/streams/logs.js';
import { parseTime, formatRfc3339, SECOND, type Millis } from '../../lib/clock.js';
import type { LogStamp } from '../../lib/log-stamp.js';

/**
 * A log line whose timestamp is normalized to a `LogStamp`: RFC 3339 in UTC with nine decimals, which sorts as text.
 */
export type KeptLine = EngineLogLine;

const CELL_BYTES = 4;
const COLUMNS = 3;
/** Set in the nanoseconds of a line from stderr. Nanoseconds never use this bit. */
const STDERR_BIT = 2 ** 31;
const NEWLINE = 0x0a;
/** The length of a timestamp up to and including its seconds. */
const SECONDS_END = 19;

/** Estimates a line's size in memory, with overhead, so that empty lines count too. */
export const estimateLineBytes = (line: KeptLine): number => line.data.length + 64;

export function encodeBlock(lines: readonly KeptLine[]): Buffer {
  const columnBytes = CELL_BYTES * lines.length;
  let offset = CELL_BYTES + COLUMNS * columnBytes;
  const bytes = Buffer.allocUnsafeSlow(lines.reduce((sum, { data }) => sum + data.length + 1, offset));
  bytes.writeUInt32LE(lines.length);
  let currentSecond = { text: '-', number: 0 };
  lines.forEach(({ timestamp, stream, data }, i) => {
    if (!timestamp.startsWith(currentSecond.text)) {
      const text = timestamp.slice(0, SECONDS_END);
      currentSecond = { text, number: (parseTime(`${text}Z`) / SECOND) >>> 0 };
    }
    const nanos = Number(timestamp.slice(SECONDS_END + 1, -1));
    bytes.writeUInt32LE(currentSecond.number, CELL_BYTES + CELL_BYTES * i);
    bytes.writeUInt32LE(nanos + (stream === 'stderr' ? STDERR_BIT : 0), CELL_BYTES + columnBytes + CELL_BYTES * i);
    bytes.writeUInt32LE(data.length, CELL_BYTES + 2 * columnBytes + CELL_BYTES * i);
    bytes.set(data, offset);
    offset += data.length;
    bytes[offset++] = NEWLINE;
  });
  return bytes;
}

export class LogBlock {
  readonly bytes: Buffer;
  readonly count: number;
  readonly text: Buffer;
  #lineOffsets: Uint32Array | undefined;
  #cachedSecond = { number: -1, text: '' };

  constructor(bytes: Uint8Array) {
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.count = this.bytes.readUInt32LE(0);
    this.text = this.bytes.subarray(CELL_BYTES + COLUMNS * CELL_BYTES * this.count);
  }

  /** Returns where a line begins in `text`. For the index `count`, it returns the end of the text. */
  getOffset(line: number): number {
    if (!this.#lineOffsets) {
      this.#lineOffsets = new Uint32Array(this.count + 1);
      for (let i = 0, offset = 0; i < this.count; i++) this.#lineOffsets[i + 1] = offset += this.#readCell(2, i) + 1;
    }
    return this.#lineOffsets[line] ?? this.text.length;
  }
  getData(line: number): Buffer {
    return this.text.subarray(this.getOffset(line), this.getOffset(line + 1) - 1);
  }
  getStream(line: number): KeptLine['stream'] {
    return this.#readCell(1, line) >= STDERR_BIT ? 'stderr' : 'stdout';
  }
  getMillis(line: number): Millis {
    return this.#readCell(0, line) * SECOND + Math.floor((this.#readCell(1, line) % STDERR_BIT) / 1e6);
  }
  getStamp(line: number): LogStamp {
    const number = this.#readCell(0, line);
    if (number !== this.#cachedSecond.number)
      this.#cachedSecond = { number, text: formatRfc3339(number * SECOND).slice(0, SECONDS_END) };
    return `${this.#cachedSecond.text}.${String(this.#readCell(1, line) % STDERR_BIT).padStart(9, '0')}Z`;
  }
  getLine(line: number): KeptLine {
    return { timestamp: this.getStamp(line), stream: this.getStream(line), data: this.getData(line) };
  }
  listLines(): KeptLine[] {
    return Array.from({ length: this.count }, (_, i) => this.getLine(i));
  }

  /** Column 0 has the seconds, column 1 the nanoseconds, and column 2 the lengths. */
  #readCell(column: number, line: number): number {
    return this.bytes.readUInt32LE(CELL_BYTES * (1 + column * this.count + line));
  }
}

/** The earliest and the latest timestamp of some lines, both inclusive. */
export interface StampRange {
  first: LogStamp;
  last: LogStamp;
}

/**
 * Returns the earliest and the latest timestamp of `lines`, which must not be empty. All lines are compared, since
 * timestamps may be out of order: the engine reads two streams, and clocks can be set back. The start value "~" sorts
 * after every timestamp.
 */
export function computeStampRange(lines: readonly KeptLine[]): StampRange {
  let [first, last] = ['~', ''];
  for (const { timestamp } of lines) {
    if (timestamp < first) first = timestamp;
    if (timestamp > last) last = timestamp;
  }
  return { first, last };
}

/** A reference to a block that a search can load. */
export interface LogPiece extends StampRange {
  origin: KeptLogOrigin;
  /** Only the first `count` lines belong to the piece: the block may have grown since the search began. */
  count: number;
  /** Resolves to undefined if the block has been evicted meanwhile. */
  load(): Promise<LogBlock | undefined>;
}

/** The task that has written some lines. It is stored with each block. */
export interface KeptLogOrigin {
  task_id: string;
  service_id: string;
  service_name: string;
  stack: string;
  slot: number;
  /** Whether the lines are the proxy's request log for the service, and not the output of a task. */
  requests: boolean;
}

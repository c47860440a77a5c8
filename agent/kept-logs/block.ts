/**
 * A block contains log lines of one task, in order of arrival, and is compressed as a whole. Its format is: the number
 * of lines; three columns with the lines' seconds, nanoseconds and lengths; then the text, with a newline after each
 * line. So a search for a word scans the text in one pass, and decodes no line that lacks the word.
 */
import type { EngineLogLine } from '../../engine/streams/logs.js';
import { parseTime, rfc3339, SECOND, type Millis } from '../../lib/clock.js';
import type { Stamp } from '../../lib/log-stamp.js';

/**
 * A log line whose timestamp is normalized to a `LogStamp`: RFC 3339 in UTC with nine decimals, which sorts as text.
 */
export type Line = EngineLogLine;

const WORD = 4;
const COLUMNS = 3;
/** Set in the nanoseconds of a line from stderr. Nanoseconds never use this bit. */
const STDERR = 2 ** 31;
const NEWLINE = 0x0a;
/** The length of a timestamp up to and including its seconds. */
const SECONDS_END = 19;

/** Estimates a line's size in memory, with overhead, so that empty lines count too. */
export const weightOf = (line: Line): number => line.data.length + 64;

export function encodeBlock(lines: readonly Line[]): Buffer {
  const column = WORD * lines.length;
  let at = WORD + COLUMNS * column;
  const bytes = Buffer.allocUnsafeSlow(lines.reduce((sum, { data }) => sum + data.length + 1, at));
  bytes.writeUInt32LE(lines.length);
  let second = { text: '-', number: 0 };
  lines.forEach(({ timestamp, stream, data }, i) => {
    if (!timestamp.startsWith(second.text)) {
      const text = timestamp.slice(0, SECONDS_END);
      second = { text, number: (parseTime(`${text}Z`) / SECOND) >>> 0 };
    }
    const nanos = Number(timestamp.slice(SECONDS_END + 1, -1));
    bytes.writeUInt32LE(second.number, WORD + WORD * i);
    bytes.writeUInt32LE(nanos + (stream === 'stderr' ? STDERR : 0), WORD + column + WORD * i);
    bytes.writeUInt32LE(data.length, WORD + 2 * column + WORD * i);
    bytes.set(data, at);
    at += data.length;
    bytes[at++] = NEWLINE;
  });
  return bytes;
}

export class Block {
  readonly bytes: Buffer;
  readonly count: number;
  readonly text: Buffer;
  #starts: Uint32Array | undefined;
  #second = { number: -1, text: '' };

  constructor(bytes: Uint8Array) {
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.count = this.bytes.readUInt32LE(0);
    this.text = this.bytes.subarray(WORD + COLUMNS * WORD * this.count);
  }

  /** Returns where a line begins in `text`. For the index `count`, it returns the end of the text. */
  start(line: number): number {
    if (!this.#starts) {
      this.#starts = new Uint32Array(this.count + 1);
      for (let i = 0, at = 0; i < this.count; i++) this.#starts[i + 1] = at += this.#cell(2, i) + 1;
    }
    return this.#starts[line] ?? this.text.length;
  }
  data(line: number): Buffer {
    return this.text.subarray(this.start(line), this.start(line + 1) - 1);
  }
  stream(line: number): Line['stream'] {
    return this.#cell(1, line) >= STDERR ? 'stderr' : 'stdout';
  }
  millis(line: number): Millis {
    return this.#cell(0, line) * SECOND + Math.floor((this.#cell(1, line) % STDERR) / 1e6);
  }
  stamp(line: number): Stamp {
    const number = this.#cell(0, line);
    if (number !== this.#second.number) this.#second = { number, text: rfc3339(number * SECOND).slice(0, SECONDS_END) };
    return `${this.#second.text}.${String(this.#cell(1, line) % STDERR).padStart(9, '0')}Z`;
  }
  line(line: number): Line {
    return { timestamp: this.stamp(line), stream: this.stream(line), data: this.data(line) };
  }
  lines(): Line[] {
    return Array.from({ length: this.count }, (_, i) => this.line(i));
  }

  #cell(column: number, line: number): number {
    return this.bytes.readUInt32LE(WORD * (1 + column * this.count + line));
  }
}

/** The earliest and the latest timestamp of some lines, both inclusive. */
export interface Span {
  first: Stamp;
  last: Stamp;
}

/**
 * `lines` must not be empty. Timestamps may be out of order: the engine reads two streams, and clocks can be set back.
 */
export function spanOf(lines: readonly Line[]): Span {
  let [first, last] = ['~', ''];
  for (const { timestamp } of lines) {
    if (timestamp < first) first = timestamp;
    if (timestamp > last) last = timestamp;
  }
  return { first, last };
}

/** A reference to a block that a search can load. */
export interface Piece extends Span {
  origin: Origin;
  /** Only the first `count` lines belong to the piece: the block may have grown since the search began. */
  count: number;
  /** Resolves to undefined if the block has been evicted meanwhile. */
  load(): Promise<Block | undefined>;
}

/** The task that has written some lines. It is stored with each block. */
export interface Origin {
  task_id: string;
  service_id: string;
  service_name: string;
  stack: string;
  slot: number;
  /** Whether the lines are the proxy's request log for the service, and not the output of a task. */
  requests: boolean;
}

/**
 * Lines of one task, in the order of their arrival, as they are compressed together. The format: the number of lines;
 * a column each of their seconds, their nanoseconds and their lengths; then their text, with a newline after each. So a
 * search for a word reads the text at once, and looks at no line that lacks it.
 */
import type { EngineLogLine } from '../../engine/streams/logs.js';
import { parseTime, rfc3339, SECOND, type Millis } from '../../lib/clock.js';
import type { Stamp } from '../../lib/log-stamp.js';

/** Its timestamp is a Stamp. */
export type Line = EngineLogLine;

const WORD = 4;
const COLUMNS = 3;
/** Nanoseconds leave this bit free. */
const STDERR = 2 ** 31;
const NEWLINE = 0x0a;
/** Characters of a stamp up to its seconds. */
const SECONDS_END = 19;

/** Roughly what a line takes in memory, so that empty lines count too. */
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

  /** Where a line begins in `text`. `count` gives the end. */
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

/** The earliest and the latest stamp of some lines. Both count. */
export interface Span {
  first: Stamp;
  last: Stamp;
}

/** There must be a line. Stamps are not sorted: the engine reads two streams, and clocks are set back. */
export function spanOf(lines: readonly Line[]): Span {
  let [first, last] = ['~', ''];
  for (const { timestamp } of lines) {
    if (timestamp < first) first = timestamp;
    if (timestamp > last) last = timestamp;
  }
  return { first, last };
}

/** Lines that a search can load. */
export interface Piece extends Span {
  origin: Origin;
  /** Only so many lines of the block count: it may have grown since the search began. */
  count: number;
  /** Undefined: the lines were evicted meanwhile. */
  load(): Promise<Block | undefined>;
}

export interface Origin {
  task_id: string;
  service_id: string;
  service_name: string;
  stack: string;
  slot: number;
  /** The lines are requests to the service's routes. */
  requests: boolean;
}

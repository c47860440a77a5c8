/**
 * Parses the log lines in an engine's stream. Without a terminal, the stream consists of frames (frames.ts). With a
 * terminal, it is the plain output. Every line starts with a timestamp, because we request them.
 */
import { parseTime } from '../../lib/clock.js';
import { EngineFailure, type EngineClient } from '../client.js';
import { limits } from '../../lib/limits.js';
import { ENGINE_ERROR_STREAM, FrameReader, STDOUT, type FramePart } from './frames.js';

export interface EngineLogQuery {
  follow: boolean;
  /** Number of last lines, or -1 for all. */
  tail: number;
  /** RFC 3339, or "" for the start. */
  since: string;
  stdout: boolean;
  stderr: boolean;
}

export interface EngineLogLine {
  stream: 'stdout' | 'stderr';
  /** RFC 3339 with nanoseconds. */
  timestamp: string;
  /** Without the newline. */
  data: Buffer;
}

/**
 * Yields batches of a container's log lines. The first batch is empty, and signals that the engine has responded. Ends
 * when the container exits, after the last existing line without `follow`, or when `signal` is aborted. Throws
 * EngineFailure, and connection errors.
 */
export async function* readLogs(
  client: EngineClient,
  { id, tty }: { id: string; tty: boolean },
  { follow, stdout, stderr, tail, since }: EngineLogQuery,
  signal: AbortSignal,
): AsyncGenerator<EngineLogLine[]> {
  const range = { since: formatLogSince(since), tail: tail < 0 ? 'all' : tail };
  const query = { follow, stdout, stderr, timestamps: true, ...range };
  const stream = await client.stream('GET', `/containers/${id}/logs`, { query, signal });
  const parser = new LogParser({ tty });
  yield [];
  for await (const chunk of stream) {
    const lines = parser.push(chunk as Buffer);
    if (lines.length > 0) yield lines;
    if (parser.failure !== undefined) throw new EngineFailure(INTERNAL_ERROR, parser.failure);
  }
  const last = parser.end();
  if (last.length > 0) yield last;
}

/** The status code that an engine sends for an unreadable log, if its response has not begun yet. */
const INTERNAL_ERROR = 500;
/** Maximum length of the timestamp and the space before each line. */
const TIMESTAMP_BYTES_MAX = 64;
/** Bytes kept of a frame or line: enough to detect that it is too long after its timestamp and CR are stripped. */
const KEPT_BYTES_MAX = limits.log_line_bytes_max + TIMESTAMP_BYTES_MAX + 2;
const TRUNCATION_NOTICE = Buffer.from(` … [cut after ${limits.log_line_bytes_max} bytes]`);
/** The size of the parts into which engines split a long line. */
const PART_BYTES = 16 * 1024;
export const LINE_PARTS_MAX = limits.log_line_bytes_max / PART_BYTES;
const EMPTY_BUFFER = Buffer.alloc(0);
const NEWLINE = 0x0a;
/** A terminal ends lines with CR LF. */
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
type StreamName = EngineLogLine['stream'];

/** Runs in linear time and bounded memory, however long the frames and lines are. */
export class LogParser {
  /** The engine's reason why it cannot continue, for example a damaged log file. It is not output of the container. */
  failure: string | undefined;
  readonly #tty: boolean;
  readonly #frames = new FrameReader();
  /** The bytes received so far of the current frame or terminal line, without the final newline. */
  readonly #pending = new BoundedBuffer(KEPT_BYTES_MAX);
  /**
   * Lines that are not complete yet. Engines split long lines: after a frame without a final newline, the line
   * continues in the stream's next frame.
   */
  readonly #openLines = new Map<StreamName, { timestamp: string; data: BoundedBuffer }>();

  constructor(options: { tty: boolean }) {
    this.#tty = options.tty;
  }

  /** Returns the lines that `chunk` completes. */
  push(chunk: Buffer): EngineLogLine[] {
    const lines: EngineLogLine[] = [];
    if (this.#tty) {
      for (let offset = 0; offset < chunk.length;) offset = this.#readLine(chunk, offset, lines);
      return lines;
    }
    for (const part of this.#frames.read(chunk)) {
      if (this.failure !== undefined) break;
      const line = this.#addFramePart(part);
      if (line) lines.push(line);
    }
    return lines;
  }
  /** Returns the last lines, which have no newline. */
  end(): EngineLogLine[] {
    if (this.#tty) return this.#pending.length > 0 ? [parseTerminalLine(this.#pending.take())] : [];
    return (['stdout', 'stderr'] as const).flatMap((stream) => this.#closeLine(stream) ?? []);
  }

  /** Reads up to the end of a terminal's line. Returns where to continue. */
  #readLine(chunk: Buffer, offset: number, lines: EngineLogLine[]): number {
    const end = chunk.indexOf(NEWLINE, offset);
    this.#pending.append(chunk.subarray(offset, end < 0 ? chunk.length : end));
    if (end < 0) return chunk.length;
    lines.push(parseTerminalLine(this.#pending.take()));
    return end + 1;
  }
  /** Adds a part to its frame. Returns the line that this completes, if any. */
  #addFramePart({ stream, data, endsFrame }: FramePart): EngineLogLine | undefined {
    const endsLine = endsFrame && data.at(-1) === NEWLINE;
    this.#pending.append(endsLine ? data.subarray(0, -1) : data);
    if (!endsFrame) return undefined;
    const text = this.#pending.take();
    if (stream !== ENGINE_ERROR_STREAM)
      return this.#appendToLine(parseLine(stream === STDOUT ? 'stdout' : 'stderr', text), endsLine);
    this.failure = text.toString().trim();
    return undefined;
  }
  /** Appends a frame's data to the open line of its stream. Returns the line if this completes it. */
  #appendToLine(fragment: EngineLogLine, endsLine: boolean): EngineLogLine | undefined {
    const { stream, timestamp, data } = fragment;
    if (endsLine && !this.#openLines.has(stream)) return finalizeLine(fragment);
    const openLine = this.#openLines.get(stream) ?? { timestamp, data: new BoundedBuffer(KEPT_BYTES_MAX) };
    openLine.data.append(data);
    this.#openLines.set(stream, openLine);
    return endsLine ? this.#closeLine(stream) : undefined;
  }
  #closeLine(stream: StreamName): EngineLogLine | undefined {
    const openLine = this.#openLines.get(stream);
    this.#openLines.delete(stream);
    return openLine && finalizeLine({ stream, timestamp: openLine.timestamp, data: openLine.data.take() });
  }
}

/** Collects the first bytes of a stream, and drops the rest. Bytes that arrive in one part are not copied. */
class BoundedBuffer {
  readonly #maxBytes: number;
  #buffer: Buffer = EMPTY_BUFFER;
  #length = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }
  get length(): number {
    return this.#length;
  }
  append(bytes: Buffer): void {
    const length = Math.min(this.#length + bytes.length, this.#maxBytes);
    if (this.#length === 0) this.#buffer = bytes;
    else if (length > this.#length) {
      // Doubling keeps the copies linear, however small the parts are.
      if (length > this.#buffer.length)
        this.#buffer = Buffer.concat([this.#buffer], Math.min(2 * length, this.#maxBytes));
      bytes.copy(this.#buffer, this.#length);
    }
    this.#length = length;
  }
  /** Returns the bytes, and empties the buffer. */
  take(): Buffer {
    const bytes = this.#length === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.#length);
    this.#buffer = EMPTY_BUFFER;
    this.#length = 0;
    return bytes;
  }
}

function parseLine(stream: StreamName, text: Buffer): EngineLogLine {
  const space = text.indexOf(SPACE);
  if (space < 0 || space >= TIMESTAMP_BYTES_MAX) return { stream, timestamp: '', data: text };
  return { stream, timestamp: text.toString('utf8', 0, space), data: text.subarray(space + 1) };
}

/** Engines split a long line, and repeat its timestamp before each part. A terminal's output has no frames around them. */
function parseTerminalLine(text: Buffer): EngineLogLine {
  const line = parseLine('stdout', text);
  if (line.data.length <= PART_BYTES || line.timestamp === '') return finalizeLine(line);
  const data = Buffer.from(line.data.toString('latin1').replaceAll(`${line.timestamp} `, ''), 'latin1');
  return text.length < KEPT_BYTES_MAX ? finalizeLine({ ...line, data }) : { ...line, data: cutLine(data) };
}

const cutLine = (data: Buffer): Buffer =>
  Buffer.concat([data.subarray(0, limits.log_line_bytes_max), TRUNCATION_NOTICE]);

/**
 * Returns the line with `redact` applied to its text. A line that was cut also loses what could be the beginning of a
 * value.
 */
export function redactLine(line: EngineLogLine, redact: (text: string) => string): EngineLogLine {
  const text = line.data.toString();
  const redacted = redact(text);
  if (line.data.subarray(-TRUNCATION_NOTICE.length).equals(TRUNCATION_NOTICE))
    return { ...line, data: cutLine(Buffer.from(redacted.slice(0, -2 * limits.variable_bytes_max))) };
  return redacted === text ? line : { ...line, data: Buffer.from(redacted) };
}

/** Strips a trailing carriage return, and truncates a line that is too long. */
function finalizeLine(line: EngineLogLine): EngineLogLine {
  const data = line.data.at(-1) === CARRIAGE_RETURN ? line.data.subarray(0, -1) : line.data;
  return { ...line, data: data.length <= limits.log_line_bytes_max ? data : cutLine(data) };
}

/** Converts an RFC 3339 time to "seconds.nanoseconds", the format of the API's `since`. "" becomes "0". */
export function formatLogSince(time: string): string {
  if (time === '') return '0';
  const seconds = Math.floor(parseTime(time) / 1000);
  const fraction = /\.(\d+)/.exec(time)?.[1] ?? '';
  return `${seconds}.${fraction.padEnd(9, '0').slice(0, 9)}`;
}

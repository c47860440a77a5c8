/**
 * Parses the log lines in an engine's stream. Without a terminal, the stream consists of frames (frames.ts). With a
 * terminal, it is the plain output. Every line starts with a timestamp, because we request them.
 */
import { parseTime } from '../../lib/clock.js';
import { EngineFailure, type EngineClient } from '../client.js';
import { limits } from '../../lib/limits.js';
import { ENGINE_STREAM, FrameReader, STDOUT, type FramePart } from './frames.js';

export interface LogQuery {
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
  { follow, stdout, stderr, tail, since }: LogQuery,
  signal: AbortSignal,
): AsyncGenerator<EngineLogLine[]> {
  const some = { since: logSince(since), tail: tail < 0 ? 'all' : tail };
  const query = { follow, stdout, stderr, timestamps: true, ...some };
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
const TIME_BYTES_MAX = 64;
/** Bytes kept of a frame or line: enough to detect that it is too long after its timestamp and CR are stripped. */
const KEPT_BYTES_MAX = limits.log_line_bytes_max + TIME_BYTES_MAX + 2;
const CUT = Buffer.from(` … [cut after ${limits.log_line_bytes_max} bytes]`);
const NOTHING = Buffer.alloc(0);
const NEWLINE = 0x0a;
/** A terminal ends lines with CR LF. */
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
type Stream = EngineLogLine['stream'];

/** Runs in linear time and bounded memory, however long the frames and lines are. */
export class LogParser {
  /** The engine's reason why it cannot continue, for example a damaged log file. It is not output of the container. */
  failure: string | undefined;
  readonly #tty: boolean;
  readonly #frames = new FrameReader();
  /** The bytes received so far of the current frame or terminal line, without the final newline. */
  readonly #piece = new Prefix(KEPT_BYTES_MAX);
  /**
   * Lines that are not complete yet. Engines split long lines: after a frame without a final newline, the line
   * continues in the stream's next frame.
   */
  readonly #open = new Map<Stream, { timestamp: string; data: Prefix }>();

  constructor(options: { tty: boolean }) {
    this.#tty = options.tty;
  }

  /** Returns the lines that `chunk` completes. */
  push(chunk: Buffer): EngineLogLine[] {
    const lines: EngineLogLine[] = [];
    if (this.#tty) {
      for (let at = 0; at < chunk.length;) at = this.#readLine(chunk, at, lines);
      return lines;
    }
    for (const part of this.#frames.read(chunk)) {
      if (this.failure !== undefined) break;
      const line = this.#add(part);
      if (line) lines.push(line);
    }
    return lines;
  }
  /** Returns the last lines, which have no newline. */
  end(): EngineLogLine[] {
    if (this.#tty) return this.#piece.length > 0 ? [completed(lineOf('stdout', this.#piece.take()))] : [];
    return (['stdout', 'stderr'] as const).flatMap((stream) => this.#close(stream) ?? []);
  }

  /** Reads up to the end of a terminal's line. Returns where to continue. */
  #readLine(chunk: Buffer, at: number, lines: EngineLogLine[]): number {
    const end = chunk.indexOf(NEWLINE, at);
    this.#piece.append(chunk.subarray(at, end < 0 ? chunk.length : end));
    if (end < 0) return chunk.length;
    lines.push(completed(lineOf('stdout', this.#piece.take())));
    return end + 1;
  }
  /** Adds a part to its frame. Returns the line that this completes, if any. */
  #add({ stream, data, endsFrame }: FramePart): EngineLogLine | undefined {
    const endsLine = endsFrame && data.at(-1) === NEWLINE;
    this.#piece.append(endsLine ? data.subarray(0, -1) : data);
    if (!endsFrame) return undefined;
    const text = this.#piece.take();
    if (stream !== ENGINE_STREAM) return this.#join(lineOf(stream === STDOUT ? 'stdout' : 'stderr', text), endsLine);
    this.failure = text.toString().trim();
    return undefined;
  }
  /** Appends a frame's data to the open line of its stream. Returns the line if this completes it. */
  #join(piece: EngineLogLine, endsLine: boolean): EngineLogLine | undefined {
    const { stream, timestamp, data } = piece;
    if (endsLine && !this.#open.has(stream)) return completed(piece);
    const open = this.#open.get(stream) ?? { timestamp, data: new Prefix(KEPT_BYTES_MAX) };
    open.data.append(data);
    this.#open.set(stream, open);
    return endsLine ? this.#close(stream) : undefined;
  }
  #close(stream: Stream): EngineLogLine | undefined {
    const open = this.#open.get(stream);
    this.#open.delete(stream);
    return open && completed({ stream, timestamp: open.timestamp, data: open.data.take() });
  }
}

/** Collects the first bytes of a stream, and drops the rest. Bytes that arrive in one part are not copied. */
class Prefix {
  readonly #most: number;
  #buffer: Buffer = NOTHING;
  #length = 0;

  constructor(most: number) {
    this.#most = most;
  }
  get length(): number {
    return this.#length;
  }
  append(bytes: Buffer): void {
    const length = Math.min(this.#length + bytes.length, this.#most);
    if (this.#length === 0) this.#buffer = bytes;
    else if (length > this.#length) {
      // Doubling keeps the copies linear, however small the parts are.
      if (length > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], Math.min(2 * length, this.#most));
      bytes.copy(this.#buffer, this.#length);
    }
    this.#length = length;
  }
  /** Returns the bytes, and empties the buffer. */
  take(): Buffer {
    const bytes = this.#length === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.#length);
    this.#buffer = NOTHING;
    this.#length = 0;
    return bytes;
  }
}

function lineOf(stream: Stream, text: Buffer): EngineLogLine {
  const space = text.indexOf(SPACE);
  if (space < 0 || space >= TIME_BYTES_MAX) return { stream, timestamp: '', data: text };
  return { stream, timestamp: text.toString('utf8', 0, space), data: text.subarray(space + 1) };
}

/** Strips a trailing carriage return, and truncates a line that is too long. */
function completed(line: EngineLogLine): EngineLogLine {
  const limit = limits.log_line_bytes_max;
  const data = line.data.at(-1) === CARRIAGE_RETURN ? line.data.subarray(0, -1) : line.data;
  return { ...line, data: data.length <= limit ? data : Buffer.concat([data.subarray(0, limit), CUT]) };
}

/** Converts an RFC 3339 time to "seconds.nanoseconds", the format of the API's `since`. "" becomes "0". */
export function logSince(time: string): string {
  if (time === '') return '0';
  const seconds = Math.floor(parseTime(time) / 1000);
  const fraction = /\.(\d+)/.exec(time)?.[1] ?? '';
  return `${seconds}.${fraction.padEnd(9, '0').slice(0, 9)}`;
}

/** The frames of an engine's logs and of a program's output. The oracles are simple parsers of the whole stream. */
import assert from 'node:assert/strict';
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createDemultiplexer } from '../../../engine/streams/frames.js';
import { LogParser, type EngineLogLine } from '../../../engine/streams/logs.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { splitRandomly, pick, some, type Target } from '../inputs.js';

const TIME = '2024-01-01T00:00:00.000000000Z ';
const TEXTS = ['', 'a', 'two words', 'ä', '\r', '\n'];
/** Room for the time, and for the note that a line was cut. */
const SLACK = 100;
const LINES_MAX = 50_000;

function frame(stream: number, text: string): Buffer {
  const head = Buffer.of(stream, 0, 0, 0, 0, 0, 0, 0);
  head.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([head, Buffer.from(text)]);
}

function anyText(random: Random): string {
  const isLong = random.int(500) === 0;
  const start = isLong ? 'x'.repeat(limits.log_line_bytes_max - 2 + random.int(SLACK)) : '';
  return TIME + start + some(random, 3, () => pick(random, TEXTS)).join('') + pick(random, ['\n', '\n', '\r\n', '']);
}

/** The check keeps each line twice. A million empty ones would exceed the caps with any parser. */
function firstLines(bytes: Buffer): Buffer {
  let end = 0;
  for (let count = 0; count < LINES_MAX; count++) {
    end = bytes.indexOf('\n', end) + 1;
    if (end === 0) return bytes;
  }
  return bytes.subarray(0, end);
}

/** Reads like `readLogs`, which stops at a failure. */
function parsed(chunks: readonly Buffer[], tty: boolean): { lines: EngineLogLine[]; failure?: string } {
  const parser = new LogParser({ tty });
  const lines: EngineLogLine[][] = [];
  for (const chunk of chunks) {
    lines.push(parser.push(chunk));
    if (parser.failure !== undefined) return { lines: lines.flat(), failure: parser.failure };
  }
  return { lines: [...lines.flat(), ...parser.end()] };
}

function checkLines(input: Buffer, chunks: readonly Buffer[], tty: boolean): void {
  const [whole, split] = [parsed([input], tty), parsed(chunks, tty)];
  assert.deepEqual([split.lines.length, split.failure], [whole.lines.length, whole.failure]);
  for (const [i, { stream, timestamp, data }] of whole.lines.entries()) {
    const other = split.lines[i];
    assert.ok(
      other?.stream === stream && other.timestamp === timestamp && other.data.equals(data),
      `line ${i} differs`,
    );
    assert.ok(timestamp.length <= SLACK && data.length <= limits.log_line_bytes_max + SLACK, `line ${i} is too long`);
  }
  if (tty) assert.equal(whole.lines.length, input.toString('latin1').match(/[^\n]*\n|[^\n]+/g)?.length ?? 0);
}

async function checkOutput(input: Buffer, chunks: readonly Buffer[]): Promise<void> {
  const expected: [Buffer[], Buffer[]] = [[], []];
  for (let at = 0; at + 8 <= input.length; at += 8 + input.readUInt32BE(at + 4))
    expected[input[at] === 2 ? 1 : 0].push(input.subarray(at + 8, at + 8 + input.readUInt32BE(at + 4)));
  const got: [Buffer[], Buffer[]] = [[], []];
  const into = (parts: Buffer[]): Writable =>
    new Writable({
      write(chunk: Buffer, _, done) {
        parts.push(chunk);
        done();
      },
    });
  await pipeline(Readable.from(chunks), createDemultiplexer(into(got[0]), into(got[1])));
  for (const i of [0, 1] as const) assert.ok(Buffer.concat(got[i]).equals(Buffer.concat(expected[i])));
}

export const logs: Target = {
  words: ['x', 'x\r', ' ', TIME, `${TIME}a\n`, frame(1, 'x'), frame(2, ''), frame(3, 'broken'), Buffer.of(0, 255)],
  longBytes: limits.log_line_bytes_max + 100_000,
  sample(random) {
    const texts = some(random, 6, () => anyText(random));
    if (random.int(3) === 0) return Buffer.from(texts.join(''));
    return Buffer.concat(texts.map((text) => frame(pick(random, [1, 1, 1, 1, 2, 2, 2, 0, 3]), text)));
  },
  async check(bytes, random) {
    const input = firstLines(bytes);
    const chunks = splitRandomly(input, random);
    const use = pick(random, ['terminal', 'frames', 'frames', 'output']);
    if (use === 'output') await checkOutput(input, chunks);
    else checkLines(input, chunks, use === 'terminal');
  },
};

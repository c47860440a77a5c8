import assert from 'node:assert/strict';
import test from 'node:test';
import { LogParser, formatLogSince, redactLine, type EngineLogLine } from './logs.js';
import { must } from '../../lib/assert.js';
import { limits } from '../../lib/limits.js';

const TIME = '2026-01-02T03:04:05.123456789Z';
function frame(stream: 1 | 2 | 3, text: string): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([header, Buffer.from(text)]);
}
const told = (lines: EngineLogLine[]) =>
  lines.map((line) => `${line.stream} ${line.timestamp} ${line.data.toString()}`);

test('logs: frames become lines, regardless of how the data is divided into chunks', () => {
  const bytes = Buffer.concat([frame(1, `${TIME} out\n`), frame(2, `${TIME} err\n`), frame(1, `${TIME} \n`)]);
  const expected = [`stdout ${TIME} out`, `stderr ${TIME} err`, `stdout ${TIME} `];
  for (let cut = 0; cut <= bytes.length; cut++) {
    const parser = new LogParser({ tty: false });
    const lines = [...parser.push(bytes.subarray(0, cut)), ...parser.push(bytes.subarray(cut)), ...parser.end()];
    assert.deepEqual(told(lines), expected);
  }
});

test('logs: a long line that the engine split is joined again, even with output of the other stream between its parts', () => {
  const parser = new LogParser({ tty: false });
  const lines = [
    ...parser.push(frame(1, `${TIME} one `)),
    ...parser.push(frame(2, `${TIME} err\n`)),
    ...parser.push(frame(1, `${TIME} two\n`)),
  ];
  assert.deepEqual(told(lines), [`stderr ${TIME} err`, `stdout ${TIME} one two`]);
});

test('logs: only the carriage return at the end of a line is removed, not one at the end of a part', () => {
  const parser = new LogParser({ tty: false });
  const lines = ['50 %\r', '100 %\r', '\n'].flatMap((part) => parser.push(frame(1, `${TIME} ${part}`)));
  assert.deepEqual(told(lines), [`stdout ${TIME} 50 %\r100 %`]);
});

test('logs: a last line without a newline is not lost', () => {
  const parser = new LogParser({ tty: false });
  assert.deepEqual(parser.push(frame(1, `${TIME} rest`)), []);
  assert.deepEqual(told(parser.end()), [`stdout ${TIME} rest`]);
});

test('logs: an error of the engine about an unreadable log is not a line of the container', () => {
  const parser = new LogParser({ tty: false });
  const said = 'Error grabbing logs: unexpected EOF';
  const lines = parser.push(Buffer.concat([frame(1, `${TIME} out\n`), frame(3, `${said}\n`)]));
  assert.deepEqual(told([...lines, ...parser.end()]), [`stdout ${TIME} out`]);
  assert.equal(parser.failure, said);
});

test('logs: the output of a terminal has no frames, and its lines end with CR LF', () => {
  const parser = new LogParser({ tty: true });
  const lines = [...parser.push(Buffer.from(`${TIME} a\r\n${TIME} b`)), ...parser.end()];
  assert.deepEqual(told(lines), [`stdout ${TIME} a`, `stdout ${TIME} b`]);
});

test('logs: a line is cut at its limit', () => {
  const parser = new LogParser({ tty: false });
  const part = 'x'.repeat(limits.log_line_bytes_max - 10);
  parser.push(frame(1, `${TIME} ${part}`));
  const [line] = parser.push(frame(1, `${TIME} ${part}\n`));
  assert.match(String(line?.data.subarray(limits.log_line_bytes_max)), /^ … \[cut after \d+ bytes\]$/);
});

test('logs: an endless line of a terminal is not kept beyond its limit', () => {
  const parser = new LogParser({ tty: true });
  const chunk = Buffer.alloc(64 * 1024, 'x');
  parser.push(Buffer.from(`${TIME} `));
  const before = process.memoryUsage().arrayBuffers;
  for (let i = 0; i < 1_000; i++) assert.deepEqual(parser.push(chunk), []);
  const [line, next] = parser.push(Buffer.from(`\n${TIME} next\n`));
  assert.match(String(line?.data.subarray(limits.log_line_bytes_max)), /^ … \[cut/);
  assert.deepEqual([line?.timestamp, String(next?.data)], [TIME, 'next']);
  assert.ok(process.memoryUsage().arrayBuffers - before < 64 * 1024 * 1024);
});

test('logs: a frame is not kept beyond the limit of a line, whatever length it claims', () => {
  const parser = new LogParser({ tty: false });
  const chunk = Buffer.alloc(64 * 1024, 'x');
  parser.push(Buffer.from([1, 0, 0, 0, 0xff, 0xff, 0xff, 0xff]));
  const before = process.memoryUsage().arrayBuffers;
  for (let i = 0; i < 1_000; i++) parser.push(chunk);
  assert.ok(process.memoryUsage().arrayBuffers - before < 16 * 1024 * 1024);
});

test('logs: a line without a time is cut too, wherever its first space is', () => {
  const [line] = new LogParser({ tty: true }).push(Buffer.from(`${'x'.repeat(2 * limits.log_line_bytes_max)} y\n`));
  assert.ok(line?.timestamp === '');
  assert.match(String(line.data.subarray(limits.log_line_bytes_max)), /^ … \[cut/);
});

test('logs: since keeps its nanoseconds', () => {
  assert.equal(formatLogSince('1970-01-01T00:01:00.000000001Z'), '60.000000001');
  assert.equal(formatLogSince('1970-01-01T00:01:00Z'), '60.000000000');
  assert.equal(formatLogSince(''), '0');
});

test("logs: the parts of a terminal's long line are joined without their timestamps", () => {
  const [stamp, first] = ['2027-01-01T00:00:00.000000001Z', 'x'.repeat(16 * 1024)];
  const [line] = new LogParser({ tty: true }).push(Buffer.from(`${stamp} ${first}${stamp} rest\r\n`));
  assert.equal(line?.data.toString(), `${first}rest`);
});

test('logs: redaction leaves no beginning of a value where a line was cut, and keeps the bytes of other lines', () => {
  const redact = (text: string): string => text.replaceAll('hunter22', '*');
  const text = `2027-01-01T00:00:00Z ${'x'.repeat(limits.log_line_bytes_max - 6)}hunter22\n`;
  const line = must(new LogParser({ tty: false }).push(frame(1, text))[0], 'a line');
  assert.match(line.data.subarray(-50).toString(), /hunter … \[cut/);
  assert.match(redactLine(line, redact).data.subarray(-50).toString(), /x … \[cut/);
  const binary = { ...line, data: Buffer.from([0xff, 0xfe]) };
  assert.deepEqual(redactLine(binary, redact), binary);
});

/** What the tab makes of the text of lines. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { toPlainText, parseAnsiSpans } from './ansi.js';
import { parseJsonFields, summarizeFields } from './fields.js';
import { detectLevel, detectRequestLevel } from './levels.js';
import { toBufferedLine, type BufferedLine } from './lines.js';
import { formatLogFile, buildLogRows, type LogRows, type LogRowOptions } from './rows.js';
import { createHighlighter } from './highlighter.js';

test('logs: colours become classes, and other control characters become visible', () => {
  const raw = '\x1b[1;31ma\x1b[22mb\x1b[38;5;46mc\x1b[38;2;0;0;255;48;5;1md\x1b[m\x1b[Ke';
  assert.deepEqual(
    parseAnsiSpans(raw).map(({ text, style }) => `${text} ${style}`),
    ['a logs-bold logs-red', 'b logs-red', 'c logs-green', 'd logs-blue', 'e '],
  );
  assert.equal(toPlainText('\x1b[2J\x1b]8;;x\x07\ta\r\u202eb'), '\\u001b[2J\\u001b]8;;x\\u0007\ta\\u000d\\u202eb');
});

test('logs: levels are found in common forms, and not in the words of a message', () => {
  const lines = {
    error: [
      '{"level":50,"msg":"x"}',
      '{"severity":"CRITICAL"}',
      '2026/01/02 10:00:00 [error] 7#7: open() failed',
      'E0102 10:00:00.1 1 main.go:1] x',
      '2026-01-02 10:00:00 UTC [1] FATAL:  role does not exist',
      'panic: nil map',
      'TypeError: x is not a function',
    ],
    warn: ['ts=1 level=warning msg="an ERROR here"', '[Fri Jan 02] [core:warn] x'],
    info: ['10:00:00 INFO retrying after ERROR', 'info: Microsoft.Hosting[0]'],
    none: ['GET /ERROR 200', 'no error was found', '{"level":{"a":1}}', '{broken', 'level=constructor'],
  };
  for (const [level, texts] of Object.entries(lines))
    for (const text of texts) assert.equal(detectLevel(text) ?? 'none', level, text);
});

test('logs: the fields of JSON keep their order and their digits', () => {
  const fields = parseJsonFields(
    '{"ts":1, "id": 12345678901234567891,"__proto__":{"a":[1,"},"]},"msg":"a\\n\\"b\\"","level":"info"}',
  );
  assert.deepEqual(summarizeFields(fields ?? [], true), {
    message: 'a\n"b"',
    others: [
      ['id', '12345678901234567891'],
      ['__proto__', '{"a":[1,"},"]}'],
    ],
  });
  for (const text of ['{}', '{"a":}', '[1]', 'a {"b":1}']) assert.equal(parseJsonFields(text), undefined);
});

function line(task: string, second: number, text: string): BufferedLine {
  const at = `2026-01-01T00:00:0${second}.000000000Z`;
  return toBufferedLine({ is: 'stdout', at, task, text }, { id: task, name: task, node: 'h1', series: 1 });
}
const textsOf = ({ firstLines: heads, continuations: rests }: LogRows): string[] =>
  heads.map((head) => [head, ...(rests.get(head) ?? [])].map(({ text }) => text).join('|'));

test('logs: a stack trace is one row, also between lines of another task, and filters take it whole', () => {
  const lines = [
    line('a', 1, 'Error: no'),
    line('b', 1, 'WARN slow'),
    line('a', 1, '  at pay'),
    line('a', 5, '  later'),
    line('b', 6, 'goroutine 1 [running]:'),
    line('b', 6, 'main.main()'),
  ];
  const rows = (sieve: LogRowOptions): LogRows => buildLogRows(lines, sieve);
  assert.deepEqual(textsOf(rows({})), [
    'Error: no|  at pay',
    'WARN slow',
    '  later',
    'goroutine 1 [running]:|main.main()',
  ]);
  assert.deepEqual(textsOf(rows({ minLevel: 'warn' })), ['Error: no|  at pay', 'WARN slow']);
  assert.equal(rows({ areMatches: true }).firstLines.length, lines.length);
  assert.equal(
    formatLogFile(rows({ minLevel: 'error' })),
    '2026-01-01T00:00:01.000000000Z a@h1 | Error: no\n2026-01-01T00:00:01.000000000Z a@h1 |   at pay\n',
  );
});

test('logs: marks follow the pattern as the nodes read it, also where the browser would need years', async () => {
  const marks = async (pattern: string, text: string, ignoresCase = true): Promise<string[]> =>
    (await createHighlighter({ pattern, ignoresCase })).findRanges(text).map((range) => text.slice(...range));
  assert.deepEqual(await marks('a\\.b', 'A.b axb a.b'), ['A.b', 'a.b']);
  assert.deepEqual(await marks('a\\.b', 'A.b axb a.b', false), ['a.b']);
  assert.deepEqual(await marks('[[:digit:]]+|x*', '😀 12 y'), ['12']);
  assert.deepEqual(await marks('(a+)+$|!', `${'a'.repeat(500)}!`), ['!']);
});

test('logs: the level of a request is that of its status, whatever the visitor has written', () => {
  const levels = [200, 404, 503].map((status) => detectRequestLevel(`::1 GET a.test/[error] ${status} 1B 1ms`));
  assert.deepEqual(levels, [undefined, 'warn', 'error']);
});

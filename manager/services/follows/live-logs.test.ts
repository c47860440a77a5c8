import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { LiveLogs } from './live-logs.js';

function openLog() {
  const logs = new LiveLogs();
  const read = (from = 0, tail = 0) => logs.read({ stack: 'shop', attempt_id: 'a', from, tail });
  return { logs, read, append: logs.begin('shop', 'a') };
}

test('a reader gets each whole line once, as a terminal would show it', () => {
  const { append, read } = openLog();
  append('step 1\r\nsent 1 MB\rsent');
  assert.deepEqual(read(), { lines: ['step 1'], next: 1 });
  append(' 2 MB\r');
  append('\n\u001B[31mred\u001B[0m\u202E\tend\n');
  assert.deepEqual(read(1), { lines: ['sent 2 MB', 'red\tend'], next: 3 });
  assert.deepEqual(read(3), { lines: [], next: 3 });
  assert.deepEqual(read(0, 1).lines, ['red\tend']);
});

test('a log is bounded, and never has a part of a line', () => {
  const { append, read } = openLog();
  for (let chunk = 0; chunk < 100; chunk++) append('x'.repeat(1_000));
  append('\n');
  assert.deepEqual(read().lines, ['(a very long line is left out)']);
  append(Array.from({ length: 50_000 }, (_, index) => `line ${index}\n`).join(''));
  const { lines, next } = read();
  assert.deepEqual([lines.at(-1), next], ['line 49999', 50_001]);
  assert.ok(lines.join('\n').length <= limits.follow_live_log_length_max);
  assert.deepEqual(read(50_000).lines, ['line 49999']);
});

test("a later attempt's lines are not taken for an earlier one's", () => {
  const { logs, read } = openLog();
  logs.begin('shop', 'b')('later\n');
  assert.deepEqual(read(7), { lines: [], next: 7 });
});

import assert from 'node:assert/strict';
import { closeSync, openSync, statSync } from 'node:fs';
import test from 'node:test';
import { createLog } from '../lib/log.js';
import { addPriorityPrefix, isJournalStream } from './journal.js';

/* e2e/scenarios/vm/installation.e2e.ts has a real journal. */

test('journal: each line begins with the priority of its level', () => {
  const lines: string[] = [];
  const log = createLog('trace', addPriorityPrefix({ write: (line) => lines.push(line) })).child({ component: 'a' });
  for (const level of ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const) log[level]('text');
  assert.deepEqual(
    lines.map((line) => line.slice(0, 4)),
    ['<7>{', '<7>{', '<6>{', '<4>{', '<3>{', '<2>{'],
  );
});

test('journal: output that was redirected is not the journal, although the variable is set', (t) => {
  const fd = openSync(import.meta.filename, 'r');
  t.after(() => closeSync(fd));
  const { dev, ino } = statSync(import.meta.filename, { bigint: true });
  assert.equal(isJournalStream(fd, { JOURNAL_STREAM: `${dev}:${ino}` }), true);
  assert.equal(isJournalStream(fd, { JOURNAL_STREAM: `${dev}:${ino + 1n}` }), false);
  assert.equal(isJournalStream(fd, {}), false);
});

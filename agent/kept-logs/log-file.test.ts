import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogFileWatcher } from './log-file.js';

test('log file: a truncation is noticed also if its last line came before the stream fell silent', () => {
  let content = 'one ';
  const file = new LogFileWatcher({ getSize: () => content.length, readFingerprint: () => content }, 'log');
  file.handleStreamOpened();
  const checksAfter = (next: string): boolean[] => {
    content = next;
    return [1, 2, 3].map(() => {
      file.hasChanged();
      return file.mayHaveUnreadLines();
    });
  };
  assert.deepEqual(checksAfter('one two '), [true, false, false]);
  assert.deepEqual(checksAfter('three '), [true, true, false]);
});

import assert from 'node:assert/strict';
import { closeSync, openSync } from 'node:fs';
import test from 'node:test';
import { createLog, createFileDestination } from './log.js';

test('a log on a full disk does not stop the program', (t) => {
  const fd = openSync('/dev/full', 'w'); // every write to it fails with ENOSPC, see full(4)
  t.after(() => closeSync(fd));
  const log = createLog('info', createFileDestination(fd));
  for (let i = 0; i < 3; i++) assert.doesNotThrow(() => log.info('a line'));
});

import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { pipeIntoTar, runTar } from './tar.js';

test('tar: the error is the first cause, not its consequences', async () => {
  const full = runTar(['-c', '-f', '/dev/full', 'package.json']);
  await assert.rejects(full.done, {
    message: 'tar failed: /dev/full: Cannot write: No space left on device',
  });
  await assert.rejects(
    runTar(['-c', '-f', '/dev/null', './none', './none2']).done,
    /failed: \.\/none: Cannot stat: [^\n]*$/,
  );
});

test('tar: a stream may end later than its archive', async () => {
  const archive = await buffer(runTar(['-c', '-f', '-', 'package.json']).stdout);
  // More than a pipe holds, so that it is still being written when tar has read the archive.
  const padding = Buffer.alloc(8 * 1024 * 1024);
  const bytes = await pipeIntoTar(runTar(['-t', '-f', '-']), Readable.from([archive, padding]), new SystemClock());
  assert.equal(bytes, archive.length + padding.length);
});

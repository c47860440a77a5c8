import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from './limits.js';
import { getConnectionLimit, parseOpenFileLimit } from './open-files.js';

test('open files: the soft limit counts, and 1024 is assumed without one', () => {
  assert.equal(parseOpenFileLimit('Max processes  7  8  processes\nMax open files   4096   524288   files\n'), 4096);
  assert.equal(parseOpenFileLimit('Max open files   unlimited   unlimited   files\n'), Infinity);
  assert.equal(parseOpenFileLimit(''), 1024);
});

test('open files: clients without credentials leave half of them, and have limits however many there are', () => {
  for (const files of [256, 1024, 4096, 65_536, 1_048_576]) {
    const single = (['handshakes', 'strangers', 'apiHandshakes', 'metrics', 'pageStrangers', 'readOnlyIdle'] as const)
      .map((kind) => getConnectionLimit(kind, files))
      .reduce((sum, one) => sum + one);
    const taken =
      single + 2 * getConnectionLimit('readOnlyRequests', files) + 3 * getConnectionLimit('readerTaskLogs', files);
    assert.ok(taken <= files / 2, `${taken} of ${files}`);
  }
  assert.equal(getConnectionLimit('readOnlyRequests', Infinity), limits.read_only_requests_max);
  assert.equal(getConnectionLimit('nodes', 1_048_576), limits.connections_max);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { describeFailedCheck } from './step.js';

test('a failed health check is reported with its exit code and last line', () => {
  const failed = (exitCode: number, output: string) => describeFailedCheck({ exitCode, output });
  assert.equal(failed(127, '/bin/sh: curl: not found\n'), 'its health check ended with 127: /bin/sh: curl: not found');
  assert.equal(
    failed(7, '  0     0\r  0     0\ncurl: (7) refused\n\n'),
    'its health check ended with 7: curl: (7) refused',
  );
  assert.equal(failed(1, ''), 'its health check ended with 1');
  assert.equal(
    failed(-1, 'Health check exceeded timeout (1s)'),
    'its health check failed: Health check exceeded timeout (1s)',
  );
  assert.ok(failed(1, 'x'.repeat(4096)).length < 300);
});

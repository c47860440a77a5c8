import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { ACTIVITY_SCRIPT, parseActivity } from './activity.js';

test('the script reports the bytes that a real process has read, and the time for which it was runnable', async (t) => {
  const program = `fs.readSync(fs.openSync('/dev/zero'), Buffer.alloc(1e7));
    while (process.cpuUsage().user < 300_000); console.log(); process.stdin.resume()`;
  const startedAt = performance.now();
  const child = spawn(process.execPath, ['-e', program]);
  t.after(() => child.kill());
  await once(child.stdout, 'data');
  const output = execFileSync('sh', ['-c', `pidof() { echo ${child.pid}; }${ACTIVITY_SCRIPT}`], { encoding: 'utf8' });
  // A container's output arrives as one line.
  const { bytesRead, runnableTime } = parseActivity(output.replaceAll('\n', ' '));
  assert.ok(bytesRead >= 1e7, output);
  assert.ok(runnableTime >= 280 && runnableTime < 100 * (performance.now() - startedAt), output);
});

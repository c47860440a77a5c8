import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { UploadProgress, type UploadIo } from './upload.js';

const MIB = 2 ** 20;

/** Sends a quarter of 400 MiB in five seconds, compressed to 30 MiB. */
async function shown(more: Partial<UploadIo>, quiet = false): Promise<string[]> {
  const [clock, said] = [new SimClock(), [] as string[]];
  const io = { clock, err: (text: unknown) => void said.push(String(text)), ...more };
  const progress = new UploadProgress(io, { subject: '2 layers', size: 400 * MIB, quiet });
  progress.count(30 * MIB, 100 * MIB);
  await clock.advance(5000);
  assert.equal(progress.end(), '2 layers: 30.0 MiB in 5 s');
  await clock.advance(5000);
  return said;
}

test('an upload shows bytes and time left: in lines, on a terminal, or not at all', async () => {
  assert.deepEqual(await shown({}), ['Sending 2 layers: 30.0 MiB of about 120 MiB, 6.0 MiB/s, 15 s left\n']);
  const narrow = await shown({ terminalSize: () => ({ columns: 27, rows: 9 }) });
  assert.deepEqual(narrow.slice(-2), ['\r\x1b[KSending 2 layers: 30.0 MiB', '\r\x1b[K']);
  assert.deepEqual(await shown({}, true), []);
});

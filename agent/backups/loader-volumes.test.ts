import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { checkDataLoaded } from './loader-volumes.js';

function afterWriting(t: TestContext, written: string[], startedAt = 0): Promise<void> {
  const top = mkdtempSync(join(tmpdir(), 'loader-'));
  t.after(() => rmSync(top, { recursive: true }));
  for (const name of ['staging', 'staging/data', 'inside', 'beside']) mkdirSync(join(top, name));
  for (const name of written) writeFileSync(join(top, name, 'file'), 'rows');
  const anonymous = [
    { target: '/db/data', folder: join(top, 'inside'), isShadow: true },
    { target: '/other', folder: join(top, 'beside'), isShadow: false },
  ];
  const volumes = { service: 'db', name: 'data', stagingFolder: join(top, 'staging'), anonymous };
  return checkDataLoaded({ ...volumes, createdAt: 0, startedAt }, t.signal);
}

test("a load must write data to the volume, and the image's own files do not count", async (t) => {
  await afterWriting(t, ['staging/data', 'beside']);
  await assert.rejects(afterWriting(t, []), /no data to the volume data\. Check that/);
  await assert.rejects(afterWriting(t, ['staging'], Infinity), /no data to the volume data/);
  await assert.rejects(afterWriting(t, ['beside']), /no data .* mount data at \/other,/);
});

test('a load must write nothing to a VOLUME inside the volume', async (t) => {
  await assert.rejects(afterWriting(t, ['staging', 'inside']), /mount data at \/db\/data,/);
});

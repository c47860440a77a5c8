import assert from 'node:assert/strict';
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test from 'node:test';
import { silentLog } from '../../lib/log.js';
import type { NodeCallContext } from '../server/calls.js';
import { listRepositoryIds } from './repositories.js';
import { createWorkerCopyHandlers, getWorkerCopyFolder } from './worker-copy.js';

test('worker copy: a file is replaced whole or not at all, and pruning spares the copies of other swarms', async () => {
  await using root = await mkdtempDisposable(join(tmpdir(), 'worker-copy-'));
  const calls = createWorkerCopyHandlers(() => Promise.resolve(root.path), silentLog);
  const withUpload = (text: string) => ({ upload: Readable.from([Buffer.from(text)]) }) as NodeCallContext;
  const store = (clusterId: string, name: string, text: string, bytes = text.length) =>
    calls['worker-copy-store']({ clusterId, name, bytes }, withUpload(text));
  const folder = getWorkerCopyFolder(root.path, 'c1');
  await Promise.all([store('c1', 'state', 'first'), store('c1', 'old', 'files'), store('c2', 'other', 'state')]);

  await assert.rejects(store('c1', 'state', 'sec', 6), { message: /ended early/ });
  await assert.rejects(store('c1', 'state', 'huge', 2 ** 60), { message: /nearly full/ });
  await assert.rejects(store('c1', '../state', 'text'), { code: 'INVALID_FIELD' });
  assert.equal(await readFile(join(folder, 'state'), 'utf8'), 'first');

  const request = { clusterId: 'c1', names: ['state', 'new'] };
  assert.deepEqual(await calls['worker-copy-prune'](request, withUpload('')), { names: ['state'] });
  assert.deepEqual(await readdir(getWorkerCopyFolder(root.path, 'c2')), ['other']);
  assert.deepEqual(await listRepositoryIds(root.path), []);
});

/** Three managers over real TLS, with their own disks. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { SimClock, SystemClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { verifyFileset } from '../../../model/project/fileset.js';
import { filesetOf } from '../../../model/project/testing/filesets.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { unary } from '../../../proto/rpc/client.js';
import { downloadFileset } from '../../../proto/rpc/fileset-download.js';
import { createTlsDialer } from '../../../proto/rpc/transport.js';
import { startCluster, until, type TestHost } from '../../testing/managers.js';
import { storeWith } from '../../testing/store.js';
import { FilesetStore } from './fileset-store.js';
import { mayReadFileset } from './needed.js';

const stack = 'shop';
const templateWith = (digest: string) => ({
  container_spec: { image: 'i', project_mounts: [{ path: './html', target: '/html', digest }] },
});

test('filesets: they outlive the manager that got them, reach a later one, and a damaged copy is never served', async (t) => {
  const [a, b, c] = await startCluster(t, ['a', 'b', 'c']);
  assert.ok(a && b && c);
  await b.start();
  await b.manager.waitUntilVoter();
  const { digest, pack } = filesetOf({ large: randomBytes(limits.fileset_chunk_bytes).toString('hex') });
  const [fileset, data] = [{ stack, digest }, await buffer(pack())];
  const missing = async (host: TestHost, of = stack) =>
    (await unary(host.control, 'CommitFilesets', { stack: of, digests: [digest] })).missing;
  const send = (offset: number, end: number) => {
    const chunk = { data: data.subarray(offset, end), is_last: end === data.length };
    return unary(a.control, 'UploadFileset', { fileset, upload_id: 'u', offset, chunk }, { timeoutMs: 300_000 });
  };
  const folderOf = (host: TestHost) => join(host.dir, 'filesets');
  const stored = (host: TestHost) =>
    existsSync(folderOf(host)) ? readdirSync(folderOf(host)).filter((name) => name.endsWith(digest)) : [];

  assert.deepEqual(await missing(a), [digest]);
  await send(0, 1000);
  await send(1000, 2000);
  await send(1000, 2000); // its answer was lost
  await send(2000, data.length);
  assert.equal(stored(b).length, 1);
  assert.deepEqual([await missing(b), await missing(b, 'other')], [[], [digest]]);

  const spec = { name: 'shop_web', labels: { [STACK_LABEL]: stack }, task_template: templateWith(digest) };
  await unary(a.control, 'CreateService', { spec });
  await c.start({ kind: 'join', via: () => [a.addr] });
  await until('the new manager has fetched it', () => stored(c).length === 1);

  await a.stop();
  writeFileSync(join(folderOf(b), stored(b)[0] ?? ''), data.subarray(0, -100));
  const download = (from: TestHost[]) =>
    downloadFileset(createTlsDialer(c.identity, new SystemClock()), {
      ...{ fileset, from: from.map(({ addr }) => addr), signal: new AbortController().signal },
      save: (packed) => verifyFileset(packed, digest),
    });
  await assert.rejects(download([a]), { code: 'FILESET_UNREACHABLE' });
  await assert.rejects(download([b]), { code: 'FILESET_MISSING' });
  await download([a, b, c]);
});

test('filesets: a worker reads only those of its own tasks, in their own stack', async () => {
  const digest = 'a'.repeat(64);
  const object = makeTask({
    id: 't',
    service_id: 's',
    node_id: 'w1',
    service_labels: { [STACK_LABEL]: stack },
    spec: templateWith(digest),
  });
  const { view } = await storeWith(new SimClock(0), [
    { action: 'create', kind: 'node', object: makeNode({ id: 'w1' }) },
    { action: 'create', kind: 'service', object: makeService({ id: 's', spec: { name: 'shop_web' } }) },
    { action: 'create', kind: 'task', object },
  ]);
  assert.equal(mayReadFileset(view, 'w1', { stack, digest }), true);
  assert.equal(mayReadFileset(view, 'w2', { stack, digest }), false);
  assert.equal(mayReadFileset(view, 'w1', { stack: 'other', digest }), false);
});

test('filesets: an upload with other content is refused, and what nothing needs is removed after a while', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-filesets-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const clock = new SimClock(0);
  const disk = new FilesetStore(folder, clock);
  const [needed, unused] = [filesetOf({ a: '1' }), filesetOf({ a: '2' })];
  await assert.rejects(disk.save({ stack, digest: needed.digest }, unused.pack()), { code: 'FILESET_DAMAGED' });
  for (const { digest, pack } of [needed, unused]) await disk.save({ stack, digest }, pack());
  await disk.append({ stack, digest: 'b'.repeat(64) }, 'given up', 0, { data: Buffer.from('x'), is_last: false });
  await disk.sweep();
  assert.equal(readdirSync(folder).length, 3);
  await clock.advance(limits.fileset_keep_ms + 1);
  disk.has({ stack, digest: needed.digest });
  await disk.sweep();
  assert.deepEqual(
    readdirSync(folder).map((name) => name.split('.')[1]),
    [needed.digest],
  );
});

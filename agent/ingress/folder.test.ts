import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { ProxyFolder } from './folder.js';
import { getSharedFolder } from './paths.js';

const SOCKETS = ['http.sock', 'https.sock', 'waiting.sock', 'worker.sock'];

test('proxy folder: a worker that fails to start leaves the sockets to the one that serves', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'proxy-'));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(getSharedFolder(root));
  const folder = new ProxyFolder(root);
  const listen = async (worker: string): Promise<void> => {
    for (const file of SOCKETS) {
      const draft = join(root, `${worker}.${file}`);
      const server = createServer((socket) => socket.end(worker)).listen(draft);
      t.after(() => server.close());
      await once(server, 'listening');
      renameSync(draft, folder.getPath(file));
    }
  };
  const assertListener = async (worker: string): Promise<void> => {
    assert.deepEqual(readdirSync(getSharedFolder(root)).sort(), SOCKETS);
    for (const file of SOCKETS) assert.equal(await text(connect(folder.getPath(file))), worker, file);
  };
  const fail = (): Promise<void> => Promise.reject(new Error('no ports'));

  await listen('old');
  await assert.rejects(folder.restoreSocketsOnFailure(fail), /no ports/);
  await assertListener('old');
  await assert.rejects(
    folder.restoreSocketsOnFailure(() => listen('failed').then(fail)),
    /no ports/,
  );
  await assertListener('old');
  await folder.restoreSocketsOnFailure(() => listen('new'));
  await assertListener('new');
});

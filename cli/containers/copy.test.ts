import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { EngineFailure } from '../../engine/client.js';
import { SimClock, SystemClock } from '../../lib/clock.js';
import { CopyProgress } from './copy-progress.js';
import { copyFromContainer } from './copy-out.js';
import { statContainerPath, type ContainerPath } from './paths.js';
import { packFolder, packEntry } from './tar.js';

/** A file in a container. */
function inside(text: string): ContainerPath {
  const entry = {
    name: 'file',
    type: 'file',
    size: text.length,
    mode: 0o600,
    uid: 0,
    gid: 0,
    mtime: new Date(0),
  } as const;
  const stream = () => {
    const headers = { 'x-docker-container-path-stat': Buffer.from('{"mode":420}').toString('base64') };
    const content = new Blob([text]).stream();
    return Promise.resolve(
      Object.assign(packEntry(entry, Readable.fromWeb(content)), { headers, socket: { bytesRead: 0 } }),
    );
  };
  return { engine: { stream }, location: {}, path: '/file' } as unknown as ContainerPath;
}
function folder(t: TestContext): string {
  const path = mkdtempSync(join(tmpdir(), 'copy-'));
  t.after(() => rmSync(path, { recursive: true }));
  return path;
}
const { signal } = new AbortController();
const clock = new SystemClock();
const copied = new CopyProgress({ err: () => undefined, clock }, { quiet: true });
const how = { follow: false, clock, signal, progress: copied };

test('cp: a file replaces an existing one, and leaves no temporary files', async (t) => {
  const at = folder(t);
  writeFileSync(join(at, 'here'), 'what was there before');
  await copyFromContainer(inside('new'), join(at, 'here'), how);
  assert.deepEqual([readdirSync(at), readFileSync(join(at, 'here'), 'utf8')], [['here'], 'new']);
});

test('cp: a destination that is neither a folder nor a file stays as it is, and a missing folder is named', async (t) => {
  const pipe = join(folder(t), 'pipe');
  execFileSync('mkfifo', [pipe]);
  await assert.rejects(copyFromContainer(inside('new'), pipe, how), /pipe is neither a folder nor a file/);
  const missing = join(folder(t), 'none');
  await assert.rejects(
    copyFromContainer(inside('new'), join(missing, 'file'), how),
    new RegExp(`there is no folder ${missing}`),
  );
});

test('cp: a refusal has its reason, although the answer to HEAD has no body', async () => {
  const stream = (method: string) =>
    Promise.reject(new EngineFailure(403, method === 'HEAD' ? '' : 'not for this role'));
  await assert.rejects(
    statContainerPath({ ...inside(''), engine: { stream } } as unknown as ContainerPath),
    /not for this role/,
  );
});

test('cp: content that cannot be read completely breaks the archive, so that it does not look complete', async (t) => {
  const at = folder(t);
  await assert.rejects(text(packFolder(join(at, 'none'))), { code: 'TAR_FAILED' });
  const entry = { name: 'file', type: 'file', size: 10, mode: 0o600, uid: 0, gid: 0, mtime: new Date(0) } as const;
  const broken = new Readable({ read: () => void broken.destroy(new Error('the disk is broken')) });
  await assert.rejects(text(packEntry(entry, broken)), /the disk is broken/);
  await assert.rejects(text(packEntry(entry, Readable.from(['short']))), /Size mismatch/);
});

test('cp: a terminal shows the progress, and the line is cleared at the end', async () => {
  const time = new SimClock();
  const said: (string | Uint8Array)[] = [];
  let bytes = 0;
  const io = { err: (text: string | Uint8Array) => void said.push(text), clock: time };
  const shown = new CopyProgress({ ...io, terminalSize: () => ({ rows: 24, columns: 80 }) }, { quiet: false });
  shown.start(() => (bytes += 2 ** 20));
  await time.advance(1_000);
  shown.end();
  await time.advance(10_000);
  assert.deepEqual(said, ['\r\x1b[KCopying: 1MiB (2MiB/s)', '\r\x1b[KCopying: 2MiB (2MiB/s)', '\r\x1b[K']);
  new CopyProgress(io, { quiet: false }).start(() => 0);
  assert.equal(time.next(), undefined);
});

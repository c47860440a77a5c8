import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { SOCKET_PROBE, PathInspector } from './path-inspector.js';
import { findContainerId, isOnSharedMount, parseMountInfo } from './mount-table.js';

function scratch(t: TestContext): (...names: string[]) => string {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'host-paths-')));
  t.after(() => rmSync(top, { recursive: true }));
  return (...names) => join(top, ...names);
}

test('host paths: what is at a path', async (t) => {
  const at = scratch(t);
  for (const folder of ['fresh/sub', 'cloned', 'db/base', 'a "b"\n$(c)']) mkdirSync(at(folder), { recursive: true });
  for (const file of ['cloned/.gitkeep', 'db/base/1', 'touched']) writeFileSync(at(file), '');
  writeFileSync(at('app.conf'), 'a=1');
  symlinkSync(at('db'), at('link'));
  symlinkSync(at('nowhere'), at('broken'));
  const expected = {
    [at('fresh')]: { content: 'empty', realPath: at('fresh') },
    [at('cloned')]: { content: 'empty', realPath: at('cloned') },
    [at('a "b"\n$(c)')]: { content: 'empty', realPath: at('a "b"\n$(c)') },
    [at('touched')]: { content: 'empty', realPath: at('touched') },
    [at('db')]: { content: 'files', realPath: at('db') },
    [at('link')]: { content: 'files', realPath: at('db') },
    [at('app.conf')]: { content: 'file', realPath: at('app.conf') },
    [at('link/new/deep')]: { content: 'missing', realPath: at('db/new/deep') },
    [at('app.conf/below')]: { content: 'missing', realPath: at('app.conf/below') },
    [at('broken')]: { content: 'missing', realPath: at('broken') },
    '/no-such-folder': { content: 'missing', realPath: '/no-such-folder' },
    '/dev/null': { content: 'special', realPath: '/dev/null' },
  };
  assert.deepEqual(
    Object.fromEntries(await new PathInspector(new SimClock()).inspect(Object.keys(expected))),
    expected,
  );
});

test('host paths: a socket or a named pipe is found at any depth', async (t) => {
  const at = scratch(t);
  const folders = ['db', 'mail', 'site'].map((name) => at(name));
  for (const folder of folders) mkdirSync(join(folder, 'run'), { recursive: true });
  const server = createServer().listen(at('db/run/.s.1'));
  t.after(() => server.close());
  await once(server, 'listening');
  execFileSync('mkfifo', [at('mail/run/pickup')]);
  writeFileSync(at('site/run/index'), '');
  const sights = await new PathInspector(new SimClock(), SOCKET_PROBE).inspect(folders);
  assert.deepEqual(
    folders.map((folder) => sights.get(folder)?.content),
    ['special', 'special', 'files'],
  );
});

test('host paths: a folder that hangs is given up', async (t) => {
  const at = scratch(t);
  for (const folder of ['bin', 'dead']) mkdirSync(at(folder));
  execFileSync('mkfifo', [at('entered')]);
  writeFileSync(at('bin/find'), `#!/bin/sh\necho > ${at('entered')}\nexec sleep infinity\n`, { mode: 0o755 });
  const { PATH = '' } = process.env;
  process.env['PATH'] = `${at('bin')}:${PATH}`;
  t.after(() => (process.env['PATH'] = PATH));
  const clock = new SimClock();
  const looking = new PathInspector(clock).inspect([at('dead')]);
  await readFile(at('entered'));
  await clock.advance(limits.host_path_look_ms);
  assert.equal((await looking).size, 0);
});

const ID = 'c0ffee'.padEnd(64, '0');
const MOUNTINFO = String.raw`
24 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
40 24 0:35 / /mnt/nas rw,relatime shared:20 - autofs systemd-1 rw,fd=49
41 40 0:50 / /mnt/nas rw,relatime shared:21 - nfs4 10.0.0.9:/export rw,vers=4.2
42 41 8:17 / /mnt/nas/disk rw - xfs /dev/sdb1 rw
43 24 0:51 / /mnt/my\040bricks rw shared:22 master:3 - fuse.glusterfs h1:/gv0 rw
44 24 0:52 / /mnt/pool rw - fuse.mergerfs a:b rw
`;

test('host paths: the type of the nearest mount says whether nodes share a path', () => {
  const paths = ['/srv', '/mnt/nas', '/mnt/nas/db', '/mnt/nas2', '/mnt/nas/disk/db', '/mnt/my bricks/a', '/mnt/pool/a'];
  assert.deepEqual(
    paths.filter((path) => isOnSharedMount(path, parseMountInfo(MOUNTINFO))),
    ['/mnt/nas', '/mnt/nas/db', '/mnt/my bricks/a'],
  );
});

test('host paths: the mounts of a container name it', () => {
  const own = `50 24 8:1 /var/lib/docker/containers/${ID}/hostname /etc/hostname rw - ext4 /dev/sda1 rw`;
  assert.equal(findContainerId(parseMountInfo(MOUNTINFO)), undefined);
  assert.equal(findContainerId(parseMountInfo(MOUNTINFO + own)), ID);
});

// Tier: promises
/** A daemon in a process that may open few files, with more silent connections than that at each way in. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect, type NetConnectOpts, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { ask } from '../api/testing/api.js';
import { getDockerSocketPath, getReadOnlySocketPath } from '../engine/address.js';
import { freePort } from '../lib/testing/free-port.js';
import { Control, LocalNode } from '../proto/load.js';
import { connect as connectRpc } from '../proto/rpc/client.js';
import { unary } from './testing/hosts.js';

const FILES = 1024;
const SILENT = 1100;
const BATCH = 100;
const host = '127.0.0.1';

test('open files: silent connections to all ports and the read-only socket leave room for real clients', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'files-'));
  const unix = join(dir, 'swarm.sock');
  const [cluster, api, metrics] = [await freePort(), await freePort(), await freePort()];
  const program = fileURLToPath(new URL('testing/daemon-process.js', import.meta.url));
  const command = [process.execPath, program, dir, String(api), String(metrics)];
  const daemon = spawn('sh', ['-c', `ulimit -n ${FILES} && exec "$@"`, 'sh', ...command], { stdio: 'pipe' });
  const exited = once(daemon, 'exit');
  const sockets: Socket[] = [];
  t.after(async () => {
    for (const socket of sockets) socket.destroy();
    daemon.kill('SIGKILL');
    await exited;
    rmSync(dir, { recursive: true });
  });
  const lines = createInterface(daemon.stderr);
  const logged = (words: string): Promise<unknown> =>
    Promise.race([
      new Promise((resolve) => lines.on('line', (line) => line.includes(words) && resolve(line))),
      exited.then(() => assert.fail(`swarmd ended before it logged "${words}"`)),
    ]);
  await logged('swarmd serves');
  const local = connectRpc(LocalNode, { unix });
  t.after(() => local.close());
  await Promise.all([
    logged('the Docker API is served over the network'),
    unary(local, 'Init', { listen_addr: `${host}:${cluster}`, advertise_addr: `${host}:${cluster}` }),
  ]);

  const readOnly = getReadOnlySocketPath(unix);
  const ways: NetConnectOpts[] = [...[cluster, api, metrics].map((port) => ({ host, port })), { path: readOnly }];
  const open = async (way: NetConnectOpts): Promise<void> => {
    const socket = connect(way).resume();
    sockets.push(socket.on('error', () => undefined));
    await once(socket, 'connect');
  };
  for (let count = 0; count < SILENT; count += BATCH) {
    await Promise.all(ways.flatMap((way) => Array.from({ length: BATCH }, () => open(way))));
    // It is answered after all earlier connections are accepted, so the queues of the kernel never overflow.
    assert.equal((await ask(readOnly, 'GET /nodes')).status, 200);
  }

  assert.equal((await ask(getDockerSocketPath(unix), 'GET /nodes')).status, 200);
  assert.equal((await fetch(`http://${host}:${metrics}/metrics`)).status, 200);
  const control = connectRpc(Control, { unix });
  t.after(() => control.close());
  await unary(control, 'GetCluster', {});
  const files = readdirSync(`/proc/${daemon.pid}/fd`).length;
  assert.ok(files < FILES / 2, `${files} files are open`);
});

import assert from 'node:assert/strict';
import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { afterEach, beforeEach, type TestContext } from 'node:test';
import { must } from '../lib/assert.js';
import { SystemClock } from '../lib/clock.js';
import type { Io } from './app.js';
import { findBackgroundDaemon, getDaemonLogPath, stopForRestart } from './background-daemon.js';
import { canRestartDaemon, ensureDaemon, restartDaemon } from './daemon.js';
import { FakeSwarm } from './testing/fake-swarm.js';
import { HurriedClock } from './testing/hurried-clock.js';

let fake: FakeSwarm;
let host: string;
let stateDir: string;
beforeEach(async () => {
  fake = await FakeSwarm.start();
  host = `unix://${join(fake.dir, 'own.sock')}`;
  stateDir = join(fake.dir, 'my state');
});
afterEach(async () => {
  const left = findBackgroundDaemon(host);
  if (left) process.kill(left.pid, 'SIGKILL');
  await fake.stop();
});

/** A program that logs how it was started and stopped, and listens at its `--host`. */
const serving = (version: string): string => `
  const { isRestartMarked } = await import(${JSON.stringify(new URL('../host/restart-mark.js', import.meta.url))});
  const socket = process.argv[5].slice('unix://'.length);
  console.error('${version}', process.env.DOCKER_HOST, ...process.argv.slice(6));
  process.on('SIGTERM', () => {
    console.error('returns:', isRestartMarked(socket, process.pid));
    server.close();
  });
  const server = (await import('node:net')).createServer((connection) => connection.destroy()).listen(socket);`;

/** Returns the environment of a command on a host where this program is installed as swarmd. */
function installed(version: string, program = serving(version), more: Partial<Io> = {}): Io {
  const folder = join(fake.dir, version, 'node');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'main.js'), program);
  return fake.io({ clock: new SystemClock(), swarmd: [process.execPath, join(folder, 'main.js')], ...more });
}
const start = (io: Io): Promise<boolean> => ensureDaemon(io, { host, stateDir, allow: ['gpus'], service: true });

test('restart: without systemd, the installed version starts with the flags and variables of the old one', async () => {
  await start(installed('old', serving('old'), { env: { DOCKER_HOST: 'unix:///a=b.sock' } }));
  assert.deepEqual([canRestartDaemon(fake.io(), host), canRestartDaemon(fake.io(), `${host}2`)], [true, false]);
  await restartDaemon(installed('new'), host);
  assert.deepEqual(readFileSync(getDaemonLogPath(stateDir), 'utf8').split('\n'), [
    'old unix:///a=b.sock --allow gpus',
    'returns: true',
    'new unix:///a=b.sock --allow gpus',
    '',
  ]);
  assert.equal(existsSync(join(fake.dir, 'own.sock.restart')), false);
});

test('restart: if the new version does not start, the flags of the old one are shown', async () => {
  await start(installed('old'));
  let said = '';
  const broken = installed('new', 'throw new Error("broken");', { err: (text) => (said += String(text)) });
  await assert.rejects(restartDaemon(broken, host), { code: 'DAEMON_FAILED', message: /Error: broken/ });
  assert.ok(said.includes(`swarmd --state-dir '${stateDir}' --host ${host} --allow gpus\n`), said);
  await assert.rejects(restartDaemon(broken, host), { code: 'NO_SERVICE' });
});

test('restart: a daemon that does not stop is killed', async () => {
  await start(installed('old', serving('old').replace('server.close();', '')));
  const clock = new HurriedClock();
  await stopForRestart(fake.io({ clock }), must(findBackgroundDaemon(host), 'the daemon'));
  assert.equal(findBackgroundDaemon(host), undefined);
  assert.ok(clock.monotonic() >= 90_000);
});

/** Returns whether a process with the arguments of a daemon counts as one, if it is started like this. */
async function isFound(
  t: TestContext,
  { log = getDaemonLogPath(stateDir), wrapper = [], ...options }: Start,
): Promise<boolean> {
  mkdirSync(stateDir, { recursive: true });
  const waiting = ['sh', '-c', 'echo; read line', '/node/main.js', '--state-dir', stateDir, '--host', host];
  const [program = '', ...args] = [...wrapper, ...waiting];
  const fd = openSync(log, 'a');
  const child = spawn(program, args, { detached: true, cwd: '/', stdio: ['pipe', 'pipe', fd], ...options });
  closeSync(fd);
  t.after(() => child.kill());
  await once(must(child.stdout, 'its output'), 'data');
  const found = findBackgroundDaemon(host);
  child.kill();
  await once(child, 'exit');
  return found !== undefined;
}
type Start = Pick<SpawnOptions, 'uid' | 'detached'> & { log?: string; wrapper?: string[] };

test('restart: a daemon that another program supervises is left alone', async (t) => {
  assert.equal(await isFound(t, {}), true);
  assert.equal(await isFound(t, { log: join(fake.dir, 'supervisor.log') }), false);
  assert.equal(await isFound(t, { detached: false }), false);
});

const skip = process.getuid?.() !== 0 && 'it needs root';
test('restart: a process of another user, or in a container, is never taken for the daemon', { skip }, async (t) => {
  assert.equal(await isFound(t, { uid: 65534 }), false);
  assert.equal(await isFound(t, { wrapper: ['unshare', '--mount'] }), false);
});

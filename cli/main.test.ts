// Tier: promises
import assert from 'node:assert/strict';
import { spawn, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';

test('swarm: when run by its path, it gets its own flags, even those that Node.js also has', () => {
  const program = fileURLToPath(new URL('main.js', import.meta.url));
  const { status, stderr } = spawnSync(program, ['service', 'create', '--env-file', '/nowhere/x.env', 'busybox'], {
    encoding: 'utf8',
  });
  assert.equal(status, 1);
  assert.match(stderr, /^Error: .*\/nowhere\/x\.env/);
});

test('swarm: for a command at the wrong place, the error names the right one', () => {
  const program = fileURLToPath(new URL('main.js', import.meta.url));
  for (const [words, place] of [
    [['ps', 'web'], 'swarm service ps'],
    [['node', 'scale', 'web=3'], 'swarm service scale'],
  ] as const) {
    const { status, stderr } = spawnSync(program, words, { encoding: 'utf8' });
    assert.equal(status, 1);
    assert.match(stderr, new RegExp(`^error: unknown command '.*'(.|\\n)*"${place}"`));
  }
});

test('swarm: the exit code of "help" tells whether a command exists, which commands by SSH rely on', () => {
  const program = fileURLToPath(new URL('main.js', import.meta.url));
  const codeOf = (word: string) => spawnSync(program, ['help', word]).status;
  assert.deepEqual([codeOf('start-daemon'), codeOf('nonsense')], [0, 1]);
});

test('swarm: a file without an end is refused, not read', () => {
  const program = fileURLToPath(new URL('main.js', import.meta.url));
  const { status, stderr } = spawnSync(program, ['stack', 'config', '-c', '/dev/zero'], { encoding: 'utf8' });
  assert.equal(status, 1);
  assert.match(stderr, /^Error: cannot read \/dev\/zero: it is larger than 16777216 bytes/);
});

test('swarm: text files are read in UTF-8, and refused in other encodings', () => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-main-'));
  const config = (): SpawnSyncReturns<string> => {
    const program = fileURLToPath(new URL('main.js', import.meta.url));
    return spawnSync(program, ['stack', 'config', '-c', 'a.yml'], { cwd: folder, encoding: 'utf8' });
  };
  try {
    const text = '\uFEFFservices:\r\n  web: {image: nginx, env_file: x.env}\r\n';
    writeFileSync(join(folder, 'a.yml'), text);
    writeFileSync(join(folder, 'x.env'), '\uFEFFTITLE=Straße\r\n');
    assert.match(config().stdout, /^ {6}TITLE: Straße$/m);
    writeFileSync(join(folder, 'x.env'), 'A=1\r\nTITLE=Straße\r\n', 'latin1');
    const { status, stderr } = config();
    assert.equal(status, 1);
    assert.match(stderr, /a\.yml:2:.*x\.env: line 2 is not valid UTF-8/);
    writeFileSync(join(folder, '.env'), '\uFEFFA=1\r\n', 'utf16le');
    assert.match(config().stderr, /^Error: \.env:.*UTF-16 as PowerShell.*save the file as UTF-8/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('swarm: an env file that may be absent can be a pipe', () => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-main-'));
  const program = fileURLToPath(new URL('main.js', import.meta.url));
  try {
    const env_file = '[{path: /dev/stdin, required: false}, {path: x.env, required: false}]';
    writeFileSync(join(folder, 'a.yml'), `services: {web: {image: nginx, env_file: ${env_file}}}`);
    const shell = ['-c', 'echo TITLE=x | "$0" stack config -c a.yml', program];
    assert.match(spawnSync('sh', shell, { cwd: folder, encoding: 'utf8' }).stdout, /^ {6}TITLE: x$/m);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('swarm: output that does not fit on the disk is an error', () => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-main-'));
  const program = fileURLToPath(new URL('main.js', import.meta.url));
  try {
    writeFileSync(join(folder, 'a.yml'), `services: {web: {image: nginx, labels: {x: ${'x'.repeat(5_000)}}}}`);
    // a limit of one block, as on a full disk
    const shell = ['-c', 'ulimit -f 1; exec "$0" stack config -c a.yml > whole.yml', program];
    const { status, stderr } = spawnSync('sh', shell, { cwd: folder, encoding: 'utf8' });
    assert.equal(status, 1);
    assert.match(stderr, /^Error: cannot write standard output: /);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('swarm: before a signal ends "migrate save", it removes its service from the Docker Swarm', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'swarm-main-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const secret = { ID: 's1', Spec: { Name: 'key' } };
  const answers: Record<string, object> = {
    '/info': { Swarm: { NodeID: 'n1', ControlAvailable: true, LocalNodeState: 'active' } },
    '/swarm': { ID: 'c1', Spec: {}, JoinTokens: {} },
    '/nodes/n1': { ID: 'n1', Spec: { Availability: 'active' } },
    '/secrets': [secret],
    '/services/create': { ID: 'reader' },
  };
  const seen = new EventEmitter();
  const docker = createServer(({ method = '', url = '' }, response) => {
    const path = url.replace(/^\/v[\d.]+/, '').replace(/\?.*/, '');
    const waits = path === '/tasks' && url.includes('reader');
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(answers[path] ?? []));
    if (waits) seen.emit('waits');
    if (method === 'DELETE') seen.emit('removed', path);
  });
  t.after(() => docker.close());
  const socket = join(dir, 'engine.sock');
  await once(docker.listen(socket), 'listening');
  const program = fileURLToPath(new URL('main.js', import.meta.url));
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    const waits = once(seen, 'waits');
    const removed = once(seen, 'removed');
    const command = spawn(program, ['migrate', 'save', '--engine', `unix://${socket}`, join(dir, 'file')]);
    const ended = once(command, 'exit');
    await Promise.race([waits, ended]);
    command.kill(signal);
    assert.deepEqual(await ended, [code, null]);
    assert.deepEqual(await removed, ['/services/reader']);
  }
});

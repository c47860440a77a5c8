import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { fakeSsh } from '../testing/fake-ssh.js';
import { FakeSwarm } from '../testing/fake-swarm.js';
import { chooseSocketFolder } from './ssh-login.js';
import { parseSshAddress, SshHost } from './ssh.js';

let fake: FakeSwarm;
let ssh: ReturnType<typeof fakeSsh>;
/** The fake daemon, as if it was on another host. */
let there: string;
beforeEach(async () => {
  fake = await FakeSwarm.start();
  ssh = fakeSsh(fake.dir);
  there = `ssh://root@h1${fake.dir}/swarm.sock`;
});
afterEach(() => fake.stop());

test('ssh: an address cannot pass options or commands to ssh, and its password is not shown', () => {
  const text = 'ssh://ana@corp@[fd00::1]:2222';
  assert.deepEqual(parseSshAddress(text), { text, user: 'ana@corp', host: 'fd00::1', port: 2222 });
  for (const rest of ['', '-oProxyCommand=x', '-l@h', 'a@-h', '[-h]', 'a b', '$(x)', 'a;b@h', '@h', 'h:0', 'fd00::1'])
    assert.throws(() => parseSshAddress(`ssh://${rest}`), { code: 'INVALID_FIELD' }, rest);
  assert.throws(() => parseSshAddress('ssh://ana:secret@h'), /^(?!.*secret).*leave out the password/);
});

test('ssh: scripts share one login, get any text, and show nothing that the login prints', async (t) => {
  const host = new SshHost(parseSshAddress('ssh://h1'), ssh.env);
  t.after(() => host.close());
  const word = `it's \\n\n$HOME "é" \\c`;
  const [first, second] = await Promise.all([
    host.run('printf %s "$1"; cat; echo oh >&2; exit 3', { args: [word], input: 'input' }),
    host.run('true'),
  ]);
  assert.deepEqual([first, second.stdout], [{ code: 3, stdout: `${word}input`, stderr: 'oh\n' }, '']);
  const calls = readFileSync(ssh.log, 'utf8');
  assert.equal(calls.match(/ -N /g)?.length, 1);
  assert.doesNotMatch(calls, /HOME|StrictHostKeyChecking|KnownHosts/);
});

test('ssh: a silent host is given up within seconds only if there is another address', async () => {
  const listTimeouts = async (hosts: string, env: object = {}): Promise<string[]> => {
    writeFileSync(ssh.log, '');
    const { code, err } = await fake.swarm(['-H', hosts, 'node', 'ls'], { env: { ...ssh.env, ...env } });
    assert.equal(code, 0, err);
    const [login = '', session = ''] = readFileSync(ssh.log, 'utf8').split('\n');
    return [login, session].map((call) =>
      (call.match(/(ConnectTimeout|ServerAliveCountMax)=\d+/g) ?? []).sort().join(' '),
    );
  };
  const [long, short] = ['ConnectTimeout=30 ServerAliveCountMax=15', 'ConnectTimeout=5 ServerAliveCountMax=4'];
  assert.deepEqual(await listTimeouts(there), [long, long]);
  assert.deepEqual(await listTimeouts(`${there},${there.replace('@h1', '@h2')}`), [short, short]);
  assert.deepEqual(await listTimeouts(there, { CONFIGURED_TIMEOUT: '90' }), ['ServerAliveCountMax=15', long]);
});

test('ssh: the path of its socket fits the 104 bytes of macOS', () => {
  const ofMacos = '/var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T/';
  assert.equal(chooseSocketFolder({ TMPDIR: ofMacos }), ofMacos);
  for (const TMPDIR of [`${ofMacos}${'x'.repeat(20)}`, '/my tmp', '/%h', 'tmp', ''])
    assert.equal(chooseSocketFolder({ TMPDIR }), '/tmp');
});

test('ssh: the error tells what is missing here or there', async () => {
  const said = async (env: object, ...argv: string[]): Promise<string> =>
    (await fake.swarm(argv, { env: { ...ssh.env, ...env } })).err;
  const bare = join(fake.dir, 'bare');
  mkdirSync(bare);
  for (const program of ['sh', 'rm']) symlinkSync(`/bin/${program}`, join(bare, program));
  assert.match(await said({ PATH: bare }, '-H', there, 'node', 'ls'), /this machine has no ssh command/);
  assert.match(
    await said({ PATH_THERE: bare }, '-H', there, 'node', 'ls'),
    /has neither swarm-ts nor Node\.js in the PATH/,
  );
  assert.match(await said({ PATH_THERE: bare }, '-H', there, 'check'), /has no swarm command in the PATH/);
});

test('ssh: join starts the daemon on the other host, and its token is in no command line', async () => {
  const socket = join(fake.dir, 'new.sock');
  const script = `#!/bin/sh\necho "$@" >>"${ssh.log}"\n[ "$1" = help ] || ln -s swarm.sock "${socket}"\n`;
  writeFileSync(join(ssh.bin, 'swarm'), script, { mode: 0o755 });
  const argv = ['join', '--token', 'SWMTKN-1-secret', '--state-dir', 'state', '--no-service', '10.0.0.1:2377'];
  const checkHost = (): never => assert.fail('it acts on this host');
  const { code, err } = await fake.swarm(argv, { env: { ...ssh.env, SWARM_HOST: `ssh://h1${socket}` }, checkHost });
  assert.deepEqual([code, err], [0, `On ssh://h1${socket}, from $SWARM_HOST:\n`]);
  assert.match(JSON.stringify(fake.sent('Join')), /SWMTKN-1-secret/);
  const calls = readFileSync(ssh.log, 'utf8');
  assert.ok(calls.includes(`--host unix://${socket} start-daemon --state-dir state --no-service\n`), calls);
  assert.doesNotMatch(calls, /secret/);
});

test('macOS: every command loads without native code and /proc, and one works through ssh', async () => {
  const url = (path: string): string => new URL(path, import.meta.url).href;
  const node = async (...argv: string[]): Promise<string> => {
    const options = ['--import', url('../testing/as-macos.js'), ...argv];
    return (await promisify(execFile)(process.execPath, options, { env: ssh.env })).stdout;
  };
  const main = fileURLToPath(url('../main.js'));
  assert.equal(await node(main, '-H', there, 'node', 'ls', '--format', '{{.Hostname}}'), 'host-1\n');
  const loadAll = `const { swarmVerbs, nouns } = await import('${url('../registry.js')}');
    const rows = ({ verbs, nouns = [] }) => [...verbs, ...nouns, ...nouns.flatMap(rows)];
    await Promise.all(rows({ verbs: swarmVerbs, nouns }).map((row) => row.load?.()));
    await import('${url('../commands/ui/local-server.js')}');
    await import('${url('../endpoint/tls-route.js')}');
    await import('${import.meta.resolve('classic-level')}').catch(() => console.log('only the database fails'));`;
  assert.equal(await node('--input-type=module', '-e', loadAll), 'only the database fails\n');
});

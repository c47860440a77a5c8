// Tier: promises
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';

/** A DNS name for all managers. */
const NAME = 'swarm.example.com';

test('docker api: another machine uses the swarm by a DNS name, until its certificate is revoked', async (t) => {
  const lab = await Lab.up({ name: `api-network-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const files = mkdtempSync(join(tmpdir(), 'laptop-')); // visible on all hosts
  t.after(() => rmSync(files, { recursive: true }));
  for (const host of ['h1', 'h2']) await lab.startSwarmd(host, ['--api', ':2376', '--api-name', NAME]);
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
  const token = (await lab.swarm('h1', ['join-token', '-q', 'manager'])).trim();
  await lab.swarm('h2', ['join', '--token', token, `${lab.address('h1')}:2377`]);
  await lab.swarm('h1', ['access', 'add', 'laptop', '--role', 'admin', '--out', files]);

  await lab.must('h3', ['tee', '-a', '/etc/hosts'], { input: `${lab.address('h2')} ${NAME}\n` });
  const env = { DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: files };
  const docker = (path: string, ...args: string[]) =>
    lab.exec('h3', ['docker', '-H', `tcp://${NAME}:2376${path}`, ...args], { env });
  const said = async (path: string, ...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await docker(path, ...args);
    assert.equal(code, 0, stderr);
    return stdout.trim();
  };
  await until('the API is served at h2', async () => (await docker('', 'version')).code === 0);
  const sleep = ['busybox', 'sleep', '100000'];
  await said(
    '',
    'service',
    'create',
    '--quiet',
    '--name',
    'web',
    '-p',
    '80',
    '--constraint',
    'node.hostname==h1',
    ...sleep,
  );
  assert.match(await said('', 'exec', 'web.1', 'hostname'), /^[0-9a-f]{12}$/, 'h2 leads to the container on h1');
  assert.equal(await said('/node/h1', 'info', '--format', '{{.Name}} {{.Swarm.LocalNodeState}}'), 'h1 active');
  assert.equal(await said('/node/h1', 'ps', '--format', '{{.Networks}}'), 'ingress');

  const plain = await lab.exec('h3', ['docker', '-H', `tcp://${NAME}:2376`, 'ps']);
  assert.match(plain.stderr, /Client sent an HTTP request to an HTTPS server/);

  await lab.swarm('h1', ['api', 'revoke']);
  await until('h2 refuses the certificate', async () => (await docker('', 'version')).code !== 0);
  await lab.swarm('h1', ['access', 'add', 'laptop', '--role', 'admin', '--out', files]);
  await until('h2 has a certificate of the new root', async () => (await docker('', 'version')).code === 0);
  assert.equal(await said('', 'service', 'ls', '--format', '{{.Name}}'), 'web');
});

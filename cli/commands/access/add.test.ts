import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { makeNode } from '../../../proto/objects.js';
import { generateKeys, SIGNATURE_ALGORITHM, X509CertificateGenerator } from '../../../proto/x509.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start({ RevokeGrants: () => ({}) });
});
afterEach(() => fake.stop());

const cert = (name: string) => fake.swarm(['access', 'add', name, '--role', 'admin', '--out', name], { cwd: fake.dir });

test('access add --out: only the owner can read the files, even if others could read the old ones', async () => {
  const folder = join(fake.dir, 'laptop');
  mkdirSync(folder);
  for (const file of ['key.pem', 'notes']) {
    writeFileSync(join(folder, file), 'old');
    chmodSync(join(folder, file), 0o644);
  }
  const { code, out, err } = await cert('laptop');
  assert.deepEqual([code, out], [0, `${folder}\n`]);
  assert.match(err, /until 2026-01-31/, 'the user learns when to renew it');
  assert.deepEqual(readdirSync(folder).sort(), ['ca.pem', 'cert.pem', 'key.pem', 'notes']);
  for (const file of ['ca.pem', 'cert.pem', 'key.pem'])
    assert.equal(statSync(join(folder, file)).mode & 0o777, 0o600, file);
  assert.match(readFileSync(join(folder, 'key.pem'), 'utf8'), /PRIVATE KEY/);
  assert.equal(readFileSync(join(folder, 'notes'), 'utf8'), 'old');
});

test('access add --out: names a manager that serves the API, or says how to serve it', async () => {
  const add = (id: string, docker_api: string, addr?: string, { isUp = true, swarm_version = '1.2.3' } = {}): void => {
    const status = { state: isUp ? ('ready' as const) : ('down' as const) };
    const description = { docker_api, swarm_version };
    fake.nodes.set(id, makeNode({ id, status, description, manager_status: addr ? { addr } : null }));
  };
  fake.nodes.clear();
  add('worker', '0.0.0.0:2376');
  const none = await cert('laptop');
  assert.equal(none.code, 0);
  assert.match(
    none.err,
    /No manager serves the Docker API over the network yet\. .*"swarm restart-daemon --api 0\.0\.0\.0:2376"/,
  );
  assert.match(none.err, /host=tcp:\/\/10\.0\.0\.1:2376,/, 'the address after that');

  const addressIn = async () => /host=tcp:\/\/([^,]+),/.exec((await cert('laptop')).err)?.[1];
  add('down', ':2300', '10.0.0.3:2377', { isUp: false });
  add('alone', '127.0.0.1:2300', '10.0.0.5:2377');
  add('other', ':2300', '[fd00::2]:2377');
  assert.equal(await addressIn(), '[fd00::2]:2300');
  add('n1', '192.0.2.7:2376', '10.0.0.1:2377');
  assert.equal(await addressIn(), '192.0.2.7:2376', 'this host comes first, with the address where it listens');
  assert.doesNotMatch((await cert('laptop')).err, /No manager/);
});

test('access add --out: the error says that a file is in the place of the folder', async () => {
  writeFileSync(join(fake.dir, 'laptop'), '');
  const { code, err } = await cert('laptop');
  assert.deepEqual([code, err], [1, `Error: cannot write ${join(fake.dir, 'laptop')}: it is a file, not a folder\n`]);
});

test('access add --out: files of this swarm are replaced, and those of another one stay', async () => {
  const folder = join(fake.dir, 'laptop');
  fake.apiRoot = await rootOf('one');
  for (const _ of [1, 2]) assert.equal((await cert('laptop')).code, 0);
  fake.apiRoot = await rootOf('one');
  assert.equal((await cert('laptop')).code, 0, 'a new root of the same swarm');
  const before = readFileSync(join(folder, 'key.pem'), 'utf8');
  fake.apiRoot = await rootOf('two');
  const { code, err } = await cert('laptop');
  assert.equal(code, 1);
  assert.match(err, /laptop: ca\.pem, cert\.pem, key\.pem in it are not of this swarm\. Remove .* or .* --out/);
  assert.equal(readFileSync(join(folder, 'key.pem'), 'utf8'), before);
});

async function rootOf(swarm: string): Promise<string> {
  const [name, keys] = [[{ O: [swarm] }, { CN: ['swarm-api-ca'] }], await generateKeys()];
  const root = await X509CertificateGenerator.createSelfSigned({ name, keys, signingAlgorithm: SIGNATURE_ALGORITHM });
  return root.toString('pem');
}

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { toFileError } from '../../../lib/files.js';
import { encodeCredentials } from '../../../model/access/credentials.js';
import { resolveTarget, type TargetFlags } from '../../endpoint/target.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => (fake = await FakeSwarm.start()));
afterEach(() => fake.stop());

const PEMS = { ca: 'the root', cert: 'the certificate', key: 'the key' };
const LINE = encodeCredentials({ ...PEMS, hosts: ['tcp://m1:2376', 'tcp://m2:2376'] });

function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    throw toFileError('FILE_UNREADABLE', path, error);
  }
}
const ioWith = (env: Record<string, string> = {}) => ({
  cwd: fake.dir,
  env: { HOME: fake.dir, ...env },
  isFolder,
  readFile: (path: string) => readFileSync(path, 'utf8'),
  readSecret: () => Promise.resolve(`${LINE}\n`),
});
const swarm = (line: string) => fake.swarm(line.split(' '), ioWith());
const fileOf = (name: string): string => join(fake.dir, `.config/swarm/contexts/${name}.json`);

test('context: create, use, update and remove', async () => {
  await swarm(`context create prod ${fake.host}`);
  assert.match((await swarm('context create prod ssh://h1')).err, /already exists/);
  assert.equal((await swarm('--context prod node ls -q')).out, 'n1\n');
  await swarm('context use prod');
  assert.equal((await swarm('node ls -q')).out, 'n1\n');
  assert.equal((await swarm('completion bash -- --context p')).out, 'prod\n');
  await swarm('context update prod ssh://h1,ssh://h2 ssh://h3 --description Shop');
  assert.match((await swarm('context ls')).out, /^default .*\nprod \* +Shop +ssh:\/\/h1,ssh:\/\/h2,ssh:\/\/h3$/m);
  assert.match((await swarm('context rm prod')).err, /current context is now "default"/);
  assert.equal((await swarm('context inspect --format {{.Name}}')).out, 'default\n');
});

test('context: its credentials are in a private file, and no command shows them', async () => {
  await swarm('context create prod --credentials -');
  await swarm('context update prod --description Shop');
  assert.equal(statSync(fileOf('prod')).mode & 0o777, 0o600);
  assert.equal(resolveTarget({ context: 'prod' }, ioWith()).getCredentials().key, PEMS.key);
  const { out } = await swarm('context inspect prod');
  assert.match(out, /tcp:\/\/m2:2376[^]*"HasCredentials": true/);
  assert.doesNotMatch(out, /SWMCRT/);
});

test('context: wrong names and addresses are refused, and a damaged one can be removed', async () => {
  for (const words of [
    'create ../x ssh://h',
    'create default ssh://h',
    'create x',
    'create x h1',
    'use x',
    'rm default',
  ])
    assert.equal((await swarm(`context ${words}`)).code, 1, words);
  await swarm('context create x ssh://h');
  await swarm('context use x');
  writeFileSync(fileOf('x'), '{"hosts": ');
  assert.match((await swarm('node ls')).err, /is damaged\. Run "swarm context rm x"/);
  assert.match((await swarm('context ls -q')).out, /^default\n$/);
  assert.equal((await swarm('context rm x')).code, 0);
});

test('context: flags come first, then variables, then the current context; an empty variable does not count', async () => {
  for (const name of ['flag', 'variable', 'current']) await swarm(`context create ${name} ssh://${name}`);
  const chosen = (flags: TargetFlags): string | undefined => resolveTarget(flags, ioWith(env)).addresses[0]?.text;
  const env = { SWARM_HOST: 'ssh://host', SWARM_CONTEXT: 'variable', SWARM_CREDENTIALS: LINE };
  await swarm('context use current');
  assert.deepEqual([chosen({ host: 'ssh://given' }), chosen({ context: 'flag' })], ['ssh://given', 'ssh://flag']);
  assert.throws(() => chosen({ host: 'ssh://given', context: 'flag' }), { code: 'FLAG_OUT_OF_PLACE' });
  assert.throws(() => chosen({ host: '' }), { code: 'INVALID_FIELD' });
  const order = (['SWARM_HOST', 'SWARM_CONTEXT', 'SWARM_CREDENTIALS'] as const).map((name) => {
    const text = chosen({});
    env[name] = '';
    return text;
  });
  assert.deepEqual([...order, chosen({})], ['ssh://host', 'ssh://variable', 'tcp://m1:2376', 'ssh://current']);
});

test('$SWARM_CREDENTIALS: the line, a file with it, or a folder; an error does not show its value', () => {
  const read = (SWARM_CREDENTIALS: string) =>
    resolveTarget({ host: 'tcp://m' }, ioWith({ SWARM_CREDENTIALS })).getCredentials();
  writeFileSync(join(fake.dir, 'line'), `${LINE}\r\n`);
  mkdirSync(join(fake.dir, 'ana'));
  for (const [name, text] of Object.entries(PEMS)) writeFileSync(join(fake.dir, 'ana', `${name}.pem`), text);
  for (const given of [`${LINE}\n`, 'line', 'ana']) assert.equal(read(given).key, PEMS.key);
  assert.throws(() => read(''), { code: 'CREDENTIALS_MISSING' });
  assert.throws(() => read(LINE.slice(1)), /^(?!.*WMCRT).*no file or folder has that name/);
});

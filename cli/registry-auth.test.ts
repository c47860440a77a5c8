import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../lib/errors.js';
import { runHelper, type HelperResult } from '../host/run-program.js';
import { parseImageRegistry } from '../model/image/reference.js';
import { findRegistryAuth, type CredentialSources } from './registry-auth.js';

const PATH = '/home/me/.docker/config.json';

function sources(config: unknown, helper: (server: string) => HelperResult = () => assert.fail('no helper')) {
  const asked: string[] = [];
  const io: CredentialSources = {
    env: { HOME: '/home/me' },
    readFile: (path) => {
      assert.equal(path, PATH);
      if (config === undefined)
        throw swarmError('FILE_UNREADABLE', { path, detail: 'no such file' }, { cause: { code: 'ENOENT' } });
      return typeof config === 'string' ? config : JSON.stringify(config);
    },
    runHelper: (program, args, input) => {
      asked.push(`${program} ${args.join(' ')}`);
      return Promise.resolve(helper(input));
    },
  };
  return { io, asked };
}
const decode = (auth: string): unknown => JSON.parse(Buffer.from(auth, 'base64url').toString());
const base64 = (text: string): string => Buffer.from(text).toString('base64');

test('the registry of an image', () => {
  const hub = 'https://index.docker.io/v1/';
  const table = {
    nginx: hub,
    'library/nginx:1': hub,
    'docker.io/me/app': hub,
    'localhost/app': 'localhost',
    'reg:5000/a/b:1@sha256:00': 'reg:5000',
    'ghcr.io/x/y': 'ghcr.io',
  };
  for (const [image, server] of Object.entries(table)) assert.equal(parseImageRegistry(image), server, image);
});

test('credentials from auths, also under the URLs that older programs wrote', async () => {
  const auths = {
    'reg:5000': { auth: base64('me:pa:ss') },
    'https://index.docker.io/v1/': { auth: base64('hub:1') },
    'https://old.example/v1/': { username: 'u', password: 'p' },
    'token.example': { identitytoken: 'T' },
    'none.example': {},
  };
  const auth = (image: string) => findRegistryAuth(sources({ auths }).io, image);
  assert.deepEqual(decode(await auth('reg:5000/app')), {
    username: 'me',
    password: 'pa:ss',
    serveraddress: 'reg:5000',
  });
  assert.deepEqual((decode(await auth('nginx')) as { username: string }).username, 'hub');
  assert.deepEqual((decode(await auth('old.example/app')) as { username: string }).username, 'u');
  assert.deepEqual((decode(await auth('token.example/app')) as { identitytoken: string }).identitytoken, 'T');
  for (const image of ['none.example/app', 'other.example/app']) assert.equal(await auth(image), '');
  assert.equal(await findRegistryAuth(sources(undefined).io, 'nginx'), '');
});

test("credentials from a helper: the registry's own helper has priority over the general one", async () => {
  const config = {
    credHelpers: { 'reg:5000': 'one' },
    credsStore: 'all',
    auths: { 'reg:5000': { auth: base64('a:b') } },
  };
  const { io, asked } = sources(config, (server) => {
    const Username = server === 'reg:5000' ? 'me' : '<token>';
    return { code: 0, output: JSON.stringify({ ServerURL: server, Username, Secret: 'S' }) };
  });
  assert.deepEqual(decode(await findRegistryAuth(io, 'reg:5000/x')), {
    username: 'me',
    password: 'S',
    serveraddress: 'reg:5000',
  });
  const hub = { identitytoken: 'S', serveraddress: 'https://index.docker.io/v1/' };
  assert.deepEqual(decode(await findRegistryAuth(io, 'nginx')), hub);
  assert.deepEqual(asked, ['docker-credential-one get', 'docker-credential-all get']);
});

test('a helper without credentials is no error, one that fails is, and secrets in its output are not shown', async () => {
  const ask = (result: HelperResult) => findRegistryAuth(sources({ credsStore: 'x' }, () => result).io, 'nginx');
  assert.equal(await ask({ code: 1, output: 'credentials not found in native keychain\n' }), '');
  await assert.rejects(
    ask({ code: 2, output: 'keychain is locked' }),
    /docker-credential-x ended with exit code 2: keychain is locked/,
  );
  await assert.rejects(ask({ code: undefined, output: 'spawn ENOENT' }), /no answer: spawn ENOENT/);
  await assert.rejects(
    ask({ code: 0, output: 'hunter2' }),
    (error: Error) => /did not answer with JSON/.test(error.message) && !/hunter2/.test(error.message),
  );
  await assert.rejects(ask({ code: 0, output: '{"Username":"a"}' }), /did not return a Username and a Secret/);
  await assert.rejects(
    findRegistryAuth(sources({ credsStore: '../x' }).io, 'nginx'),
    /not a valid name of a credential helper/,
  );
});

test('the error for a damaged configuration names the file', async () => {
  await assert.rejects(findRegistryAuth(sources('{').io, 'nginx'), new RegExp(`from ${PATH}: `));
  const damaged = sources({ auths: { 'reg:5000': { auth: base64('nocolon') } } });
  await assert.rejects(findRegistryAuth(damaged.io, 'reg:5000/x'), /not base64 of user:password/);
});

test('an empty configuration has no credentials, as with Docker', async () => {
  assert.equal(await findRegistryAuth(sources('\n').io, 'reg:5000/a'), '');
});

test('helpers are real programs: input, output, exit code, and a missing program', async () => {
  const node = (script: string) => runHelper(process.execPath, ['-e', script], 'reg:5000');
  assert.deepEqual(await node('process.stdin.on("data", (d) => process.stdout.write("got " + d))'), {
    code: 0,
    output: 'got reg:5000',
  });
  assert.deepEqual(await node('process.stdout.write("no"); process.exitCode = 3'), { code: 3, output: 'no' });
  assert.equal((await runHelper('/nowhere/docker-credential-x', ['get'], 'y')).code, undefined);
  const hanging = await runHelper(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], '', 1);
  assert.deepEqual(hanging, { code: undefined, output: 'it took longer than 0.001 s' });
});

test('credentials in $DOCKER_AUTH_CONFIG come first, and the file has the others', async () => {
  const { io } = sources({
    auths: { 'reg:5000': { auth: base64('file:1') }, 'other:5000': { auth: base64('file:2') } },
  });
  const DOCKER_AUTH_CONFIG = JSON.stringify({ auths: { 'reg:5000': { auth: base64('pipeline:1') } } });
  const given = { ...io, env: { ...io.env, DOCKER_AUTH_CONFIG } };
  const user = async (image: string) => (decode(await findRegistryAuth(given, image)) as { username: string }).username;
  assert.deepEqual([await user('reg:5000/app'), await user('other:5000/app')], ['pipeline', 'file']);
  await assert.rejects(
    findRegistryAuth({ ...io, env: { DOCKER_AUTH_CONFIG: 'hunter2' } }, 'reg:5000/app'),
    (error: Error) => /from DOCKER_AUTH_CONFIG/.test(error.message) && !/hunter2/.test(error.message),
  );
});

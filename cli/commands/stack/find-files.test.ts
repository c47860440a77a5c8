import assert from 'node:assert/strict';
import { relative, resolve } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { FakeSwarm, type Result } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const FOLDER = 'this is a folder';

/** Runs `swarm stack` in a folder that contains these files. */
function stack(files: Record<string, string>, env: Record<string, string>, ...argv: string[]): Promise<Result> {
  const readFile = (path: string): string => {
    const text = files[relative(fake.dir, resolve(fake.dir, path))];
    if (text === undefined)
      throw swarmError('FILE_UNREADABLE', { path, detail: 'no such file' }, { cause: { code: 'ENOENT' } });
    return text;
  };
  return fake.swarm(['stack', ...argv], {
    env: { SWARM_HOST: fake.host, ...env },
    readFile,
    isFolder: (path) => readFile(path) === FOLDER,
  });
}

const image = (name: string): string => `services: {web: {image: ${name}}}`;
const printed = async (files: Record<string, string>, env: Record<string, string> = {}): Promise<string> =>
  /image: (.*)/.exec((await stack(files, env, 'config')).out)?.[1] ?? '';

test('without -c, the files that docker compose would use are read', async () => {
  assert.equal(await printed({ 'docker-compose.yml': image('a') }), 'a');
  const both = { 'compose.yaml': image('a'), 'compose.override.yaml': image('b') };
  assert.equal(await printed(both), 'b');
  assert.equal(await printed({ ...both, 'x.yml': image('x') }, { COMPOSE_FILE: 'compose.yaml:x.yml' }), 'x');
  assert.equal(await printed({ ...both, 'x.yml': image('x'), '.env': 'COMPOSE_FILE=x.yml' }), 'x');
  const several = await stack({ 'compose.yml': image('a'), 'docker-compose.yml': image('b') }, {}, 'config');
  assert.equal(several.err, 'Reading compose.yml, and not docker-compose.yml: name files with -c to read others.\n');
});

test('the error for a folder without a stack file names the files that it looked for', async () => {
  const { code, err } = await stack({}, {}, 'config');
  assert.equal(code, 1);
  assert.match(err, /^Error: name the stack's file with -c FILE: this folder and those above have no compose\.yaml, /);
});

test("below a project's folder, the nearest stack file above is read, with the files next to it", async () => {
  const above = { '../../compose.yaml': image('a'), '../compose.yml': image('"${B}"'), '../.env': 'B=b' };
  assert.equal(await printed(above), 'b');
  assert.equal((await stack(above, {}, 'config')).err, 'Reading ../compose.yml\n');
  assert.equal(await printed({ ...above, '../compose.override.yml': image('c') }), 'c');
  assert.equal(await printed({ ...above, 'docker-compose.yaml': image('d') }), 'd');
});

test('the name of a stack may come from its file', async () => {
  const named = { 'compose.yaml': `name: shop\n${image('a')}` };
  assert.match((await stack(named, {}, 'logs')).err, /nothing found in stack: shop/);
  assert.match((await stack(named, {}, 'deploy', '-d')).out, /^Creating service shop_web$/m);
  assert.match((await stack(named, {}, 'deploy', '-d', 'other')).out, /^Creating service other_web$/m);
});

test('otherwise a stack has the name that Compose makes of its folder', async () => {
  const deployed = async (folder: string, env = {}, top = ''): Promise<string | undefined> => {
    const file = `${folder}/compose.yaml`;
    const { out } = await stack({ [file]: top + image('a') }, env, 'deploy', '-d', '-c', file);
    return /^Creating service (.*)_web$/m.exec(out)?.[1];
  };
  assert.equal(await deployed('photos-app'), 'photos-app');
  assert.equal(await deployed('_My Photos.v2'), 'myphotosv2');
  assert.equal(await deployed('a', {}, 'name: file\n'), 'file');
  assert.equal(await deployed('b', { COMPOSE_PROJECT_NAME: 'shell' }, 'name: file\n'), 'shell');
  assert.equal(await deployed('c', { EMPTY: '' }, 'name: $EMPTY\n'), 'c');
});

test('a folder that gives no valid name is named in the error', async () => {
  const { code, err } = await stack({ '写真/compose.yaml': image('a') }, {}, 'plan', '-c', '写真/compose.yaml');
  assert.equal(code, 1);
  assert.match(err, /^Error: the stack has no name, and the folder .*\/写真 gives no valid one: give a name after/);
});

test("the files see the folder's name, and are printed even if it is too long for a deploy", async () => {
  const folder = 'x'.repeat(70);
  const file = `${folder}/compose.yaml`;
  const files = { [file]: image('"${COMPOSE_PROJECT_NAME}"') };
  assert.match((await stack(files, {}, 'config', '-c', file)).out, new RegExp(`image: ${folder}$`, 'm'));
  assert.match((await stack(files, {}, 'plan', '-c', file)).err, /shorten the name of the service or the stack/);
});

test('an env file that can be read only once, such as a pipe, also works for the search', async () => {
  let unread = 'TAG=7';
  const files = {
    'compose.yaml': image('"nginx:${TAG}"'),
    get pipe() {
      const text = unread;
      unread = '';
      return text;
    },
  };
  assert.match((await stack(files, {}, 'config', '--env-file', 'pipe')).out, /image: nginx:7/);
});

test('a folder called .env, such as a Python environment, is not read as an env file', async () => {
  const files = { 'compose.yaml': image('a'), '.env': FOLDER };
  assert.equal(await printed(files), 'a');
  assert.match((await stack(files, {}, 'config', '-c', 'compose.yaml')).out, /image: a/);
});

test('the .env that names the stack files also sets their variables, with priority over the .env next to them', async () => {
  const files = {
    '.env': 'COMPOSE_FILE=deploy/shop.yml\nCOMPOSE_PROJECT_NAME=shop\nTAG=7',
    'deploy/shop.yml': image('"nginx:${TAG}-${VARIANT}"'),
    'deploy/.env': 'TAG=6\nVARIANT=alpine',
  };
  assert.equal(await printed(files), 'nginx:7-alpine');
  assert.match((await stack(files, {}, 'deploy', '-d')).out, /^Creating service shop_web$/m);
});

test('$COMPOSE_ENV_FILES is the default of --env-file, and $COMPOSE_DISABLE_ENV_FILE turns .env off', async () => {
  const files = {
    '.env': 'COMPOSE_FILE=x.yml\nTAG=1',
    'a.env': 'TAG=2',
    'b.env': 'TAG=3',
    'x.yml': image('"x:${TAG-none}"'),
    'compose.yaml': image('"nginx:${TAG-none}"'),
  };
  const named = { COMPOSE_ENV_FILES: 'a.env,,b.env' };
  assert.equal(await printed(files, named), 'nginx:3');
  assert.match((await stack(files, named, 'config', '--env-file', '.env')).out, /image: x:1/);
  assert.equal(await printed(files, { COMPOSE_ENV_FILES: '' }), 'x:1');
  for (const yes of ['true', '1']) assert.equal(await printed(files, { COMPOSE_DISABLE_ENV_FILE: yes }), 'nginx:none');
  assert.equal(await printed(files, { COMPOSE_DISABLE_ENV_FILE: 'false' }), 'x:1');
  assert.equal(await printed(files, { COMPOSE_DISABLE_ENV_FILE: 'true', ...named }), 'nginx:3');
  const { code, err } = await stack(files, { COMPOSE_ENV_FILES: 'c.env' }, 'config');
  assert.equal(code, 1);
  assert.match(err, /c\.env/);
});

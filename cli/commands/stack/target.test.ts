import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Io } from '../../app.js';
import { liveSwarm } from '../../testing/live-swarm.js';
import { withFiles } from '../../testing/stack-files.js';

const FILES = {
  'compose.yaml': 'name: shop\nservices: {web: {image: "web:${TAG:?}", expose: [80], attach: false}}',
  '.env': 'TAG=1',
  '.env.staging': 'TAG=2',
  '.env.bad': 'TAG=bad',
};
const DIFFERS = /TAG came from \.env, and has another value now, which changes shop_web\./;

async function project(t: TestContext) {
  const { run, env } = await liveSwarm(t);
  const stack = (line: string, files: Record<string, string> = FILES, more: Record<string, string> = {}) =>
    run(`swarm stack ${line.replace(/^(deploy|plan)/, '$1 --resolve-image never')}`, {
      ...withFiles(files),
      env: { ...env, ...more },
    });
  return { stack, host: env.SWARM_HOST };
}

test('a deploy and a plan begin with their target on stderr, and ask if another env file changes a value', async (t) => {
  const { stack, host } = await project(t);
  const first = await stack('deploy');
  assert.deepEqual(first.err.split('\n', 2), [
    `Target: new stack shop on ${host}; compose.yaml; variables from .env`,
    'Ignoring unsupported options: attach',
  ]);
  assert.equal(first.out, 'Creating network shop_default\nCreating service shop_web\n');
  assert.doesNotMatch(first.err, /deprecated/);
  assert.match((await stack('plan', FILES, { TAG: '3' })).err, /^Target: stack shop .*; variables from \.env, shell\n/);
  assert.doesNotMatch((await stack('plan -c /another/checkout/compose.yaml')).out, /Warning/);
  assert.match((await stack('deploy --env-file .env.staging')).err, DIFFERS);
  assert.equal((await stack('deploy --env-file .env.staging --accept changed-variable=TAG')).code, 0);

  for (const wayBack of [
    'rollback shop',
    'deploy --env-file .env.bad --accept changed-variable --rollback-on-failure',
  ]) {
    assert.match((await stack(wayBack)).err, /^Target: stack shop on [^]*is back at revision/);
    assert.doesNotMatch((await stack('plan')).out, /Warning/);
    assert.match((await stack('plan --env-file .env.staging')).out, DIFFERS);
  }
});

test('an override file that nobody has named gets a warning, unless the cluster is on this host', async (t) => {
  const { stack, host } = await project(t);
  const files = { ...FILES, 'compose.override.yaml': 'services: {web: {environment: {MODE: development}}}' };
  // Several addresses count as remote.
  const remote = { SWARM_HOST: `${host},${host}.absent` };
  const local = await stack('plan', files);
  assert.match(local.err, /^Target: .*; compose\.yaml, compose\.override\.yaml;/);
  assert.doesNotMatch(
    local.out + (await stack('plan -c compose.yaml -c compose.override.yaml', files, remote)).out,
    /Warning/,
  );
  assert.match(
    (await stack('deploy', files, remote)).err,
    /^Warning: compose\.override\.yaml goes to a remote .*"-c compose\.yaml"/m,
  );
  const changed = await stack('deploy', { ...files, '.env': 'TAG=2' }, remote);
  assert.doesNotMatch(changed.err, /goes to a remote/);
});

test('a remote deploy reads an override file that git ignores only if -c names it, or the last deploy had it', async (t) => {
  const { run, env } = await liveSwarm(t);
  const cwd = mkdtempSync(join(tmpdir(), 'override-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const files = {
    'compose.yaml': 'name: shop\nservices: {web: {image: "web:1"}}',
    'compose.override.yaml': 'services: {web: {environment: {MODE: development}}}',
    '.gitignore': 'compose.override.yaml',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  execFileSync('git', ['init', '--quiet'], { cwd });
  const runHelper: Io['runHelper'] = (program, args) => {
    const { status, stdout } = spawnSync(program, args, { encoding: 'utf8' });
    return Promise.resolve({ code: status ?? undefined, output: stdout });
  };
  const deploy = async (flags = '', SWARM_HOST = `${env.SWARM_HOST},${env.SWARM_HOST}.absent`): Promise<string> => {
    const io = { ...withFiles(files), cwd, runHelper, env: { ...env, SWARM_HOST } };
    const { code, err } = await run(`swarm stack deploy --resolve-image never ${flags}`.trim(), io);
    assert.equal(code, 0, err);
    return err;
  };
  const hasOverride = async (): Promise<boolean> =>
    (await run('swarm service inspect --pretty shop_web')).out.includes('MODE=');

  assert.match(await deploy(), /^Leaving out compose\.override\.yaml, which git ignores/m);
  assert.equal(await hasOverride(), false);
  assert.match(await deploy('local', env.SWARM_HOST), /^Target: .*; compose\.yaml, compose\.override\.yaml;/);
  await deploy('-c compose.yaml -c compose.override.yaml');
  assert.doesNotMatch(await deploy(), /Leaving out|Warning/);
  assert.equal(await hasOverride(), true);
  await deploy('-c compose.yaml --accept omitted-file');
  await deploy();
  assert.equal(await hasOverride(), false);
});

test("staging starts no second server on production's volume", async (t) => {
  const { stack } = await project(t);
  const files = {
    'compose.yaml': 'services: {db: {image: "db:1", volumes: ["db:/data"]}}\nvolumes: {db: {name: pgdata}}',
  };
  await stack('deploy -d shop', files);
  const { code, out, err } = await stack('deploy -d staging', files);
  assert.match(err, /^Error: volume pgdata is in use by shop_db of stack shop/m);
  assert.deepEqual([code, out], [1, '']);
});

test("in a project's folder, commands that read need neither the stack's name nor its variables", async (t) => {
  const { stack } = await project(t);
  await stack('deploy');
  const clone = { 'compose.yaml': FILES['compose.yaml'] };
  for (const line of ['ps', 'services', 'history', 'diff 1', 'diff 1 1']) {
    const { code, out } = await stack(line, clone);
    assert.deepEqual([code, out], [0, (await stack(line.replace(/^\w+/, '$& shop'), {})).out], line);
  }
  assert.match(
    (await stack('ps', { ...clone, '.env': 'COMPOSE_PROJECT_NAME=other' })).err,
    /nothing found in stack: other/,
  );
  assert.match((await stack('ps', {})).err, /^Error: name the stack, or run/);
  assert.match((await stack('ps', { 'compose.yaml': 'name: [' })).err, /^Error: compose\.yaml:1/);
  assert.match((await stack('ps ""', clone)).err, /invalid stack name/);
  assert.match((await stack('logs --purge --yes', clone)).err, /needs the name of the stack/);
  assert.match((await stack('rm', clone)).err, /missing required argument/);
});

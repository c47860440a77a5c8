// Tier: promises
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execFileSync } from 'node:child_process';
import test, { type TestContext } from 'node:test';
import { runHelper } from '../../../host/run-program.js';
import { toFileError } from '../../../lib/files.js';
import type { CommitDeployJob } from '../../../model/follow/job.js';
import { makeStackFollow } from '../../../proto/follow-objects.js';
import type { FollowSpec } from '../../../proto/types.js';
import type { Io } from '../../app.js';
import { teamSwarm } from '../../testing/checkout.js';

type Files = Record<string, string>;

const IMAGE = `web@sha256:${'1'.repeat(64)}`;
const service = (name: string, keys = ''): string => `  ${name}: {image: "${IMAGE}", pull_policy: never, ${keys}}\n`;
const compose = (...services: string[]): string => `services:\n${services.join('')}`;
const web = (keys: string, top = ''): Files => ({ 'compose.yaml': compose(service('web', keys)) + top });

/** Returns functions that deploy files by hand and as a commit. Each checks the exit code, and returns the output. */
async function startShop(t: TestContext) {
  const { run, env, world, containerOf } = await teamSwarm(t);
  const state = realpathSync(mkdtempSync(join(tmpdir(), 'swarm-sources-')));
  t.after(() => rmSync(state, { recursive: true }));
  const cwd = join(state, 'checkouts/shop/checkout');
  const open = <Result>(path: string, read: (absolute: string) => Result): Result => {
    try {
      return read(resolve(cwd, path));
    } catch (error) {
      throw toFileError('FILE_UNREADABLE', path, error);
    }
  };
  const runWith = async (files: Files, line: string, code: number, io: Partial<Io>): Promise<string> => {
    rmSync(cwd, { recursive: true, force: true });
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text);
    }
    if ('.gitignore' in files) {
      execFileSync('git', ['init', '-q'], { cwd });
      execFileSync('git', ['remote', 'add', 'origin', 'git@example.com:shop.git'], { cwd });
    }
    const result = await run(`swarm stack ${line}`, {
      cwd,
      runHelper,
      readFile: (path) => open(path, (absolute) => readFileSync(absolute, 'utf8')),
      readBytes: (path) => open(path, (absolute) => readFileSync(absolute)),
      isFolder: (path) => open(path, (absolute) => statSync(absolute).isDirectory()),
      ...io,
    });
    assert.equal(result.code, code, `${line}: ${result.err}`);
    return result.err + result.out;
  };
  const deploy = (files: Files, code = 0, flags = '', shell: Files = {}) =>
    runWith(files, `deploy --resolve-image never ${flags} shop`, code, { env: { ...env, ...shell } });
  const commit = (files: Files, code = 0, settings: Partial<FollowSpec> = {}, consents: string[] = []) => {
    const { spec } = makeStackFollow({ spec: { url: 'git@example.com:shop.git', ...settings } });
    const job: CommitDeployJob = {
      ...{ stack: 'shop', spec, checkout: cwd, consents, buildLimits: { memoryBytes: 1 } },
      commit: { id: 'a'.repeat(40), author: 'Bo', subject: 'A change', is_modified: false },
    };
    return runWith(files, 'deploy-commit --format json', code, {
      readStdinBytes: () => Promise.resolve(Buffer.from(JSON.stringify(job))),
    });
  };
  const listServices = (): string[] => [...world.store.view.services.values()].map(({ spec }) => spec.name).sort();
  return { deploy, commit, listServices, readEnv: () => containerOf('shop_web').env };
}

test('an unset password or mount source is a question, and its answer holds', async (t) => {
  const { deploy, listServices } = await startShop(t);
  const redis = 'command: "redis-server --requirepass \'${REDIS_PASSWORD}\'"';
  for (const [files, effect] of [
    [web(redis), /REDIS_PASSWORD is not set, so shop_web would get an empty or incomplete password/],
    [web('environment: {ADMIN_PASSWORD: "${A}"}'), /empty or incomplete password/],
    [web('environment: ["URL=postgres://shop:${A}@db"]'), /empty or incomplete password/],
    [{ ...web('env_file: app.env'), 'app.env': 'API_TOKEN=${A}' }, /empty or incomplete password/],
    [{ ...web(redis), '.env': 'REDIS_PASSWORD=$ecret' }, /REDIS_PASSWORD names an unset variable in its env file/],
    [web('volumes: ["${DATA}/db:/data"]'), /DATA is not set, so shop_web would mount another folder/],
    [web('volumes: [{type: bind, source: "/srv/${A}", target: /data}]'), /another folder/],
    [web('volumes: ["db:/data"]', 'volumes: {db: {name: "db${A}"}}'), /another folder or volume/],
  ] as const)
    assert.match(await deploy(files, 1), new RegExp(`${effect.source}.*--accept empty-variable`));
  assert.deepEqual(listServices(), []);
  await deploy(web(redis), 0, '--accept empty-variable=REDIS_PASSWORD');
  assert.doesNotMatch(await deploy(web(redis.replace('--', '--save 1 1 --'))), /empty or incomplete password/);
  const second = { 'compose.yaml': compose(service('web', redis), service('cache', redis)) };
  assert.match(await deploy(second, 1), /so shop_cache would get an empty or incomplete password/);
});

test('optional and harmless variables meet no question', async (t) => {
  const { deploy } = await startShop(t);
  await deploy(web('init: true'));
  const optional = 'environment: {A: "${SMTP_PASSWORD:-}", B: "${TITLE}", C: "${LOG:-info}", API_TOKEN: null}';
  const files = web(
    `${optional}, volumes: ["db:/data${'${FLAGS}'}"]`,
    'volumes: {db: {}}\nx-unused: "${ROOT_PASSWORD}"',
  );
  assert.doesNotMatch(await deploy(files, 0, '', { LOG: 'debug' }), /was deployed with/);
});

test('an unset prefix of a volume is no question, unless the service runs with another volume', async (t) => {
  const { deploy, commit } = await startShop(t);
  const prefixed = (keys = '') => web(`volumes: ["\${PREFIX}db:/srv"], ${keys}`, 'volumes: {db: {}, new_db: {}}');
  await commit(prefixed());
  await deploy(web('volumes: [{type: volume, source: "${OTHER}db", target: /srv}, "/srv:/host"]', 'volumes: {db: {}}'));
  await deploy(web('volumes: ["new_db:/srv"]', 'volumes: {new_db: {}}'), 0, '--accept empty-data');
  assert.match(await deploy(prefixed(), 1), /PREFIX is not set/);
  await deploy(prefixed(), 0, '--accept older-data', { PREFIX: '' });
});

test('a mail server whose variables are all unset is no question, unlike one that only lacks its password', async (t) => {
  const { deploy, commit } = await startShop(t);
  const mail = (host: string, more = '') =>
    web(
      `environment: {SMTP_HOST: "${host}", SMTP_PORT: "\${PORT:-587}", SMTP_USER: "\${U}", SMTP_PASSWORD: "\${P}"${more}}`,
    );
  for (const [files, shell] of [
    [mail('${H}'), { H: 'mail.example.com' }],
    [mail('${H}'), { U: 'shop' }],
    [mail('mail.example.com'), {}],
    [mail('${H}', ', DB_PASSWORD: "${P}"'), {}],
    [mail('${H}', ', MAIL_DB_PASSWORD: "${P}"'), {}],
  ] as const)
    assert.match(
      await deploy(files, 1, '', shell),
      /P is not set, so shop_web would get an empty or incomplete password/,
    );
  await commit(mail('${H}'));
  await deploy(mail('${H}', ', MAIL_TOKEN: "${T}"'));
});

test('a commit asks about each unset variable, once', async (t) => {
  const { commit } = await startShop(t);
  const files = (suffix: string) => web(`environment: {A: "\${TITLE}${suffix}", B: "\${OPTIONAL:-}"}`);
  assert.match(await commit(files('1'), 1), /"missing_consents": ?\[\s*"EMPTY_VARIABLE=TITLE@\w+"\s*\]/);
  await commit(files('1'), 0, {}, ['EMPTY_VARIABLE=TITLE']);
  await commit(files('2'));
});

const REGIONAL = web('environment: {A: "${REGION:-dev}", B: "${LEVEL:-info}", C: "${SAME:-1}", D: "${NEVER:-1}"}');

test('the first commit names each variable that would change, and logs no value', async (t) => {
  const { deploy, commit, readEnv } = await startShop(t);
  await deploy({ ...REGIONAL, '.env': 'LEVEL=pl4nted' }, 0, '', { REGION: 'pl4nted', SAME: '1' });
  const before = readEnv();
  const committed = { ...REGIONAL, '.env': 'LEVEL=warn' };
  const output = await commit(committed, 1);
  const plan = /"plan": ?"(?:[^"\\]|\\.)*"/;
  assert.match(plan.exec(output)?.[0] ?? '', /environment.A: pl4nted -> dev/, 'only who may deploy gets the plan');
  assert.match(output, /"downtimes": ?\[\s*"Downtime: shop_web is down/);
  const question = output.replace(plan, '');
  assert.match(question, /^ {2}update service shop_web\n {4}environment.A: \(hidden\) -> \(hidden\)$/m);
  assert.match(question, /REGION came from the shell, and is not set now.*LEVEL came from .* another value/);
  assert.doesNotMatch(question, /pl4nted|SAME|NEVER/);
  await commit(committed, 1, {}, ['CHANGED_VARIABLE=REGION']);
  assert.deepEqual(readEnv(), before);
  await commit(committed, 0, {}, ['CHANGED_VARIABLE=REGION', 'CHANGED_VARIABLE=LEVEL']);
  await commit({ ...REGIONAL, '.env': 'REGION=eu' });
  assert.deepEqual(readEnv(), ['A=eu', 'B=info', 'C=1', 'D=1']);
});

test('a commit that has changed nothing makes the later ones harmless', async (t) => {
  const { deploy, commit } = await startShop(t);
  await deploy(REGIONAL, 0, '', { REGION: 'prod' });
  await commit({ ...REGIONAL, '.env': 'REGION=prod' });
  await commit({ ...REGIONAL, '.env': 'REGION=eu' });
});

test('a deploy asks if a value changes because its source is gone, but not after an edit of that source', async (t) => {
  const { deploy, readEnv } = await startShop(t);
  await deploy({ ...REGIONAL, '.env': 'REGION=prod' });
  await deploy({ ...REGIONAL, '.env': 'REGION=eu' });
  assert.match(await deploy(REGIONAL, 1), /REGION came from \.env, and is not set now/);
  await deploy(REGIONAL, 0, '', { REGION: 'us', LEVEL: 'debug' });
  assert.match(await deploy(REGIONAL, 1, '', { LEVEL: 'warn' }), /^Error: REGION came from the shell/m);
  assert.equal(readEnv()[0], 'A=us');
  const scaled = web('deploy: {replicas: "${REPLICAS:-1}"}');
  await deploy(scaled, 0, '--detach', { REPLICAS: '0' });
  await deploy(scaled);

  const optional = web('env_file: [{path: local.env, required: false}]');
  await deploy({ ...optional, 'local.env': 'MODE=fast' });
  assert.match(await deploy(optional, 1), /MODE came from local\.env, and is not set now/);
});

const TWO_FILES = { 'compose.yaml': compose(service('web')), 'db.yaml': compose(service('db')) };

test('a commit removes what it has deleted, and leaves running what it does not select', async (t) => {
  const { deploy, commit, listServices } = await startShop(t);
  await deploy(TWO_FILES, 0, '-c compose.yaml -c db.yaml');
  await commit(TWO_FILES);
  await deploy({ ...TWO_FILES, ...web('init: true') }, 0, '-c compose.yaml --accept omitted-file');
  assert.match(await commit(TWO_FILES), /shop_db is not in the file, and stays/);
  assert.deepEqual(listServices(), ['shop_db', 'shop_web']);

  const profiled = { 'compose.yaml': compose(service('web', 'init: true'), service('db', 'profiles: [data]')) };
  await deploy(profiled, 0, '--profile data');
  assert.match(await commit(profiled), /shop_db is in no active profile, and stays/);
  assert.deepEqual(listServices(), ['shop_db', 'shop_web']);
  await commit(TWO_FILES, 0, { profiles: ['data'] });
  assert.deepEqual(listServices(), ['shop_web']);
});

test('a commit that selects no service fails', async (t) => {
  const { deploy, commit, listServices } = await startShop(t);
  const files = web('profiles: [prod]');
  await deploy(files, 0, '--profile prod');
  assert.match(await commit(files, 1), /selects no service/);
  assert.deepEqual(listServices(), ['shop_web']);
});

test('a deploy asks if it leaves out a file of the services that it changes', async (t) => {
  const { deploy, readEnv } = await startShop(t);
  const files = {
    ...TWO_FILES,
    '.gitignore': '',
    'prod.yaml': 'services: {web: {environment: [MODE=prod]}}',
    'staging.yaml': 'services: {web: {environment: [MODE=staging]}}',
  };
  await deploy(files, 0, '-c compose.yaml -c prod.yaml');
  await deploy(files, 0, '-c db.yaml');
  for (const flags of ['-c compose.yaml', '-c compose.yaml -c staging.yaml'])
    assert.match(await deploy(files, 1, flags), /leaves out prod\.yaml, and so changes or removes shop_web\./);
  assert.deepEqual(readEnv(), ['MODE=prod']);
  const { 'prod.yaml': _, ...renamed } = files;
  await deploy(renamed, 0, '-c compose.yaml -c staging.yaml');
  await deploy({ ...renamed, 'db.yaml': compose(service('db', 'init: true')) }, 0, '-c db.yaml');
});

// Tier: promises
import assert from 'node:assert/strict';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { decodeText } from '../../lib/decode-text.js';
import { swarmError } from '../../lib/errors.js';
import { toFileError } from '../../lib/files.js';
import type { CommitDeployJob } from '../../model/follow/job.js';
import { FILE_LISTINGS } from '../../model/follow/listings.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import type { FollowSpec } from '../../proto/types.js';
import { liveSwarm } from '../testing/live-swarm.js';
import { withFiles } from '../testing/stack-files.js';

const PRIVATE = 'only-on-the-manager';
const IMAGE = `web@sha256:${'1'.repeat(64)}`;
const FILES = {
  'private/env': `KEY=${PRIVATE}`,
  'private/compose.yaml': `services: {web: {image: ${PRIVATE}}}`,
  'private/Dockerfile': PRIVATE,
  'compose.yaml': `services: {web: {image: ${PRIVATE}}}`,
  'checkout/common.env': 'KEY=inside',
  'checkout/app/Dockerfile': 'FROM scratch',
  'checkout/site/theme/.keep': '',
  'checkout/empty/.keep': '',
};
const LINKS = {
  'checkout/out': '../private',
  'checkout/shop/in.env': '../common.env',
  'checkout/linked/Dockerfile': '../../private/Dockerfile',
  'checkout/ignoring/.dockerignore': '../../private/env',
  'checkout/dotenv/.env': '../../private/env',
};

/** Returns a function that deploys a commit with this Compose file. `opened` has the real path of each file read. */
async function createCheckout(t: TestContext) {
  const { run, env, world } = await liveSwarm(t);
  const state = realpathSync(mkdtempSync(join(tmpdir(), 'swarm-checkout-')));
  t.after(() => rmSync(state, { recursive: true }));
  const root = join(state, 'checkouts/shop');
  const place = (path: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  for (const [path, text] of Object.entries(FILES)) writeFileSync(place(path), text);
  for (const [path, target] of Object.entries(LINKS)) symlinkSync(target, place(path));
  writeFileSync(join(root, FILE_LISTINGS.index), `160000 ${'1'.repeat(40)} 0\tsite/theme\0`);
  writeFileSync(join(root, FILE_LISTINGS.lfs), '');
  const opened: string[] = [];
  const open = <Result>(path: string, read: () => Result): Result => {
    try {
      opened.push(realpathSync(path));
      return read();
    } catch (error) {
      throw toFileError('FILE_UNREADABLE', path, error);
    }
  };
  const deploy = async (compose: string | undefined, settings: Partial<FollowSpec> = {}, consents: string[] = []) => {
    const { spec } = makeStackFollow({ spec: { url: 'git@example.com:shop.git', ...settings } });
    if (compose !== undefined) writeFileSync(join(root, 'checkout', spec.folder, 'compose.yaml'), compose);
    const job: CommitDeployJob = {
      ...{ stack: 'shop', spec, checkout: join(root, 'checkout'), listingsFolder: root, consents },
      commit: { id: 'a'.repeat(40), author: 'Bo', subject: 'A change', is_modified: false },
      buildLimits: { memoryBytes: 1 },
    };
    return run('swarm stack deploy-commit', {
      env: { ...env, OF_THE_DAEMON: PRIVATE, PATH: '/nowhere' },
      readStdinBytes: () => Promise.resolve(Buffer.from(JSON.stringify(job))),
      readFile: (path) => {
        const decoded = decodeText(open(path, () => readFileSync(path)));
        if ('text' in decoded) return decoded.text;
        throw swarmError('FILE_UNREADABLE', { path, detail: decoded.error });
      },
      readBytes: (path) => open(path, () => readFileSync(path)),
      isFolder: (path) => open(path, () => statSync(path).isDirectory()),
    });
  };
  const listOpenedOutside = (): string[] => opened.filter((path) => !path.startsWith(`${root}/checkout/`));
  return { root, run, world, deploy, listOpenedOutside };
}

const web = (settings: string): string => `services: {web: {image: "${IMAGE}", pull_policy: never, ${settings}}}\n`;

test('no key of a stack file reads a file outside the checkout', async (t) => {
  const { root, deploy, listOpenedOutside } = await createCheckout(t);
  for (const folder of ['out', '../private', `${root}/private`, '${PWD}/../private'])
    for (const compose of [
      web(`env_file: "${folder}/env"`),
      web(`extends: {file: "${folder}/compose.yaml", service: web}`),
      `include: ["${folder}/compose.yaml"]`,
      `${web('secrets: [key]')}secrets: {key: {file: "${folder}/env"}}`,
      `${web('configs: [key]')}configs: {key: {file: "${folder}/env"}}`,
      web(`security_opt: ["seccomp=${folder}/env"]`),
      web(`build: "${folder}"`),
      web(`build: {context: app, dockerfile: "${folder.replace(/^(?=out|\.\.)/, '../')}/Dockerfile"}`),
      web(`build: {context: app, additional_contexts: {more: "${folder}"}}`),
      `${web('build: {context: app, secrets: [key]}')}secrets: {key: {file: "${folder}/env"}}`,
      ...(folder.includes('/private') && !folder.startsWith('..') ? [] : [web(`volumes: ["./${folder}:/x:ro"]`)]),
    ]) {
      const { code, err } = await deploy(compose, { role: 'admin' });
      assert.match(err, /(outside|out of) the repository/, compose);
      assert.deepEqual([code, err.includes(PRIVATE)], [1, false], compose);
    }
  for (const [compose, settings] of [
    [web('build: linked'), {}],
    [web('build: ignoring'), {}],
    [web('build: "${PWD}/out/.."'), {}],
    [web('init: true'), { folder: 'dotenv' }],
    [undefined, { folder: 'out' }],
    [undefined, { compose_files: ['out/compose.yaml'] }],
  ] as [string | undefined, Partial<FollowSpec>][])
    assert.match((await deploy(compose, settings)).err, /a link leads out of the repository/, compose);
  assert.deepEqual(listOpenedOutside(), []);
});

test('a folder without a Compose file does not get the project above it, and an override file is named', async (t) => {
  const { root, deploy, world } = await createCheckout(t);
  writeFileSync(join(root, 'checkout/compose.yaml'), web('init: true'));
  assert.match((await deploy(undefined, { folder: 'empty' })).err, /--folder PATH.* has no compose\.yaml/);
  assert.deepEqual(world.revisions, []);
  writeFileSync(join(root, 'checkout/compose.override.yaml'), 'services: {web: {environment: [DEBUG=1]}}');
  assert.match((await deploy(undefined)).err, /compose\.override\.yaml goes to a remote cluster/);
});

test("links within the checkout work, and the daemon's variables are unset", async (t) => {
  const { deploy, world } = await createCheckout(t);
  const compose = web('env_file: in.env, environment: [OF_THE_DAEMON, "HOST=${SWARM_HOST:-unset}"]');
  const { code, err } = await deploy(compose, { folder: 'shop' });
  assert.equal(code, 0, err);
  assert.deepEqual(
    world.named('shop_web').spec.task_template.container_spec.env.filter((pair) => pair.includes('=')),
    ['HOST=unset', 'KEY=inside'],
  );
  const { commit, name, sources, rollback_on_failure } = world.revisions[0] ?? assert.fail('no revision');
  assert.deepEqual(
    [commit?.author, name, sources?.files, rollback_on_failure],
    ['Bo', 'aaaaaaa A change', ['shop/compose.yaml'], true],
  );
});

test('an env file that is not committed gets advice, and the log has no line of a stack file', async (t) => {
  const { deploy } = await createCheckout(t);
  const { err } = await deploy(web('env_file: .env, environment: [PASSWORD=hunter2]'));
  assert.match(err, /compose\.yaml:1:\d+: .* \.env: the commit has no such file.*"swarm stack env import"/);
  assert.doesNotMatch(err, /hunter2/);
  assert.equal((await deploy(web('env_file: [{path: .env, required: false}]'))).code, 0);
});

test('a failed upgrade is not rolled back to the older image, nor is a later commit until one has succeeded', async (t) => {
  const { deploy, world } = await createCheckout(t);
  const deployVersion = (digit: number, mode: string) =>
    deploy(
      `${web(`volumes: ["data:/data"], environment: [MODE=${mode}]`)}volumes: {data: {}}`.replace(
        'sha256:1',
        `sha256:${digit}`,
      ),
      {},
      ['UPGRADE_WITHOUT_BACKUP'],
    );
  world.fails = ({ spec }) => spec.container_spec.env.includes('MODE=broken');
  const codes = [];
  for (const [digit, mode] of [
    [1, 'old'],
    [2, 'broken'],
    [3, 'broken'],
    [3, 'fixed'],
    [3, 'broken'],
  ] as const)
    codes.push((await deployVersion(digit, mode)).code);
  assert.deepEqual(codes, [0, 1, 1, 0, 1]);
  assert.deepEqual(
    world.revisions.map(({ restores }) => restores),
    [0, 0, 0, 0, 0, 4],
  );
});

test('builds that reach the host, submodules, and mounts of the checkout are refused', async (t) => {
  const { deploy } = await createCheckout(t);
  for (const settings of [
    ...['ssh: [default]', 'network: host', 'network: other_stack', 'privileged: true', 'entitlements: [network.host]'],
    ...['cache_from: ["type=local,src=/etc"]', 'cache_to: ["type=local,dest=/etc"]'],
    ...['additional_contexts: {a: "oci-layout:///var/lib"}', 'additional_contexts: {"a=/etc/": app}'],
  ])
    assert.match((await deploy(web(`build: {context: app, ${settings}}`))).err, /cannot use this "/, settings);
  assert.match((await deploy(web('build: "https://example.invalid/shop.git"'))).err, /cannot use this "context"/);
  for (const settings of ['build: .', 'volumes: ["./site:/site:ro"]', 'env_file: site/theme/env'])
    assert.match((await deploy(web(settings))).err, /site\/theme, which is a submodule/, settings);
  const volume = 'volumes: {data: {driver_opts: {type: none, o: bind, device: "${PWD}/app"}}}';
  const { err } = await deploy(web('volumes: ["data:/data"]') + volume, { role: 'admin' });
  assert.match(err, /mounts a path in the checkout/);
});

test('a submodule that the ignore file of a build or a mount lists is not needed', async (t) => {
  const { root, deploy } = await createCheckout(t);
  const isRefused = async (settings: string, files: Record<string, string>): Promise<boolean> => {
    for (const [path, text] of Object.entries(files)) writeFileSync(join(root, 'checkout', path), text);
    const { err } = await deploy(web(settings));
    assert.match(err, /which is a submodule|cannot run the docker command/);
    return err.includes('which is a submodule');
  };
  assert.equal(await isRefused('build: .', { '.dockerignore': 'site\r\n' }), false);
  assert.equal(await isRefused('build: .', { '.dockerignore': 'site\n!site/theme/css' }), true);
  assert.equal(await isRefused('build: .', { 'Dockerfile.dockerignore': '**/theme/*' }), false);
  assert.equal(await isRefused('build: site/theme', { 'site/theme/.dockerignore': '*' }), true);
  const named = 'build: {context: app, additional_contexts: {more: site}}';
  assert.equal(await isRefused(named, { 'app/.dockerignore': 'theme' }), true);
  assert.equal(await isRefused(named, { 'site/.dockerignore': 'theme' }), false);
  assert.equal(await isRefused('volumes: ["./site:/site:ro"], build: app', { '.swarmignore': 'theme/' }), false);
});

test("a commit's files get its id", async (t) => {
  const { deploy, world } = await createCheckout(t);
  const { err } = await deploy(web('environment: ["VERSION=${SWARM_COMMIT:?}"]'));
  assert.match(err, /; no variables$/m);
  assert.deepEqual(world.named('shop_web').spec.task_template.container_spec.env, [`VERSION=${'a'.repeat(40)}`]);
});

test("a commit's log names its files, and not the daemon's socket", async (t) => {
  const { deploy } = await createCheckout(t);
  const { code, err } = await deploy(web('init: true'), { folder: 'app' });
  assert.equal(code, 0, err);
  assert.match(err, /^Target: new stack shop; app\/compose\.yaml; no variables$/m);
});

test("an export gives a commit's files their paths in the repository", async (t) => {
  const { root, run, deploy } = await createCheckout(t);
  writeFileSync(join(root, 'checkout/app/.env'), 'TAG=1');
  const settings = 'env_file: ../common.env, configs: [a], environment: [TAG=$TAG, AT=$PWD]';
  const deployed = await deploy(`${web(settings)}configs: {a: {file: Dockerfile}}`, { folder: 'app' });
  assert.equal(deployed.code, 0, deployed.err);
  const folder = join(root, 'exported');
  const { err } = await run(`swarm stack export -o ${folder} shop`);
  const paths = readdirSync(folder, { recursive: true }).sort();
  assert.deepEqual(paths, ['app', 'app/.env', 'app/Dockerfile', 'app/compose.yaml', 'common.env']);
  assert.deepEqual([readFileSync(join(folder, 'app/.env'), 'utf8'), err], ['TAG=1\n', '']);
});

const ENCRYPTED_VALUE = 'ENC[AES256_GCM,data:c2VjcmV0,iv:aXY=,tag:dGFn,type:str]';
const ENCRYPTED = {
  'git-crypt': '\0GITCRYPT\0\u0001ciphertext',
  SOPS: `PW=${ENCRYPTED_VALUE}\nsops_mac=${ENCRYPTED_VALUE}\nsops_version=3.9.0\n`,
};

for (const [tool, content] of Object.entries(ENCRYPTED)) {
  const createEncryptedCheckout = async (t: TestContext) => {
    const checkout = await createCheckout(t);
    for (const path of ['.env', 'key', 'app/key', 'more.yaml'])
      writeFileSync(join(checkout.root, 'checkout', path), content);
    return checkout;
  };

  test(`a file that ${tool} has encrypted is refused if the stack needs it`, async (t) => {
    const { deploy, world } = await createEncryptedCheckout(t);
    for (const [compose, remedy] of [
      [web('environment: ["PW=${PW:-none}"]'), 'swarm stack env import'],
      [web('environment: [PW]'), 'swarm stack env import'],
      [web('env_file: key'), 'swarm stack env import'],
      [`${web('secrets: [key]')}secrets: {key: {file: key}}`, 'swarm stack env set'],
      [`${web('configs: [key]')}configs: {key: {file: key}}`, 'swarm stack env set'],
      [`${web('build: {context: app, secrets: [key]}')}secrets: {key: {file: key}}`, 'pipeline'],
      [web('volumes: ["./key:/key:ro"]'), 'swarm stack env set'],
      [web('volumes: ["./app:/app"]'), '.swarmignore'],
      ['include: [more.yaml]', 'swarm stack env set'],
      [content, 'swarm stack env set'],
    ] as const) {
      const { code, err } = await deploy(compose);
      assert.ok(code === 1 && err.includes(`is encrypted by ${tool}`) && err.includes(remedy), `${compose}: ${err}`);
    }
    assert.deepEqual(world.revisions, []);
  });

  test(`a file that ${tool} has encrypted is left alone if nothing needs it, or the app decrypts it`, async (t) => {
    const { deploy, run } = await createEncryptedCheckout(t);
    const secrets = 'secrets: {key: {file: key}}';
    const expectDeployed = async (compose: string): Promise<void> => {
      const { code, err } = await deploy(compose);
      assert.equal(code, 0, `${compose}: ${err}`);
    };
    await expectDeployed(web('init: true') + secrets);
    await expectDeployed(web('secrets: [{source: key, target: key.enc}]') + secrets);
    await expectDeployed(web(`secrets: [key], command: "${tool.toLowerCase()} decrypt"`) + secrets);
    assert.match((await run('swarm stack env import shop key', withFiles({ key: content }))).err, /is encrypted by/);
    assert.equal((await run('swarm stack env import shop', withFiles({ '.env': 'PW=hunter22' }))).code, 0);
    await expectDeployed(web('env_file: .env, environment: ["A=${PW}", "B=${OTHER:-none}"]'));
  });
}

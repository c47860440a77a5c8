// Tier: promises
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { teamSwarm } from '../../../testing/checkout.js';

const PLANTED = 'pl4nted';
const SHOP = {
  'compose.yaml': 'services: {web: {image: "web:${TAG}", environment: {KEY: "${KEY}", LOG: "${LOG:-info}"}}}',
};
const DOTENV = `TAG=latest\nKEY=${PLANTED}\nUNUSED=1\n`;
const QUIET = /^Target: [^\n]*\nStack shop: \d+ unchanged\n(= .*\n)*$/;

/** A stack that runs with the imported `.env`. */
async function importedShop(t: TestContext, files: Record<string, string> = SHOP, dotenv = DOTENV) {
  const team = await teamSwarm(t);
  const ana = team.folder({ ...files, '.env': dotenv });
  await ana('env import shop');
  await ana('deploy shop');
  const shell = (variables: Record<string, string> = {}, more: Record<string, string> = {}) =>
    team.folder({ ...files, ...more }, { env: { ...team.env, ...variables } });
  const storedTag = async () => /^TAG +(\S+)/m.exec(await ana('env ls shop'))?.[1];
  return { ...team, ana, shell, storedTag, image: () => team.containerOf('shop_web').image };
}

test('a tag from the shell is refused after an import, and --set-env deploys it', async (t) => {
  const { world, shell, storedTag, image } = await importedShop(t);
  const ci = shell({ TAG: 'abc123' });
  for (const line of ['deploy shop', 'plan shop'])
    assert.match(await ci(line, 1), /--set-env TAG.*unset TAG.*TAG: "abc123" in the shell, but "latest"/s);
  assert.match(await ci('deploy --format json shop', 1), /"code":"VARIABLE_CONFLICT"/);
  assert.match(await shell({ TAG: 'latest', UNUSED: '2' })('plan shop'), QUIET);
  for (const line of ['plan --set-env TAG shop', 'deploy --dry-run --set-env TAG shop'])
    assert.match(await ci(line), /web:latest -> web:abc123.*stores TAG/s);
  assert.deepEqual([image(), await storedTag()], ['web:latest', 'latest']);

  await ci('deploy --set-env TAG shop');
  assert.deepEqual([image(), await storedTag(), world.revisions.length], ['web:abc123', 'abc123', 2]);
  await ci('deploy --set-env TAG shop');
  assert.equal(world.revisions.length, 2);
  assert.match(await shell()('plan shop'), QUIET);
});

test('a refused deploy stores nothing of --set-env', async (t) => {
  const { shell, world } = await importedShop(t);
  const state = () => [[...world.store.view.secrets.values()].length, world.store.view.variableSets.get('shop')];
  const before = state();
  assert.match(await shell()('deploy --set-env "TAG=no tag" --set-env KEY=new shop', 1), /image/);
  assert.match(await shell()('deploy --set-env TGA=2 shop', 1), /do not use TGA/);
  assert.match(await shell()('deploy --set-env TAG shop', 1), /TAG is not set/);
  assert.match(await shell({ TAG: '' })('deploy --set-env TAG shop', 1), /TAG is empty/);
  assert.match(await shell()('deploy --set-env KEY=gr\ufffdn shop', 1), /not valid UTF-8/);
  assert.deepEqual(state(), before);
});

test('a rollback takes back the values of --set-env, so that the next deploy does not undo it', async (t) => {
  const { ana, shell, storedTag, image, containerOf } = await importedShop(t);
  const ci = shell();
  await ci('deploy --rollback-on-failure --set-env TAG=bad --set-env KEY=new --set-env LOG=debug shop', 1);
  assert.deepEqual([image(), await storedTag()], ['web:latest', 'latest']);
  assert.doesNotMatch(await ana('env ls shop'), /LOG/);
  assert.doesNotMatch(await ci('plan shop'), / -> /);

  await ci('deploy --set-env TAG=2 --set-env KEY=new shop');
  assert.deepEqual(containerOf('shop_web').env, ['KEY=new', 'LOG=info']);
  await ci('deploy --set-env TAG=bad shop', 1);
  assert.equal(await storedTag(), 'bad');
  await ci('rollback shop');
  assert.deepEqual([image(), await storedTag()], ['web:2', '2']);
  await ci('rollback shop 1');
  assert.deepEqual([image(), await storedTag()], ['web:latest', 'latest']);
  assert.doesNotMatch(await ci('plan shop'), / -> /);

  await ci('env set shop TAG=staged');
  await ci('rollback shop 4');
  assert.deepEqual([image(), await storedTag()], ['web:2', 'staged']);
});

test('--set-env gives a new stack its variables, sealed where they can be', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  await folder(SHOP)(`deploy --set-env TAG=1 --set-env KEY=${PLANTED} shop`);
  assert.deepEqual(containerOf('shop_web').env, [`KEY=${PLANTED}`, 'LOG=info']);
  assert.match(await folder({})('env ls shop'), /KEY +\(sealed\).*\nTAG +1 /);
});

test('a sealed variable from the shell is compared too, and no message has it', async (t) => {
  const { shell, containerOf, transcript } = await importedShop(t);
  assert.match(await shell({ KEY: PLANTED })('plan shop'), QUIET);
  const ci = shell({ KEY: `${PLANTED}-2` });
  assert.match(await ci('deploy shop', 1), /KEY: another value in the shell/);
  await ci('deploy --set-env KEY shop');
  assert.equal(containerOf('shop_web').env[0], `KEY=${PLANTED}-2`);
  assert.doesNotMatch(transcript.join(''), new RegExp(PLANTED));
});

test('the shell counts wherever Compose would have used it', async (t) => {
  const web = (keys: string) => ({ 'compose.yaml': `services: {web: {image: "web:1", ${keys}}}` });
  const { shell } = await importedShop(
    t,
    { 'compose.yaml': 'services: {web: {image: "web:${TAG}"}}' },
    'TAG=1\nCOMPOSE_PROFILES=a',
  );
  const base = { 'base.yaml': 'services: {base: {image: "web:${TAG}"}}' };
  for (const files of [
    web('environment: [TAG]'),
    { ...web('extends: {file: base.yaml, service: base}'), ...base },
    { 'compose.yaml': 'include: [base.yaml]', ...base },
    { ...web('env_file: [{path: web.env}]'), 'web.env': 'RELEASE=v${TAG}' },
    { ...web('env_file: web.env'), 'web.env': 'TAG' },
  ])
    assert.match(await shell({ TAG: '2' }, files)('plan shop', 1), /TAG: /);
  const derived = { ...web('command: "${RELEASE}"'), 'ci.env': 'RELEASE=v${TAG}' };
  assert.match(await shell({ TAG: '2' }, derived)('plan --env-file ci.env shop', 1), /TAG: /);
  assert.match(await shell({ COMPOSE_PROFILES: 'b' })('plan shop', 1), /COMPOSE_PROFILES: "b"/);
  await shell({ TAG: '2' }, web('env_file: .env'))('plan shop');
});

test('a value that an imported .env builds from the shell counts as that of the shell', async (t) => {
  const dotenv = 'TAG=1\nIMAGE=web:${TAG}';
  const { shell, ana } = await importedShop(t, { 'compose.yaml': 'services: {web: {image: "${IMAGE}"}}' }, dotenv);
  assert.match(await ana('plan shop'), QUIET);
  assert.match(
    await shell({ TAG: '2' }, { '.env': dotenv })('plan shop', 1),
    /IMAGE: "web:2" in the shell.*\.env builds it/,
  );
});

test('variables that every login sets refuse no deploy', async (t) => {
  const files = { 'compose.yaml': 'services: {web: {image: "web:1", environment: [USER, HOSTNAME, PWD, URL]}}' };
  const dotenv = 'USER=shop\nHOSTNAME=shop.example.com\nPWD=x\nURL=db://${USER}';
  const { shell } = await importedShop(t, files, dotenv);
  const text = await shell({ USER: 'ana', HOSTNAME: 'laptop', PWD: '/home/ana' }, { '.env': dotenv })('deploy shop');
  assert.match(text, /Warning: .*HOSTNAME, PWD,? (and )?USER/);
  assert.doesNotMatch(text, /URL/);
});

test('an imported file causes a warning only when it has changed', async (t) => {
  const { ana, shell } = await importedShop(t);
  const planWith = (dotenv: string) => shell({}, { '.env': dotenv })('plan shop');
  assert.match(await ana('plan shop'), QUIET);
  assert.match(await planWith(`# a comment\n${DOTENV}UNUSED=2`), QUIET);
  for (const line of ['TAG=2', 'KEY=dev', 'LOG=debug'])
    assert.match(await planWith(DOTENV + line), new RegExp(`Warning: \\.env .*${line.slice(0, 3)}\\b`));

  await ana('deploy --set-env TAG=2 shop');
  await ana('deploy --set-env TAG=3 shop');
  await ana('env set shop KEY=rotated');
  assert.match(await ana('plan shop'), QUIET);
  assert.match(await planWith(`${DOTENV}TAG=4`), /Warning: \.env .*TAG/);
});

test("a service's env_file that was imported raw is compared as it is written", async (t) => {
  const { folder } = await teamSwarm(t);
  const files = { 'compose.yaml': 'services: {web: {image: "web:1", env_file: web.env}}', 'web.env': 'A="quoted"' };
  await folder(files)('env import --raw shop web.env');
  await folder(files)('deploy shop');
  assert.match(await folder(files)('plan shop'), QUIET);
  assert.match(await folder({ ...files, 'web.env': 'A=b' })('plan shop'), /Warning: web\.env .*A\b/);
});

const DERIVED = 'TAG=1\nBASE=web:${TAG}\nIMAGE=${BASE}';

for (const keys of ['', 'environment: [TAG]'])
  for (const more of [{}, { '.env': DERIVED }] as Record<string, string>[])
    test(`a new tag never ships the image that was built from the old {${keys}} ${Object.keys(more).join()}`, async (t) => {
      const files = { 'compose.yaml': `services: {web: {image: "\${IMAGE}", ${keys}}}` };
      const { ana, shell, image } = await importedShop(t, files, DERIVED);
      assert.match(await ana('env import shop'), /Warning: \.env:3: IMAGE is built from BASE, TAG/);
      assert.match(await shell({ TAG: '1' }, more)('plan shop'), QUIET);
      assert.match(await shell({}, more)('deploy --set-env TAG=2 shop', 1), /--set-env IMAGE=/);
      const ci = shell({ TAG: '2' }, more);
      const refusal = await ci('deploy shop', 1);
      assert.match(refusal, /"unset TAG"/);
      assert.doesNotMatch(refusal, /env rm/);
      await ci(`deploy ${/add "(.*?)"/.exec(refusal)?.[1]?.replace('VALUE', 'web:2')} shop`);
      assert.equal(image(), 'web:2');
      assert.match(await ci('plan shop'), QUIET);
      await shell({ TAG: '1' }, more)('plan shop', 1);
      assert.match(await ana('env set shop TAG=3'), /Warning: IMAGE keeps its value.*TAG/);
    });

test('a variable of the shell that an imported one was built from, and that is not stored, is named', async (t) => {
  const files = { 'compose.yaml': 'services: {web: {image: "${IMAGE}"}}' };
  const { shell } = await importedShop(t, files, 'IMAGE=web:${TAG:-1}');
  assert.match(await shell({ TAG: '1' })('plan shop'), /Warning: .*TAG.*IMAGE/);
  assert.match(await shell({ TAG: '2' })('plan shop', 1), /TAG: another value in the shell than at the import/);
  assert.match(await shell()('plan --set-env TAG=2 shop', 1), /--set-env IMAGE=/);
});

test('a refusal advises env rm only where that works, and a sealed value is kept first', async (t) => {
  const files = { 'compose.yaml': 'services: {web: {image: "web:${TAG}", environment: {A: "${A}", KEY: "${KEY}"}}}' };
  const { shell, ana, image } = await importedShop(t, files, `${DOTENV}A=1`);
  await ana('env set --plain shop A=1');
  assert.doesNotMatch(await shell({ A: '2' })('plan shop', 1), /env rm/);
  const sealed = await shell({ KEY: 'dev' })('plan shop', 1);
  assert.match(sealed, /unset KEY.*[Dd]ata may depend.*--set-env KEY/);
  assert.doesNotMatch(sealed, /env rm/);
  assert.match(await shell({ TAG: '2' })('plan shop', 1), /"swarm stack env rm shop TAG"/);
  await ana('env rm shop TAG');
  await shell({ TAG: '2' })('deploy shop');
  assert.equal(image(), 'web:2');
});

test('an unchanged imported file causes no warning after env rm', async (t) => {
  const files = { 'compose.yaml': 'services: {web: {image: "web:1", env_file: .env}}' };
  const { ana, shell } = await importedShop(t, files, 'A=1\nOLD=1');
  await ana('env rm shop OLD');
  assert.match(await ana('plan shop'), QUIET);
  assert.match(await shell({}, { '.env': 'A=1\nOLD=1\nNEW=1' })('plan shop'), /Warning: \.env .* in NEW\./);
  await ana('env set shop OLD=2');
  assert.match(await ana('plan shop'), QUIET);
});

// Tier: promises
/** The command deploys from a checkout, and the web UI edits what the managers have stored of it. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { limits } from '../../../lib/limits.js';
import { shop } from '../../../manager/testing/deploys.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import { decode, edit, startEditor } from '../testing/editor.js';

const PLANTED = 'pl4nted';
const SHOP = { 'compose.yaml': `# ${PLANTED}\n\nservices: {web: {image: "web:1", environment: {MODE: one}}}` };

async function start(t: TestContext) {
  const editor = await startEditor(t);
  const { open } = editor;
  const readMode = async () => /MODE: (\w+)/.exec(decode((await open()).files[0]?.data ?? ''))?.[1];
  return { ...editor, readMode };
}

const PROJECT = {
  'compose.yaml': `
include: [extra.yml]
services:
  web:
    extends: {file: base.yml, service: base}
    image: web:\${TAG}
    environment: {MODE: one, KEY: "\${KEY}", PEM: "\${PEM}", FROM_SHELL: }
    env_file: [{path: web.env}]
    secrets: [from_file, from_shell]
    configs: [site]
  debug: {image: debug, profiles: [debug]}
secrets: {from_file: {file: key.txt}, from_shell: {environment: TOKEN}}
configs: {site: {file: site.conf}}`,
  'prod.yml': 'services: {web: {deploy: {replicas: 2}}}',
  'base.yml': 'services: {base: {command: [serve]}}',
  'extra.yml': 'services: {extra: {image: "extra:${TAG}"}}',
  'web.env': 'URL=https://${DOMAIN}',
  'site.conf': 'listen 80',
  'key.txt': `${PLANTED}-file`,
  '.env': `TAG=1\nPEM="a\\nb"\nKEY=${PLANTED}-local\nUNUSED=${PLANTED}-unused`,
};
const SHELL = { TOKEN: `${PLANTED}-token`, OTHER: `${PLANTED}-other`, FROM_SHELL: 'yes', DOMAIN: 'shop.test' };

test('edit: the stored files deploy as the checkout does, and hold no secret and no unused variable', async (t) => {
  const { folder, env, open, plan, deploy, containerOf, world } = await start(t);
  const ana = folder(PROJECT, { env: { ...env, ...SHELL } });
  await ana('env set shop KEY=sealed-value');
  await ana('deploy -c compose.yaml -c prod.yml --profile debug shop');
  const before = containerOf('shop_web');

  const upload = await open();
  assert.deepEqual(upload.compose, ['compose.yaml', 'prod.yml']);
  assert.equal(decode(upload.files[0]?.data ?? ''), PROJECT['compose.yaml']);
  assert.equal(upload.variables, 'DOMAIN=shop.test\nFROM_SHELL=yes\nPEM="a\\nb"\nTAG=1');
  const { files, variables } = must([...world.store.view.stackDefinitions.values()][0], 'a definition').files;
  assert.doesNotMatch([...files.map(({ data }) => data), ...Object.values(variables)].join(), /pl4nted|sealed-value/);
  assert.deepEqual((await plan(upload)).changes, []);

  await deploy(edit(edit(upload, 'MODE: one', 'MODE: two'), 'listen 80', 'listen 81'));
  const after = containerOf('shop_web');
  assert.deepEqual(
    after.env,
    before.env.map((line) => line.replace('MODE=one', 'MODE=two')),
  );
  assert.deepEqual(after.files.sort(), ['listen 81', `${PLANTED}-file`, `${PLANTED}-token`]);
  assert.deepEqual((await plan(await open())).changes, []);

  await assert.rejects(plan(edit(upload, 'key.txt', 'other.txt')), /other\.txt.*not among the files/);
  await assert.rejects(plan(edit(upload, '{file: key.txt}', '{file: key.txt, name: new}')), {
    code: 'CHECKOUT_NEEDED',
  });
});

for (const [isFromDocker, value] of [
  [true, '"${DB}"'],
  [false, 'db'],
] as const)
  test(`edit: ${isFromDocker ? "Docker's" : 'a new'} stack keeps its dialect of env files, also in an upload`, async (t) => {
    const { createDockerStack, folder, open, plan, deploy, containerOf } = await start(t);
    const compose = 'services: {web: {image: "web:1", env_file: app.env, command: one}}';
    if (isFromDocker) await createDockerStack();
    await folder({ 'compose.yaml': compose, '.env': 'DB=db', 'app.env': 'HOST="${DB}"' })('deploy shop');
    await deploy(edit(await open(), 'one', 'two'));
    const { env, args } = containerOf('shop_web');
    assert.deepEqual([env, args], [[`HOST=${value}`], ['two']]);
    const { base: _base, ...upload } = await open();
    const { changes, warnings } = await plan(upload);
    assert.doesNotMatch(JSON.stringify(changes), /HOST/);
    assert.equal(/other values than in Compose for HOST/.test(warnings.join()), isFromDocker);
  });

test('edit: a checkout is told that it replaces an edit, and the files follow rollbacks and removals', async (t) => {
  const { folder, open, fetchStored, plan, deploy, readMode, world } = await start(t);
  const ana = folder(SHOP);
  await ana('deploy shop');
  const first = await open();
  await deploy(edit(first, 'one', 'two'));
  assert.match((await plan(edit(first, 'one', 'three'))).losses.join(), /other files from ana since you opened these/);
  await ana('env set shop UNUSED=1');
  assert.match(await ana('deploy --yes shop'), /replaces an edit of stack shop .* web UI \(revision 2, by ana\)/);
  assert.equal(await readMode(), 'one');
  await ana('rollback shop');
  assert.equal(await readMode(), 'two');
  await deploy(edit(await open(), 'two', 'four'));

  // The edit is copied into the checkout, so that deploy changes nothing, and later ones replace no edit.
  const copied = { 'compose.yaml': `# copied\n${SHOP['compose.yaml'].replace('one', 'four')}` };
  assert.doesNotMatch(await folder(copied)('deploy shop'), /web UI/);
  assert.match(decode((await open()).files[0]?.data ?? ''), /# copied/);
  assert.doesNotMatch(await ana('plan shop'), /web UI/);

  await ana('rm shop');
  assert.equal(await fetchStored(), null);
  await ana('rollback shop');
  assert.equal(await readMode(), 'four');
  await ana('rm --purge shop');
  await world.pass(1_000);
  assert.equal(world.store.view.stackDefinitions.size, 0);
});

test('edit: a deploy that changes nothing keeps an edit that has added a service', async (t) => {
  const { folder, open, deploy } = await start(t);
  await folder(SHOP)('deploy shop');
  await deploy(edit(await open(), 'services: {', 'services: {worker: {image: "worker:1", deploy: {replicas: 0}}, '));
  await folder(SHOP)('deploy shop');
  assert.match(decode((await open()).files[0]?.data ?? ''), /worker/);
});

test('edit: after a rollback, a secret keeps the version that runs', async (t) => {
  const { folder, open, deploy, containerOf } = await start(t);
  const file =
    'services: {web: {image: "web:1", environment: {MODE: one}, secrets: [key]}}\nsecrets: {key: {file: key}}';
  for (const key of ['old', 'new']) await folder({ 'compose.yaml': file, key })('deploy shop');
  await folder({})('rollback shop');
  await deploy(edit(await open(), 'one', 'two'));
  assert.deepEqual([containerOf('shop_web').env, containerOf('shop_web').files], [['MODE=two'], ['old']]);
});

test('edit: only who may deploy the stack gets its files, and no other answer has them', async (t) => {
  const { folder, world, run } = await start(t);
  await folder(SHOP)('deploy shop');
  const api = world.api();
  const ask = (stack: string) => ({ stack, revision: 0, with_mounted_files: true });
  const as = (role: GrantHolder['role'], ...stacks: string[]): ClusterCall => ({
    caller: { kind: 'user', holder: { id: 'g', name: 'bo', role, stacks, shared: [] } },
    signal: new AbortController().signal,
  });
  await assert.rejects(api.getStackDefinition(ask('shop'), as('view')), { code: 'ACCESS_REFUSED' });
  await assert.rejects(api.getStackDefinition(ask('shop'), as('deploy', 'blog')), { code: 'STACK_REFUSED' });
  const { definition } = await api.getStackDefinition(ask('shop'), as('deploy', 'shop'));
  assert.match(String(definition?.files?.files[0]?.data), new RegExp(PLANTED));

  const sources = { ...must(world.revisions[0]?.sources, 'sources'), definition_id: definition?.id ?? '' };
  const spec = { ...shop('blog_web', 'web:1'), labels: { [STACK_LABEL]: 'blog' } };
  await api.deployStack(world.request([spec], { stack: 'blog', follows: '', sources }), as('admin'));
  await world.pass(10_000);
  assert.equal(world.named('blog_web').spec.name, 'blog_web');
  assert.equal((await api.getStackDefinition(ask('blog'), as('admin'))).definition, null);

  for (const line of ['stack history --format json shop', 'service inspect shop_web']) {
    const { code, out } = await run(`swarm ${line}`);
    assert.deepEqual([code, out.includes(PLANTED)], [0, false], line);
  }
});

test('edit: files that are too large are not stored, and hide earlier ones', async (t) => {
  const { folder, fetchStored, readMode, world } = await start(t);
  const withMode = (mode: string, more = '') =>
    folder({ 'compose.yaml': SHOP['compose.yaml'].replace('one', mode) + more });
  await withMode('one')('deploy shop');
  await withMode('large', `\n# ${'x'.repeat(limits.stack_files_bytes_max)}`)('deploy shop');
  assert.equal(await fetchStored(), null);
  await withMode('large')('deploy shop');
  assert.deepEqual([await readMode(), world.revisions.length], ['large', 2]);
});

test('edit: a stack without a history gets its files from a deploy that changes nothing', async (t) => {
  const { folder, fetchStored, readMode, world, containerOf } = await start(t);
  await folder(SHOP)('deploy shop');
  const { id } = containerOf('shop_web');
  await world.store.update(() =>
    world.revisions.map((object) => ({ action: 'remove', kind: 'stack_revision', object })),
  );
  assert.equal(await fetchStored(), null);
  await folder(SHOP)('deploy shop');
  assert.deepEqual([await readMode(), containerOf('shop_web').id], ['one', id]);
});

test('edit: a value that is imported later is no longer shown', async (t) => {
  const { folder, open, plan } = await start(t);
  const ana = folder({
    'compose.yaml': 'services: {web: {image: "web:1", environment: {KEY: "${KEY}"}}}',
    '.env': `KEY=${PLANTED}`,
  });
  await ana('deploy shop');
  assert.equal((await open()).variables, 'KEY=(hidden)');
  await ana('env import shop');
  const upload = await open();
  assert.deepEqual([upload.variables, (await plan(upload)).isNothing], ['', true]);
});

// Tier: promises
/** The editor reads variables as `.env` does, and its plan hides no difference between the files and the swarm. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { decode, edit, startEditor } from '../testing/editor.js';
import { linesOf } from '../testing/twins.js';

const web = (more: string): string => `services: {web: {image: "web:1", ${more}}}\n`;

test('variables: the field has the syntax of .env, keeps odd values, and hides passwords', async (t) => {
  const { folder, env, open, plan, deploy, containerOf } = await startEditor(t);
  const shell = { TITLE: 'a "b" $c # d\\\nä', PORT: '80', DB_PASSWORD: 's3cret', URL: 'none' };
  await folder(
    { 'compose.yaml': web('environment: [TITLE, PORT, DB_PASSWORD, URL]') },
    { env: { ...env, ...shell } },
  )('deploy shop');
  const upload = await open();
  assert.match(upload.variables, /^DB_PASSWORD=\(hidden\)$/m);
  assert.equal((await plan(upload)).isNothing, true);
  await deploy({
    ...upload,
    variables: 'DB_PASSWORD=(hidden)\r\nexport TITLE="My site"\nPORT=8080 # the port\nURL=x:${DB_PASSWORD}',
  });
  assert.deepEqual(containerOf('shop_web').env, ['DB_PASSWORD=s3cret', 'PORT=8080', 'TITLE=My site', 'URL=x:s3cret']);
  await assert.rejects(plan({ ...upload, variables: 'OTHER=(hidden)' }), /OTHER has no hidden value/);

  const rest = 'DB_PASSWORD=(hidden)\nTITLE=Shop\nPORT=80\n';
  await assert.rejects(
    plan({ ...(await open()), variables: `${rest}URL=postgres://u:(hidden)@db/two` }),
    /line 4 of the variables: URL: \(hidden\) can only stand for a whole value/,
  );
  await deploy({ ...(await open()), variables: `${rest}URL=\${DB_PASSWORD}` });
  assert.ok(containerOf('shop_web').env.includes('URL=s3cret'));
});

test('variables: a hidden value stays hidden under another name, in the plan and in the field', async (t) => {
  const { folder, open, plan, deploy } = await startEditor(t);
  const files = { 'compose.yaml': web('environment: [DB_PASSWORD, A]'), '.env': 'DB_PASSWORD=s3cret\nA=one\n' };
  await folder(files)('deploy shop');
  const upload = { ...(await open()), variables: 'DB_PASSWORD=(hidden)\nA=x${DB_PASSWORD}' };
  const shown = JSON.stringify(await plan(edit(upload, 'environment:', 'user: "${DB_PASSWORD}", environment:')));
  assert.doesNotMatch(shown, /s3cret/);
  assert.match(shown, /x\(hidden\)/);
  await assert.rejects(plan(edit(upload, 'environment:', 'ports: ["${DB_PASSWORD}"], environment:')), /\(hidden\)/);
  await deploy(upload);
  assert.doesNotMatch(JSON.stringify(await open()), /s3cret/);
  assert.equal((await plan(await open())).isNothing, true);
});

test('variables: an edit of the --env-file changes its uses in the Compose file too', async (t) => {
  const { folder, open, deploy, containerOf } = await startEditor(t);
  const compose = 'services: {app: {image: a, env_file: app.env}, db: {image: b, environment: {DB: "${DB_NAME}"}}}';
  await folder({ 'compose.yaml': compose, 'app.env': 'DB_NAME=one' })('deploy --env-file app.env shop');
  for (const [from, to] of [
    ['one', 'two'],
    ['two', 'three'],
  ] as const) {
    await deploy(edit(await open(), from, to));
    assert.deepEqual([containerOf('shop_app').env, containerOf('shop_db').env], [[`DB_NAME=${to}`], [`DB=${to}`]]);
  }
});

test('variables: a sealed value is in no file, patch or export', async (t) => {
  const { checkout, open, plan, deploy, containerOf } = await startEditor(t);
  const { stack, read } = checkout({ 'compose.yaml': web('env_file: .env'), '.env': 'A=one\nPW="s3c\nret"\nB=2\n' });
  await stack('deploy shop');
  await deploy(edit(await open(), 'A=one', 'A=two'));
  await stack('env set shop PW=s3cret');
  await deploy(await open());
  const upload = await open();
  assert.equal(decode(upload.files[1]?.data ?? ''), 'A=two\n# PW is sealed, so its line is not shown\nB=2\n');
  assert.deepEqual(containerOf('shop_web').env, ['A=two', 'B=2', 'PW=s3cret']);
  assert.equal((await plan(upload)).isNothing, true);
  assert.match(
    await stack('export --patch shop'),
    /^Warning: the patch lacks the change of \.env, since it has sealed.*\n$/,
  );
  await stack('export -o out shop');
  assert.doesNotMatch(read('out/.env'), /s3c/);
});

test('variables: the value of an inactive service is not stored, and is asked for once it is needed', async (t) => {
  const { folder, open, plan } = await startEditor(t);
  const compose = 'services: {web: {image: a}, admin: {profiles: [admin], image: b, environment: {K: "${CLOUD:?}"}}}';
  await folder({ 'compose.yaml': compose, '.env': 'CLOUD=pl4nted' })('deploy shop');
  const upload = await open();
  assert.deepEqual([upload.variables, (await plan(upload)).isNothing], ['CLOUD=not-stored', true]);
  await assert.rejects(plan(edit(upload, 'profiles: [admin], ', '')), /the value of CLOUD was not stored/);
});

test('plan: a service that has left the file is named, and its removal from the text is stored', async (t) => {
  const { folder, open, plan, deploy } = await startEditor(t);
  await folder({ 'compose.yaml': 'services: {web: {image: a, command: one}, old: {image: b}}' })('deploy shop');
  await deploy(edit(await open(), 'one', 'two'));
  await deploy(edit(await open(), ', old: {image: b}', ''));
  const upload = await open();
  assert.doesNotMatch(decode(upload.files[0]?.data ?? ''), /old/);
  assert.deepEqual((await plan(upload)).warnings, ['shop_old is not in the file, and stays. Prune removes it']);
});

test("plan: the file's image replaces one that was set by hand, or the difference is named", async (t) => {
  const { folder, run, open, plan } = await startEditor(t);
  const ana = folder({ 'compose.yaml': web('pull_policy: never') });
  await ana('deploy shop');
  assert.equal((await run('swarm service update --no-resolve-image --image web:2 shop_web')).code, 0);
  assert.equal(linesOf(await plan(await open()))[0], 'image: web:2 > web:1');
  assert.match(await ana('deploy shop'), /shop_web keeps the image web:2, .* the file's web:1/);
  assert.match(await ana('plan --resolve-image always shop'), /image.*web:2.*web:1/);
});

test('plan: files that are too large to store get a warning, in the editor and in the command', async (t) => {
  const { folder, open, plan } = await startEditor(t);
  const large = 'x'.repeat(limits.stack_files_bytes_max);
  const compose = `${web('configs: [big, small]')}configs: {big: {file: big}, small: {file: small}}\n# end`;
  assert.match(await folder({ 'compose.yaml': compose, big: large, small: 's' })('deploy shop'), /will not show big,/);
  const upload = await open();
  assert.deepEqual(
    upload.files.map(({ path }) => path),
    ['compose.yaml', 'small'],
  );
  const tooLarge = edit(edit(upload, '# end', `# ${large}`), 'web:1', 'web:2');
  assert.match((await plan(tooLarge)).warnings.join(), /the stack's files will not be stored/);
});

test('failure: the progress has the cause, what still serves, and the way back, after which nothing differs', async (t) => {
  const { folder, open, plan, deploy, tab } = await startEditor(t);
  const ana = folder({
    'compose.yaml': web('pull_policy: never, deploy: {update_config: {order: start-first, failure_action: pause}}'),
  });
  await ana('deploy shop');
  await deploy(edit(await open(), 'web:1', 'web:bad'));
  const { services, failure } = (await tab.call('stack.progress', { stack: 'shop', revision: 2 }).all()).at(-1) ?? {};
  assert.equal(services?.[0]?.text, '0 out of 1 new tasks');
  assert.match(services[0].remarks.join(), /^[^"]+$/, 'no command is advised');
  assert.deepEqual([failure?.serving, failure?.goodRevision], [['The old version still serves: shop_web (1 task)'], 1]);
  await ana('rollback shop');
  assert.deepEqual((await plan(await open())).changes, []);
});

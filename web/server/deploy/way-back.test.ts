// Tier: promises
/** An edit in the web UI returns to the checkout, as a patch for the real `git apply` or as files. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { limits } from '../../../lib/limits.js';
import { decode, edit, startEditor, writeFiles } from '../testing/editor.js';
import { uploadOf } from '../testing/uploads.js';

const COMPOSE = `services:
  web:
    image: web:1
    environment:
      MODE: one
    init: true
    volumes: ['./conf:/conf:ro', './my site.ini:/site.ini:ro']
    stop_signal: SIGINT
`;
const SHOP = { 'compose.yaml': COMPOSE, 'conf/a/limits.ini': 'size=1\n', 'conf/b': 'b', 'my site.ini': 'name=ä' };
const terminal = (answer: string, questions: string[] = []) => ({
  terminalSize: () => ({ columns: 80, rows: 24 }),
  readLine: (question: string) => Promise.resolve(questions.push(question) > 0 ? answer : ''),
});
const applyPatch = (cwd: string, input: string) => execFileSync('git', ['apply'], { cwd, input, stdio: 'pipe' });

test('way back: the patch has all edits, applies in a subfolder of a repository, and ends the question', async (t) => {
  const { checkout, open, deploy, tab, containerOf } = await startEditor(t);
  const windows = `\uFEFF${COMPOSE.replaceAll('\n', '\r\n')}`;
  const { path, stack, read } = checkout({ ...SHOP, 'compose.yaml': windows });
  execFileSync('git', ['init', '-q'], { cwd: dirname(path) });
  await stack('deploy shop');
  assert.match(await stack('export --patch shop'), /^The files of stack shop have no edit/);
  await deploy(edit(await open(), 'MODE: one', 'MODE: two'));
  const second = edit(edit(await open(), 'size=1', 'size=2'), 'name=ä', 'name=ö');
  const offered = await tab.ask('deploy.patch', second);
  await deploy(second);
  assert.equal(await stack('export --patch shop'), offered.text);

  const questions: string[] = [];
  const refused = await stack('deploy shop', 130, terminal('n', questions));
  assert.match(
    refused,
    /replaces an edit .*revision 3, by ana\), in .*limits\.ini.*"swarm stack export --patch shop 3/,
  );
  assert.deepEqual([questions, containerOf('shop_web').env], [['Replace the edit? [y/N] '], ['MODE=two']]);

  applyPatch(path, offered.text);
  assert.deepEqual(['compose.yaml', 'conf/a/limits.ini', 'my site.ini'].map(read), [
    windows.replace('one', 'two'),
    'size=2\n',
    'name=ö',
  ]);
  assert.match(
    await stack('deploy --dry-run shop'),
    /Stack shop: 2 unchanged/,
    'tasks have the same files as the checkout',
  );
  writeFiles(path, { 'compose.yaml': read('compose.yaml').replace('SIGINT', 'SIGQUIT') });
  assert.doesNotMatch(await stack('deploy shop', 0, terminal('n', questions)), /web UI/);
  assert.equal(questions.length, 1);
});

test('way back: a script needs --yes, and gets the replaced edit from its revision', async (t) => {
  const { checkout, open, deploy } = await startEditor(t);
  const { path, stack, read } = checkout(SHOP);
  await stack('deploy shop');
  await deploy(edit(await open(), 'size=1', 'size=2'));
  assert.match(await stack('deploy shop', 1), /Error: this deploy replaces an edit .* in conf\/a\/limits\.ini\./);
  await stack('deploy --yes shop');
  await stack('export -o ../old shop 2');
  assert.deepEqual(['../old/conf/a/limits.ini', '../old/conf/b', '../old/compose.yaml'].map(read), [
    'size=2\n',
    'b',
    COMPOSE,
  ]);
  applyPatch(path, await stack('export --patch shop 2'));
  assert.equal(read('conf/a/limits.ini'), 'size=2\n');
  assert.match(await stack('export --patch shop 9', 1), /revision 9/);
});

test('way back: files that no checkout has preceded have a patch since their upload, and are asked about', async (t) => {
  const { checkout, open, deploy, tab } = await startEditor(t);
  const compose = 'services: {web: {image: "web:1", pull_policy: never, command: one}}';
  const { stack, read } = checkout({ 'compose.yaml': compose });
  await deploy(uploadOf({ 'compose.yml': compose }));
  await deploy(edit(await open(), 'one', 'two'));
  const { text, warnings } = await tab.ask('deploy.patch', await open());
  assert.match(text, /^-.*command: one[^]*^\+.*command: two/m);
  assert.deepEqual([warnings, await stack('export --patch shop')], [[], text]);
  assert.match(await stack('deploy shop', 130, terminal('n')), /run "swarm stack export -o FOLDER shop 2"/);
  await stack('export -o out shop 2');
  assert.equal(read('out/compose.yml'), compose.replace('one', 'two'));
});

test('way back: a comment is stored without a restart, and survives a deploy that changes nothing', async (t) => {
  const { checkout, open, plan, deploy, containerOf } = await startEditor(t);
  const { stack } = checkout(SHOP);
  await stack('deploy shop');
  const { id } = containerOf('shop_web');
  const commented = edit(await open(), 'init: true', 'init: true # reaps zombies');
  const { isNothing, changes } = await plan(commented);
  assert.deepEqual([isNothing, changes.map(({ kind, name }) => `${kind} ${name}`)], [false, ['file compose.yaml']]);
  await deploy(commented);
  await stack('deploy shop');
  assert.match(await stack('export --patch shop'), /^\+ {4}init: true # reaps zombies$/m);
  assert.deepEqual([containerOf('shop_web').id, (await plan(await open())).isNothing], [id, true]);
});

test('way back: an export replaces nothing, and writes nothing outside its folder', async (t) => {
  const { checkout, env } = await startEditor(t);
  const compose = `services: {web: {image: "web:\${TAG}", env_file: ../common.env, secrets: [key], configs: [a, b]}}
secrets: {key: {file: key}}
configs: {a: {file: sub/a}, b: {file: .git/config}}`;
  const files = { 'compose.yaml': compose, '../common.env': 'A=1', 'sub/a': 'a', '.git/config': 'x', key: 'k' };
  const { path, stack, read } = checkout(files);
  await stack('deploy shop', 0, { env: { ...env, TAG: '1' } });

  assert.match(await stack('export -o out/new shop'), /common\.env does not belong[^]*the export lacks key\n/);
  assert.deepEqual(readdirSync(join(path, 'out')), ['new']);
  assert.deepEqual(readdirSync(join(path, 'out/new')).sort(), ['.env', '_outside', 'compose.yaml', 'sub']);
  assert.deepEqual([read('out/new/.env'), read(`out/new/_outside${dirname(path)}/common.env`)], ['TAG=1\n', 'A=1']);
  assert.equal(statSync(join(path, 'out/new/.env')).mode & 0o077, 0);
  await stack('export -o out/new shop');

  writeFiles(path, { 'taken/sub/a': 'mine' });
  assert.match(await stack('export -o taken shop', 1), /nothing was written.* at sub\/a\./);
  assert.deepEqual([read('taken/sub/a'), readdirSync(join(path, 'taken'))], ['mine', ['sub']]);
  for (const folder of ['linked', 'elsewhere']) mkdirSync(join(path, folder));
  symlinkSync('../elsewhere', join(path, 'linked/sub'));
  await stack('export -o linked shop', 1);
  assert.equal(existsSync(join(path, 'elsewhere/a')), false);
});

test('mounts: the editor has small text files, names the others, and says what it leaves out', async (t) => {
  const { checkout, tab, open, plan, deploy } = await startEditor(t);
  const many = Array.from({ length: limits.mounted_files_max + 1 }, (_, index) => [`src/${index}.js`, ''] as const);
  await checkout({
    ...SHOP,
    ...Object.fromEntries(many),
    'compose.yaml': COMPOSE.replace('volumes: [', "volumes: ['./src:/src:ro', "),
    'conf/logo.png': Buffer.from([1, 0, 2]),
    'conf/large': 'x'.repeat(limits.mounted_file_bytes_max + 1),
    'conf/app.env': 'PW=1',
    'conf/tls.key': '-----BEGIN PRIVATE KEY-----',
  }).stack('deploy shop');
  const { mounted, omittedMounts, upload } = must((await tab.ask('deploy.stored', { stack: 'shop' })).stored, 'files');
  assert.deepEqual(mounted, ['conf/a/limits.ini', 'conf/b', 'my site.ini']);
  assert.deepEqual(omittedMounts, ['conf/app.env', 'conf/large', 'conf/logo.png', 'conf/tls.key', 'src']);

  const added = await plan({ ...upload, files: [...upload.files, { path: 'src/1.js', data: 'eA==' }] });
  assert.match(added.warnings.join(), /src\/1\.js is left out/);
  const tooLarge = edit(upload, 'size=1', 'x'.repeat(limits.mounted_file_bytes_max));
  await assert.rejects(plan(tooLarge), /the mounted file conf\/a\/limits\.ini has more than/);

  await deploy(edit(upload, 'size=1', 'size=2'));
  await deploy(edit(await open(), 'size=2', 'size=3'));
  const after = must((await tab.ask('deploy.stored', { stack: 'shop' })).stored, 'files');
  assert.deepEqual(
    after.upload.files.slice(1).map(({ data }) => decode(data)),
    ['size=3\n', 'b', 'name=ä'],
  );
  assert.deepEqual([after.omittedMounts, after.edited], [omittedMounts, ['conf/a/limits.ini']]);
  assert.match((await tab.ask('deploy.patch', upload)).warnings.join(), /has got other files since you opened/);
  assert.match((await plan(edit(upload, 'one', 'two'))).losses.join(), /other files from ana since you opened/);
});

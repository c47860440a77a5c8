// Tier: promises
/** The editor harms neither another stack nor the user's folder. The real git and tar are the judges. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { PatchedFile, StackUpload } from '../../protocol/deploy.js';
import { edit, startEditor, writeFiles } from '../testing/editor.js';
import { uploadOf } from '../testing/uploads.js';

const COMPOSE = `services:
  web:
    image: web:1
    pull_policy: never
    environment: {MODE: one, COLOUR: "\${COLOUR}", DB_PASSWORD: "\${DB_PASSWORD}"}
    volumes: ['./conf:/conf:ro']
    init: true
    tty: false
    stop_signal: SIGINT
`;
const ENV = 'COLOUR=red\nDB_PASSWORD=s3cret\nUNUSED=pl4nted\n';
const SHOP = { 'compose.yaml': COMPOSE, '.env': ENV, 'conf/a': 'a\n', 'conf/b': 'b\n', 'conf/c': 'c\n' };
const FOLDER: Partial<StackUpload> = { isCheckout: true, folders: ['conf'] };

const encode = (text: string): string => Buffer.from(text).toString('base64');
const applyPatch = (cwd: string, input: string) => execFileSync('git', ['apply'], { cwd, input, stdio: 'pipe' });
const withoutFile = (upload: StackUpload, path: string): StackUpload => ({
  ...upload,
  files: upload.files.filter((file) => file.path !== path),
  deleted: [path],
});
const withFile = (upload: StackUpload, path: string, text: string, original?: string | null): StackUpload => ({
  ...upload,
  files: [
    ...upload.files.filter((file) => file.path !== path),
    { path, data: encode(text), ...(original !== undefined && { original: original && encode(original) }) },
  ],
});

test('name: files that name another stack replace this one only after its name is typed', async (t) => {
  const { checkout, open, plan, deploy } = await startEditor(t);
  const named = (name: string): string => `name: ${name}\nservices: {web: {image: "${name}:1", pull_policy: never}}`;
  const judge = async (upload: StackUpload) => {
    const { nameToConfirm, losses, warnings } = await plan(upload);
    return [nameToConfirm, [...losses, ...warnings].filter((text) => text.includes('name the stack')).length];
  };
  const blog = uploadOf({ 'compose.yaml': named('blog') });
  assert.deepEqual(await judge(blog), [undefined, 1], 'a new stack replaces nothing');
  await deploy(uploadOf({ 'compose.yaml': named('shop') }));
  assert.deepEqual(await judge(blog), ['shop', 1]);
  assert.deepEqual(await judge(edit(await open(), 'name: shop', 'name: blog')), ['shop', 1]);
  const byVariable = { 'compose.yaml': 'services: {web: {image: b}}', '.env': 'COMPOSE_PROJECT_NAME=blog' };
  assert.deepEqual(await judge(uploadOf(byVariable)), ['shop', 1]);
  assert.deepEqual(await judge({ ...blog, name: '' }), [undefined, 0]);

  await checkout({ 'compose.yaml': named('blog') }).stack('deploy --yes -c compose.yaml shop');
  assert.deepEqual(await judge(edit(await open(), 'blog:1', 'blog:2')), [undefined, 0], 'they are its own files');
});

test('patch: each one continues where the checkout is, in the browser and in the command', async (t) => {
  const { checkout, open, deploy, tab } = await startEditor(t);
  const [ana, bo] = [checkout(SHOP), checkout(SHOP)];
  await ana.stack('deploy shop');
  const ownChange = (text: string): string => text.replace('SIGINT', 'SIGQUIT');
  writeFiles(bo.path, { 'compose.yaml': ownChange(COMPOSE) });
  let earlier: PatchedFile[] = [];
  const bringBack = async (upload: StackUpload): Promise<void> => {
    const { text, warnings, files } = await tab.ask('deploy.patch', { ...upload, earlier });
    assert.deepEqual(warnings, []);
    applyPatch(ana.path, text);
    earlier = files;
    await deploy(upload);
    applyPatch(bo.path, await bo.stack('export --patch shop'));
  };
  await bringBack(withFile(withoutFile(edit(await open(), 'one', 'two'), 'conf/a'), 'conf/new', 'new\n'));
  await bringBack(withoutFile(edit(edit(await open(), 'two', 'three'), 'b\n', 'B\n'), 'conf/new'));
  await bringBack(edit(await open(), 'services:', '# needs no revision\nservices:'));
  await bringBack(edit(await open(), 'B\n', 'b\n'));

  const expected = `# needs no revision\n${COMPOSE.replace('one', 'three')}`;
  assert.deepEqual([ana.read('compose.yaml'), bo.read('compose.yaml')], [expected, ownChange(expected)]);
  const late = checkout(SHOP);
  assert.match(await late.stack('deploy shop', 1), /replaces an edit .* in compose\.yaml, conf\/a\./);
  applyPatch(late.path, await late.stack('export --patch shop'));
  for (const { path, read } of [ana, bo, late])
    assert.deepEqual(
      [read('conf/b'), existsSync(join(path, 'conf/a')), existsSync(join(path, 'conf/new'))],
      ['b\n', false, false],
    );
  assert.match(await bo.stack('export --patch shop'), /^This folder has the edits/);
  assert.doesNotMatch(await bo.stack('deploy shop'), /web UI/);
});

test('patch: it removes what the user has removed, and nothing that the stack merely stops to store', async (t) => {
  const { checkout, open, deploy, tab } = await startEditor(t);
  const compose = `${COMPOSE}    env_file: app.env\n    configs: [site]\nconfigs: {site: {file: site}}\n`;
  const { path, stack } = checkout({ ...SHOP, 'compose.yaml': compose, 'app.env': 'KEY=1\n', site: 'site\n' });
  await stack('deploy shop');
  const unmounted = edit(edit(await open(), compose, COMPOSE.replace(/ +volumes.*\n/, '')), 'c\n', 'C\n');
  await deploy({ ...withoutFile(withoutFile(unmounted, 'site'), 'app.env'), deleted: ['site', 'app.env'] });
  applyPatch(path, (await tab.ask('deploy.patch', await open())).text);
  assert.deepEqual(
    ['site', 'app.env', 'conf/c'].map((name) => existsSync(join(path, name))),
    [false, true, true],
  );
});

test("folder: the edits of its files are recorded, also those of .env, and without .env's values", async (t) => {
  const { checkout, deploy, open, tab, world } = await startEditor(t);
  const { path, stack } = checkout(SHOP);
  const edited = withFile(uploadOf(SHOP, FOLDER), '.env', ENV.replace('red', 'blue'), ENV);
  await deploy({ ...withoutFile(edited, 'conf/a'), deletedFromDisk: [{ path: 'conf/a', data: encode('a\n') }] });
  assert.match(await stack('deploy shop', 1), /replaces an edit .* in conf\/a, COLOUR\./);
  const [definition] = world.store.view.stackDefinitions.values();
  assert.doesNotMatch(String(definition?.files.edit?.originals.map(({ data }) => data)), /s3cret|pl4nted/);
  const { text, warnings } = await tab.ask('deploy.patch', await open());
  assert.match(warnings.join(), /belong in \.env: COLOUR$/);
  applyPatch(path, text);
  writeFiles(path, { '.env': ENV.replace('red', 'blue'), 'conf/b': 'more\n' });
  assert.doesNotMatch(await stack('deploy shop'), /web UI/);

  await deploy(withFile(uploadOf(SHOP, FOLDER), 'conf/logo', '\0binary', null));
  assert.match((await tab.ask('deploy.patch', await open())).warnings.join(), /lacks the change of conf\/logo/);
  assert.match(await stack('deploy shop', 1), /replaces an edit/);
});

test('download: unpacked in the project, it keeps modes and the passwords of env files', async (t) => {
  const { checkout, open, tab } = await startEditor(t);
  const unpack = async (upload: StackUpload, cwd: string): Promise<void> => {
    const { data } = await tab.ask('deploy.archive', upload);
    execFileSync('tar', ['-xpz'], { cwd, input: Buffer.from(data, 'base64') });
  };
  const compose = `${COMPOSE}    secrets: [key]\nsecrets: {key: {file: key}}\n`;
  const files = { ...SHOP, 'compose.yaml': compose, key: 'k' };
  const { path, stack, read } = checkout(files);
  const modes = { 'conf/a': 0o755, 'conf/b': 0o640, 'conf/c': 0o644, '.env': 0o600, key: 0o600 };
  for (const [name, mode] of Object.entries(modes)) chmodSync(join(path, name), mode);
  await stack('deploy shop');
  const checkFolder = (): void => {
    assert.deepEqual(
      Object.keys(modes).map((name) => statSync(join(path, name)).mode & 0o777),
      Object.values(modes),
    );
    assert.match(read('.env'), /DB_PASSWORD=s3cret/);
  };

  await unpack(edit(await open(), 'a\n', 'A\n'), path);
  assert.deepEqual([read('conf/a'), read('.env')], ['A\n', ENV]);
  checkFolder();
  await unpack(withFile(await open(), '.env', 'COLOUR=green', null), path);
  checkFolder();
  await unpack(withFile(uploadOf(files, FOLDER), '.env', ENV.replace('red', 'blue'), ENV), path);
  assert.match(read('.env'), /COLOUR=blue/);
  checkFolder();

  writeFiles(path, { 'compose.yaml': `${COMPOSE}    env_file: .env\n` });
  await stack('deploy shop');
  await stack('env set shop DB_PASSWORD=s3cret');
  await unpack(await open(), path);
  checkFolder();
});

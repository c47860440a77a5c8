// Tier: promises
/** The web UI sends project files. The command, in a real folder with the same files, is the judge. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import type { StackUpload } from '../../protocol/deploy.js';
import { edit, startEditor, writeFiles } from '../testing/editor.js';
import { uploadOf } from '../testing/uploads.js';

const COMPOSE = `services:
  web:
    image: web:1
    pull_policy: never
    environment: {MODE: one}
    volumes: ['./html:/html:ro', './data:/data', './db:/db', './site.conf:/site.conf:ro']
`;
const SHOP = {
  'compose.yaml': COMPOSE,
  '.swarmignore': '*.log',
  '.gitignore': 'local.*',
  'site.conf': 'listen 80',
  'html/index.html': 'one',
  'html/old/page': 'old',
  'html/local.js': 'mine',
  'html/build.log': 'noise',
  'html/run.sh': '#!/bin/sh',
  'db/PG_VERSION': '18',
  'db/base': 'rows',
};
const UNCHANGED = /Stack shop: \d+ unchanged\n/;

const dropped = (files: Record<string, string>, more: Partial<StackUpload> = {}): StackUpload =>
  uploadOf(files, { isCheckout: true, folders: ['html', 'db'], ...more });
const withFile = (upload: StackUpload, path: string, text: string): StackUpload => ({
  ...upload,
  files: [...upload.files, ...uploadOf({ [path]: text }).files],
});

test('folders: a dropped project deploys as the command does, which then asks nothing', async (t) => {
  const { checkout, plan, deploy } = await startEditor(t);
  const warnings = (await plan(dropped(SHOP))).warnings.join('\n');
  assert.match(warnings, /\.\/db is not sent.* a database of PostgreSQL/);
  assert.match(warnings, /files that git ignores.*: local\.js/);
  await deploy(dropped(SHOP));
  const { path, stack } = checkout(SHOP);
  chmodSync(join(path, 'html/run.sh'), 0o755);
  assert.match(await stack('deploy --dry-run shop'), UNCHANGED);
  writeFiles(path, { 'html/index.html': 'two' });
  assert.doesNotMatch(await stack('deploy shop'), /web UI/);
});

test('folders: a drop over a stack adds and deletes files, and keeps what a browser cannot see', async (t) => {
  const { checkout, open, plan, deploy } = await startEditor(t);
  const { path, stack } = checkout(SHOP);
  chmodSync(join(path, 'html/index.html'), 0o640);
  symlinkSync('index.html', join(path, 'html/link'));
  await stack('deploy shop');
  const base = must((await open()).base, 'an id');
  for (const more of [{}, { base }]) assert.deepEqual((await plan(dropped(SHOP, more))).changes, []);

  const { 'html/old/page': _deleted, 'html/local.js': _ignored, ...rest } = { ...SHOP, 'html/new': 'new' };
  const typed = edit(dropped(rest, { base }), 'MODE: one', 'MODE: two');
  assert.match(JSON.stringify((await plan(typed)).changes), /old\/page/, 'the plan names a deleted file');
  const original = Buffer.from(COMPOSE).toString('base64');
  await deploy({ ...typed, files: typed.files.with(0, { ...must(typed.files[0], 'a file'), original }) });
  rmSync(join(path, 'html/old'), { recursive: true });
  writeFiles(path, { 'html/new': 'new' });
  execFileSync('git', ['apply'], { cwd: path, input: await stack('export --patch shop') });
  assert.match(await stack('deploy --dry-run shop'), UNCHANGED);
});

test('folders: an edit adds and deletes mounted files, and fills a new mount', async (t) => {
  const { checkout, open, deploy } = await startEditor(t);
  const { path, stack } = checkout(SHOP);
  await stack('deploy shop');
  const opened = edit(await open(), "volumes: ['", "volumes: ['./more:/more:ro', '");
  const files = opened.files.filter((file) => file.path !== 'html/old/page');
  await deploy(
    withFile(withFile({ ...opened, files, deleted: ['html/old/page'] }, 'html/a/b', 'b\n'), 'more/c', 'c\n'),
  );
  execFileSync('git', ['apply'], { cwd: path, input: await stack('export --patch shop') });
  assert.match(await stack('deploy --dry-run shop'), UNCHANGED);
});

test('folders: an env file does not stand for the folder that it is in', async (t) => {
  const { checkout, plan } = await startEditor(t);
  const files = { 'compose.yaml': `${COMPOSE}    env_file: html/app.env`, 'html/app.env': 'A=1' };
  await checkout({ ...SHOP, ...files }).stack('deploy shop');
  const { changes, warnings } = await plan(uploadOf(files));
  assert.deepEqual(changes, []);
  assert.match(warnings.join(), /\.\/html does not exist.* keep the files/);
});

test('folders: the download has the draft, no hidden value, and nothing outside its folder', async (t) => {
  const { checkout, tab } = await startEditor(t);
  const files = { 'compose.yaml': 'broken: [', 'conf/a': 'a', '../b': 'b', '.git/config': 'c' };
  const { data } = await tab.ask('deploy.archive', uploadOf(files, { variables: 'TAG=1\nKEY=(hidden)' }));
  const { path, read } = checkout({ marker: '' });
  execFileSync('tar', ['-xz'], { cwd: path, input: Buffer.from(data, 'base64') });
  assert.deepEqual(readdirSync(path).sort(), ['_outside', 'compose.yaml', 'conf', 'marker', 'stack-variables.env']);
  assert.deepEqual(['stack-variables.env', 'conf/a', '_outside/b', '_outside/_git/config'].map(read), [
    'TAG=1\n# KEY=(hidden)\n',
    'a',
    'b',
    'c',
  ]);
  assert.equal(read('compose.yaml'), 'broken: [');
});

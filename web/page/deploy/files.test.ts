import assert from 'node:assert/strict';
import test from 'node:test';
import type { UploadCheckResult } from '../../protocol/deploy.js';
import {
  toBase64,
  BLANK_FILE,
  createDraftFile,
  findDefaultComposeFiles,
  listMountedFolders,
  toEditedFile,
  toUploadedFile,
  withPickedFiles,
  withFileMovedUp,
  withExpectedPaths,
  withText,
  type DraftFile,
} from './files.js';

const COMPOSE = 'services: {}';
const file = (path: string, text = 'x'): DraftFile => createDraftFile(path, Buffer.from(text));
const shown = (files: readonly DraftFile[]): string[] =>
  files.map(({ path, isCompose }) => (isCompose ? `-c ${path}` : path));
const lacking = (...paths: string[]): UploadCheckResult => ({
  ...{ name: '', nameProblem: '', services: 0, remarks: [], more: 0, used: ['used'], mounts: [] },
  wanted: paths.map((path) => ({ path, isRequired: true })),
});

test('files: Compose files replace the blank one in reading order, and other YAML is no Compose file', () => {
  const marked = file('shop.yml', `\uFEFF${COMPOSE}`);
  const all = withPickedFiles([BLANK_FILE], [file('shop.prod.yml', COMPOSE), file('rules.yml', 'groups: []'), marked]);
  assert.deepEqual(shown(all), ['-c shop.yml', 'rules.yml', '-c shop.prod.yml']);
  assert.equal(all[0]?.bytes, marked.bytes);
  assert.deepEqual(shown(withFileMovedUp(all, all[2]!)), ['-c shop.prod.yml', 'rules.yml', '-c shop.yml']);
  assert.deepEqual(shown(withPickedFiles([BLANK_FILE], [file('.env')])), ['-c compose.yml', '.env']);
  assert.deepEqual(findDefaultComposeFiles(['compose.override.yml', 'docker-compose.yml', 'compose.yaml']), [
    'compose.yaml',
    'compose.override.yml',
  ]);
});

test('files: a chosen file gets the path that the stack asks for, unless that would be a guess', () => {
  const checked = lacking('secrets/key', 'a/twice', 'b/twice', 'sub/used', 'sub/base.yml');
  const chosen = [file('key'), file('twice'), file('used'), file('base.yml', COMPOSE)];
  const all = withExpectedPaths(withPickedFiles([], chosen, checked), checked);
  assert.deepEqual(shown(all), ['secrets/key', 'used', 'twice', 'sub/base.yml']);
  const renewed = withPickedFiles(all, [file('key', 'new')]);
  assert.deepEqual([shown(renewed), renewed[0]?.content], [shown(all), { text: 'new' }]);
});

test('files: a file that is picked for a mounted folder is an edit of that folder', () => {
  const paths = ['compose.yml', 'html/old/page', 'site.conf', 'secrets/key'];
  assert.deepEqual(listMountedFolders(['html', 'site.conf', 'new', '../up'], paths), ['html', 'html/old', 'new']);
  const originals = [undefined, file('html/a', 'old')].map(
    (replaced) => toUploadedFile(toEditedFile(file('html/a'), replaced)).original,
  );
  assert.deepEqual(originals, [null, btoa('old')]);
});

test('files: any bytes arrive as they are', () => {
  const bytes = Uint8Array.from({ length: 100_000 }, (_, index) => index * 7);
  assert.equal(toBase64(bytes), Buffer.from(bytes).toString('base64'));
});

test('files: in an edit, the new file of a secret gets its path, although it is optional', () => {
  const checked = { ...lacking(), wanted: [{ path: 'secrets/key', isRequired: false }] };
  assert.deepEqual(shown(withExpectedPaths([file('key')], checked)), ['secrets/key']);
});

test('files: edits keep the form of the original, even if one of them empties the text', () => {
  const edited = withText(withText(file('a.ini', '\uFEFFa=1\r\n'), ''), 'a=2\n');
  assert.equal(Buffer.from(edited.bytes).toString(), '\uFEFFa=2\r\n');
});

test('files: a file in UTF-16 has no text to edit, and keeps its bytes', () => {
  const bytes = Buffer.from('\uFEFFa=1\r\n', 'utf16le');
  const [picked] = withPickedFiles([], [createDraftFile('a.ini', bytes)]);
  assert.deepEqual([picked?.bytes, Object.keys(picked?.content ?? {})], [bytes, ['error']]);
});

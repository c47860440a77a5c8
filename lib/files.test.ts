import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { getErrorMessage } from './errors.js';
import { ensureFolder, toFileError } from './files.js';

test('files: a folder is created with its parents, and an existing one is kept', (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'files-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const folder = join(dir, 'a', 'b');
  for (const _ of [1, 2]) ensureFolder(folder);
  assert.equal(statSync(folder).mode & 0o777, 0o700);
  writeFileSync(join(dir, 'file'), '');
  const said = (path: string, message: string): void =>
    assert.throws(() => ensureFolder(path), { code: 'FILE_UNWRITABLE', message: `cannot write ${path}: ${message}` });
  said(join(dir, 'file'), 'it is a file, not a folder');
  said(join(dir, 'file', 'a'), `${join(dir, 'file')} is not a folder`);
});

test('files: the error says if the system does not allow a folder there', { skip: !existsSync('/proc/self') }, () => {
  const message = 'cannot write /proc/none: nothing can be created in /proc';
  assert.throws(() => ensureFolder('/proc/none'), { code: 'FILE_UNWRITABLE', message });
});

test('files: only root reads that something is not allowed to root either', (t) => {
  const refused = Object.assign(new Error('EPERM'), { code: 'EPERM', syscall: 'rename' });
  const said = (uid: number): string => {
    t.mock.method(process as { getuid: () => number }, 'getuid', () => uid);
    return getErrorMessage(toFileError('FILE_UNWRITABLE', '/a/b', refused));
  };
  assert.equal(said(0), 'cannot write /a/b: the system does not allow it, also to root');
  assert.equal(said(1000), 'cannot write /a/b: this user may not do that');
});

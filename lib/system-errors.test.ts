import assert from 'node:assert/strict';
import test from 'node:test';
import { ignoreSystemCodes, isOutOfFiles } from './system-errors.js';

test('system errors: a lack of files is recognized by its code, or by the text of LevelDB', () => {
  const cause = new Error('IO error: /state/raft/000005.log: Too many open files');
  assert.ok(isOutOfFiles(new Error('cannot write', { cause })));
  assert.ok(isOutOfFiles(Object.assign(new Error('open'), { code: 'ENFILE' })));
  assert.ok(!isOutOfFiles(Object.assign(new Error('open'), { code: 'EIO' })));
});

test('system errors: a handler rethrows errors with another code, or with none', () => {
  const ignore = ignoreSystemCodes('ENOTDIR', 'ENOENT');
  assert.equal(ignore(Object.assign(new Error('missing'), { code: 'ENOENT' })), undefined);
  assert.throws(() => ignore(Object.assign(new Error('denied'), { code: 'EACCES' })), /denied/);
  assert.throws(() => ignore(new TypeError('a bug')), /a bug/);
});

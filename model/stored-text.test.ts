import assert from 'node:assert/strict';
import test from 'node:test';
import { makeSecret } from '../proto/objects.js';
import { readUsersFromSecret } from './route/users.js';
import { listLostEdits, recordEdit, toStackContent } from './stack/edit.js';
import { redactEnvFile } from './variables/sealed-lines.js';

const listUtf16Forms = (text: string): Buffer[] =>
  [text, `\uFEFF${text}`].flatMap((form) => [Buffer.from(form, 'utf16le'), Buffer.from(form, 'utf16le').swap16()]);

test('stored text: a password file in UTF-16 keeps its users', () => {
  const read = (data: Buffer) => readUsersFromSecret(makeSecret({ spec: { data } }));
  const expected = read(Buffer.from('ana:grün\n'));
  assert.ok('users' in expected);
  for (const data of listUtf16Forms('ana:grün\r\n')) assert.deepEqual(read(data), expected);
});

test('stored text: an env file in UTF-16 shows no sealed value, and otherwise keeps its bytes', () => {
  for (const data of listUtf16Forms('A=ä\r\nPW=hunter2\r\n')) {
    assert.equal(redactEnvFile(data, ['PW']).toString(), 'A=ä\n# PW is sealed, so its line is not shown\n');
    assert.equal(redactEnvFile(data, ['OTHER']), data);
  }
});

test('stored text: a checkout in UTF-8 has the edit of a file in UTF-16', () => {
  const toContent = (data: Buffer) => toStackContent({ files: [{ path: 'f', data }], variables: {} });
  const edited = toContent(Buffer.from('a: 2\n', 'utf16le'));
  const edit = recordEdit(toContent(Buffer.from('a: 1\n', 'utf16le')), edited, 'ana');
  const listLost = (text: string): string[] => listLostEdits(edit, edited, toContent(Buffer.from(text)));
  assert.deepEqual([listLost('a: 2\n'), listLost('a: 1\n')], [[], ['f']]);
});

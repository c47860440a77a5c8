import assert from 'node:assert/strict';
import test from 'node:test';
import { decodeText } from '../../lib/decode-text.js';
import { USERS, USERS_FILE } from './testing/users.js';
import { parseHtpasswd } from './users.js';

const read = (text: string, encoding?: BufferEncoding) => parseHtpasswd(decodeText(Buffer.from(text, encoding)));

test('users: a file is read with any line ends, comments and spaces', () => {
  const expected = read(USERS_FILE);
  assert.deepEqual(
    'users' in expected && expected.users.map(({ name }) => name),
    USERS.map(({ name }) => name),
  );
  for (const text of [
    USERS_FILE.trimEnd(),
    `\uFEFF${USERS_FILE.replaceAll('\n', '\r\n')}`,
    USERS_FILE.replaceAll('\n', '\r'),
    `# the team\n\n${USERS_FILE.replaceAll('\n', ' \t\n\n ')}`,
    USERS_FILE.replace('\n', ':a comment, as nginx allows\n'),
  ])
    assert.deepEqual(read(text), expected);
});

test('users: a bad line closes the whole file, and is named but not quoted', () => {
  const [{ hash: bcrypt }, , { hash: sha512 }] = USERS;
  for (const [line, why] of [
    ['hunter2', /is not NAME:PASSWORD/],
    ['bob:', /has no password/],
    [':hunter2', /needs a name/],
    ['alice:hunter2', /has the name of an earlier line/],
    ['bob:$apr1$salt$X4t4GieilutI/LKL4ggXg1', /Apache's own MD5 .*htpasswd -nB/],
    ['bob:hunter2hunter', /may be a password or a DES hash/],
    [`bob:${bcrypt.replace('05', '14')}`, /a bcrypt cost of 14, and more than 8/],
    [`bob:${sha512.replace('$6$', '$6$rounds=656000$')}`, /rounds of 656000/],
    [`bob:${bcrypt.split('$').join('$$')}`, /write each "\$" once/],
    [`bob:${bcrypt.slice(0, -1)}`, /damaged/],
    ['bob:$argon2id$v=19$hunter2', /cannot check/],
    ['bob:{SSHA}hunter2', /cannot check/],
  ] as const) {
    const result = read(`alice:wonderland\n\n${line}\n`);
    assert.ok('why' in result, line);
    assert.match(result.why, why);
    assert.match(result.why, /^line 3 (?!.*hunter2)/);
  }
  assert.deepEqual(read('# nobody\n'), { why: 'it has no user: write a line NAME:PASSWORD' });
  assert.deepEqual(read('jürgen:x', 'latin1'), {
    why: 'line 1 is not valid UTF-8, but perhaps Latin-1 or Windows-1252: save the file as UTF-8',
  });
  const many = Array.from({ length: 101 }, (_, i) => `user${i}:x`).join('\n');
  assert.deepEqual(read(many), { why: 'it has more than 100 users' });
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { rewrapKey } from './key-file.js';

/** From `restic init`, with the password "secret". */
const KEY = {
  kdf: 'scrypt',
  N: 32768,
  r: 8,
  p: 2,
  salt: 'jZS3iAL9AWmm4G69nwB03CrIdz7IvH3azD11mUlCQEHnNvb4O60bvNGm8P5dQIOSts1Y4/ybe5V6JXaqa/9UGA==',
  data: 'CJkFKSyA6psVcf6PgYuEAustrkaDN0TvDHQp6rSjl+qh3qdFlZTlaaiNIAAOYNKi9bO4DPvvo1DOPBk/6xW1awM/9d3p8tl6bfIUk8Xoyluc+Yi51NbE/N+cd/HUUWQsYnchjBJYdsEJ5qi2ghvPFc/7bY7J62G+oImCEU3MzvSxxT5/kskLkE0tdmyk7cXfhnraaIvo6Kk9yP5RccbmaQ==',
};
const rewrap = (key: object, password = 'secret') => rewrapKey(JSON.stringify(key), password);

test("restic's key is rewritten with the least work, but only if its MAC is right", async () => {
  assert.match(String(await rewrap(KEY)), /"N":2,"r":1,"p":1,/);
  const data = Buffer.from(KEY.data, 'base64');
  data.writeUInt8(data.readUInt8(20) ^ 1, 20);
  assert.equal(await rewrap({ ...KEY, data: data.toString('base64') }), undefined);
});

test('a damaged file and a wrong password give no key', async () => {
  assert.equal(await rewrapKey('{"kdf":', 'secret'), undefined);
  assert.equal(await rewrap({ ...KEY, N: 3 }), undefined);
  assert.equal(await rewrap(KEY, 'Secret'), undefined);
});

test('a key that asks for far more work than restic does is left alone', async () => {
  assert.equal(await rewrap({ ...KEY, p: 2 ** 20 }), undefined);
});

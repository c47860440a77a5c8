import assert from 'node:assert/strict';
import test from 'node:test';
import { BrokenSealError, MissingSealKeyError } from '../lib/cipher.js';
import { KeyRing, generateDataKey, type DataKey } from './key-ring.js';

const plain = Buffer.from('an entry');

/** Returns a ring, and the list of all key sets that it has stored. */
function ring(): { ring: KeyRing; kept: (readonly DataKey[])[] } {
  const kept: (readonly DataKey[])[] = [];
  const keep = async (keys: readonly DataKey[]): Promise<void> => {
    await Promise.resolve();
    kept.push(keys);
  };
  return { ring: new KeyRing([generateDataKey()], keep), kept };
}

test('key ring: a record can be opened only in its own place', () => {
  const { ring: keys } = ring();
  const sealed = keys.seal('entry/2', plain);
  assert.deepEqual(Buffer.from(keys.open('entry/2', sealed)), plain);
  assert.throws(() => keys.open('entry/3', sealed), BrokenSealError);
  assert.throws(() => keys.open('entry/2', sealed.subarray(0, 9)), /entry\/2 has 9 bytes, which is too few/);
  assert.throws(() => ring().ring.open('entry/2', sealed), MissingSealKeyError);
});

test('key ring: after a change, the new key seals and the old one still opens, until it is removed', async () => {
  const { ring: keys, kept } = ring();
  const old = keys.keyId;
  const sealed = keys.seal('here', plain);
  await keys.rotateKey();
  assert.notEqual(keys.keyId, old);
  assert.deepEqual(keys.previousKeyIds, [old]);
  assert.equal(keys.readKeyId(keys.seal('here', plain)), keys.keyId);
  assert.deepEqual(Buffer.from(keys.open('here', sealed)), plain);
  await keys.removeKeys([old]);
  assert.deepEqual(keys.previousKeyIds, []);
  assert.throws(() => keys.open('here', sealed), new RegExp(`here is sealed with key ${old}, here is ${keys.keyId}`));
  assert.deepEqual(kept.at(-1), keys.keys);
});

test('key ring: the current key is never removed, and simultaneous changes all take effect', async () => {
  const { ring: keys, kept } = ring();
  const first = keys.keyId;
  await Promise.all([keys.rotateKey(), keys.rotateKey(), keys.removeKeys([first])]);
  assert.equal(keys.keys.length, 2);
  await keys.removeKeys([...keys.previousKeyIds, keys.keyId]);
  assert.deepEqual(keys.previousKeyIds, []);
  assert.deepEqual(
    kept.map((each) => each.length),
    [2, 3, 2, 1],
  );
});

test('key ring: a key that could not be stored is not used, and the next change starts from the stored keys', async () => {
  let full = true;
  const keys = new KeyRing([generateDataKey()], () =>
    full ? Promise.reject(new Error('no space')) : Promise.resolve(),
  );
  const before = keys.keyId;
  await assert.rejects(keys.rotateKey(), /no space/);
  assert.equal(keys.keyId, before);
  full = false;
  await keys.rotateKey();
  assert.deepEqual(keys.previousKeyIds, [before]);
});

import assert from 'node:assert/strict';
import { createDecipheriv, scryptSync } from 'node:crypto';
import test from 'node:test';
import { getCodec } from '../../../proto/messages.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import type { SetManifest } from '../../../proto/types.js';
import { openManifest, sealManifest } from './seal.js';

const manifest = getCodec<object, SetManifest>('SetManifest').canonical({
  set: { id: 'one', stack: 'shop', cluster_id: 'c', time: 'noon' },
  secrets: [{ spec: { data: Buffer.from('hunter2') } }],
});
const withKeys = (...recovery_keys: string[]) => makeBackupTarget({ spec: { name: 'vault' }, recovery_keys });

test('a manifest opens with a present or former key, and only as the set that it was made for', async () => {
  const sealed = await sealManifest(manifest, 'former');
  assert.deepEqual(await openManifest(sealed, manifest.set, withKeys('present', 'former')), manifest);
  await assert.rejects(
    openManifest(sealed, manifest.set, withKeys()),
    /has no recovery key.*--recovery-key-file FILE vault/,
  );
  await assert.rejects(openManifest(sealed, manifest.set, withKeys('wrong')), /the recovery key is wrong/);
  await assert.rejects(openManifest(sealed, { ...manifest.set, time: 'later' }, withKeys('former')), {
    code: 'SET_SEALED',
  });
});

test('manifests share a salt only if they share a recovery key, and never a nonce', async () => {
  const [first, second, other] = await Promise.all(['a', 'a', 'b'].map((key) => sealManifest(manifest, key)));
  assert.deepEqual(first?.subarray(0, 16), second?.subarray(0, 16));
  assert.notDeepEqual(first?.subarray(16, 28), second?.subarray(16, 28));
  assert.notDeepEqual(first?.subarray(0, 16), other?.subarray(0, 16));
});

test('it has the documented format', async () => {
  const sealed = await sealManifest(manifest, 'key');
  const key = scryptSync('key', sealed.subarray(0, 16), 32, { N: 32768, r: 8, p: 1, maxmem: 2 ** 26 });
  const cipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(16, 28));
  cipher.setAAD(Buffer.from('backup set 1 c shop one noon')).setAuthTag(sealed.subarray(-16));
  assert.ok(Buffer.concat([cipher.update(sealed.subarray(28, -16)), cipher.final()]).includes('hunter2'));
});

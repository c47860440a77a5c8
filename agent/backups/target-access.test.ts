import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeBackupTarget } from '../../proto/objects.js';
import { buildTargetAccess, createContainerLayout, type TargetAccess } from './target-access.js';

const credentials = {
  password: 'secret1',
  access_key_id: 'secret2\n',
  secret_access_key: 'secret3#;',
  ssh_key: 'secret4\r\nb',
};
const to = (address: string, more: object = {}): TargetAccess =>
  buildTargetAccess(
    makeBackupTarget({ spec: { address, credentials, known_hosts: 'h1 key', ...more } }).spec,
    createContainerLayout('random'),
  );

test('credentials are only in files, and only those that the target needs', () => {
  const secretsIn = (value: object) =>
    JSON.stringify(value)
      .match(/secret\d/g)
      ?.join(' ');
  const wanted = { '/mnt': 'secret1', 's3:h1/b': 'secret1 secret2 secret3', 'sftp:me@h1:/b': 'secret1 secret4' };
  for (const [address, secrets] of Object.entries(wanted)) {
    const { files, ...rest } = to(address);
    assert.deepEqual([secretsIn(files), secretsIn(rest)], [secrets, undefined]);
  }
});

test('S3 gets its keys as they are, a region and a certificate, and cannot ask for other keys', () => {
  const { files, env, options } = to('s3:h1/b', { region: 'eu-1', ca_certificate: 'PEM' });
  assert.equal(files['s3'], '[default]\naws_access_key_id = """secret2"""\naws_secret_access_key = """secret3#;"""\n');
  assert.ok(env.includes('AWS_DEFAULT_REGION=eu-1') && env.includes('AWS_CONTAINER_CREDENTIALS_FULL_URI=none'));
  assert.deepEqual([options.includes('--cacert'), to('s3:h1/b').options.includes('--cacert')], [true, false]);
  assert.throws(() => to('s3:h1/b', { credentials: { password: 'p' } }), { code: 'MISSING_FIELD' });
});

test('ssh trusts only the given host key, and gets a key that it can read', () => {
  const { files } = to('sftp:me@h1:/b');
  assert.match(files['ssh'] ?? '', /^StrictHostKeyChecking yes$/m);
  assert.deepEqual([files['key'], files['known_hosts']], ['secret4\nb\n', 'h1 key\n']);
});

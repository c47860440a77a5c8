import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackupTargetSpec } from '../../proto/types.js';
import { validateTargetSpec, MANAGERS_VOLUME_ID, parseTargetAddress, formatRepositoryAddress } from './repository.js';

test('addresses get the form that restic reads', () => {
  const texts = {
    's3:https://s3.example.com/bucket/path/': 's3:https://s3.example.com/bucket/path',
    ' S3:HTTP://h1:9000/Bucket\r\n': 's3:http://h1:9000/Bucket',
    's3:s3.example.com/bucket': 's3:s3.example.com/bucket',
    's3:http://[fd00::1]:9000/bucket/a@b': 's3:http://[fd00::1]:9000/bucket/a@b',
    's3:h1:9000/bucket/a@b': 's3:h1:9000/bucket/a@b',
    'sftp:me@h1:backups': 'sftp:me@h1:backups',
    '/mnt/my backups//': '/mnt/my backups',
  };
  for (const [given, text] of Object.entries(texts)) assert.equal(parseTargetAddress(given).text, text);
});

test('an SFTP address names its user, host and port', () => {
  const parts = (text: string): object => ({ ...parseTargetAddress(text), text: '' });
  const sftp = { kind: 'sftp', text: '' };
  assert.deepEqual(parts('sftp:me@corp@h1:/srv/a@b'), { ...sftp, user: 'me@corp', host: 'h1', port: 22 });
  assert.deepEqual(parts('sftp://me@[fd00::1]:2222//srv'), { ...sftp, user: 'me', host: 'fd00::1', port: 2222 });
});

test('a wrong address is refused with the cause', () => {
  const causes = {
    '': /absolute path/,
    backups: /absolute path/,
    'b2:bucket': /use s3:/,
    '/': /a folder below/,
    '/mnt/../etc': /without "\.\."/,
    '/mnt/a\nb': /control character/,
    's3://bucket/path': /name the server too/,
    's3:https://host': /BUCKET/,
    's3:https://host:99999/bucket': /a port is/,
    's3:https://host/bucket/a%20b': /must not contain "\?"/,
    'sftp:host:/srv': /USER@HOST/,
    'sftp:me@-oProxyCommand:/srv': /USER@HOST/,
    'sftp:me@host:2222:/srv': /with a port/,
    'sftp:me@host:~/backups': /home folder/,
  };
  for (const [address, message] of Object.entries(causes))
    assert.throws(() => parseTargetAddress(address), { message });
});

test('an address with a password is refused, and not repeated', () => {
  const addresses = [
    's3:https://id:hunter2@host/bucket',
    's3:id:hun/hunter2@host/bucket',
    'sftp://me:hunter2@host//srv',
    'sftp:me:hunter2@host:/srv',
    'rest:https://me:hunter2@host/',
    's3:https://host/bucket?Signature=hunter2',
  ];
  for (const address of addresses)
    assert.throws(
      () => parseTargetAddress(address),
      { message: /^(?!.*hunter2).*must not contain a password/ },
      address,
    );
});

test('each kind of target needs its own credentials', () => {
  const target = (address: string, more: object, known_hosts = ''): BackupTargetSpec => ({
    ...{ name: 'vault', address, known_hosts, ca_certificate: '', region: '', image: '' },
    ...{ managers_schedule: '', managers_keep: null },
    credentials: { password: 'p', access_key_id: '', secret_access_key: '', ssh_key: '', ...more },
  });
  assert.equal(validateTargetSpec(target('/mnt', {})).kind, 'folder');
  assert.throws(() => validateTargetSpec(target('/mnt', { password: '\n' })), /the password must be given/);
  assert.throws(() => validateTargetSpec(target('s3:h1/b', { access_key_id: 'a' })), /secret access key must be given/);
  assert.throws(() => validateTargetSpec(target('sftp:me@h1:/b', {}, 'h1 key')), /SSH key must be given/);
  assert.throws(() => validateTargetSpec(target('sftp://me@h1:23//b', { ssh_key: 'k' })), /"ssh-keyscan -p 23 h1"/);
});

test('each volume of each cluster has its own folder', () => {
  const of = (volumeId: string, clusterId = 'c1'): string => formatRepositoryAddress('/mnt/', { clusterId, volumeId });
  assert.equal(of('db@h1.example'), '/mnt/c1/db@h1.example');
  assert.equal(of(MANAGERS_VOLUME_ID), '/mnt/c1/_managers');
  assert.equal(of('db@a/ü=', '..'), '/mnt/=2e./db@a=2f=c3=bc=3d');
});

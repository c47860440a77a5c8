import assert from 'node:assert/strict';
import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import { DAY } from '../../lib/clock.js';
import { ownCertificate } from '../../manager/routes/certificates/testing/own-certificate.js';
import { validateSitePem, readSitePem } from './certificate-pem.js';

const NOW = Date.UTC(2026, 0, 1);
const SHOP = 'shop.example.com';
const { leaf, key, root } = await ownCertificate([SHOP, '*.apps.example.com', '192.0.2.1'], NOW, 90 * DAY);
const other = await ownCertificate([SHOP], NOW, 90 * DAY);

function faultOf(text: string | Buffer, host = SHOP, now = NOW): string {
  const result = validateSitePem(Buffer.from(text), host, now);
  if ('pem' in result) return '';
  assert.ok(!result.reason.includes(key.split('\n')[1] ?? ''));
  return result.fault;
}

test('PEM of a site: every order, encoding and line end gives the chain and then the key', () => {
  const clean = leaf + root + key;
  const forms = [
    clean,
    key + root + leaf,
    root + leaf + root + key + leaf + other.leaf,
    clean.replaceAll('\n', '\r\n'),
    clean.replaceAll('\n', ' '),
    `\uFEFF${leaf.trim()}\uFEFF${root.trim()}${key.trim()}`,
    leaf + root + createPrivateKey(key).export({ type: 'sec1', format: 'pem' }).toString(),
    Buffer.from(`\uFEFF${clean}`, 'utf16le'),
    Buffer.from(`Bag Attributes\n    friendlyName: Müller\n${clean}`, 'latin1'),
  ];
  for (const [at, form] of forms.entries()) {
    const site = readSitePem(Buffer.from(form));
    assert.equal('pem' in site ? site.pem : site.fault, clean, `form ${at}`);
  }
});

test('PEM of a site: each fault has its name', () => {
  const locked = { format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' } as const;
  const weak = generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey;
  const cases: [string, string | Buffer][] = [
    ['not_pem', ''],
    ['not_pem', Buffer.from([0x30, 0x82, 0, 0xff])],
    ['damaged', key + leaf.slice(0, 200)],
    ['damaged', key + leaf.replace(/\n.{64}/, '')],
    ['no_certificate', key],
    ['no_key', leaf + root],
    ['several_keys', leaf + key + other.key],
    [
      'encrypted_key',
      leaf +
        createPrivateKey(key)
          .export({ type: 'pkcs8', ...locked })
          .toString(),
    ],
    [
      'encrypted_key',
      leaf +
        createPrivateKey(key)
          .export({ type: 'sec1', ...locked })
          .toString(),
    ],
    ['weak_key', leaf + weak.export({ type: 'pkcs1', format: 'pem' }).toString()],
    ['other_key', leaf + other.key],
  ];
  assert.deepEqual(
    cases.map(([, text]) => faultOf(text)),
    cases.map(([fault]) => fault),
  );
  assert.equal(faultOf(leaf + key, SHOP, NOW + 90 * DAY), 'expired');
  assert.equal(faultOf(leaf + key, SHOP, NOW - DAY), 'not_yet_valid');
});

test('PEM of a site: a wildcard covers one label, and the common name covers nothing', () => {
  for (const host of [SHOP, 'a.apps.example.com', '*.apps.example.com'])
    assert.equal(faultOf(leaf + key, host), '', host);
  for (const host of ['example.com', '*.example.com', 'apps.example.com', 'a.b.apps.example.com', 'site'])
    assert.equal(faultOf(leaf + key, host), 'other_host', host);
});

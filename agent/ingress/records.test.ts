import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRoute } from '../../model/route/syntax.js';
import { normalizePem } from './record-check.js';
import { changesOf, recordsOf, service, target } from './testing/records.js';

const SYNTAX = ['\n', '\r', ' ', '"', "'", ';', '%', '$', '#', '\\', '|', '<<', '\0'];

test('proxy records: no text with a character of HAProxy’s syntax is used, and the rest stays', () => {
  const [good, redirect] = [parseRoute('a.test:80'), parseRoute('b.test,redirect=https://a.test')];
  for (const odd of SYNTAX.flatMap((sign) => [`a${sign}b`, `a${sign}`])) {
    const routes = [
      { ...good, host: odd },
      { ...good, path: `/${odd}` },
      { ...redirect, redirect: `https://${odd}` },
      { ...redirect, redirect: `https://a.test/${odd}` },
    ];
    const records = recordsOf({
      update_proxies: [{ key: 'proxy', acme_thumbprint: odd, trusted_networks: [`10.0.0.0/8${odd}`, '::1/128'] }],
      update_routes: [{ key: 'web', routes: [...routes, good] }, service(odd, 'c.test:80')],
      update_targets: [target('web', 1, { key: odd }), target('web', 2, { address: odd }), target('web', 3)],
      update_certificates: [{ key: odd, pem: '' }],
    });
    const { proxy, services, targets, certificates } = records;
    assert.deepEqual([proxy?.acme_thumbprint, proxy?.trusted_networks], ['', ['::1/128']]);
    assert.deepEqual(
      [...services.values()].flatMap((each) => each.routes),
      [good],
    );
    assert.deepEqual([[...targets.keys()], certificates.size, records.problems.length], [['t3'], 0, 6]);
  }
});

test('proxy records: a problem ends with its record, and only changes raise the version', () => {
  const records = recordsOf({ update_targets: [target('web', 1, { port: 70_000 }), target('web', 2)] });
  assert.deepEqual(records.problems, ['task t1: port "70000" is not a whole number from 0 to 65535']);
  const { version } = records;
  records.apply(changesOf({ remove_endpoints: ['a/b'] }), 'increment');
  assert.equal(records.version, version);
  records.apply(changesOf({ update_networks: [{ ingress: true, node_address: '10.0.0.2/24' }] }), 'increment');
  assert.deepEqual([records.source, records.version], ['10.0.0.2', version + 1]);
  records.apply(changesOf({}), 'full');
  assert.deepEqual([records.problems, records.targets.size], [[], 0]);
});

test('proxy records: of a PEM, only the chain and one key are used, without empty lines', () => {
  const block = (label: string, body = 'QUJD'): string => `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----\n`;
  const [chain, key] = [block('CERTIFICATE'), block('EC PRIVATE KEY')];
  assert.equal(normalizePem(`a note\n\n${block('CERTIFICATE', 'QU\r\n\r\nJD')}\nshow info\n${key}`), chain + key);
  for (const pem of [chain, key, chain + key + key, block('CERTIFICATE', 'A'.repeat(16_000)) + key])
    assert.equal(normalizePem(pem), undefined);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { makeStackFollow } from '../../proto/follow-objects.js';
import type { FollowSpec } from '../../proto/types.js';
import { parseGitRemote } from './remote.js';
import { normalizeFollowSpec } from './spec.js';

const normalize = (spec: Partial<FollowSpec>): FollowSpec =>
  normalizeFollowSpec('shop', makeStackFollow({ spec: { url: 'git@example.com:shop.git', ...spec } }).spec);

test('the addresses that git providers show are understood', () => {
  for (const [url, expected] of Object.entries({
    'git@example.com:acme/shop.git': 'ssh git example.com 22',
    'Example.com:/srv/shop': 'ssh  example.com 22',
    'ssh://git@[fd00::1]:2222/~ana/shop.git': 'ssh git fd00::1 2222',
    'https://example.com/acme/My%20Shop': 'https  example.com 443',
    'https://gitlab+deploy-token-1@example.com:8443/shop.git/': 'https gitlab+deploy-token-1 example.com 8443',
  }))
    assert.equal(Object.values(parseGitRemote(url)).join(' '), expected);
});

test('other transports, options and local paths are refused, and no error repeats a password', () => {
  const urls = [
    'http://example.com/shop',
    'file:///etc',
    '/srv/shop',
    'ext::sh -c id',
    'ext::id',
    '-oProxyCommand=id:x',
  ];
  for (const url of [...urls, 'ssh://-oProxyCommand=id/x', 'git@example.com:-x', 'ssh://example.com:99999/x', 'a:b\nc'])
    assert.throws(() => parseGitRemote(url), { code: 'INVALID_FIELD' }, url);
  for (const secret of ['ana:hunter2', `ghp_${'x'.repeat(36)}`, `github_pat_${'x_'.repeat(40)}`, 'a1'.repeat(20)])
    assert.throws(
      () => parseGitRemote(`https://${secret}@example.com/shop`),
      ({ message }: Error) => message.includes('--token-file') && !message.includes(secret.slice(-7)),
    );
});

test('settings get their defaults, and one spelling', () => {
  const spec = normalize({
    url: ' HTTPS://example.com/shop\r\n',
    folder: '.\\apps\\shop\\',
    compose_files: ['./../all.yml'],
  });
  assert.deepEqual(
    [spec.url, spec.branch, spec.folder, spec.compose_files, spec.interval],
    ['https://example.com/shop', 'main', 'apps/shop', ['../all.yml'], 0],
  );
  assert.equal(normalize({ branch: 'refs/heads/größe/$(id)' }).branch, 'größe/$(id)');
  assert.equal(normalize({ folder: './' }).folder, '');
});

test('paths out of the repository, patterns as branches and extreme intervals are refused', () => {
  const specs = [{ folder: '../x' }, { folder: '/etc' }, { env_files: ['a/../../x'] }, { compose_files: ['-'] }];
  for (const spec of [...specs, { branch: 'release/*' }, { branch: '--all' }, { branch: 'a:b' }, { interval: 1e9 }])
    assert.throws(() => normalize(spec), { code: 'INVALID_FIELD' }, JSON.stringify(spec));
});

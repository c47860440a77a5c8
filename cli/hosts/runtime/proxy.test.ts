import assert from 'node:assert/strict';
import test from 'node:test';
import { selectProxy } from './proxy.js';

const chosen = (env: Record<string, string>, url = 'https://dist.example.com/x'): string | undefined =>
  selectProxy(new URL(url), env)?.url.origin;

test('proxy: the variable of the scheme comes first, in lower case first, and an empty one does not count', () => {
  assert.equal(chosen({ https_proxy: 'a:1', HTTPS_PROXY: 'b:1', all_proxy: 'c:1' }), 'http://a:1');
  assert.equal(chosen({ https_proxy: '', HTTPS_PROXY: ' HTTPS://b:1/\r' }), 'https://b:1');
  assert.equal(chosen({ http_proxy: 'a:1', ALL_PROXY: 'c:1' }), 'http://c:1');
  assert.equal(chosen({ https_proxy: 'a:1' }, 'http://example.com'), undefined);
  for (const ALL_PROXY of ['socks5://a:1', 'http://a:b:c'])
    assert.throws(() => chosen({ ALL_PROXY }), /\$ALL_PROXY must name an HTTP proxy/);
});

test('proxy: a password may have a "%" that is not escaped', () => {
  const proxy = selectProxy(new URL('https://dist.example.com'), { https_proxy: 'ana:100%p%40@a:1' });
  assert.equal(decodeURIComponent(proxy?.url.password ?? ''), '100%p@');
});

test('proxy: no_proxy names domains, ports, addresses and subnets', () => {
  const isDirect = (NO_PROXY: string, url?: string): boolean => !chosen({ https_proxy: 'a:1', NO_PROXY }, url);
  for (const list of ['*', 'x, Example.com', '.example.com', '*.example.com', 'dist.example.com:443'])
    assert.ok(isDirect(list), list);
  for (const list of [',', 'ample.com', 'example.com:80', '192.0.2.0/24', '192.0.2.0/99', 'x/8'])
    assert.ok(!isDirect(list), list);
  assert.ok(isDirect('192.0.2.0/24', 'https://192.0.2.7'));
  for (const list of ['::1', '[::1]', '::/64']) assert.ok(isDirect(list, 'https://[::1]:8443'), list);
});

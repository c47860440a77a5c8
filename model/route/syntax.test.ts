import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { hasCode } from '../../lib/errors.js';
import { makeRoute } from '../../proto/objects.js';
import { findRouteProblem } from './check.js';
import { findRedirectLoop } from './loops.js';
import { mergeRoutes } from './service-routes.js';
import { formatRoute, parseRoute, parseRoutes } from './syntax.js';

test('routes: the ways to write one have one normal form', () => {
  const cases = {
    'Shop.Example.COM.:8080': 'shop.example.com:8080',
    ' HTTPS://shop.example.com:8080/ ': 'shop.example.com:8080',
    'http://shop.example.com:80,tls=none': 'shop.example.com:80,tls=none',
    'shop.example.com/Api/*:8080': 'shop.example.com:8080/Api',
    'host=shop.example.com, port=1, path=/a/, protocol=H2C': 'shop.example.com:1/a,protocol=h2c',
    'Bücher.example:80,tls=': 'xn--bcher-kva.example:80',
    '*.bücher.example:80,certificate=site': '*.xn--bcher-kva.example:80,certificate=site',
    'a.example/old/,redirect= /new/ ,strip=true': 'a.example/old,redirect=/new/',
    'a.example/old,redirect=b.example/new/,strip=true': 'a.example/old,redirect=https://b.example/new/,strip=true',
    'a.example/old,redirect=b.example/,strip=true': 'a.example/old,redirect=https://b.example,strip=true',
    'a.example/old,redirect=b.example/new/': 'a.example/old,redirect=https://b.example/new',
    'a.example/old,redirect=/': 'a.example/old,redirect=/',
    'a.example/old,redirect=b.example/new,strip=yes': 'a.example/old,redirect=https://b.example/new,strip=true',
    'a.example:443,protocol=HTTPS,compress=no': 'a.example:443,protocol=https,compress=false',
    'a.example:80,compress=true': 'a.example:80,compress=true',
    'www.example.com,redirect=Example.com/': 'www.example.com,redirect=https://example.com',
    'a.example,redirect=HTTP://b.example:81/x/': 'a.example,redirect=http://b.example:81/x',
    'wiki.internal:80,tls=acme': 'wiki.internal:80,tls=acme',
    'a.example:80,timeout=600s': 'a.example:80,timeout=10m',
    'a.example:80,timeout=24h': 'a.example:80,timeout=24h',
    'a.example:80,timeout=1.5m': 'a.example:80,timeout=1m30s',
    'a.example:80, log=Yes': 'a.example:80,log=true',
    'a.example:80,log=false': 'a.example:80',
    'a.example:80,log=': 'a.example:80',
  };
  for (const [written, normal] of Object.entries(cases)) assert.equal(formatRoute(parseRoute(written)), normal);
});

test('routes: a timeout has a unit and limits, and is for routes to tasks', () => {
  for (const timeout of ['60', '0', '0s', '-1s', '1500ms', '25h', 'never'])
    assert.throws(() => parseRoute(`a.example:80,timeout=${timeout}`), /from 1s to 24h/, timeout);
  assert.throws(() => parseRoute('a.example,redirect=b.example,timeout=1s'), /leave out the timeout/);
  assert.match(findRouteProblem({ ...parseRoute('a.example:80'), idle_timeout: -1 }) ?? '', /from 1s to 24h/);
});

test('routes: the swarm signs the names that no public authority does', () => {
  const tlsOf = (host: string): string => parseRoute(host).tls;
  for (const host of ['wiki', 'a.internal', '*.localhost', 'a.b.local', 'nas.home.arpa'])
    assert.equal(tlsOf(host), 'internal', host);
  for (const host of ['internal.example.com', 'a.glocal', '1.example.com']) assert.equal(tlsOf(host), 'acme', host);
});

test('routes: a refusal says what to write', () => {
  const cases = {
    ':8080': /host name is missing/,
    'tls=none': /put a route with options in quotes/,
    'a.example:0': /0 is not a port/,
    'a.example:70000': /70000 is not a port/,
    'a.example:http': /expected HOST/,
    'a.example:80,port=81': /port is given twice/,
    'a.example:80,b.example:80': /each host as a route of its own/,
    'a.example:80,certficate=x': /unknown option "certficate".*certificate/,
    'a.example:80,tls=off': /one of acme, internal, none/,
    'a.example:80,tls=none,certificate=x': /exclude each other/,
    'http://a.example:80': /leave out "http:\/\/"/,
    'a*.example.com:80': /whole first part/,
    '[::1]:80': /IPv6/,
    '10.0.0.1:80': /an address cannot have HTTPS/,
    '10.0.0.256:80': /nor an IPv4 address/,
    'a..example:80': /one dot/,
    'a.example:80/x/../y': /no part "\."/,
    'a.example:80/.well-known/acme-challenge/x': /needs this path/,
    'a.example:80,redirect=b.example': /leave out the port/,
    'a.example/old,redirect=//b.example': /in its redirect/,
    'a.example/old,redirect=/a//': /in its redirect/,
    'a.example/old,redirect=//': /in its redirect/,
    'a.example/old,redirect=/a=b': /in its redirect/,
    'a.example,redirect=b.example,compress=true': /reaches no task/,
    'a.example,redirect=ftp://b.example': /a URL such as/,
    'a.example,redirect=https://me@b.example': /in its redirect/,
  };
  for (const [written, message] of Object.entries(cases))
    assert.throws(() => parseRoute(written), { code: 'INVALID_ROUTE', message }, written);
});

test('routes: no character that is syntax for a proxy gets in, by text or by a message', () => {
  for (const sign of '\n\r\t\0 "\';%$#\\|{}\u2028\u200b') {
    for (const text of [`a${sign}b.example:1`, `a.example:1/a${sign}b`, `a.example,redirect=b.example/a${sign}b`])
      assert.throws(() => parseRoute(text), { code: 'INVALID_ROUTE' }, JSON.stringify(text));
    const [host, redirect] = ['a.example', `https://b.example${sign}`];
    for (const route of [
      { host: host + sign, port: 1 },
      { host, path: `/a${sign}`, port: 1 },
      { host, redirect },
    ])
      assert.ok(findRouteProblem(makeRoute(route)), JSON.stringify(route));
  }
});

test('routes: whatever is accepted is plain, and reads back as the same', async () => {
  const parts = ['a', 'B', 'ü', '.', '.com', '-', '*.', ':8', '/', '/x', '%41', ' ', ',redirect=', ',tls=none', '\n'];
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...parts), { maxLength: 6 }), (chosen) => {
      try {
        parseRoute(chosen.join(''));
      } catch (error) {
        return assert.ok(hasCode(error, 'INVALID_ROUTE'));
      }
      const route = parseRoute(chosen.join(''));
      assert.match(route.host + route.path + route.redirect, /^[\w.~*/:-]+$/);
      assert.deepEqual(parseRoute(formatRoute(route)), route);
    }),
    { numRuns: 1_000 },
  );
});

test('routes: a port is filled in only if the service names just one', () => {
  const ports = (text: string, targets: number[]) =>
    mergeRoutes(parseRoutes(text), '', targets).map(({ port }) => port);
  assert.deepEqual(ports('a b:80 c,redirect=a', []), [80, 80, 0]);
  assert.deepEqual(ports('a', [80]), [80]);
  assert.deepEqual(ports('a b:81', [80]), [0, 81]);
});

test('routes: the label and x-route may name the same one, also after its secret got a new version', () => {
  const routes = mergeRoutes(parseRoutes('a:80,certificate=site.v2'), 'a:80,certificate=site', []);
  assert.deepEqual(routes.map(formatRoute), ['a:80,certificate=site.v2']);
});

test('routes: a redirect is followed as the proxy would', () => {
  const loopOf = (text: string): string | undefined => {
    const routes = parseRoutes(text);
    const byHost = Map.groupBy(routes, ({ host }) => host);
    return findRedirectLoop(routes[0]!, (host) => byHost.get(host) ?? []);
  };
  assert.match(loopOf('a,redirect=b b,redirect=a') ?? '', /circle: a > b > a$/);
  assert.match(loopOf('a,redirect=a/app a:1/apps') ?? '', /circle/);
  assert.match(loopOf('*.lan,redirect=www.lan') ?? '', /circle/);
  for (const loop of ['a/x,redirect=/x/y', 'a/x,redirect=/y a/y,redirect=/x', 'a,redirect=/app', '*.lan/x,redirect=/x'])
    assert.match(loopOf(loop) ?? '', /circle/, loop);
  assert.match(loopOf('a/x/y,redirect=b b/x,redirect=a/z/,strip=true a/z/y,redirect=/x/y a:1/z') ?? '', /circle/);
  for (const fine of ['a/x,redirect=/ a:1', 'a/x/y,redirect=/x a:1/x', 'a/x,redirect=a,strip=true a:1'])
    assert.equal(loopOf(fine), undefined, fine);
  for (const fine of ['a,redirect=a/app a:1/app', '*.lan,redirect=www.lan www.lan:1', 'a,redirect=a:8443'])
    assert.equal(loopOf(fine), undefined, fine);
});

test('routes: the option "log" is true or false', () => {
  assert.throws(() => parseRoute('a.example:80,log=errors'), /"log" is true or false/);
  assert.throws(() => parseRoute('a.example:80,log'), /write "log=true"/);
});

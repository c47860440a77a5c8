import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { getConnectionLimit } from '../../../lib/open-files.js';
import { SIGN_IN_PATH } from '../../protocol/messages.js';
import { testFront } from '../testing/front.js';
import { testPage } from '../testing/page.js';
import { bearer, closed } from '../testing/visitor.js';
import { SECURITY_HEADERS, createProxyExposure } from './guards.js';

test("the page's port", async (t) => {
  const { backend } = await testPage(t);
  const { visitor, invite, clock, port } = await testFront(t, backend);
  const statusOf = async (...asked: Parameters<typeof visitor.ask>): Promise<number> =>
    (await visitor.ask(...asked)).status;

  await t.test('a link works once, and not after its time', async () => {
    const [link, old] = [invite(), invite()];
    const both = await Promise.all([1, 2].map(() => statusOf('POST', SIGN_IN_PATH, bearer(link))));
    assert.deepEqual(both.sort(), [200, 401]);
    await clock.advance(limits.page_link_ms);
    const { status, body } = await visitor.ask('POST', SIGN_IN_PATH, bearer(old));
    assert.deepEqual([status, body], [401, 'this link has been used, or is too old\n']);
  });

  await t.test('the token of a link is no sign-in, and that of a sign-in is no link', async () => {
    const link = invite();
    await assert.rejects(visitor.openTab(link), /401$/);
    assert.equal(await statusOf('POST', SIGN_IN_PATH, bearer(await visitor.signIn(link))), 401);
  });

  await t.test('signing out closes the tabs of that sign-in only', async () => {
    const [token, other] = [await visitor.signIn(invite()), await visitor.signIn(invite())];
    const [tab, stays] = [await visitor.openTab(token), await visitor.openTab(other)];
    assert.equal(await statusOf('DELETE', SIGN_IN_PATH, bearer(token)), 204);
    await closed(tab);
    assert.equal(await statusOf('GET', SIGN_IN_PATH, bearer(token)), 401);
    await stays.ask('picture', {});
  });

  await t.test('only exact names are served, with any port', async () => {
    const token = await visitor.signIn(invite());
    for (const host of ['localhost:1', 'LocalHost', '[::1]:8080'])
      assert.equal(await statusOf('GET', '/', { host }), 200);
    for (const host of ['other.test', `localhost.other.test:${port}`, 'localhost.', '127.0.0.1@other.test', '127.1']) {
      assert.equal(await statusOf('GET', '/', { host }), 403, host);
      await assert.rejects(visitor.openTab(token, { host }), /403$/, host);
    }
  });

  await t.test('a page of another origin is refused even with a token, and uses up no link', async () => {
    const [token, link] = [await visitor.signIn(invite()), invite()];
    const sameHost = [`http://127.0.0.1:${port + 1}`, 'http://127.0.0.1', `https://127.0.0.1:${port}`];
    for (const origin of [...sameHost, 'http://other.test', 'null', '']) {
      await assert.rejects(visitor.openTab(token, { origin }), /403$/, origin);
      assert.equal(await statusOf('POST', SIGN_IN_PATH, { ...bearer(link), origin }), 403);
      assert.equal(await statusOf('DELETE', SIGN_IN_PATH, { ...bearer(token), origin }), 403);
    }
    const own = { origin: visitor.origin };
    await visitor.openTab(await visitor.signIn(link, own), own);
  });

  await t.test('every answer has the guarding headers, and none has a cookie or allows another origin', async () => {
    const replies = await Promise.all([
      visitor.ask('GET', '/services/web?q=1'),
      visitor.ask('POST', SIGN_IN_PATH, bearer(invite())),
      visitor.ask('GET', SIGN_IN_PATH),
      visitor.ask('GET', '/', { host: 'other.test' }),
      visitor.ask('GET', '/static/../server/calls.js'),
      visitor.ask('OPTIONS', SIGN_IN_PATH),
      visitor.ask('POST', '/v1.44/containers/create'),
    ]);
    assert.deepEqual(
      replies.map(({ status }) => status),
      [200, 200, 401, 403, 404, 404, 404],
    );
    for (const { headers } of replies) {
      for (const [name, value] of SECURITY_HEADERS) assert.equal(headers[name], value);
      assert.match(String(headers['content-security-policy']), /default-src 'none'; script-src 'self';/);
      assert.equal(headers['cache-control'], 'no-store');
      assert.doesNotMatch(Object.keys(headers).join(), /cookie|access-control/);
    }
  });

  await t.test('silent connections displace each other, but no tab', async (t) => {
    const tab = await visitor.openTab(await visitor.signIn(invite()));
    const silent = Array.from({ length: getConnectionLimit('pageStrangers') + 1 }, () => connect(port, '127.0.0.1'));
    t.after(() => silent.forEach((socket) => socket.destroy()));
    await Promise.race(silent.map((socket) => once(socket.resume(), 'close')));
    await tab.ask('picture', {});
    assert.equal(await statusOf('GET', '/'), 200);
  });

  await t.test('behind a proxy, only the proxy is served, and the origin has https', async (t) => {
    const behind = (address: string) =>
      testFront(
        t,
        backend,
        createProxyExposure([{ address, prefix: 32 }], () => ['swarm.test']),
      );
    const host = 'swarm.test';
    const direct = await (await behind('127.0.0.2')).visitor.ask('GET', '/', { host, 'x-forwarded-for': '127.0.0.2' });
    assert.deepEqual([direct.status, /127.0.0.1 is not in --ui-proxy/.test(direct.body)], [403, true]);

    const { visitor: proxy, invite } = await behind('127.0.0.1');
    const token = await proxy.signIn(invite(), { host });
    await proxy.openTab(token, { host, origin: 'https://swarm.test' });
    await assert.rejects(proxy.openTab(token, { host, origin: 'http://swarm.test' }), /403$/);
    assert.match((await proxy.ask('GET', '/')).body, /Add it to --ui-name/);
  });
});

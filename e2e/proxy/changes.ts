/** A proxy through changes, reloads and crashes. */
import assert from 'node:assert/strict';
import { Agent } from 'node:http';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { assertEvery } from '../../lib/testing/every.js';
import { DEFAULT_PROXY_IMAGE } from '../../model/route/settings.js';
import { parseRoute } from '../../model/route/syntax.js';
import { until } from '../lab/run.js';
import { pemOf } from './certificate.js';
import type { ProxyStage } from './stage.js';

const URL = 'http://app.test/';

export async function changeTests(t: TestContext, it: ProxyStage): Promise<void> {
  const { visitor, stage } = it;
  const keeping = (): Agent => new Agent({ keepAlive: true });
  const isDrained = async (): Promise<boolean> => (await it.state()).open.length === 0;
  let added = 0;
  const reload = async (): Promise<void> => {
    const name = `more${++added}`;
    it.route(name, [`${name}.test:8080,tls=none`]);
    await it.tellUntil(`http://${name}.test/`, 503);
  };
  const restartAgent = async (meanwhile = (): Promise<unknown> => Promise.resolve()): Promise<void> => {
    await stage.node('h1').kill();
    await meanwhile();
    stage.startNode('h1');
    await it.tell();
  };
  const killProxy = async (): Promise<void> => {
    await it.shell(`kill -9 ${(await it.workers()).join(' ')}`);
    await until('it serves again', async () => (await visitor.status(URL).catch(() => 0)) === 200);
    // The master answers a moment later than its worker.
    await until('its master answers', async () => (await it.askMaster('show proc')).join().includes('worker'));
  };
  it.route('app', ['app.test:8080,tls=none']);
  it.tasks('app', 'a');
  await it.tellUntil(URL);
  const slowClient = visitor.plain();
  slowClient.write('GET / HTTP/1.1\r\nHo');
  const cutOff = text(slowClient);

  await t.test('a withdrawal reaches old workers, and lists the task until its requests have ended', async () => {
    const agent = keeping();
    await visitor.seen(URL, { agent });
    const events = await visitor.open(`${URL}events`);
    await it.site('a').next();
    await reload();
    it.tasks('app', 'b');
    await it.tell();
    assert.deepEqual((await it.state()).open, ['app.a']);
    const { task, headers } = await visitor.seen(URL, { agent });
    assert.deepEqual([task, headers['x-forwarded-for']], ['b', stage.address('h2')]);
    await restartAgent();
    assert.deepEqual((await it.state()).open, ['app.a']);
    it.site('a').say('release');
    assert.equal(await text(events), 'data: first\n\ndata: last\n\n');
    await until('nothing is open', isDrained);
    agent.destroy();
  });

  await t.test('HAProxy has found no fault with its configuration, at its start or at a reload', async () => {
    const [container] = await it.containers();
    assert.doesNotMatch(await it.shell(`docker logs ${container} 2>&1`), /\[(WARNING|ALERT)\].*(config|parsing)/);
  });

  await t.test('no command for a worker that has ended waits for its time limit', async () => {
    assert.doesNotMatch((await it.askMaster('@!99999 show info', 100)).join(), /no answer for/);
  });

  await t.test('a WebSocket outlives reloads, which lose no count', async () => {
    const { echo, close } = await visitor.webSocket('app.test');
    await reload();
    assert.equal(await echo('still here'), 'still here');
    close();
    await until('the old worker ends', async () => (await it.workers()).length <= 2);
    await it.sample('app');
    await visitor.spread(URL, 5);
    await reload();
    await visitor.spread(URL, 2);
    assert.equal((await it.sample('app'))[0]?.requests, 7);
  });

  await t.test('a certificate is renewed without a reload, and bad records hold up no others', async () => {
    const newest = (await it.workers()).at(-1);
    it.certificates.set('shop.test', await pemOf('mismatch', 'wrong'));
    it.certificates.set('*.shop.test', 'nonsense\n\nshow info');
    it.certificates.set('new.test', (await pemOf('first')).replaceAll('\n', '\r\n\r\n'));
    it.certificates.set('www.test', await pemOf('renewed'));
    const routes = ['/a\n  bind :81', '/a;b', '/"', '/%[src]', '/good'].map((path) => ({
      ...parseRoute('odd.test,tls=none,redirect=https://a.test'),
      path,
    }));
    it.services.set('odd', { key: 'odd', routes });
    await it.tellUntil('http://odd.test/good', 308);
    const names = await Promise.all(
      ['shop.test', 'x.shop.test', 'new.test', 'www.test'].map((host) => visitor.certificate(host)),
    );
    assert.deepEqual(names, ['for shop.test', 'for *.shop.test', 'first', 'renewed']);
    assert.equal((await it.workers()).at(-1), newest);
    assert.match(await it.problem(), /refuses the certificate of shop\.test: .*service odd: .*host \*\.shop\.test: /);
    assert.equal(await it.shell('grep -c odd.test/[a\\"%] /run/proxy/shared/http.map || true'), '0\n');
    await reload();
    assert.equal(await visitor.certificate('shop.test'), 'for shop.test');
    for (const host of ['shop.test', '*.shop.test']) it.certificates.delete(host);
    it.services.delete('odd');
    await it.tellUntil('http://shop.test/', 503);
    assert.equal(await it.problem(), '');
    assert.equal(await it.shell('ls /run/proxy/shared/*.pem | wc -l; find /run/proxy -type f -perm /077'), '3\n');
  });

  await t.test('a client that never ends its request is cut off', async () => {
    assert.match(await cutOff, /^HTTP\/1\.1 408/);
  });

  await t.test('after a refused reload the old worker serves, follows changes of tasks, and can restart', async () => {
    await it.shell('mv /run/proxy/shared/fallback.pem /run/fallback.pem');
    it.route('refused', ['refused.test:8080,tls=none']);
    await it.tell();
    await until('the status says so', async () => (await it.problem()).includes('rejected a change'));
    t.diagnostic(await it.problem());
    it.tasks('app', 'c');
    await it.tell();
    assert.deepEqual(await visitor.spread(URL, 2), { c: 2 });
    assert.equal(await it.shell('grep -c refused /run/proxy/shared/backends.cfg || true'), '0\n');
    await it.shell('mv /run/fallback.pem /run/proxy/shared/');
    await reload();
    await until('it has no problem', async () => (await it.problem()) === '');
  });

  await t.test('a proxy that dies returns with all that came by the socket, also while swarmd is away', async () => {
    it.tasks('app', 'a');
    it.certificates.set('www.test', await pemOf('third'));
    await it.tell();
    await restartAgent(async () => {
      await killProxy();
      assert.deepEqual(await visitor.spread(URL, 2), { a: 2 });
      assert.equal(await visitor.certificate('www.test'), 'third');
    });
    await killProxy();
    it.tasks('app', 'b');
    await it.tell();
    assert.deepEqual(await visitor.spread(URL, 2), { b: 2 });
  });

  await t.test('no request fails through updates, a new port, reloads, a crash of swarmd and new images', async () => {
    const [first] = await it.containers();
    await it.shell(`docker tag ${DEFAULT_PROXY_IMAGE} proxy:next`);
    const version = (await it.state()).status?.version ?? '';
    assert.match(version, /^\d+\.\d+\.\d+$/);
    const serving = { state: 'serving', version, problem: '', obstacle: null };
    const agent = keeping();
    let log = '';
    const failures = await visitor.failuresDuring(URL, agent, async () => {
      for (const task of ['a', 'c', 'b'] as const) {
        it.tasks('app', task);
        await reload();
      }
      it.route('app', ['app.test:8082,tls=none']);
      it.tasks('app', 'a', ['b', { port: 8080 }]);
      await it.tell();
      const places = await Promise.all([1, 2, 3, 4].map(() => visitor.seen(URL)));
      assertEvery(places, ({ task, port }) => port === (task === 'a' ? 8082 : 8080));
      await restartAgent();
      for (const [image, why] of [
        ['busybox', /"haproxy": executable file not found/],
        ['127.0.0.1:1/missing:1', /missing:1/],
      ] as const) {
        it.proxy = { ...it.proxy, image };
        await it.tell();
        await until(`${image} is reported`, async () => why.test(await it.problem()));
        assert.deepEqual({ ...(await it.state()).status, problem: '' }, { ...serving, image: DEFAULT_PROXY_IMAGE });
      }
      assert.deepEqual(await it.containers(), [first]);
      // "Failed to get the sockets" and "Paused frontend" show a reload that has closed the ports.
      log = await it.shell(`docker logs --timestamps ${first} 2>&1 | grep -E 'Reloading|sockets|Paused' | tail -30`);
      it.proxy = { ...it.proxy, image: 'proxy:next' };
      await it.tell();
      await until('the old container is gone', async () => !(await it.containers()).includes(first ?? ''));
    });
    agent.destroy();
    assert.equal(failures.length, 0, [...failures.slice(0, 5), log].join('\n'));
    assert.deepEqual((await it.state()).status, { ...serving, image: 'proxy:next' });
  });

  await t.test('a new image takes over at a later try if the worker was too slow to pass its ports on', async () => {
    const [first] = await it.containers();
    const worker = (await it.workers()).at(-1);
    const hasSecondMaster = '[ $(pgrep -c -u 0 -x haproxy) -gt 1 ]';
    const pause = `until ${hasSecondMaster}; do :; done; kill -STOP ${worker}; sleep 5; kill -CONT ${worker}`;
    const agent = keeping();
    const failures = await visitor.failuresDuring(URL, agent, async () => {
      it.proxy = { ...it.proxy, image: DEFAULT_PROXY_IMAGE };
      await Promise.all([it.shell(`${pause} || true`), it.tell()]);
      t.diagnostic(`after the pause: ${await it.problem()}`);
      await until('the old container is gone', async () => !(await it.containers()).includes(first ?? ''));
    });
    agent.destroy();
    assert.deepEqual(failures.slice(0, 5), []);
  });

  await t.test('a thousand routes are served, and change without a reload', async () => {
    const names = Array.from({ length: 1_000 }, (_, i) => `many${i}`);
    const pem = await pemOf('many');
    for (const name of names) it.route(name, [`${name}.test:8080`]);
    for (const name of names.slice(0, 60)) it.certificates.set(`${name}.test`, pem);
    await it.tellUntil('https://many999.test/', 503);
    const newest = (await it.workers()).at(-1);
    for (const name of names) it.tasks(name, 'b');
    await it.tellUntil('https://many999.test/');
    // Certificates are installed a few at a time, after the routes.
    await until('it has the last certificate', async () => (await visitor.certificate('many59.test')) === 'many');
    assert.equal(await it.problem(), '');
    assert.equal((await it.workers()).at(-1), newest);
    for (const name of names) {
      it.tasks(name);
      it.services.delete(name);
      it.certificates.delete(`${name}.test`);
    }
    await it.tellUntil('https://many0.test/', 404);
  });

  await t.test('without its record it ends softly, and leaves nothing, also after a restart of swarmd', async () => {
    it.tasks('app', 'a');
    await it.tell();
    const events = await visitor.open(`${URL}events`);
    await it.site('a').next();
    const { proxy } = it;
    it.proxy = undefined;
    await restartAgent();
    await until('the port is closed', async () => (await visitor.status(URL).catch(() => 0)) === 0);
    it.site('a').say('release');
    assert.equal(await text(events), 'data: first\n\ndata: last\n\n');
    await until('the folder is gone', async () => !(await it.shell('ls /run')).includes('proxy'));
    assert.deepEqual([await it.containers(), await it.state()], [[], { open: [] }]);
    it.proxy = proxy;
  });

  await t.test('it names the program that has its port, and starts later despite a bad certificate', async () => {
    const other = await stage.talkIn({ host: 'h1' }, ['sh', '-c', 'echo $$; exec busybox httpd -f -p 443']);
    await until('that listens', async () => (await it.shell('ss -Hltn')).includes(':443'));
    it.certificates.set('shop.test', await pemOf('mismatch', 'wrong'));
    await it.tell();
    await until('it has failed', async () => (await it.state()).status?.state === 'failed');
    assert.match(await it.problem(), /needs port tcp\/443, but the program "busybox" listens there/);
    await it.shell(`kill ${await other.next()}`);
    await until('it serves', async () => (await visitor.certificate('www.test').catch(() => '')) === 'third');
    await until('only that is left', async () =>
      /^the proxy refuses the certificate of shop\.test/.test(await it.problem()),
    );
  });
}

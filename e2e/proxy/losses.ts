/** Requests to tasks whose node is down, and processes of the proxy that hang. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { until } from '../lab/run.js';
import type { ProxyStage } from './stage.js';

export async function lossTests(t: TestContext, it: ProxyStage): Promise<void> {
  const { visitor } = it;
  it.route('loss', ['again.test:8080,tls=none,retry=true', 'once.test:8080,tls=none']);

  for (const worker of ['the newest worker', 'an old worker'])
    await t.test(`${worker} ends the requests to a lost task, and repeats only those that it may`, async () => {
      it.lost.clear();
      it.tasks('loss', 'b');
      await it.tellUntil('http://again.test/');
      const asked = ['GET again', 'HEAD again', 'POST again', 'GET once'].map((words) => {
        const [method = '', host = ''] = words.split(' ');
        return visitor.status(`http://${host}.test/`, { method, headers: { 'x-hang': 'b' } }).catch(() => 0);
      });
      const events = await visitor.open('http://again.test/events');
      const broken = once(events.resume(), 'error');
      for (let i = 0; i <= asked.length; i++) await it.site('b').next();
      it.tasks('loss', 'a', 'b');
      await it.tell();
      if (worker === 'an old worker') {
        it.route('reload', ['reload.test:8080,tls=none']);
        await it.tellUntil('http://reload.test/', 503);
      }
      it.tasks('loss', 'a');
      it.lost.add('loss.b');
      await it.tell();
      assert.deepEqual(await Promise.all(asked), [200, 200, 502, 502]);
      await broken;
      await until('nothing is open', async () => (await it.state()).open.length === 0);
    });

  const stopped = {
    worker: async () => `kill -STOP ${(await it.workers()).at(-1) ?? ''}`,
    master: () => Promise.resolve('kill -STOP $(pgrep -u 0 -x haproxy)'),
  };
  for (const [name, command] of Object.entries(stopped))
    await t.test(`a proxy whose ${name} hangs is replaced`, async () => {
      const before = await it.shell('docker ps -q --filter name=swarm-proxy');
      await it.shell(await command());
      await until('another one runs', async () => {
        const now = await it.shell('docker ps -q --filter name=swarm-proxy');
        return now !== '' && now !== before;
      });
      await until('it has no problem', async () => (await it.state()).status?.state === 'serving');
      await visitor.seen('http://again.test/');
    });
}

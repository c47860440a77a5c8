import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { LogFollowRequest, LogChunk } from '../../protocol/logs.js';
import { ALL_OF_WEB, LogCluster } from '../testing/log-cluster.js';
import { LAG_MAX_MS, followLog } from './follow.js';
import { readLogPage } from './page.js';

function follow(t: TestContext, cluster: LogCluster, known: LogFollowRequest['known'] = [], query = ALL_OF_WEB) {
  const tab = { parts: [] as LogChunk[], isBehind: false, drain: (): void => undefined };
  const following = followLog({ query, from: null, known, searchedAt: cluster.clock.now() }, cluster.context, {
    write: (part) => tab.parts.push(part) > 0 && !tab.isBehind,
    onDrain: (listener) => (tab.drain = listener),
    onInput: () => undefined,
  });
  t.after(() => {
    cluster.stop.abort();
    return assert.rejects(following, { name: 'AbortError' });
  });
  return { tab, texts: () => tab.parts.flatMap(({ entries }) => entries.map(({ text }) => text)) };
}

test('following a log: it continues after the last known line of each task, also among lines of one time', async (t) => {
  const cluster = new LogCluster();
  cluster.print('a', 1, 'a1');
  cluster.print('b', 5, 'b1');
  const { entries } = await readLogPage({ query: ALL_OF_WEB, toward: 'earlier', from: null }, cluster.context);
  cluster.print('a', 1, 'a2');
  cluster.print('b', 6, 'b2');
  cluster.print('new', 3, 'n1');
  cluster.print('away', 0, 'unread');
  cluster.troubles.set('away', 'node h4 is down');
  const { tab, texts } = follow(
    t,
    cluster,
    entries.filter((entry) => entry.is !== 'event'),
  );
  await cluster.clock.advance(500);
  cluster.print('a', 7, 'a3');
  await cluster.clock.advance(500);
  assert.deepEqual(texts(), ['a2', 'n1', 'b2', 'a3']);
  assert.deepEqual(
    tab.parts.map(({ notices }) => notices),
    [['node h4 is down'], undefined],
  );
});

test('following a log: it does not read for a tab that is behind, then skips to the present and says so', async (t) => {
  const cluster = new LogCluster();
  for (let ms = 0; ms < 9_000; ms++) cluster.print('a', ms, String(ms));
  const { tab, texts } = follow(t, cluster);
  tab.isBehind = true;
  await cluster.clock.advance(LAG_MAX_MS);
  assert.equal(texts().length, 1_000);
  tab.isBehind = false;
  tab.drain();
  await cluster.clock.advance(1_000);
  const gap = texts().findIndex((text) => text.startsWith('some lines of web.1 are left out'));
  const numbers = (from: number, length: number): string[] =>
    Array.from({ length }, (_, index) => String(from + index));
  assert.deepEqual([texts().slice(0, gap), texts().slice(gap + 1)], [numbers(0, 2_000), numbers(8_900, 100)]);
});

test('following a search: each match comes once, also one that is kept late, and a missing node stays named', async (t) => {
  const cluster = new LogCluster();
  const { tab, texts } = follow(t, cluster, [], { ...ALL_OF_WEB, pattern: 'pay' });
  cluster.print('a', 100, 'pay 1');
  cluster.print('a', 200, 'other');
  cluster.troubles.set('away', 'node h4 is down');
  await cluster.clock.advance(4_000);
  cluster.troubles.clear();
  cluster.print('b', 50, 'pay 0');
  await cluster.clock.advance(60_000);
  cluster.print('a', 64_000, 'pay 2');
  await cluster.clock.advance(2_000);
  assert.deepEqual(texts(), ['pay 1', 'pay 0', 'pay 2']);
  assert.deepEqual(tab.parts.at(-1)?.notices, ['node h4 is down']);
});

test('following a search: it sends a flood page by page, then skips to the present and says so', async (t) => {
  const cluster = new LogCluster();
  for (let count = 0; count < 5_000; count++) cluster.print('a', count, 'pay');
  const { tab, texts } = follow(t, cluster, [], { ...ALL_OF_WEB, pattern: 'pay' });
  tab.isBehind = true;
  await cluster.clock.advance(LAG_MAX_MS);
  tab.isBehind = false;
  tab.drain();
  cluster.print('a', LAG_MAX_MS + 500, 'pay again');
  await cluster.clock.advance(3_000);
  assert.equal(texts().length, 2_002);
  assert.match(texts().slice(-2).join(), /^some matches are left out here.*,pay again$/);
});

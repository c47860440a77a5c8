import assert from 'node:assert/strict';
import test from 'node:test';
import { positionAt, type Direction, type LogPage, type Position } from '../../protocol/logs.js';
import { LogCluster, timeAt } from '../testing/log-cluster.js';
import { LINE_BYTES_MAX } from './entries.js';
import { readPage } from './page.js';

const source = { kind: 'service', name: 'web' } as const;
const textsOf = ({ entries }: LogPage): string[] => entries.map(({ text }) => text);
const latest = (cluster: LogCluster): Promise<LogPage> =>
  readPage({ source, toward: 'earlier', from: null }, cluster.context);

async function pagesOf(cluster: LogCluster, toward: Direction, from: Position | null): Promise<string[][]> {
  const page = await readPage({ source, toward, from }, cluster.context);
  return [textsOf(page), ...(page.edge === null ? [] : await pagesOf(cluster, toward, page.edge))];
}

test('log pages: in both directions, they have each line and event once and in order', async () => {
  const cluster = new LogCluster();
  const all: string[] = [];
  const print = (task: string, ms: number): void =>
    cluster.print(task, ms, all[all.push(`${task} ${all.length}`) - 1] ?? '');
  for (let ms = 0; ms < 4_500; ms += 5) {
    for (let count = 0; count < 7; count++) print('busy', ms); // with the same time, as from Podman
    if (ms % 500 === 0) print('quiet', ms + 1);
    if (ms % 10 > 0) continue;
    cluster.note(ms + 2, { type: 'service.restarted', subject: { kind: 'service', name: String(ms) } });
    all.push(`service ${ms} was restarted`);
  }
  const earlier = await pagesOf(cluster, 'earlier', null);
  assert.ok(earlier.length > 5);
  assert.deepEqual(earlier.reverse().flat(), all);
  assert.deepEqual((await pagesOf(cluster, 'later', timeAt(0))).flat(), all);
  const before = await pagesOf(cluster, 'earlier', timeAt(20));
  assert.deepEqual(before.reverse().flat(), all.slice(0, 4 * 7 + 3));
});

test('log pages: long lines are cut and fill a page sooner, and bytes that are no UTF-8 stay visible', async () => {
  const cluster = new LogCluster();
  const long = Buffer.alloc(2 * LINE_BYTES_MAX, 'x');
  for (let ms = 0; ms < 100; ms++) cluster.print('a', ms, long);
  cluster.print('a', 100, Buffer.from([0x61, 0xff]));
  const { entries, edge } = await latest(cluster);
  assert.ok(entries.length < 50 && edge !== null);
  assert.deepEqual(
    entries.slice(-2).map((entry) => [entry.text, entry.is !== 'event' && entry.cutBytes]),
    [
      ['x'.repeat(LINE_BYTES_MAX), LINE_BYTES_MAX],
      ['a\ufffd', undefined],
    ],
  );
});

test('log pages: a line that is many records for the engine does not hide the earlier ones', async () => {
  const cluster = new LogCluster();
  for (let ms = 0; ms < 1_500; ms++) cluster.print('a', ms, 'short');
  cluster.print('a', 1_500, Buffer.alloc(1_000_000));
  assert.equal((await pagesOf(cluster, 'earlier', null)).flat().length, 1_501);
});

test('log pages: kept lines stand in for tasks that cannot be read, and a silent node does not hold up the rest', async () => {
  const cluster = new LogCluster();
  for (const [ms, task] of ['fine', 'removed', 'silent'].entries()) {
    cluster.print(task, ms, task);
    cluster.note(10 + ms, { type: 'task.last_lines', subject: { id: task, name: task }, log_lines: ['bye'] });
  }
  cluster.troubles.set('removed', 'its container is removed').set('silent', '');
  const reading = latest(cluster);
  await cluster.clock.advance(5_000);
  const page = await reading;
  assert.deepEqual(textsOf(page), ['fine', 'the last lines of removed', 'the last lines of silent']);
  assert.deepEqual(page.notices, ['its container is removed', 'node h3 is slow to answer; lines may be missing']);
  assert.deepEqual(page.tasks, [{ id: 'fine', name: 'web.1', node: 'h1' }]);
});

test('log pages: a removed service still has its events, and an unknown one is not found', async () => {
  const cluster = new LogCluster();
  cluster.mirror.state.services.clear();
  cluster.note(0, { type: 'deploy.succeeded', service: '', stack: 'web' });
  await assert.rejects(latest(cluster), { code: 'NOT_FOUND' });
  cluster.note(1, { type: 'service.removed', subject: { kind: 'service', name: 'web' } });
  assert.deepEqual(textsOf(await latest(cluster)), ['service web was removed']);
});

test('log positions: times of any zone and precision sort as text', () => {
  assert.deepEqual(['2026-01-01T01:00:00.12345+01:00', '2026-01-01T00:00:00Z', 'soon', ''].map(positionAt), [
    '2026-01-01T00:00:00.123450000Z',
    '2026-01-01T00:00:00.000000000Z',
    undefined,
    undefined,
  ]);
});

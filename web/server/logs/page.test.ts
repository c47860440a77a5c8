import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { makeService } from '../../../proto/objects.js';
import type { PageDirection, LogCounts, LogPage, LogQuery, LogEntryPosition } from '../../protocol/logs.js';
import { ALL_OF_WEB, LogCluster, timeAt } from '../testing/log-cluster.js';
import { countMatches } from './counts.js';
import { searchLogs } from './search.js';
import { LINE_BYTES_MAX } from './entries.js';
import { readLogPage } from './page.js';

const textsOf = ({ entries }: LogPage): string[] => entries.map(({ text }) => text);
const latest = (cluster: LogCluster, query = ALL_OF_WEB): Promise<LogPage> =>
  readLogPage({ query, toward: 'earlier', from: null }, cluster.context);

async function pagesOf(
  cluster: LogCluster,
  toward: PageDirection,
  from: LogEntryPosition | null,
  query = ALL_OF_WEB,
): Promise<string[][]> {
  const page = await readLogPage({ query, toward, from }, cluster.context);
  return [textsOf(page), ...(page.edge === null ? [] : await pagesOf(cluster, toward, page.edge, query))];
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

test('log pages: more lines of one time than a page has are all there', async () => {
  const cluster = new LogCluster();
  const all = Array.from({ length: 3_000 }, (_, index) => String(index));
  for (const [index, text] of all.entries()) cluster.print('a', index < 10 ? 0 : index < 2_990 ? 1 : 2, text);
  assert.deepEqual((await pagesOf(cluster, 'earlier', null)).reverse().flat(), all);
  assert.deepEqual((await pagesOf(cluster, 'later', timeAt(0))).flat(), all);
  const middle = `${timeAt(1)} a 01500`;
  assert.deepEqual((await pagesOf(cluster, 'earlier', middle)).reverse().flat(), all.slice(0, 1_510));
  assert.deepEqual((await pagesOf(cluster, 'later', middle)).flat(), all.slice(1_510));
});

test('log pages: a search has its matches within its range, no events, and the same command', async () => {
  const cluster = new LogCluster();
  for (let ms = 0; ms < 6_000; ms++) cluster.print('a', ms, `${ms % 2 ? 'odd' : 'even'} ${ms}`);
  cluster.note(3_000, { type: 'service.restarted', subject: { kind: 'service', name: 'odd' } });
  const query = { ...ALL_OF_WEB, pattern: '^odd', since: timeAt(1_000), until: timeAt(5_000) };
  const pages = await pagesOf(cluster, 'earlier', null, query);
  assert.deepEqual(
    pages.reverse().flat(),
    Array.from({ length: 2_000 }, (_, index) => `odd ${1_001 + 2 * index}`),
  );
  assert.equal(
    (await latest(cluster, query)).subject.command,
    "swarm service logs --ignore-case --grep '^odd' --since 2026-01-01T00:00:01Z --until 2026-01-01T00:00:05Z web",
  );
});

test('log pages: missing nodes and gaps are named, and the last lines of the timeline stand in', async () => {
  const cluster = new LogCluster();
  for (const [ms, task] of ['fine', 'away'].entries()) {
    cluster.print(task, 5 + ms, task);
    cluster.note(10 + ms, { type: 'task.last_lines', subject: { id: task, name: task }, log_lines: ['bye'] });
  }
  cluster.troubles.set('away', 'node h2 is down');
  cluster.gaps.push({ node_id: 'h1', service_name: 'web', since: timeAt(1), until: timeAt(4), cause: 'disk_full' });
  const gap = 'some lines of web on h1 are missing: the disk was full';
  const page = await latest(cluster);
  assert.deepEqual(textsOf(page), [gap, 'fine', 'the last lines of away']);
  assert.deepEqual(page.notices, ['node h2 is down']);
  const within = { ...ALL_OF_WEB, pattern: 'nothing', since: timeAt(2), until: timeAt(3) };
  assert.deepEqual(textsOf(await latest(cluster, within)), [gap]);
  assert.deepEqual(textsOf(await latest(cluster, { ...ALL_OF_WEB, pattern: 'fine', since: timeAt(5) })), ['fine']);
});

test('log pages: a task of a removed service has its lines and its names, and an unknown service is not found', async () => {
  const cluster = new LogCluster();
  const { state } = cluster.mirror;
  state.services.clear();
  cluster.note(0, { type: 'deploy.succeeded', service: '', stack: 'web' });
  await assert.rejects(latest(cluster), { code: 'NOT_FOUND' });
  cluster.print('a', 1, 'last words');
  state.tasks.delete('a');
  const page = await latest(cluster, { ...ALL_OF_WEB, source: { kind: 'task', name: 'a' } });
  assert.deepEqual([textsOf(page), page.tasks], [['last words'], [{ id: 'a', name: 'web.1', node: 'h1' }]]);
  const { title, service, stack, isRemoved } = page.subject;
  assert.deepEqual([title, service, stack, isRemoved], ['web.1', 'web', 'shop', true]);
});

test('log counts: without a range they reach from the first match to now, and without a match there are none', async () => {
  const cluster = new LogCluster();
  for (const [ms, text] of [
    [0, 'other'],
    [500_000, 'pay'],
    [500_001, 'pay'],
    [599_000, 'pay'],
  ] as const)
    cluster.print('a', ms, text);
  await cluster.clock.advance(600_000);
  const counted = async (query: Partial<LogQuery>): Promise<unknown> => {
    const answers: LogCounts[] = [];
    const channel = {
      write: (answer: LogCounts) => answers.push(answer) > 0,
      onDrain: () => undefined,
      onInput: () => undefined,
    };
    await countMatches({ ...ALL_OF_WEB, ...query }, cluster.context, channel);
    const { from, to, counts } = must(answers.at(-1), 'an answer');
    return [to - from, counts.flatMap((count, index) => (count > 0 ? `${index}: ${count}` : []))];
  };
  assert.deepEqual(await counted({ pattern: 'pay' }), [120_000, ['10: 2', '59: 1']]);
  assert.deepEqual(await counted({ since: timeAt(0), until: timeAt(60_000) }), [60_000, ['0: 1']]);
  assert.deepEqual(await counted({ pattern: 'nothing' }), [0, []]);
});

test("log pages: only an admin gets the service's passwords, in lines and in the last lines of a failed task", async () => {
  const cluster = new LogCluster();
  const task_template = { container_spec: { env: ['DATABASE_URL=postgres://postgres:open-sesame@db'] } };
  cluster.mirror.state.services.set('s', makeService({ id: 's', spec: { name: 'web', task_template } }));
  cluster.print('a', 1, 'wrong: open-sesame');
  cluster.note(2, { type: 'task.last_lines', subject: { id: 'gone', name: 'gone' }, log_lines: ['bye open-sesame'] });
  assert.match(JSON.stringify(await latest(cluster)), /wrong: \(hidden\).*bye \(hidden\)/);
  const { context } = cluster;
  const asAdmin = { ...context, user: { ...context.user, role: 'admin' as const } };
  const page = await readLogPage({ query: ALL_OF_WEB, toward: 'earlier', from: null }, asAdmin);
  assert.match(JSON.stringify(page), /wrong: open-sesame.*bye open-sesame/);
});

test('log searches: a guess at a masked password changes no line, limit or count', async () => {
  const cluster = new LogCluster();
  const task_template = { container_spec: { env: ['DATABASE_URL=postgres://postgres:open-sesame@db'] } };
  cluster.mirror.state.services.set('s', makeService({ id: 's', spec: { name: 'web', task_template } }));
  cluster.print('a', 1000, 'wrong: open-sesame');
  cluster.print('b', 2000, 'ready');
  await cluster.clock.advance(60_000);
  const search = async (pattern: string, options = {}) => {
    const found = { lines: [] as string[], counts: [] as number[] };
    const query = { ...ALL_OF_WEB, pattern, since: timeAt(0), until: timeAt(3000) };
    const { origins } = await searchLogs(query, options, cluster.context, ({ lines = [], counts = [] }) => {
      found.lines.push(...lines.map(({ data }) => data.toString()));
      if (counts.length > 0) found.counts = counts;
      return true;
    });
    return { ...found, tasks: [...origins.keys()] };
  };
  for (const options of [{}, { limit: 1 }, { spans: 3 }])
    for (const prefix of ['', 'ready|', 'hidden|', '^$|'])
      assert.deepEqual(await search(`${prefix}open-s`, options), await search(`${prefix}open-x`, options));
  assert.deepEqual(await search('r', { limit: 1 }), { lines: ['wrong: (hidden)'], counts: [], tasks: ['a'] });
  assert.deepEqual((await search('r', { spans: 3 })).counts, [0, 1, 1]);
});

// Tier: promises
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { measureFolderSize } from '../../../lib/history/sealed-db.js';
import { limits } from '../../../lib/limits.js';
import { READER_LABEL, READER_VALUE } from '../../../model/node/readers.js';
import type { TimelineNote, TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineRequest } from '../../../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponse } from '../../../proto/gen/swarm/v1/TimelineResponse.js';
import { makeNode } from '../../../proto/objects.js';
import type { Caller } from '../../../proto/rpc/caller.js';
import { planNewEpoch, writeNotes } from '../../store/origin.js';
import { until } from '../../testing/managers.js';
import { localCall, TimelineWorld, type Copy } from '../../testing/timeline.js';

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

async function setUp(t: TestContext): Promise<TimelineWorld> {
  const world = await TimelineWorld.create();
  t.after(() => world.close());
  return world;
}

const change = (service: string): TimelineNote => ({ type: 'service.updated', service });
const failure = (service: string, exit_code = '1', node = 'n1'): TimelineNote => ({
  type: 'task.failed',
  service,
  node,
  facts: { exit_code },
});
/** Half of its text compresses. */
const bulky = (bytes: number): TimelineNote => ({
  type: 'task.last_lines',
  service: 'noisy',
  log_lines: [randomBytes(bytes).toString('hex')],
});

const brief = (entries: readonly TimelineEntry[]): string[] =>
  entries.map(({ type, service, repeats }) =>
    [type, service, repeats > 0 ? `+${repeats}` : ''].filter(Boolean).join(' '),
  );

function follow({ stream }: Copy, request: Partial<TimelineRequest>, isReading = () => true) {
  const got: TimelineResponse[] = [];
  const gone = new AbortController();
  const sink = { write: (message: TimelineResponse) => got.push(message) > 0 && isReading(), onDrain: () => undefined };
  const done = stream({ ...request, follow: true }, localCall(gone.signal), sink);
  const synced = until('the past is sent', () => got.some(({ synced }) => synced));
  return { got, done, synced, leave: () => gone.abort(), entries: () => brief(got.flatMap(({ entries }) => entries)) };
}

test('timeline: entries of both budgets come in order, from the disk and from memory, by any filter', async (t) => {
  const world = await setUp(t);
  const a = await world.start('a');
  await writeNotes(world.store, change('web'), failure('web'), { type: 'touched', event: { type: 'node' } });
  await a.flush();
  await world.clock.advance(MINUTE);
  const since = formatRfc3339(world.clock.now());
  await writeNotes(world.store, failure('db', '1', 'n2'), change('webs'));

  const all = await a.read();
  assert.deepEqual(brief(all), [
    'cluster.created',
    'service.updated web',
    'task.failed web',
    'task.failed db',
    'service.updated webs',
  ]);
  assert.deepEqual(await a.read({ subjects: ['web'] }), all.slice(1, 3));
  assert.deepEqual(await a.read({ subjects: ['n2', 'cluster'] }), [all[0], all[3]]);
  assert.deepEqual(await a.read({ types: ['task'] }), all.slice(2, 4));
  assert.deepEqual(await a.read({ since }), all.slice(3));
  assert.deepEqual(await a.read({ until: '2026-01-01T01:00:30+01:00' }), all.slice(0, 3));
  assert.deepEqual(await a.read({ limit: 3 }), all.slice(2));
  assert.deepEqual(await a.read({ after: all[1]?.key ?? '' }), all.slice(2));
  assert.deepEqual(brief(await a.read({ events: true })), ['touched']);
  await assert.rejects(a.read({ since: 'last night' }), /"since" must be a time/);
});

test('timeline: equal failures of a minute are one entry, however they were written', async (t) => {
  const world = await setUp(t);
  const [a, b] = [await world.start('a'), await world.start('b')];
  for (let i = 0; i < 9; i++) {
    await writeNotes(
      world.store,
      failure('web', '1', `n${i}`),
      ...(i === 1 ? [failure('web', '137'), failure('db')] : []),
    );
    if (i % 2 === 0) await a.flush();
    await world.clock.advance(10_000);
  }
  const failures = await a.read({ types: ['task'] });
  assert.deepEqual(brief(failures), ['task.failed web +5', 'task.failed web', 'task.failed db', 'task.failed web +2']);
  assert.deepEqual([failures[0]?.node, failures[0]?.last_time], ['', '2026-01-01T00:00:50.000Z']);
  assert.deepEqual(await b.read({ types: ['task'] }), failures);
  assert.deepEqual(await b.read({ limit: 2 }), failures.slice(2));
});

test('timeline: a replay adds nothing twice, and what a snapshot has replaced comes from another manager', async (t) => {
  const world = await setUp(t);
  const a = await world.start('a');
  await writeNotes(world.store, change('first'));
  await (await world.start('b')).close();
  for (let i = 0; i < 8; i++) await writeNotes(world.store, change(`missed${i}`), bulky(30_000));
  world.compact();
  await writeNotes(world.store, change('replayed'), failure('web'));

  const whole = await a.read();
  assert.equal(whole.length, 20);
  for (const name of ['b', 'b', 'new']) {
    const copy = await world.start(name);
    assert.deepEqual(await copy.read(), whole);
    await copy.close();
  }
  await a.close();
  assert.deepEqual(await (await world.start('new')).read(), whole, 'it has stored what it has fetched');
});

test('timeline: what nobody has is a gap, until a manager that has it returns', async (t) => {
  const world = await setUp(t);
  const a = await world.start('a');
  await (await world.start('b')).close();
  await world.clock.advance(MINUTE);
  await writeNotes(world.store, change('missed'));
  await a.close();
  world.compact();
  await world.clock.advance(MINUTE);
  await writeNotes(world.store, change('seen'));

  const b = await world.start('b');
  const holed = await b.read({ subjects: ['seen'] });
  assert.deepEqual(brief(holed), ['gap', 'service.updated seen']);
  assert.deepEqual(
    [holed[0]?.time, holed[0]?.last_time, holed[0]?.facts],
    ['2026-01-01T00:00:00.000Z', '2026-01-01T00:02:00.000Z', {}],
  );
  const whole = await (await world.start('a')).read();
  await world.clock.advance(1_000);
  assert.deepEqual(brief(whole), ['cluster.created', 'service.updated missed', 'service.updated seen']);
  assert.deepEqual(await b.read(), whole);
});

test('timeline: a damaged database is set aside and filled again', async (t) => {
  const world = await setUp(t);
  const a = await world.start('a');
  await writeNotes(world.store, change('web'), failure('web'));
  await (await world.start('b')).close();
  world.compact();
  await writeFile(join(world.dir, 'b', 'CURRENT'), 'nonsense');

  assert.deepEqual(await (await world.start('b')).read(), await a.read());
  assert.ok(existsSync(join(world.dir, 'b.damaged')));
});

test('timeline: without a database, new entries are still served', async (t) => {
  const world = await setUp(t);
  await writeFile(join(world.dir, 'a'), 'a file in the place of its folder');
  const a = await world.start('a');
  await writeNotes(world.store, change('web'));
  await world.clock.advance(MINUTE);
  assert.deepEqual(brief(await a.read()), ['cluster.created', 'service.updated web']);
});

test('timeline: a month of crashes stays within the bound on the disk, and pushes out no change', async (t) => {
  const world = await setUp(t);
  const bounds = { changes: { age: 20 * DAY, bytes: 2 ** 20 }, activity: { age: 14 * DAY, bytes: 2 ** 20 } };
  const a = await world.start('a', { bounds });
  let most = 0;
  for (let day = 1; day <= 30; day++) {
    world.clock.adjust(DAY);
    await writeNotes(world.store, change(`day${day}`), bulky(100_000), bulky(100_000));
    await a.flush();
    most = Math.max(most, await measureFolderSize(join(world.dir, 'a')));
  }
  assert.ok(most < 2 * 2 ** 20, `6 MB were written, and ${most} bytes were on the disk`);
  const all = await a.read();
  const days = (type: string): number =>
    new Set(all.filter((entry) => entry.type === type).map(({ time }) => time)).size;
  assert.deepEqual([days('service.updated'), days('task.last_lines'), days('gap')], [21, 4, 0]);
});

test('timeline: it shrinks on a disk that gets full, and fetches the rest again when there is room', async (t) => {
  const world = await setUp(t);
  let free = 1e12;
  const [a, b] = [await world.start('a', { freeBytes: () => free }), await world.start('b')];
  await writeNotes(world.store, change('web'));
  for (let i = 0; i < 10; i++) await writeNotes(world.store, bulky(300_000));
  await a.flush();
  const before = await measureFolderSize(join(world.dir, 'a'));

  free = limits.history_leaves_free_bytes / 2;
  await a.flush();
  assert.ok((await measureFolderSize(join(world.dir, 'a'))) < before - 1e6);
  const left = await a.read();
  assert.deepEqual(brief(left.slice(0, 3)), ['gap', 'cluster.created', 'service.updated web']);
  assert.equal(left[0]?.facts['only'], 'activity');

  free = 1e12;
  await world.clock.advance(1_000);
  assert.deepEqual(await a.read(), await b.read());
});

test('timeline: a subscriber gets each entry once, and resumes at its position', async (t) => {
  const world = await setUp(t);
  const [a, b] = [await world.start('a'), await world.start('b')];
  const first = follow(a, {});
  await writeNotes(world.store, change('meanwhile'));
  await first.synced;
  await writeNotes(world.store, failure('web'), failure('web'));
  await until('the failures arrive', () => first.entries().length >= 4);
  first.leave();
  await first.done;
  assert.deepEqual(first.entries(), [
    'cluster.created',
    'service.updated meanwhile',
    'task.failed web',
    'task.failed web',
  ]);

  await writeNotes(world.store, change('later'));
  const second = follow(b, {
    after: first.got.at(-1)?.position ?? '',
    until: formatRfc3339(world.clock.now() + MINUTE),
  });
  await second.synced;
  await world.clock.advance(MINUTE);
  await second.done;
  assert.deepEqual(second.entries(), ['service.updated later']);
});

test('timeline: a stream ends with the reason if it would miss entries', async (t) => {
  const world = await setUp(t);
  const a = await world.start('a');
  const [stuck, waiting] = [
    follow(a, { only_new: true }, () => false),
    follow(a, { only_new: true, subjects: ['db'] }),
  ];
  const ends = [
    assert.rejects(stuck.done, { code: 'LIMIT_REACHED' }),
    assert.rejects(waiting.done, { code: 'WATCH_RENEWED' }),
  ];
  await Promise.all([stuck.synced, waiting.synced]);
  await writeNotes(world.store, ...Array.from({ length: limits.timeline_waiting_max + 1 }, () => change('web')));
  await a.store.restore(world.store.view.index, [...world.store.snapshot()]);
  await Promise.all(ends);
});

test('timeline: it answers without a majority, and says so', async (t) => {
  const a = await (await setUp(t)).start('a');
  const alone = follow(
    {
      ...a,
      stream: a.timeline.createStreamHandler(() => Promise.reject(swarmError('RAFT_NO_QUORUM', { seconds: 4 }))),
    },
    {},
  );
  await alone.synced;
  alone.leave();
  assert.deepEqual([alone.entries(), alone.got.at(-1)?.no_majority], [['cluster.created'], true]);
});

test('timeline: a worker that may read gets only the events of objects', async (t) => {
  const world = await setUp(t);
  const { stream } = await world.start('a');
  const object = makeNode({
    id: 'w',
    spec: { labels: { [READER_LABEL]: READER_VALUE } },
    description: { hostname: 'w' },
  });
  await world.store.update(() => [{ action: 'create', kind: 'node', object }], { author: 'ana' });
  await writeNotes(world.store, { type: 'task.visited', event: { type: 'task', action: 'exec' } });

  const got: TimelineEntry[] = [];
  const sink = { write: ({ entries }: TimelineResponse) => got.push(...entries) >= 0, onDrain: () => undefined };
  const call = { ...localCall(), caller: { kind: 'node', nodeId: 'w', role: 'worker' } as Caller };
  await assert.rejects(stream({}, call, sink), { code: 'ROLE_REFUSED' });
  await stream({ events: true }, call, sink);
  assert.deepEqual(
    got.map(({ event, author }) => [event?.type, author]),
    [['node', '']],
  );
});

test('timeline: keys of a restored cluster follow all earlier ones, although its indexes are lower', async (t) => {
  const [lost, restored] = [await setUp(t), await setUp(t)];
  for (let i = 0; i < 5; i++) await writeNotes(lost.store, change('lost'));
  const after = (await (await lost.start('a')).read()).at(-1)?.key ?? '';
  restored.compact();
  await restored.store.update((view) => planNewEpoch(view, restored.clock.now()));
  const a = await restored.start('a');
  assert.deepEqual(brief(await a.read({ after })), ['cluster.recovered']);
  assert.deepEqual((await a.read())[0]?.facts, { beginning: 'true' });
});

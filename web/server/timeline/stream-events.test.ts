import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import test, { type TestContext } from 'node:test';
import { limits } from '../../../lib/limits.js';
import { writeNotes } from '../../../manager/store/origin.js';
import { localCall, TimelineWorld } from '../../../manager/testing/timeline.js';
import type { TimelineNote } from '../../../model/timeline/types.js';
import type { Role } from '../../protocol/messages.js';
import type { TimelineEvent, TimelineEventsUpdate, TimelineEventsRequest } from '../../protocol/timeline.js';
import type { WebUiCallContext } from '../context.js';
import { ClusterMirror } from '../mirror.js';
import { streamTimelineEvents } from './stream-events.js';

const web = { subject: { kind: 'service', name: 'shop_web' }, service: 'shop_web', stack: 'shop' };
const task = { ...web, subject: { kind: 'task', name: 'shop_web.1' }, node: 'h2' };
const shop = { subject: { kind: 'stack', name: 'shop' }, stack: 'shop', deploy: 4, author: 'ana' };
const crash = (error = 'exit 1'): TimelineNote => ({ ...task, type: 'task.failed', facts: { error } });
const update: TimelineNote = {
  ...web,
  type: 'service.updated',
  differences: [{ key: 'image', old: 'web:1', new: 'web:2' }],
};

/** A real timeline in virtual time, and tabs that apply what they are sent. */
async function setUp(t: TestContext) {
  const world = await TimelineWorld.create();
  const { stream } = await world.start('h1');
  const stop = new AbortController();
  t.after(() => {
    stop.abort();
    return world.close();
  });
  // Gathering takes one turn, so a tab only waits for its next change.
  const after = (_: number, fn: () => void) => {
    const turn = setImmediate(fn);
    return () => clearImmediate(turn);
  };
  const clock = { now: () => world.clock.now(), after };
  const open = (request: Partial<TimelineEventsRequest> = {}, role: Role = 'admin') => {
    const context = {
      cluster: { timeline: stream },
      clock,
      mirror: new ClusterMirror(),
      call: localCall(stop.signal),
      user: { role },
    };
    const news = new EventEmitter();
    const changes: TimelineEventsUpdate[] = [];
    const rows = new Map<string, TimelineEvent>();
    const write = (change: TimelineEventsUpdate): boolean => {
      if (change.isWhole) rows.clear();
      for (const id of change.remove) rows.delete(id);
      for (const happening of change.put) rows.set(happening.id, happening);
      changes.push(change);
      news.emit('change');
      return true;
    };
    const ended = streamTimelineEvents(
      { subject: 'shop', kind: '', since: '1h', until: '', most: 10, ...request },
      context as unknown as WebUiCallContext,
      { write, onDrain: (listener) => listener(), onInput: () => undefined },
    );
    let seen = 0;
    /** Returns the rows after the next change. */
    const next = async (): Promise<TimelineEvent[]> => {
      if (changes.length === seen) await Promise.race([ended, once(news, 'change')]);
      seen = changes.length;
      return [...rows.values()];
    };
    return { changes, next, ended };
  };
  return { open, clock: world.clock, note: (...notes: TimelineNote[]) => writeNotes(world.store, ...notes) };
}

const texts = (rows: TimelineEvent[]): string[] => rows.map(({ text }) => text);

test('story: a deploy is one row that grows, and a repeat changes its row and no other', async (t) => {
  const { open, note } = await setUp(t);
  await note({ ...shop, type: 'deploy.started' }, { ...update, deploy: 4 });
  const tab = open();
  const [running] = await tab.next();
  assert.deepEqual(
    [running?.tone, running?.note, running?.parts[0]?.note],
    ['plain', 'shop_web', 'image: web:1 → web:2'],
  );

  await note(crash('at the start'), { ...shop, type: 'deploy.failed', facts: { message: 'it crashes' } }, crash());
  const [deploy, ...others] = await tab.next();
  assert.deepEqual(
    [deploy?.tone, deploy?.note, deploy?.parts.length],
    ['bad', 'the deploy of shop failed: it crashes', 3],
  );
  assert.deepEqual(texts(others), ['shop_web.1 failed on h2: exit 1']);

  await note(crash(), { ...task, type: 'task.last_lines', log_lines: ['panic', ''] });
  const rows = await tab.next();
  assert.equal(rows.length, 2);
  assert.deepEqual(
    tab.changes.at(-1)?.put.map(({ text, note: more }) => [text, more]),
    [['shop_web failed 2 times on h2: exit 1', 'panic']],
  );
});

test('story: a crash loop does not push out the change before it', async (t) => {
  const { open, note, clock } = await setUp(t);
  await note(update);
  for (let minute = 0; minute < 100; minute++) {
    clock.adjust(60_000);
    await note(crash());
  }
  const tab = open({ since: '', most: 2 });
  assert.deepEqual(texts(await tab.next()), ['service shop_web was updated', 'shop_web failed 80 times on h2: exit 1']);
  assert.notEqual(tab.changes[0]?.cutAt, null);
});

test('story: routine work neither shows among the edits, nor pushes them out', async (t) => {
  const { open, note, clock } = await setUp(t);
  const data = { subject: { kind: 'volume', name: 'shop_data' } };
  const routine: TimelineNote[] = [
    { ...data, type: 'volume.started', facts: { operation: 'backup' } },
    { ...data, type: 'volume.succeeded', facts: { operation: 'backup' } },
    { subject: { kind: 'backup_target', name: 'vault' }, type: 'managers_backup.succeeded' },
    { subject: { kind: 'certificate', name: 'shop.test' }, type: 'certificate.renewed' },
    { subject: { kind: 'alert_channel', name: 'ops' }, type: 'alert.sent' },
    { ...web, type: 'job.started' },
    { ...task, type: 'job.completed' },
  ];
  await note(update, { ...data, type: 'volume.relocated', facts: { from: 'h1', to: 'h2' } });
  for (let hour = 0; hour < 100; hour++) {
    clock.adjust(3_600_000);
    await note(...routine);
  }
  assert.deepEqual(texts(await open({ subject: '', kind: 'edits', since: '', most: 2 }).next()), [
    'service shop_web was updated',
    'the true copy of volume shop_data changed from h1 to h2',
  ]);
});

test('story: without a range, it has old changes, and the failures of one day', async (t) => {
  const { open, note, clock } = await setUp(t);
  await note(update, crash('old'));
  clock.adjust(2 * 86_400_000);
  await note(crash('new'));
  assert.deepEqual(texts(await open({ since: '' }).next()), [
    'service shop_web was updated',
    'shop_web.1 failed on h2: new',
  ]);
});

test('story: a tab keeps only the latest rows, and a full story is read again without doubles', async (t) => {
  const { open, note } = await setUp(t);
  const tab = open({ most: 2 });
  await tab.next();
  await note(crash('a'), crash('b'));
  await tab.next();
  await note(crash('c'));
  assert.deepEqual(texts(await tab.next()), ['shop_web.1 failed on h2: b', 'shop_web.1 failed on h2: c']);
  await note(...Array.from({ length: limits.page_entries_max }, () => crash('c')));
  assert.deepEqual(texts(await tab.next()), [
    'shop_web.1 failed on h2: b',
    `shop_web failed ${limits.page_entries_max + 1} times on h2: c`,
  ]);
  assert.equal(tab.changes.filter(({ isWhole }) => isWhole).length, 2);
});

test('story: the role view gets no value of a variable and no command, of the past or live', async (t) => {
  const { open, note } = await setUp(t);
  const secrets: TimelineNote[] = [
    { ...update, differences: [{ key: 'environment.PASSWORD', old: 'hunter1', new: 'hunter2' }] },
    { ...task, type: 'task.visited', facts: { action: 'exec', command: 'login hunter3' } },
  ];
  await note(...secrets);
  const [viewer, operator] = [open({}, 'view'), open()];
  await Promise.all([viewer.next(), operator.next()]);
  await note(...secrets);
  assert.equal((await viewer.next()).length, 4);
  assert.doesNotMatch(JSON.stringify(viewer.changes), /hunter/);
  assert.match(JSON.stringify(operator.changes), /hunter3/);
  assert.doesNotMatch(JSON.stringify(operator.changes), /hunter2/);
});

test('story: one of the past ends, names its command, and refuses a day that does not exist', async (t) => {
  const { open, note, clock } = await setUp(t);
  await note(update, crash());
  clock.adjust(600_000);
  const tab = open({ kind: 'tasks', until: '5m' });
  await tab.ended;
  assert.deepEqual(texts(await tab.next()), ['shop_web.1 failed on h2: exit 1']);
  assert.equal(tab.changes[0]?.command, 'swarm timeline --kind tasks --since 1h --until 5m shop');
  await assert.rejects(open({ since: '2026-02-31' }).ended, { code: 'INVALID_FIELD' });
});

test("story: the last changes leave out a rehearsal's copy", async (t) => {
  const { open, note } = await setUp(t);
  const copy = { subject: { kind: 'stack', name: 'shop-rehearsal' }, stack: 'shop-rehearsal', deploy: 1 };
  await note({ ...shop, type: 'deploy.started' }, { ...copy, type: 'deploy.started' });
  const listNames = async (kind: 'edits' | '') =>
    texts(await open({ subject: '', kind }).next())
      .join()
      .match(/shop[\w-]*/g);
  assert.deepEqual([await listNames('edits'), await listNames('')], [['shop'], ['shop', 'shop-rehearsal']]);
});

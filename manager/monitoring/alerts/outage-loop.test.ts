import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import type { HistoryDb } from '../../../lib/history/sealed-db.js';
import { silentLog } from '../../../lib/log.js';
import { makeNotice } from '../../../proto/alert-objects.js';
import { AlertWorld } from '../../testing/alerts.js';
import { localCall } from '../../testing/timeline.js';
import { deriveClusterEntries } from '../timeline/derive/cluster.js';
import { LeaderContactTracker } from './leader-contact.js';
import { OutageLoop } from './outage-loop.js';

const MINUTE = 60_000;

/** The manager n1, which has led for an hour. Its disk outlasts its process. */
async function start() {
  const world = await AlertWorld.start();
  const { store, clock, random } = world;
  const onFatal = (error: unknown): void => assert.ifError(error);
  const spans: Millis[] = [];
  store.watch(({ events }) => {
    for (const event of events.filter((one) => one.kind === 'cluster'))
      for (const { type, facts = {} } of deriveClusterEntries(event, { events, view: store.view }))
        if (type === 'cluster.outage') spans.push(Date.parse(String(facts['to'])) - Date.parse(String(facts['from'])));
  });
  let record: Uint8Array | undefined;
  const boot = () => {
    let isOn = true;
    let tell: (leader: string | undefined) => void = () => undefined;
    const db: Pick<HistoryDb, 'get' | 'write' | 'close'> = {
      get: () => Promise.resolve(record),
      write: ([write]) => Promise.resolve(void (isOn && (record = write?.[1]))),
      close: () => Promise.resolve(),
    };
    const onLeader = (listener: typeof tell) => ((tell = listener)(undefined), () => undefined);
    const group = { status: () => ({ id: 'n1' }), onLeader };
    const contact = new LeaderContactTracker({ openDb: () => db as HistoryDb, group, clock, onFatal });
    const loop = new OutageLoop({ store, clock, random, log: silentLog, onFatal, leaderContact: contact });
    contact.start();
    const follow = async (leader: string | undefined, ms: Millis): Promise<void> => {
      await loop.stop();
      tell(leader);
      if (leader === 'n1') loop.start();
      await clock.advance(ms);
    };
    const cutPower = async (ms: Millis): Promise<void> => {
      isOn = false;
      await Promise.all([loop.stop(), contact.stop()]);
      await clock.advance(ms);
    };
    return { follow, cutPower };
  };
  const first = boot();
  await first.follow('n1', MINUTE);
  const { index } = store.view;
  await clock.advance(59 * MINUTE + 4_000);
  assert.equal(store.view.index, index, 'an idle swarm writes nothing');
  const notes = async (): Promise<string> => (await world.api().getHealth({}, localCall())).notes.join();
  return { world, spans, boot, first, notes };
}

test('outage: a power cut is one entry, one message, and a note of status for a day', async () => {
  const { world, spans, boot, first, notes } = await start();
  await world.setNode('n2', { status: { state: 'ready', message: 'after the last note' } });
  await first.cutPower(130_000);
  const second = boot();
  await second.follow('n1', 5_000);
  await second.follow(undefined, 1_000);
  await second.follow('n1', 10 * MINUTE);
  assert.deepEqual(spans, [130_000]);
  assert.deepEqual(world.messages, ['resolved: The swarm was down for 2 minutes']);
  const span = /he swarm was down from \S+ \S+ to \S+ UTC: it had no leader for 2 minutes/;
  assert.match(world.notices[0]!.text, span);
  assert.match(await notes(), span);
  await second.cutPower(0);
  await world.stopLeader();
  await world.clock.advance(24 * 60 * MINUTE);
  assert.equal(await notes(), '');
});

test('outage: an election, a quick restart and the absence of one manager are none', async () => {
  const { world, spans, boot, first } = await start();
  await first.cutPower(5_000);
  const second = boot();
  await second.follow('n1', MINUTE);
  await second.follow(undefined, 2_000);
  await second.follow('n2', MINUTE);
  await second.cutPower(30 * MINUTE);
  const third = boot();
  await third.follow('n2', 1_000);
  await third.follow('n1', 5 * MINUTE);
  assert.deepEqual([spans, world.messages], [[], []]);
});

test('outage: a lost majority is not told again to a channel that has got its all-clear', async () => {
  const { world, spans, first } = await start();
  await world.addChannel('other');
  const since = formatRfc3339(world.clock.now());
  await first.follow(undefined, 3 * MINUTE);
  await first.follow('n1', 5_000);
  const object = makeNotice({ id: 'over', rule: 'no_leader', kind: 'resolved', since, channel_ids: ['ops'] });
  await world.write({ action: 'create', kind: 'notice', object });
  await world.write({ action: 'remove', kind: 'notice', object: world.store.view.notices.get('over')! });
  await world.clock.advance(MINUTE);
  assert.deepEqual(spans, [3 * MINUTE]);
  assert.deepEqual(
    world.notices.map(({ rule, channel_ids }) => `${rule} ${channel_ids.join()}`),
    ['no_leader ops', 'swarm_was_down other'],
  );
});

test('outage: under a silence of the whole swarm, it is only recorded', async () => {
  const { world, spans, first } = await start();
  await world.api().setSilence({ target: '', duration: 3_600e9, comment: '' }, localCall());
  await first.follow(undefined, MINUTE);
  await first.follow('n1', MINUTE);
  assert.deepEqual([spans, world.messages], [[MINUTE], []]);
});

test('the planned reboot of the only manager is recorded, and not told', async () => {
  const { world, spans, boot, first } = await start();
  const reboot = { state: 'prepared', until: formatRfc3339(world.clock.now() + 15 * MINUTE) } as const;
  await world.setNode('n1', { reboot, manager_status: { addr: 'n1:2377' } });
  await first.cutPower(10 * MINUTE);
  await boot().follow('n1', MINUTE);
  assert.deepEqual([spans.length, world.messages], [1, []]);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import type { Cluster } from '../../../proto/types.js';
import { ObservableValue } from '../../../raft/observable.js';
import { NoLeaderAlerter } from './no-leader.js';
import { ChannelWorld } from './testing/world.js';

/** Five managers, a to e, of which these have just lost their leader. `cut`: those that reach no other. */
async function outage(alive: string, cut = '', world = new ChannelWorld()) {
  await world.add('ops');
  await world.add('ping', 'deadman');
  const leader = new ObservableValue<string | undefined>(undefined);
  const alerts = new Map<string, Pick<NoLeaderAlerter, 'state'>>();
  for (const id of alive) {
    const alert = new NoLeaderAlerter({
      ...world.options,
      group: {
        status: () => ({ id, membership: { members: [...'edcba'] } }),
        onLeader: (listener) => leader.subscribe(listener),
      },
      queryManager: (other) =>
        Promise.resolve(cut.includes(id) || cut.includes(other) ? undefined : alerts.get(other)?.state),
    });
    alerts.set(id, alert);
    alert.start();
  }
  const sent = (): string[] =>
    world.attempts.map(
      ({ second, channel, message }) => `${second} ${channel} ${/manager (\w)/.exec(message.text)?.[1]}`,
    );
  return { world, leader, alerts, sent };
}

test('no leader: the first manager in turn reports it once, and the next leader sends the all-clear', async () => {
  const { world, leader, sent } = await outage('bd');
  await world.pass(600_000);
  assert.deepEqual(sent(), ['75 ops b']);
  assert.match(world.attempts[0]?.message.text ?? '', /since 00:00:00 UTC. It gets no answer from a, c, e\./);
  leader.set('d');
  world.lead();
  await world.pass(10_000);
  assert.deepEqual(
    world.attemptsAt('ops').map(({ message }) => message.title),
    ['The swarm has no leader', 'Over: The swarm has no leader'],
  );
});

test('no leader: an election within a minute sends nothing', async () => {
  const { world, leader, sent } = await outage('ab');
  await world.pass(59_000);
  leader.set('a');
  leader.set(undefined);
  await world.pass(59_000);
  leader.set('b');
  await world.pass(600_000);
  assert.deepEqual([sent(), world.store.view.notices.size, world.clock.next()], [[], 0, undefined]);
});

test('no leader: managers that are cut off from each other both send, with one id and one all-clear', async () => {
  const { world, leader, sent } = await outage('ab', 'a');
  await world.pass(600_000);
  assert.deepEqual([sent(), new Set(world.idsAt('ops')).size], [['60 ops a', '75 ops b'], 1]);
  leader.set('a');
  await world.pass(10_000);
  assert.deepEqual(
    [...world.store.view.notices.values()].map(({ kind, channel_ids }) => [kind, channel_ids]),
    [['resolved', ['ops']]],
  );
});

test('no leader: if one manager cannot reach the channel, the next one sends, and the first gives up', async () => {
  const { world, sent } = await outage('ab');
  world.receivers.set('ops', (_, { text }) =>
    Promise.resolve(text.includes('manager a') ? { result: 'failed', why: 'no route' } : { result: 'sent' }),
  );
  await world.pass(3_600_000);
  assert.deepEqual([sent()[0], sent().at(-1)], ['60 ops a', '75 ops b']);
});

test('no leader: a manager that hears of a leader leaves the report to it', async () => {
  const { world, alerts, sent } = await outage('a');
  alerts.set('b', { state: { has_leader: true, told_channel_ids: [] } });
  await world.pass(100_000);
  alerts.delete('b');
  await world.pass(100_000);
  assert.deepEqual(sent(), ['120 ops a']);
});

test('no leader: Alertmanager gets it again every minute', async () => {
  const { world } = await outage('ab');
  await world.add('am', 'alertmanager');
  await world.pass(200_000);
  assert.deepEqual(
    world.attemptsAt('am').map(({ second }) => second),
    [60, 120, 180],
  );
});

test('no leader: the all-clear has the span that the new leader has recorded', async () => {
  const { world, leader } = await outage('a');
  const store = (more: Partial<Cluster>): Promise<void> =>
    world.store.update((view) => {
      const stored = view.cluster();
      const object = { ...(stored ?? makeCluster({ id: 'c' })), ...more };
      return [{ action: stored ? 'update' : 'create', kind: 'cluster', object }];
    });
  const from = formatRfc3339(world.clock.now() - 600_000);
  await world.pass(120_000);
  leader.set('a');
  world.lead();
  await world.pass(1_000);
  await store({ last_outage: { from, to: formatRfc3339(world.clock.now()), is_told: false } });
  await world.pass(10_000);
  assert.match(world.attemptsAt('ops').at(-1)?.message.text ?? '', /again\. The swarm was down from .* 12 minutes\.$/);
});

test('no leader: the planned reboot of one of two managers is told only when its time is over', async () => {
  const planned = new ChannelWorld();
  const reboot = { state: 'prepared', until: formatRfc3339(planned.clock.now() + 900_000) } as const;
  const object = makeNode({ id: 'b', manager_status: { addr: 'b:2377' }, reboot });
  await planned.store.update(() => [{ action: 'create', kind: 'node', object }]);
  const { world, sent } = await outage('a', '', planned);
  await world.pass(1_000_000);
  assert.deepEqual(sent(), ['900 ops a']);
});

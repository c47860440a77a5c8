import assert from 'node:assert/strict';
import test from 'node:test';
import { Backoff } from '../lib/backoff.js';
import { SimClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import { FEATURE_LEVEL, LAST_RELEASE } from '../lib/version.js';
import type { Assignments } from '../proto/gen/swarm/v1/Assignments.js';
import { createEmptyNetworkChanges } from '../proto/network-changes.js';
import { makeNodeDescription } from '../proto/objects.js';
import { assignedTask, FakeTransport, makeAssignments } from './testing/agent.js';
import { StatusReporter } from './reporter.js';
import { SessionClient } from './session.js';

const PERIOD = 5000;
const description = makeNodeDescription({ hostname: 'host' });

function setUp(addrs: readonly string[], facts = description) {
  const clock = new SimClock();
  const transport = new FakeTransport();
  const events: string[] = [];
  const reporter = new StatusReporter({ clock });
  const sessions = new SessionClient({
    transport,
    managers: () => addrs,
    clock,
    backoff: new Backoff({ first: 100, most: 1000, random: new SeededRandom(1) }),
    random: new SeededRandom(1),
    log: silentLog,
    reporter,
    handlers: {
      onAssignments: ({ kind, sequence }) => events.push(`${kind} ${sequence}`),
      onManagers: ({ addrs, role }) => events.push(`managers ${addrs.join()}, ${role}`),
      onLogRules: () => undefined,
      onTunnelRequest: () => undefined,
      onNetworkCheck: ({ check_id: id }, sequence) => events.push(`check ${id} at ${sequence}`),
      onWithdrawalAck: () => events.push('withdrawn'),
      onSessionStarted: () => undefined,
      onCopied: ({ message }) => events.push(`copied ${message}`),
      onRemoved: () => events.push('removed'),
      onSessionEnded: () => events.push('ended'),
    },
  });
  sessions.setDescription(facts);
  const stop = new AbortController();
  const running = sessions.run(stop.signal);
  const end = async () => {
    stop.abort();
    await running;
  };
  return { clock, transport, events, reporter, sessions, end };
}
const welcome = {
  welcome: {
    session_id: 's',
    heartbeat_period: PERIOD * 1e6,
    connect_patience: 0,
    return_within: 0,
    feature_level: FEATURE_LEVEL,
  },
};
const assignments = (kind: 'full' | 'part' | 'increment', sequence: number) => ({
  assignments: makeAssignments(kind, sequence),
});

test('session: sends hello with the node’s facts first, heartbeats twice in each period, and changed facts at once', async () => {
  const { clock, transport, sessions, end } = setUp(['a']);
  await clock.advance(0);
  assert.deepEqual(transport.sent(), [{ hello: { description, network_position: null } }]);
  transport.receive(welcome);
  await clock.advance(PERIOD);
  assert.deepEqual(transport.sent(), [{ heartbeat: {} }, { heartbeat: {} }]);
  sessions.setDescription(description);
  assert.deepEqual(transport.sent(), [{ description }]);
  await end();
  assert.equal(transport.links, 0);
  assert.equal(clock.next(), undefined); // no timer is left
});

test('session: is renewed with the same manager when the node has a certificate of another root', async () => {
  const certified = (issuer: string) => makeNodeDescription({ hostname: 'host', tls_info: { issuer, roots: ['x'] } });
  const { clock, transport, sessions, end } = setUp(['a', 'b'], certified('old'));
  await clock.advance(0);
  transport.receive(welcome);
  await clock.advance(2_000);
  sessions.setDescription(certified('new'));
  await clock.advance(0);
  assert.deepEqual(transport.opened, ['a', 'a']);
  assert.deepEqual(transport.sent().at(-1), {
    hello: { description: certified('new'), network_position: null },
  });
  await end();
});

test('session: sends statuses after the welcome, and again until they are acknowledged', async () => {
  const { clock, transport, reporter, end } = setUp(['a']);
  const { status } = assignedTask('t1', { status: { state: 'running' } });
  reporter.report('t1', status);
  await clock.advance(100);
  assert.deepEqual(
    transport.sent().map((message) => Object.keys(message)),
    [['hello']],
  );
  transport.receive(welcome);
  await clock.advance(100);
  assert.deepEqual(transport.sent(), [{ status_report: { sequence: 1, updates: [{ task_id: 't1', status }] } }]);
  transport.fail(new Error('connection reset'));
  await clock.advance(1000);
  transport.receive(welcome);
  await clock.advance(100);
  assert.deepEqual(transport.sent().at(-1), { status_report: { sequence: 2, updates: [{ task_id: 't1', status }] } });
  transport.receive({ status_ack: { sequence: 2 } });
  transport.fail(new Error('connection reset'));
  await clock.advance(1000);
  transport.receive(welcome);
  transport.sent();
  await clock.advance(100);
  assert.deepEqual(transport.sent(), []);
  await end();
});

test('session: accepts assignments in sequence; a gap, or a start without a full set, ends the session', async () => {
  const { clock, transport, events, end } = setUp(['a']);
  await clock.advance(0);
  transport.receive(welcome);
  transport.receive(assignments('full', 1));
  transport.receive(assignments('increment', 2));
  transport.receive(assignments('increment', 4));
  transport.receive(assignments('increment', 5));
  await clock.advance(1000);
  assert.deepEqual(events, ['full 1', 'increment 2', 'ended']);
  assert.equal(transport.opened.length, 2);
  transport.receive(welcome);
  transport.receive(assignments('increment', 1));
  await clock.advance(1000);
  assert.equal(transport.opened.length, 3);
  transport.receive(welcome);
  transport.receive(assignments('full', 1));
  assert.equal(events.at(-1), 'full 1');
  await end();
});

test('session: accepts a full set in parts once it is complete; an increment between the parts ends the session', async () => {
  const { clock, transport, events, end } = setUp(['a']);
  await clock.advance(0);
  transport.receive(welcome);
  transport.receive(assignments('part', 1));
  transport.receive(assignments('part', 2));
  assert.deepEqual(events, []);
  transport.receive(assignments('full', 3));
  transport.receive(assignments('increment', 4));
  assert.deepEqual(events, ['full 3', 'increment 4']);
  transport.receive(assignments('part', 5));
  transport.receive(assignments('increment', 6));
  await clock.advance(1000);
  assert.equal(transport.opened.length, 2);
  assert.equal(events.at(-1), 'ended');
  await end();
});

test('session: leaves a manager that does not answer for the next one, and tries all in turn', async () => {
  const { clock, transport, end } = setUp(['a', 'b', 'c']);
  transport.areHostsResponsive = false;
  await clock.advance(3_500);
  assert.deepEqual(transport.opened, ['a', 'b', 'c', 'a']);
  assert.equal(transport.links, 1);
  await end();
});

test('session: gives the reason for its absence once all managers were tried, or if there is no engine', async () => {
  const { clock, transport, sessions, end } = setUp(['a', 'b']);
  await clock.advance(30_000); // a has not answered; b still may
  assert.equal(sessions.getDisconnectReason(false), '');
  await clock.advance(10_000);
  assert.equal(sessions.getDisconnectReason(false), 'cannot reach b: no welcome within 20 s');
  assert.equal(sessions.getDisconnectReason(true), '');
  assert.ok(sessions.isCutOff);
  await clock.advance(1_000);
  transport.receive(welcome);
  assert.equal(sessions.getDisconnectReason(false), '');
  sessions.setDescription(undefined);
  assert.equal(sessions.getDisconnectReason(true), 'its container engine does not answer');
  assert.ok(!sessions.isCutOff);
  await end();
});

test('session: a manager without a leader is the reason for its absence, rather than one that is off', async () => {
  const { clock, transport, sessions, events, end } = setUp(['a', 'b']);
  const round = async (...reasons: Error[]): Promise<string> => {
    for (const reason of reasons) {
      transport.fail(reason);
      await clock.advance(0);
    }
    await clock.advance(1_000);
    return sessions.getDisconnectReason(false);
  };
  const off = swarmError('UNREACHABLE', { addr: 'b', detail: 'refused' });
  await clock.advance(0);
  assert.match(await round(swarmError('RAFT_NOT_LEADER', { hint: '' }), off), /^the managers have no leader: /);
  assert.equal(await round(off, off), 'cannot reach b: refused');
  const removed = swarmError('NODE_REMOVED', { id: 'n1' });
  assert.equal(await round(swarmError('RAFT_NOT_LEADER', { hint: '' }), removed), removed.message);
  assert.equal(events.filter((event) => event === 'removed').length, 1);
  await end();
});

test('session: passes the manager’s other messages to their handlers', async () => {
  const { clock, transport, events, end } = setUp(['a']);
  await clock.advance(0);
  transport.receive(welcome);
  transport.receive({
    managers: {
      addrs: ['a', 'b'],
      role: 'worker',
      notice: '',
      roots: Buffer.alloc(0),
      roots_within: 0,
      may_read: false,
      shared_folders: [],
    },
  });
  await end();
  assert.deepEqual(events, ['managers a,b, worker', 'ended']);
});

test('session: leaves a manager whose host does not answer, and waits longer if the managers are late', async () => {
  const { clock, transport, end } = setUp(['a', 'b']);
  transport.areHostsResponsive = false;
  await clock.advance(0);
  transport.receive(welcome);
  await clock.advance(2.5 * PERIOD - 1);
  assert.deepEqual(transport.opened, ['a']);
  await clock.advance(1);
  assert.deepEqual([transport.opened, transport.links], [['a', 'b'], 1]);
  transport.receive(welcome);
  transport.receive({ heartbeat: { delay: PERIOD } });
  await clock.advance(5.5 * PERIOD - 1);
  assert.deepEqual(transport.opened, ['a', 'b']);
  await clock.advance(1);
  assert.equal(transport.opened.length, 3);
  await end();
});

test('session: offers the position of its networks to the next manager, unless a change has come without one', async () => {
  const { clock, transport, end } = setUp(['a']);
  const position = { source: 's', index: 5, groups: ['7'], network_ids: ['7'] };
  const offeredAfter = async (...told: Partial<Assignments>[]) => {
    await clock.advance(0);
    transport.receive(welcome);
    for (const [at, more] of told.entries()) {
      const changes = { networks: createEmptyNetworkChanges(), ...more };
      transport.receive({ assignments: makeAssignments(at === 0 ? 'full' : 'increment', at + 1, changes) });
    }
    await clock.advance(1_000);
    transport.sent();
    transport.fail(swarmError('UNREACHABLE', { addr: 'a', detail: 'connection reset' }));
    await clock.advance(0);
    return transport.sent()[0]?.hello?.network_position;
  };
  const later = { network_position: { source: '', index: 9, groups: [], network_ids: [] } };
  const full = { network_position: position };
  assert.deepEqual(await offeredAfter(full, later, { networks: null }), { ...position, index: 9 });
  assert.equal(await offeredAfter(full, {}, later), null);
  await end();
});

test('session: a manager that is too old gets heartbeats, and changes nothing', async () => {
  const { clock, transport, events, sessions, end } = setUp(['a']);
  await clock.advance(0);
  const unstated = { welcome: { ...welcome.welcome, feature_level: 0 } };
  for (const message of [unstated, { withdrawal_ack: {} }, assignments('full', 1), assignments('increment', 2)])
    transport.receive(message);
  await clock.advance(PERIOD);
  assert.deepEqual([events, transport.sent().at(-1)], [[], { heartbeat: {} }]);
  assert.match(sessions.versionError?.message ?? '', /^swarmd on the manager at a is older/);
  await end();
});

test('session: a manager of the last release is followed', async () => {
  const { clock, transport, events, sessions, end } = setUp(['a']);
  await clock.advance(0);
  const last = { welcome: { ...welcome.welcome, feature_level: LAST_RELEASE.level } };
  for (const message of [last, { withdrawal_ack: {} }, assignments('full', 1)]) transport.receive(message);
  assert.deepEqual([events, sessions.versionError], [['withdrawn', 'full 1'], undefined]);
  await end();
});

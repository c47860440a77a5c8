import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../lib/assert.js';
import { Backoff } from '../lib/backoff.js';
import { SimClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import { FEATURE_LEVEL } from '../lib/version.js';
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';
import { makeNodeDescription } from '../proto/objects.js';
import { StatusReporter } from './reporter.js';
import { SessionClient } from './session.js';
import { assignedTask, makeAssignments } from './testing/agent.js';
import type { ManagerLink, SessionEvents, AgentTransport } from './transport.js';

/** `lost`: a black hole that the kernel notices on an open connection only once something has been sent to it. */
type Manager = 'leads' | 'dead' | 'black hole' | 'lost' | 'busy' | 'silent' | { leader?: string };

const WELCOME = {
  session_id: 's',
  heartbeat_period: 1e9,
  connect_patience: 0,
  return_within: 0,
  feature_level: FEATURE_LEVEL,
};

/** Several managers. Each answers a hello as the test has set it. */
class Managers implements AgentTransport {
  readonly tried: { addr: string; at: number }[] = [];
  readonly now = new Map<string, Manager>();
  /** The managers that answer no heartbeats. */
  readonly stalled = new Set<string>();
  readonly #clock: SimClock;
  readonly #open = new Map<string, SessionEvents>();
  readonly sent: { addr: string; message: AgentMessageInput }[] = [];

  constructor(clock: SimClock, managers: Record<string, Manager>) {
    this.#clock = clock;
    this.set(managers);
  }
  set(managers: Record<string, Manager>): void {
    for (const [addr, manager] of Object.entries(managers)) this.now.set(addr, manager);
  }
  get sessions(): string[] {
    return [...this.#open.keys()];
  }
  countHeartbeats(to: string): number {
    return this.sent.filter(({ addr, message }) => addr === to && message.heartbeat).length;
  }
  open(addr: string): ManagerLink {
    this.tried.push({ addr, at: this.#clock.monotonic() });
    let own: SessionEvents | undefined;
    let isAcknowledged = true;
    const send = (message: AgentMessageInput): void => {
      this.sent.push({ addr, message });
      isAcknowledged = this.#isUp(addr);
      if (message.heartbeat && this.now.get(addr) === 'leads' && !this.stalled.has(addr))
        queueMicrotask(() => own?.onMessage({ heartbeat: { delay: 0 } }));
    };
    return {
      openSession: (events) => {
        own = events;
        this.#open.set(addr, events);
        this.#answer(addr, events);
        return { send, isBehind: () => false };
      },
      isHostResponsive: () => Promise.resolve(this.#isUp(addr) || (this.now.get(addr) === 'lost' && isAcknowledged)),
      close: () => void (this.#open.get(addr) === own && this.#open.delete(addr)),
    };
  }
  canConnect(addr: string, signal: AbortSignal): Promise<boolean> {
    const manager = this.now.get(addr) ?? 'dead';
    if (manager !== 'black hole') return Promise.resolve(manager !== 'dead');
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve(false)));
  }
  /** Sends a message from the manager at `addr`. */
  say(addr: string, message: ManagerMessage): void {
    this.#open.get(addr)?.onMessage(message);
  }
  end(addr: string, reason: Error): void {
    this.#open.get(addr)?.onEnd(reason);
  }
  /** Lets a busy manager take up the connection that waits there. */
  resume(addr: string): void {
    this.set({ [addr]: 'leads' });
    this.#answer(addr, must(this.#open.get(addr), 'a connection'));
  }
  #isUp(addr: string): boolean {
    return !['dead', 'black hole', 'lost'].some((state) => state === this.now.get(addr));
  }
  #answer(addr: string, events: SessionEvents): void {
    const manager = this.now.get(addr) ?? 'dead';
    if (manager === 'black hole' || manager === 'lost') return;
    const answer = (): void => {
      if (manager === 'dead') return events.onEnd(swarmError('UNREACHABLE', { addr, detail: 'refused' }));
      events.onAccepted();
      if (manager === 'busy') return;
      events.onConnected();
      if (manager === 'leads') events.onMessage({ welcome: WELCOME });
      else if (manager !== 'silent') events.onEnd(swarmError('RAFT_NOT_LEADER', { hint: '' }, manager));
    };
    queueMicrotask(() => {
      if (this.#open.get(addr) === events) answer();
    });
  }
}

function setUp(managers: Record<string, Manager>, known = Object.keys(managers)) {
  const clock = new SimClock();
  const transport = new Managers(clock, managers);
  const reporter = new StatusReporter({ clock });
  const sets: string[] = [];
  const sessions = new SessionClient({
    transport,
    managers: () => known,
    clock,
    backoff: new Backoff({ first: 100, most: 5_000, random: new SeededRandom(1) }),
    random: Object.assign(new SeededRandom(1), { int: () => 0 }), // tries the managers in their order
    log: silentLog,
    reporter,
    handlers: {
      onAssignments: ({ kind, sequence }) => sets.push(`${kind} ${sequence}`),
      onManagers: () => undefined,
      onCopied: () => undefined,
      onRemoved: () => undefined,
      onLogRules: () => undefined,
      onTunnelRequest: () => undefined,
      onNetworkCheck: () => undefined,
      onWithdrawalAck: () => undefined,
      onSessionStarted: () => undefined,
      onSessionEnded: () => undefined,
    },
  });
  sessions.setDescription(makeNodeDescription({ hostname: 'host' }));
  const stop = new AbortController();
  const running = sessions.run(stop.signal);
  const end = async (): Promise<void> => {
    stop.abort();
    await running;
    assert.equal(clock.next(), undefined);
    assert.deepEqual(transport.sessions, []);
  };
  /** Returns and removes the attempts so far, such as "b@0 c@10", with the milliseconds after `since`. */
  const path = (since: number): string =>
    transport.tried
      .splice(0)
      .map(({ addr, at }) => `${addr}@${at - since}`)
      .join(' ');
  return { clock, transport, reporter, sets, end, path };
}
const lost = (addr: string): Error => swarmError('UNREACHABLE', { addr, detail: 'connection reset' });

test('fail-over: when the leader dies, two managers do not lead and the third does, the agent finds it at once', async () => {
  const { clock, transport, end, path } = setUp({ a: 'leads', b: {}, c: {}, d: 'leads' });
  await clock.advance(10_000);
  transport.tried.splice(0);
  transport.set({ a: 'dead' });
  transport.end('a', lost('a'));
  const since = clock.monotonic();
  await clock.advance(0);
  assert.equal(path(since), 'b@0 c@0 d@0');
  assert.deepEqual(transport.sessions, ['d']);
  await end();
});

test('fail-over: a leader that steps down sends its agents directly to the next', async () => {
  const { clock, transport, end, path } = setUp({ a: 'leads', b: {}, c: 'leads' });
  await clock.advance(10_000);
  transport.tried.splice(0);
  const since = clock.monotonic();
  transport.end('a', swarmError('RAFT_NOT_LEADER', { hint: '' }, { leader: 'c' }));
  await clock.advance(0);
  assert.equal(path(since), 'c@0');
  await end();
});

test('fail-over: without a leader the agent soon asks the managers again, and finds the next leader in the next round', async () => {
  const { clock, transport, end } = setUp({ a: 'leads', b: {}, c: {} });
  await clock.advance(10_000);
  transport.set({ a: 'dead' });
  transport.end('a', lost('a'));
  await clock.advance(300);
  assert.deepEqual(transport.sessions, []);
  transport.set({ b: { leader: 'c' }, c: 'leads' });
  await clock.advance(400);
  assert.deepEqual(transport.sessions, ['c']);
  await end();
});

test('fail-over: hosts that drop all packets cost a second each', async () => {
  const { clock, transport, end, path } = setUp({ a: 'leads', b: 'black hole', c: 'black hole', d: 'leads' });
  await clock.advance(10_000);
  transport.tried.splice(0);
  transport.set({ a: 'black hole' });
  const since = clock.monotonic();
  transport.end('a', lost('a')); // like an expired keepalive
  await clock.advance(2_000);
  assert.equal(path(since), 'b@0 c@1000 d@2000');
  assert.deepEqual(transport.sessions, ['d']);
  await end();
});

test('fail-over: a manager whose host answers gets more time for the handshake, and then another is tried too', async () => {
  const { clock, transport, end, path } = setUp({ a: 'busy', b: 'leads' });
  const since = clock.monotonic();
  await clock.advance(5_000);
  assert.deepEqual([path(since), transport.sessions], ['a@0 b@4000', ['b']]);
  await end();
});

test('fail-over: if all managers are busy, the agent keeps its place at each, until one connects or its host dies', async () => {
  const { clock, transport, end, path } = setUp({ a: 'leads', b: 'busy', c: 'busy' });
  await clock.advance(10_000);
  transport.say('a', { welcome: { ...WELCOME, connect_patience: 3_000, return_within: 2_500 } });
  transport.tried.splice(0);
  transport.set({ a: 'busy' });
  transport.end('a', lost('a'));
  const since = clock.monotonic();
  await clock.advance(250_000);
  assert.deepEqual([path(since), transport.sessions], ['b@1250 c@16250 a@31250', ['b', 'c', 'a']]);
  transport.set({ c: 'black hole' });
  await clock.advance(10_000);
  assert.match(path(since), /^c@/, 'a new attempt');
  transport.resume('b');
  await clock.advance(0);
  assert.deepEqual(transport.sessions, ['b']);
  await end();
});

/** The agent has a session with a, which answers no heartbeat from now on, although its host does. */
async function setUpStall(others: Record<string, Manager>) {
  const scene = setUp({ a: 'leads', ...others });
  await scene.clock.advance(10_000);
  scene.transport.stalled.add('a');
  scene.transport.say('a', { welcome: WELCOME });
  scene.transport.sent.splice(0);
  return scene;
}

test('fail-over: a session with a stalled manager ends only when another manager has sent its welcome', async () => {
  const { clock, transport, end } = await setUpStall({ b: 'silent' });
  await clock.advance(15_000);
  assert.deepEqual(transport.sessions, ['a', 'b']);
  assert.equal(transport.countHeartbeats('a'), 8, 'one in two periods');
  transport.say('b', { welcome: WELCOME });
  assert.deepEqual(transport.sessions, ['b']);
  await end();
});

test('fail-over: a stalled manager that answers again keeps the session, and the other handshake ends', async () => {
  const { clock, transport, end } = await setUpStall({ b: 'busy' });
  await clock.advance(5_000);
  assert.deepEqual(transport.sessions, ['a', 'b']);
  transport.tried.splice(0);
  for (let beat = 0; beat < 20; beat++) {
    transport.say('a', { heartbeat: { delay: 0 } });
    await clock.advance(500);
  }
  assert.deepEqual([transport.sessions, transport.tried], [['a'], []]);
  await end();
});

test('fail-over: the agent leaves a manager that accepts the connection but sends no welcome within twenty seconds', async () => {
  const { clock, transport, end, path } = setUp({ a: 'silent', b: 'leads' });
  const since = clock.monotonic();
  await clock.advance(20_000);
  assert.equal(path(since), 'a@0 b@20000');
  assert.deepEqual(transport.sessions, ['b']);
  await end();
});

for (const lostAt of [100, 10_100]) {
  test(`fail-over: the agent leaves a host that is lost ${lostAt} ms into the wait for the welcome within two seconds`, async () => {
    const { clock, transport, end } = setUp({ a: 'silent', b: 'leads' });
    await clock.advance(lostAt);
    assert.deepEqual(transport.sessions, ['a']);
    transport.set({ a: 'lost' });
    await clock.advance(2_000);
    assert.deepEqual(transport.sessions, ['b']);
    await end();
  });
}

test('fail-over: a manager whose welcome is overdue keeps the connection for as long as its host answers', async () => {
  const { clock, transport, end, path } = setUp({ a: 'silent' });
  const since = clock.monotonic();
  await clock.advance(60_100);
  assert.deepEqual([path(since), transport.sessions], ['a@0', ['a']]);
  transport.set({ a: 'lost' });
  await clock.advance(2_000);
  assert.deepEqual(transport.sessions, []);
  await end();
});

test('fail-over: in a large cluster, an agent that waits for the welcome probes the host less often', async () => {
  const { clock, transport, end } = setUp({ a: 'leads', b: 'silent' });
  await clock.advance(10_000);
  transport.say('a', { welcome: { ...WELCOME, connect_patience: 3_000, return_within: 2_500 } });
  transport.end('a', lost('a'));
  await clock.advance(62_000);
  assert.deepEqual([transport.sessions, transport.countHeartbeats('b')], [['b'], 12]);
  await end();
});

test('fail-over: managers that name each other, or a dead one, get a bounded number of attempts', async () => {
  const { clock, transport, end } = setUp({ a: { leader: 'b' }, b: { leader: 'a' }, c: { leader: 'dead' } });
  await clock.advance(60_000);
  const rounds = transport.tried.length / 4;
  assert.ok(rounds >= 12 && rounds <= 30, `${rounds} rounds of 4 tries in a minute`);
  transport.set({ b: 'leads' });
  await clock.advance(5_000);
  assert.deepEqual(transport.sessions, ['b']);
  await end();
});

test('fail-over: a manager’s agent asks its own manager first and then the leader that it names', async () => {
  const { clock, transport, end, path } = setUp({ own: { leader: 'x' }, x: 'leads', y: { leader: 'x' } }, ['own', 'y']);
  await clock.advance(10_000);
  const start = clock.monotonic() - 10_000;
  assert.equal(path(start), 'own@0 x@0');
  transport.set({ x: 'dead', own: 'leads' });
  transport.end('x', lost('x'));
  await clock.advance(0);
  assert.equal(path(start), 'own@10000');
  await end();
});

test('fail-over: attempts stay bounded during an hour without managers, and the first manager that returns is found within seconds', async () => {
  const { clock, transport, end } = setUp({ a: 'dead', b: 'black hole' });
  await clock.advance(3_600_000);
  assert.ok(transport.tried.length > 500 && transport.tried.length < 1_500, `${transport.tried.length} tries`);
  transport.set({ a: 'leads' });
  await clock.advance(13_000);
  assert.deepEqual(transport.sessions, ['a']);
  await end();
});

test('fail-over: the next manager gets all statuses without acknowledgement; each session starts with its own full set', async () => {
  const { clock, transport, reporter, sets, end } = setUp({ a: 'leads', b: 'leads' });
  const assignments = (kind: 'full' | 'increment', sequence: number): ManagerMessage => ({
    assignments: makeAssignments(kind, sequence),
  });
  await clock.advance(2_000);
  transport.say('a', assignments('full', 1));
  reporter.report('t1', assignedTask('t1', { status: { state: 'running' } }).status);
  await clock.advance(100);
  transport.end('a', lost('a'));
  await clock.advance(0);
  transport.say('a', assignments('increment', 2)); // from a session that has ended
  transport.say('b', assignments('increment', 2)); // the next number of the previous manager
  assert.deepEqual(sets, ['full 1']);
  await clock.advance(0);
  assert.deepEqual(transport.sessions, ['a'], 'a gap ends the session');
  transport.say('a', assignments('full', 1));
  await clock.advance(100);
  assert.deepEqual(sets, ['full 1', 'full 1']);
  const reports = transport.sent.flatMap(({ addr, message }) => (message.status_report ? [addr] : []));
  assert.deepEqual(reports, ['a', 'a']);
  await end();
});

test('agent: after a long time without any manager, it reconnects within a second of their return', async () => {
  const { clock, transport, end } = setUp({ m1: 'leads', m2: { leader: 'm1' } });
  await clock.advance(2_000);
  assert.deepEqual(transport.sessions, ['m1']);
  for (let cut = 0; cut < 5; cut++) {
    transport.set({ m1: 'black hole', m2: 'black hole' });
    transport.end('m1', new Error('keepalive'));
    await clock.advance(30_000 + 700 * cut);
    transport.set({ m1: 'leads', m2: { leader: 'm1' } });
    await clock.advance(600);
    assert.deepEqual(transport.sessions, ['m1'], `cut ${cut}`);
    await clock.advance(2_000);
  }
  await end();
});

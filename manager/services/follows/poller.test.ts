import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, HOUR, MINUTE, SimClock, sleep, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { makeFollowAttempt, makeStackFollow } from '../../../proto/follow-objects.js';
import type { FollowSpec, StackFollow } from '../../../proto/types.js';
import { storeWith } from '../../testing/store.js';
import { BranchPoller } from './poller.js';
import { updateFollow, withCheckRequest } from './record.js';
import { GitRefusal } from './runner.js';

type Answer = 'head' | 'refusal' | 'silence' | GitRefusal;

/** The stacks are named by their numbers, and their last activity was `quietFor` ago. */
async function startPoller(specs: readonly Partial<FollowSpec>[], quietFor: Millis = 0) {
  const clock = new SimClock();
  const store = await storeWith(
    clock,
    specs.map((spec, index) => ({
      ...({ action: 'create', kind: 'stack_follow' } as const),
      object: makeStackFollow({ id: `${index}`, spec: { url: `git@a.example:${index}`, branch: 'main', ...spec } }),
    })),
  );
  await clock.advance(quietFor);
  const world = {
    answer: (_stack: string): Answer => 'head',
    polls: [] as { stack: string; at: Millis }[],
    heads: [] as { stack: string; at: Millis }[],
    get: (stack: string): StackFollow => store.view.stackFollows.get(stack) ?? assert.fail(stack),
    change: (stack: string, change: (follow: StackFollow) => StackFollow): Promise<void> =>
      store.update(() => [updateFollow(change(world.get(stack)))]),
    commit: (stack: string): Promise<void> =>
      world.change(stack, (follow) => ({
        ...follow,
        attempt: makeFollowAttempt({ started_at: formatRfc3339(clock.now()) }),
      })),
    /** Keeps only the polls and heads of this time. */
    pass: (ms: Millis): Promise<void> => {
      [world.polls, world.heads] = [[], []];
      return clock.advance(ms);
    },
    clock,
  };
  const findHead = async ({ id: stack }: StackFollow, signal: AbortSignal): Promise<string> => {
    world.polls.push({ stack, at: clock.now() });
    const answer = world.answer(stack);
    await sleep(clock, answer === 'silence' ? 30_000 : 100, signal);
    if (answer === 'head') return 'head';
    throw swarmError('GIT_UNREACHABLE', { what: 'the branch', detail: String(answer) }, { cause: answer });
  };
  new BranchPoller({
    ...{ store, clock, random: new SeededRandom(1), log: silentLog, onFatal: (error) => assert.ifError(error) },
    runner: { findHead },
    onHead: ({ follow }) => world.heads.push({ stack: follow.id, at: clock.now() }),
  }).start();
  return world;
}

/** In seconds, between the events of one stack, or of all. */
function listGaps(events: readonly { stack: string; at: Millis }[], only?: string): number[] {
  const times = events.filter(({ stack }) => stack === (only ?? stack)).map(({ at }) => at);
  return times.slice(1).map((at, index) => (at - (times[index] ?? 0)) / 1000);
}
const repeat = <T>(length: number, create: (index: number) => T): T[] => Array.from({ length }, (_, at) => create(at));

test('polls come every 2 s after activity, and every 15 s after a quiet hour', async () => {
  const world = await startPoller([{}]);
  await world.pass(5 * MINUTE);
  assertEvery(listGaps(world.polls), (gap) => gap === 2);
  await world.pass(HOUR - 5 * MINUTE);
  await world.pass(HOUR);
  assertEvery(listGaps(world.polls), (gap) => gap === 15);
  await world.commit('0');
  await world.pass(MINUTE);
  assertEvery(listGaps(world.polls), (gap) => gap === 2);
});

test('a written interval holds after activity and without, and a request is served at once', async () => {
  const world = await startPoller([{ interval: 3e9 }], HOUR);
  await world.pass(MINUTE);
  assertEvery(listGaps(world.polls), (gap) => gap === 3);
  await world.change('0', (follow) => ({ ...follow, spec: { ...follow.spec, interval: 600e9 } }));
  await world.pass(5 * MINUTE);
  assert.equal(world.polls.length, 0);
  await world.change('0', withCheckRequest);
  await world.pass(1);
  await world.clock.advance(MINUTE);
  assert.equal(world.polls.length, 1);
});

for (const [limit, servers, gap] of [
  ['one server', 1, 0.5],
  ['the swarm', 50, 0.25],
] as const)
  test(`100 stacks keep within the limit of ${limit}, none starves, and an active one goes first`, async () => {
    const world = await startPoller(
      repeat(100, (index) => ({ url: `git@s${index % servers}.example:${index}` })),
      HOUR,
    );
    await world.pass(MINUTE);
    await world.commit('7');
    await world.pass(2 * MINUTE);
    assert.equal(Math.min(...listGaps(world.polls)), gap);
    assertEvery(
      repeat(100, (index) => Math.max(...listGaps(world.polls, `${index}`))),
      (longest) => longest > 0 && longest <= 60,
    );
    assertEvery(listGaps(world.polls, '7'), (each) => each <= 8);
  });

test("the stacks of one branch share their polls, but each one's credentials are still tested", async () => {
  const world = await startPoller(repeat(20, () => ({ url: 'git@a.example:all' })));
  await world.pass(MINUTE);
  world.answer = (stack) => (stack === '19' ? 'refusal' : 'head');
  await world.pass(MINUTE);
  assert.equal(world.polls.length, 30);
  assertEvery(listGaps(world.heads, '19'), (gap) => gap === 2);
  await world.pass(10 * MINUTE);
  assert.deepEqual(
    repeat(20, String).filter((stack) => world.get(stack).fetch_failure),
    ['19'],
  );
});

test('one failed poll is not stored, and a lasting refusal is asked once a minute', async () => {
  const world = await startPoller([{}]);
  await world.pass(MINUTE);
  world.answer = () => (world.polls.length === 1 ? 'refusal' : 'head');
  await world.pass(MINUTE);
  assert.equal(world.get('0').fetch_failure, null);
  world.answer = () => 'refusal';
  await world.pass(5 * MINUTE);
  assert.equal(world.get('0').fetch_failure?.error_code, 'GIT_UNREACHABLE');
  const gaps = listGaps(world.polls);
  assertEvery(gaps.slice(1), (gap) => gap >= 10);
  assert.equal(gaps.at(-1), 60);
});

test('refused keys stay below ten logins in any hour, and delay no stack whose key works', async () => {
  const world = await startPoller(repeat(3, () => ({})));
  world.answer = (stack) => (stack === '2' ? 'head' : new GitRefusal('denied', { isLogin: true }));
  await world.pass(4 * HOUR);
  const refused = world.polls.filter(({ stack }) => stack !== '2');
  assertEvery(refused, ({ at }) => refused.filter((other) => other.at >= at && other.at <= at + HOUR).length < 10);
  assertEvery(listGaps(world.heads), (gap) => gap <= 30);
  world.answer = () => 'head';
  await world.change('0', withCheckRequest);
  await world.pass(1000);
  assert.ok(world.heads.some(({ stack }) => stack === '0'));
});

test('a server that asks for a pause gets no poll in it', async () => {
  const world = await startPoller(repeat(3, () => ({})));
  world.answer = () => (world.polls.length === 1 ? new GitRefusal('limited', { retryAfter: 2 * MINUTE }) : 'head');
  await world.pass(3 * MINUTE);
  assert.ok(listGaps(world.polls)[0]! >= 120);
});

test('a server that refuses all stacks gets a poll every 15 s', async () => {
  const world = await startPoller(repeat(20, () => ({})));
  world.answer = () => 'refusal';
  await world.pass(MINUTE);
  await world.pass(5 * MINUTE);
  assertEvery(listGaps(world.polls), (gap) => gap === 15);
});

test('polls settle below the rate that a firewall allows', async () => {
  const world = await startPoller([{}]);
  const connections: Millis[] = [];
  // As `ufw limit` does.
  world.answer = () => {
    connections.push(world.clock.now());
    return connections.filter((at) => at > world.clock.now() - 30_000).length >= 6 ? 'refusal' : 'head';
  };
  for (let minutes = 0; minutes < 20; minutes += 5) {
    await world.commit('0');
    await world.change('0', (follow) => ({ ...follow, fetch_failure: null }));
    await world.pass(5 * MINUTE);
  }
  assert.equal(world.get('0').fetch_failure, null);
  assertEvery(listGaps(world.heads), (gap) => gap <= 8);
});

test('a server that hangs delays no poll of another', async () => {
  const world = await startPoller([{ url: 'git@b.example:shop' }, ...repeat(20, () => ({}))]);
  world.answer = (stack) => (stack === '0' ? 'head' : 'silence');
  await world.pass(2 * MINUTE);
  assertEvery(listGaps(world.polls, '0'), (gap) => gap <= 2.25);
});

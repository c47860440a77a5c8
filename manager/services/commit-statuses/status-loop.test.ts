import assert from 'node:assert/strict';
import test from 'node:test';
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { describeStatusQueue } from '../../../model/follow/status-queue.js';
import { ANA, FollowWorld } from '../../testing/follows.js';
import type { StatusPostResult } from './poster.js';
import { CommitStatusLoop } from './status-loop.js';

const POSTED: StatusPostResult = { outcome: 'posted', failure: '', provider: 'GitLab', limitedFor: 0 };
const DOWN: StatusPostResult = { ...POSTED, outcome: 'failed', failure: 'it is down' };

/** The server is a function. The id of a commit is its tag in hex. */
class StatusWorld {
  readonly follows: FollowWorld;
  readonly tries: { at: Millis; stack: string; url: string; text: string }[] = [];
  answer = POSTED;
  confirmLead = (): Promise<void> => Promise.resolve();
  #loop: CommitStatusLoop | undefined;

  constructor(follows: FollowWorld) {
    this.follows = follows;
  }
  static async start(answer = POSTED): Promise<StatusWorld> {
    const self = new StatusWorld(await FollowWorld.start());
    self.answer = answer;
    await self.changeLeader();
    await self.follows.follow({ token: 's3cret' });
    await self.follows.awaitState('deployed');
    await self.pass(2_000);
    return self;
  }

  async changeLeader(): Promise<void> {
    await this.#loop?.stop();
    const { store, clock, random } = this.follows.world;
    this.#loop = new CommitStatusLoop({
      ...{ store, clock, random, log: silentLog, onFatal: (error) => assert.ifError(error) },
      confirmLead: () => this.confirmLead(),
      post: ({ id: stack, spec: { url } }, { commit, state, description }) => {
        const tag = Buffer.from(commit, 'hex').toString().replaceAll('\0', '');
        this.tries.push({ at: clock.now(), stack, url, text: `${tag} ${state}: ${description}` });
        return Promise.resolve(this.answer);
      },
    });
    this.#loop.start();
  }
  pass(ms: Millis): Promise<void> {
    return this.follows.world.clock.advance(ms);
  }
  takeTries(): string[] {
    return this.tries.splice(0).map(({ text }) => text);
  }
}

test('each commit gets its verdict once, with the revision or the code, and no line of a log', async () => {
  const world = await StatusWorld.start();
  const { follows } = world;
  await follows.push('unbuildable', 'failed');
  await follows.push('loses-data', 'awaits_consent');
  await world.pass(2_000);
  await world.changeLeader();
  await follows.push('v2', 'deployed');
  await world.pass(60_000);
  assert.deepEqual(
    world.takeTries().filter((text) => !text.includes(' running: ')),
    [
      'v1 succeeded: Is deployed as revision 1',
      'unbuildable failed: Has failed before it changed a service (BUILD_FAILED)',
      'loses-data waiting: Waits for consent (EMPTY_DATA)',
      'loses-data cancelled: Was superseded by a newer commit',
      'v2 succeeded: Is deployed as revision 2',
    ],
  );
  assert.equal(describeStatusQueue(follows.record), 'posted to GitLab as swarm/shop@main');
  await follows.control('pause');
  follows.head = 'v3';
  await world.pass(120_000);
  assert.deepEqual(world.takeTries(), ['v3 waiting: Waits, since deploys are paused']);
});

test('no status stays pending when the stack leaves its branch', async () => {
  const ends = [
    ({ api }: FollowWorld) => api.unfollowStack({ stack: 'shop' }, ANA),
    (follows: FollowWorld) => follows.follow({ spec: { url: 'git@example.org:shop.git' } }),
  ];
  for (const end of ends) {
    const world = await StatusWorld.start();
    await world.follows.push('loses-data', 'awaits_consent');
    await world.pass(2_000);
    world.takeTries();
    world.answer = DOWN;
    await end(world.follows);
    await world.pass(600_000);
    assert.deepEqual(
      world.tries.map(({ url, text }) => `${url} ${text}`),
      ['git@example.com:shop.git loses-data cancelled: Has no result, since the stack no longer follows this branch'],
    );
  }
});

test('a server that is down stops no deploy, gets a bounded number of tries, and more on request', async () => {
  const world = await StatusWorld.start(DOWN);
  const { follows } = world;
  assert.equal(describeStatusQueue(follows.record), 'not posted yet, and tried again: it is down');
  await follows.control('pause');
  for (let hour = 0; hour < 4; hour++) await world.changeLeader().then(() => world.pass(3_600_000));
  assert.equal(world.takeTries().filter((text) => text.includes('succeeded')).length, limits.commit_status_tries_max);
  assert.equal(describeStatusQueue(follows.record), 'not posted: it is down');
  world.answer = POSTED;
  await follows.control('resume');
  await world.pass(2_000);
  assert.deepEqual(world.takeTries(), ['v1 succeeded: Is deployed as revision 1']);
});

test('after an outage, a new leader posts the last verdict of each commit', async () => {
  const world = await StatusWorld.start(DOWN);
  await world.follows.push('unbuildable', 'failed');
  await world.follows.push('v2', 'deployed');
  await world.pass(2_000);
  world.takeTries();
  world.answer = POSTED;
  await world.changeLeader();
  await world.pass(600_000);
  assert.deepEqual(
    world
      .takeTries()
      .map((text) => text.split(':')[0] ?? '')
      .sort(),
    ['unbuildable failed', 'v1 succeeded', 'v2 succeeded'],
  );
});

test('a token that may only read gets one try for each status', async () => {
  const world = await StatusWorld.start({ ...POSTED, outcome: 'refused', failure: 'it may not' });
  await world.pass(600_000);
  assert.deepEqual(world.takeTries(), [
    'v1 running: Is being built and deployed',
    'v1 succeeded: Is deployed as revision 1',
  ]);
  assert.equal(describeStatusQueue(world.follows.record), 'not posted: it may not');
});

test('two stacks post one after the other, and both keep to the rate limit of their token', async () => {
  const world = await StatusWorld.start();
  const { follows } = world;
  world.answer = { ...DOWN, limitedFor: 900_000 };
  world.takeTries();
  await follows.push('v2', 'deployed');
  const [refused = assert.fail(), ...others] = world.tries.splice(0);
  assert.deepEqual(others, []);
  world.answer = POSTED;
  await world.changeLeader();
  await follows.follow({ stack: 'blog', token: 's3cret' });
  await follows.world.until(() => world.tries.length === 2, 10_000);
  assertEvery(world.tries, ({ at }) => at >= refused.at + 900_000);
  assert.deepEqual(world.tries.map(({ stack }) => stack).sort(), ['blog', 'shop']);
  assert.ok((world.tries[1]?.at ?? 0) - (world.tries[0]?.at ?? 0) >= 1_000);
});

test('a leader posts nothing before a majority has confirmed it', async () => {
  const world = await StatusWorld.start();
  const confirmed = Promise.withResolvers<void>();
  world.confirmLead = () => confirmed.promise;
  world.takeTries();
  await world.follows.push('v2', 'deployed');
  assert.deepEqual(world.takeTries(), []);
  confirmed.resolve();
  await world.pass(2_000);
  assert.equal(world.takeTries().at(-1), 'v2 succeeded: Is deployed as revision 2');
});

test('without a token nothing is posted, and a token does not move to another server', async () => {
  const world = await StatusWorld.start();
  const { follows } = world;
  await follows.follow({ spec: { branch: 'release' } });
  assert.equal(follows.record.credentials?.token, 's3cret');
  await world.pass(60_000);
  world.takeTries();
  await follows.follow({ spec: { web_url: 'https://example.com:3000/' } });
  await follows.push('v2', 'deployed');
  assert.deepEqual([follows.record.credentials?.token, follows.record.status_queue, world.takeTries()], ['', null, []]);
  await assert.rejects(follows.follow({ spec: { web_url: 'https://example.org' } }), /must name the host example\.com/);
  for (const web_url of ['http://example.com', 'https://ana:s3cret@example.com', 'example.com'])
    await assert.rejects(follows.follow({ spec: { web_url } }), /^(?!.*s3cret).*must be an address such as/);
});

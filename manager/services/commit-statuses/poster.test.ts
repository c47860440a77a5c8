/** The client against the mocks on loopback. The addresses of real providers are only computed here, never called. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { findWebAddress } from '../../../model/follow/web-address.js';
import { makeStackFollow } from '../../../proto/follow-objects.js';
import type { CommitStatus } from '../../../proto/gen/swarm/v1/CommitStatus.js';
import { createStatusPoster } from './poster.js';
import { findHostedApi, listPossibleApis } from './providers.js';
import { MockGitHub, MockGitLab, TOKENS, UNKNOWN_COMMIT, type MockGitServer } from './testing/git-servers.js';

const COMMIT = 'a'.repeat(40);
const KEY = `${COMMIT} swarm/shop@main`;
const clock = new SimClock();

function connect(
  server: MockGitServer,
  settings: { token?: string; url?: string; web_url?: string; stack?: string; ca?: string } = {},
) {
  const path = server instanceof MockGitLab ? 'gitlab/acme/web/shop.git' : 'acme/shop.git';
  const { token = TOKENS.write, url = `${server.origin}/${path}`, web_url = '', ca = server.ca } = settings;
  const spec = { url, web_url, branch: 'main', ca_certificate: ca };
  const [follow, post] = [
    makeStackFollow({ id: settings.stack ?? 'shop', spec, credentials: { token } }),
    createStatusPoster(clock),
  ];
  return async (state: CommitStatus['state'], description = 'Text', commit = COMMIT) => {
    const status = { commit, state, description, due_at: '', failures: 0, failure: '' };
    const result = await post(follow, status, new AbortController().signal);
    assert.doesNotMatch(JSON.stringify(result), /s3cret/);
    return result;
  };
}

test('GitHub is found without a setting and without the token, and takes each state', async (t) => {
  const server = await new MockGitHub(clock).listen(t);
  const post = connect(server);
  const shown = [];
  for (const state of ['running', 'waiting', 'failed', 'cancelled', 'succeeded'] as const) {
    assert.deepEqual(await post(state), { outcome: 'posted', failure: '', provider: 'GitHub', limitedFor: 0 });
    shown.push(server.shown.get(KEY)?.split(':')[0]);
  }
  assert.deepEqual(shown, ['pending', 'pending', 'failure', 'error', 'success']);
  const probes = server.requests.filter(({ method }) => method === 'GET');
  assertEvery(probes, ({ token }) => token === undefined);
  assert.equal(probes.length, 3, 'only before the first status');
  assert.equal((await post('failed', `🎉${'long '.repeat(60)}`)).outcome, 'posted');
});

test('GitLab shows each state, although it refuses to repeat one or to return to pending', async (t) => {
  const server = await new MockGitLab(clock).listen(t);
  const post = connect(server);
  for (const [state, description, expected] of [
    ['running', 'Builds', 'running: Builds'],
    ['running', 'Builds', 'running: Builds'],
    ['waiting', 'Asks', 'pending: Asks'],
    ['waiting', 'Is paused', 'pending: Is paused'],
    ['running', 'Builds', 'running: Builds'],
    ['succeeded', 'Is live', 'success: Is live'],
    ['failed', 'Is rolled back', 'failed: Is rolled back'],
  ] as const) {
    assert.equal((await post(state, description)).outcome, 'posted');
    assert.equal(server.shown.get(KEY), expected);
  }
  assert.equal(server.requests.at(-1)?.json['ref'], 'main');
  server.faults.push([409, { message: 'Another update to this commit status is in progress' }]);
  assert.equal((await post('succeeded')).outcome, 'failed');
});

test('a status at GitLab ends in the pipeline in which it began', async (t) => {
  const server = await new MockGitLab(clock).listen(t);
  await connect(server)('running');
  server.latestPipeline++;
  await connect(server)('succeeded');
  assert.deepEqual([...server.shown], [[KEY, 'success: Text']]);
});

test('two stacks of one repository have two statuses', async (t) => {
  for (const Mock of [MockGitHub, MockGitLab]) {
    const server = await new Mock(clock).listen(t);
    await connect(server)('succeeded');
    await connect(server, { stack: 'blog' })('waiting');
    assert.deepEqual(
      [...server.shown],
      [
        [KEY, 'success: Text'],
        [`${COMMIT} swarm/blog@main`, 'pending: Text'],
      ],
    );
  }
});

test('a repository that is reached by SSH gets its statuses at --web-url', async (t) => {
  const server = await new MockGitLab(clock).listen(t);
  const post = connect(server, { url: 'git@localhost:acme/web/shop.git', web_url: `${server.origin}/gitlab` });
  assert.equal((await post('succeeded')).provider, 'GitLab');
  assert.equal(server.shown.get(KEY), 'success: Text');
});

test('a refusal says what the token lacks, and never quotes the server', async (t) => {
  for (const [Mock, permission] of [
    [MockGitHub, /"Commit statuses"/],
    [MockGitLab, /scope api/],
  ] as const) {
    const server = await new Mock(clock).listen(t);
    const { outcome, failure } = await connect(server, { token: TOKENS.read })('running');
    assert.equal(outcome, 'refused');
    assert.match(failure, permission);
    assert.match((await connect(server, { token: 'expired' })('running')).failure, /does not accept the token/);
    assert.equal((await connect(server)('running', 'Text', UNKNOWN_COMMIT)).outcome, 'refused');
    server.faults.push([502, `upstream got Bearer ${TOKENS.write}`]);
    assert.equal((await connect(server)('running')).outcome, 'failed');
    assert.equal(server.shown.size, 0);
  }
});

test("a rate limit lasts as long as the server says, by the server's own clock", async (t) => {
  const [github, gitlab] = [await new MockGitHub(clock).listen(t), await new MockGitLab(clock).listen(t)];
  const summarize = async (server: MockGitServer): Promise<string> => {
    const { outcome, limitedFor } = await connect(server)('succeeded');
    return `${outcome} ${Math.round(limitedFor / 60_000)} min`;
  };
  github.faults.push(
    [403, { message: 'You have exceeded a secondary rate limit' }, { 'retry-after': '120' }],
    [403, { message: 'You have exceeded a secondary rate limit' }],
  );
  [github.allowance, gitlab.allowance] = [1, 2];
  const results = [];
  for (const server of [github, github, github, github, gitlab, gitlab]) results.push(await summarize(server));
  assert.deepEqual(results, [
    'failed 2 min',
    'failed 1 min',
    'posted 60 min',
    'failed 60 min',
    'posted 0 min',
    'failed 1 min',
  ]);
});

test('the token follows no redirect, and goes to no server that is unknown or not verified', async (t) => {
  const [server, other] = [await new MockGitHub(clock).listen(t), await new MockGitHub(clock).listen(t)];
  server.faults.push([307, '', { location: `${other.origin}/api/v3/repos/acme/shop/statuses/${COMMIT}` }]);
  assert.match((await connect(server, { ca: server.ca + other.ca })('running')).failure, /redirects/);
  assert.match((await connect(other, { ca: server.ca })('running')).failure, /certificate/);
  assert.equal(other.requests.length, 0);
  const { outcome, failure } = await connect(other, { url: `${other.origin}/a/b/c.git` })('running');
  assert.deepEqual(
    [outcome, failure],
    ['refused', `${other.origin} does not answer like GitHub, GitLab, Gitea or Forgejo`],
  );
  assertEvery(other.requests, ({ token }) => token === undefined);
});

test("only a provider's own hosts lead to its API host", () => {
  const findApis = (url: string): string[] => {
    const address = findWebAddress({ url, web_url: '' });
    const hosted = findHostedApi(address);
    return (hosted ? [hosted] : listPossibleApis(address)).map((api) => `${api.url} ${api.repository.join('/')}`);
  };
  for (const url of [
    'git@github.com:acme/shop.git',
    'ssh://git@ssh.github.com:443/acme/shop',
    'https://ana@GitHub.com/acme/shop/',
  ])
    assert.deepEqual(findApis(url), ['https://api.github.com acme/shop']);
  assert.deepEqual(findApis('acme@acme.ghe.com:web/shop.git'), ['https://api.acme.ghe.com web/shop']);
  assert.deepEqual(findApis('git@gitlab.com:acme/web/shop.git'), ['https://gitlab.com/api/v4 acme/web/shop']);
  for (const origin of [
    'https://github.com.example.com',
    'https://my-gitlab.com',
    'https://github.com:8443',
    'https://[::1]:3000',
  ])
    assertEvery(findApis(`${origin}/acme/shop.git`), (api) => api.startsWith(`${origin}/api/`));
  assert.equal(findApis('https://example.com/git/ana/my%20shop.git')[0], 'https://example.com/git/api/v1 ana/my shop');
});

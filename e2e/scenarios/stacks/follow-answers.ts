/** Chapters of follow.e2e.ts: each push to a real Gitea gets an answer there, in a channel, and at the terminal. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { condaProgram } from '../../images/conda.js';
import { GITEA_VERSIONS } from '../../images/gitea.js';
import { LabGitea } from '../../lab/gitea-server.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { assertShownIn, printedIn } from '../printed.js';

const GUIDE = 'git.md';
const SEALED = 'a-sealed-value';
const MESSAGES = '/run/messages';
const RECEIVER = `require('http').createServer((request, response) => request
  .on('data', (data) => require('fs').appendFileSync('${MESSAGES}', data))
  .on('end', () => response.end())).listen(8099)`;

const formatFile = (keys: string): string => `services:
  web: { ${keys}, init: true, command: sleep 1d, deploy: { update_config: { monitor: 1s } } }`;
const IMAGE = 'image: busybox, pull_policy: never';
/** Goes on until the scenario ends its `sleep`, and then fails. */
const BUILD_SCRIPT = `echo "compiling with ${SEALED}"; sleep 3599; echo "post.js: syntax error"; exit 1`;

/** `host` gets Gitea and a receiver of webhooks, and is no node. */
export async function tellAnswers(t: TestContext, cluster: Cluster, managers: string[], host: string): Promise<void> {
  const program = await available(t, condaProgram('gitea', GITEA_VERSIONS[1]));
  if (!program) return;
  const { lab } = cluster;
  const [chapter, write] = [chapters(t), folder(t)];
  await lab.startProgram(host, 'receiver', [process.execPath, '-e', RECEIVER]);
  const gitea = await LabGitea.start(lab, host, program);
  const runGuide = (mark: string, from: string | RegExp, to: string): Promise<string> =>
    lab.must('h1', ['sh', '-ec', `exec 2>&1; ${printedIn(GUIDE, mark).replace(from, to).replaceAll('shop', 'blog')}`]);
  /** Waits until the commit's status is more than one of those that `earlier` matches. */
  const expectStatus = async (commit: string, expected: string, earlier = /Is being built|^$/): Promise<void> => {
    let shown = '';
    const hasChanged = async (): Promise<boolean> => !earlier.test((shown = (await gitea.listStatuses(commit)).join()));
    await until(`Gitea shows "${expected}"`, hasChanged, { everyMs: 1_000 });
    assert.equal(shown.replace(/, with \w+ warnings?$/, ''), `swarm/blog@main ${expected}`);
  };
  let [good, broken, token] = ['', '', ''];

  await chapter('a token that may only read deploys, raises no alarm, and the command says what it lacks', async () => {
    await runGuide('## Send deploys to a channel', /https:\S+/, `http://${cluster.address(host)}:8099/`);
    await cluster.swarm('stack', 'env', 'set', 'blog', `API_KEY=${SEALED}`);
    good = await gitea.push('Open the blog', { 'compose.yaml': formatFile(IMAGE) });
    const files = ['--ca-file', write('ca.pem', await gitea.readCertificate())];
    files.push('--token-file', write('read.txt', await gitea.createToken('read:repository')));
    await cluster.swarm('stack', 'follow', 'blog', gitea.url, '--interval', '2s', ...files);
    const refusal = 'not posted: the token may not write statuses. At Gitea or Forgejo, it needs the scope write:';
    const isExplained = async () => (await cluster.swarm('stack', 'follow', 'blog')).includes(refusal);
    await until('the refusal is explained', isExplained, { everyMs: 1_000 });
    assert.deepEqual(await gitea.listStatuses(good), []);
    assert.doesNotMatch((await cluster.trySwarm('status')).stdout, /statuses|token/);
  });

  await chapter('with a token that may write, Gitea shows a good commit', async () => {
    token = await gitea.createToken('write:repository');
    await runGuide('## See the result at the commit', 'token.txt', write('token.txt', token));
    await expectStatus(good, 'success: Is deployed as revision 1');
    const shown = await cluster.swarm('stack', 'follow', 'blog');
    assertShownIn(GUIDE, '## See the result at the commit', shown.replaceAll('blog', 'shop'));
    assert.ok(!shown.includes(token));
  });

  await chapter("another manager shows a build's log as it runs, and Gitea shows the broken commit", async () => {
    const leader = await cluster.agreed(managers);
    const follower = managers.find((name) => name !== leader) ?? '';
    broken = await gitea.push('Add a post', {
      'compose.yaml': formatFile('build: { context: ., network: none }'),
      Dockerfile: 'FROM busybox\nCOPY build.sh /\nRUN sh /build.sh',
      'build.sh': BUILD_SCRIPT,
    });
    const command = lab.exec(follower, ['sh', '-c', 'swarm stack follow blog --now >/run/now.log 2>&1']);
    const readOutput = async (): Promise<string> => (await lab.exec(follower, ['cat', '/run/now.log'])).stdout;
    await until('the first line is shown', async () => (await readOutput()).includes('compiling'), { everyMs: 500 });
    await expectStatus(broken, 'pending: Is being built and deployed', /^$/);
    assert.match(await lab.swarm(follower, ['stack', 'follow', 'blog', '--log']), /compiling with \$\{stored:/);
    await lab.must(leader, ['sh', '-ec', "kill $(pgrep -fx 'sleep 3599')"]);
    assert.equal((await command).code, 1);
    const output = await readOutput();
    assert.match(output, /\| .*compiling with \$\{stored:API_KEY\}\n[^]*\| .*post\.js: syntax error\n/);
    assert.ok(!output.includes(SEALED));
    await expectStatus(broken, 'failure: Has failed before it changed a service (BUILD_FAILED)');
  });

  await chapter('Gitea shows a commit that waits, and then its revision', async () => {
    const commit = await gitea.push('Greet', { 'compose.yaml': formatFile(`${IMAGE}, environment: [TEXT=$GREETING]`) });
    await expectStatus(commit, 'pending: Waits for consent (EMPTY_VARIABLE)');
    await cluster.swarm('stack', 'follow', 'blog', '--approve', commit);
    await expectStatus(commit, 'success: Is deployed as revision 2', /pending/);
  });

  await chapter('the channel has got each result, and no line of a log', async () => {
    const readMessages = (): Promise<string> => lab.must(host, ['cat', MESSAGES]);
    await until('the last message has come', async () => (await readMessages()).includes('revision 2'));
    const messages = await readMessages();
    const rules = ['test', 'deploy_succeeded', 'deploy_failed', 'deploy_waiting', 'deploy_succeeded'];
    assert.deepEqual(messages.match(/(?<="rule":")\w+/g), rules);
    assert.ok(messages.includes(broken));
    assert.doesNotMatch(messages, /syntax error|compiling/);
  });

  await chapter('Gitea does not count a commit as failed that a later one has superseded', async () => {
    const push = (name: string) =>
      gitea.push(name, { 'compose.yaml': formatFile(`${IMAGE}, environment: [A=$${name}]`) });
    const superseded = await push('FIRST');
    await expectStatus(superseded, 'pending: Waits for consent (EMPTY_VARIABLE)');
    await push('SECOND');
    let state = '';
    await until('its status has ended', async () => (state = await gitea.readCombinedState(superseded)) !== 'pending', {
      everyMs: 1_000,
    });
    assert.equal(state, 'success');
    assert.match((await gitea.listStatuses(superseded)).join(), / skipped: /);
    await cluster.swarm('stack', 'follow', 'blog', '--stop');
  });
}

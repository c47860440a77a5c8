// Tier: promises
// Software: current
// Promise: A push deploys
// Failure: a build fails, a release crashes, and the leader dies in a deploy
/** Runs the guide "Deploy from git" on three managers, with a visitor. h4 has the repository, and is no node. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { fetchBuildx, installBuildx } from '../../lab/buildx.js';
import { LabGitServer } from '../../lab/git-server.js';
import { asSoonAs, until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { describe } from '../../load/report.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { assertShownIn, printedIn } from '../printed.js';
import { tellAnswers } from './follow-answers.js';
import { testFollowedBuilds } from './followed-builds.js';
import { awaitCommit, createPage, fetchFollow, SHOP_FILES, SHOP_PORT } from './followed-shop.js';
import { followHomelab } from './homelab.js';

const GUIDE = 'git.md';
const GUIDE_URL = 'git@example.com:acme/shop.git';
const MANAGERS = ['h1', 'h2', 'h3'];

test('a stack follows a branch through pushes, failures and lost leaders, and no request fails', async (t) => {
  const cluster = await Cluster.up(t, 4, 3, 3);
  const { lab } = cluster;
  const [git, chapter] = [await LabGitServer.start(lab, 'h4'), chapters(t)];
  const url = `http://${cluster.address('h1')}:${SHOP_PORT}/`;
  const visit = async (): Promise<string> => (await lab.fetch('h4', url)).trim();
  const runGuide = async (mark: string, exitCode = 0): Promise<string> => {
    const script = printedIn(GUIDE, mark).replace(GUIDE_URL, git.sshUrl).replace('host-2', 'h2');
    const { code, stdout } = await lab.exec('h1', ['sh', '-ec', `exec 2>&1; ${script}`]);
    assert.equal(code, exitCode, stdout);
    return stdout.replaceAll(git.sshUrl, GUIDE_URL).replaceAll(cluster.address('h4'), 'example.com');
  };
  const listDeployedCommits = async (): Promise<string[]> => {
    const rows = await lab.swarm('h1', ['stack', 'history', 'shop', '--format', '{{.Cause}} {{.Commit}}']);
    return rows.match(/(?<=^deploy )\w+/gm) ?? [];
  };
  const expectDeployed = async (commit: string, page: string): Promise<void> => {
    const { state, message, log } = await awaitCommit(lab, 'h1', commit);
    assert.equal(state, 'deployed', `${message}\n${log}`);
    assert.doesNotMatch(log, /cache was not trimmed/);
    assert.equal(await visit(), page);
  };
  let load: Load | undefined;

  await chapter('the branch is deployed once the repository has the deploy key', async () => {
    await cluster.waitLongForNodes();
    await git.push('Open the shop', SHOP_FILES);
    const setup = await runGuide('## Follow a branch');
    assertShownIn(GUIDE, '## Follow a branch', setup);
    const refused = await cluster.trySwarm('stack', 'follow', 'shop', '--now');
    assert.match(refused.stderr, /Permission denied[^]*must have this deploy key:\nssh-ed25519 /);
    await git.authorize(/^ssh-ed25519 .*/m.exec(setup)?.[0] ?? '');
    assertShownIn(
      GUIDE,
      'To deploy at once, and wait for the result:',
      await runGuide('To deploy at once, and wait for the result:'),
    );
    assert.equal(await visit(), 'version 1');
    await cluster.swarm('exec', 'shop_store', 'sh', '-c', 'echo an order >/data/orders');
    await cluster.swarm('stack', 'follow', 'shop', '--interval', '2s');
    load = await Load.start(lab, 'h4', { url, rate: 20, ...PATIENT });
  });

  await chapter('of five quick pushes, the newest serves, and no commit is deployed twice', async () => {
    const commits: string[] = [];
    for (const version of [2, 3, 4, 5, 6]) commits.push(await git.push(`Lower price ${version}`, createPage(version)));
    await expectDeployed(commits.at(-1) ?? '', 'version 6');
    const deployed = (await listDeployedCommits()).slice(1);
    assert.deepEqual(
      deployed,
      commits.filter((commit) => deployed.includes(commit)),
    );
    assertShownIn(GUIDE, '## See what is deployed', await runGuide('## See what is deployed'));
    assert.match(
      await cluster.swarm('timeline'),
      /git \(Ana\) deployed stack shop \(revision \d "\w{7} Lower price 6"\)/,
    );
  });

  await chapter('a commit that changes nothing of the stack stores no revision', async () => {
    const before = await listDeployedCommits();
    const commit = await git.push('Describe the shop', { 'README.md': 'A shop' });
    assert.equal((await awaitCommit(lab, 'h1', commit)).state, 'unchanged');
    assert.deepEqual(await listDeployedCommits(), before);
  });

  await chapter('a failed build changes nothing, and status has the end of its log', async () => {
    const commit = await git.push('Add a basket', { 'app/build.sh': 'echo basket.js: syntax error; exit 1' });
    assert.equal((await awaitCommit(lab, 'h1', commit)).state, 'failed');
    const status = await runGuide('## When a commit fails', 1);
    assertShownIn(GUIDE, '## When a commit fails', status);
    assert.match(status, /\| .*basket\.js: syntax error/);
  });

  await chapter('a release that crashes is rolled back, and a force push undoes both commits', async () => {
    const commit = await git.push('Fix the basket', {
      'app/build.sh': 'true',
      'app/start.sh': 'echo no basket; exit 3',
    });
    const { state, log } = await awaitCommit(lab, 'h1', commit);
    assert.equal(state, 'failed');
    assert.match(log, /no basket[^]*is back at revision/);
    assert.equal(await visit(), 'version 6');
    await git.run('git reset -q --hard HEAD~2');
    await expectDeployed(await git.push('Lower price 7', createPage(7)), 'version 7');
  });

  await chapter('a rollback pauses the following, until a user resumes it', async () => {
    assertShownIn(GUIDE, '## Roll back, and resume', await runGuide('## Roll back, and resume'));
    const commit = await git.push('Lower price 8', createPage(8));
    assert.match((await cluster.trySwarm('stack', 'follow', 'shop', '--now')).stderr, /following is paused/);
    assert.match((await cluster.trySwarm('status')).stdout, /does not follow branch main: paused after a rollback by/);
    assert.equal(await visit(), 'version 6');
    await runGuide('and then resume:');
    await expectDeployed(commit, 'version 8');
  });

  await chapter(
    'a commit is deployed once, although one leader dies in its build, and one in its release',
    async () => {
      const commit = await git.push('Lower price 9', { ...createPage(9), 'app/build.sh': 'sleep 4' });
      const killLeaderAt = async (state: string, isDue: (leader: string) => Promise<boolean>): Promise<void> => {
        const leader = await cluster.agreed(MANAGERS);
        await asSoonAs(`the commit is ${state}`, () => isDue(leader), { everyMs: 200 });
        await lab.kill(leader, 'swarmd');
        const other = MANAGERS.find((host) => host !== leader) ?? '';
        await until('another manager leads', async () => (await cluster.leader(other)) !== leader);
        await lab.startSwarmd(leader);
      };
      await killLeaderAt(
        'being built',
        async (leader) => (await lab.exec(leader, ['pgrep', '-fx', 'sleep 4'])).code === 0,
      );
      await killLeaderAt('being released', async (leader) => {
        const shown = await fetchFollow(lab, leader);
        return shown?.commit?.id === commit && shown.state.startsWith('deploy');
      });
      await expectDeployed(commit, 'version 9');
      assert.deepEqual(
        (await listDeployedCommits()).filter((id) => id === commit),
        [commit],
      );
    },
  );

  await t.test('a heredoc is refused without BuildKit, and writes its file with buildx', async (inner) => {
    const dockerfile = `${SHOP_FILES['app/Dockerfile']}\nRUN cat >/app/www/app.conf <<END\nport=8080\nEND`;
    const commit = await git.push('Add settings', { 'app/Dockerfile': dockerfile, 'app/build.sh': 'true' });
    const { state, message } = await awaitCommit(lab, 'h1', commit);
    assert.equal(state, 'failed');
    // An older engine would have to fetch its support for heredocs from Docker Hub.
    if (parseInt(await lab.must('h1', ['docker', 'version', '--format', '{{.Server.Version}}']), 10) < 23) {
      const reverted = await git.push('Remove the settings', { 'app/Dockerfile': SHOP_FILES['app/Dockerfile'] });
      return expectDeployed(reverted, 'version 9');
    }
    assert.match(message, /needs BuildKit for the heredoc in line 5/);
    assert.match((await lab.exec('h1', ['swarm', 'check'])).stdout, /^buildkit .* buildx is missing/m);
    const buildx = await available(inner, fetchBuildx());
    if (!buildx) return;
    await Promise.all(MANAGERS.map((host) => installBuildx(lab, host, buildx)));
    await expectDeployed(await git.push('Try again', { 'README.md': 'A shop with settings' }), 'version 9');
    assert.equal(await lab.fetch('h4', `${url}app.conf`), 'port=8080\n');
  });

  await chapter('no request has failed, ./data has stayed, and no checkout or key is left', async () => {
    const counted = await load?.stop();
    assert.equal(counted?.failed, 0, counted && describe(counted));
    assert.equal(await lab.swarm('h1', ['exec', 'shop_store', 'cat', '/data/orders']), 'an order\n');
    await runGuide('## Choose where builds run');
    await runGuide('## Stop following');
    const find = 'find /var/lib/swarm/checkouts/shop /run/swarm/swarm.sock.follow/* 2>/dev/null || :';
    for (const host of MANAGERS)
      await until(`${host} has no files of the branch`, async () => (await lab.must(host, ['sh', '-c', find])) === '');
    assert.equal(await visit(), 'version 9');
  });

  await t.test('each push to Gitea gets an answer', (inner) => tellAnswers(inner, cluster, MANAGERS, 'h4'));
  await testFollowedBuilds(t, { cluster, git, server: 'h4', managers: MANAGERS });
  await followHomelab(t, cluster, git);
});

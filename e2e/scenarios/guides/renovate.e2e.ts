// Tier: rest
/** Runs the recipe for Renovate. That bot needs a git provider's API, so the test pushes the commits that it would. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { LabGitServer } from '../../lab/git-server.js';
import { Registry } from '../../lab/registry.js';
import { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';
import { awaitCommit } from '../stacks/followed-shop.js';

test('renovate: a commit with a new tag or digest deploys that image', async (t) => {
  const cluster = await Cluster.up(t, 2, 1);
  const { lab } = cluster;
  const [git, registry] = [await LabGitServer.start(lab, 'h2'), await Registry.start(lab, 'h2', { login: false })];
  const type = (mark: string): Promise<string> =>
    lab.must('h1', ['sh', '-ec', printedIn('git.md', mark).replace('git@example.com:acme/shop.git', git.sshUrl)]);
  const commitImage = async (subject: string, tag: string, build: string): Promise<string> => {
    const name = await registry.push(`web:${tag}`, build, '/run/lab/docker');
    const accept = 'Accept: application/vnd.docker.distribution.manifest.v2+json';
    const manifest = await lab.must('h2', [
      'curl',
      '-sI',
      '-H',
      accept,
      `http://${registry.addr}/v2/web/manifests/${tag}`,
    ]);
    const image = `${name}@${/sha256:\w+/.exec(manifest)?.[0]}`;
    return git.push(subject, {
      'compose.yaml': `services: { web: { image: '${image}', command: sleep 1d, init: true } }`,
      'renovate.json': printedIn('git.md', 'as `renovate.json`:', 'json'),
    });
  };
  const assertRuns = async (commit: string, build: string): Promise<void> => {
    const { state, log } = await awaitCommit(lab, 'h1', commit);
    assert.equal(state, 'deployed', log);
    assert.equal(await cluster.swarm('exec', 'shop_web', 'sh', '-c', 'echo $VERSION'), `${build}\n`);
  };

  const first = await commitImage('Pin dependencies', '1.0', 'first');
  await git.authorize(/^ssh-ed25519 .*/m.exec(await type('## Follow a branch'))?.[0] ?? '');
  await cluster.swarm('stack', 'follow', 'shop', '--interval', '2s');
  await assertRuns(first, 'first');
  await assertRuns(await commitImage('Update web Docker digest', '1.0', 'rebuilt'), 'rebuilt');
  await assertRuns(await commitImage('Update web Docker tag to v1.1', '1.1', 'next'), 'next');
  const history = await cluster.swarm('stack', 'history', 'shop');
  assert.match(history, /^3 .* git \(Ana\) +deploy +succeeded +web +\w{7} Update web Docker tag/m);
});

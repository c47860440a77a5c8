// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const stackWith = (script: string): string =>
  JSON.stringify({
    services: {
      db: { image: 'busybox', command: ['sleep', '1000'], init: true },
      web: { image: 'busybox', command: ['sh', '-c', script], init: true, deploy: { restart_policy: { delay: '1s' } } },
    },
  });

test('timeline: it tells the story of a bad deploy, and events reach past a restart', async (t) => {
  const cluster = await Cluster.up(t, 2, 2, 2);
  const { lab } = cluster;
  const chapter = chapters(t);
  const ana = (...args: string[]) => ['env', 'SWARM_AUTHOR=ana', 'swarm', ...args];
  const deploy = async (script: string, ...flags: string[]): Promise<void> => {
    await lab.must('h1', ['sh', '-c', 'printf %s "$0" > /tmp/shop.yml', stackWith(script)]);
    await lab.must('h1', ana('stack', 'deploy', ...flags, '-c', '/tmp/shop.yml', 'shop'));
  };
  const tells = async (pattern: RegExp, ...args: string[]): Promise<void> =>
    until(`the timeline has ${pattern}`, async () => pattern.test(await cluster.on('h2', 'timeline', ...args)));

  await chapter('a deploy has its author, and a crash its last lines', async () => {
    await deploy('sleep 1000', '--detach=false');
    await lab.must('h1', ['swarm', 'exec', 'shop_db', 'echo', 'hello']);
    await deploy('echo starting; echo no database >&2; exit 3', '--detach');
    await tells(/ana deployed stack shop \(revision 2\)\n.*service shop_web was updated.*\n +command: /, 'shop');
    await tells(/\| no database/, 'shop_web');
    await tells(/root ran a command in shop_db\.1 on \S+: echo hello/, 'shop_db');
  });

  await chapter('a crash loop is counted', async () => {
    await cluster.swarm('service', 'create', '-d', '--name', 'loop', '--restart-delay', '1s', 'busybox', 'false');
    await tells(/loop failed \d+ times.*non-zero exit \(1\)/, 'loop');
    await cluster.swarm('service', 'rm', 'loop');
  });

  await chapter('what is removed is still found, and a wrong name gets a suggestion', async () => {
    await lab.must('h1', ana('stack', 'rm', 'shop'));
    await tells(/ana removed service shop_web/, 'shop_web');
    assert.match((await cluster.tryOn('h2', 'timeline', 'web')).stderr, /did you mean "shop_web"/);
  });

  await chapter('without a majority it answers; after a restart, events are the same', async () => {
    const end = String(Date.now() / 1000);
    const events = () => cluster.on('h1', 'events', '--since', '1h', '--until', end, '--format', 'json');
    const before = await events();
    assert.equal(before.match(/"Action":"exec"/g)?.length, 1);
    assert.match(before, /"Type":"service","Action":"remove"/);
    await lab.kill('h1', 'swarmd');
    const alone = await lab.exec('h2', ['swarm', 'timeline', 'shop']);
    assert.match(alone.stdout, /ana deployed stack shop/);
    assert.match(alone.stderr, /no contact with a majority/);
    await lab.startSwarmd('h1');
    await cluster.agreed(['h1', 'h2']);
    assert.equal(await events(), before);
    await tells(/manager h1 became the leader[^]*manager h[12] became the leader/);
    t.diagnostic(await cluster.on('h2', 'timeline'));
  });
});

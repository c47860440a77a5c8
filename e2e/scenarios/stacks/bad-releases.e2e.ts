// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { describe } from '../../load/report.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const SITE = 'shop.example.com';
/** The server stops listening first, so that no request is open when its container ends. */
const crashAfter = (seconds: number): string => `sleep ${seconds}; kill $$!; sleep 0.3; exit 1`;

test('bad releases: quick checks let none of them stay, also if it breaks after the command has ended', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  const chapter = chapters(t);
  await loadImage(lab, await haproxyImage());
  const deploy = (then: string, interval = '5s') => {
    const web = {
      image: 'busybox',
      init: true,
      command: ['sh', '-c', `echo ok > /tmp/index.html; httpd -f -p 80 -h /tmp & touch /tmp/up; ${then}`],
      healthcheck: { test: 'test -f /tmp/up', interval },
      // A server that is killed takes its accept queue along.
      'x-route': { host: SITE, port: 80, tls: 'none', retry: true },
      deploy: {
        replicas: 2,
        update_config: { order: 'start-first', failure_action: 'rollback' },
        rollback_config: { order: 'start-first' },
      },
    };
    const argv = ['swarm', 'stack', 'deploy', '--resolve-image', 'never', '-c', '-', 'shop'];
    return lab.exec('h1', argv, { input: JSON.stringify({ services: { web } }) });
  };
  const tasks = (): string[] =>
    cluster
      .running('shop_web')
      .map(({ id }) => id)
      .sort();

  await chapter('a task serves before the first check of its engine', async () => {
    const { code, stderr } = await deploy('wait', '1h');
    assert.equal(code, 0, stderr);
    assert.match(await lab.must('h1', ['docker', 'ps']), /health: starting/);
    await cluster.clear();
  });

  assert.equal((await deploy('wait', '1s')).code, 0);
  const load = await Load.start(lab, 'h2', { url: `http://${lab.address('h1')}/`, site: SITE, rate: 20, ...PATIENT });
  const good = tasks();
  const early = {
    'crashes at once': 'exit 1',
    'crashes after 4 s': crashAfter(4),
    'turns unhealthy': 'sleep 3; rm /tmp/up; wait',
  };
  for (const [kind, then] of Object.entries(early)) {
    await chapter(`a release that ${kind} fails the command, and replaces no task`, async () => {
      const { code, stderr } = await deploy(then);
      assert.equal(code, 1, stderr);
      assert.match(stderr, /rolled back/);
      assert.deepEqual(tasks(), good);
    });
  }

  await chapter('a release that crashes after the end of the command is rolled back', async () => {
    const { code, stderr } = await deploy(`until test -f /tmp/end; do sleep 0.2; done; ${crashAfter(0)}`);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /The leader still watches shop_web/);
    await cluster.swarm('exec', 'shop_web.1', 'touch', '/tmp/end');
    await cluster.until('it is back', () => cluster.service('shop_web').update_status?.state === 'rollback_completed');
    const history = await cluster.swarm('stack', 'history', 'shop');
    assert.equal(history.split('\n').filter((line) => / failed/.test(line)).length, 4, history);
  });
  const summary = await load.stop();
  assert.equal(summary.failed, 0, describe(summary));

  await chapter(
    'with --rollback-on-failure, a release that keeps crashing is rolled back with its assets',
    async () => {
      const ship = (version: number, then: string) => {
        const common = { image: 'busybox', init: true, volumes: ['assets:/srv/public'] };
        const placement = { constraints: ['node.hostname==h1'] };
        const services = {
          assets: { ...common, command: ['sh', '-c', `echo ${version} >/srv/public/version`], deploy: { placement } },
          app: {
            ...common,
            command: ['sh', '-c', `cp /srv/public/version /tmp/found; ${then}`],
            depends_on: { assets: { condition: 'service_completed_successfully' } },
            deploy: { placement },
          },
        };
        const flags = ['--resolve-image', 'never', '--no-backup', '--rollback-on-failure'];
        const input = JSON.stringify({ services, volumes: { assets: {} } });
        return lab.exec('h1', ['swarm', 'stack', 'deploy', ...flags, '-c', '-', 'blog'], { input });
      };
      assert.equal((await ship(1, 'sleep 1d')).code, 0);
      const { code, stderr } = await ship(2, 'until test -f /srv/public/end; do sleep 0.2; done; sleep 13; exit 1');
      assert.equal(code, 0, stderr);
      assert.match(stderr, /If this release keeps crashing .* returns to revision 1/);
      await cluster.swarm('exec', 'blog_app.1', 'touch', '/srv/public/end');
      const readStates = () => cluster.swarm('stack', 'history', '--format', '{{.State}}', 'blog');
      await until('it is back', async () => (await readStates()) === 'succeeded\nfaulty\nsucceeded\n');
      assert.match((await cluster.trySwarm('stack', 'rollback', 'blog')).stderr, /there is nothing to do/);
      assert.equal(await cluster.swarm('exec', 'blog_app.1', 'cat', '/tmp/found'), '1\n');
    },
  );
});

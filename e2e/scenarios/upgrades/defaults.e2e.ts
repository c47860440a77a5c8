// Tier: rest
/** A swarm of 0.15.0 with a website is upgraded, and then takes the new defaults. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { Customers, PLAIN_APP, plainAppImage, routesOf } from '../../routes/customers.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

test('defaults: neither the upgrade nor the new defaults restart a task', async (t) => {
  const needed = await available(t, Promise.all([releaseOf('a78100d7'), haproxyImage(), plainAppImage()]));
  if (!needed) return;
  const [old, ...images] = needed;
  const cluster = await Cluster.up(t, 1, 0);
  const { lab } = cluster;
  lab.install('h1', old);
  await cluster.form(1, 1);
  for (const image of images) await loadImage(lab, image);
  const customers = await Customers.at(t, lab);
  const [chapter, write] = [chapters(t), folder(t)];
  const deploy = async (RELEASE: number, ...flags: string[]): Promise<string> => {
    const environment = { RELEASE, START_MS: 2_000, LEDGER: lab.address('h1') };
    const file = write(
      'blog.yml',
      JSON.stringify({ services: { web: { image: PLAIN_APP, environment, 'x-route': routesOf('blog') } } }),
    );
    const { code, stdout, stderr } = await cluster.trySwarm(
      'stack',
      'deploy',
      '-c',
      file,
      '--resolve-image',
      'never',
      ...flags,
      'blog',
    );
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  const unnoticed = async (event: () => Promise<unknown>) =>
    assert.deepEqual(await customers.failuresDuring('blog', event), []);
  const containers = () => lab.must('h1', ['docker', 'ps', '--quiet']);
  await deploy(1);
  await until(
    'it serves',
    async () => (await customers.visitor.status('https://blog.internal/').catch(String)) === 200,
  );

  await chapter('the upgrade, and a deploy of the same file', async () => {
    const before = await containers();
    await unnoticed(async () => {
      lab.install('h1');
      await lab.kill('h1', 'swarmd', 'SIGTERM');
      await lab.startSwarmd('h1');
      await until('the level has risen', async () =>
        (await cluster.trySwarm('info')).stdout.includes(`Feature Level: ${FEATURE_LEVEL}`),
      );
      await deploy(1);
    });
    assert.equal(await containers(), before);
    assert.match(await cluster.swarm('info'), /Defaults: 0\.16/);
  });

  await chapter('a release still stops first, holds its requests, and names the command', () =>
    unnoticed(async () => assert.match(await deploy(2), /"swarm update --defaults latest".*The proxy held/s)),
  );

  await chapter('that command outlasts an update by the docker command, and applies with the next deploy', async () => {
    const before = await containers();
    await cluster.swarm('update', '--defaults', 'latest');
    await lab.must('h1', [
      'docker',
      '-H',
      'unix:///run/swarm/docker.sock',
      'swarm',
      'update',
      '--task-history-limit',
      '4',
    ]);
    assert.match(await deploy(2, '--dry-run'), /update_config\.order.*start-first/);
    await deploy(2);
    assert.equal(await containers(), before);
    await unnoticed(async () => assert.doesNotMatch(await deploy(3), /held|Warning/));
  });
});

test('defaults: the update orders and members of 0.21 restart no task of 33a02e38', async (t) => {
  const old = await available(t, releaseOf('33a02e38'));
  if (!old) return;
  const cluster = await Cluster.up(t, 1, 0);
  const { lab } = cluster;
  lab.install('h1', old);
  await cluster.form(1, 1);
  const [chapter, write] = [chapters(t), folder(t)];
  const idle = { image: LOCAL_IMAGE, init: true, command: 'sleep 1d' };
  const deploy = async (RELEASE: number): Promise<string> => {
    const healthcheck = { test: 'wget -qO- http://127.0.0.1/etc/hostname', interval: '1s' };
    const services = {
      api: { ...idle, command: 'httpd -f', environment: { RELEASE }, healthcheck },
      front: { ...idle, environment: { API: 'http://api' }, volumes: ['/etc/hostname:/etc/host:ro'] },
      worker: { ...idle, environment: { RELEASE }, deploy: { update_config: { failure_action: 'rollback' } } },
      store: { ...idle, volumes: ['data:/data'], deploy: { replicas: 3 } },
    };
    const file = write('shop.yml', JSON.stringify({ services, volumes: { data: { name: 'store-{{.Task.Slot}}' } } }));
    const { code, stderr } = await cluster.trySwarm('stack', 'deploy', '-c', file, '--resolve-image', 'never', 'shop');
    assert.equal(code, 0, stderr);
    return stderr;
  };
  const containers = () => lab.must('h1', ['docker', 'ps', '--quiet']);
  await deploy(1);
  const before = await containers();
  assert.equal(before.trim().split('\n').length, 6);

  await chapter('the upgrade, the new defaults, and a deploy of the same file after each', async () => {
    lab.install('h1');
    await lab.kill('h1', 'swarmd', 'SIGTERM');
    await lab.startSwarmd('h1');
    await until('the level has risen', async () =>
      (await cluster.trySwarm('info')).stdout.includes(`Feature Level: ${FEATURE_LEVEL}`),
    );
    assert.doesNotMatch(await deploy(1), /Downtime/);
    await cluster.swarm('update', '--defaults', 'latest');
    assert.doesNotMatch(await deploy(1), /Downtime/);
    assert.equal(await containers(), before);
  });

  await chapter('the next release starts the API first, and says that the worker is down', async () => {
    const since = new Date().toISOString();
    assert.deepEqual((await deploy(2)).match(/^Downtime: \S+/gm), ['Downtime: shop_worker']);
    const listEvents = async (service: string): Promise<string> => {
      const filters = [`label=com.docker.swarm.service.name=${service}`, 'event=start', 'event=die'];
      const range = ['--since', since, '--until', new Date().toISOString(), '--format', '{{.Action}}'];
      const events = await lab.must('h1', ['docker', 'events', ...range, ...filters.map((one) => `--filter=${one}`)]);
      return events.trim().split('\n').join();
    };
    await until('the old API has ended', async () => (await listEvents('shop_api')).includes('die'));
    assert.deepEqual([await listEvents('shop_api'), await listEvents('shop_worker')], ['start,die', 'die,start']);
  });
});
